//! The wording of violations.

use crate::vocabulary::entry_at;
use crate::{Entry, Evidence, Fact, NodeId, NodeSet, Offset, first_difference};

#[cold]
pub(super) fn isr_members_disagree<'v>(
    nodes: NodeSet,
    held: impl Fn(NodeId) -> &'v [Entry],
    hw: Offset,
) -> Evidence {
    let words = Evidence::new(
        "isr-members-disagree",
        "{a} and {b} are both in the ISR and HW is {hw}, but at offset {@offset} {a} has {entry_a} and {b} has {entry_b}",
    );
    disagreement(nodes, held, words.with("hw", Fact::Offset(hw)))
}

#[cold]
pub(super) fn replicas_disagree<'v>(
    nodes: NodeSet,
    held: impl Fn(NodeId) -> &'v [Entry],
    hw: Offset,
) -> Evidence {
    let words = Evidence::new(
        "applied-prefixes-disagree",
        "{a} and {b} have both applied offset {@offset} as committed (HW is {hw}), but {a} has {entry_a} there and {b} has {entry_b}",
    );
    disagreement(nodes, held, words.with("hw", Fact::Offset(hw)))
}

#[cold]
pub(super) fn leader_lacks(
    leader: NodeId,
    log: &[Entry],
    history: &[Entry],
    offset: Offset,
) -> Evidence {
    let entry = |log: &[Entry]| Fact::Entry(entry_at(log, offset));
    let (kind, sentence) = if offset.entries() > log.len() {
        (
            "leader-lacks-committed-entry",
            "{committed} was committed at offset {@offset}, but the log of the live leader {leader} ends at {end}",
        )
    } else {
        (
            "leader-replaced-committed-entry",
            "{committed} was committed at offset {@offset}, but the live leader {leader} has {found} there",
        )
    };
    Evidence::new(kind, sentence)
        .with("leader", Fact::Node(leader))
        .with("offset", Fact::Offset(offset))
        .with("committed", entry(history))
        .with("found", entry(log))
        .with("end", Fact::Offset(Offset(log.len() as u32)))
}

/// The first two of `nodes` that disagree.
#[cold]
fn disagreement<'v>(
    nodes: NodeSet,
    held: impl Fn(NodeId) -> &'v [Entry],
    words: Evidence,
) -> Evidence {
    let pairs = nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b)));
    let mut found = pairs.filter_map(|(a, b)| Some((a, b, first_difference(held(a), held(b))?)));
    let Some((a, b, offset)) = found.next() else { return words };
    words
        .with("a", Fact::Node(a))
        .with("b", Fact::Node(b))
        .with("offset", Fact::Offset(offset))
        .with("entry_a", Fact::Entry(entry_at(held(a), offset)))
        .with("entry_b", Fact::Entry(entry_at(held(b), offset)))
}
