//! The wording of violations.

use crate::{Evidence, Fact, NodeId, Offset};

#[cold]
pub(super) fn replica_went_back(
    node: NodeId,
    [before, after]: [Offset; 2],
    claimed: Offset,
) -> Evidence {
    let sentence = if claimed > after {
        "{node} claims that offset {before} is committed, but has cut its log back to {after}"
    } else {
        "the applied HW of {node} went back from {before} to {after}, without a crash that lost data"
    };
    Evidence::new("applied-hw-decreased", sentence)
        .with("node", Fact::Node(node))
        .with("before", Fact::Offset(before))
        .with("after", Fact::Offset(after))
}

#[cold]
pub(super) fn partition_went_back(before: Offset, now: Offset) -> Evidence {
    Evidence::new("hw-decreased", "the partition's HW went back from {before} to {after}")
        .with("before", Fact::Offset(before))
        .with("after", Fact::Offset(now))
}

#[cold]
pub(super) fn cut_below_hw(node: NodeId, committed: Offset, end: Offset) -> Evidence {
    Evidence::new("cut-below-own-hw", "{node} cut its log back to {end}, below its HW {hw}")
        .with("node", Fact::Node(node))
        .with("end", Fact::Offset(end))
        .with("hw", Fact::Offset(committed))
}
