//! Checks of the replicas that a leader or the controller counts on.

use crate::checks::logs::Logs;
use crate::log_view::value_in;
use crate::{Id, LogView};
use highwater_invariants::{Entry, Evidence, Fact, NodeId, NodeSet, Offset, View};

/// The kind and the sentence of a violation.
type Wording = (&'static str, &'static str);

pub(super) const IN_ISR: Wording = (
    "isr-member-lacks-committed-entry",
    "{committed} was committed at offset {@offset}, but {node}, a member of the ISR {nodes}, has {found} there",
);

pub(super) const ELECTABLE: Wording = (
    "electable-node-lacks-committed-entry",
    "{committed} was committed at offset {@offset}, but {node} has {found} there, and the controller may elect any of {nodes}",
);

pub(super) const READMITTED: Wording = (
    "readmitted-node-lacks-committed-entry",
    "{committed} was committed at offset {@offset}, and {node} has lost it in a crash; the controller has heard from it since, and yet made it electable",
);

/// Evidence against the first of `nodes` that lacks a committed entry, according to `has`.
#[inline]
pub(super) fn lacking(
    logs: &Logs,
    history: &[Entry],
    nodes: NodeSet,
    has: impl Fn(NodeId, Offset, Entry) -> bool,
    (kind, sentence): Wording,
) -> Option<Evidence> {
    let mut suspects = nodes
        .iter()
        .filter(|&node| !logs.log(node).starts_with(history) && !logs.of(node).is_absent);
    suspects.find_map(|node| {
        let mut entries = (1..).map(Offset).zip(history);
        let (offset, &committed) = entries.find(|&(offset, &entry)| !has(node, offset, entry))?;
        let evidence = Evidence::new(kind, sentence)
            .with("node", Fact::Node(node))
            .with("nodes", Fact::Nodes(nodes))
            .with("offset", Fact::Offset(offset))
            .with("committed", Fact::Entry(Some(committed)));
        Some(evidence.with("found", Fact::Entry(logs.entry(node, offset))))
    })
}

/// A client's value that a leader has appended in a step, although its ISR was too small both before and after it.
pub(super) fn appended_below_minimum(
    node: Id,
    before: &LogView,
    after: &LogView,
) -> Option<Evidence> {
    let is_below =
        |log: &LogView| log.leads && (1..log.quorum.unwrap_or(0)).contains(&log.isr.len());
    (is_below(before) && is_below(after)).then_some(())?;
    let mut appended = (1..).map(Offset).zip(&after.entries).skip(before.entries.len());
    let (offset, &entry) = appended.find(|&(_, &entry)| value_in(entry).is_some())?;
    let sentence = "{node} appended {entry} at offset {@offset} with the ISR {isr}, fewer than min.insync.replicas = {min}";
    let evidence = Evidence::new("appended-below-min-insync", sentence)
        .with("node", Fact::Node(NodeId::from(node)))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(after.isr));
    Some(evidence.with("min", Fact::Count(after.quorum? as u64)))
}
