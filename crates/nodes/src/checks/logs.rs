//! The logs of all replicas, as the invariants of a partition see them.

use crate::log_view::final_members;
use crate::{Id, LogView};
use highwater_invariants::vocabulary::commit::{Demand, WeakCommits};
use highwater_invariants::vocabulary::entry_at;
use highwater_invariants::{
    Entry, LeaderEpoch, NodeId, NodeSet, Offset, Stamped, View, clone_in_place,
};

/// The partition, put together from what each replica knows.
///
/// Its HW is the greatest that any node has known. Its epoch is the latest in which any node has led, and its leader is
/// the node that leads in that epoch. So a deposed leader is not blamed for entries that were committed without it.
#[derive(Debug)]
pub(super) struct Logs {
    replicas: Vec<Stamped<Replica>>,
    pub alive: NodeSet,
    /// The entries that nodes have lost in crashes, and not got again. Each may have been confirmed before.
    pub lost: Vec<(NodeId, Offset, Entry)>,
    /// Whether a running node has removed entries.
    pub has_truncated: bool,
    /// The latest epoch in which a node has led.
    pub epoch: Option<LeaderEpoch>,
    leader: Option<NodeId>,
    high_watermark: Offset,
    /// The node that knew this HW first.
    witness: Option<NodeId>,
    /// The node whose request or answer is being checked. It counts as the leader.
    pub serving: Option<NodeId>,
    /// Whether views give voters. Commits are then checked for a quorum, and acknowledgements only for their commit.
    pub has_voters: bool,
    /// The replicas that need not get the committed entries in recovery, even if they are members.
    pub exempt: NodeSet,
    /// The number of committed entries that all other replicas must get in recovery.
    pub target: usize,
    pub weak: WeakCommits,
    revision: u64,
}

clone_in_place!(Logs:
    plain { alive, has_truncated, epoch, leader, high_watermark, witness, serving, has_voters, exempt, target, revision } copied { lost } each { replicas } cloned { weak });

#[derive(Debug, Default)]
struct Replica {
    log: LogView,
    revision: u64,
}

clone_in_place!(Replica: copied {} cloned { log, revision });

impl Logs {
    /// Replicas that are up, with empty logs.
    pub fn new(nodes: usize, catch_up: bool) -> Self {
        Self {
            replicas: (0..nodes).map(|_| Stamped::default()).collect(),
            alive: NodeSet::first(nodes),
            lost: Vec::new(),
            target: usize::MAX,
            has_truncated: false,
            epoch: None,
            leader: None,
            high_watermark: Offset::ZERO,
            witness: None,
            serving: None,
            has_voters: false,
            exempt: if catch_up { NodeSet::EMPTY } else { NodeSet::first(nodes) },
            weak: WeakCommits::default(),
            revision: 0,
        }
    }

    #[inline]
    pub fn of(&self, node: NodeId) -> &LogView {
        &self.replicas[node.index()].log
    }

    /// Records the state of a replica after a step.
    pub fn update(&mut self, node: NodeId, log: LogView, is_up: bool) {
        let has_turned = if is_up { self.alive.insert(node) } else { self.alive.remove(node) };
        if !has_turned && log == *self.of(node) {
            return;
        }
        // Entries can also vanish at a restart, which may find fewer than the trial restart did.
        if !log.entries.starts_with(&self.of(node).entries) {
            if !is_up || has_turned {
                let before = (1..).map(Offset).zip(&self.replicas[node.index()].log.entries);
                self.lost.extend(before.map(|(offset, &entry)| (node, offset, entry)));
            } else {
                self.has_truncated = true;
            }
        }
        self.lost.retain(|&(loser, offset, entry)| {
            loser != node || entry_at(&log.entries, offset) != Some(entry)
        });
        if log.leads {
            self.epoch = self.epoch.max(Some(log.epoch));
        }
        let committed = self.high_watermark;
        if log.committed > self.high_watermark {
            (self.high_watermark, self.witness) = (log.committed, Some(node));
        }
        self.revision += 1;
        let replica = Replica { log, revision: self.revision };
        let before = std::mem::replace(&mut *self.replicas[node.index()], replica).log;
        let leads = |&node: &NodeId| self.of(node).leads && Some(self.of(node).epoch) == self.epoch;
        let mut leaders = [node].into_iter().chain(self.nodes().iter()).filter(leads);
        let first = leaders.next();
        // If two lead in one epoch, the sound one must not hide the other.
        let rival = leaders.find(|&other| Some(other) != first && self.lacks_committed(other));
        self.leader = rival.or(first);
        if self.high_watermark > committed || !self.weak.0.is_empty() {
            self.note_commits(node, &before, committed);
        }
    }

    /// Records the commits of a step that have too few copies. `before` and `committed` are the node's view and the HW
    /// before the step.
    fn note_commits(&mut self, node: NodeId, before: &LogView, committed: Offset) {
        let mut weak = std::mem::take(&mut self.weak);
        let (after, leader) = (self.of(node), self.leader.map(|it| self.of(it)));
        let views = match (before.leads, after.leads) {
            (true, true) => [before, after],
            (true, false) => [before; 2],
            (false, true) => [after; 2],
            (false, false) => [leader.filter(|it| it.quorum.is_some()).unwrap_or(after); 2],
        };
        weak.0.extend(WeakCommits::among(self, node, committed, views.map(|it| self.demand(it))));
        if let Some(leader) = leader {
            weak.review(self, ..=leader.committed, self.demand(leader));
        }
        self.weak = weak;
    }

    fn demand(&self, log: &LogView) -> Demand {
        let isr = log.isr.and(self.nodes());
        let quorum = || log.quorum.unwrap_or_else(|| self.with_log().len() / 2 + 1);
        Demand { isr, minimum: if self.has_voters && isr.is_empty() { 1 } else { quorum() } }
    }

    pub fn with_log(&self) -> NodeSet {
        self.nodes().iter().filter(|&node| !self.of(node).is_absent).collect()
    }

    /// Whether a node lacks an entry that some node considers committed.
    fn lacks_committed(&self, node: NodeId) -> bool {
        self.replicas.iter().map(|replica| &replica.log).any(|log| {
            let committed = log.entries.len().min(log.committed.0 as usize);
            !self.of(node).entries.starts_with(&log.entries[..committed])
        })
    }
}

impl View for Logs {
    const IS_DISTRIBUTED: bool = true;

    fn nodes(&self) -> NodeSet {
        NodeSet::first(self.replicas.len())
    }

    fn alive(&self) -> NodeSet {
        self.alive
    }

    fn leader(&self) -> Option<NodeId> {
        self.serving.or(self.leader)
    }

    fn leader_epoch(&self) -> LeaderEpoch {
        self.epoch.unwrap_or_default()
    }

    fn isr(&self) -> NodeSet {
        self.leader().map_or(NodeSet::EMPTY, |leader| self.of(leader).isr.and(self.nodes()))
    }

    fn min_insync_replicas(&self) -> usize {
        // A node without a log only passes on the answer of another.
        let serving = self.leader().filter(|&node| !self.of(node).is_absent).or(self.leader);
        self.demand(serving.map_or(&LogView::none(), |node| self.of(node))).minimum
    }

    fn high_watermark(&self) -> Offset {
        self.high_watermark
    }

    fn log(&self, node: NodeId) -> &[Entry] {
        &self.of(node).entries
    }

    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.of(node).committed
    }

    fn known_epoch(&self, node: NodeId) -> LeaderEpoch {
        self.of(node).epoch
    }

    fn claimed_high_watermark(&self, node: NodeId) -> Offset {
        self.of(node).claimed
    }

    fn catching_up(&self) -> NodeSet {
        let members = final_members(self.replicas.iter().map(|replica| &replica.log));
        self.with_log()
            .without(self.exempt)
            .iter()
            .filter(|node| members.has(Id::new(node.index())))
            .collect()
    }

    fn catch_up_target(&self) -> usize {
        self.target
    }

    fn has_had(&self, node: NodeId, offset: Offset, entry: Entry) -> bool {
        self.entry(node, offset) == Some(entry) || self.lost.contains(&(node, offset, entry))
    }

    fn weak_commits(&self) -> Option<&WeakCommits> {
        Some(&self.weak)
    }

    fn witness(&self) -> Option<NodeId> {
        self.witness
    }

    fn revision(&self) -> Option<u64> {
        Some(self.revision)
    }

    fn node_revision(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].revision)
    }
}
