//! A simulated correct log is clean, and each anomaly that is injected into it is found.

use crate::brute_force::Outcome;
use crate::checked::file;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_history::{AccountedLogs, Wrong, account_logs};
use serde_json::{Value, json};

#[derive(Clone, Copy, PartialEq, Debug)]
struct Record {
    log: usize,
    offset: u32,
    value: u32,
}

/// A transaction that polls, and then sends.
#[derive(Clone)]
struct Transaction {
    process: usize,
    outcome: Outcome,
    polled: Vec<Record>,
    sent: Vec<Record>,
    has_offsets: bool,
    /// Whether it returns after the next one, if that is of another process.
    is_slow: bool,
}

impl Transaction {
    fn of(process: usize, polled: &[Record], sent: &[Record]) -> Self {
        let (polled, sent) = (polled.to_vec(), sent.to_vec());
        Self { process, outcome: Outcome::Ok, polled, sent, has_offsets: true, is_slow: false }
    }

    /// The lines of its call and its return.
    fn lines(&self) -> [String; 2] {
        let of_log = |log| -> Value {
            let polled = self.polled.iter().filter(|record| record.log == log);
            polled.map(|record| json!([record.offset, record.value])).collect()
        };
        let mut input = vec![json!(["poll"])];
        let mut output = vec![json!(["poll", {"0": of_log(0), "1": of_log(1)}])];
        for Record { log, offset, value } in &self.sent {
            input.push(json!(["send", log, value]));
            output.push(json!(["send", log, [self.has_offsets.then_some(offset), value]]));
        }
        [("invoke", input), (self.outcome.name(), output)].map(|(kind, value)| {
            json!({"process": self.process, "type": kind, "f": "txn", "value": value}).to_string()
                + "\n"
        })
    }
}

fn check(history: &[Transaction]) -> (AccountedLogs, String) {
    let (mut text, mut open) = (String::new(), String::new());
    for (place, transaction) in history.iter().enumerate() {
        let [call, answer] = transaction.lines();
        let next = history.get(place + 1).filter(|next| next.process != transaction.process);
        if transaction.is_slow && next.is_some() && open.is_empty() {
            (text, open) = (text + &call, answer);
        } else {
            text = text + &call + &answer + &std::mem::take(&mut open);
        }
    }
    let logs = account_logs(file(&text).path()).unwrap().unwrap();
    let case = text + &logs.to_text();
    (logs, case)
}

/// Random transactions of three clients on two logs, a last send to each log, and a poll of all records.
fn simulated(dice: &mut Dice) -> Vec<Transaction> {
    let (mut history, mut committed) = (Vec::new(), Vec::new());
    let (mut positions, mut value) = ([0; 3], 0);
    // Markers and aborted records leave gaps between offsets.
    let mut record = |log: u32| {
        value += 1;
        Record { log: log as usize, offset: value, value: 100 + value }
    };
    for _ in 0..dice.within(&(5..=25)) {
        let (process, outcome) = (dice.below(3) as usize, Outcome::drawn(dice));
        let end = committed.len().min(positions[process] + dice.below(4) as usize);
        let sent: Vec<_> = (0..dice.below(4)).map(|_| record(dice.below(2))).collect();
        let (has_offsets, is_slow) = (dice.chance(3, 4), dice.chance(1, 3));
        let plain = Transaction::of(process, &committed[positions[process]..end], &sent);
        history.push(Transaction { outcome, has_offsets, is_slow, ..plain });
        if outcome.takes_effect(dice) {
            positions[process] = end;
            committed.extend(sent);
        }
    }
    let last = [record(0), record(1)];
    committed.extend(last);
    history.extend([Transaction::of(3, &[], &last), Transaction::of(4, &committed, &[])]);
    history
}

#[derive(Clone, Copy, Debug)]
enum Anomaly {
    Lost,
    LostTail,
    Torn,
    Duplicated,
    Replaced,
    NeverSent,
    PolledEarly,
    PolledUncommitted,
    PollCycle,
    Aborted,
    PollReordered,
    SendsReordered,
    Skipped,
    WentBack,
}

/// Each anomaly with its finding; `None` if the history cannot prove it, and is undecided.
const ANOMALIES: [(Anomaly, Option<Wrong>); 14] = [
    (Anomaly::Lost, Some(Wrong::Lost)),
    (Anomaly::LostTail, None),
    (Anomaly::Torn, Some(Wrong::Lost)),
    (Anomaly::Duplicated, Some(Wrong::Duplicated)),
    (Anomaly::Replaced, Some(Wrong::Replaced)),
    (Anomaly::NeverSent, Some(Wrong::Phantom)),
    (Anomaly::PolledEarly, Some(Wrong::Phantom)),
    (Anomaly::PolledUncommitted, Some(Wrong::Phantom)),
    (Anomaly::PollCycle, Some(Wrong::Phantom)),
    (Anomaly::Aborted, Some(Wrong::Refused)),
    (Anomaly::PollReordered, Some(Wrong::Reordered)),
    (Anomaly::SendsReordered, Some(Wrong::Reordered)),
    (Anomaly::Skipped, Some(Wrong::Skipped)),
    (Anomaly::WentBack, Some(Wrong::WentBack)),
];

/// Injects an anomaly at a random acknowledged record. `None` if the record does not suit it.
fn inject(anomaly: Anomaly, history: &mut Vec<Transaction>, dice: &mut Dice) -> Option<()> {
    let (end, all) = (history.len() - 1, history.last()?.polled.clone());
    let record = dice.pick(&all);
    let place = history.iter().position(|it| it.sent.contains(&record))?;
    let sender = Some(history[place].clone()).filter(|it| it.outcome == Outcome::Ok)?;
    let later: Vec<_> = all
        .iter()
        .copied()
        .filter(|it| it.log == record.log && it.offset > record.offset)
        .collect();
    let next = *later.first()?;
    let mut hide = |is_gone: &dyn Fn(&Record) -> bool| {
        for it in history.iter_mut() {
            it.polled.retain(|record| !is_gone(record));
        }
    };
    let polls = |records: &[Record]| Transaction::of(5, records, &[]);
    match anomaly {
        Anomaly::Lost if sender.has_offsets => hide(&|it| *it == record),
        Anomaly::LostTail => hide(&|it| it.log == record.log && it.offset >= record.offset),
        Anomaly::Torn if sender.has_offsets && sender.sent.len() > 1 => {
            hide(&|it| *it == record);
            history[place].outcome = Outcome::Info;
        }
        Anomaly::Duplicated => history[end].polled.push(Record { offset: 999, ..record }),
        Anomaly::Replaced => {
            history.push(Transaction::of(5, &[], &[Record { value: 0, ..record }]));
        }
        Anomaly::NeverSent => history[end].polled.push(Record { offset: 999, value: 0, ..record }),
        Anomaly::PolledEarly => {
            history.insert(dice.below(place as u32 + 1) as usize, polls(&[record]));
        }
        Anomaly::PolledUncommitted => history[place].polled.push(record),
        Anomaly::PollCycle => {
            let [one, other] = [0, 1].map(|log| [Record { log, offset: 999, value: 0 }]);
            history.insert(place, Transaction::of(5, &one, &other));
            history
                .insert(place, Transaction { is_slow: true, ..Transaction::of(6, &other, &one) });
        }
        Anomaly::Aborted => history[place].outcome = Outcome::Fail,
        Anomaly::PollReordered => history.push(polls(&[next, record])),
        Anomaly::SendsReordered => {
            let is_own =
                |it: &&mut Transaction| it.process == sender.process && it.outcome == Outcome::Ok;
            let own = history[place..].iter_mut().filter(is_own).flat_map(|it| &mut it.sent);
            let mut own = own.filter(|it| it.log == record.log);
            std::mem::swap(own.next()?, own.next()?);
        }
        Anomaly::Skipped if dice.chance(1, 2) => history.push(polls(&[record, *later.get(1)?])),
        Anomaly::Skipped => history.extend([polls(&[record]), polls(&[*later.get(1)?])]),
        Anomaly::WentBack => history.extend([polls(&[next]), polls(&[dice.pick(&[record, next])])]),
        Anomaly::Lost | Anomaly::Torn => return None,
    }
    Some(())
}

#[test]
fn logs_are_never_clean_with_an_anomaly_and_clean_without() {
    let mut injected = [0; ANOMALIES.len()];
    let seeds = seeds(sized(80, 300));
    for seed in seeds.clone() {
        let dice = &mut Dice::new(seed, 0);
        let correct = simulated(dice);
        let (logs, case) = check(&correct);
        let acknowledged = correct.iter().filter(|it| it.outcome == Outcome::Ok);
        let acknowledged: usize = acknowledged.map(|it| it.sent.len()).sum();
        assert_eq!(
            (logs.verdict(), logs.account.seen),
            ("clean", acknowledged),
            "seed {seed}\n{case}"
        );
        for ((anomaly, expected), injected) in ANOMALIES.into_iter().zip(&mut injected) {
            let mut history = correct.clone();
            let Some(()) = inject(anomaly, &mut history, dice) else { continue };
            *injected += 1;
            let (logs, case) = check(&history);
            let is_found = match expected {
                Some(expected) => logs.logs.wrong.iter().any(|wrong| wrong.what == expected),
                None => matches!(logs.verdict(), "undecided" | "nothing tested"),
            };
            assert!(is_found, "{anomaly:?}, seed {seed}\n{case}");
            if expected == Some(Wrong::Lost) {
                assert_eq!(logs.account.lost, 1, "{anomaly:?}, seed {seed}\n{case}");
            }
        }
    }
    assert!(injected.iter().all(|times| *times >= seeds.clone().count() / 10), "{injected:?}");
}
