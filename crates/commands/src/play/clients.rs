//! Requests and answers of clients, as a history for `validate history --model kafka`.

use crate::plan::{Ack, Action};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

/// The name of the log that is compared with the model.
const LOG: &str = "log";

/// The driver's answer to a write or a read.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(try_from = "Value")]
pub(super) enum Answer {
    /// `offset` counts from 0; `None` if it is unknown.
    Write { write: u64, accepted: bool, offset: Option<i64> },
    /// All records that a consumer received, each with its offset.
    Read { read: u64, records: Vec<(i64, String)> },
}

impl TryFrom<Value> for Answer {
    type Error = String;

    /// Names the invalid field in errors, unlike an untagged enum.
    fn try_from(mut answer: Value) -> Result<Self, String> {
        fn take<T: DeserializeOwned>(answer: &mut Value, field: &str) -> Result<T, String> {
            let value = answer.get_mut(field).map(Value::take).unwrap_or_default();
            let shown = if value.is_null() { "missing".into() } else { value.to_string() };
            serde_json::from_value(value).map_err(|why| format!("`{field}` is {shown}: {why}"))
        }
        let answer = &mut answer;
        if answer.get("write").is_some() {
            let [write, accepted, offset] = ["write", "accepted", "offset"];
            return Ok(Self::Write {
                write: take(answer, write)?,
                accepted: take(answer, accepted)?,
                offset: take(answer, offset)?,
            });
        }
        if answer.get("read").is_some() {
            return Ok(Self::Read {
                read: take(answer, "read")?,
                records: take(answer, "records")?,
            });
        }
        Err(format!("{answer} names neither a `write` nor a `read`"))
    }
}

/// A write and its outcome.
struct Written {
    value: String,
    ack: Ack,
    accepted: Option<bool>,
    /// The known ISR at the time of the acknowledgement.
    by: BTreeSet<String>,
}

/// All clients of a run.
pub(super) struct Clients {
    history: File,
    log: String,
    writes: BTreeMap<u64, Written>,
    reads: BTreeMap<u64, Option<Vec<(i64, String)>>>,
    /// The last read with an answer.
    last_read: Option<u64>,
    /// The writes that had to be kept when the latest read began.
    due: Vec<u64>,
    /// The first write that does not belong to the scenario.
    besides: Option<u64>,
}

impl Clients {
    pub(super) fn new(history: &Path) -> io::Result<Self> {
        let history = File::create(history)?;
        Ok(Self::of(history, LOG))
    }

    fn of(history: File, log: &str) -> Self {
        let (writes, reads) = (BTreeMap::new(), BTreeMap::new());
        Self {
            history,
            log: log.into(),
            writes,
            reads,
            last_read: None,
            due: Vec::new(),
            besides: None,
        }
    }

    /// Clients of another log, recorded in the same history.
    pub(super) fn beside(&self, log: &str) -> io::Result<Self> {
        Ok(Self::of(self.history.try_clone()?, log))
    }

    /// Records the request of a client, if the action is a write or a read.
    pub(super) fn call(&mut self, action: &Action) -> io::Result<()> {
        match action {
            Action::Write { write, value, ack, .. } => {
                let (value, by) = (value.clone(), BTreeSet::new());
                self.tell(&format!("writer {write}"), "invoke", "send", &json!(value))?;
                self.writes.insert(*write, Written { value, ack: *ack, accepted: None, by });
            }
            Action::Read { read, .. } => {
                self.tell(&format!("reader {read}"), "invoke", "poll", &Value::Null)?;
                self.reads.insert(*read, None);
                self.due = self.promises().map(|(number, _)| number).collect();
            }
            _ => {}
        }
        Ok(())
    }

    /// Records an answer to a client, with the present ISR.
    ///
    /// # Errors
    /// If no client waits for this answer, if an accepted write has no offset, or if the history cannot be written.
    pub(super) fn hear(&mut self, answer: Answer, isr: &BTreeSet<String>) -> Result<(), String> {
        let told = match answer {
            Answer::Write { write, accepted, offset } => {
                let known = self.writes.get_mut(&write).filter(|it| it.accepted.is_none());
                let Some(known) = known else {
                    return Err(format!("write {write} is answered, but is not pending"));
                };
                (known.accepted, known.by) = (Some(accepted), isr.clone());
                let value = json!(known.value);
                let process = format!("writer {write}");
                // Only records that all in-sync replicas have acknowledged must survive.
                match (accepted, known.ack, offset) {
                    (true, Ack::All, Some(offset)) => {
                        self.tell(&process, "ok", "send", &json!([offset, value]))
                    }
                    (true, Ack::All, None) => {
                        return Err(format!("write {write} is accepted without an `offset`"));
                    }
                    _ => self.tell(&process, "info", "send", &value),
                }
            }
            Answer::Read { read, records } => {
                let Some(known @ None) = self.reads.get_mut(&read) else {
                    return Err(format!("read {read} is answered, but is not pending"));
                };
                let polled = json!({&self.log: records});
                *known = Some(records);
                self.last_read = Some(read);
                self.tell(&format!("reader {read}"), "ok", "poll", &polled)
            }
        };
        told.map_err(|error| format!("the history cannot be written: {error}"))
    }

    fn tell(&mut self, process: &str, kind: &str, f: &str, value: &Value) -> io::Result<()> {
        let log = &self.log;
        let process = if log == LOG { process.into() } else { format!("{log} {process}") };
        let line = json!({"process": process, "type": kind, "f": f, "key": log, "value": value});
        writeln!(self.history, "{line}")
    }

    /// The outcome of a write; `None` if unknown.
    pub(super) fn is_accepted(&self, write: u64) -> Option<bool> {
        self.writes.get(&write)?.accepted
    }

    /// The result of a read; `None` if unknown.
    pub(super) fn read(&self, read: u64) -> Option<&[(i64, String)]> {
        self.reads.get(&read)?.as_deref()
    }

    /// Whether the last write was accepted; `None` if unknown.
    pub(super) fn last_write(&self) -> Option<bool> {
        self.writes.values().last()?.accepted
    }

    /// Whether the last read was answered.
    pub(super) fn is_read(&self) -> bool {
        self.reads.values().last().is_some_and(Option::is_some)
    }

    /// The writes that were acknowledged.
    pub(super) fn accepted(&self) -> BTreeSet<u64> {
        let accepted = self.writes.iter().filter(|(_, write)| write.accepted == Some(true));
        accepted.map(|(number, _)| *number).collect()
    }

    /// The numbers of the next write and the next read. This write and all later ones are not part of the scenario.
    pub(super) fn next(&mut self) -> (u64, u64) {
        let after = |last: Option<&u64>| last.copied().unwrap_or_default() + 1;
        let (write, read) = (after(self.writes.keys().last()), after(self.reads.keys().last()));
        self.besides.get_or_insert(write);
        (write, read)
    }

    /// Number of the scenario's writes that all in-sync replicas acknowledged.
    pub(super) fn promised(&self) -> usize {
        let promises = self.promises();
        promises.filter(|(number, _)| self.besides.is_none_or(|besides| *number < besides)).count()
    }

    fn promises(&self) -> impl Iterator<Item = (u64, &Written)> {
        let writes = self.writes.iter().map(|(number, write)| (*number, write));
        writes.filter(|(_, write)| write.accepted == Some(true) && write.ack == Ack::All)
    }

    /// Number of records that only the leader acknowledged and that are missing in the last read. No guarantee covers
    /// them.
    pub(super) fn lost_by_leader(&self) -> usize {
        let Some(read) = self.last_read.and_then(|read| self.read(read)) else { return 0 };
        let accepted = self.writes.values().filter(|it| it.accepted == Some(true));
        let by_leader = accepted.filter(|write| write.ack == Ack::Leader);
        by_leader.filter(|write| !read.iter().any(|(_, there)| *there == write.value)).count()
    }

    /// Whether the latest read lacks a record that all in-sync replicas had acknowledged before the read began.
    pub(super) fn misses_promise(&self) -> bool {
        let Some(Some(read)) = self.reads.values().last() else { return false };
        let there: BTreeSet<_> = read.iter().map(|(_, value)| value).collect();
        self.due.iter().any(|write| !there.contains(&self.writes[write].value))
    }

    /// Describes records that were acknowledged or read, and are missing in the last read.
    pub(super) fn lost(&self) -> Option<String> {
        let read = self.read(self.last_read?)?;
        let is_there = |value: &str| read.iter().any(|(_, there)| there == value);
        let lost: Vec<_> = self.promises().filter(|(_, write)| !is_there(&write.value)).collect();
        let Some((_, first)) = lost.first() else {
            let mut earlier = self.reads.values().flatten().flatten();
            let (_, gone) = earlier.find(|(_, value)| !is_there(value))?;
            return Some(format!("a consumer has read the record {gone}, and it is gone"));
        };
        let by: Vec<_> = first.by.iter().map(String::as_str).collect();
        let by = match by.split_last() {
            None => String::new(),
            Some((last, [])) => format!(" by {last}"),
            Some((last, others)) => format!(" by {} and {last}", others.join(", ")),
        };
        let value = &first.value;
        Some(match lost.len() {
            1 => format!("the record {value} was acknowledged{by}, and is gone"),
            more => format!(
                "{more} records that were acknowledged are gone; for example {value}, acknowledged{by}"
            ),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_answer_is_told_by_its_field() {
        let read = |json| Answer::try_from(json);
        let written = Answer::Write { write: 1, accepted: true, offset: Some(4) };
        assert_eq!(read(json!({"write": 1, "accepted": true, "offset": 4})), Ok(written));
        let failed = Answer::Write { write: 1, accepted: false, offset: None };
        assert_eq!(read(json!({"write": 1, "accepted": false})), Ok(failed));
        let answers = Answer::Read { read: 2, records: vec![(0, "v".into())] };
        assert_eq!(read(json!({"read": 2, "records": [[0, "v"]]})), Ok(answers));
        for (wrong, why) in [
            (json!({"write": 1}), "`accepted` is missing"),
            (json!({"write": 1, "accepted": "yes"}), "`accepted` is \"yes\""),
            (json!({"read": 2}), "`records` is missing"),
            (json!({"accepted": true}), "names neither a `write` nor a `read`"),
        ] {
            assert!(read(wrong.clone()).unwrap_err().contains(why), "{wrong}");
        }
    }
}
