//! Checks that each commit has had a quorum of the voters in force.
//!
//! A node may show a commit late, when the voters have changed again. So an entry may be committed from the moment at
//! which a quorum of some leader's voters has it.

use crate::Id;
use crate::checks::logs::Logs;
use crate::log_view::value_in;
use crate::members::Members;
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_invariants::{Entry, Evidence, Fact, NodeId, Offset, View};
use std::ops::Range;

/// The entries above the HW that have had a quorum, with their indices.
#[derive(Clone, Debug, Default)]
pub(super) struct Quorums(Vec<(usize, Entry)>);

impl Quorums {
    /// Checks the commits of a step of `node`. `members` and `committed` are its membership and the HW before the step.
    pub fn check(
        &mut self,
        logs: &Logs,
        node: NodeId,
        members: Option<Members>,
        committed: usize,
    ) -> Option<Evidence> {
        let (log, now) = (logs.of(node), logs.high_watermark().entries());
        let counts = |other| logs.of(other).leads || other == node && now > committed;
        for leader in logs.nodes().iter().filter(|&other| counts(other)) {
            self.note(logs, leader, logs.of(leader).members(), committed..usize::MAX);
        }
        // One step may commit a membership change under the old voters, and then apply it. The entries that it
        // leaves uncommitted get no such credit: it may have appended them after the change.
        if now > committed && members.is_some() {
            self.note(logs, node, members, committed..now);
        }
        let lacking =
            (committed..now).find(|&index| !self.0.contains(&(index, log.entries[index])));
        self.0.retain(|&(index, _)| index >= now);
        // An ISR takes the place of majorities.
        let index = lacking.filter(|_| log.isr.is_empty())?;
        let (holders, members) =
            (holders(logs, index, log.entries[index]), or_all(logs, log.members()));
        let voters = members.set_without_quorum(holders, log.quorum).unwrap_or(members.voters());
        let nodes = |ids: Set<Id>| Fact::Nodes(ids.iter().map(NodeId::from).collect());
        let sentence = "{node} has committed {entry} at offset {@offset} while only {holders} had it, no quorum of the voters {voters}";
        let evidence = Evidence::new("committed-without-quorum", sentence)
            .with("node", Fact::Node(node))
            .with("entry", Fact::Entry(Some(log.entries[index])))
            .with("offset", Fact::Offset(Offset(index as u32 + 1)));
        Some(evidence.with("holders", nodes(holders)).with("voters", nodes(voters)))
    }

    /// Records the leader's entries at `indices` that a quorum of `members` has had.
    fn note(
        &mut self,
        logs: &Logs,
        leader: NodeId,
        members: Option<Members>,
        indices: Range<usize>,
    ) {
        let (log, members) = (logs.of(leader), or_all(logs, members));
        for (index, &entry) in log.entries.iter().enumerate().take(indices.end).skip(indices.start)
        {
            if members.set_without_quorum(holders(logs, index, entry), log.quorum).is_none()
                && !self.0.contains(&(index, entry))
            {
                self.0.push((index, entry));
            }
        }
    }

    /// A digest for the fingerprint, under the current symmetry renaming.
    pub fn digest(&self) -> u128 {
        let each =
            self.0.iter().map(|&(index, it)| digest(&(index, it.leader_epoch(), value_in(it))));
        each.fold(1, u128::wrapping_add)
    }
}

fn or_all(logs: &Logs, members: Option<Members>) -> Members {
    members
        .unwrap_or_default()
        .or_all(logs.with_log().iter().map(|node| Id::new(node.index())).collect())
}

fn holders(logs: &Logs, index: usize, entry: Entry) -> Set<Id> {
    let has_had = |node| logs.has_had(node, Offset(index as u32 + 1), entry);
    Id::all(logs.nodes().len()).filter(|&id| has_had(id.into())).collect()
}
