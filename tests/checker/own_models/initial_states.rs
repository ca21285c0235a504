//! A model can have several initial states, and can bound its explorations itself.

use highwater::model::{Checked, Model, Outcome};
use highwater::property::{Properties, Property, always};
use highwater::run::{Phase, Scenario, run};
use highwater_engine::explore::{Exploration, Extent};
use highwater_engine::search::{Campaign, Walk, shrink_all};
use highwater_tests::campaign::campaign;

/// A walker who starts at one of several places and goes east.
#[derive(Clone, Debug)]
struct Walker {
    places: Vec<u8>,
    /// The place at which an exploration ends.
    river: u8,
}

impl Model for Walker {
    type State = u8;
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        "walker"
    }

    fn initial(&self) -> impl IntoIterator<Item = u8> {
        self.places.clone()
    }

    fn operations(&self, _place: &u8) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, place: &mut u8, (): &()) -> Outcome {
        let Some(next) = place.checked_add(1) else { return Outcome::Refused("here is the sea") };
        *place = next;
        Outcome::Applied(())
    }

    fn is_within_bounds(&self, &place: &u8) -> bool {
        place < self.river
    }
}

impl Properties for Walker {
    const PROPERTIES: &'static [Property<Self>] = &[always("not-at-100", |_, &place| place != 100)];
}

#[test]
fn equal_initial_states_are_merged() {
    let model = Walker { places: vec![3, 7, 3, 4], river: 9 };
    let explored = Exploration::of(&model).run(|| true, |_| ());
    assert!(explored.is_clean());
    // The levels: 3, 7, 4; then 8, 5; then 6. 9, in the river, is beyond the bounds.
    assert_eq!((explored.levels.as_slice(), explored.generated()), (&[3, 2, 1][..], 4 + 6));
    assert_eq!(explored.counts.beyond, 1);
    let model = Walker { river: 100, ..model };
    let explored = Exploration::of(&model).run(|| true, |_| ());
    assert_eq!(explored.extent, Extent::AtViolation, "100 is beyond the bounds and is checked");
}

#[test]
fn a_counterexample_uses_the_best_initial_state() {
    for (places, start, steps) in [(vec![3, 98, 90], 1, 2), (vec![3, 90, 100, 98], 2, 0)] {
        let model = Walker { places, river: u8::MAX };
        let explored = Exploration::of(&model).run(|| true, |_| ());
        let [found] = &explored.counterexamples[..] else { panic!("100 can be reached") };
        assert_eq!((found.scenario.start, found.scenario.operations.len()), (start, steps));
        assert_eq!((found.failure.phase, found.failure.operation), (Phase::Operations, steps));
        assert_eq!(run(&found.scenario, model.usual()).failures.first(), Some(&found.failure));
    }
}

#[test]
fn a_search_starts_everywhere_and_shrinking_keeps_the_start() {
    let source = Walk::new(Walker { places: vec![3, 100, 98], river: u8::MAX }, 5..=10);
    let usual = campaign(&source, 512, source.model.usual());
    let campaign = Campaign { check_determinism: true, ..usual };
    let results = campaign.run::<Walker>(|| true, |_| ());
    let sequences: u64 = results.groups.iter().map(|(_, group)| group.count).sum();
    assert!((300..400).contains(&sequences), "two of three starts lead to 100: {sequences}");
    let shrunk = shrink_all::<Walker, _>(&source, 0, &results.groups, || true, || ()).unwrap();
    let Scenario { start, operations, .. } = &shrunk[0].case.scenario;
    assert_eq!((*start, operations.len()), (1, 0));
}
