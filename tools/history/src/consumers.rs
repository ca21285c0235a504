//! Tracks the position of each consumer in each log.

use crate::values::{elements, json_key, key};
use serde_json::Value;
use std::collections::{BTreeMap, HashMap};

/// An offset, and the line that reports its poll.
pub(super) type Position = (i64, usize);

/// A consumer, which must continue at its position. In a consumer group, however, it can lose or gain logs at any time,
/// because the members share them.
#[derive(Default)]
pub(super) struct Consumer {
    pub(super) is_in_group: bool,
    positions: HashMap<String, Position>,
    /// Positions after polls that may have been rolled back.
    tentative: HashMap<String, BTreeMap<i64, usize>>,
}

impl Consumer {
    /// Subscribes to these logs, keeping the positions in logs read before.
    pub(super) fn listen(&mut self, is_in_group: bool, logs: &Value) {
        self.is_in_group = is_in_group;
        let logs: Vec<_> = elements(logs).into_iter().flatten().map(identity).collect();
        self.positions.retain(|log, _| logs.contains(log));
        self.tentative.retain(|log, _| logs.contains(log));
    }

    /// The position in a log from which a poll that starts at `next` continues. `None` in a consumer group, which need
    /// not continue there.
    pub(super) fn position(&self, log: &str, next: i64) -> Option<Position> {
        let tentative = self.tentative.get(log).and_then(|all| all.range(..next).next_back());
        let tentative = tentative.map(|(offset, line)| (*offset, *line));
        tentative.or_else(|| self.positions.get(log).copied()).filter(|_| !self.is_in_group)
    }

    pub(super) fn advance_tentatively(&mut self, log: &str, position: Position) {
        self.tentative.entry(log.to_owned()).or_default().insert(position.0, position.1);
    }

    pub(super) fn advance(&mut self, log: &str, position: Position) {
        self.tentative.remove(log);
        if let Some(known) = self.positions.get_mut(log) {
            *known = position;
        } else {
            self.positions.insert(log.to_owned(), position);
        }
    }
}

/// The text that identifies a log. The logs `1` and `"1"` are the same, because a poll in JSON cannot tell them apart.
pub(super) fn identity(log: &Value) -> String {
    json_key(&key(log.clone())).to_owned()
}
