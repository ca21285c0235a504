//! The logs of a system. All are affected by the same faults, so each fault is tested many times.
//!
//! The first log is compared with the model. For the other logs, only the history is checked. These logs have different
//! leaders, and clients write to them before and after each fault without waiting.

use crate::clients::{Answer, Clients};
use highwater_base::account::Account;
use highwater_registry::plan::{Ack, Action};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::Path;

/// Range of numbers per log, so that numbers of writes and reads identify the log.
const SPAN: u64 = 1_000_000;

/// The clients of each log; there is at least one.
pub(super) struct Logs(Vec<Clients>);

impl Logs {
    /// Creates `number` logs with one history.
    pub(super) fn new(history: &Path, number: u64) -> io::Result<Self> {
        let history = File::create(history)?;
        let logs = (1..=number.max(1)).map(|log| Ok(Clients::new(history.try_clone()?, log)));
        logs.collect::<io::Result<_>>().map(Self)
    }

    /// The log that is compared with the model.
    pub(super) fn first(&self) -> &Clients {
        &self.0[0]
    }

    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = &Clients> {
        self.0.iter()
    }

    /// Records a step of the scenario.
    pub(super) fn call(&mut self, action: &Action) -> io::Result<()> {
        self.0[0].call(action)
    }

    /// The steps on the other logs during `action`: a read of each if `action` is a read, otherwise a write to each.
    pub(super) fn background(&mut self, action: &Action) -> io::Result<Vec<Value>> {
        self.each(1, |clients| {
            Some(match action {
                Action::Read { .. } => next_read(clients),
                Action::Write { ack, .. } => next_write(clients, "background", *ack),
                _ => next_write(clients, "background", Ack::All),
            })
        })
    }

    /// A write to each log that has not yet shown that it works after the end of all faults.
    pub(super) fn closing_writes(&mut self) -> io::Result<Vec<Value>> {
        self.each(0, |clients| {
            clients.is_closing = true;
            (!clients.is_served()).then(|| next_write(clients, "written-last", Ack::All))
        })
    }

    /// A read of each such log that has accepted its write, or of `all` of them.
    pub(super) fn closing_reads(&mut self, all: bool) -> io::Result<Vec<Value>> {
        self.each(0, |clients| {
            let is_meant = !clients.is_served() && (all || clients.last_write() == Some(true));
            is_meant.then(|| next_read(clients))
        })
    }

    /// Records an action on each log after the first `skipped`, and returns the steps in the driver's form.
    fn each(
        &mut self,
        skipped: usize,
        action: impl Fn(&mut Clients) -> Option<Action>,
    ) -> io::Result<Vec<Value>> {
        let mut steps = Vec::new();
        for (clients, log) in self.0.iter_mut().zip(0_u64..).skip(skipped) {
            let Some(action) = action(clients) else { continue };
            clients.call(&action)?;
            let mut step = action.to_json();
            for field in ["write", "read"] {
                if let Some(number) = step[field].as_u64() {
                    step[field] = (log * SPAN + number).into();
                }
            }
            if log > 0 {
                step["log"] = (log + 1).into();
            }
            steps.push(step);
        }
        Ok(steps)
    }

    /// Passes an answer to the clients of its log. `isr` is that of the first log.
    pub(super) fn hear(
        &mut self,
        mut answer: Answer,
        isr: &BTreeSet<String>,
    ) -> Result<(), String> {
        let (Answer::Write { write: number, .. } | Answer::Read { read: number, .. }) = &mut answer;
        let log = *number / SPAN;
        *number %= SPAN;
        let clients = self.0.get_mut(log as usize);
        let clients = clients.ok_or_else(|| format!("there is no log {}", log + 1))?;
        if log == 0 { clients.hear(answer, isr) } else { clients.hear(answer, &BTreeSet::new()) }
    }

    /// Describes a loss in one of the logs.
    pub(super) fn lost(&self) -> Option<String> {
        let in_other = |(clients, log): (&Clients, u64)| {
            Some(format!("in log {log} of {}, {}", self.0.len(), clients.lost()?))
        };
        self.first().lost().or_else(|| self.iter().zip(1..).skip(1).find_map(in_other))
    }

    /// What became of the records that all in-sync replicas acknowledged.
    pub(super) fn account(&self) -> Account {
        let mut account = Account::default();
        for clients in self.iter() {
            account.add(&clients.account());
        }
        account
    }
}

/// A write with a value that no step of a scenario has.
fn next_write(clients: &Clients, purpose: &str, ack: Ack) -> Action {
    let write = clients.next().0;
    Action::Write { write, value: format!("{purpose}-{write}"), ack, node: None }
}

fn next_read(clients: &Clients) -> Action {
    Action::Read { read: clients.next().1, node: None }
}
