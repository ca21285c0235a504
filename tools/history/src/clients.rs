//! Applies the operations of producers and consumers to the logs.

use crate::consumers::{Consumer, Position, identity};
use crate::error::Problem;
use crate::log::{Log, Offset};
use crate::log_report::{AccountedLogs, Logs};
use crate::operation::{Ended, Operation};
use crate::producers::{Outcome, Sender, on_cycle};
use crate::values::{entries, json_key, name, of_key, shown, text};
use highwater_base::account::Account;
use highwater_base::sort;
use serde_json::Value;
use std::collections::HashMap;

/// The logs and clients at the current position in the history.
#[derive(Default)]
pub(super) struct Clients {
    logs: HashMap<String, Log>,
    consumers: HashMap<String, Consumer>,
    producers: HashMap<String, u32>,
    senders: Vec<Sender>,
}

/// The sends and polls of a call or a return.
#[derive(Default)]
struct Steps<'v> {
    /// The log and the value of each send.
    sends: Vec<(&'v Value, &'v Value)>,
    polls: Vec<&'v Value>,
}

impl<'v> Steps<'v> {
    fn of(operation: &'v Operation, value: &'v Value) -> Result<Self, String> {
        let mut steps = Self::default();
        match (operation.f.as_str(), value) {
            ("send", _) if !operation.key.is_null() => steps.sends.push((&operation.key, value)),
            (_, Value::Array(all)) => {
                for step in all {
                    match step.as_array().map_or_default(Vec::as_slice) {
                        [kind, log, value] if name(kind) == Some("send") => {
                            steps.sends.push((log, value));
                        }
                        [kind, polled] if name(kind) == Some("poll") => steps.polls.push(polled),
                        [kind] if name(kind) == Some("poll") => {}
                        _ => return Err(format!("{} is neither a send nor a poll", shown(step))),
                    }
                }
            }
            ("poll", _) => steps.polls.push(value),
            (f, _) => {
                let expected = "expected steps such as [[:send :x 1] [:poll]]";
                return Err(format!("{f} has the value {}: {expected}", shown(value)));
            }
        }
        Ok(steps)
    }
}

impl Clients {
    /// Applies an operation.
    pub(super) fn take(&mut self, ended: &Ended) -> Result<(), Problem> {
        let Ended { operation, partial, .. } = ended;
        let Operation { f, input, output, lines: (called, returned), .. } = operation;
        let problem = |line: usize| move |reason: String| (line, reason);
        match f.as_str() {
            "assign" | "subscribe" if !operation.is_refused => {
                let consumer = self.consumers.entry(operation.process.clone()).or_default();
                consumer.listen(f == "subscribe", input);
                return Ok(());
            }
            "assign" | "subscribe" | "crash" | "debug-topic-partitions" => return Ok(()),
            "send" | "poll" | "txn" => {}
            other => return Err((*called, format!("a log has no operation {other:?}"))),
        }
        let asked = match Steps::of(operation, input) {
            // The argument of a poll may name its logs.
            Err(_) if f == "poll" => Steps::default(),
            asked => asked.map_err(problem(*called))?,
        };
        // In place of results, a `fail` or `info` may have an error.
        let is_by_log = |it: &Value| entries(it).is_some_and(|it| it.values().any(Value::is_array));
        let has_results = partial.is_array() || f == "poll" && is_by_log(partial);
        let answered = match output {
            Some(output) => Steps::of(operation, output).map_err(problem(*returned))?,
            None if has_results => Steps::of(operation, partial).map_err(problem(*returned))?,
            None => Steps::default(),
        };
        let sender = self.send(operation, &asked, &answered).map_err(problem(*returned))?;
        self.poll(ended, &answered.polls, sender).map_err(problem(*returned))
    }

    /// Handles the sends of an operation. Returns its index among the senders, if it has any.
    fn send(
        &mut self,
        operation: &Operation,
        asked: &Steps<'_>,
        answered: &Steps<'_>,
    ) -> Result<Option<u32>, String> {
        let Operation { process, called, lines, .. } = operation;
        let outcome = match operation.output {
            _ if operation.is_refused => Outcome::Refused,
            Some(_) => Outcome::Acknowledged,
            None => Outcome::Unknown,
        };
        let (asked, answered) = (&asked.sends, &answered.sends);
        if answered.len() > asked.len()
            || answered.len() < asked.len() && outcome == Outcome::Acknowledged
            || asked.iter().zip(answered).any(|(one, other)| one.0 != other.0)
        {
            let call = lines.0;
            return Err(format!(
                "these are not the sends of the call in line {call}; expected one result for each"
            ));
        }
        if asked.is_empty() {
            return Ok(None);
        }
        let next = self.producers.len() as u32;
        let process = *self.producers.entry(process.clone()).or_insert(next);
        let sender = self.senders.len() as u32;
        self.senders.push(Sender { process, outcome, called: *called, lines: *lines });
        for (place, (log, value)) in asked.iter().enumerate() {
            let result = answered.get(place).map_or(*value, |(_, result)| result);
            let (offset, stored) = match result.as_array().map(Vec::as_slice) {
                // Without a known offset, only the value is returned.
                _ if result == *value || result.is_null() => (Offset::Unknown, *value),
                Some([Value::Null, stored]) => (Offset::Unknown, stored),
                _ if outcome == Outcome::Refused => (Offset::Unknown, *value),
                _ => match offset_and_value(result)? {
                    // Kafka's producers return -1 if they wait for no acknowledgement.
                    (..0, stored) => (Offset::Unacknowledged, stored),
                    (offset, stored) => (Offset::At(offset), stored),
                },
            };
            let log = self.logs.entry(identity(log)).or_default();
            log.send(value, stored, offset, sender, outcome == Outcome::Refused);
        }
        Ok(Some(sender))
    }

    /// Handles the polls of an operation. Their values were seen even if the operation failed.
    fn poll(
        &mut self,
        Ended { operation, may_rebalance, .. }: &Ended,
        polls: &[&Value],
        sender: Option<u32>,
    ) -> Result<(), String> {
        let line = operation.lines.1;
        let mut reached: HashMap<&str, Position> = HashMap::new();
        for polled in polls.iter().filter(|polled| !polled.is_null()) {
            let consumer = self.consumers.entry(operation.process.clone()).or_default();
            let polled = entries(polled).ok_or("a poll must return values by log")?;
            for (key, values) in polled {
                let name = json_key(key);
                let values =
                    values.as_array().ok_or("a poll must return a list of values for each log")?;
                let log = self.logs.entry(name.to_owned()).or_default();
                let mut last = None;
                for value in values {
                    let (offset, value) = offset_and_value(value)?;
                    let before = last.or_else(|| match reached.get(name) {
                        Some(_) if consumer.is_in_group && *may_rebalance => None,
                        Some(position) => Some(*position),
                        None => consumer.position(name, offset),
                    });
                    if let Some(before) = before {
                        log.go_on(before, (offset, line), last.is_some());
                    }
                    log.poll(offset, value, operation, sender);
                    last = Some((offset, line));
                }
                reached.extend(last.map(|position| (name, position)));
            }
        }
        let Some(consumer) = self.consumers.get_mut(&operation.process) else { return Ok(()) };
        for (log, position) in reached {
            if operation.output.is_some() {
                consumer.advance(log, position);
            } else if !(operation.is_refused && operation.f == "txn") {
                // Only an aborted transaction must rewind.
                consumer.advance_tentatively(log, position);
            }
        }
        Ok(())
    }

    pub(super) fn judge(self) -> AccountedLogs {
        let Self { logs, mut senders, .. } = self;
        let mut logs: Vec<_> = logs.into_iter().collect();
        sort::by(&mut logs, |one, other| one.0.cmp(&other.0));
        let mut dependencies = Vec::new();
        for ((_, log), number) in logs.iter_mut().zip(0..) {
            log.prove_commits(&mut senders);
            dependencies.extend(log.dependencies(number));
        }
        let cycle = on_cycle(dependencies, senders.len());
        let (mut report, mut account) = (Logs::default(), Account::default());
        for ((name, mut log), number) in logs.into_iter().zip(0..) {
            let name = text(&of_key(&name)).into_owned();
            log.acknowledge(&name, &senders, &mut account);
            report.polled += log.polled();
            report.wrong.extend(log.judge(&name, &senders, cycle.filter(|it| it.log == number)));
        }
        report.acknowledged = account.acknowledged();
        sort::by(&mut report.wrong, |one, other| {
            (&one.log, one.offset, one.what).cmp(&(&other.log, other.offset, other.what))
        });
        AccountedLogs { logs: report, account }
    }
}

fn offset_and_value(at: &Value) -> Result<(i64, &Value), String> {
    if let Some([offset, value]) = at.as_array().map(Vec::as_slice)
        && let Some(offset) = offset.as_i64()
    {
        return Ok((offset, value));
    }
    Err(format!("{} is not an [offset, value] pair whose offset is a whole number", shown(at)))
}
