//! The state of a partition, reconstructed from a trace.

mod clients;
mod commits;
mod view;

use crate::line::{Header, Line};
use crate::names::TraceNames;
use crate::terms::{CATCH_UP, Terms};
use arrayvec::ArrayVec;
use clients::{Answer, Write};
use highwater_invariants::distributed::{Commits, MAY_NOT_HAVE_HEARD, Receiver, Values};
use highwater_invariants::{
    Belief, Entry, Event, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, Packet, Settled, View,
    WriteId,
};
use std::collections::BTreeMap;

/// The state of a partition after some lines of its trace.
#[derive(Clone, Debug)]
pub struct Mirror {
    pub(super) alive: NodeSet,
    pub(super) leader: Option<NodeId>,
    pub(super) epoch: LeaderEpoch,
    pub(super) isr: NodeSet,
    /// The ISR at the beginning of this step, and the last one with enough members.
    earlier_isr: NodeSet,
    large_isr: NodeSet,
    pub(super) replicas: Vec<Replica>,
    min_insync_replicas: usize,
    tells_commits: bool,
    tells_steps: bool,
    waives_catch_up: bool,
    /// Whether a model has recorded the trace. Its answers are never late, and all its nodes know the current epoch.
    is_simulated: bool,
    commits: Commits,
    writes: BTreeMap<WriteId, Write>,
    /// The writes that have an answer, which both the client and the leader may log.
    answered: BTreeMap<WriteId, (Write, Answer)>,
    /// For each key, the last entry whose `ALL_ISR` write is acknowledged.
    acknowledged: BTreeMap<KeyId, (Offset, Entry)>,
    /// The number of `isr` lines so far.
    isr_lines: usize,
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
    /// That epoch at its last `hw` line.
    epoch_of_hw: LeaderEpoch,
    /// Whether it has cut its log below its HW since that last changed.
    has_cut_committed: bool,
    /// Whether it has crashed, and has not appended, fetched or led since. So it may yet say what it has lost.
    is_recovering: bool,
    /// The last epoch in which it was the leader.
    term: Option<LeaderEpoch>,
    /// The log by keys and values, if reads need that.
    values: Option<Values>,
    /// The latest epoch of its `fetch` lines.
    followed_in: Option<LeaderEpoch>,
    /// Its state when the last packet arrived.
    at_packet: Option<Receiver>,
    /// The last ISR that it has believed in, or had as the leader.
    isr: NodeSet,
    /// The ISR when it last led, unless it has learned of a later epoch.
    led_with: Option<NodeSet>,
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
pub(crate) type Misfit = &'static str;

const UNKNOWN: Misfit = "the key or the value is unknown";

impl Mirror {
    /// The partition at the start of a trace.
    ///
    /// # Errors
    /// If the header names an unknown node.
    pub(crate) fn new(header: &Header, called: &TraceNames, terms: &Terms) -> Result<Self, String> {
        let all = NodeSet::first(called.nodes());
        let leader = header.leader.as_deref().map(|leader| called.node_of(leader)).transpose()?;
        let isr = header.isr.as_deref().map_or(Ok(all), |isr| called.nodes_of(isr))?;
        let durable = header.tells_syncs.then(Vec::new);
        let epoch = LeaderEpoch(header.epoch);
        let values = terms.has_reads_of_logs.then(Values::default);
        let replica =
            Replica { durable, values, epoch, epoch_of_hw: epoch, isr, ..Replica::default() };
        let mut replicas = vec![replica; called.nodes()];
        if let Some(leader) = leader {
            replicas[leader.index()].led_with = Some(isr);
            replicas[leader.index()].term = Some(epoch);
        }
        Ok(Self {
            alive: all,
            leader,
            epoch,
            isr,
            earlier_isr: isr,
            large_isr: isr,
            replicas,
            min_insync_replicas: header.min_insync_replicas,
            tells_commits: header.tells_commits,
            tells_steps: header.tells_steps,
            waives_catch_up: terms.waives(CATCH_UP),
            is_simulated: header.is_simulated(),
            commits: Commits::default(),
            doubt: None,
            writes: BTreeMap::new(),
            answered: BTreeMap::new(),
            acknowledged: BTreeMap::new(),
            isr_lines: 0,
            deferred_append: None,
            revision: 0,
        })
    }

    /// Applies a line, and returns the events for checkers.
    ///
    /// # Errors
    /// If the line contradicts earlier ones. Then nothing has changed.
    pub(crate) fn take(
        &mut self,
        line: &Line,
        called: &TraceNames,
        terms: &Terms,
    ) -> Result<Events, Misfit> {
        let node_of = |name: &String| called.node_of(name).map_err(|_| "there is no such node");
        let nodes_of =
            |names: &[String]| called.nodes_of(names).map_err(|_| "there is no such node");
        let mut events = Events::new();
        self.doubt = None;
        match line {
            Line::Append { .. } | Line::Truncate { .. } | Line::Sync { .. } => {
                events = self.take_log(line, called, terms)?;
            }
            Line::Hw { node, end } => {
                events.extend(self.take_high_watermark(node_of(node)?, Offset(*end), terms));
            }
            Line::Commit { end } => events.extend(self.take_commit(Offset(*end))),
            Line::Isr { isr } => self.take_isr(nodes_of(isr)?, terms),
            Line::Elect { node, epoch } => {
                let node = node_of(node)?;
                self.learn(node, LeaderEpoch(*epoch));
                self.replicas[node.index()].term = Some(LeaderEpoch(*epoch));
                // If nodes vote, a node may learn of its election only after a later election.
                if LeaderEpoch(*epoch) >= self.epoch {
                    (self.leader, self.epoch) = (Some(node), LeaderEpoch(*epoch));
                    events.push(Event::Elected { node });
                }
            }
            Line::Leader { node, epoch } => {
                let leader = node.as_ref().map(node_of).transpose()?;
                (self.leader, self.epoch) = (leader, LeaderEpoch(*epoch));
                if let Some(leader) = leader {
                    self.replicas[leader.index()].term = Some(self.epoch);
                }
            }
            Line::Crash { node, lost_unsynced } => {
                let node = node_of(node)?;
                self.alive.remove(node);
                self.commits.excuses.crash(node);
                self.replicas[node.index()].is_recovering = true;
                events.push(Event::Crashed { node, lost_unfsynced: *lost_unsynced });
            }
            Line::Down { node } => {
                if !self.alive.remove(node_of(node)?) {
                    return Err("the node is down already");
                }
            }
            Line::Restart { node } => {
                if !self.alive.insert(node_of(node)?) {
                    return Err("the node is up already");
                }
            }
            Line::Belief { node, leads, isr, end } => {
                let belief =
                    Belief { leads: *leads, isr: nodes_of(isr)?, high_watermark: Offset(*end) };
                self.change(node_of(node)?, |it| (it.belief, it.isr) = (Some(belief), belief.isr));
            }
            Line::Write { .. } | Line::Refuse { .. } | Line::Ack { .. } | Line::Read { .. } => {
                events.extend(self.take_client(line, called, terms)?);
            }
            line => {
                events.push(said(line, called)?);
                self.note_packet(events[0]);
            }
        }
        self.report_deferred(line, &mut events);
        self.note_demand(line);
        self.revision += 1;
        Ok(events)
    }

    fn take_isr(&mut self, isr: NodeSet, terms: &Terms) {
        let deposed = terms.gaps.late_isrs.certain.get(&self.isr_lines);
        self.isr_lines += 1;
        if let Some(deposed) = deposed {
            for node in deposed.iter() {
                let led_with = &mut self.replicas[node.index()].led_with;
                *led_with = led_with.and(Some(isr));
            }
            return;
        }
        self.isr = isr;
        if let Some(leader) = self.leader {
            self.replicas[leader.index()].isr = isr;
        }
        self.review(..);
    }

    /// Handles a change of a log.
    fn take_log(
        &mut self,
        line: &Line,
        called: &TraceNames,
        terms: &Terms,
    ) -> Result<Events, Misfit> {
        let node_of = |name: &String| called.node_of(name).map_err(|_| "there is no such node");
        let mut events = Events::new();
        match line {
            Line::Append { node, offset, epoch, key, value, write } => {
                let node = node_of(node)?;
                if *offset != self.log_end_offset(node).0 {
                    return Err("the log does not end at this offset");
                }
                let offset = Offset(*offset + 1);
                let entry = terms.entry(*epoch, called.record_of(key, value).ok_or(UNKNOWN)?);
                let write = write.map(WriteId);
                // Only the leader reports the number of the write; followers copy the same record.
                let entry =
                    write.map_or_else(|| self.copied(offset, entry), |write| entry.of_write(write));
                self.change(node, |replica| {
                    replica.log.push(entry);
                    if let Some(values) = &mut replica.values {
                        values.insert(offset, entry);
                    }
                });
                self.commits.regain(node, offset, entry);
                self.learn(node, LeaderEpoch(*epoch));
                self.review(offset..=offset);
                events
                    .extend(write.and_then(|write| self.note_append(node, write, (offset, entry))));
            }
            Line::Truncate { node, end } => {
                let node = node_of(node)?;
                let before = self.log_end_offset(node).0;
                if *end > before {
                    return Err("the log does not go that far");
                }
                if !self.alive.contains(node) || self.replicas[node.index()].is_recovering {
                    self.commits.lose(node, &self.replicas[node.index()].log, *end as usize);
                }
                // Implementations also report truncations that remove nothing.
                self.change(node, |replica| {
                    if let Some(values) = &mut replica.values {
                        for index in *end..before {
                            values.remove(Offset(index + 1), replica.log[index as usize]);
                        }
                    }
                    replica.log.truncate(*end as usize);
                    replica.rewrites += u64::from(*end < before);
                    replica.has_cut_committed |= *end < before.min(replica.high_watermark.0);
                });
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
        replica.is_recovering = false;
        if epoch > replica.epoch {
            (replica.epoch, replica.led_with) = (epoch, None);
        }
    }

    /// Notes the epoch of a packet, and whether its receiver obeys a leader whose successor it may know of.
    fn note_packet(&mut self, event: Event) {
        let (Event::PacketArrived(packet) | Event::PacketHandled(packet)) = event else { return };
        self.learn(packet.receiver, packet.leader_epoch);
        if self.leader == Some(packet.receiver) && matches!(event, Event::PacketArrived(_)) {
            self.replicas[packet.receiver.index()].isr = self.isr;
        }
        let is_in_doubt = packet.leader_epoch < self.epoch && packet.has_authority(self);
        let now = is_in_doubt.then(|| self.receiver(packet.receiver));
        let replica = &mut self.replicas[packet.receiver.index()];
        replica.followed_in = replica.followed_in.max(Some(packet.leader_epoch));
        if matches!(event, Event::PacketArrived(_)) {
            replica.at_packet = now;
        } else if replica.at_packet.take().zip(now).is_some_and(|(before, now)| before != now) {
            self.doubt = Some(MAY_NOT_HAVE_HEARD);
        }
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

/// The packet of a `fetch` line.
pub(super) fn packet_in(line: &Line, called: &TraceNames) -> Option<Packet> {
    let Line::Fetch { node, from, leader, epoch, .. } = line else { return None };
    let [source, receiver, source_leader] = [from, node, leader].map(|it| called.node_of(it).ok());
    let leader_epoch = LeaderEpoch(*epoch);
    Some(Packet {
        source: source?,
        receiver: receiver?,
        source_leader: source_leader?,
        leader_epoch,
    })
}

/// Handles a line that changes no state.
fn said(line: &Line, called: &TraceNames) -> Result<Event, Misfit> {
    Ok(match line {
        Line::Fetch { handled, .. } => {
            let packet = packet_in(line, called).ok_or("there is no such node")?;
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
