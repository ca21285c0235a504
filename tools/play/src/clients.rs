//! Requests and answers of clients, as a history for `validate history --model kafka`.

use highwater_base::account::Account;
use highwater_registry::plan::{Ack, Action};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Write};

/// The name of the log that is compared with the model.
const LOG: &str = "log";

/// The driver's answer to a write or a read.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(try_from = "Value")]
pub(super) enum Answer {
    /// `offset` counts from 0; `None` if it is unknown.
    Write { write: u64, accepted: bool, offset: Option<i64> },
    /// `records` is `None` if the read failed.
    Read { read: u64, records: Option<Records> },
}

/// All records that a consumer received, each with its offset.
type Records = Vec<(i64, String)>;

impl TryFrom<Value> for Answer {
    type Error = String;

    /// Names the invalid field in errors, unlike an untagged enum.
    fn try_from(mut answer: Value) -> Result<Self, String> {
        fn take<T: DeserializeOwned>(answer: &mut Value, field: &str) -> Result<T, String> {
            let value = answer.get_mut(field).map_or_default(Value::take);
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
            let failed: Option<String> = take(answer, "failed")?;
            let records = failed.is_none().then(|| take(answer, "records")).transpose()?;
            return Ok(Self::Read { read: take(answer, "read")?, records });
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
    /// The line of the history that has its answer.
    answered: u64,
    /// Whether it began after the end of all faults, and so is not part of the scenario.
    is_closing: bool,
}

/// A read and its outcome.
struct Read {
    /// The lines of the history that have its request and its answer.
    begun: u64,
    answered: Option<u64>,
    records: Option<Records>,
    /// Whether it began after the end of all faults.
    is_closing: bool,
}

/// All clients of one log.
pub(super) struct Clients {
    history: File,
    lines: u64,
    log: String,
    writes: BTreeMap<u64, Written>,
    reads: BTreeMap<u64, Read>,
    /// Whether all faults have ended.
    pub(super) is_closing: bool,
}

impl Clients {
    /// Clients of the log with this number, from 1. All logs share one history.
    pub(super) fn new(history: File, log: u64) -> Self {
        let log = if log == 1 { LOG.into() } else { format!("{LOG}-{log}") };
        let (writes, reads) = (BTreeMap::new(), BTreeMap::new());
        Self { history, lines: 0, log, writes, reads, is_closing: false }
    }

    /// Records the request of a client, if the action is a write or a read.
    pub(super) fn call(&mut self, action: &Action) -> io::Result<()> {
        let is_closing = self.is_closing;
        match action {
            Action::Write { write, value, ack, .. } => {
                let (value, by) = (value.clone(), BTreeSet::new());
                self.tell(&format!("writer {write}"), "invoke", "send", &json!(value))?;
                let written =
                    Written { value, ack: *ack, accepted: None, by, answered: 0, is_closing };
                self.writes.insert(*write, written);
            }
            Action::Read { read, .. } => {
                self.tell(&format!("reader {read}"), "invoke", "poll", &Value::Null)?;
                let begun = self.lines;
                self.reads.insert(*read, Read { begun, answered: None, records: None, is_closing });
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
        let line = self.lines + 1;
        let told = match answer {
            Answer::Write { write, accepted, offset } => {
                let known = self.writes.get_mut(&write).filter(|it| it.accepted.is_none());
                let Some(known) = known else {
                    return Err(format!("write {write} is answered, but is not pending"));
                };
                (known.accepted, known.by, known.answered) = (Some(accepted), isr.clone(), line);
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
                let known = self.reads.get_mut(&read).filter(|it| it.answered.is_none());
                let Some(known) = known else {
                    return Err(format!("read {read} is answered, but is not pending"));
                };
                let (kind, polled) = match &records {
                    Some(records) => ("ok", json!({&self.log: records})),
                    None => ("fail", Value::Null),
                };
                (known.answered, known.records) = (Some(line), records);
                self.tell(&format!("reader {read}"), kind, "poll", &polled)
            }
        };
        told.map_err(|error| format!("the history cannot be written: {error}"))
    }

    fn tell(&mut self, process: &str, kind: &str, f: &str, value: &Value) -> io::Result<()> {
        self.lines += 1;
        let log = &self.log;
        let process = if log == LOG { process.into() } else { format!("{log} {process}") };
        let line = json!({"process": process, "type": kind, "f": f, "key": log, "value": value});
        writeln!(self.history, "{line}")
    }

    /// Whether a read has ended, with records or with a failure.
    pub(super) fn is_answered(&self, read: u64) -> bool {
        self.reads.get(&read).is_some_and(|it| it.answered.is_some())
    }

    /// Whether the last write was accepted; `None` if unknown.
    pub(super) fn last_write(&self) -> Option<bool> {
        self.writes.values().last()?.accepted
    }

    /// Whether the last read has not ended.
    pub(super) fn is_reading(&self) -> bool {
        self.reads.values().last().is_some_and(|it| it.answered.is_none())
    }

    /// The writes that were acknowledged.
    pub(super) fn accepted(&self) -> BTreeSet<u64> {
        let accepted = self.writes.iter().filter(|(_, write)| write.accepted == Some(true));
        accepted.map(|(number, _)| *number).collect()
    }

    /// The numbers of the next write and the next read.
    pub(super) fn next(&self) -> (u64, u64) {
        let after = |last: Option<&u64>| last.copied().unwrap_or_default() + 1;
        (after(self.writes.keys().last()), after(self.reads.keys().last()))
    }

    /// The scenario's writes that were acknowledged in this way.
    fn acknowledged(&self, ack: Ack) -> impl Iterator<Item = &Written> {
        let writes = self.writes.values().filter(|write| !write.is_closing);
        writes.filter(move |write| write.accepted == Some(true) && write.ack == ack)
    }

    /// The last read, if it began after the end of all faults and succeeded: its line in the history, and its values.
    fn final_read(&self) -> Option<(u64, BTreeSet<&str>)> {
        let read = self.reads.values().last().filter(|read| read.is_closing)?;
        Some((read.begun, read.records.as_ref()?.iter().map(|(_, value)| &**value).collect()))
    }

    /// Whether the final read has the last write, and no other record is still to be checked.
    pub(super) fn is_served(&self) -> bool {
        let last =
            self.writes.values().last().filter(|it| it.is_closing && it.accepted == Some(true));
        let has_last = last
            .zip(self.final_read())
            .is_some_and(|(last, (_, there))| there.contains(&*last.value));
        has_last && self.account().not_checked() == 0
    }

    /// What became of the scenario's records that all in-sync replicas acknowledged.
    pub(super) fn account(&self) -> Account {
        let (mut account, read) = (Account::default(), self.final_read());
        for write in self.acknowledged(Ack::All) {
            match &read {
                Some((_, there)) if there.contains(&*write.value) => account.seen += 1,
                Some((begun, _)) if write.answered < *begun => account.lost += 1,
                Some(_) => account.skip("acknowledged after the last read began", 1),
                None => account.skip("no read succeeded at the end", 1),
            }
        }
        account
    }

    /// Number of records that only the leader acknowledged and that are missing in the final read. No guarantee covers
    /// them.
    pub(super) fn lost_by_leader(&self) -> usize {
        let Some((_, there)) = self.final_read() else { return 0 };
        self.acknowledged(Ack::Leader).filter(|write| !there.contains(&*write.value)).count()
    }

    /// Describes records that were acknowledged or read before the final read began, and are missing in it.
    pub(super) fn lost(&self) -> Option<String> {
        let (begun, there) = self.final_read()?;
        let is_lost = |write: &&Written| write.answered < begun && !there.contains(&*write.value);
        // A read that has the last write is up to date, so it must have the earlier closing writes too.
        let is_served = self.is_served();
        let closing = self
            .writes
            .values()
            .filter(|it| is_served && it.is_closing && it.accepted == Some(true));
        let lost: Vec<_> = self.acknowledged(Ack::All).chain(closing).filter(is_lost).collect();
        let Some(first) = lost.first() else {
            let earlier = self.reads.values().filter(|it| it.answered.is_some_and(|at| at < begun));
            let mut earlier = earlier.filter_map(|read| read.records.as_ref()).flatten();
            let (_, gone) = earlier.find(|(_, value)| !there.contains(&**value))?;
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
    fn a_closing_write_is_lost_once_a_later_one_is_read_without_it() {
        let mut clients = Clients::new(tempfile::tempfile().unwrap(), 1);
        clients.is_closing = true;
        let mut write_and_read = |write: u64, offset, records: Records| {
            let value = format!("last-{write}");
            clients.call(&Action::Write { write, value, ack: Ack::All, node: None }).unwrap();
            let accepted = Answer::Write { write, accepted: true, offset: Some(offset) };
            clients.hear(accepted, &BTreeSet::new()).unwrap();
            clients.call(&Action::Read { read: write, node: None }).unwrap();
            let read = Answer::Read { read: write, records: Some(records) };
            clients.hear(read, &BTreeSet::new()).unwrap();
            clients.lost()
        };
        assert_eq!(write_and_read(1, 5, Vec::new()), None, "the read may be behind");
        let lost = write_and_read(2, 0, vec![(0, "last-2".into())]);
        assert_eq!(lost.as_deref(), Some("the record last-1 was acknowledged, and is gone"));
    }

    #[test]
    fn a_wrong_answer_is_told_by_its_field() {
        let read = |json| Answer::try_from(json);
        let written = Answer::Write { write: 1, accepted: true, offset: Some(4) };
        assert_eq!(read(json!({"write": 1, "accepted": true, "offset": 4})), Ok(written));
        let failed = Answer::Write { write: 1, accepted: false, offset: None };
        assert_eq!(read(json!({"write": 1, "accepted": false})), Ok(failed));
        let answers = Answer::Read { read: 2, records: Some(vec![(0, "v".into())]) };
        assert_eq!(read(json!({"read": 2, "records": [[0, "v"]]})), Ok(answers));
        let failed = Answer::Read { read: 2, records: None };
        assert_eq!(read(json!({"read": 2, "failed": "no leader"})), Ok(failed));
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
