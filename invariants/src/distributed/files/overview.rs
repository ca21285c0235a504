//! The facts about all files that must be known before any of them is read in order.

use crate::distributed::files::writers::{self, UNKNOWN_END};
use crate::distributed::files::{Cluster, LeaderAction, Logged, Place};
use crate::vocabulary::commit::Demand;
use crate::{AckLevel, LeaderEpoch, NodeId, NodeSet, Offset, Packet, ReadLevel, WriteId};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(crate) struct Overview {
    pub cluster: Cluster,
    /// For each file, the nodes whose logs it has.
    pub owners: Vec<NodeSet>,
    /// For each node with a file, the end of its log before that file.
    initial_log_ends: BTreeMap<NodeId, Offset>,
    /// The nodes whose logs seem to be shown from the start. That is enough for a doubt, but not for a violation.
    pub unrotated: NodeSet,
    /// The number of files without events. Each may be that of an idle node.
    empty_files: usize,
    pub leaders: BTreeMap<LeaderEpoch, NodeId>,
    /// The epochs in which each node leads, each with its first such line in the node's own file.
    terms: BTreeMap<(NodeId, LeaderEpoch), Option<Place>>,
    /// The files with the election of a node that has another file.
    controller_files: BTreeSet<usize>,
    /// Whether nodes log their own elections.
    has_own_elections: bool,
    /// The latest epoch in any file, and in a node's file.
    pub last_epoch: LeaderEpoch,
    pub last_epoch_of_nodes: LeaderEpoch,
    /// The nodes whose own files have `hw` lines, and `fetch` lines.
    pub with_hw: NodeSet,
    pub with_fetches: NodeSet,
    /// The nodes that answer `LOCAL` or `LEADER` reads.
    pub with_weak_reads: NodeSet,
    /// The number of each node's crashes in all files, and the files with its restarts.
    crashes: BTreeMap<NodeId, usize>,
    restarts: BTreeSet<(usize, NodeId)>,
    /// Whether any file has an `isr` line, and a `commit` line.
    pub has_isr_lines: bool,
    pub tells_commits: bool,
    pub all_isr_writes: BTreeSet<WriteId>,
}

impl Overview {
    pub(crate) fn of(cluster: Cluster, files: &[Vec<Logged>]) -> Self {
        let mut overview = Self {
            cluster,
            owners: writers::owners(files),
            terms: cluster.leader.map(|it| ((it, cluster.epoch), None)).into_iter().collect(),
            last_epoch: cluster.epoch,
            last_epoch_of_nodes: cluster.epoch,
            ..Self::default()
        };
        for (file, lines) in files.iter().enumerate() {
            overview.empty_files += usize::from(lines.iter().all(|it| matches!(it, Logged::Step)));
            for node in overview.owners[file].iter() {
                let end = overview.initial_log_ends.entry(node).or_default();
                *end = writers::initial_log_end(lines, node).max(*end);
            }
        }
        for (file, lines) in files.iter().enumerate() {
            for (index, &line) in lines.iter().enumerate() {
                overview.note((file, index), line);
            }
        }
        overview.unrotated = writers::unrotated_nodes(files, &overview.owners);
        if let Some(leader) = cluster.leader {
            overview.leaders.entry(cluster.epoch).or_insert(leader);
        }
        overview
    }

    fn note(&mut self, place @ (file, _): Place, line: Logged) {
        let owners = self.owners[file];
        match line {
            // Of two leaders of one epoch, the same one counts in any order of the files.
            Logged::Elect { node, epoch } => {
                self.leaders.entry(epoch).and_modify(|it| *it = node.min(*it)).or_insert(node);
                if self.has_file(node) && !owners.contains(node) {
                    self.controller_files.insert(file);
                }
            }
            Logged::Fetch { packet, .. } if owners.contains(packet.receiver) => {
                self.with_fetches.insert(packet.receiver);
            }
            Logged::Hw { node, .. } if owners.contains(node) => _ = self.with_hw.insert(node),
            Logged::Read { read, level: ReadLevel::Local | ReadLevel::Leader, .. } => {
                self.with_weak_reads.insert(read.node);
            }
            Logged::Crash(node) => *self.crashes.entry(node).or_default() += 1,
            Logged::Restart(node) => _ = self.restarts.insert((file, node)),
            Logged::Isr(_) => self.has_isr_lines = true,
            // Beside its `commit` lines, a node's HW may lag behind its answers.
            Logged::Commit(_) => {
                self.tells_commits = true;
                self.cluster.lacks_hw |= !owners.is_empty();
            }
            Logged::Write(write, AckLevel::AllIsr) => _ = self.all_isr_writes.insert(write),
            _ => {}
        }
        if let Logged::Elect { node, epoch } | Logged::Leader { node: Some(node), epoch } = line {
            let own = self.terms.entry((node, epoch)).or_default();
            *own = own.or((owners.contains(node) && epoch > self.cluster.epoch).then_some(place));
            self.has_own_elections |= own.is_some();
        }
        if let Logged::Append { epoch, .. }
        | Logged::Elect { epoch, .. }
        | Logged::Leader { node: Some(_), epoch }
        | Logged::Fetch { packet: Packet { leader_epoch: epoch, .. }, .. } = line
        {
            self.last_epoch = self.last_epoch.max(epoch);
            if !owners.is_empty() {
                self.last_epoch_of_nodes = self.last_epoch_of_nodes.max(epoch);
            }
        }
    }

    pub(crate) fn has_file(&self, node: NodeId) -> bool {
        self.initial_log_ends.contains_key(&node)
    }

    /// Whether a file has the elections of others, as that of no known node has.
    pub(crate) fn is_of_controller(&self, file: usize) -> bool {
        self.controller_files.contains(&file)
            && self.controller_files.iter().all(|&it| self.owners[it].is_empty())
    }

    /// Whether there is a file for each node.
    pub(crate) fn is_complete(&self) -> bool {
        self.initial_log_ends.len() + self.empty_files >= self.cluster.nodes
    }

    /// Up to this offset, a node may have had records that no file shows.
    pub(crate) fn initial_log_end(&self, node: NodeId) -> Offset {
        let without_file = if self.is_complete() { Offset::ZERO } else { UNKNOWN_END };
        self.initial_log_ends.get(&node).copied().unwrap_or(without_file)
    }

    /// The nodes that may have had a record at this offset without a line that shows it.
    pub(crate) fn hiding(&self, offset: Offset) -> NodeSet {
        NodeSet::first(self.cluster.nodes)
            .iter()
            .filter(|&it| self.initial_log_end(it) >= offset)
            .collect()
    }

    /// Those of them whose files are missing, or look rotated.
    pub(crate) fn likely_hiding(&self, offset: Offset) -> NodeSet {
        self.hiding(offset).without(self.unrotated)
    }

    /// The number of crashes of a node that may lie between any two lines of a file, which does not show its restarts.
    pub(crate) fn unseen_crashes(&self, file: usize, node: NodeId) -> usize {
        let crashes = self.crashes.get(&node).filter(|_| !self.restarts.contains(&(file, node)));
        crashes.copied().unwrap_or_default()
    }

    /// Whether a leader has no successor. One would come from its ISR, and log its election.
    pub(crate) fn is_last_leader(&self, action: LeaderAction) -> bool {
        let has_files = |isr: NodeSet| !isr.is_empty() && isr.iter().all(|it| self.has_file(it));
        action.epoch == self.last_epoch && (self.is_complete() || action.isr.is_some_and(has_files))
    }

    /// Whether a node has surely acted as the leader: it has no successor, or its file would have shown one. No
    /// `fetch` shows that it succeeds itself.
    pub(crate) fn is_surely_leader(&self, action: LeaderAction) -> bool {
        self.is_last_leader(action)
            || self.with_fetches.contains(action.node)
                && (self.has_own_elections || self.last_term(action.node) <= Some(action.epoch))
    }

    /// The last epoch in which a node leads.
    pub(crate) fn last_term(&self, node: NodeId) -> Option<LeaderEpoch> {
        let mut terms = self.terms.range((node, LeaderEpoch(0))..=(node, LeaderEpoch(u32::MAX)));
        terms.next_back().map(|(&(_, epoch), _)| epoch)
    }

    /// Whether a node that knows of `epoch` may believe that it leads at a line.
    pub(crate) fn may_lead(&self, node: NodeId, epoch: LeaderEpoch, place: Place) -> bool {
        let next = self.terms.range((node, epoch)..=(node, LeaderEpoch(u32::MAX))).next();
        let has_begun = |own: Place| own.0 != place.0 || own < place;
        let is_unknown = !self.leaders.contains_key(&epoch)
            && (epoch > self.cluster.epoch || self.leaders.is_empty());
        is_unknown || next.is_some_and(|(_, own)| own.is_none_or(has_begun))
    }

    /// Whether nothing suggests that an election of this node is missing.
    pub(crate) fn shows_elections_of(&self, node: NodeId) -> bool {
        self.initial_log_end(node) == Offset::ZERO && self.leaders.contains_key(&self.last_epoch)
    }

    /// What a leader has demanded, if its file shows that the ISR was too small.
    pub(crate) fn small_isr(&self, action: LeaderAction) -> Option<Demand> {
        Some(Demand { isr: action.isr?, minimum: self.cluster.minimum })
            .filter(|it| it.has_small_isr())
    }
}
