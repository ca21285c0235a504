//! The logs of all replicas, as the invariants of a partition see them.

use crate::interface::log_view::{final_members, value_in};
use crate::interface::members::Members;
use crate::{Assignment, Id, LogView, Request};
use highwater_invariants::distributed::{Commits, Receiver, Seen, Tracking, Voters};
use highwater_invariants::vocabulary::commit::Demand;
use highwater_invariants::{
    Belief, Entry, LeaderEpoch, MAX_NODES, NodeId, NodeSet, Offset, Stamped, View, clone_in_place,
};

/// The partition, put together from what each replica knows.
///
/// Its HW is the greatest that any node has known. Its epoch is the latest in which any node has led, and its leader is
/// the node that leads in that epoch. So a deposed leader is not blamed for entries that were committed without it.
#[derive(Debug)]
pub(super) struct Logs {
    replicas: Vec<Stamped<Replica>>,
    pub alive: NodeSet,
    pub commits: Commits,
    /// What the controller has last shown, if it does and is up.
    pub assignment: Option<Assignment>,
    /// Whether a running node has removed entries.
    pub has_truncated: bool,
    /// The latest epoch in which a node has led.
    pub epoch: Option<LeaderEpoch>,
    leader: Option<NodeId>,
    /// The node whose answer is being checked. It counts as the leader.
    pub serving: Option<NodeId>,
    /// Whether views give voters. Commits are then checked for a quorum, and acknowledgements only for their commit.
    pub has_voters: bool,
    /// Whether a view has said that its entries have no epochs.
    pub lacks_epochs: bool,
    pub quorum: LeadersQuorum,
    /// Whether the HW has last been raised by a node that led neither before nor after its step.
    is_raised_by_follower: bool,
    /// The replicas that need not get the committed entries in recovery, even if they are members.
    pub exempt: NodeSet,
    /// The number of committed entries that all other replicas must get in recovery.
    pub target: usize,
    revision: u64,
}

clone_in_place!(Logs:
    plain { alive, has_truncated, epoch, leader, assignment, serving, has_voters, lacks_epochs, quorum,
        is_raised_by_follower, exempt, target, revision }
    copied {} each { replicas } cloned { commits });

/// The copies that a commit needs, by the view of the last leader. Followers need not show that.
#[derive(Clone, Copy, Debug)]
pub(super) enum LeadersQuorum {
    /// No node has led, or the leader has an ISR.
    Unknown,
    Majority,
    Of(usize),
}

impl LeadersQuorum {
    /// A byte for fingerprints.
    pub(super) fn code(self) -> u64 {
        match self {
            Self::Unknown => 0,
            Self::Majority => 1,
            Self::Of(copies) => 2 + copies.min(MAX_NODES + 1) as u64,
        }
    }
}

#[derive(Debug, Default)]
struct Replica {
    log: LogView,
    revision: u64,
}

clone_in_place!(Replica: copied {} cloned { log, revision });

impl Logs {
    /// Replicas that are up, with empty logs.
    pub(super) fn new(nodes: usize, catch_up: bool) -> Self {
        Self {
            replicas: (0..nodes).map(|_| Stamped::default()).collect(),
            alive: NodeSet::first(nodes),
            commits: Commits::default(),
            assignment: None,
            target: usize::MAX,
            has_truncated: false,
            epoch: None,
            leader: None,
            serving: None,
            has_voters: false,
            lacks_epochs: false,
            quorum: LeadersQuorum::Unknown,
            is_raised_by_follower: false,
            exempt: if catch_up { NodeSet::EMPTY } else { NodeSet::first(nodes) },
            revision: 0,
        }
    }

    #[inline]
    pub(super) fn of(&self, node: NodeId) -> &LogView {
        &self.replicas[node.index()].log
    }

    /// The first value of a strong write that a leader has appended in the step that leads to `log`.
    #[inline]
    pub(crate) fn append_in(
        &self,
        node: NodeId,
        log: &LogView,
        is_weak: impl Fn(Request) -> bool,
    ) -> Option<Seen> {
        let before = Some(self.of(node)).filter(|before| before.leads && log.leads)?;
        let new = log.entries.get(before.entries.len()..)?;
        let is_strong =
            |&entry: &Entry| value_in(entry).is_some_and(|it| !is_weak(Request::Write(it)));
        let index = before.entries.len() + new.iter().position(is_strong)?;
        let offset = Offset(index as u32 + 1);
        let entry = log.entries[index];
        Some(Seen::Append { node, offset, entry, demands: [before, log].map(|it| self.demand(it)) })
    }

    /// Tells the tracker of the HW in `log`, which a node shows after a step.
    #[inline]
    pub(crate) fn note_hw(
        &mut self,
        node: NodeId,
        log: &LogView,
        is_up: bool,
        waives_follower_hw: bool,
    ) {
        let before = &self.replicas[node.index()].log;
        let excuses = &mut self.commits.excuses;
        if !is_up {
            excuses.crash(node);
        }
        if waives_follower_hw && log.epoch > before.epoch {
            excuses.enter_epoch(node);
        }
        let follows = || !log.leads && log.has_prefix_of(before, before.committed.entries());
        excuses.allow(node, [before.committed, log.committed], is_up, follows);
    }

    /// Records the state of a replica after a step.
    pub(super) fn update(&mut self, node: NodeId, log: LogView, is_up: bool) {
        let has_turned = if is_up { self.alive.insert(node) } else { self.alive.remove(node) };
        if !has_turned && log == *self.of(node) {
            return;
        }
        // Entries can also vanish at a restart, which may find fewer than the trial restart did.
        if !log.entries.starts_with(&self.of(node).entries) {
            if !is_up || has_turned {
                let before = &self.replicas[node.index()].log.entries;
                let kept = before.iter().zip(&log.entries).take_while(|(old, new)| old == new);
                self.commits.lose(node, before, kept.count());
            } else {
                self.has_truncated = true;
            }
        }
        self.commits.regain_all(node, &log.entries);
        if log.leads {
            self.epoch = self.epoch.max(Some(log.epoch));
        }
        let has_committed = self.commits.claim(node, log.committed);
        if has_committed {
            self.is_raised_by_follower = !log.leads && !self.of(node).leads;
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
        if self.leader == Some(node) && !self.has_voters {
            let log = self.of(node);
            let quorum = log.quorum.map_or(LeadersQuorum::Majority, LeadersQuorum::Of);
            self.quorum = if log.isr.is_empty() { quorum } else { LeadersQuorum::Unknown };
        }
        if has_committed || !self.commits.weak().0.is_empty() {
            self.note_demands(node, &before);
        }
    }

    /// Tells the tracker which copies the commits of a step need. `before` is the node's view before the step.
    fn note_demands(&mut self, node: NodeId, before: &LogView) {
        let after = self.of(node);
        let leader = self.leader.map(|it| self.of(it));
        let views = match (before.leads, after.leads) {
            (true, true) => [before, after],
            (true, false) => [before; 2],
            (false, true) => [after; 2],
            (false, false) => [leader.filter(|it| it.quorum.is_some()).unwrap_or(after); 2],
        };
        let latest = leader.map(|it| (it.committed, self.demand(it)));
        self.judge_commits(views.map(|it| self.demand(it)));
        if let Some((committed, demand)) = latest {
            self.review_commits(..=committed, demand);
        }
    }

    /// Tells the tracker whose votes count after a step of `node`. `members` and `from` are its members and the HW
    /// before the step.
    pub(crate) fn note_voters(&mut self, node: NodeId, members: Option<Members>, from: Offset) {
        let end = self.high_watermark();
        for other in self.nodes().iter() {
            if self.of(other).leads || other == node && end > from {
                let voters = self.voters(other, self.of(other).members());
                self.count_votes(other, voters, [from, self.log_end_offset(other)]);
            }
        }
        // One step may commit a membership change under the old voters, and then apply it. The entries that it
        // leaves uncommitted get no such credit: it may have appended them after the change.
        if members.is_some() {
            self.count_votes(node, self.voters(node, members), [from, end]);
        }
    }

    /// The commits after `from`, if a follower has made them, and the quorum is known. A leader may raise its HW early
    /// and hold back its answer, but nothing corrects a follower that does so.
    pub(super) fn commits_of_follower(&mut self, from: Offset) -> Option<Seen> {
        (self.is_raised_by_follower && !self.has_voters).then_some(())?;
        let quorum = match self.quorum {
            LeadersQuorum::Unknown => return None,
            LeadersQuorum::Majority => self.majority(),
            LeadersQuorum::Of(copies) => copies,
        };
        let node = self.witness().filter(|&it| self.of(it).isr.is_empty())?;
        // In a tick of a simulation, a leader may have committed them too.
        let leaders = self.replicas.iter().map(|it| &it.log).filter(|it| it.leads);
        let from = leaders.map(|it| it.committed).fold(from, Offset::max);
        let quorum = Some(self.of(node).quorum.map_or(quorum, |own| own.min(quorum)));
        let voters = Voters { quorum, ..self.voters(node, None) };
        self.count_votes(node, voters, [from, self.high_watermark()]);
        Some(Seen::Votes { node, from, voters })
    }

    pub(super) fn voters(&self, node: NodeId, members: Option<Members>) -> Voters {
        let all = self.with_log().iter().map(|node| Id::new(node.index())).collect();
        members.unwrap_or_default().or_all(all).with_quorum(self.of(node).quorum)
    }

    fn demand(&self, log: &LogView) -> Demand {
        let isr = log.isr.and(self.nodes());
        let quorum = || log.quorum.unwrap_or_else(|| self.majority());
        Demand { isr, minimum: if self.has_voters && isr.is_empty() { 1 } else { quorum() } }
    }

    fn majority(&self) -> usize {
        self.with_log().len() / 2 + 1
    }

    pub(super) fn with_log(&self) -> NodeSet {
        self.nodes().iter().filter(|&node| self.keeps_log(node)).collect()
    }

    /// Whether a node lacks an entry that some node considers committed.
    fn lacks_committed(&self, node: NodeId) -> bool {
        self.replicas.iter().map(|replica| &replica.log).any(|log| {
            let committed = log.entries.len().min(log.committed.0 as usize);
            !self.of(node).entries.starts_with(&log.entries[..committed])
        })
    }
}

impl Tracking for Logs {
    #[inline]
    fn tracker(&mut self) -> &mut Commits {
        &mut self.commits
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
        self.commits.high_watermark()
    }

    fn log(&self, node: NodeId) -> &[Entry] {
        &self.of(node).entries
    }

    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.of(node).committed
    }

    #[inline]
    fn known_epoch(&self, node: NodeId) -> LeaderEpoch {
        if node == Id::CONTROLLER.into() {
            return self.assignment.map_or_default(|it| it.epoch);
        }
        self.of(node).epoch
    }

    fn belief(&self, node: NodeId) -> Option<Belief> {
        let &LogView { leads, isr, committed, .. } = self.of(node);
        Some(Belief { leads, isr, high_watermark: committed })
    }

    fn receiver(&self, node: NodeId) -> Receiver {
        if node != Id::CONTROLLER.into() {
            return Receiver::of(self, node);
        }
        let Assignment { epoch, leader, isr } = self.assignment.unwrap_or_default();
        Receiver { epoch, leader, isr, ..Receiver::default() }
    }

    fn has_entry_epochs(&self) -> bool {
        !self.lacks_epochs
    }

    fn keeps_log(&self, node: NodeId) -> bool {
        !self.of(node).is_absent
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

    fn learners(&self) -> NodeSet {
        let members = final_members(self.replicas.iter().map(|replica| &replica.log));
        members.non_voters().iter().map(NodeId::from).collect()
    }

    fn catch_up_target(&self) -> usize {
        self.target
    }

    #[inline]
    fn commits(&self) -> Option<&Commits> {
        Some(&self.commits)
    }

    fn witness(&self) -> Option<NodeId> {
        self.commits.witness()
    }

    fn revision(&self) -> Option<u64> {
        Some(self.revision)
    }

    fn node_revision(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].revision)
    }
}
