//! Further logs of a system. All are affected by the same faults, so each fault is tested many times.
//!
//! The first log is compared with the model. For the other logs, only the history is checked. These logs have different
//! leaders, and clients write to them before and after each fault without waiting.

use crate::plan::{Ack, Action};
use crate::play::clients::{Answer, Clients};
use serde_json::{Value, json};
use std::io;

/// Range of numbers per log, so that numbers of writes and reads identify the log.
const SPAN: u64 = 1_000_000;

/// All logs except the first.
#[derive(Default)]
pub(super) struct Logs(Vec<Clients>);

impl Logs {
    /// Creates `number` further logs, which share the first log's history.
    pub(super) fn beside(first: &Clients, number: u64) -> io::Result<Self> {
        let logs = (0..number).map(|log| first.beside(&format!("log-{}", log + 2)));
        logs.collect::<io::Result<_>>().map(Self)
    }

    /// The clients' steps on these logs during `action`: a read of each log if `action` is a read, otherwise a write to
    /// each log.
    pub(super) fn steps(&mut self, action: &Action) -> io::Result<Vec<Value>> {
        let ack = match action {
            Action::Read { .. } => return self.reads(),
            Action::Write { ack, .. } => *ack,
            _ => Ack::All,
        };
        self.writes(ack, |_| true)
    }

    pub(super) fn writes(
        &mut self,
        ack: Ack,
        is_meant: impl Fn(&Clients) -> bool,
    ) -> io::Result<Vec<Value>> {
        self.each(is_meant, |clients| {
            let write = clients.next().0;
            Action::Write { write, value: format!("background-{write}"), ack, node: None }
        })
    }

    pub(super) fn reads(&mut self) -> io::Result<Vec<Value>> {
        self.each(|_| true, |clients| Action::Read { read: clients.next().1, node: None })
    }

    /// A step for each affected log, in the driver's form.
    fn each(
        &mut self,
        is_meant: impl Fn(&Clients) -> bool,
        action: impl Fn(&mut Clients) -> Action,
    ) -> io::Result<Vec<Value>> {
        let logs = self.0.iter_mut().zip(1_u64..).filter(|(clients, _)| is_meant(clients));
        let steps = logs.map(|(clients, log)| {
            let action = action(clients);
            clients.call(&action)?;
            let mut step = action.to_json();
            for field in ["write", "read"] {
                if let Some(number) = step[field].as_u64() {
                    step[field] = (log * SPAN + number).into();
                }
            }
            step["log"] = (log + 1).into();
            Ok(json!({"do": "step", "step": step}))
        });
        steps.collect()
    }

    /// Passes an answer to the clients of its log. An answer for the first log is returned instead.
    pub(super) fn hear(&mut self, answer: Answer) -> Result<Option<Answer>, String> {
        let (log, answer) = match answer {
            Answer::Write { write, accepted, offset } => {
                (write / SPAN, Answer::Write { write: write % SPAN, accepted, offset })
            }
            Answer::Read { read, records } => {
                (read / SPAN, Answer::Read { read: read % SPAN, records })
            }
        };
        let Some(place) = log.checked_sub(1) else { return Ok(Some(answer)) };
        let clients = self.0.get_mut(place as usize);
        let clients = clients.ok_or_else(|| format!("there is no log {}", log + 1))?;
        clients.hear(answer, &std::collections::BTreeSet::new()).map(|()| None)
    }

    /// Whether the last write to each log was answered.
    pub(super) fn have_answered(&self) -> bool {
        self.0.iter().all(|clients| clients.last_write().is_some())
    }

    /// Whether the last write to each log was accepted.
    pub(super) fn have_accepted(&self) -> bool {
        self.0.iter().all(|clients| clients.last_write() == Some(true))
    }

    /// Whether the last read of each log was answered.
    pub(super) fn are_read(&self) -> bool {
        self.0.iter().all(Clients::is_read)
    }

    /// Another write to each log that refused its last one.
    pub(super) fn writes_again(&mut self) -> io::Result<Vec<Value>> {
        self.writes(Ack::All, |clients| clients.last_write() == Some(false))
    }

    /// Describes a loss in one of the logs.
    pub(super) fn lost(&self) -> Option<String> {
        self.0.iter().zip(2..).find_map(|(clients, log)| {
            Some(format!("in log {log} of {}, {}", self.0.len() + 1, clients.lost()?))
        })
    }

    /// Number of logs.
    pub(super) const fn len(&self) -> usize {
        self.0.len()
    }

    /// Number of acknowledged writes.
    pub(super) fn accepted(&self) -> usize {
        self.0.iter().map(|clients| clients.accepted().len()).sum()
    }
}
