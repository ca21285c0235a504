//! `weak-reads`: a `LOCAL` or `LEADER` read returns a prefix of a node's log, with all that the node has applied. For a
//! `LEADER` read, that node believes that it leads.

use crate::distributed::{Read, Values};
use crate::{Evidence, Fact, Offset, PropertyId, ReadLevel};

/// The invariant, with the number of one that the model does not have.
pub(crate) const fn in_place_of(unused: PropertyId) -> PropertyId {
    PropertyId::new(
        unused.index(),
        "weak-reads",
        "a LOCAL or LEADER read returns a prefix of a node's log, with all that the node has applied; for a LEADER \
         read, that node leads",
    )
}

/// The invariant in traces, which show no data that is derived from a log.
pub const OF_TRACES: PropertyId = in_place_of(PropertyId::CommittedDataReplay);

/// Why a log does not explain an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Flaw {
    /// The read needs a leader.
    AtFollower,
    /// The answer is no prefix of the log.
    NotInLog,
    /// The answer lacks something that the node had applied.
    Behind,
}

impl Flaw {
    /// The kind of the violation.
    pub const fn kind(self) -> &'static str {
        match self {
            Self::AtFollower => "read-at-follower",
            Self::NotInLog => "read-not-in-log",
            Self::Behind => "read-behind-own-hw",
        }
    }
}

/// Checks an answer against a node. `prefix` is the length of the prefix of its log that the answer stands for.
pub fn flaw(level: ReadLevel, leads: bool, prefix: Option<usize>, applied: usize) -> Option<Flaw> {
    match prefix {
        _ if level == ReadLevel::Leader && !leads => Some(Flaw::AtFollower),
        None => Some(Flaw::NotInLog),
        Some(prefix) => (prefix < applied).then_some(Flaw::Behind),
    }
}

/// Checks a line of a trace against the log of its node, which has applied it up to the `end` of the read.
pub fn check_line(read: Read, level: ReadLevel, leads: bool, log: &Values) -> Option<Evidence> {
    let (applied, last) = log.last(read.key, read.end).unzip();
    let prefix = read.value.map_or(Some(0), |value| {
        log.offsets(read.key, value, Offset::ZERO).next_back().map(Offset::entries)
    });
    let flaw = flaw(level, leads, prefix, applied.unwrap_or_default().entries())?;
    let sentence = match flaw {
        Flaw::AtFollower => {
            "{node} answered a LEADER read, but does not lead; if it only passed the answer on, log the leader as `node`"
        }
        Flaw::NotInLog => "a read of {key} at {node} returned {value}, which is not in its log",
        Flaw::Behind => {
            "a read of {key} at {node} returned {value}, but the last value in its log up to {offset} is {last}"
        }
    };
    let evidence = Evidence::new(flaw.kind(), sentence)
        .with("node", Fact::Node(read.node))
        .with("key", Fact::Key(read.key))
        .with("value", Fact::Value(read.value))
        .with("offset", Fact::Offset(read.end));
    Some(evidence.with("last", Fact::Value(last)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_needs_an_applied_prefix_and_perhaps_a_leader() {
        let local =
            [None, Some(1), Some(2), Some(3)].map(|it| flaw(ReadLevel::Local, false, it, 2));
        assert_eq!(local, [Some(Flaw::NotInLog), Some(Flaw::Behind), None, None]);
        let of_leader = [false, true].map(|leads| flaw(ReadLevel::Leader, leads, Some(2), 2));
        assert_eq!(of_leader, [Some(Flaw::AtFollower), None]);
    }
}
