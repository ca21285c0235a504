//! Looks for the bug of a finding whose own run is clean. The cause may be a fix, or a harmless change of the code.

use crate::lab::any::{AnyRegistration, AnyScenario};
use highwater_base::parallel;
use highwater_engine::model::Checked;
use highwater_engine::run::{Failure, NO_PANIC, Run, Scenario, run};
use highwater_engine::scenario::Expectation;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Campaign, SequenceOptions, Source, Stop};
use highwater_registry::any::AnyModel;
use highwater_types::Selection;

/// Number of runs that follow the saved one through changed code.
const FOLLOWED: usize = 200;
/// Number of similar runs.
const SIMILAR: u64 = 1000;
/// Number of those after which the search looks whether it can stop.
const ROUND: usize = 100;
/// A new search is so many times as long as the one that found the bug, which may have been lucky.
const EFFORT_FACTOR: u64 = 8;
/// The bounds of its length, in sequences. A larger number in a file is that of a shard, and says nothing about effort.
const SEARCHED_MIN: u64 = 4096;
const SEARCHED_MAX: u64 = 1 << 20;

type FailingRun = (Scenario<AnyModel>, Target);

#[derive(Default)]
pub(super) struct SearchResult {
    pub violating: Option<FailingRun>,
    /// The numbers of similar runs, and of new ones.
    pub similar: u64,
    pub searched: u64,
    /// Whether the bug would probably have been found.
    pub is_conclusive: bool,
}

/// Looks for the `expected` violation under the rules of `file`. `as_saved` has the rules with which it was found.
pub(super) fn search(
    registered: &AnyRegistration,
    file: &AnyScenario,
    as_saved: Option<&AnyScenario>,
    expected: Expectation,
    checked: Selection,
) -> SearchResult {
    let (saved, possible) = (&file.scenario, expected.shown_by(checked));
    let Scenario { model, start, operations } = saved;
    // If the run still fails under its own rules, it fits the code, and only the rules make the difference.
    let shown = as_saved
        .and_then(|it| expected.failure_in(&run(&it.scenario, possible)).map(Failure::property));
    let (fits, selection) = (shown.is_some(), shown.map_or(possible, Selection::only));
    let counts = |it: &Target| it.property == NO_PANIC || expected.is_about(it.property, it.kind);
    let violating = |scenario: Scenario<AnyModel>| {
        let target = run(&scenario, selection).failures.iter().map(Target::of).find(counts)?;
        Some((scenario, target))
    };
    let followed = parallel::map(if fits { 0 } else { FOLLOWED }, |index| {
        let (operations, missed) = model.followed(*start, operations, index as u64)?;
        Some((violating(saved.with(operations.clone())), missed, operations))
    });
    let best = followed
        .into_iter()
        .flatten()
        .min_by_key(|(found, missed, all)| (found.is_none(), *missed, all.len()));
    let (missed, closest) = match best {
        Some((violating @ Some(_), ..)) => {
            return SearchResult { violating, ..SearchResult::default() };
        }
        Some((None, missed, operations)) => (Some(missed), operations),
        None => (None, operations.clone()),
    };
    for first in (1..=SIMILAR).step_by(ROUND) {
        let round = parallel::map(ROUND, |number| {
            violating(saved.with(model.near(*start, &closest, first + number as u64)))
        });
        if let Some((violating, similar)) =
            round.into_iter().zip(first..).find(|(it, _)| it.is_some())
        {
            return SearchResult { violating, similar, ..SearchResult::default() };
        }
    }
    let result = SearchResult { similar: SIMILAR, is_conclusive: true, ..SearchResult::default() };
    if fits || !has_refusal(saved) {
        return result;
    }
    // A fix makes the last few operations impossible. A state machine cannot be followed, so there any number may be.
    let is_near_end = missed.is_none_or(|missed| missed <= (operations.len() / 4).max(3));
    let effort = file.found.map(|found| found.sequence).filter(|&sequence| sequence < SEARCHED_MAX);
    let searched = (EFFORT_FACTOR * effort.unwrap_or(0)).clamp(SEARCHED_MIN, SEARCHED_MAX);
    let (source, _) =
        registered.sequences.source_of_usual_length(model, &SequenceOptions::default());
    let seed = file.found.map_or(0, |found| found.seed);
    // A violation that does not count must not end the search.
    let is_wide = selection.contains(NO_PANIC) && selection != Selection::only(NO_PANIC);
    let stop = if is_wide { Stop::AtEnd } else { Stop::AtFirstViolation };
    let campaign = Campaign {
        source: &source,
        seed,
        range: 0..searched,
        selection,
        stop,
        check_determinism: false,
    };
    let results = campaign.run::<AnyModel>(|| true, |_| ());
    let first = results
        .groups
        .iter()
        .filter(|(target, _)| counts(target))
        .min_by_key(|(_, group)| group.first_sequence);
    let violating =
        first.map(|(target, group)| (source.draw(seed, group.first_sequence, Vec::new()), target));
    let has_searched =
        effort.is_some() && results.tally.sequences == searched && results.tally.halted < searched;
    SearchResult {
        violating,
        searched: results.tally.sequences,
        is_conclusive: is_near_end || has_searched,
        ..result
    }
}

fn has_refusal(scenario: &Scenario<AnyModel>) -> bool {
    let mut run = Run::of(scenario, Selection::NONE);
    scenario.operations.iter().any(|operation| run.apply(operation).is_refused())
}
