//! The wording of violations.

use super::{Shortfall, shortfall};
use crate::distributed::Sight;
use crate::vocabulary::commit::{Commit, Demand, copies};
use crate::vocabulary::entry_at;
use crate::{Entry, Evidence, Fact, NodeId, Offset, View};

pub(super) const ABOVE_HW: &str =
    "the {strong_write} {entry} at offset {@offset} was accepted, but HW is {hw}";

#[cold]
pub(super) fn appended<V: View>(offset: Offset, entry: Entry, view: &V) -> Evidence {
    let sentence = "the {strong_write} {entry} was appended at offset {@offset} with the ISR {isr}, fewer than min.insync.replicas = {min}";
    evidence("appended-below-min-insync", sentence, offset, entry, view)
}

#[cold]
pub(super) fn accepted<V: View>(
    shortfall: Shortfall,
    offset: Offset,
    entry: Entry,
    view: &V,
) -> Evidence {
    let accepted = |kind, sentence| evidence(kind, sentence, offset, entry, view);
    let on_member = |kind, sentence, member| {
        let found = entry_at(view.log(member), offset);
        accepted(kind, sentence)
            .with("member", Fact::Node(member))
            .with("found", Fact::Entry(found))
    };
    let is_whole = view.sight() == Sight::Whole;
    let dead = view.isr().without(view.alive()).iter().next().filter(|_| is_whole);
    match (shortfall, dead) {
        (Shortfall::NoQuorum, _) if !is_whole => {
            let sentence = "the write {entry} at offset {@offset} was accepted while only {holders} had it, fewer than the quorum of {min}";
            accepted("accepted-without-quorum", sentence)
                .with("holders", Fact::Nodes(copies(view, offset, entry)))
        }
        (Shortfall::NoQuorum | Shortfall::SmallIsr, _) => {
            let sentence = "the {strong_write} {entry} at offset {@offset} was accepted with the ISR {isr}, fewer than min.insync.replicas = {min}";
            accepted("accepted-below-min-insync", sentence)
        }
        (Shortfall::MissingAt(_), Some(dead)) => {
            let sentence = "the {strong_write} {entry} at offset {@offset} was accepted while {member}, a member of the ISR {isr}, is down";
            on_member("accepted-with-dead-isr-member", sentence, dead)
        }
        (Shortfall::MissingAt(member), None) => {
            let sentence = "the {strong_write} {entry} at offset {@offset} was accepted, but {member}, a member of the ISR {isr}, has {found} there";
            on_member("accepted-without-isr-member", sentence, member)
        }
    }
}

#[cold]
pub(super) fn accepted_above_hw<V: View>(offset: Offset, entry: Entry, view: &V) -> Evidence {
    evidence("accepted-above-hw", ABOVE_HW, offset, entry, view)
}

#[cold]
pub(super) fn refusal_changed_log(leader: NodeId, [before, after]: [usize; 2]) -> Evidence {
    Evidence::new(
        "refused-write-changed-log",
        "a write was refused at admission, yet the log of {leader}, of {before} entries, did not stay as it was, and has {after} now",
    )
    .with("leader", Fact::Node(leader))
    .with("before", Fact::Count(before as u64))
    .with("after", Fact::Count(after as u64))
}

#[cold]
pub(super) fn appended_below_minimum(
    node: NodeId,
    offset: Offset,
    entry: Entry,
    demand: Demand,
) -> Evidence {
    let sentence = "{node} appended {entry} at offset {@offset} with the ISR {isr}, fewer than min.insync.replicas = {min}";
    Evidence::new("appended-below-min-insync", sentence)
        .with("node", Fact::Node(node))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(demand.isr))
        .with("min", Fact::Count(demand.minimum as u64))
}

#[cold]
pub(super) fn refused_but_committed(offset: Offset, entry: Entry) -> Evidence {
    Evidence::new(
        "refused-write-committed",
        "the write {entry} was refused, but it is committed at offset {@offset}",
    )
    .with("entry", Fact::Entry(Some(entry)))
    .with("offset", Fact::Offset(offset))
}

#[cold]
pub(super) fn weakly_committed(
    offset: Offset,
    Commit { node, entry, demand, copies }: Commit,
) -> Evidence {
    let (kind, sentence) = match shortfall(demand.isr, demand.minimum, copies) {
        Some(Shortfall::NoQuorum) => (
            "accepted-without-quorum",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it while only {holders} had it, fewer than the quorum of {min}",
        ),
        Some(Shortfall::SmallIsr) => (
            "accepted-below-min-insync",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it with the ISR {isr}, fewer than min.insync.replicas = {min}",
        ),
        _ => (
            "accepted-without-isr-member",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it with the ISR {isr} while only {holders} had it",
        ),
    };
    Evidence::new(kind, sentence)
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("node", Fact::Node(node))
        .with("isr", Fact::Nodes(demand.isr))
        .with("holders", Fact::Nodes(copies))
        .with("min", Fact::Count(demand.minimum as u64))
}

#[cold]
fn evidence<V: View>(
    kind: &'static str,
    sentence: &'static str,
    offset: Offset,
    entry: Entry,
    view: &V,
) -> Evidence {
    Evidence::new(kind, sentence)
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(view.isr()))
        .with("min", Fact::Count(view.min_insync_replicas() as u64))
        .with("hw", Fact::Offset(view.high_watermark()))
}
