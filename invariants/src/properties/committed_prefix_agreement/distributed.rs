//! The further checks of nodes and traces: claimed HWs, commits that all have forgotten, the ISR, and snapshots.

use super::{first_lacking, through};
use crate::distributed::{Seen, Sight};
use crate::invariant::Finding;
use crate::vocabulary::entry_at;
use crate::{
    Entry, Evidence, Fact, LeaderEpoch, Ledger, NodeId, NodeSet, Offset, View, first_difference,
};

/// A node may learn of a commit before it has the entry, but only if some node has had both.
#[inline]
pub(super) fn check_claims<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    if view.sight() == Sight::Whole {
        return Ok(());
    }
    let is_wrong = |&node: &NodeId| view.claimed_high_watermark(node) > view.high_watermark();
    let Some(node) = ledger.changed().iter().find(is_wrong) else { return Ok(()) };
    Err(Evidence::new(
        "committed-beyond-log",
        "{node} claims that offset {claimed} is committed, but its log ends at {end}, and HW is {hw}",
    )
    .with("node", Fact::Node(node))
    .with("claimed", Fact::Offset(view.claimed_high_watermark(node)))
    .with("end", Fact::Offset(view.log_end_offset(node)))
    .with("hw", Fact::Offset(view.high_watermark()))
    .into())
}

/// Compares applied entries with the committed history: all nodes that applied it before may have crashed since.
#[cold]
pub(super) fn compare_with_history<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    if view.sight() == Sight::Whole {
        return Ok(());
    }
    for node in view.alive().iter() {
        let applied = through(view.applied_high_watermark(node), view.log(node));
        if let Some(offset) = first_difference(applied, ledger.history()) {
            return Err(Evidence::new(
                "committed-again",
                "{node} takes {found} at offset {@offset} for committed, but {committed} was committed there",
            )
            .with("node", Fact::Node(node))
            .with("offset", Fact::Offset(offset))
            .with("found", Fact::Entry(entry_at(applied, offset)))
            .with("committed", Fact::Entry(entry_at(ledger.history(), offset)))
            .into());
        }
    }
    Ok(())
}

/// A snapshot at the beginning of a node's log.
#[derive(Clone, Copy, Debug)]
pub struct Snapshot {
    /// The node.
    pub node: NodeId,
    /// The offset and the epoch of its last entry.
    pub end: (Offset, LeaderEpoch),
    /// The entry at that offset: the committed one, or else the one in the node's log before the step.
    pub known: Option<Entry>,
    /// The node's HW.
    pub high_watermark: Offset,
}

/// Checks a snapshot, or the ISR.
#[inline]
pub(crate) fn check_seen<V: View>(seen: Seen, ledger: &Ledger, view: &V) -> Option<Evidence> {
    match seen {
        Seen::Snapshot(snapshot) => wrongly_compacted(snapshot, ledger.history()),
        Seen::Isr => {
            // A leader cannot know that a member has lost an entry in a crash.
            let has_had = |node, offset, entry| view.has_had(node, offset, entry);
            let wording = (
                "isr-member-lacks-committed-entry",
                "{committed} was committed at offset {@offset}, but {node}, a member of the ISR {nodes}, has {found} there",
            );
            lacking(view, ledger.history(), view.isr(), has_had, wording)
        }
        _ => None,
    }
}

/// Evidence against the first of `nodes` that lacks a committed entry, according to `has`. It gets this kind and this
/// sentence.
#[inline]
pub fn lacking<V: View>(
    view: &V,
    history: &[Entry],
    nodes: NodeSet,
    has: impl Fn(NodeId, Offset, Entry) -> bool,
    (kind, sentence): (&'static str, &'static str),
) -> Option<Evidence> {
    let mut suspects = nodes
        .iter()
        .filter(|&node| first_lacking(view.log(node), history).is_some() && view.keeps_log(node));
    suspects.find_map(|node| {
        let mut entries = (1..).map(Offset).zip(history);
        let (offset, &committed) = entries.find(|&(offset, &entry)| !has(node, offset, entry))?;
        let evidence = Evidence::new(kind, sentence)
            .with("node", Fact::Node(node))
            .with("nodes", Fact::Nodes(nodes))
            .with("offset", Fact::Offset(offset))
            .with("committed", Fact::Entry(Some(committed)));
        Some(evidence.with("found", Fact::Entry(view.entry(node, offset))))
    })
}

fn wrongly_compacted(snapshot: Snapshot, history: &[Entry]) -> Option<Evidence> {
    let Snapshot { node, end: (end, epoch), known, high_watermark } = snapshot;
    // One step may both commit and compact an entry.
    let committed = high_watermark.max(Offset(history.len() as u32));
    let evidence = match known {
        _ if end > committed => {
            let sentence = "{node} has a snapshot up to offset {@offset}, but HW is {hw}";
            Evidence::new("uncommitted-entry-compacted", sentence)
                .with("hw", Fact::Offset(committed))
        }
        None => Evidence::new(
            "unknown-entry-compacted",
            "{node} has a snapshot up to offset {@offset}, which was neither committed nor in its log; if one step \
             appends, commits and compacts an entry, compact in a later step",
        ),
        Some(known) if known.leader_epoch() != epoch => {
            let sentence = "the snapshot of {node} ends with {@epoch} at offset {@offset}, but {committed} was committed there";
            Evidence::new("wrong-entry-compacted", sentence)
                .with("epoch", Fact::LeaderEpoch(epoch))
                .with("committed", Fact::Entry(Some(known)))
        }
        Some(_) => return None,
    };
    Some(evidence.with("node", Fact::Node(node)).with("offset", Fact::Offset(end)))
}
