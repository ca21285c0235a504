//! The state of one log: sent values, acknowledged offsets, and polled values.

use crate::history::consumers::Position;
use crate::history::findings::Findings;
use crate::history::object::Table;
use crate::history::sends::{Wrong, WrongLog};
use highwater_base::order::Order as _;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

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
}

/// Two records that a consumer received one after the other, although their offsets are not successive.
struct Jump {
    from: Position,
    to: Position,
    /// Whether one poll returned both.
    is_in_list: bool,
}

#[derive(Default)]
pub(super) struct Log {
    /// Each value with the line of its send, if there was one, and whether the send was refused.
    values: Table<Arc<str>, Option<(usize, bool)>>,
    records: BTreeMap<(i64, Arc<str>), Record>,
    jumps: Vec<Jump>,
}

impl Log {
    pub(super) fn send(&mut self, value: &Value, line: usize, is_refused: bool) {
        self.values.insert(value.to_string().into(), Some((line, is_refused)));
    }

    pub(super) fn acknowledge(&mut self, offset: i64, value: &Value, line: usize) {
        // Kafka's producers return -1 if they wait for no acknowledgement.
        if offset >= 0 {
            self.record(offset, value).acknowledged = line;
        }
    }

    pub(super) fn poll(&mut self, offset: i64, value: &Value, line: usize) {
        let record = self.record(offset, value);
        if record.polled == 0 || line < record.polled {
            record.polled = line;
        }
    }

    fn record(&mut self, offset: i64, value: &Value) -> &mut Record {
        let text = value.to_string();
        let known = self.values.get_key_value(&*text).map(|(value, _)| value.clone());
        let value = known.unwrap_or_else(|| {
            let value: Arc<str> = text.into();
            self.values.insert(value.clone(), None);
            value
        });
        self.records.entry((offset, value)).or_default()
    }

    /// Notes that a consumer received the record `to` directly after `from`.
    pub(super) fn go_on(&mut self, from: Position, to: Position, is_in_list: bool) {
        if to.0 != from.0.saturating_add(1) {
            self.jumps.push(Jump { from, to, is_in_list });
        }
    }

    pub(super) fn acknowledged(&self) -> usize {
        self.records.values().filter(|record| record.acknowledged > 0).count()
    }

    pub(super) fn polled(&self) -> usize {
        self.records.values().filter(|record| record.polled > 0).count()
    }

    /// The errors of the log.
    pub(super) fn judge(&self, name: &str) -> Vec<WrongLog> {
        let mut findings = Findings::default();
        let mut first: Table<&str, (i64, usize)> = Table::default();
        for ((offset, value), record) in &self.records {
            let line = record.line();
            let &mut (other, seen) = first.entry(value).or_insert((*offset, line));
            if other != *offset {
                findings.add(Wrong::Duplicated, *offset, || {
                    format!(
                        "{value} is at offset {other} in line {seen} and at {offset} in line {line}"
                    )
                });
            }
            let polled = record.polled;
            match self.values.get(value) {
                _ if polled == 0 => {}
                Some(Some((_, false))) => {}
                Some(Some((sent, true))) => findings.add(Wrong::Refused, *offset, || {
                    format!(
                        "{value} was polled in line {polled}; its send in line {sent} was refused"
                    )
                }),
                Some(None) | None => findings.add(Wrong::Phantom, *offset, || {
                    format!("{value} was polled in line {polled}, and nobody sent it")
                }),
            }
        }
        self.find_gone(&mut findings);
        self.jumps.iter().for_each(|jump| self.find_jump(jump, &mut findings));
        findings.into_all(name)
    }

    /// Finds lost records: acknowledged ones that no poll returned, and offsets with several records.
    fn find_gone(&self, findings: &mut Findings) {
        let polled = self.records.iter().rev().find(|(_, record)| record.polled > 0);
        let last = polled.map_or(i64::MIN, |((offset, _), _)| *offset);
        let mut records = self.records.iter().peekable();
        while let Some(((offset, value), record)) = records.next() {
            let mut here = vec![(record.line(), value, record)];
            while let Some(((_, value), record)) = records.next_if(|((it, _), _)| it == offset) {
                here.push((record.line(), value, record));
            }
            here.order_by_key(|(line, ..)| *line);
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
        let from = |offset: i64| (offset, Arc::from(""));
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
        } else if self.records.range(from(offset)..from(offset + 1)).nth(1).is_none() {
            // If the offset has several records, the log was truncated, and consumers had to go back.
            findings.add(Wrong::WentBack, offset, || {
                format!(
                    "after offset {before} in line {seen} a consumer got {offset} in line {line}"
                )
            });
        }
    }
}
