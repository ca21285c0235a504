//! The state of a partition, reconstructed from a trace.

mod clients;
mod commits;

use crate::line::{Header, Line};
use crate::names::TraceNames;
use arrayvec::ArrayVec;
use clients::Write;
use commits::Commits;
use highwater_invariants::vocabulary::commit::WeakCommits;
use highwater_invariants::{
    Belief, Entry, Event, LeaderEpoch, NodeId, NodeSet, Offset, Packet, Settled, View, WriteId,
};
use std::collections::{BTreeMap, BTreeSet};

/// The state of a partition after some lines of its trace.
#[derive(Clone, Debug)]
pub struct Mirror {
    pub(super) alive: NodeSet,
    pub(super) leader: Option<NodeId>,
    pub(super) epoch: LeaderEpoch,
    pub(super) isr: NodeSet,
    pub(super) committed: Offset,
    pub(super) replicas: Vec<Replica>,
    min_insync_replicas: usize,
    tells_commits: bool,
    tells_steps: bool,
    /// Nodes that lost data in a crash. Until they restart, further lines can report what was lost.
    losing: NodeSet,
    /// Nodes that crashed, and have reported no HW since their restart. A HW need not be on disk, so it may go back.
    forgetting: NodeSet,
    /// Whether a model has recorded the trace. Its answers are never late, and all its nodes know the current epoch.
    is_simulated: bool,
    commits: Commits,
    writes: BTreeMap<WriteId, Write>,
    /// The outcomes of writes that a later line could contradict.
    refused: BTreeSet<WriteId>,
    committed_writes: BTreeMap<WriteId, (Offset, Entry)>,
    /// A write that is both refused and committed, until a checker takes it.
    pub(super) refused_commit: Option<(Offset, Entry)>,
    /// Why the last line may or may not be a violation.
    doubt: Option<&'static str>,
    /// An append below `min.insync.replicas`, whose step may yet report that the ISR has grown.
    deferred_append: Option<Event>,
    revision: u64,
}

/// The known state of a node.
#[derive(Clone, Debug, Default)]
pub(super) struct Replica {
    pub log: Vec<Entry>,
    pub high_watermark: Offset,
    /// `None` if the trace does not report it.
    pub durable: Option<Vec<Entry>>,
    pub belief: Option<Belief>,
    /// The latest epoch that its lines show it to know of.
    epoch: LeaderEpoch,
    /// Its revision when the last packet arrived.
    revision_at_packet: Option<u64>,
    /// The ISR when it last led, unless it has learned of a later epoch.
    led_with: Option<NodeSet>,
    /// The entries that it has lost in crashes. It may have confirmed them before.
    lost: BTreeMap<Offset, Entry>,
    revision: u64,
    rewrites: u64,
    /// Value of `rewrites` when the log last became durable.
    rewrites_at_sync: u64,
}

impl Replica {
    /// Marks the log as durable through `end`.
    fn sync(&mut self, end: usize) {
        let durable = self.durable.get_or_insert_default();
        // If the log has only grown since, only new entries are copied.
        let known = if self.rewrites == self.rewrites_at_sync { durable.len().min(end) } else { 0 };
        durable.truncate(known);
        durable.extend_from_slice(&self.log[known..end]);
        self.rewrites_at_sync = self.rewrites;
    }
}

/// The events of a line: at most two.
pub type Events = ArrayVec<Event, 2>;

/// The reason why a line contradicts earlier ones.
pub type Misfit = &'static str;

const UNKNOWN: Misfit = "the key or the value is unknown";

impl Mirror {
    /// The partition at the start of a trace.
    ///
    /// # Errors
    /// If the header names an unknown node.
    pub fn new(header: &Header, called: &TraceNames) -> Result<Self, String> {
        let all = NodeSet::first(called.nodes());
        let leader = header.leader.as_deref().map(|leader| called.node_of(leader)).transpose()?;
        let isr = header.isr.as_deref().map_or(Ok(all), |isr| called.nodes_of(isr))?;
        let durable = header.tells_syncs.then(Vec::new);
        let replica = Replica { durable, epoch: LeaderEpoch(header.epoch), ..Replica::default() };
        Ok(Self {
            alive: all,
            leader,
            epoch: LeaderEpoch(header.epoch),
            isr,
            committed: Offset::ZERO,
            replicas: vec![replica; called.nodes()],
            min_insync_replicas: header.min_insync_replicas,
            tells_commits: header.tells_commits,
            tells_steps: header.tells_steps,
            losing: NodeSet::EMPTY,
            forgetting: NodeSet::EMPTY,
            is_simulated: header.tells_commits && header.model.is_some(),
            commits: Commits::new(isr),
            refused: BTreeSet::new(),
            committed_writes: BTreeMap::new(),
            refused_commit: None,
            doubt: None,
            writes: BTreeMap::new(),
            deferred_append: None,
            revision: 0,
        })
    }

    /// Applies a line, and returns the events for checkers.
    ///
    /// # Errors
    /// If the line contradicts earlier ones. Then nothing has changed.
    pub fn take(&mut self, line: &Line, called: &TraceNames) -> Result<Events, Misfit> {
        let node_of = |name: &String| called.node_of(name).map_err(|_| "there is no such node");
        let nodes_of =
            |names: &[String]| called.nodes_of(names).map_err(|_| "there is no such node");
        let mut events = Events::new();
        self.doubt = None;
        match line {
            Line::Append { .. } | Line::Truncate { .. } | Line::Sync { .. } => {
                events = self.take_log(line, called)?;
            }
            Line::Hw { node, end } => {
                events = self.take_high_watermark(node_of(node)?, Offset(*end));
            }
            Line::Commit { end } => events.extend(self.commit(None, Offset(*end))),
            Line::Isr { isr } => {
                self.isr = nodes_of(isr)?;
                self.review_commits(..);
            }
            Line::Elect { node, epoch } => {
                let node = node_of(node)?;
                self.learn(node, LeaderEpoch(*epoch));
                // If nodes vote, a node may learn of its election only after a later election.
                if LeaderEpoch(*epoch) >= self.epoch {
                    (self.leader, self.epoch) = (Some(node), LeaderEpoch(*epoch));
                    events.push(Event::Elected { node });
                }
            }
            Line::Leader { node, epoch } => {
                let leader = node.as_ref().map(node_of).transpose()?;
                (self.leader, self.epoch) = (leader, LeaderEpoch(*epoch));
            }
            Line::Crash { node, lost_unsynced } => {
                let node = node_of(node)?;
                self.alive.remove(node);
                if !self.is_simulated {
                    self.forgetting.insert(node);
                }
                if *lost_unsynced && !self.tells_steps {
                    self.losing.insert(node);
                }
                events.push(Event::Crashed { node, lost_unfsynced: *lost_unsynced });
            }
            Line::Down { node } => {
                if !self.alive.remove(node_of(node)?) {
                    return Err("the node is down already");
                }
            }
            Line::Restart { node } => {
                let node = node_of(node)?;
                if !self.alive.insert(node) {
                    return Err("the node is up already");
                }
                self.losing.remove(node);
            }
            Line::Belief { node, leads, isr, end } => {
                let belief =
                    Belief { leads: *leads, isr: nodes_of(isr)?, high_watermark: Offset(*end) };
                self.change(node_of(node)?, |replica| replica.belief = Some(belief));
            }
            Line::Write { .. } | Line::Refuse { .. } | Line::Ack { .. } | Line::Read { .. } => {
                events.extend(self.take_client(line, called)?);
            }
            line => events.extend(Some(said(line, called)?).filter(|&it| self.is_judged(it))),
        }
        self.report_deferred(line, &mut events);
        self.note_demand(line);
        self.revision += 1;
        Ok(events)
    }

    /// Handles a change of a log.
    fn take_log(&mut self, line: &Line, called: &TraceNames) -> Result<Events, Misfit> {
        let node_of = |name: &String| called.node_of(name).map_err(|_| "there is no such node");
        let mut events = Events::new();
        match line {
            Line::Append { node, offset, epoch, key, value, write } => {
                let node = node_of(node)?;
                if *offset != self.log_end_offset(node).0 {
                    return Err("the log does not end at this offset");
                }
                let offset = Offset(*offset + 1);
                let (key, value) = called.record_of(key, value).ok_or(UNKNOWN)?;
                let entry = Entry::new(LeaderEpoch(*epoch), key, value);
                let write = write.map(WriteId);
                // Only the leader reports the number of the write; followers copy the same record.
                let entry =
                    write.map_or_else(|| self.copied(offset, entry), |write| entry.of_write(write));
                self.change(node, |replica| {
                    replica.log.push(entry);
                    replica.lost.remove(&offset);
                });
                self.learn(node, LeaderEpoch(*epoch));
                self.review_commits(offset..=offset);
                events
                    .extend(write.and_then(|write| self.note_append(node, write, (offset, entry))));
            }
            Line::Truncate { node, end } => {
                let node = node_of(node)?;
                let before = self.log_end_offset(node).0;
                if *end > before {
                    return Err("the log does not go that far");
                }
                // Implementations also report truncations that remove nothing.
                let is_loss = !self.is_simulated && !self.alive.contains(node);
                self.change(node, |replica| {
                    let removed =
                        (*end + 1..).map(Offset).zip(replica.log[*end as usize..].iter().copied());
                    replica.lost.extend(removed.filter(|_| is_loss));
                    replica.log.truncate(*end as usize);
                    replica.rewrites += u64::from(*end < before);
                });
                events.extend(self.repeat_crash(node));
            }
            Line::Sync { node, end } => {
                let node = node_of(node)?;
                if *end > self.log_end_offset(node).0 {
                    return Err("the log does not go that far");
                }
                self.change(node, |replica| replica.sync(*end as usize));
            }
            _ => {}
        }
        Ok(events)
    }

    /// Why the last line may or may not be a violation.
    #[doc(hidden)]
    pub const fn doubt(&self) -> Option<&'static str> {
        self.doubt
    }

    fn learn(&mut self, node: NodeId, epoch: LeaderEpoch) {
        let replica = &mut self.replicas[node.index()];
        if epoch > replica.epoch {
            (replica.epoch, replica.led_with) = (epoch, None);
        }
    }

    /// Whether the checkers get this event. A node need not reject the packet of another epoch before it knows of a
    /// later one.
    fn is_judged(&mut self, event: Event) -> bool {
        let (Event::PacketArrived(packet) | Event::PacketHandled(packet)) = event else {
            return true;
        };
        self.learn(packet.receiver, packet.leader_epoch);
        let (replica, epoch) = (&mut self.replicas[packet.receiver.index()], packet.leader_epoch);
        let is_judged = self.is_simulated || epoch < replica.epoch || epoch == self.epoch;
        if matches!(event, Event::PacketArrived(_)) {
            replica.revision_at_packet = Some(replica.revision);
        } else if replica.revision_at_packet.take().is_some_and(|it| it != replica.revision)
            && !is_judged
            && epoch < self.epoch
        {
            self.doubt = Some(
                "stale-epoch-rejection: the node obeys an earlier leader, and no line shows whether it knew of the \
                 new one. Log a `fetch` of the new epoch when it learns of it; if it could not know, omit this one",
            );
        }
        is_judged
    }

    /// The append to report now. The lines of one step are in no certain order, so an `isr` line may yet admit this one.
    fn report_or_defer(&mut self, appended: Event) -> Option<Event> {
        let is_in_doubt = self.tells_steps && self.isr.len() < self.min_insync_replicas;
        if is_in_doubt { self.deferred_append.replace(appended) } else { Some(appended) }
    }

    /// Puts the deferred append before the events of `line`, if that line decides it.
    fn report_deferred(&mut self, line: &Line, events: &mut Events) {
        let decides = matches!(
            line,
            Line::Isr { .. }
                | Line::Ack { .. }
                | Line::Refuse { .. }
                | Line::Step { .. }
                | Line::Tick { .. }
        );
        if let Some(appended) = self.deferred_append.take_if(|_| decides) {
            events.insert(0, appended);
        }
    }

    /// Repeats the crash event when a further line reports lost data.
    fn repeat_crash(&self, node: NodeId) -> Option<Event> {
        self.losing.contains(node).then_some(Event::Crashed { node, lost_unfsynced: true })
    }

    /// Returns another node's copy of `entry` if that copy has the number of its write; otherwise `entry` itself. Equal
    /// content means the same record, because only one node writes at an offset in one epoch.
    fn copied(&self, offset: Offset, entry: Entry) -> Entry {
        let there =
            self.replicas.iter().filter_map(|replica| replica.log.get(offset.0 as usize - 1));
        let mut same = there.filter(|other| other.content() == entry.content());
        same.find(|other| other.write().is_some()).copied().unwrap_or(entry)
    }

    fn change(&mut self, node: NodeId, change: impl FnOnce(&mut Replica)) {
        let replica = &mut self.replicas[node.index()];
        change(replica);
        replica.revision += 1;
    }
}

/// Handles a line that changes no state.
fn said(line: &Line, called: &TraceNames) -> Result<Event, Misfit> {
    let node_of = |name: &String| called.node_of(name).map_err(|_| "there is no such node");
    Ok(match line {
        Line::Fetch { node, from, leader, epoch, handled } => {
            let packet = Packet {
                source: node_of(from)?,
                receiver: node_of(node)?,
                source_leader: node_of(leader)?,
                leader_epoch: LeaderEpoch(*epoch),
            };
            if *handled { Event::PacketHandled(packet) } else { Event::PacketArrived(packet) }
        }
        Line::Tick {} => Event::Ticked,
        Line::Rest { ticks, in_flight, outcome, budget } => {
            let (ticks, in_flight, budget) = (*ticks, *in_flight, *budget);
            Event::Settled(match outcome.as_str() {
                "idle" => Settled::Idle { ticks },
                "busy" => Settled::StillBusy { ticks, in_flight },
                "wakes" => Settled::WakesAgain { ticks, in_flight },
                "over-budget" => Settled::OverBudget { in_flight, budget },
                _ => return Err("outcome is idle, busy, wakes or over-budget"),
            })
        }
        Line::FaultsStop {} => Event::RecoveryStarted,
        Line::Recovered { write_accepted, ticks } => {
            Event::RecoveryEnded { write_accepted: *write_accepted, ticks: *ticks }
        }
        _ => Event::OperationEnded,
    })
}

/// Traces do not report the data derived from a log.
impl View for Mirror {
    fn nodes(&self) -> NodeSet {
        NodeSet::first(self.replicas.len())
    }

    fn alive(&self) -> NodeSet {
        self.alive
    }

    fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn leader_epoch(&self) -> LeaderEpoch {
        self.epoch
    }

    fn isr(&self) -> NodeSet {
        self.isr
    }

    fn min_insync_replicas(&self) -> usize {
        self.min_insync_replicas
    }

    fn high_watermark(&self) -> Offset {
        self.committed
    }

    fn log(&self, node: NodeId) -> &[Entry] {
        &self.replicas[node.index()].log
    }

    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.replicas[node.index()].high_watermark
    }

    fn durable(&self, node: NodeId) -> Option<&[Entry]> {
        self.replicas[node.index()].durable.as_deref()
    }

    fn belief(&self, node: NodeId) -> Option<Belief> {
        self.replicas[node.index()].belief
    }

    fn has_had(&self, node: NodeId, offset: Offset, entry: Entry) -> bool {
        self.entry(node, offset) == Some(entry)
            || self.replicas[node.index()].lost.get(&offset) == Some(&entry)
    }

    fn weak_commits(&self) -> Option<&WeakCommits> {
        (!self.is_simulated).then_some(&self.commits.weak)
    }

    fn witness(&self) -> Option<NodeId> {
        let reaches = |&member: &NodeId| self.log_end_offset(member) >= self.committed;
        self.commits.node.or(self.live_leader()).or_else(|| self.live_isr().iter().find(reaches))
    }

    fn revision(&self) -> Option<u64> {
        Some(self.revision)
    }

    fn node_revision(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].revision)
    }

    fn is_surely_durable(&self, node: NodeId) -> bool {
        let replica = &self.replicas[node.index()];
        replica.rewrites == replica.rewrites_at_sync
    }

    fn log_rewrites(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].rewrites)
    }
}
