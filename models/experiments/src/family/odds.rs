//! Frequencies of outcomes in many generated runs.

use crate::family::generate::{Ask, LEVELS, Trouble, draw};
use crate::family::observations::{Contender, Seen};
use crate::family::protocol::Setup;
use highwater_base::dice::Dice;
use highwater_ticks::read_level;
use rayon::prelude::*;
use serde_json::{Value, json};

/// Number of requests in a run.
const ASKS: usize = 30;

/// Observations of clients in many runs.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Odds {
    /// The observations in each run, with its number.
    pub seen: Vec<(u64, Seen)>,
    /// Recovery times in ticks, in ascending order, without runs that did not recover in time.
    pub back_ticks: Vec<u64>,
}

/// The configuration and the requests of run number `index`, the same for every protocol.
pub fn run_of(seed: u64, index: u64, troubles: &[Trouble]) -> (Setup, Vec<Ask>) {
    let mut dice = Dice::new(seed, index);
    let delay_ticks = u64::from(dice.within(&(1..=2)));
    let setup = Setup { delay_ticks, seed: index, ..Setup::default() };
    let asks = draw(&mut dice, troubles, 1 + setup.followers, ASKS);
    (setup, asks)
}

impl Odds {
    /// Observes this many runs on the current rayon pool, while `go_on`.
    pub(crate) fn of(
        contender: Contender,
        troubles: &[Trouble],
        seed: u64,
        runs: u64,
        go_on: &(dyn Fn() -> bool + Sync),
    ) -> Self {
        let watched = (0..runs).into_par_iter().take_any_while(|_| go_on()).map(|index| {
            let (setup, asks) = run_of(seed, index, troubles);
            (index, contender.watch(&setup, &asks))
        });
        let mut seen: Vec<_> = watched.collect();
        seen.sort_by_key(|&(index, _)| index);
        let mut back_ticks: Vec<_> = seen.iter().filter_map(|(_, seen)| seen.back_ticks).collect();
        back_ticks.sort_unstable();
        Self { seen, back_ticks }
    }

    /// Number of runs.
    pub(crate) fn runs(&self) -> u64 {
        self.seen.len() as u64
    }

    /// Number of runs in which `predicate` holds, and the first of them.
    pub(crate) fn count(&self, predicate: impl Fn(&Seen) -> bool) -> (u64, Option<u64>) {
        let mut runs = self.seen.iter().filter(|(_, seen)| predicate(seen));
        let first = runs.next().map(|&(index, _)| index);
        (u64::from(first.is_some()) + runs.count() as u64, first)
    }

    /// Number of served reads of a level, and of stale ones among them.
    pub(crate) fn reads(&self, level: usize) -> (u64, u64) {
        let reads = self.seen.iter().map(|(_, seen)| seen.reads[level]);
        reads.fold((0, 0), |all, one| (all.0 + one.0, all.1 + one.1))
    }

    /// Number of runs that did not recover in time.
    pub(crate) fn never_back(&self) -> u64 {
        self.count(|seen| seen.back_ticks.is_none()).0
    }

    /// The ticks within which this percentage of runs recovered; `None` if fewer did.
    pub(crate) fn back_within(&self, percent: u64) -> Option<u64> {
        let place = (self.runs() * percent).div_ceil(100).max(1) - 1;
        self.back_ticks.get(place as usize).copied()
    }

    /// As JSON.
    pub(crate) fn to_json(&self) -> Value {
        let reads = LEVELS.iter().enumerate().map(|(place, level)| {
            let (served, stale) = self.reads(place);
            (read_level(*level).to_owned(), json!({"served": served, "stale": stale}))
        });
        json!({
            "runs": self.runs(),
            "runs_with_an_accepted_write": self.count(|seen| seen.accepted).0,
            "runs_that_lost_an_accepted_write": self.count(|seen| seen.lost).0,
            "reads": reads.collect::<serde_json::Map<_, _>>(),
            "runs_with_a_read_of_what_nobody_wrote": self.count(|seen| seen.invented).0,
            "ticks_until_service_is_back": {
                "median": self.back_within(50),
                "of_9_in_10": self.back_within(90),
                "longest": self.back_ticks.last(),
                "never_in_time": self.never_back(),
            },
        })
    }
}
