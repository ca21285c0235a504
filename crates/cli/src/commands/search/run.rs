//! Searches one model, then shrinks, saves and prints findings.

use super::findings::Findings;
use super::rescue::SoFar;
use super::{Search, progress};
use crate::lab::deadline::print_deadline;
use crate::lab::options::{require_writable, thread_pool};
use crate::lab::output::{error, print, warn_of_overflow};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, interrupt};
use crate::report::{
    CandidateResult, Finding, GRAVE, GroupResult, SEARCH_FORMAT, SearchResult, SearchVerdict,
    coverage_json, not_covered, survey, unmet_claims, worth_shrinking,
};
use highwater_engine::model::{Checked, Scope};
use highwater_engine::run::{caught, difference_of_runs};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{
    Campaign, Candidate, Ended, Group, Groups, Results, SequenceOptions, Shrunk, Source, shrink_all,
};
use highwater_engine::system::nondeterminism;
use highwater_engine::watch;
use highwater_render::Picture;
use highwater_types::Selection;
use serde_json::{Map, Value, json};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// Number of pairs of runs in which a difference is looked for.
const TRIES: usize = 16;

/// A search of the model `M`.
pub(super) struct SearchRun<'s, M: Checked> {
    pub(super) search: &'s Search,
    /// The model; sequences may draw some of its parameters.
    pub(super) model: M,
    pub(super) source: Arc<Box<dyn Source<M> + Send>>,
    /// Makes such a source for the model under other rules.
    pub(super) source_of: &'s (dyn Fn(&M) -> Box<dyn Source<M> + Send> + Sync),
    /// The numbers of operations in sequences.
    pub(super) lengths: RangeInclusive<u32>,
    /// The checked properties.
    pub(super) selection: Selection,
}

/// Findings with their files.
type Saved<M> = Vec<(PathBuf, Finding<M>)>;

/// The error for a violation that did not recur when its sequence was repeated for shrinking.
pub(crate) fn not_reproduced(target: Target, candidate: Candidate, seed: u64) -> Failed {
    let (property, sequence) = (target.property.name(), candidate.sequence);
    let why = format!(
        "seed {seed}, sequence {sequence}: {property} was violated, but not when the sequence ran again: the model is \
         not deterministic. --check-determinism shows where; if it finds nothing, this is a bug of highwater"
    );
    Failed(why, Exit::Nondeterministic)
}

impl<M: Checked> SearchRun<'_, M> {
    pub(super) fn run(&self) -> Result<Exit, Failed> {
        let Self { search, source, selection, .. } = self;
        let range = search.range()?;
        require_writable(&search.out)?;
        search.html.as_deref().map(require_writable).transpose()?;
        interrupt::listen()?;
        let pool = thread_pool(search.threads)?;
        let workers = search.team.workers(None)?;
        let campaign = Campaign {
            source: &**source,
            seed: search.seed,
            range,
            selection: *selection,
            stop: search.stop(),
            check_determinism: search.check_determinism,
        };
        let started = Instant::now();
        print_deadline(search.duration);
        watch::trail_all_runs(true);
        let so_far = SoFar::new::<M>(started, campaign.range.start);
        let whole = || {
            let mut found = Findings::new(self);
            let results = match workers {
                None => pool.install(|| self.search(&campaign, &so_far, &mut found))?,
                #[cfg(feature = "cluster")]
                Some(workers) => self.search_distributed(&campaign, workers, started)?,
            };
            let searched = started.elapsed();
            pool.install(|| self.conclude(&results, searched, found))
        };
        watch::rescuing(whole, &|step, may_run| Exit::code_of(self.rescue(&so_far, step, may_run)))
    }

    /// Shrinks, saves and prints the results.
    pub(super) fn conclude(
        &self,
        results: &Results,
        searched: Duration,
        mut found: Findings<'_, M>,
    ) -> Result<Exit, Failed> {
        let Self { search, source, .. } = self;
        let is_told = !results.groups.is_empty() || matches!(results.ended, Ended::Unsound(_));
        if results.tally.operations == 0 && !is_told && !interrupt::is_requested() {
            let seed = search.seed;
            return Err(Failed::from(format!(
                "seed {seed}: no operation was run: --for is too short, or no operation with a weight can be applied"
            )));
        }
        if !search.team.is_first() {
            eprintln!("done: process 0 prints the result");
            let verdict = self.result(results, Vec::new(), searched).verdict;
            return Ok(if results.groups.is_empty() { verdict.into() } else { Exit::Violated });
        }
        let groups = if search.keeps_going() {
            results.groups.clone()
        } else {
            results.groups.gravest(&GRAVE)
        };
        let groups = worth_shrinking(&groups, source.is_slow());
        let mut shrunk = found.shrunk(&groups)?;
        let certificates = self.certify_all(&mut shrunk)?;
        let (groups, saved, unsaved) = self.save(&groups, &shrunk);
        let result = self.result(results, groups, searched);
        let mut findings = shown(&result, &saved);
        let next = found.report(&result, &findings)?;
        let exit = self.exit(&result, results)?;
        for printed in found.printed() {
            if findings.iter().all(|it| it.0 != printed.0) {
                findings.push(printed);
            }
        }
        self.write_pages(&result, &findings)?;
        if search.json {
            eprint!("{certificates}");
        } else {
            print(&(certificates + &next))?;
        }
        // Findings are shown even if they cannot be saved.
        unsaved.map_or(Ok(exit), Err)
    }

    fn search<S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        so_far: &SoFar,
        found: &mut Findings<'_, M>,
    ) -> Result<Results, Failed> {
        let (number, started) = (campaign.range.end - campaign.range.start, so_far.started);
        let progress = progress::of_search(number, self.search.duration);
        let is_in_time = || self.search.duration.is_none_or(|limit| started.elapsed() < limit);
        let failed = OnceLock::new();
        let results = so_far.sightings.run::<M, _>(
            campaign,
            || !interrupt::is_requested() && is_in_time() && failed.get().is_none(),
            |results| {
                so_far.set(results);
                progress::show(&progress, results, started);
                if let Err(why) = found.print_new(results, &progress) {
                    let _ = failed.set(why);
                }
            },
        );
        progress.finish_and_clear();
        failed.into_inner().map_or(Ok(results), Err)
    }

    /// Writes a page for each finding and one for the coverage, if requested.
    fn write_pages(
        &self,
        result: &SearchResult,
        findings: &[(&Path, &Finding<M>)],
    ) -> Result<(), Failed> {
        let Some(folder) = &self.search.html else { return Ok(()) };
        let mut pages = Pages::default();
        let add = |(file, finding): &(&Path, &Finding<M>)| {
            pages.add_of(folder, file, Picture::of(&finding.file))
        };
        let found = findings.iter().map(add).collect::<Result<Vec<_>, _>>()?;
        pages.add(folder.join("search.html"), &survey::of_search(&json!(result), &found))?;
        pages.publish(!self.search.json)
    }

    /// Shrinks the candidates of `groups` for as long as `proceed` returns true.
    pub(super) fn shrink(
        &self,
        groups: &Groups,
        proceed: &(dyn Fn() -> bool + Sync),
    ) -> Result<Vec<Shrunk<M>>, Failed> {
        let Self { search, source, .. } = self;
        let number = groups.iter().map(|(_, group)| group.candidates.len()).sum::<usize>();
        for (target, group) in
            groups.iter().filter(|(_, it)| source.is_slow() && !it.candidates.is_empty())
        {
            eprintln!(
                "sequence {} violates {}; shrinking",
                group.candidates[0].sequence,
                target.property.name()
            );
        }
        let progress = progress::of_shrinking(number as u64);
        let shrunk = shrink_all(&**source, search.seed, groups, proceed, || progress.inc(1));
        progress.finish_and_clear();
        let shrunk =
            shrunk.map_err(|(target, candidate)| match self.difference_in(candidate.sequence) {
                Some(difference) => self.not_deterministic(candidate.sequence, &difference),
                None => not_reproduced(target, candidate, search.seed),
            })?;
        // Real code may differ only now and then, and a finding that does not replay is worthless.
        for one in shrunk.iter().filter(|_| !self.model.facts().identity_is_complete) {
            if let Some(difference) = difference_of_runs(&one.case.scenario, TRIES) {
                return Err(self.not_deterministic(one.candidate.sequence, &difference));
            }
        }
        Ok(shrunk)
    }

    /// Where and in what two runs of a sequence differ.
    fn difference_in(&self, sequence: u64) -> Option<String> {
        let scenario = caught(|| self.source.draw(self.search.seed, sequence, Vec::new())).ok()?;
        difference_of_runs(&scenario, TRIES)
    }

    fn not_deterministic(&self, sequence: u64, difference: &str) -> Failed {
        let why = format!(
            "sequence {sequence} of seed {}: the model is not deterministic: {difference}",
            self.search.seed
        );
        Failed(why, Exit::Nondeterministic)
    }

    /// Replaces scenarios by shorter ones, if exploration finds them. Returns a line about each.
    fn certify_all(&self, shrunk: &mut [Shrunk<M>]) -> Result<String, Failed> {
        let mut text = String::new();
        for one in shrunk {
            let certified = self.search.certify.certify(&mut one.case)?;
            text.extend(certified.map(|certified| format!("{}\n", certified.statement)));
        }
        Ok(text)
    }

    pub(super) fn finding(&self, Shrunk { case, candidate, .. }: &Shrunk<M>) -> Finding<M> {
        Finding::new(case, Some(Found { seed: self.search.seed, sequence: candidate.sequence }))
    }

    /// Writes every shrunk scenario, and puts it into its group.
    fn save(
        &self,
        groups: &Groups,
        shrunk: &[Shrunk<M>],
    ) -> (Vec<GroupResult>, Saved<M>, Option<Failed>) {
        let (mut results, mut saved, mut unsaved) = (Vec::new(), Vec::new(), None);
        for (target, group) in groups.iter() {
            let mut result = group_result(target, group);
            for one in shrunk.iter().filter(|one| one.target == target) {
                let finding = self.finding(one);
                let file = finding.save(&self.search.out).unwrap_or_else(|error| {
                    let file = self.search.out.join(finding.file_name());
                    let failed = format!("{}: cannot be written: {error}", file.display());
                    unsaved.get_or_insert(Failed::from(failed));
                    file
                });
                result.candidates.push(CandidateResult {
                    operation: one.candidate.operation,
                    sequence: one.candidate.sequence,
                    scenario: finding.file.to_value(),
                    signature: finding.signature.clone(),
                    file: file.display().to_string(),
                });
                saved.push((file, finding));
            }
            results.push(result);
        }
        (results, saved, unsaved)
    }

    fn result(
        &self,
        results: &Results,
        groups: Vec<GroupResult>,
        searched: Duration,
    ) -> SearchResult {
        let seconds = searched.as_secs_f64();
        let operations = results.tally.operations;
        let mut result = SearchResult {
            format: SEARCH_FORMAT.into(),
            verdict: match results.ended {
                Ended::Unsound(_) => SearchVerdict::Nondeterministic,
                _ if nondeterminism().is_some() => SearchVerdict::Nondeterministic,
                Ended::Interrupted if interrupt::is_requested() => SearchVerdict::Interrupted,
                // Provisional: `conclude` also considers findings, and whether anything was checked.
                Ended::Interrupted | Ended::Complete | Ended::Stopped => SearchVerdict::Clean,
            },
            model: self.model.name().into(),
            variant: self.model.title(),
            seed: self.search.seed,
            options: self.options(),
            ranges: vec![[results.range.start, results.range.end]],
            stopped: results.ended == Ended::Stopped,
            sequences: results.tally.sequences,
            operations,
            findings: Vec::new(),
            groups,
            coverage: coverage_json(&self.model, &results.tally, self.selection),
            confidence: None,
            seen: Some(results.tally.seen.clone()),
            timing: json!({"seconds": seconds, "operations_per_second": operations as f64 / seconds}),
        };
        result.conclude();
        result
    }

    /// Everything that the sequences depend on, besides model, rules and seed.
    pub(super) fn options(&self) -> Value {
        let search = self.search;
        let mut options = json!({
            "profile": search.drawn.profile,
            "weights": search.drawn.weights.iter().map(|(name, weight)| json!([name, weight])).collect::<Vec<_>>(),
            "ops": [self.lengths.start(), self.lengths.end()],
            "invariants": search.invariants.names(),
            "keep_going": search.keep_going,
            "max_findings": search.max_findings,
            "sequences": search.sequences.or(search.default_sequences()),
        });
        // Such sequences are not those of `--ops` with the same range: long ones are rarer.
        let is_chosen =
            search.drawn.length.operations.is_none() && self.model.usual_length().is_none();
        if is_chosen && self.lengths != SequenceOptions::default().operations {
            options["ops_lengthened"] = true.into();
        }
        if let Some(covered) = &search.until_covered {
            options["until_covered"] = covered.typed.as_str().into();
        }
        let fixed = self.model.fixed_parameters().to_json();
        if !fixed.is_empty() {
            options["fixed"] = fixed.into();
        }
        let configuration = self.configuration();
        if !configuration.is_empty() {
            options["configuration"] = configuration.into();
        }
        let varied = self.model.varied(&self.model.fixed_parameters());
        if !varied.is_empty() {
            options["varied"] = varied.into();
        }
        options
    }

    /// The configuration that all sequences share, without the rules.
    fn configuration(&self) -> Map<String, Value> {
        let parameters = self.model.own_parameters().into_iter();
        let own = parameters.filter(|one| one.scope() == Scope::Model && one.is_told(&self.model));
        own.map(|one| (one.name().to_owned(), one.get(&self.model))).collect()
    }

    /// The exit code. Prints the reasons that the result does not show.
    fn exit(&self, result: &SearchResult, results: &Results) -> Result<Exit, Failed> {
        let checked: Vec<_> = self.selection.among(&self.model.properties()).collect();
        let mut open = not_covered(&result.coverage);
        open.retain(|name| checked.iter().any(|property| property.name() == name));
        open.extend(unmet_claims(&result.coverage));
        if result.verdict == SearchVerdict::Clean {
            warn_of_overflow(&self.model, self.search.json)?;
        }
        if let Ended::Unsound(unsound) = &results.ended {
            let (sequence, seed) = (unsound.sequence, self.search.seed);
            error(&format!("sequence {sequence} of seed {seed}: {}", unsound.flaw));
            self.difference_in(sequence).inspect(|difference| error(difference));
        }
        let exit = Exit::from(result.verdict);
        let is_missed = self.search.require_coverage && !open.is_empty();
        if exit == Exit::Clean && is_missed {
            error(&format!("not tested: {}", open.join(", ")));
            return Ok(Exit::Undecided);
        }
        if let Some(covered) = &self.search.until_covered
            && exit == Exit::Clean
            && results.ended != Ended::Stopped
        {
            error(&format!(
                "--until-covered {}: the search ended before it reached this share",
                covered.typed
            ));
            return Ok(Exit::Undecided);
        }
        Ok(exit)
    }
}

/// The findings that a result shows: the shortest of each signature.
fn shown<'f, M: Checked>(
    result: &SearchResult,
    saved: &'f Saved<M>,
) -> Vec<(&'f Path, &'f Finding<M>)> {
    let saved_as =
        |file: &String| saved.iter().find(|(saved, _)| saved.display().to_string() == *file);
    let shown = result.findings.iter().filter_map(|finding| saved_as(&finding.file));
    shown.map(|(file, finding)| (file.as_path(), finding)).collect()
}

fn group_result(target: Target, group: &Group) -> GroupResult {
    GroupResult {
        invariant: target.property.name().into(),
        kind: target.kind.into(),
        phase: target.phase.name().into(),
        count: group.count,
        first_sequence: group.first_sequence,
        candidates: Vec::new(),
    }
}
