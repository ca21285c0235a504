//! Checks that a group makes progress when given time, during faults and after them.

use crate::raft::prelude::*;

impl RaftGroup {
    /// The shortest election timeout that leaves time for a pre-vote, an election and the first heartbeat.
    fn least_timeout(&self) -> u64 {
        self.settings.network_delay_ticks * 4 + self.settings.heartbeat_interval_ticks + 1
    }

    /// Time for each node to stand for election twice.
    fn elections_ticks(&self) -> u64 {
        let nodes = self.settings.nodes as u64;
        self.least_timeout() * (nodes + 1) * nodes * 2
    }

    /// Time to replicate every log. With short appends, each entry can take a heartbeat interval, and so can each step
    /// of the search for the common prefix.
    fn replication_ticks(&self) -> u64 {
        let due = self.hosts.network.messages().map(|(due, _)| due.since(self.hosts.now()));
        (self.history.entries() as u64 + 4) * self.least_timeout() * 2 + due.max().unwrap_or(0)
    }

    /// Enables election timeouts, so that nodes stand for election in turn.
    fn enable_timeouts(&mut self) {
        let (nodes, least_ticks) = (self.settings.nodes, self.least_timeout());
        self.timeouts = Timeouts::InTurn { nodes, least_ticks };
    }

    /// Disables election timeouts, and answers clients.
    fn disable_timeouts(&mut self) -> Answered {
        self.timeouts = Timeouts::Never;
        for node in self.hosts.all.iter() {
            self.members[node].deadline = Tick(u64::MAX);
        }
        self.answer_clients()
    }

    /// Whether a majority of the nodes is up and fully connected.
    fn has_majority(&self) -> bool {
        let Hosts { up, network, .. } = &self.hosts;
        let is_whole = |nodes: NodeSet| {
            let reaches_all = |one| nodes.iter().all(|other| !network.is_cut(one, other));
            nodes.len() >= self.settings.quorum()
                && nodes.without(*up).is_empty()
                && nodes.iter().all(reaches_all)
        };
        (0..1 << self.settings.nodes).map(NodeSet::from_bits).any(is_whole)
    }

    /// Whether a client's write is committed in time, if the client retries at each new leader.
    fn commits_a_write(&mut self) -> bool {
        let Some(value) = ValueId::from_index(usize::from(u8::MAX)) else { return false };
        let mut ticket: Option<Ticket> = None;
        for _ in 0..self.elections_ticks() + self.replication_ticks() {
            if ticket.is_some_and(|ticket| self.is_committed(&ticket)) {
                return true;
            }
            ticket = ticket.filter(|ticket| self.may_be_committed(ticket));
            if let (None, Some(leader)) = (ticket, self.leader(None)) {
                ticket = Some(self.submit(leader, Write { key: KeyId(0), value }));
            }
            self.tick();
        }
        false
    }

    /// Stops all faults, and runs until all logs are equal, or the time for that is over.
    pub(super) fn recover(&mut self) -> Answered {
        self.enable_timeouts();
        for node in self.hosts.all.iter() {
            // Every node needs a new deadline. A restart picks one, but fails if the node is up.
            if self.heal(node).and_then(|()| self.restart(node)).is_err() {
                self.draw(node);
            }
        }
        let mut ticks = 0..self.elections_ticks() + self.replication_ticks();
        let has_recovered = ticks.any(|_| {
            self.tick();
            self.has_converged()
        });
        self.promises.news.note(Promise::Recovers, has_recovered);
        self.disable_timeouts()
    }

    /// Lets time pass during faults, then checks whether a connected majority commits a write.
    pub(super) fn wait(&mut self) -> Answered {
        self.enable_timeouts();
        for node in self.hosts.all.iter() {
            self.draw(node);
        }
        for _ in 0..self.elections_ticks() {
            self.tick();
        }
        if self.has_majority() {
            // The write is only a test, so it runs on a copy.
            let mut copy = self.clone();
            copy.hosts.trace = RaftTrace::default();
            self.promises.news.note(Promise::MajorityCommits, copy.commits_a_write());
        }
        self.disable_timeouts()
    }
}
