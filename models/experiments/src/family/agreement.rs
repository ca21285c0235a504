//! Requirements on all protocols: without faults, reads at the leader return the same values in all protocols; with
//! faults, no read returns a value that was never written.

use crate::family::generate::{Ask, LEVELS, Trouble};
use crate::family::observations::Contender;
use crate::family::odds::run_of;
use highwater_invariants::ReadLevel;
use rayon::prelude::*;

/// The first generated run in which one of these requirements is violated, with an explanation.
pub fn first_disagreement(
    contenders: &[Contender],
    seed: u64,
    runs: u64,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Option<String> {
    let disagree = |index: u64| {
        let words = if go_on() { disagreement(contenders, seed, index) } else { None };
        words.map(|words| format!("in run {index} of seed {seed}, {words}"))
    };
    (0..runs).into_par_iter().find_map_first(disagree)
}

fn disagreement(contenders: &[Contender], seed: u64, index: u64) -> Option<String> {
    let (setup, asks) = run_of(seed, index, &Trouble::ALL);
    let inventing = contenders.iter().find(|one| one.watch(&setup, &asks).invented);
    if let Some(one) = inventing {
        return Some(format!("{} returned a value that nobody wrote", one.name()));
    }
    let (setup, asks) = run_of(seed, index, &[]);
    let mut answers =
        contenders.iter().map(|one| (one, at_leader(&asks, &one.watch(&setup, &asks).answers)));
    let (first, expected) = answers.next()?;
    let (other, _) = answers.find(|(_, answers)| *answers != expected)?;
    Some(format!(
        "without faults, {} and {} returned different values at their leaders",
        first.name(),
        other.name()
    ))
}

/// The results of reads at the leader, the only read level that all protocols have. Without faults they are never
/// stale.
fn at_leader(asks: &[Ask], answers: &[Option<usize>]) -> Vec<Option<usize>> {
    let levels = asks.iter().filter_map(|ask| match ask {
        Ask::Read { level, .. } => Some(LEVELS[*level]),
        _ => None,
    });
    let read = levels.zip(answers).filter(|(level, _)| *level == ReadLevel::Leader);
    read.map(|(_, answer)| *answer).collect()
}
