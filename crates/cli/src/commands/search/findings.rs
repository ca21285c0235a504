//! Shrinks the violations of a search, and prints one finding for each cause, as soon as it is known.

use super::progress::explaining;
use super::run::SearchRun;
use crate::commands::shrink::CUT_SHORT;
use crate::lab::output::{error, print, print_json, width};
use crate::lab::{Failed, interrupt};
use crate::report::{
    Cause, Causes, Finding, FindingResult, HIDDEN_SEQUENCES, SearchResult, next_steps,
};
use highwater_base::sort;
use highwater_engine::model::Checked;
use highwater_engine::scenario::Found;
use highwater_engine::search::{Ended, Groups, Results, Shrunk};
use highwater_types::PropertyId;
use indicatif::ProgressBar;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// A record is lost, or replicas differ. Other violations are often only steps towards these.
pub(super) const GRAVE: [PropertyId; 2] =
    [PropertyId::AckedDurability, PropertyId::CommittedPrefixAgreement];

/// The findings of a search so far.
pub(super) struct Findings<'r, M: Checked> {
    run: &'r SearchRun<'r, M>,
    shrunk: Vec<Shrunk<M>>,
    /// The time that shrinking has taken.
    spent: Duration,
    is_cut_short: AtomicBool,
    causes: Causes<M>,
    /// The files of the printed examples, by their usual names.
    printed: BTreeMap<String, PathBuf>,
    /// What to do about the first finding.
    next: String,
}

impl<'r, M: Checked> Findings<'r, M> {
    pub(super) fn new(run: &'r SearchRun<'r, M>) -> Self {
        let (shrunk, spent, is_cut_short, printed, next) = Default::default();
        Self { run, shrunk, spent, is_cut_short, causes: Causes(Vec::new()), printed, next }
    }

    /// The shrunk candidates of `groups`, in their order. None is shrunk twice.
    pub(super) fn shrunk(&mut self, groups: &Groups) -> Result<Vec<Shrunk<M>>, Failed> {
        let place = |shrunk: &[Shrunk<M>], target, candidate| {
            shrunk.iter().position(|it| (it.target, it.candidate) == (target, candidate))
        };
        let known: Vec<_> = self.shrunk.iter().map(|it| (it.target, it.candidate)).collect();
        let new = groups.filtered(&|target, candidate| !known.contains(&(target, candidate)));
        let (started, is_in_time, is_cut_short) =
            (Instant::now(), self.is_in_time(), &self.is_cut_short);
        let new = self.run.shrink(&new, &|| {
            let is_late = !is_in_time();
            is_cut_short.fetch_or(is_late, Ordering::Relaxed);
            !is_late
        })?;
        self.spent += started.elapsed();
        self.shrunk.extend(new);
        let wanted = groups.iter().flat_map(|(target, group)| {
            group.candidates.iter().map(move |&candidate| (target, candidate))
        });
        let places =
            wanted.filter_map(|(target, candidate)| place(&self.shrunk, target, candidate));
        Ok(places.map(|place| self.shrunk[place].clone()).collect())
    }

    /// While the search goes on: shrinks, saves and prints a run for each new kind of violation.
    pub(super) fn print_new(&mut self, results: &Results, bar: &ProgressBar) -> Result<(), Failed> {
        let search = self.run.search;
        // `--certify` replaces findings afterwards.
        let is_wanted = search.keeps_going() && !search.json && !search.certify.is_asked_for();
        if !is_wanted || results.ended != Ended::Complete {
            return Ok(());
        }
        let is_new = |target| self.shrunk.iter().all(|known| known.target != target);
        let new = results.groups.iter().filter(|&(target, _)| is_new(target));
        let new: Vec<_> = new.map(|(target, group)| (target, group.candidates[0])).collect();
        if new.is_empty() {
            return Ok(());
        }
        let groups = results.groups.filtered(&|target, one| new.contains(&(target, one)));
        bar.suspend(|| {
            let shrunk = self.shrunk(&groups)?;
            let findings = shrunk.iter().map(|Shrunk { case, candidate, .. }| {
                Finding::new(case, Some(Found { seed: search.seed, sequence: candidate.sequence }))
            });
            self.add(findings.collect());
            self.print_new_causes()
        })
    }

    /// Whether there is time left for shrinking, which begins now.
    fn is_in_time(&self) -> impl Fn() -> bool + Sync + use<M> {
        let (started, spent, limit) = (Instant::now(), self.spent, self.run.search.shrink_for);
        move || limit.is_none_or(|limit| spent + started.elapsed() < limit)
    }

    fn add(&mut self, mut findings: Vec<Finding<M>>) {
        sort::by_key(&mut findings, |Finding { property, file, .. }| {
            let is_grave = GRAVE.iter().any(|grave| grave.name() == property.name());
            (!is_grave, file.scenario.operations.len())
        });
        let is_in_time = self.is_in_time();
        explaining(|| {
            if self.run.search.keeps_going() {
                self.causes.add(findings, &is_in_time);
            } else {
                self.causes.0.extend(findings.into_iter().map(Cause::of));
            }
        });
    }

    /// Saves and prints the examples of new causes; only the very first with its run.
    fn print_new_causes(&mut self) -> Result<(), Failed> {
        let search = self.run.search;
        for Cause { example, picture, .. } in &self.causes.0 {
            let name = example.file_name();
            if self.printed.contains_key(&name) {
                continue;
            }
            // The end of the search reports a folder that cannot be written.
            let saved = example.save(&search.out);
            let file = saved.as_ref().map_or_else(|_| search.out.join(&name), PathBuf::clone);
            if self.printed.is_empty() {
                self.next = next_steps(&example.file, picture, &file, &search.out);
                print(&picture.coloured_text_of_a_finding(width()))?;
            } else {
                print(&format!("\n{}", picture.text_without_the_run()))?;
            }
            if search.keeps_going() && saved.is_ok() {
                print(&format!("saved as {}\n", file.display()))?;
            }
            self.printed.insert(name, file);
        }
        Ok(())
    }

    /// Prints the result of the search, whose `findings` these are. Returns what to do next.
    pub(super) fn report(
        mut self,
        result: &SearchResult,
        findings: &[(&Path, &Finding<M>)],
    ) -> Result<String, Failed> {
        let SearchRun { search, model, source_of, selection, .. } = self.run;
        let cut_short = if *self.is_cut_short.get_mut() { CUT_SHORT } else { "" };
        if search.json {
            cut_short.lines().for_each(error);
            return print_json(&json!(result)).map(|()| String::new());
        }
        self.add(findings.iter().map(|&(_, finding)| finding.clone()).collect());
        self.print_new_causes()?;
        if search.keep_going && !result.stopped {
            let ([start, end], is_in_time) = (result.ranges[0], self.is_in_time());
            let sequences =
                (search.seed, start..end.min(start.saturating_add(HIDDEN_SEQUENCES)), *selection);
            let started = Instant::now();
            let is_late = || search.duration.is_some_and(|limit| started.elapsed() >= limit / 4);
            let proceed = || is_in_time() && !is_late() && !interrupt::is_requested();
            explaining(|| self.causes.add_hidden(model, source_of, sequences, &proceed));
            self.print_new_causes()?;
        }
        print(&(self.summary(result) + &result.appendix(search.show_coverage) + cut_short))?;
        Ok(self.next)
    }

    /// The result, with the printed example of each cause.
    fn summary(&self, result: &SearchResult) -> String {
        let example = |Cause { example, members, .. }: &Cause<M>| FindingResult {
            signature: example.signature.clone(),
            invariant: example.property.name().into(),
            operation: example.file.scenario.operations.len(),
            count: result
                .findings
                .iter()
                .filter(|it| members.contains(&it.signature))
                .map(|it| it.count)
                .max()
                .unwrap_or(1),
            sequence: example.file.found.map_or(0, |found| found.sequence),
            file: self.printed[&example.file_name()].display().to_string(),
            scenario: example.file.to_value(),
        };
        let examples: Vec<_> = self.causes.0.iter().map(example).collect();
        let causes = self.causes.0.iter().zip(&examples).map(|(cause, example)| {
            let members = result.findings.iter().filter(|it| cause.members.contains(&it.signature));
            [example].into_iter().chain(members.filter(|it| it.file != example.file)).collect()
        });
        result.text_by_cause(&causes.collect::<Vec<_>>())
    }
}
