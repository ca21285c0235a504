//! Looks for the bug of a finding whose own run is clean. The cause may be a fix, or a harmless change of the code.

use super::Pending;
use highwater_base::parallel;
use highwater_engine::model::Model;
use highwater_engine::run::{Failure, NO_PANIC, Run, Scenario, run};
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Campaign, Ended, SequenceOptions, Source, Stop};
use highwater_registry::any::{AnyModel, AnyOperation};
use highwater_registry::similar::SimilarRuns;
use highwater_types::Selection;

/// Number of similar runs of a finding that shares no budget.
pub(super) const SIMILAR: u64 = 1000;
/// Number of further runs that follow its saved one through changed code. Of a share, they take a quarter.
const FOLLOWED: u64 = 200;
/// Number of similar runs after which the search looks whether it can stop.
const ROUND: u64 = 50;
/// A new search is so many times as long as the one that found the bug, which may have been lucky.
const EFFORT_FACTOR: u64 = 8;
/// The bounds of its length, in sequences. A larger number in a file is that of a shard, and says nothing about effort.
const SEARCHED_MIN: u64 = 4096;
const SEARCHED_MAX: u64 = 1 << 20;
/// The least length for a program, whose sequences take a thousand times as long.
const SEARCHED_MIN_OF_PROGRAMS: u64 = 64;
/// A whole sequence of a program takes about as long as this number of similar runs.
const RUNS_PER_SEQUENCE: u64 = 16;

/// The limits of the search for one finding.
pub(super) struct Effort<'e> {
    /// Its part of a shared budget of similar runs; `None` if it has [`SIMILAR`] of its own.
    pub share: Option<u64>,
    pub is_in_time: &'e (dyn Fn() -> bool + Sync),
    /// Is called after each similar run.
    pub on_run: &'e (dyn Fn() + Sync),
    /// Receives the length of a program's new search, if the budget does not limit that.
    pub on_long_search: &'e (dyn Fn(u64) + Sync),
}

type FailingRun = (Scenario<AnyModel>, Target);

#[derive(Default)]
pub(super) struct SearchResult {
    pub violating: Option<FailingRun>,
    /// The numbers of similar runs, and of new ones.
    pub similar: u64,
    pub searched: u64,
    /// Whether the bug would probably have been found.
    pub is_conclusive: bool,
    /// Whether time ran out.
    pub is_cut_short: bool,
}

impl Pending<'_> {
    fn source(&self) -> Box<dyn Source<AnyModel> + Send> {
        let sequences = &self.registered.sequences;
        sequences.source_of_usual_length(&self.file.scenario.model, &SequenceOptions::default()).0
    }

    /// Whether its nodes run in another process.
    pub(super) fn is_of_program(&self) -> bool {
        self.file.scenario.model.facts().has_nodes && self.source().is_slow()
    }
}

struct Search<'s> {
    pending: &'s Pending<'s>,
    effort: &'s Effort<'s>,
    /// The properties that can show the bug.
    selection: Selection,
    result: SearchResult,
}

/// Looks for the expected violation under the rules of the test.
pub(super) fn search(pending: &Pending<'_>, effort: &Effort<'_>) -> SearchResult {
    let Pending { file, as_saved, expected, .. } = pending;
    let possible = expected.shown_by(pending.selection);
    // If the run still fails under its own rules, it fits the code, and only the rules make the difference.
    let shown = as_saved
        .as_ref()
        .and_then(|it| expected.failure_in(&run(&it.scenario, possible)).map(Failure::property));
    let fits = shown.is_some();
    let selection = shown.map_or(possible, Selection::only);
    let mut search = Search { pending, effort, selection, result: SearchResult::default() };
    let (followed, similar) = match effort.share {
        None => (if fits { 0 } else { FOLLOWED }, SIMILAR),
        Some(share) => (if fits { 0 } else { share.div_ceil(4).min(FOLLOWED) }, share),
    };
    let closest = search.follow(followed);
    // Time may have run out before any run has shown how much of the saved one fits.
    let is_unknown = closest.is_none() && search.result.is_cut_short;
    let missed = closest.as_ref().map(|&(missed, _)| missed);
    let saved = &file.scenario;
    search.try_similar(
        closest.as_ref().map_or(&saved.operations, |(_, operations)| operations),
        similar,
    );
    search.result.is_conclusive = true;
    if search.result.violating.is_none() && !fits && has_refusal(saved) {
        // A fix makes the last few operations impossible. A state machine cannot be followed, so there any number may be.
        let is_near_end = !is_unknown
            && missed.is_none_or(|missed| missed <= (saved.operations.len() / 4).max(3));
        search.result.is_conclusive = search.search_anew(is_near_end) || is_near_end;
    }
    search.result
}

impl Search<'_> {
    fn counts(&self, target: &Target) -> bool {
        target.property == NO_PANIC || self.pending.expected.is_about(target.property, target.kind)
    }

    fn violating(&self, operations: Vec<AnyOperation>) -> Option<FailingRun> {
        let scenario = self.pending.file.scenario.with(operations);
        let failures = run(&scenario, self.selection).failures;
        let target = failures.iter().map(Target::of).find(|it| self.counts(it))?;
        Some((scenario, target))
    }

    /// Follows the saved run through the code. Returns the closest run, after the number of steps that it misses.
    fn follow(&mut self, runs: u64) -> Option<(usize, Vec<AnyOperation>)> {
        let Scenario { model, start, operations } = &self.pending.file.scenario;
        let follow = SimilarRuns::usual(model).followed;
        let is_shared = self.effort.share.is_some();
        let followed = parallel::map(runs as usize, |index| {
            (self.effort.is_in_time)().then_some(())?;
            let (operations, missed) = follow(model, (*start, operations), index as u64)?;
            let violating = self.violating(operations.clone());
            is_shared.then(self.effort.on_run);
            Some((violating, missed, operations))
        });
        let followed: Vec<_> = followed.into_iter().flatten().collect();
        self.result.is_cut_short = (followed.len() as u64) < runs && !(self.effort.is_in_time)();
        if is_shared {
            self.result.similar = followed.len() as u64;
        }
        let (violating, missed, operations) = followed
            .into_iter()
            .min_by_key(|(found, missed, all)| (found.is_none(), *missed, all.len()))?;
        self.result.violating = violating;
        Some((missed, operations))
    }

    /// Tries runs that begin with a part of `closest`, until there are `all` similar runs.
    fn try_similar(&mut self, closest: &[AnyOperation], all: u64) {
        let Scenario { model, start, .. } = &self.pending.file.scenario;
        let near = SimilarRuns::usual(model).near;
        let mut first = 1;
        while self.result.violating.is_none()
            && !self.result.is_cut_short
            && self.result.similar < all
        {
            let runs = ROUND.min(all - self.result.similar);
            let round = parallel::map(runs as usize, |number| {
                (self.effort.is_in_time)().then(|| {
                    let violating =
                        self.violating(near(model, (*start, closest), first + number as u64));
                    (self.effort.on_run)();
                    violating
                })
            });
            first += runs;
            self.result.is_cut_short = round.iter().any(Option::is_none);
            for violating in round.into_iter().flatten() {
                self.result.similar += 1;
                if violating.is_some() {
                    self.result.violating = violating;
                    break;
                }
            }
        }
    }

    /// Searches as `search` does. Returns whether that was long enough to find the bug again.
    fn search_anew(&mut self, is_near_end: bool) -> bool {
        let found = self.pending.file.found;
        let effort = found.map(|found| found.sequence).filter(|&sequence| sequence < SEARCHED_MAX);
        let source = self.pending.source();
        let least = if source.is_slow() { SEARCHED_MIN_OF_PROGRAMS } else { SEARCHED_MIN };
        let needed = (EFFORT_FACTOR * effort.unwrap_or(0)).clamp(least, SEARCHED_MAX);
        // The similar runs have decided this test, so a program spends no more time on it than they have.
        let searched = match self.effort.share.filter(|_| is_near_end && source.is_slow()) {
            Some(share) => share.div_ceil(RUNS_PER_SEQUENCE),
            None => needed,
        };
        if source.is_slow() && !is_near_end {
            (self.effort.on_long_search)(searched);
        }
        let seed = found.map_or(0, |found| found.seed);
        let selection = self.selection;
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
        let results = campaign.run::<AnyModel>(self.effort.is_in_time, |_| ());
        let groups = results.groups.iter().filter(|(target, _)| self.counts(target));
        let first = groups.min_by_key(|(_, group)| group.first_sequence);
        self.result.violating = first
            .map(|(target, group)| (source.draw(seed, group.first_sequence, Vec::new()), target));
        self.result.searched = results.tally.sequences;
        self.result.is_cut_short |= results.ended == Ended::Interrupted;
        effort.is_some() && results.tally.sequences >= needed && results.tally.halted < searched
    }
}

fn has_refusal(scenario: &Scenario<AnyModel>) -> bool {
    let mut run = Run::of(scenario, Selection::NONE);
    scenario.operations.iter().any(|operation| run.apply(operation).is_refused())
}
