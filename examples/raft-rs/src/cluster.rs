//! Three nodes, and the network between them.

use crate::history::History;
use crate::node::{Node, Said};
use highwater::operations;
use raft::StateRole;
use raft::eraftpb::Message;

/// Number of nodes.
pub const NODES: usize = 3;
/// Maximum number of messages in flight; further ones are lost.
const MESSAGES_MAX: usize = 12;

operations! {
    /// Steps of a cluster, whose nodes are numbered from 1. A row ends with the weight of its step in random runs.
    pub enum Step: u32 {
        /// A client proposes an entry.
        Propose { node: usize } = 8,
        /// A client asks for a read.
        Read { node: usize } = 6,
        /// Time passes for a node.
        Tick { node: usize } = 4,
        /// A node stands for election before its timeout.
        Campaign { node: usize } = 4,
        /// A node syncs its disk.
        Sync { node: usize } = 60,
        /// A message arrives.
        Deliver { message: usize } = 60,
        /// A message is lost.
        Drop { message: usize } = 2,
        /// A message arrives, and will arrive once more.
        Duplicate { message: usize } = 2,
        /// A node loses all that is not synced.
        Crash { node: usize } = 2,
        /// A node comes back.
        Restart { node: usize } = 10,
        /// A node is cut off from the others.
        CutOff { node: usize } = 1,
        /// The node is reachable again.
        Reconnect { node: usize } = 6,
    }
}

pub struct Cluster {
    pub nodes: [Node; NODES],
    pub is_cut_off: [bool; NODES],
    pub network: Vec<Message>,
    pub history: History,
    /// Whether nodes sync their data before they answer.
    pub syncs_before_answering: bool,
    proposed: u32,
}

impl Cluster {
    pub fn new(syncs_before_answering: bool) -> Self {
        let voters: Vec<u64> = (1..=NODES as u64).collect();
        Self {
            nodes: std::array::from_fn(|place| Node::new(voters[place], &voters)),
            is_cut_off: [false; NODES],
            network: Vec::new(),
            history: History::default(),
            syncs_before_answering,
            proposed: 0,
        }
    }

    /// Whether a step is possible, judging by the visible state of the cluster.
    pub fn allows(&self, step: &Step) -> bool {
        if !step.is_among(|of| if of == "message" { 0..self.network.len() } else { 1..NODES + 1 }) {
            return false;
        }
        let is_up = |node: usize| self.nodes[node - 1].raw().is_some();
        match *step {
            Step::Propose { node }
            | Step::Read { node }
            | Step::Tick { node }
            | Step::Crash { node } => is_up(node),
            Step::Campaign { node } => {
                self.nodes[node - 1].raw().is_some_and(|raw| raw.raft.state != StateRole::Leader)
            }
            Step::Sync { node } => self.nodes[node - 1].is_unsynced(),
            Step::Deliver { .. } | Step::Drop { .. } | Step::Duplicate { .. } => true,
            Step::Restart { node } => !is_up(node),
            Step::CutOff { node } => !self.is_cut_off[node - 1],
            Step::Reconnect { node } => self.is_cut_off[node - 1],
        }
    }

    /// Applies a step.
    pub fn apply(&mut self, step: &Step) {
        match *step {
            Step::Propose { node } => {
                self.proposed += 1;
                let data = self.proposed.to_string().into_bytes();
                // A node that knows no leader drops the proposal.
                self.with(node, |node, at_once| {
                    node.with(|raw| drop(raw.propose(vec![], data)), at_once)
                });
            }
            Step::Read { node } => {
                let committed =
                    self.nodes.iter().filter_map(Node::raw).map(|raw| raw.raft.raft_log.committed);
                let read = self.history.asks(committed.max().unwrap_or_default());
                self.with(node, |node, at_once| node.with(|raw| raw.read_index(read), at_once));
            }
            Step::Tick { node } => {
                self.with(node, |node, at_once| node.with(|raw| _ = raw.tick(), at_once))
            }
            Step::Campaign { node } => {
                self.with(node, |node, at_once| node.with(|raw| drop(raw.campaign()), at_once));
            }
            Step::Sync { node } => self.with(node, Node::sync),
            Step::Deliver { message } => {
                let message = self.network.remove(message);
                self.deliver(message);
            }
            Step::Drop { message } => _ = self.network.remove(message),
            Step::Duplicate { message } => self.deliver(self.network[message].clone()),
            Step::Crash { node } => self.nodes[node - 1].crash(),
            Step::Restart { node } => {
                self.with(node, |node, at_once| {
                    node.restart();
                    node.with(|_| (), at_once)
                });
            }
            Step::CutOff { node } => self.is_cut_off[node - 1] = true,
            Step::Reconnect { node } => self.is_cut_off[node - 1] = false,
        }
    }

    fn deliver(&mut self, message: Message) {
        let [from, to] = [message.from, message.to].map(|id| id as usize);
        if !self.is_cut_off[from - 1] && !self.is_cut_off[to - 1] {
            self.with(to, |node, at_once| node.with(|raw| drop(raw.step(message)), at_once));
        }
    }

    /// Applies an event to a node, and records its effects.
    fn with(&mut self, node: usize, event: impl FnOnce(&mut Node, bool) -> Said) {
        let node = &mut self.nodes[node - 1];
        let Said { messages, committed, reads } = event(node, !self.syncs_before_answering);
        let Some(raw) = node.raw() else { return };
        let (id, term) = (raw.raft.id, raw.raft.term);
        if raw.raft.state == StateRole::Leader {
            self.history.leads(id, term);
        }
        for entry in committed {
            self.history.applies(id, term, entry);
        }
        for read in reads {
            self.history.reads(id, &read.request_ctx, read.index);
        }
        self.network.extend(messages);
        self.network.truncate(MESSAGES_MAX);
    }
}
