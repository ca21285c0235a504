//! The state of a partition, reconstructed from a trace.

use crate::line::{Header, Line};
use crate::names::TraceNames;
use arrayvec::ArrayVec;
use highwater_invariants::{
    AckLevel, Belief, Entry, Event, LeaderEpoch, NodeId, NodeSet, Offset, Packet, Settled, View,
    WriteId,
};
use highwater_sim::read_level_named;
use std::collections::BTreeMap;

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
    /// Nodes that forgot their HW, and have not learned again what was committed.
    relearning: NodeSet,
    writes: BTreeMap<WriteId, Write>,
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

/// A write of a client.
#[derive(Clone, Copy, Debug)]
struct Write {
    ack: AckLevel,
    /// The last append: offset and entry.
    appended: Option<(Offset, Entry)>,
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
        let replica = Replica { durable, ..Replica::default() };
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
            relearning: NodeSet::EMPTY,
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
                self.change(node, |replica| replica.log.push(entry));
                let leads = self.leader == Some(node);
                let asked = write
                    .filter(|_| leads)
                    .and_then(|write| Some((write, self.writes.get_mut(&write)?)));
                if let Some((write, asked)) = asked.filter(|(_, asked)| asked.appended.is_none()) {
                    asked.appended = Some((offset, entry));
                    let appended = Event::WriteAppended { write, offset, entry };
                    events.extend(self.report_or_defer(appended));
                }
            }
            Line::Truncate { node, end } => {
                let node = node_of(node)?;
                let before = self.log_end_offset(node).0;
                if *end > before {
                    return Err("the log does not go that far");
                }
                // Implementations also report truncations that remove nothing.
                self.change(node, |replica| {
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
            Line::Hw { node, end } => {
                events = self.take_high_watermark(node_of(node)?, Offset(*end));
            }
            Line::Commit { end } => events.extend(self.commit(Offset(*end))),
            Line::Isr { isr } => self.isr = nodes_of(isr)?,
            Line::Elect { node, epoch } => {
                let node = node_of(node)?;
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
                if !self.tells_steps {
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
            line => events.push(said(line, called)?),
        }
        self.report_deferred(line, &mut events);
        self.revision += 1;
        Ok(events)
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

    /// Handles a node's new HW.
    fn take_high_watermark(&mut self, node: NodeId, end: Offset) -> Events {
        let mut events = Events::new();
        let is_forgotten =
            self.forgetting.contains(node) && end < self.applied_high_watermark(node);
        self.change(node, |replica| replica.high_watermark = end);
        if is_forgotten {
            self.relearning.insert(node);
            events.push(Event::Crashed { node, lost_unfsynced: true });
        } else {
            events.extend(self.repeat_crash(node));
        }
        if self.alive.contains(node) {
            self.forgetting.remove(node);
        }
        if end >= self.committed {
            self.relearning.remove(node);
        }
        if !self.tells_commits
            && self.live_leader() == Some(node)
            && !self.relearning.contains(node)
        {
            events.extend(self.commit(end));
        }
        events
    }

    /// Handles a client's request or answer.
    fn take_client(&mut self, line: &Line, called: &TraceNames) -> Result<Option<Event>, Misfit> {
        let value_of = |value: &String| called.value_of(value).ok_or(UNKNOWN);
        Ok(Some(match line {
            Line::Write { write, key, value, ack } => {
                let write = WriteId(*write);
                let (key, value) = called.record_of(key, value).ok_or(UNKNOWN)?;
                let ack = ack_level(ack).ok_or("ack is LEADER or ALL_ISR")?;
                if self.writes.contains_key(&write) {
                    return Err("another write has this number");
                }
                self.writes.insert(write, Write { ack, appended: None });
                Event::WriteSubmitted { write, key, value, ack }
            }
            Line::Refuse { write } => {
                let write = WriteId(*write);
                self.writes.remove(&write).ok_or("nobody asked for this write")?;
                Event::WriteRefused { write }
            }
            Line::Ack { write, accepted } => {
                let (write, accepted) = (WriteId(*write), *accepted);
                let &Write { ack, appended } =
                    self.writes.get(&write).ok_or("nobody asked for this write")?;
                let Some((offset, entry)) = appended else {
                    // A failed write may be appended later.
                    let misfit = "it was accepted, and no leader appended it";
                    return if accepted { Err(misfit) } else { Ok(None) };
                };
                self.writes.remove(&write);
                Event::WriteAnswered { write, ack, accepted, offset, entry }
            }
            Line::Read { level, node, key, value, end } => Event::ReadServed {
                level: read_level_named(level).ok_or("level is LOCAL, LEADER or LINEARIZABLE")?,
                node: called.node_of(node).map_err(|_| "there is no such node")?,
                key: called.key_of(key).ok_or(UNKNOWN)?,
                value: value.as_ref().map(value_of).transpose()?,
                offset: Offset(*end),
            },
            _ => return Ok(None),
        }))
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

    /// Whether a client waits for the answer to this write.
    pub(super) fn waits_for(&self, write: u32) -> bool {
        self.writes.contains_key(&WriteId(write))
    }

    /// Whether a write satisfies its ack level, so that it can be acknowledged.
    pub(super) fn is_kept(&self, write: u32) -> bool {
        let write = self.writes.get(&WriteId(write));
        write.is_none_or(|write| match (write.ack, write.appended) {
            (_, None) => false,
            (AckLevel::Leader, Some(_)) => true,
            (_, Some((offset, _))) => self.committed >= offset,
        })
    }

    fn change(&mut self, node: NodeId, change: impl FnOnce(&mut Replica)) {
        let replica = &mut self.replicas[node.index()];
        change(replica);
        replica.revision += 1;
    }

    fn commit(&mut self, end: Offset) -> Option<Event> {
        let from = std::mem::replace(&mut self.committed, end);
        (end > from).then_some(Event::HighWatermarkAdvanced { from })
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

/// The ack level with this name. The values of Kafka's `acks` are names too.
fn ack_level(name: &str) -> Option<AckLevel> {
    match name {
        "LEADER" | "1" => Some(AckLevel::Leader),
        "ALL_ISR" | "all" | "-1" => Some(AckLevel::AllIsr),
        _ => None,
    }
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
