//! Linearizability of a register and of a log, checked answer by answer, for writes of unique values.
//!
//! A write is *finished* once a client knows of its effect: it was acknowledged or read. Time is the number of finished
//! writes, because only their order relative to new requests matters.
//!
//! * In a register, a write and the reads of its value form a group. One group must precede another if it was finished
//!   before a request of the other began. The history is linearizable unless two groups must precede each other (Gibbons
//!   and Korach, "Testing shared memories", 1997).
//! * Reads of a log, and commits, show the beginning of the order. They must be prefixes of each other, and a write that
//!   was finished before a request began must precede that request. The read of a value in that beginning stands for
//!   the prefix up to it, so a history may have both kinds of answers.
//!
//! So there is no search and no limit. The checker of `isr` needs instantaneous reads, and those of `validate` need the
//! whole history; an exploration has neither.

use crate::{Answer, Read, Request, Value};
use highwater_engine::model::Words;
use highwater_invariants::{Evidence, Sink, clone_in_place};
use smallvec::SmallVec;
use std::hash::Hash;

type Time = u16;

const NEVER: Time = Time::MAX;

#[derive(Clone, Copy, Debug)]
struct Write {
    /// When it was requested; `NEVER` if it was not, or was refused.
    began: Time,
    /// When the last request of its group began.
    last_began: Time,
    /// The time at which it finished; `NEVER` until then.
    finished: Time,
    /// Its position in the known beginning of the order, from 1; `NEVER` if it is not in there.
    position: u16,
    /// Whether it may be lost although it is acknowledged.
    is_weak: bool,
}

const UNWRITTEN: Write =
    Write { began: NEVER, last_began: 0, finished: NEVER, position: NEVER, is_weak: false };

/// The observations of clients, as far as later answers depend on them.
#[derive(Debug)]
pub(crate) struct Linearizability {
    /// The writes, indexed by value. Index 0 stands for the initial, empty state.
    writes: Vec<Write>,
    /// The open reads, each with the time at which it began.
    reads: Vec<(Read, Time)>,
    /// The longest log that was read or committed.
    longest: Vec<Value>,
    /// Number of committed values.
    committed: usize,
    now: Time,
}

clone_in_place!(Linearizability: copied { writes, reads, longest } cloned { committed, now });

impl Default for Linearizability {
    fn default() -> Self {
        let nothing = Write { began: 0, last_began: 0, finished: 0, position: 0, is_weak: false };
        Self { writes: vec![nothing], reads: Vec::new(), longest: Vec::new(), committed: 0, now: 1 }
    }
}

fn slot(value: Option<Value>) -> usize {
    value.map_or(0, |value| value.index() + 1)
}

fn name(slot: usize) -> String {
    slot.checked_sub(1).map_or("nothing".into(), |index| Value::new(index).to_string())
}

impl Linearizability {
    pub(super) fn ask(&mut self, request: Request) {
        match request {
            Request::Write(value) => {
                self.writes.resize(slot(Some(value)), UNWRITTEN);
                self.writes.push(Write { began: self.now, last_began: self.now, ..UNWRITTEN });
            }
            Request::Read(read) => self.reads.push((read, self.now)),
        }
    }

    /// Begins a request at a weak level. A write then counts as one without an answer, and a read does not count.
    pub(crate) fn ask_weak(&mut self, request: Request) {
        if let Request::Write(value) = request {
            self.ask(request);
            self.writes[slot(Some(value))].is_weak = true;
        }
    }

    /// Whether it is an open read that counts.
    pub(crate) fn awaits(&self, request: Request) -> bool {
        self.reads.iter().any(|&(open, _)| Request::Read(open) == request)
    }

    /// Begins a read that may miss any finished write.
    pub(crate) fn ask_stale(&mut self, read: Read) {
        self.reads.push((read, 0));
    }

    /// Checks the first answer to a request.
    pub(super) fn answer(
        &mut self,
        request: Request,
        answer: &Answer,
    ) -> Result<(), Box<Evidence>> {
        let checked = match (request, answer) {
            (Request::Write(value), Answer::Refused) => self.refuse(value),
            (Request::Write(value), _) => {
                if answer.serves() && !self.writes[slot(Some(value))].is_weak {
                    self.finish(slot(Some(value)));
                }
                Ok(())
            }
            (Request::Read(read), _) => {
                let Some(open) = self.reads.iter().position(|&(open, _)| open == read) else {
                    return Ok(());
                };
                let (_, began) = self.reads.remove(open);
                match answer {
                    Answer::Value(value) => self.read_register(slot(*value), began),
                    Answer::Log(values) => self.read_log(values, began),
                    Answer::Done | Answer::Refused | Answer::Failed => Ok(()),
                }
            }
        };
        let told = |(kind, why)| {
            Evidence::told(kind, format!("{request:?} {}, but {why}", answer.in_words()))
        };
        checked.map_err(|wrong| Box::new(told(wrong)))
    }

    /// Checks the next value of the committed log. `committed-values` reports duplicates and unknown values.
    pub(super) fn commit(&mut self, value: Value) -> Result<(), Box<Evidence>> {
        let write = slot(Some(value));
        if self.require_written(write).is_err()
            || usize::from(self.writes[write].position) <= self.committed
        {
            return Ok(());
        }
        self.committed += 1;
        let checked = match self.longest.get(self.committed - 1) {
            None => self.append(value),
            Some(&read) if read == value => Ok(()),
            Some(_) => Err(("reads-disagree", format!("a read returned {:?}", self.longest))),
        };
        let told =
            |(kind, why)| Evidence::told(kind, format!("{value} is committed next, but {why}"));
        checked.map_err(|wrong| Box::new(told(wrong)))
    }

    fn refuse(&mut self, value: Value) -> Result<(), (&'static str, String)> {
        let write = &mut self.writes[slot(Some(value))];
        if write.finished != NEVER {
            return Err(("refused-write-took-effect", "a read has returned it".into()));
        }
        *write = Write { position: write.position, ..UNWRITTEN };
        Ok(())
    }

    fn finish(&mut self, write: usize) {
        if self.writes[write].finished == NEVER {
            self.writes[write].finished = self.now;
            self.now += 1;
        }
    }

    fn require_written(&self, write: usize) -> Result<(), (&'static str, String)> {
        if self.writes.get(write).is_none_or(|write| write.began == NEVER) {
            let why = format!("the write of {} was refused, or never requested", name(write));
            return Err(("read-of-unwritten-value", why));
        }
        Ok(())
    }

    /// Only a read can make two groups precede each other: a write that finishes precedes no request so far.
    fn read_register(&mut self, write: usize, began: Time) -> Result<(), (&'static str, String)> {
        self.require_written(write)?;
        self.finish(write);
        if self.writes[write].position != NEVER {
            return self.read_prefix(self.writes[write].position, began);
        }
        let own = &mut self.writes[write];
        own.last_began = own.last_began.max(began);
        let own = *own;
        let conflicts = |&(other, group): &(usize, &Write)| {
            other != write && group.finished < own.last_began && own.finished < group.last_began
        };
        let Some((other, _)) = self.writes.iter().enumerate().rfind(conflicts) else {
            return Ok(());
        };
        let (other, own) = (name(other), name(write));
        let why = format!("clients saw that {other} had replaced {own} before this read began");
        Err(("read-not-linearizable", why))
    }

    fn read_log(&mut self, values: &[Value], began: Time) -> Result<(), (&'static str, String)> {
        if let Some(index) = values.iter().zip(&self.longest).position(|(one, other)| one != other)
        {
            return Err(if index < self.committed {
                let committed = &self.longest[..self.committed];
                ("read-not-in-log-order", format!("the committed values are {committed:?}"))
            } else {
                ("reads-disagree", format!("an earlier read returned {:?}", self.longest))
            });
        }
        values.iter().try_for_each(|&value| self.require_written(slot(Some(value))))?;
        values.iter().skip(self.longest.len()).try_for_each(|&value| self.append(value))?;
        self.read_prefix(values.len() as u16, began)?;
        for &value in values {
            self.finish(slot(Some(value)));
        }
        Ok(())
    }

    /// Extends the known beginning of the order.
    fn append(&mut self, value: Value) -> Result<(), (&'static str, String)> {
        let own = &mut self.writes[slot(Some(value))];
        if own.position != NEVER {
            return Err(("value-read-twice", format!("{value} was written only once")));
        }
        self.longest.push(value);
        own.position = self.longest.len() as u16;
        let Write { position, last_began, .. } = *own;
        let Some(earlier) = self.finished_beyond(position, last_began) else { return Ok(()) };
        let why = format!(
            "{earlier} was acknowledged or read before the write or a read of {value} began"
        );
        Err(("writes-out-of-order", why))
    }

    /// Checks a read that has returned the first `values` values of the order.
    fn read_prefix(&self, values: u16, began: Time) -> Result<(), (&'static str, String)> {
        let Some(missing) = self.finished_beyond(values, began) else { return Ok(()) };
        Err((
            "read-not-linearizable",
            format!("{missing} was acknowledged or read before this read began"),
        ))
    }

    /// A write that was finished before a time, and is not among the first `values` of the order.
    fn finished_beyond(&self, values: u16, before: Time) -> Option<String> {
        self.writes.iter().position(|it| it.position > values && it.finished < before).map(name)
    }

    /// Adds this ghost state to a fingerprint, under the current symmetry renaming.
    pub(super) fn identify(&self, words: &mut Words) {
        let writes = self.writes.iter().enumerate().map(|(slot, write)| {
            let renamed =
                slot.checked_sub(1).map_or(0, |index| Value::new(index).renamed().index() + 1);
            let fields = [renamed as u16, write.began, write.last_began, write.finished];
            fields.into_iter().fold(0, |word, field| word << 16 | u64::from(field))
        });
        let mut writes: SmallVec<u64, 8> = writes.collect();
        writes.sort_unstable();
        words.word(
            [writes.len(), self.reads.len(), self.longest.len(), self.committed]
                .iter()
                .fold(0, |all, &one| all << 16 | one as u64),
        );
        writes.into_iter().for_each(|word| words.word(word));
        self.reads.iter().for_each(|read| read.hash(words));
        self.longest.iter().for_each(|value| value.hash(words));
    }
}

#[cfg(test)]
mod tests;
