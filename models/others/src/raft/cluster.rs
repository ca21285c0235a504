//! Requests of clients and operators, and faults of nodes (PROTOCOL.md sections 5 and 9).

use crate::raft::prelude::*;

/// A deterministic simulation of a Raft group: nodes that elect a leader, with a clock and a network.
///
/// ```
/// use highwater::cluster::Cluster;
/// use highwater::invariants::{AckLevel, ReadLevel};
/// use highwater::raft::{RaftCluster, RaftConfiguration};
///
/// let mut cluster = RaftCluster::new(&RaftConfiguration::default())?;
/// let leader = cluster.run_until_leader(None, 1_000)?;
/// assert!(cluster.write(b"city", b"Linz", AckLevel::Quorum)?.accepted);
/// cluster.crash(&leader, false)?;
/// cluster.run_until_leader(None, 1_000)?;
/// let read = cluster.read(b"city", ReadLevel::Linearizable, None)?;
/// assert_eq!(read.value, Some(b"Linz".to_vec()));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub type RaftCluster = GroupCluster<RaftGroup>;

/// A cluster to compare with golden runs: the published protocol, or with `HARDENED` the corrected one.
pub type GoldenRaft<const HARDENED: bool = false> = GoldenCluster<RaftGroup, HARDENED>;

impl RaftGroup {
    /// Calls `look` once per tick until it returns something, at most `looks` times.
    fn run_until<T>(&mut self, looks: u64, look: impl Fn(&Self) -> Option<T>) -> Option<T> {
        (0..looks).find_map(|_| {
            let found = look(self);
            if found.is_none() {
                self.tick();
            }
            found
        })
    }

    fn require_leader(&self) -> Granted<NodeId> {
        self.leader(None).ok_or(Refusal::impossible("Raft has no elected leader"))
    }
}

impl Group for RaftGroup {
    group_requests!(RaftConfiguration, Message, ShownMessage, RaftRule);

    const PROTOCOL: &'static str = "Raft";
    const FORMAT: &'static str = "raft-scenario/1";
    const ELECTS: bool = true;

    fn start(
        configuration: &RaftConfiguration,
        change: impl FnOnce(Settings) -> Settings,
        timeouts: Option<Vec<u64>>,
        trace: RaftTrace,
    ) -> Result<(Vec<String>, Self), Fault> {
        let RaftConfiguration { election_timeout_ticks: ticks, seed, .. } = *configuration;
        let given = timeouts.map(|given| Timeouts::Given(given.into_iter().rev().collect()));
        let timeouts = given.unwrap_or(Timeouts::Drawn { ticks, seed });
        let group = Self::new(change(configuration.check()?), timeouts, trace);
        Ok((configuration.nodes.clone(), group))
    }

    fn to_golden(&self, names: &ClusterNames) -> Value {
        let node = |node| {
            let (member, history) = (&self.members[node], &self.history);
            let written = history.read(member.applied).filter_map(|entry| entry.write);
            let data = written.map(|write| (names.key_name(write.key), names.value(write.value)));
            let node_json = object! { names:
                alive = self.hosts.up.contains(node), role = member.role.name(), current_term = member.term,
                voted_for = member.vote.map(|vote| names.node_name(vote)),
                log = history.read(member.log).map(|it| it.to_json(it.index, names)).collect::<Value>(),
                commit_index = self.commit_index(node), last_applied = self.commit_index(node),
                durable_index = self.last_index(node), data = data.collect::<Value>(),
            };
            (names.node(node), node_json)
        };
        let leader = self.leader(None).map_or("", |leader| names.node_name(leader));
        let nodes: Value = self.hosts.all.iter().map(node).collect();
        object! { names: tick = self.hosts.now(), leader, nodes }
    }

    /// The leader for clients: of the nodes that believe they lead, the first with the highest term.
    fn leader(&self, excluded: Option<NodeId>) -> Option<NodeId> {
        let leading = |node: &NodeId| Some(*node) != excluded && self.members[*node].leads();
        let leading = self.hosts.all.iter().filter(leading);
        leading.min_by_key(|&node| std::cmp::Reverse(self.members[node].term))
    }

    fn write(&mut self, key: KeyId, value: ValueId, ack: AckLevel) -> Granted<(Offset, bool)> {
        if ack != AckLevel::Quorum {
            return Err(Refusal::UnsupportedAck(ack));
        }
        let leader = self.require_leader()?;
        let ticket = self.submit(leader, Write { key, value });
        let is_committed = |group: &Self| group.is_committed(&ticket).then_some(());
        let accepted = self.run_until(self.settings.patience_ticks(), is_committed).is_some();
        let (term, index) = (ticket.term, ticket.index);
        self.hosts.tell(|| Event::ClientWriteResult { leader, term, index, accepted });
        Ok((Offset(index), accepted))
    }

    fn message(_ack: AckLevel, is_accepted: bool) -> &'static str {
        if is_accepted {
            "entry committed by a majority"
        } else {
            "entry was not committed by a majority"
        }
    }

    fn read(&mut self, key: KeyId, level: ReadLevel, node: Option<NodeId>) -> Granted<ReadAnswer> {
        let node = node.map_or_else(|| self.require_leader(), Ok)?;
        let value = match level {
            ReadLevel::Local => {
                self.hosts.require_up(node)?;
                value(&self.history, self.members[node].applied, key)
            }
            ReadLevel::Leader => self.answer_read(node, level, key),
            ReadLevel::Linearizable => {
                let context = self.start_read(node, key);
                let is_this_read = |read: &WaitingRead| read.context == context;
                let served = self.run_until(self.settings.patience_ticks(), |group| {
                    let place = group.reads.iter().position(is_this_read)?;
                    group.has_quorum(&group.reads[place]).then_some(place)
                });
                let Some(place) = served else {
                    self.reads.retain(|read| !is_this_read(read));
                    return Err(Refusal::impossible("read-index quorum was not reached"));
                };
                self.complete_read(place)
            }
        };
        Ok(ReadAnswer { node, offset: Offset(self.commit_index(node)), value })
    }

    /// Delivers due messages, sends due heartbeats, and starts elections at nodes whose election timeout has expired.
    fn tick(&mut self) {
        self.hosts.network.advance_clock();
        while let Some(message) = self.hosts.arrive(|message| message.shown(&self.history)) {
            self.receive(&message);
        }
        let now = self.hosts.now();
        for node in self.hosts.up.iter() {
            let member = &self.members[node];
            let is_late = now >= member.deadline;
            if member.leads() {
                if is_late && self.has(RaftRule::LeadByQuorum) {
                    self.step_down(node, member.term, Reason::NoQuorum);
                } else if now >= member.heartbeat_due {
                    self.broadcast(node, None);
                    let interval = self.settings.heartbeat_interval_ticks;
                    self.members[node].heartbeat_due = now.after(interval);
                }
            } else if is_late && self.has(RaftRule::AskFirst) {
                self.ask_for_votes(node);
            } else if is_late {
                self.stand_for_election(node);
            }
        }
    }

    fn settle(&mut self, ticks_max: u64) -> Granted<u64> {
        let start = self.hosts.now();
        let has_converged = |group: &Self| group.has_converged().then(|| group.hosts.now());
        let end = self.run_until(ticks_max.saturating_add(1), has_converged);
        end.map(|end| end.since(start)).ok_or(Refusal::impossible("Raft group did not converge"))
    }

    fn promote(&mut self, _node: NodeId) -> Granted<()> {
        Err(Refusal::Because(FaultKind::Unsupported, "nodes of a Raft group elect their leader"))
    }

    /// Only records an event, because a node's log is always durable.
    fn fsync(&mut self, node: NodeId) -> Granted<()> {
        self.hosts.require_up(node)?;
        let (durable_index, current_term) = (self.last_index(node), self.members[node].term);
        self.hosts.tell(|| Event::NodeFsynced { node, durable_index, current_term });
        Ok(())
    }

    /// Loses only volatile state, because the log is always durable. `lost_unfsynced` is recorded, but has no effect.
    fn crash(&mut self, node: NodeId, lost_unfsynced: bool) -> Granted<()> {
        if !self.hosts.up.remove(node) {
            return Err(Refusal::AlreadyCrashed(node));
        }
        let keeps_vote = self.has(RaftRule::KeepVote);
        let member = &mut self.members[node];
        let before = *member;
        member.follow();
        member.applied = EntryId::START;
        member.vote = member.vote.filter(|_| keeps_vote);
        self.promises.note_vote(&before, member);
        self.reads.retain(|read| read.leader != node);
        let (current_term, log_length) = (before.term, self.last_index(node));
        self.hosts.tell(|| Event::NodeCrashed { node, current_term, log_length, lost_unfsynced });
        Ok(())
    }

    fn restart(&mut self, node: NodeId) -> Granted<()> {
        if !self.hosts.up.insert(node) {
            return Err(Refusal::AlreadyRunning(node));
        }
        self.draw(node);
        let (current_term, log_length) = (self.members[node].term, self.last_index(node));
        self.hosts.tell(|| Event::NodeRestarted { node, current_term, log_length });
        Ok(())
    }

    fn isolate(&mut self, node: NodeId) -> Granted<()> {
        self.hosts.isolate(node);
        self.hosts.tell(|| Event::NodeIsolated { node });
        Ok(())
    }

    fn heal(&mut self, node: NodeId) -> Granted<()> {
        self.hosts.reconnect(node);
        self.hosts.tell(|| Event::NodeHealed { node });
        Ok(())
    }
}
