//! The picture of one moment, and changes between moments.

use crate::LogId;
use highwater_engine::panel::Looks;
use serde::Serialize;

/// The state at one moment, as pictures show it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct State {
    /// The clock; `None` if the model has none.
    pub tick: Option<u64>,
    /// Facts about the whole system: names and values.
    pub facts: Vec<(String, String)>,
    /// The last committed offset; `None` if unknown.
    pub committed: Option<u64>,
    /// Offsets of writes that wait for an answer, in the order in which they were submitted.
    pub waiting: Vec<u64>,
    /// Links that are cut: from, to.
    pub cut_links: Vec<(usize, usize)>,
    /// The table of fields: paths and values.
    pub table: Vec<(String, String)>,
    /// The actors.
    pub actors: Vec<ActorState>,
}

/// An actor at one moment.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ActorState {
    /// The look of the actor's lane.
    pub looks: Looks,
    /// The latest epoch that it knows of; `None` if there are none.
    pub epoch: Option<i64>,
    /// The actors that it takes for the deciding group; empty if it has no such view.
    pub group: Vec<usize>,
    /// Other facts about the actor: names and values.
    pub cells: Vec<(String, String)>,
    /// The offsets of the legend's marks in the log, in the same order.
    pub marks: Vec<Option<u64>>,
    /// The log.
    pub log: LogId,
}

/// Defines a struct for the differences between two states, with methods that find and apply them.
macro_rules! changes {
    (
        $(#[$attribute:meta])*
        $name:ident of $whole:ident { $($(#[$of_field:meta])* $field:ident: $kind:ty,)* }
        and { $($(#[$of_other:meta])* $other:ident: $other_kind:ty,)* }
    ) => {
        $(#[$attribute])*
        #[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
        pub struct $name {
            $($(#[$of_other])* pub $other: $other_kind,)*
            $(
                $(#[$of_field])*
                #[serde(skip_serializing_if = "Option::is_none")]
                pub $field: Option<$kind>,
            )*
        }

        impl $name {
            /// Compares the fields that are replaced as a whole.
            fn of_values(before: &$whole, after: &$whole) -> Self {
                Self {
                    $($field: (before.$field != after.$field).then(|| after.$field.clone()),)*
                    ..Self::default()
                }
            }

            fn apply_values(&self, state: &mut $whole) {
                $(if let Some(value) = &self.$field {
                    state.$field.clone_from(value);
                })*
            }
        }
    };
}

changes! {
    /// The differences from the previous step; omitted fields are unchanged. The state before the first step is empty:
    /// no clock, no facts, no lists.
    Change of State {
        /// The clock after the step.
        tick: Option<u64>,
        /// The last committed offset.
        committed: Option<u64>,
        /// The links that are cut, as pairs of sender and receiver.
        cut_links: Vec<(usize, usize)>,
    }
    and {
        /// Changed facts about the whole system, as name and value; null removes a fact.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        facts: Vec<(String, Option<String>)>,
        /// Changes to the list of writes that wait for an answer.
        #[serde(default, skip_serializing_if = "Waiting::is_empty")]
        waiting: Waiting,
        /// Changes to the table.
        #[serde(default, skip_serializing_if = "Splice::is_empty")]
        table: Splice,
        /// The actors that changed.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        actors: Vec<ActorChange>,
    }
}

changes! {
    /// The differences of one actor; omitted fields are unchanged. The state before the first step is empty: no looks,
    /// no cells, no marks, an empty log.
    ActorChange of ActorState {
        /// The look of the actor's lane.
        looks: Looks,
        /// The latest epoch that it knows of. JSON has it among the cells.
        #[serde(skip)]
        epoch: Option<i64>,
        /// The actors that it takes for the deciding group. JSON has it in the story.
        #[serde(skip)]
        group: Vec<usize>,
        /// Other facts about the actor, as name and value.
        cells: Vec<(String, String)>,
        /// The offsets of the legend's marks in its log, in that order; null for a mark that it lacks.
        marks: Vec<Option<u64>>,
        /// The log of the actor.
        log: LogId,
    }
    and {
        /// The index of the actor.
        actor: usize,
    }
}

/// Changes to the list of writes that wait for an answer: some are removed, then some are added at the end.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct Waiting {
    /// The indices of the removed writes, from 0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gone: Vec<usize>,
    /// The offsets of the added writes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub new: Vec<u64>,
}

/// A change of a table: adjacent rows are replaced.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct Splice {
    /// The index of the first removed row, from 0.
    pub at: usize,
    /// The number of removed rows.
    pub gone: usize,
    /// The rows in their place.
    pub new: Vec<(String, String)>,
}

impl Change {
    /// The changes from one moment to a later one.
    pub(super) fn between(before: &State, after: &State) -> Self {
        let absent = ActorState::default();
        let actors = after.actors.iter().enumerate().filter_map(|(actor, after)| {
            let before = before.actors.get(actor).unwrap_or(&absent);
            (before != after)
                .then(|| ActorChange { actor, ..ActorChange::of_values(before, after) })
        });
        Self {
            facts: new_facts(&before.facts, &after.facts),
            waiting: Waiting::between(&before.waiting, &after.waiting),
            table: Splice::between(&before.table, &after.table),
            actors: actors.collect(),
            ..Self::of_values(before, after)
        }
    }

    /// Turns the state before these changes into the state after them.
    pub fn apply(&self, state: &mut State) {
        self.apply_values(state);
        for (name, value) in &self.facts {
            let known = state.facts.iter().position(|(known, _)| known == name);
            match (known, value) {
                (Some(place), Some(value)) => state.facts[place].1.clone_from(value),
                (Some(place), None) => drop(state.facts.remove(place)),
                (None, Some(value)) => state.facts.push((name.clone(), value.clone())),
                (None, None) => {}
            }
        }
        self.waiting.apply(&mut state.waiting);
        self.table.apply(&mut state.table);
        for change in &self.actors {
            if change.actor >= state.actors.len() {
                state.actors.resize_with(change.actor + 1, ActorState::default);
            }
            change.apply_values(&mut state.actors[change.actor]);
        }
    }
}

/// Returns changed facts, and names of removed ones.
fn new_facts(
    before: &[(String, String)],
    after: &[(String, String)],
) -> Vec<(String, Option<String>)> {
    let is_gone = |(name, _): &&(String, String)| after.iter().all(|(known, _)| known != name);
    let gone = before.iter().filter(is_gone).map(|(name, _)| (name.clone(), None));
    let new = after.iter().filter(|fact| !before.contains(fact));
    gone.chain(new.map(|(name, value)| (name.clone(), Some(value.clone())))).collect()
}

impl Waiting {
    fn is_empty(&self) -> bool {
        self.gone.is_empty() && self.new.is_empty()
    }

    /// Matches both lists in order. Unmatched elements of `before` were removed; those of `after` are new.
    fn between(before: &[u64], after: &[u64]) -> Self {
        let mut kept = 0;
        let mut gone = Vec::new();
        for (place, offset) in before.iter().enumerate() {
            if after.get(kept) == Some(offset) {
                kept += 1;
            } else {
                gone.push(place);
            }
        }
        Self { gone, new: after[kept..].to_vec() }
    }

    fn apply(&self, list: &mut Vec<u64>) {
        if !self.gone.is_empty() {
            let mut gone = self.gone.iter().copied().peekable();
            let mut place = 0;
            list.retain(|_| {
                let is_gone = gone.next_if_eq(&place).is_some();
                place += 1;
                !is_gone
            });
        }
        list.extend_from_slice(&self.new);
    }
}

impl Splice {
    fn is_empty(&self) -> bool {
        self.gone == 0 && self.new.is_empty()
    }

    fn between(before: &[(String, String)], after: &[(String, String)]) -> Self {
        let at = before.iter().zip(after).take_while(|(one, other)| one == other).count();
        let (before, after) = (&before[at..], &after[at..]);
        let pairs = before.iter().rev().zip(after.iter().rev());
        let same = pairs.take_while(|(one, other)| one == other).count();
        let (gone, new) = (before.len() - same, after[..after.len() - same].to_vec());
        if gone == 0 && new.is_empty() { Self::default() } else { Self { at, gone, new } }
    }

    fn apply(&self, table: &mut Vec<(String, String)>) {
        table.splice(self.at..self.at + self.gone, self.new.iter().cloned());
    }
}

impl State {
    /// The facts about the whole system, on one line; may be empty.
    pub(super) fn in_words(&self, committed: &str) -> String {
        let facts = self.facts.iter().map(|(name, value)| format!("{name} {value}"));
        let committed = self.committed.map(|offset| format!("{committed} {offset}"));
        facts.chain(committed).collect::<Vec<_>>().join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_of_waiting_writes_can_be_reverted() {
        let lists: [&[u64]; 7] = [&[], &[1], &[1, 2, 3], &[2, 3, 4], &[3, 3, 3], &[3, 3], &[4, 3]];
        for before in lists {
            for after in lists {
                let mut list = before.to_vec();
                Waiting::between(before, after).apply(&mut list);
                assert_eq!(list, after, "from {before:?}");
            }
        }
        let moved = Waiting::between(&[1, 2, 3], &[2, 3, 4]);
        assert_eq!(moved, Waiting { gone: vec![0], new: vec![4] });
    }

    fn pairs(words: &str) -> Vec<(String, String)> {
        let pair = |word: &str| word.split_once('=').map(|(a, b)| (a.to_owned(), b.to_owned()));
        words.split_whitespace().filter_map(pair).collect()
    }

    #[test]
    fn changes_of_tables_and_facts_can_be_reverted() {
        let all =
            ["", "a=1", "a=1 b=2 c=3", "a=1 b=3 c=3", "b=2", "a=1 a=1", "a=1 a=1 a=1", "c=3 a=1"];
        for (before, after) in all.iter().flat_map(|one| all.iter().map(move |other| (one, other)))
        {
            let mut table = pairs(before);
            Splice::between(&table, &pairs(after)).apply(&mut table);
            assert_eq!(table, pairs(after), "from {before:?}");
        }
        let state = |facts| State { facts: pairs(facts), ..State::default() };
        let (before, after) = (state("leader=a epoch=1 quorum=x"), state("epoch=2 quorum=x hw=1"));
        let change = Change::between(&before, &after);
        assert_eq!(change.facts.len(), 3);
        let mut now = before;
        change.apply(&mut now);
        assert_eq!(now, after);
    }

    #[test]
    fn unchanged_facts_are_omitted() {
        let mut state = State { tick: Some(1), ..State::default() };
        state.actors =
            vec![ActorState::default(), ActorState { marks: vec![None], ..ActorState::default() }];
        let change = Change::between(&state, &State { tick: None, ..state.clone() });
        assert_eq!(serde_json::to_string(&change).unwrap(), r#"{"tick":null}"#);
        assert_eq!(Change::between(&state, &state), Change::default());
        let mut again = State::default();
        Change::between(&State::default(), &state).apply(&mut again);
        assert_eq!(again, state);
    }
}
