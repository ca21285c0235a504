//! A state machine's symmetry in one line: it leaves one state of each class, and a false one is detected.

use highwater::invariants::Renaming;
use highwater::prelude::*;
use highwater::symmetry::{Id, Symmetry, Unordered, Value};
use highwater_engine::explore::{Exploration, Explored};
use std::collections::BTreeSet;

model! {
    struct Votes {
        nodes: usize = 1..=8,
        values: usize = 1..=8,
        treats_all_alike: bool,
    }
}

operations! {
    enum Step {
        Vote { node: Id, value: Value },
        Count { node: Id, value: Value },
    }
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct State {
    votes: Map<Id, Value, 4>,
    in_flight: Unordered<BTreeSet<(Id, Value)>>,
    counted: Map<Value, Set<Id>, 3>,
    last: Option<Id>,
}

impl StateMachine for Votes {
    type State = State;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] = &[always("counted-once", |it, state: &State| {
        state.counted.values().map(Set::len).sum::<usize>() <= it.nodes
    })];

    fn symmetry(&self) -> Symmetry {
        Symmetry::nodes(self.nodes).and_values(self.values)
    }

    fn initial_states(&self) -> impl IntoIterator<Item = State> {
        [State::default()]
    }

    fn next_operations(&self, _state: &State, next: &mut Vec<Step>) {
        next.extend(Step::all(|field| 0..if field == "node" { self.nodes } else { self.values }));
    }

    fn step(&self, state: &mut State, step: &Step) -> Result<(), &'static str> {
        match *step {
            Step::Vote { node, .. } if state.votes.contains_key(&node) => {
                return Err("it has voted");
            }
            Step::Vote { node, value } => {
                state.votes.insert(node, value);
                state.in_flight.insert((node, value));
            }
            Step::Count { node, value } if state.in_flight.remove(&(node, value)) => {
                state.counted.entry(value).or_default().insert(node);
                state.last =
                    if self.treats_all_alike { Some(node) } else { state.last.max(Some(node)) };
            }
            Step::Count { .. } => return Err("there is no such vote"),
        }
        Ok(())
    }
}

fn renamed(state: &State, nodes: &Renaming, values: &Renaming) -> State {
    let node = |old: Id| Id::new(nodes.node(old.into()).index());
    let value = |old: Value| Value::new(values.node(Id::new(old.index()).into()).index());
    State {
        votes: state.votes.iter().map(|(id, &vote)| (node(id), value(vote))).collect(),
        in_flight: Unordered(
            state.in_flight.iter().map(|&(id, vote)| (node(id), value(vote))).collect(),
        ),
        counted: state
            .counted
            .iter()
            .map(|(vote, ids)| (value(vote), ids.iter().map(node).collect()))
            .collect(),
        last: state.last.map(node),
    }
}

fn naive_classes(model: &Votes) -> u64 {
    let (mut seen, mut open) = (BTreeSet::from([State::default()]), vec![State::default()]);
    while let Some(state) = open.pop() {
        for step in model.operations(&state) {
            let mut next = state.clone();
            open.extend(
                (model.step(&mut next, &step).is_ok() && seen.insert(next.clone())).then_some(next),
            );
        }
    }
    let (nodes, values) = (Renaming::all(model.nodes), Renaming::all(model.values));
    let is_least = |state: &&State| {
        nodes.iter().all(|nodes| values.iter().all(|it| **state <= renamed(state, nodes, it)))
    };
    seen.iter().filter(is_least).count() as u64
}

fn explored(model: &Votes) -> Explored<Votes> {
    Exploration { symmetries: model.symmetries().unwrap(), ..Exploration::of(model) }
        .run(|| true, |_| ())
}

#[test]
fn one_state_of_each_class_is_visited() {
    for (nodes, values) in [(3, 1), (1, 3), (3, 2), (4, 3)] {
        let model = Votes { nodes, values, treats_all_alike: true };
        let explored = explored(&model);
        assert!(explored.is_clean(), "{:?}", explored.unsound);
        assert_eq!(explored.distinct(), naive_classes(&model), "{model:?}");
    }
}

#[test]
fn a_model_that_compares_ids_is_not_called_clean() {
    let explored = explored(&Votes { nodes: 3, values: 2, treats_all_alike: false });
    assert!(explored.unsound.unwrap().contains("is not symmetric"));
}

#[test]
fn too_few_and_too_many_renamings_are_refused() {
    let refusal =
        |nodes, values| Votes { nodes, values, treats_all_alike: true }.symmetries().unwrap_err();
    assert!(refusal(1, 1).contains("nothing that could be renamed"));
    assert!(refusal(8, 2).contains("more than 40320 renamings"));
    assert!(refusal(30, 2).contains("more than 40320 renamings"));
}
