//! Ends a search: saves its findings, and prints its result.

use super::findings::Findings;
use super::run::SearchRun;
use crate::lab::deadline::in_time;
use crate::lab::output::{error, print, warn_of_overflow};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, interrupt};
use crate::report::{
    CandidateResult, Coverage, Finding, GRAVE, GroupResult, SEARCH_FORMAT, SearchResult,
    picture_of, save_undecided, survey, worth_shrinking,
};
use highwater_base::own_files::cannot_write;
use highwater_base::stop;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_engine::result::{Cause, Gap, Verdict};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Ended, Group, Groups, Results, Shrunk};
use highwater_engine::system::nondeterminism;
use highwater_engine::watch::UndecidedRun;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Findings, each with its file if that could be written.
type SavedFindings<M> = Vec<(Option<PathBuf>, Finding<M>)>;

impl<M: Checked> SearchRun<'_, M> {
    /// Shrinks, saves and prints the results.
    pub(super) fn conclude(
        &self,
        results: &Results,
        searched: Duration,
        mut found: Findings<'_, M>,
    ) -> Result<Exit, Failed> {
        let Self { search, source, .. } = self;
        if stop::failure().is_some() && results.groups.is_empty() {
            // The host of the program reports its failure.
            return Ok(Exit::BadInput);
        }
        let cut_off = self.sighted.sightings.cut_off();
        let has_result = cut_off.is_some()
            || !results.groups.is_empty()
            || matches!(results.ended, Ended::Unsound(_));
        if results.tally.operations == 0 && !has_result && !interrupt::is_requested() {
            let seed = search.seed;
            return Err(Failed::from(format!(
                "seed {seed}: no operation was run: --for is too short, or no operation with a weight can be applied"
            )));
        }
        let groups = if search.keeps_going() {
            results.groups.clone()
        } else {
            results.groups.gravest(&GRAVE)
        };
        let groups = worth_shrinking(&groups, source.is_slow());
        let mut shrunk = found.shrunk(&groups)?;
        let certificates = self.certify_all(&mut shrunk)?;
        let (groups, saved, unsaved) =
            stop::within(search.shrink_for, || self.save(&groups, &shrunk));
        if unsaved.is_none() {
            self.sighted.remove();
        }
        let mut result = self.result(results, groups, searched);
        result.undecided_run = self.save_undecided(&result);
        let mut findings = shown(&result, &saved);
        let next = found.report(&result, &findings)?;
        self.explain(&result, results)?;
        for printed in found.printed() {
            if findings.iter().all(|it| it.1.file_name() != printed.1.file_name()) {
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
        unsaved.map_or(Ok(result.verdict.into()), Err)
    }

    /// Writes a page for each finding and one for the coverage, if requested.
    fn write_pages(
        &self,
        result: &SearchResult,
        findings: &[(Option<&Path>, &Finding<M>)],
    ) -> Result<(), Failed> {
        let Some(folder) = &self.search.html else { return Ok(()) };
        let (mut pages, list) = (Pages::default(), folder.join("search.html"));
        let add = |&(file, finding): &(Option<&Path>, &Finding<M>)| {
            // The page of an unsaved finding offers its scenario under this name.
            let name = finding.file_name();
            let file = file.unwrap_or(Path::new(&name));
            let picture = in_time(self.search.shrink_for, || picture_of(finding));
            if picture.is_none() {
                error(&format!(
                    "{}: the search ended before its page was drawn; use `replay --html`",
                    file.display()
                ));
            }
            Some(pages.add_of(&list, file, picture?))
        };
        let found = findings.iter().filter_map(add).collect::<Result<Vec<_>, _>>()?;
        pages.add(list, &survey::of_search(result, &found))?;
        pages.publish(!self.search.json)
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

    /// Writes every shrunk scenario, and puts it into its group.
    fn save(
        &self,
        groups: &Groups,
        shrunk: &[Shrunk<M>],
    ) -> (Vec<GroupResult>, SavedFindings<M>, Option<Failed>) {
        let (mut results, mut saved, mut unsaved) = (Vec::new(), Vec::new(), None);
        for (target, group) in groups.iter() {
            let mut result = group_result(target, group);
            for one in shrunk.iter().filter(|one| one.target == target) {
                let finding = self.finding(one);
                let failed = |error| Failed::from(cannot_write(&self.search.out, &error));
                let file =
                    finding.save(&self.search.out).map_err(|it| unsaved = Some(failed(it))).ok();
                result.candidates.push(CandidateResult {
                    operation: one.candidate.operation,
                    sequence: one.candidate.sequence,
                    scenario: finding.file.to_value(),
                    signature: finding.signature.clone(),
                    file: file_field(file.as_deref()),
                });
                saved.push((file, finding));
            }
            results.push(result);
        }
        (results, saved, unsaved)
    }

    pub(super) fn result(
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
                Ended::Unsound(_) => Verdict::Nondeterministic,
                _ if nondeterminism().is_some() => Verdict::Nondeterministic,
                Ended::Interrupted if interrupt::is_requested() => Verdict::Interrupted,
                // `conclude` finds out whether there is evidence for more.
                Ended::Interrupted | Ended::Complete | Ended::Stopped => Verdict::Undecided,
            },
            why_undecided: Vec::new(),
            unfinished: self.cut_off(searched).into_iter().collect(),
            undecided_run: None,
            typed: Some(self.typed.clone()),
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
            coverage: Coverage::of(&self.model, &results.tally, self.selection)
                .with_remedies(|counter| self.sighted.sightings.remedy(counter))
                .to_json(),
            confidence: None,
            seen: Some(results.tally.seen.clone()),
            timing: json!({"seconds": seconds, "operations_per_second": operations as f64 / seconds}),
        };
        result.conclude();
        result
    }

    /// The gap of a run that time has cut off after most of the search. One that fails to recover takes longest.
    fn cut_off(&self, searched: Duration) -> Option<Gap> {
        let (_, sequence) =
            self.sighted.sightings.cut_off().filter(|&(time, _)| 2 * time > searched)?;
        let gap = Cause::Unfinished.gap(format!("time has cut off sequence {sequence}"));
        Some(gap.closed_by(format!("`--sequences {}` in place of `--for`", sequence + 1)))
    }

    /// Prints the particulars that only this process knows.
    fn explain(&self, result: &SearchResult, results: &Results) -> Result<(), Failed> {
        if result.verdict == Verdict::Clean {
            warn_of_overflow(&self.model, self.search.json)?;
        }
        if let Ended::Unsound(unsound) = &results.ended {
            let (sequence, seed) = (unsound.sequence, self.search.seed);
            error(&format!("sequence {sequence} of seed {seed}: {}", unsound.flaw));
            self.difference_in(sequence).inspect(|difference| error(difference));
        }
        if let Some((time, sequence)) = self.sighted.sightings.cut_off()
            && !self.sighted.has_sequence(sequence)
        {
            error(&format!(
                "sequence {sequence} was cut off after {} s, and has no verdict; to finish it, give --sequences {} in place of --for",
                time.as_secs(),
                sequence + 1
            ));
        }
        Ok(())
    }

    /// Saves the first run that has reached a limit, and says which. Returns its file.
    fn save_undecided(&self, result: &SearchResult) -> Option<PathBuf> {
        let UndecidedRun { sequence, limit } = self.sighted.sightings.first_undecided()?;
        let has_limit = result.check_result().gaps.iter().any(|it| it.cause == Cause::Limit);
        (has_limit && result.findings.is_empty()).then_some(())?;
        let why = limit.map_or_default(|limit| format!(": {limit}"));
        error(&format!("sequence {sequence} is undecided{why}"));
        let found = Found { seed: self.search.seed, sequence };
        let file = save_undecided(&**self.source, found, &self.search.out)?
            .inspect_err(|why| error(why))
            .ok()?;
        if self.search.json {
            error(&format!(
                "to see it: {} replay {}",
                typed(),
                shell_quoted(&file.to_string_lossy())
            ));
        }
        Some(file)
    }
}

/// The findings that a result shows: the shortest of each signature.
fn shown<'f, M: Checked>(
    result: &SearchResult,
    saved: &'f SavedFindings<M>,
) -> Vec<(Option<&'f Path>, &'f Finding<M>)> {
    let of = |scenario: &Value| saved.iter().find(|(_, it)| it.file.to_value() == *scenario);
    let shown = result.findings.iter().filter_map(|finding| of(&finding.scenario));
    shown.map(|(file, finding)| (file.as_deref(), finding)).collect()
}

/// The field `file` of a finding in the result.
pub(super) fn file_field(file: Option<&Path>) -> String {
    file.map_or(String::new(), |file| file.display().to_string())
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
