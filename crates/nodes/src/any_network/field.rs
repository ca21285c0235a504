//! The fields of nodes that may grow without end.

use super::collisions::field_of;
use super::ids::NodeStateId;
use super::table::{Table, Transition};
use highwater_base::debug_text::exact_differences;
use highwater_base::sort;
use highwater_base::text::cut;
use highwater_engine::model::Operation;
use indexmap::IndexMap;
use std::cmp::Reverse;

/// The number of a node's last transitions that show which of its fields grow.
const HISTORY: usize = 64;
/// A suspect has grown so many times more than it has shrunk.
const RISES_MIN: i32 = 2;
const SUSPECTS_MAX: usize = 4;
/// The number of values in a report.
const SHOWN: usize = 3;
const VALUE_BYTES_MAX: usize = 50;

/// The value of a key that only the other map has.
const ABSENT: &str = "absent";

const UNSYNCED: &str = "unsynced_writes";

#[derive(PartialEq, Eq, Hash)]
pub(super) struct Field {
    pub host_index: usize,
    name: String,
}

impl Field {
    /// The fields that have grown most often on the way to these states.
    pub(super) fn suspects(table: &Table<'_>, nodes: &[NodeStateId]) -> Vec<Self> {
        let last_before = |state| {
            let transition = table.transitions.get(table.state(state).origin.transition);
            transition.copied().filter(|_| table.state(state).origin.depth > 0)
        };
        let mut rises = IndexMap::<Self, i32>::new();
        for &node in nodes {
            let host_index = table.state(node).host_index;
            let history = std::iter::successors(last_before(node), |it| last_before(it.from));
            for (name, grows) in history.take(HISTORY).flat_map(|it| changes(table, it)) {
                *rises.entry(Self { host_index, name }).or_default() += if grows { 1 } else { -1 };
            }
        }
        // A field outside the hash adds no states.
        let unhashed = table.collisions.fields();
        rises.retain(|field, count| *count >= RISES_MIN && !unhashed.contains(&field.name));
        let mut rises: Vec<_> = rises.into_iter().collect();
        sort::by_key(&mut rises, |(field, count)| (field.counts_unsynced(), Reverse(*count)));
        rises.into_iter().take(SUSPECTS_MAX).map(|it| it.0).collect()
    }

    /// Whether it is the number of a disk's unsynced writes.
    pub(crate) fn counts_unsynced(&self) -> bool {
        self.name == UNSYNCED
    }

    /// Whether it grows or shrinks in a transition; `None` if it stays as it is.
    pub(crate) fn grows_in(&self, table: &Table<'_>, transition: Transition) -> Option<bool> {
        if transition.to == transition.from
            || table.state(transition.to).host_index != self.host_index
        {
            return None;
        }
        changes(table, transition).into_iter().find(|it| it.0 == self.name).map(|it| it.1)
    }

    /// Describes its growth in these transitions.
    pub(super) fn in_words(&self, table: &Table<'_>, rises: &[Transition]) -> String {
        let values = rises[..SHOWN].iter().map(|&it| self.short_value(table, it));
        let values = match values.collect::<Option<Vec<_>>>() {
            Some(all) => format!("{} → …", all.join(" → ")),
            None => "it gets ever larger".into(),
        };
        let node = table.simulator.id(self.host_index);
        let step = cut(&table.step_of(rises[SHOWN - 1]).in_words(), 80);
        format!("{node} keeps changing `{}`: {values}, as in `{step}`", self.name)
    }

    /// Its whole value after a transition, if that is short.
    fn short_value(&self, table: &Table<'_>, transition: Transition) -> Option<String> {
        let [before, after] = texts(table, transition);
        let mut all = exact_differences(&before, &after).into_iter();
        let (_, [_, value]) = all.find(|(path, _)| field_of(path) == self.name)?;
        (value.len() <= VALUE_BYTES_MAX).then(|| value.into())
    }
}

fn texts(table: &Table<'_>, transition: Transition) -> [String; 2] {
    [transition.from, transition.to].map(|it| table.host(it).fields())
}

/// The fields that a transition changes, and whether each grows.
fn changes(table: &Table<'_>, transition: Transition) -> Vec<(String, bool)> {
    let [before, after] = texts(table, transition);
    let all = exact_differences(&before, &after).into_iter();
    all.map(|(path, [old, new])| change(&path, old, new)).collect()
}

/// The field of a difference, and whether it grows. A map grows by a key. Any other value grows if its text gets longer,
/// or keeps its length and sorts later.
fn change(path: &str, old: &str, new: &str) -> (String, bool) {
    match path.rsplit_once('.') {
        Some((map, _)) if old == ABSENT || new == ABSENT => (field_of(map).into(), old == ABSENT),
        _ => (field_of(path).into(), (old.len(), old) < (new.len(), new)),
    }
}
