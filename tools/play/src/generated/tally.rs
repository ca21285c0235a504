//! Statistics of generated runs, and situations that never occurred.

use crate::generated::player::RunResult;
use crate::judge::is_harmless;
use crate::report::{Course, Played, Verdict};
use highwater_base::account::Account;
use highwater_base::text::{counted, printable};
use highwater_registry::plan::Action;
use serde::{Serialize, Serializer};
use std::collections::BTreeMap;

/// An important situation, and the test for it.
type Situation = (&'static str, fn(&Played) -> bool);

/// Situations in which a system should be tested.
const SITUATIONS: [Situation; 5] = [
    ("another leader", |played| leaders(played).windows(2).any(|two| two[0] != two[1])),
    ("no leader", |played| {
        played.stages.iter().any(|stage| stage.seen.leader.as_ref().is_some_and(Option::is_none))
    }),
    ("one node in sync", |played| has_in_sync(played, 1)),
    ("nobody in sync", |played| has_in_sync(played, 0)),
    ("a write without an acknowledgement", |played| {
        let writes = played.stages.iter().flat_map(|stage| &stage.actions);
        let writes = writes.filter(|action| matches!(action, Action::Write { .. })).count();
        acknowledged(played) < writes
    }),
];

/// The observed leaders, in order, without repetitions.
fn leaders(played: &Played) -> Vec<&str> {
    let seen = played.stages.iter().filter_map(|stage| stage.seen.leader.as_ref()?.as_deref());
    seen.collect()
}

fn has_in_sync(played: &Played, number: usize) -> bool {
    played.stages.iter().any(|stage| stage.seen.isr.as_ref().is_some_and(|it| it.len() == number))
}

fn acknowledged(played: &Played) -> usize {
    played.stages.last().map_or(0, |stage| stage.seen.accepted.len())
}

/// A difference between the system and the model.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Difference {
    /// The first occurrence, in words.
    pub words: String,
    /// Number of runs with this kind of difference.
    pub runs: u64,
    /// The first of these runs.
    pub first_run: u64,
}

/// Statistics of all runs.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct Tally {
    /// Number of runs.
    pub runs: u64,
    /// Number of checked histories: one for each log of each conclusive run.
    pub judged: u64,
    /// Number of acknowledged writes.
    pub acknowledged: u64,
    /// Number of executions of each step, by name.
    pub steps: BTreeMap<String, u64>,
    /// Situations that never occurred.
    pub never: Vec<String>,
    /// Differences between the system and the model, by kind.
    pub differences: Vec<Difference>,
    /// Problems of the system after the end of all faults, and failures of the driver, with the number of runs.
    pub stuck: BTreeMap<String, u64>,
    #[serde(serialize_with = "as_json")]
    records: Account,
    #[serde(skip)]
    been: [bool; SITUATIONS.len()],
    #[serde(skip)]
    kinds: BTreeMap<String, usize>,
}

impl Tally {
    /// Adds a run. Returns the number, from 1, of a new kind of difference.
    pub(super) fn count(&mut self, done: &RunResult) -> Option<usize> {
        let RunResult { played, logs, acknowledged, account } = done;
        self.records.add(account);
        self.runs += 1;
        self.acknowledged += *acknowledged as u64;
        for action in played.stages.iter().flat_map(|stage| &stage.actions) {
            *self.steps.entry(action.name()).or_default() += 1;
        }
        for (been, (_, is_so)) in self.been.iter_mut().zip(SITUATIONS) {
            *been |= is_so(played);
        }
        let never = SITUATIONS.iter().zip(self.been).filter(|(_, been)| !been);
        self.never = never.map(|((name, _), _)| (*name).to_owned()).collect();
        match played.verdict {
            Verdict::Violated | Verdict::Protected => self.judged += *logs as u64,
            // The system works, but the run had no record to lose.
            Verdict::Undecided if played.is_served && account.seen == 0 => {}
            Verdict::Undecided => *self.stuck.entry(played.reason.clone()).or_default() += 1,
        }
        self.count_difference(played)
    }

    /// Adds a run in which the driver failed.
    pub(super) fn count_failure(&mut self, why: String) {
        self.runs += 1;
        *self.stuck.entry(why).or_default() += 1;
    }

    fn count_difference(&mut self, played: &Played) -> Option<usize> {
        // Another valid outcome (`NotForced`) does not count as a difference.
        if !matches!(played.way, Course::Differs(_) | Course::Refused(_)) {
            return None;
        }
        let stage = played.stages.iter().find(|stage| stage.differs.is_some())?;
        let differs = stage.differs.as_deref()?;
        // Differences that vary only in numbers, such as node names, are of one kind.
        let kind = differs.replace(|letter: char| letter.is_ascii_digit(), "_");
        let number = self.differences.len();
        let known = *self.kinds.entry(kind).or_insert(number);
        if let Some(difference) = self.differences.get_mut(known) {
            difference.runs += 1;
            return None;
        }
        let words = format!("{differs}, after: {}", stage.words);
        self.differences.push(Difference { words, runs: 1, first_run: self.runs });
        Some(number + 1)
    }

    /// One line for progress.
    pub(super) fn in_short(&self) -> String {
        let faults = self.steps.iter().filter(|(name, _)| !is_harmless(name));
        let faults: Vec<_> = faults.map(|(name, times)| format!("{name} {times}")).collect();
        format!(
            "{}, {} acknowledged, {}",
            counted(self.runs, "run"),
            counted(self.acknowledged, "write"),
            if faults.is_empty() { "no faults".into() } else { faults.join(", ") }
        )
    }

    /// As text.
    pub fn to_text(&self) -> String {
        let mut text = format!("{}\n", self.in_short());
        text.push_str(&format!("histories of clients checked: {}\n", self.judged));
        if self.records != Account::default() {
            text.push_str(&format!("{}\n", self.records.to_text()));
        }
        if !self.never.is_empty() {
            text.push_str(&format!("never reached: {}\n", self.never.join(", ")));
        }
        for (number, Difference { words, runs, first_run }) in (1..).zip(&self.differences) {
            let (runs, words) = (counted(*runs, "run"), printable(words));
            text.push_str(&format!(
                "differs from the model in {runs}, first in run {first_run}: {words} (differs-{number}.json)\n"
            ));
        }
        for (why, runs) in &self.stuck {
            text.push_str(&format!(
                "no verdict in {}: {}\n",
                counted(*runs, "run"),
                printable(why)
            ));
        }
        text
    }
}

fn as_json<S: Serializer>(account: &Account, serializer: S) -> Result<S::Ok, S::Error> {
    account.to_json().serialize(serializer)
}
