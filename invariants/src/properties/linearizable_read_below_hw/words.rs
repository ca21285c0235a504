//! The wording of violations.

use super::Read;
use crate::distributed::Sight;
use crate::{Evidence, Fact, ValueId, View};

#[cold]
pub(super) fn not_committed<V: View>(read: Read, committed: Option<ValueId>, view: &V) -> Evidence {
    let evidence = if view.sight() == Sight::Nodes {
        let sentence = "a read at {node} returned {value}, which is not committed; HW is {hw}";
        Evidence::new("read-not-committed", sentence)
    } else {
        let sentence = "a linearizable read of {key} at {node} returned {value}, but the last committed value is {committed}";
        Evidence::new("read-not-last-committed", sentence)
    };
    with_facts(evidence, read, committed, view)
}

#[cold]
pub(super) fn above_hw<V: View>(read: Read, committed: Option<ValueId>, view: &V) -> Evidence {
    let sentence = "a linearizable read of {key} at {node} reported offset {offset}, above HW {hw}";
    with_facts(Evidence::new("read-above-hw", sentence), read, committed, view)
}

fn with_facts<V: View>(
    evidence: Evidence,
    read: Read,
    committed: Option<ValueId>,
    view: &V,
) -> Evidence {
    evidence
        .with("node", Fact::Node(read.node))
        .with("key", Fact::Key(read.key))
        .with("value", Fact::Value(read.value))
        .with("committed", Fact::Value(committed))
        .with("offset", Fact::Offset(read.end))
        .with("hw", Fact::Offset(view.high_watermark()))
}
