//! Looks for the bug of a finding whose own run is clean. The cause may be a fix, or a harmless change of the code.

use super::Pending;
use highwater_base::parallel;
use highwater_engine::model::Model;
use highwater_engine::run::{Failure, NO_PANIC, Run, Scenario, run};
use highwater_engine::search::shrink::{Shrinking, Target};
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
    /// The ways in which the saved runs of the other tests fail.
    pub open_bugs: &'e [OpenBug],
    pub is_in_time: &'e (dyn Fn() -> bool + Sync),
    /// Is called after each similar run.
    pub on_run: &'e (dyn Fn() + Sync),
    /// Receives the length of a program's new search, if the budget does not limit that.
    pub on_long_search: &'e (dyn Fn(u64) + Sync),
}

/// A violation in the saved run of a finding. While that fails, runs that fail in the same way count for it alone.
pub(super) struct OpenBug {
    pub file: String,
    pub invariant: String,
    pub kind: String,
}

type FailingRun = (Scenario<AnyModel>, Target);

/// What a run shows.
enum Shown<'s> {
    Nothing,
    OtherBug(&'s OpenBug),
    Bug(FailingRun),
}

#[derive(Default)]
pub(super) struct SearchResult {
    pub violating: Option<FailingRun>,
    /// The file of the first [`OpenBug`] that a run has shown.
    pub other_bug: Option<String>,
    /// The numbers of similar runs, of those among them that had the default size, and of new runs.
    pub similar: u64,
    pub at_defaults: u64,
    pub searched: u64,
    /// Whether the bug would probably have been found.
    pub is_conclusive: bool,
    /// Whether time ran out.
    pub is_cut_short: bool,
}

impl Pending<'_> {
    fn source(&self, model: &AnyModel) -> Box<dyn Source<AnyModel> + Send> {
        self.registered.sequences.source_of_usual_length(model, &SequenceOptions::default()).0
    }

    /// The number of steps in its saved run, with those of recovery and of a liveness test.
    pub(super) fn steps(&self) -> u64 {
        let saved = &self.file.scenario;
        let later = (Shrinking::usual(&saved.model).written_out_recovery)(saved, None);
        (saved.operations.len() + later.len()) as u64
    }

    /// Whether its nodes run in another process.
    pub(super) fn is_of_program(&self) -> bool {
        let model = &self.file.scenario.model;
        model.facts().has_nodes && self.source(model).is_slow()
    }
}

struct Search<'s> {
    pending: &'s Pending<'s>,
    effort: &'s Effort<'s>,
    /// The saved run, at the size that is being tried.
    scenario: &'s Scenario<AnyModel>,
    /// The properties that can show the bug.
    selection: Selection,
    result: SearchResult,
}

/// Looks for the expected violation under the rules of the test.
pub(super) fn search(pending: &Pending<'_>, effort: &Effort<'_>) -> SearchResult {
    let Pending { file, as_saved, at_defaults, expected, .. } = pending;
    let saved = &file.scenario;
    let possible = expected.shown_by(pending.selection);
    let shown = as_saved
        .as_ref()
        .and_then(|it| expected.failure_in(&run(&it.scenario, possible)).map(Failure::property));
    // If the run still fails under its own rules, it fits the code, and only the rules make the difference. With equal
    // rules, the checks of its release make it, so the bug may need another run under today's.
    let has_other_rules =
        as_saved.as_ref().is_some_and(|it| it.scenario.model.title() != saved.model.title());
    let fits = shown.is_some() && has_other_rules;
    let needs_old_checks = shown.is_some() && !has_other_rules;
    // A fix makes the last few operations impossible.
    let is_few = |missed| missed <= (saved.operations.len() / 4).max(3);
    if effort.share == Some(0) {
        let is_conclusive = fits || !needs_old_checks && is_few(refusals(saved));
        return SearchResult { is_conclusive, ..SearchResult::default() };
    }
    let selection = shown.map_or(possible, Selection::only);
    let mut search =
        Search { pending, effort, scenario: saved, selection, result: SearchResult::default() };
    let all = effort.share.unwrap_or(SIMILAR);
    let resized = if at_defaults.is_some() { all / 4 } else { 0 };
    let followed = effort.share.map_or(FOLLOWED, |share| share.div_ceil(4).min(FOLLOWED));
    let missed = search.try_runs(if fits { 0 } else { followed }, all - resized);
    // Time may have run out before any run has shown how much of the saved one fits.
    let is_unknown = missed.is_none() && search.result.is_cut_short;
    search.result.is_conclusive = true;
    if search.result.violating.is_none() && (needs_old_checks || !fits && refusals(saved) > 0) {
        // A state machine cannot be followed, so there any number of operations may be missed.
        let is_near_end = !is_unknown && !needs_old_checks && missed.is_none_or(is_few);
        search.result.is_conclusive = search.search_anew(is_near_end) || is_near_end;
    }
    if let Some(at_defaults) =
        at_defaults.as_ref().filter(|_| resized > 0 && search.result.violating.is_none())
    {
        search.scenario = &at_defaults.scenario;
        search.try_default_size(resized);
    }
    search.result
}

impl<'s> Search<'s> {
    fn counts(&self, target: &Target) -> bool {
        target.property == NO_PANIC || self.pending.expected.is_about(target.property, target.kind)
    }

    fn check(&self, scenario: Scenario<AnyModel>) -> Shown<'s> {
        let failures = run(&scenario, self.selection).failures;
        let Some(target) = failures.iter().map(Target::of).find(|it| self.counts(it)) else {
            return Shown::Nothing;
        };
        if self.effort.open_bugs.is_empty() {
            return Shown::Bug((scenario, target));
        }
        // The other bug may show first by another invariant.
        let failures = run(&scenario, self.pending.selection).failures;
        let is_shown = |bug: &&OpenBug| {
            failures
                .iter()
                .map(Target::of)
                .any(|it| it.property.name() == bug.invariant && it.kind == bug.kind)
        };
        self.effort
            .open_bugs
            .iter()
            .find(is_shown)
            .map_or(Shown::Bug((scenario, target)), Shown::OtherBug)
    }

    /// Keeps the first run of each kind.
    fn note(&mut self, shown: Shown<'_>) {
        match shown {
            Shown::Nothing => {}
            Shown::OtherBug(bug) => {
                _ = self.result.other_bug.get_or_insert_with(|| bug.file.clone());
            }
            Shown::Bug(run) => _ = self.result.violating.get_or_insert(run),
        }
    }

    /// Follows the saved run, and tries runs near the closest one, until there are `all` similar runs. Returns the
    /// number of steps that the closest one misses.
    fn try_runs(&mut self, followed: u64, all: u64) -> Option<usize> {
        let (missed, closest) = self.follow(followed).unzip();
        self.try_similar(closest.as_deref().unwrap_or(&self.scenario.operations), all);
        missed
    }

    /// The saved steps may not fit another size at all, so this draws a few new runs too.
    fn try_default_size(&mut self, runs: u64) {
        let before = self.result.similar;
        self.try_runs(runs / 2, before + runs);
        self.result.at_defaults = self.result.similar - before;
        if self.result.violating.is_none() {
            self.draw_new(if self.pending.is_of_program() {
                runs.div_ceil(RUNS_PER_SEQUENCE)
            } else {
                runs
            });
        }
    }

    /// Follows the saved run through the code. Returns the closest run, after the number of steps that it misses.
    fn follow(&mut self, runs: u64) -> Option<(usize, Vec<AnyOperation>)> {
        let Scenario { model, start, operations } = self.scenario;
        let follow = SimilarRuns::usual(model).followed;
        let is_shared = self.effort.share.is_some();
        let followed = parallel::map(runs as usize, |index| {
            (self.effort.is_in_time)().then_some(())?;
            let (operations, missed) = follow(model, (*start, operations), index as u64)?;
            let shown = self.check(self.scenario.with(operations.clone()));
            is_shared.then(self.effort.on_run);
            Some((missed, operations, shown))
        });
        let mut followed: Vec<_> = followed.into_iter().flatten().collect();
        self.result.is_cut_short |= (followed.len() as u64) < runs && !(self.effort.is_in_time)();
        if is_shared {
            self.result.similar += followed.len() as u64;
        }
        followed.sort_by_key(|(missed, operations, _)| (*missed, operations.len()));
        let mut closest = None;
        for (missed, operations, shown) in followed {
            self.note(shown);
            closest.get_or_insert((missed, operations));
        }
        closest
    }

    /// Tries runs that begin with a part of `closest`, until there are `all` similar runs.
    fn try_similar(&mut self, closest: &[AnyOperation], all: u64) {
        let Scenario { model, start, .. } = self.scenario;
        let near = SimilarRuns::usual(model).near;
        let mut first = 1;
        while self.result.violating.is_none()
            && !self.result.is_cut_short
            && self.result.similar < all
        {
            let runs = ROUND.min(all - self.result.similar);
            let round = parallel::map(runs as usize, |number| {
                (self.effort.is_in_time)().then(|| {
                    let shown = self.check(self.scenario.with(near(
                        model,
                        (*start, closest),
                        first + number as u64,
                    )));
                    (self.effort.on_run)();
                    shown
                })
            });
            first += runs;
            self.result.is_cut_short = round.iter().any(Option::is_none);
            for shown in round.into_iter().flatten() {
                self.result.similar += 1;
                self.note(shown);
                if self.result.violating.is_some() {
                    break;
                }
            }
        }
    }

    /// Searches as `search` does. Returns whether that was long enough to find the bug again.
    fn search_anew(&mut self, is_near_end: bool) -> bool {
        let found = self.pending.file.found;
        let effort = found.map(|found| found.sequence).filter(|&sequence| sequence < SEARCHED_MAX);
        let is_slow = self.pending.source(&self.scenario.model).is_slow();
        let least = if is_slow { SEARCHED_MIN_OF_PROGRAMS } else { SEARCHED_MIN };
        let needed = (EFFORT_FACTOR * effort.unwrap_or(0)).clamp(least, SEARCHED_MAX);
        // The similar runs have decided this test, so a program spends no more time on it than they have.
        let searched = match self.effort.share.filter(|_| is_near_end && is_slow) {
            Some(share) => share.div_ceil(RUNS_PER_SEQUENCE),
            None => needed,
        };
        if is_slow && !is_near_end {
            (self.effort.on_long_search)(searched);
        }
        let (sequences, halted) = self.draw_new(searched);
        effort.is_some() && sequences >= needed && halted < searched
    }

    /// Checks this number of new sequences. Returns how many it has checked, and how many of them a limit has ended.
    fn draw_new(&mut self, sequences: u64) -> (u64, u64) {
        let source = self.pending.source(&self.scenario.model);
        let seed = self.pending.file.found.map_or(0, |found| found.seed);
        let selection = self.selection;
        // A violation that does not count must not end the search.
        let is_wide = selection.contains(NO_PANIC) && selection != Selection::only(NO_PANIC)
            || !self.effort.open_bugs.is_empty();
        let stop = if is_wide { Stop::AtEnd } else { Stop::AtFirstViolation };
        let campaign = Campaign {
            source: &source,
            seed,
            range: 0..sequences,
            selection,
            stop,
            check_determinism: false,
        };
        let results = campaign.run::<AnyModel>(self.effort.is_in_time, |_| ());
        let groups = results.groups.iter().filter(|(target, _)| self.counts(target));
        let mut failing: Vec<_> =
            groups.map(|(target, group)| (group.first_sequence, target)).collect();
        failing.sort_unstable();
        for (sequence, target) in failing {
            let scenario = source.draw(seed, sequence, Vec::new());
            // A run that fails only once is reported when it is shrunk.
            match self.check(scenario.clone()) {
                Shown::Nothing => self.note(Shown::Bug((scenario, target))),
                shown => self.note(shown),
            }
        }
        self.result.searched += results.tally.sequences;
        self.result.is_cut_short |= results.ended == Ended::Interrupted;
        (results.tally.sequences, results.tally.halted)
    }
}

/// The number of operations that are refused.
fn refusals(scenario: &Scenario<AnyModel>) -> usize {
    let mut run = Run::of(scenario, Selection::NONE);
    scenario.operations.iter().filter(|operation| run.apply(operation).is_refused()).count()
}
