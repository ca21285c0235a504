//! The state of one log: sent values, acknowledged offsets, and polled values.

use crate::consumers::Position;
use crate::findings::Findings;
use crate::log_report::{Wrong, WrongLog};
use crate::object::Table;
use crate::operation::Operation;
use crate::producers::{Dependency, Outcome, Sender};
use crate::report::shortened;
use crate::values::shown;
use highwater_base::account::Account;
use highwater_base::sort;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

const NOT_POLLED: &str = "no poll reached their offsets";
const NO_OFFSET: &str = "their sends returned no offset, and no poll can be matched with them";

/// The lines that report a record; 0 if there is none.
#[derive(Clone, Copy, Default)]
struct Record {
    acknowledged: usize,
    polled: usize,
}

impl Record {
    const fn line(self) -> usize {
        if self.acknowledged > 0 { self.acknowledged } else { self.polled }
    }

    fn last_line(self) -> usize {
        self.acknowledged.max(self.polled)
    }
}

/// Two records that a consumer received one after the other, although their offsets are not successive.
struct Jump {
    from: Position,
    to: Position,
    /// Whether one poll returned both.
    is_in_list: bool,
}

/// The offset that a send returned.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Offset {
    At(i64),
    Unknown,
    /// The producer did not wait for an acknowledgement.
    Unacknowledged,
}

/// A send that was not refused.
struct Send {
    value: u32,
    sender: u32,
    offset: Offset,
}

/// A value that was sent or polled.
struct Known {
    text: Arc<str>,
    /// An operation that sent it; a refused one only if there is no other.
    sender: Option<u32>,
    /// Number of its sends that were not refused.
    sends: u32,
    is_polled: bool,
}

impl Known {
    /// The operation from which a polled value must come.
    fn only_sender(&self) -> Option<u32> {
        self.sender.filter(|_| self.sends == 1)
    }
}

#[derive(Default)]
pub(super) struct Log {
    numbers: Table<Arc<str>, u32>,
    values: Vec<Known>,
    /// The sends of each producer are in its order.
    sends: Vec<Send>,
    records: BTreeMap<(i64, u32), Record>,
    jumps: Vec<Jump>,
    /// Values that were polled before their send ended, with the event number of the first such poll.
    ahead: Table<u32, usize>,
    /// Operations that send and poll, each with a value that it polled.
    readers: Vec<(u32, u32)>,
}

impl Log {
    fn number(&mut self, value: &Value) -> u32 {
        let text = value.to_string();
        if let Some(number) = self.numbers.get(&*text) {
            return *number;
        }
        let (text, number): (Arc<str>, _) = (text.into(), self.values.len() as u32);
        self.numbers.insert(text.clone(), number);
        // JSON escapes the mark of other types. Without one, the report shares the text.
        let text = if text.contains('\\') { shown(value).into() } else { text };
        let known = Known { text, sender: None, sends: 0, is_polled: false };
        self.values.push(known);
        number
    }

    /// Notes a send of `value`, which returned `offset` and `stored`.
    pub(super) fn send(
        &mut self,
        value: &Value,
        stored: &Value,
        offset: Offset,
        sender: u32,
        is_refused: bool,
    ) {
        let number = self.number(value);
        let known = &mut self.values[number as usize];
        if known.sends == 0 {
            known.sender = Some(sender);
        }
        if !is_refused {
            known.sends += 1;
            let value = if stored == value { number } else { self.number(stored) };
            self.sends.push(Send { value, sender, offset });
        }
    }

    /// Notes a record that `operation` polled. `sender` is its index if it sends too.
    pub(super) fn poll(
        &mut self,
        offset: i64,
        value: &Value,
        operation: &Operation,
        sender: Option<u32>,
    ) {
        let (value, line) = (self.number(value), operation.lines.1);
        let known = &mut self.values[value as usize];
        known.is_polled = true;
        if known.sends == 0
            && let Some(returned) = operation.returned
        {
            let first = self.ahead.entry(value).or_insert(returned);
            *first = returned.min(*first);
        }
        self.readers.extend(sender.map(|sender| (sender, value)));
        let record = self.records.entry((offset, value)).or_default();
        if record.polled == 0 || line < record.polled {
            record.polled = line;
        }
    }

    /// Notes that a consumer received the record `to` directly after `from`.
    pub(super) fn go_on(&mut self, from: Position, to: Position, is_in_list: bool) {
        if to.0 != from.0.saturating_add(1) {
            self.jumps.push(Jump { from, to, is_in_list });
        }
    }

    /// Marks the senders of unknown outcome whose values were polled.
    pub(super) fn prove_commits(&self, senders: &mut [Sender]) {
        for sender in self.values.iter().filter(|it| it.is_polled).filter_map(Known::only_sender) {
            let outcome = &mut senders[sender as usize].outcome;
            if *outcome == Outcome::Unknown {
                *outcome = Outcome::Polled;
            }
        }
    }

    /// Takes the dependencies between transactions. `log` is the number of this log.
    pub(super) fn dependencies(&mut self, log: u32) -> impl Iterator<Item = Dependency> {
        std::mem::take(&mut self.readers).into_iter().filter_map(move |(reader, value)| {
            let writer = self.values[value as usize].only_sender()?;
            Some(Dependency { writer, reader, log, value })
        })
    }

    /// Enters the sends that must be in the log, and accounts for them. Call this once, before [`Self::judge`].
    pub(super) fn acknowledge(&mut self, name: &str, senders: &[Sender], account: &mut Account) {
        let in_words = |value: u32, line: usize| {
            format!("{} in log {name} (line {line})", shortened(&self.values[value as usize].text))
        };
        for &Send { value, sender, offset } in &self.sends {
            let Sender { outcome, lines: (_, line), .. } = senders[sender as usize];
            let is_acknowledged = outcome == Outcome::Acknowledged;
            // Without an offset, a poll of a repeated value cannot be matched with a send.
            let known = &self.values[value as usize];
            let is_polled = known.is_polled && known.sends == 1;
            match offset {
                _ if outcome == Outcome::Unknown => {}
                Offset::At(offset) => {
                    let record = self.records.entry((offset, value)).or_default();
                    if is_acknowledged || record.polled == 0 {
                        record.acknowledged = line;
                    }
                }
                Offset::Unknown if !is_polled => {
                    account.skip_one(NO_OFFSET, || in_words(value, line));
                }
                Offset::Unknown => account.seen += usize::from(is_acknowledged),
                Offset::Unacknowledged => {}
            }
        }
        let last = self.last_polled();
        // The latest report of a record at the current offset. It replaces the other records there.
        let mut latest = (None, 0);
        for (&(offset, value), record) in self.records.iter().filter(|(_, it)| it.acknowledged > 0)
        {
            if latest.0 != Some(offset) {
                let here = self.records.range((offset, 0)..=(offset, u32::MAX));
                latest = (Some(offset), here.map(|(_, it)| it.last_line()).max().unwrap_or(0));
            }
            match record.polled {
                _ if record.last_line() < latest.1 => account.lost += 1,
                1.. => account.seen += 1,
                0 if offset < last => account.lost += 1,
                0 => account.skip_one(NOT_POLLED, || in_words(value, record.acknowledged)),
            }
        }
    }

    /// Number of polled records.
    pub(super) fn polled(&self) -> usize {
        self.records.values().filter(|record| record.polled > 0).count()
    }

    /// The highest polled offset.
    fn last_polled(&self) -> i64 {
        let polled = self.records.iter().rev().find(|(_, record)| record.polled > 0);
        polled.map_or(i64::MIN, |((offset, _), _)| *offset)
    }

    /// The errors of the log. `cycle` is a poll of this log on a cycle of transactions.
    pub(super) fn judge(
        &self,
        name: &str,
        senders: &[Sender],
        mut cycle: Option<Dependency>,
    ) -> Vec<WrongLog> {
        let mut findings = Findings::default();
        // For each value: its first offset, the line that reports it, and the number of its offsets.
        let mut places = vec![(0, 0, 0); self.values.len()];
        for (&(offset, number), record) in &self.records {
            let (known, line) = (&self.values[number as usize], record.line());
            let value = &known.text;
            let place = &mut places[number as usize];
            *place = if place.2 == 0 { (offset, line, 1) } else { (place.0, place.1, place.2 + 1) };
            let (other, seen, times) = *place;
            if times > known.sends.max(1) {
                findings.add(Wrong::Duplicated, offset, || {
                    format!(
                        "{value} is at offset {other} in line {seen} and at {offset} in line {line}"
                    )
                });
            }
            let polled = record.polled;
            if polled == 0 {
                continue;
            }
            let Some(sender) = known.sender.map(|sender| &senders[sender as usize]) else {
                findings.add(Wrong::Phantom, offset, || {
                    format!("{value} was polled in line {polled}, and nobody sent it")
                });
                continue;
            };
            let sent = sender.lines.0;
            if known.sends == 0 {
                findings.add(Wrong::Refused, offset, || {
                    format!(
                        "{value} was polled in line {polled}; its send in line {sent} was refused"
                    )
                });
            } else if known.sends == 1
                && self.ahead.get(&number).is_some_and(|at| *at < sender.called)
            {
                findings.add(Wrong::Phantom, offset, || {
                    format!("{value} was polled in line {polled}, before its send in line {sent}")
                });
            } else if let Some(Dependency { writer, reader, .. }) =
                cycle.take_if(|it| it.value == number)
            {
                let polled = senders[reader as usize].lines.1;
                findings.add(Wrong::Phantom, offset, || {
                    let whose = if writer == reader {
                        "by the transaction that sent it".to_owned()
                    } else {
                        format!("and the transaction that sent it in line {sent} depends on a send of the polling one")
                    };
                    format!("{value} was polled in line {polled} {whose}: an uncommitted record was read")
                });
            }
        }
        self.find_gone(&mut findings);
        self.jumps.iter().for_each(|jump| self.find_jump(jump, &mut findings));
        let only_offset = |value: u32| {
            let (offset, _, times) = places[value as usize];
            (times == 1 && self.values[value as usize].sends == 1).then_some(offset)
        };
        self.find_sends_back(senders, only_offset, &mut findings);
        findings.into_all(name)
    }

    /// Whether an offset has several records. Then the log was truncated, and clients had to go back.
    fn is_rewritten(&self, offset: i64) -> bool {
        self.records.range((offset, 0)..=(offset, u32::MAX)).nth(1).is_some()
    }

    /// Finds producers whose offsets do not ascend.
    fn find_sends_back(
        &self,
        senders: &[Sender],
        only_offset: impl Fn(u32) -> Option<i64>,
        findings: &mut Findings,
    ) {
        let mut last: Table<u32, (i64, u32)> = Table::default();
        for send in &self.sends {
            let Sender { process, outcome, lines: (_, line), .. } = senders[send.sender as usize];
            let offset = match send.offset {
                _ if outcome == Outcome::Unknown => None,
                Offset::At(offset) => Some(offset),
                Offset::Unknown => only_offset(send.value),
                Offset::Unacknowledged => None,
            };
            let Some(offset) = offset else { continue };
            let Some((before, earlier)) = last.insert(process, (offset, send.sender)) else {
                continue;
            };
            let Sender { outcome, lines: (_, seen), .. } = senders[earlier as usize];
            // A send that timed out may arrive after later ones.
            let is_ordered = earlier == send.sender || outcome == Outcome::Acknowledged;
            if is_ordered && offset < before && !self.is_rewritten(offset) {
                findings.add(Wrong::Reordered, offset, || {
                    format!("after offset {before} in line {seen} a producer's send got {offset} in line {line}")
                });
            }
        }
    }

    /// Finds lost records: acknowledged ones that no poll returned, and offsets with several records.
    fn find_gone(&self, findings: &mut Findings) {
        let last = self.last_polled();
        let text = |number: u32| &self.values[number as usize].text;
        let records =
            self.records.iter().map(|((offset, it), record)| ((offset, text(*it)), record));
        let mut records = records.peekable();
        while let Some(((offset, value), record)) = records.next() {
            let mut here = vec![(record.line(), value, record)];
            while let Some(((_, value), record)) = records.next_if(|((it, _), _)| *it == offset) {
                here.push((record.line(), value, record));
            }
            sort::by_number(&mut here, |(line, ..)| *line);
            if let [(line, value, record), (other_line, other, _), ..] = here[..] {
                findings.add_gone(*offset, true, record.acknowledged > 0, || {
                    format!("offset {offset} holds {value} in line {line} and {other} in line {other_line}")
                });
            } else if record.polled == 0 && last > *offset {
                let line = record.acknowledged;
                findings.add_gone(*offset, false, true, || {
                    format!(
                        "{value} was acknowledged at offset {offset} in line {line}; nobody polled it, although \
                         offset {last} was polled"
                    )
                });
            } else {
                findings.end_gone();
            }
        }
        findings.end_gone();
    }

    fn find_jump(&self, jump: &Jump, findings: &mut Findings) {
        let Jump { from: (before, seen), to: (offset, line), is_in_list } = *jump;
        let from = |offset: i64| (offset, 0);
        if offset > before {
            let between = self.records.range(from(before + 1)..from(offset));
            let mut polled = between.filter(|(_, record)| record.polled > 0);
            if let Some(((left_out, _), record)) = polled.next() {
                let other = record.polled;
                findings.add(Wrong::Skipped, *left_out, || {
                    format!(
                        "after offset {before} in line {seen} a consumer got {offset} in line {line}, without \
                         {left_out}, which was polled in line {other}"
                    )
                });
            }
        } else if is_in_list {
            findings.add(Wrong::Reordered, offset, || {
                format!("offset {offset} comes after {before} in the poll of line {line}")
            });
        } else if !self.is_rewritten(offset) {
            findings.add(Wrong::WentBack, offset, || {
                format!(
                    "after offset {before} in line {seen} a consumer got {offset} in line {line}"
                )
            });
        }
    }
}
