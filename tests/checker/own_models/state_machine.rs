//! `StateMachine` has defaults for whatever a model omits, and detects optional traits.

use highwater::model::{Checked, Identity, Words};
use highwater::panel::{Panel, Story};
use highwater::prelude::*;
use highwater_engine::search::shrink::Shrinking;
use std::collections::BTreeSet;

operations! {
    enum Step {
        /// Messages arrive at some nodes.
        Deliver "deliver to {nodes}" { nodes: BTreeSet<u8> },
    }
}

/// Declares a machine that counts deliveries.
macro_rules! counter {
    ($name:ident $($called:literal)?) => {
        model! {
            /// Counts deliveries.
            struct $name $($called)? {
                /// The number of nodes
                /// that there are.
                nodes: u8 = 1..=4,
                /// Nobody is counted twice.
                count_once: bool,
            }
        }

        impl StateMachine for $name {
            type State = (u8, u8);
            type Operation = Step;

            const PROPERTIES: &'static [Property<Self>] =
                &[always("few", |_, &(count, _)| count < 9)];

            fn initial_states(&self) -> impl IntoIterator<Item = (u8, u8)> {
                [(0, 0)]
            }

            fn next_operations(&self, _: &(u8, u8), next: &mut Vec<Step>) {
                next.extend(Step::all(1..usize::from(self.nodes) + 1));
            }

            fn step(&self, (count, last): &mut (u8, u8), step: &Step) -> Result<(), &'static str> {
                let Step::Deliver { nodes } = step;
                *last = *nodes.last().ok_or("nobody gets it")?;
                *count += nodes.len() as u8;
                Ok(())
            }
        }
    };
}

counter!(Plain);
counter!(Able "former-name");

impl Drawn for Able {
    fn draw(&self, (count, _): &(u8, u8), panel: &mut Panel) {
        panel.facts = vec![("deliveries", count.to_string())];
    }
}

impl Shrinkable for Able {
    fn simpler_operations(Step::Deliver { nodes }: &Step, simpler: &mut Vec<Step>) {
        let first = nodes.iter().take(1).copied().collect();
        simpler.extend((nodes.len() > 1).then_some(Step::Deliver { nodes: first }));
    }
}

impl Reducible for Able {
    fn operations_ever(&self) -> Vec<Step> {
        Step::all(0..4).collect()
    }

    fn footprint(&self, _: &(u8, u8), _: &Step) -> Footprint {
        Footprint::new(Places::one(1), Places::one(2))
    }
}

impl Recurring for Able {
    fn identify_future(&self, (_, last): &(u8, u8), words: &mut Words) {
        last.identify(words);
    }
}

const PLAIN: Plain = Plain { nodes: 2, count_once: true };
const ABLE: Able = Able { nodes: 2, count_once: true };

/// What a model has beyond `StateMachine`: how many simpler operations, how many operations in all, how many places
/// the step writes, its identity for liveness, and how many facts in a picture.
fn abilities<M: Checked<Operation = Step, State = (u8, u8)>>(model: &M) -> [usize; 5] {
    let step = Step::Deliver { nodes: [1, 2].into() };
    let (mut simpler, mut words, mut panel) = (Vec::new(), Words::default(), Panel::default());
    (Shrinking::usual(model).simpler_operations)(model, &step, &mut simpler);
    model.identify_future(&(1, 2), &mut words);
    model.draw(&(1, 2), &mut panel);
    let footprint = model.footprint(&(1, 2), &step);
    let places = (0..Places::MAX).filter(|&place| footprint.writes.meet(Places::one(place)));
    let (ever, places) = (model.operations_ever().len(), places.count());
    let word = words.words().first().map_or(0, |word| *word as usize);
    [simpler.len(), ever, places, word, panel.facts.len()]
}

#[test]
fn optional_traits_are_noticed() {
    assert_eq!(abilities(&PLAIN), [0, 0, Places::MAX, 0x201, 0]);
    assert_eq!(abilities(&ABLE), [1, 16, 1, 2, 1]);
    let mut state = (0, 0);
    let step = Step::Deliver { nodes: [2].into() };
    assert_eq!(Model::tell(&ABLE, &mut state, &step, &mut Story::default()), Outcome::Applied(()));
    assert_eq!(state, (1, 2));
}

#[test]
fn fields_are_parameters_and_rules() {
    let (parameters, rules) = (ABLE.parameters(), ABLE.rules());
    let named: Vec<_> = parameters.iter().map(|one| (one.name(), one.help())).collect();
    assert_eq!(named, [("nodes", "The number of nodes that there are")]);
    let named: Vec<_> = rules.iter().map(|one| (one.name(), one.statement())).collect();
    assert_eq!(named, [("count-once", "Nobody is counted twice.")]);
    assert_eq!((PLAIN.name(), ABLE.name()), ("plain", "former-name"));
}

#[test]
fn sets_of_numbers_are_offered_and_written() {
    let mut next = Vec::new();
    PLAIN.next_operations(&(0, 0), &mut next);
    let words: Vec<_> = next.iter().map(|step| PLAIN.operation_in_words(step)).collect();
    assert_eq!(words, ["deliver to {}", "deliver to {1}", "deliver to {2}", "deliver to {1, 2}"]);
    let json = serde_json::json!({"op": "deliver", "nodes": [1, 2]});
    assert_eq!(PLAIN.write_operation(&next[3]), json);
    assert_eq!(PLAIN.clone().read_operation(&json), Ok(next[3].clone()));
}

#[test]
fn rules_are_taken_from_another_configuration() {
    let all = Plain { nodes: 2, count_once: true };
    let less = Plain { nodes: 3, count_once: false };
    assert!(matches!(less.under_rules_of(&all), Plain { nodes: 3, count_once: true }));
    assert!(matches!(all.under_rules_of(&less), Plain { nodes: 2, count_once: false }));
}
