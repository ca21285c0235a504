//! The requests and answers of clients.

use super::{Mirror, Misfit, UNKNOWN};
use crate::line::{Line, ack_level};
use crate::names::TraceNames;
use highwater_invariants::distributed::{Read, weak_reads};
use highwater_invariants::{
    AckLevel, Entry, Event, Evidence, KeyId, NodeId, Offset, ReadLevel, ValueId, View, WriteId,
};
use highwater_sim::read_level_named;

/// A write of a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    record: (KeyId, ValueId),
    ack: AckLevel,
    /// The first append: offset and entry.
    appended: Option<(Offset, Entry)>,
}

impl Mirror {
    /// Handles a client's request or answer.
    pub(super) fn take_client(
        &mut self,
        line: &Line,
        called: &TraceNames,
    ) -> Result<Option<Event>, Misfit> {
        let value_of = |value: &String| called.value_of(value).ok_or(UNKNOWN);
        Ok(Some(match line {
            Line::Write { write, key, value, ack } => {
                let write = WriteId(*write);
                let (key, value) = called.record_of(key, value).ok_or(UNKNOWN)?;
                let ack = ack_level(ack).ok_or("ack is LEADER or ALL_ISR")?;
                if let Some(known) = self.writes.get(&write) {
                    let is_retry = (known.record, known.ack) == ((key, value), ack);
                    return if is_retry { Ok(None) } else { Err("another write has this number") };
                }
                self.commits.ask(write, (key, value));
                self.writes.insert(write, Write { record: (key, value), ack, appended: None });
                Event::WriteSubmitted { write, key, value, ack }
            }
            Line::Refuse { write } => {
                let write = WriteId(*write);
                self.writes.remove(&write).ok_or("nobody asked for this write")?;
                self.commits.refuse(write);
                Event::WriteRefused { write }
            }
            Line::Ack { write, accepted } => {
                let (write, accepted) = (WriteId(*write), *accepted);
                let &Write { ack, appended, .. } =
                    self.writes.get(&write).ok_or("nobody asked for this write")?;
                let commits = accepted && ack == AckLevel::AllIsr && called.terms.lacks_hw;
                // After a retry, the answer is about the copy that was committed.
                let copy = self.commits.entry_of(write);
                let copy = copy.or_else(|| commits.then(|| self.uncommitted(write))?);
                let Some((offset, entry)) = copy.or(appended) else {
                    // A failed write may be appended later.
                    let misfit = "it was accepted, and no leader appended it";
                    return if accepted { Err(misfit) } else { Ok(None) };
                };
                self.writes.remove(&write);
                if commits {
                    self.commit_answered(offset, entry);
                }
                if accepted {
                    self.commits.accept(write);
                }
                Event::WriteAnswered { write, ack, accepted, offset, entry }
            }
            Line::Read { level, node, key, value, end } => {
                let level =
                    read_level_named(level).ok_or("level is LOCAL, LEADER or LINEARIZABLE")?;
                let node = called.node_of(node).map_err(|_| "there is no such node")?;
                let key = called.key_of(key).ok_or(UNKNOWN)?;
                let (value, offset) = (value.as_ref().map(value_of).transpose()?, Offset(*end));
                let is_unlogged = !called.terms.gaps.without_value.is_empty();
                let value = if is_unlogged { self.value_at(node, key, offset) } else { value };
                if level == ReadLevel::Linearizable && called.terms.lacks_hw {
                    self.commit_read(node, offset);
                }
                Event::ReadServed { level, node, key, value, offset }
            }
            _ => return Ok(None),
        }))
    }

    /// The last value of a key up to `end`, in the log of `node`, or else in one that reaches the HW.
    fn value_at(&self, node: NodeId, key: KeyId, end: Offset) -> Option<ValueId> {
        let node = self.witness().filter(|_| self.log_end_offset(node) < end).unwrap_or(node);
        Some(self.replicas[node.index()].values.as_ref()?.last(key, end)?.1)
    }

    /// If the event is a `LOCAL` or `LEADER` read: its verdict.
    pub(crate) fn check_weak_read(&self, event: Event) -> Option<Result<(), Box<Evidence>>> {
        let Event::ReadServed {
            level: level @ (ReadLevel::Local | ReadLevel::Leader),
            node,
            key,
            value,
            offset,
        } = event
        else {
            return None;
        };
        let replica = &self.replicas[node.index()];
        let lacks_election = replica.followed_in < Some(replica.epoch)
            && self.replicas.iter().all(|it| it.term < Some(replica.epoch));
        let leads = replica.term >= Some(replica.epoch)
            || replica.belief.is_some_and(|it| it.leads)
            || lacks_election;
        let read = Read { node, key, value, end: offset };
        Some(
            weak_reads::check_line(read, level, leads, replica.values.as_ref()?)
                .map_or(Ok(()), |it| Err(it.into())),
        )
    }

    /// The entry of a write above the HW in the leader's log.
    fn uncommitted(&self, write: WriteId) -> Option<(Offset, Entry)> {
        let (log, from) = (self.log(self.leader?), self.high_watermark().entries());
        let index = from + log.get(from..)?.iter().position(|it| it.write() == Some(write))?;
        Some((Offset(index as u32 + 1), log[index]))
    }

    /// Whether a client waits for the answer to this write.
    pub(crate) fn waits_for(&self, write: u32) -> bool {
        self.writes.contains_key(&WriteId(write))
    }

    /// Whether a write satisfies its ack level, so that it can be acknowledged.
    pub(crate) fn is_kept(&self, write: u32) -> bool {
        let write = self.writes.get(&WriteId(write));
        write.is_none_or(|write| match (write.ack, write.appended) {
            (_, None) => false,
            (AckLevel::Leader, Some(_)) => true,
            (_, Some((offset, _))) => self.high_watermark() >= offset,
        })
    }

    /// Notes an append that names its write. Returns the event, if it is a leader's first one.
    pub(super) fn note_append(
        &mut self,
        node: NodeId,
        write: WriteId,
        (offset, entry): (Offset, Entry),
    ) -> Option<Event> {
        let leads = self.leader == Some(node);
        let has_led = !self.is_simulated && self.replicas[node.index()].led_with.is_some();
        let asked =
            self.writes.get_mut(&write).filter(|it| (leads || has_led) && it.appended.is_none())?;
        asked.appended = Some((offset, entry));
        // A deposed leader admits writes by an ISR that the trace does not show.
        self.report_or_defer((leads && self.has_isr()).then_some(Event::WriteAppended {
            write,
            offset,
            entry,
        })?)
    }
}
