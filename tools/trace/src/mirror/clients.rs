//! The requests and answers of clients.

use super::{Mirror, Misfit, UNKNOWN};
use crate::line::{Line, ack_level};
use crate::names::TraceNames;
use crate::terms::Terms;
use highwater_invariants::distributed::files::read_below_answer;
use highwater_invariants::distributed::{Read, weak_reads};
use highwater_invariants::{
    AckLevel, Entry, Event, Evidence, KeyId, NodeId, Offset, ReadLevel, ValueId, View, WriteId,
};
use highwater_ticks::read_level_named;

/// A write of a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    record: (KeyId, ValueId),
    ack: AckLevel,
    /// The first append: offset and entry.
    appended: Option<(Offset, Entry)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Answer {
    Accepted,
    /// As after a timeout: the record may exist.
    Failed,
    Refused,
}

const UNASKED: Misfit = "nobody asked for this write";

impl Mirror {
    /// Handles a client's request or answer.
    pub(super) fn take_client(
        &mut self,
        line: &Line,
        called: &TraceNames,
        terms: &Terms,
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
            Line::Refuse { write } => return self.take_refusal(WriteId(*write)),
            Line::Ack { write, accepted } => {
                return self.take_ack(WriteId(*write), *accepted, terms);
            }
            Line::Read { level, node, key, value, end } => {
                let level =
                    read_level_named(level).ok_or("level is LOCAL, LEADER or LINEARIZABLE")?;
                let node = called.node_of(node).map_err(|_| "there is no such node")?;
                let key = called.key_of(key).ok_or(UNKNOWN)?;
                let (value, offset) = (value.as_ref().map(value_of).transpose()?, Offset(*end));
                let is_unlogged = !terms.gaps.without_value.is_empty();
                let value = if is_unlogged { self.value_at(node, key, offset) } else { value };
                if level == ReadLevel::Linearizable && terms.lacks_hw {
                    self.commit_read(node, offset);
                }
                Event::ReadServed { level, node, key, value, offset }
            }
            _ => return Ok(None),
        }))
    }

    fn take_refusal(&mut self, write: WriteId) -> Result<Option<Event>, Misfit> {
        let request = match (self.writes.remove(&write), self.answered.get(&write)) {
            (Some(request), _) | (None, Some(&(request, Answer::Failed))) => request,
            (None, Some((_, Answer::Refused))) => return Ok(None),
            (None, Some((_, Answer::Accepted)) | None) => return Err(UNASKED),
        };
        self.answered.insert(write, (request, Answer::Refused));
        self.commits.refuse(write);
        Ok(Some(Event::WriteRefused { write }))
    }

    fn take_ack(
        &mut self,
        write: WriteId,
        accepted: bool,
        terms: &Terms,
    ) -> Result<Option<Event>, Misfit> {
        let earlier = self.answered.get(&write).copied();
        let request @ Write { record, ack, appended } = match (self.writes.get(&write), earlier) {
            // A client may time out, before or after the leader answers.
            (None, Some((_, answer))) if !accepted || answer == Answer::Accepted => {
                return Ok(None);
            }
            (Some(&request), _) | (None, Some((request, Answer::Failed))) => request,
            (None, _) => return Err(UNASKED),
        };
        let commits = accepted && ack == AckLevel::AllIsr && terms.lacks_hw;
        // After a retry, the answer is about the copy that was committed.
        let copy = self.commits.entry_of(write);
        let copy = copy.or_else(|| commits.then(|| self.uncommitted(write))?);
        let Some((offset, entry)) = copy.or(appended) else {
            if earlier.is_some_and(|(it, answer)| {
                (it.record, it.ack, answer) == (record, ack, Answer::Accepted)
            }) {
                self.writes.remove(&write);
                return Ok(None);
            }
            // A failed write may be appended later.
            return if accepted {
                Err("it was accepted, and no leader appended it")
            } else {
                Ok(None)
            };
        };
        self.writes.remove(&write);
        self.answered
            .insert(write, (request, if accepted { Answer::Accepted } else { Answer::Failed }));
        if commits {
            self.commit_answered(offset, entry);
        }
        if accepted {
            self.commits.accept(write);
        }
        let is_last = self.acknowledged.get(&entry.key()).is_none_or(|it| it.0 < offset);
        if accepted && ack == AckLevel::AllIsr && is_last {
            self.acknowledged.insert(entry.key(), (offset, entry));
        }
        Ok(Some(Event::WriteAnswered { write, ack, accepted, offset, entry }))
    }

    /// The last value of a key up to `end`, in the log of `node`, or else in one that reaches the HW.
    fn value_at(&self, node: NodeId, key: KeyId, end: Offset) -> Option<ValueId> {
        let node = self.witness().filter(|_| self.log_end_offset(node) < end).unwrap_or(node);
        Some(self.replicas[node.index()].values.as_ref()?.last(key, end)?.1)
    }

    /// The evidence, if the event is a read that misses an acknowledged write. The values alone do not show that if the
    /// writes were concurrent, but the log has ordered them.
    pub(crate) fn stale_read(&self, event: Event) -> Option<Evidence> {
        let Event::ReadServed { level: ReadLevel::Linearizable, node, key, value, offset: end } =
            event
        else {
            return None;
        };
        let &(offset, entry) = self.acknowledged.get(&key).filter(|it| end < it.0)?;
        let logs = self.replicas.iter().filter_map(|it| it.log.get(offset.entries()..));
        let is_fresh = [&entry]
            .into_iter()
            .chain(logs.flatten())
            .any(|it| (it.key(), Some(it.value())) == (key, value));
        (!is_fresh).then(|| read_below_answer(Read { node, key, value, end }, offset, entry))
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
