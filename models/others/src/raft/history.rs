//! Log entries, and their contents.

use crate::raft::prelude::*;

/// An election term. Every candidacy starts a new one.
pub type Term = u32;

/// A client's write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Write {
    /// The key.
    pub key: KeyId,
    /// The value.
    pub value: ValueId,
}

/// The content of a log entry. The common start of all logs has term 0.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Said {
    /// The term of the leader that wrote it.
    pub term: Term,
    /// The client's write; `None` for a leader's no-op.
    pub write: Option<Write>,
}

/// An entry of a log.
pub type Entry = InLog<Said>;

/// All logs of a group.
pub type History = highwater_ticks::History<Said>;

impl Said {
    /// The content in words, such as `k0=v1` or `no-op`.
    pub(super) fn in_words(self, names: &dyn TraceNames) -> String {
        self.write.map_or("no-op".into(), |write| names.write_called(write.key, write.value))
    }

    /// An entry with its term, such as `k0=v1@2`.
    pub(super) fn with_term(self, names: &dyn TraceNames) -> String {
        format!("{}@{}", self.in_words(names), self.term)
    }

    /// The JSON form in states and messages.
    pub(super) fn to_json(self, index: Index, names: &dyn TraceNames) -> Value {
        let key = self.write.map(|write| names.key(write.key));
        let value = self.write.map(|write| names.value(write.value));
        json!([index, self.term, key, value])
    }
}

/// The value of `key` after all of `log` is applied.
pub(super) fn value(history: &History, log: EntryId, key: KeyId) -> Option<ValueId> {
    let mut writes = history.backwards(log).filter_map(|(_, entry)| entry.write);
    writes.find(|write| write.key == key).map(|write| write.value)
}
