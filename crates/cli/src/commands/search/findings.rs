//! Shrinks the violations of a search, and prints one finding for each cause, as soon as it is known.

use super::run::SearchRun;
use crate::commands::shrink::CUT_SHORT;
use crate::lab::Failed;
use crate::lab::output::{error, print, print_json, width};
use crate::report::{Causes, Finding, SearchResult, next_steps};
use highwater_base::sort;
use highwater_engine::model::Checked;
use highwater_engine::scenario::Found;
use highwater_engine::search::{Ended, Groups, Results, Shrunk};
use highwater_render::Picture;
use highwater_types::PropertyId;
use indicatif::ProgressBar;
use serde_json::json;
use std::path::Path;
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
    /// The causes that have been printed.
    causes: Causes,
    /// What to do about the first finding.
    next: String,
}

impl<'r, M: Checked> Findings<'r, M> {
    pub(super) fn new(run: &'r SearchRun<'r, M>) -> Self {
        let (shrunk, spent, is_cut_short, causes, next) = Default::default();
        Self { run, shrunk, spent, is_cut_short, causes, next }
    }

    /// The shrunk candidates of `groups`, in their order. None is shrunk twice.
    pub(super) fn shrunk(&mut self, groups: &Groups) -> Result<Vec<Shrunk<M>>, Failed> {
        let place = |shrunk: &[Shrunk<M>], target, candidate| {
            shrunk.iter().position(|it| (it.target, it.candidate) == (target, candidate))
        };
        let known: Vec<_> = self.shrunk.iter().map(|it| (it.target, it.candidate)).collect();
        let new = groups.filtered(&|target, candidate| !known.contains(&(target, candidate)));
        let (started, limit) = (Instant::now(), self.run.search.shrink_for);
        let (spent, is_cut_short) = (self.spent, &self.is_cut_short);
        let new = self.run.shrink(&new, &|| {
            let is_late = limit.is_some_and(|limit| spent + started.elapsed() >= limit);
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
            let mut saved = Vec::new();
            for Shrunk { case, candidate, .. } in self.shrunk(&groups)? {
                let found = Found { seed: search.seed, sequence: candidate.sequence };
                let finding = Finding::new(&case, Some(found));
                // The end of the search reports a file that cannot be written.
                saved.extend(finding.save(&search.out).map(|file| (file, finding)));
            }
            let saved: Vec<_> = saved.iter().map(|(file, it)| (file.as_path(), it)).collect();
            self.print(&saved).map(drop)
        })
    }

    /// Prints the findings with new causes; only the very first with its run. Returns the cause of each.
    fn print(&mut self, findings: &[(&Path, &Finding<M>)]) -> Result<Vec<usize>, Failed> {
        let mut order: Vec<_> = (0..findings.len()).collect();
        sort::by_key(&mut order, |&number| {
            let Finding { property, file, .. } = findings[number].1;
            let is_grave = GRAVE.iter().any(|grave| grave.name() == property.name());
            (!is_grave, file.scenario.operations.len())
        });
        let mut causes = vec![0; findings.len()];
        for number in order {
            let (file, finding) = findings[number];
            let picture = super::progress::explaining(|| Picture::of(&finding.file));
            let (cause, is_new) = self.causes.of(&picture);
            causes[number] = cause;
            if is_new && cause == 0 {
                self.next = next_steps(&finding.file, &picture, file, &self.run.search.out);
                print(&picture.coloured_text_of_a_finding(width()))?;
            } else if is_new {
                print(&format!("\n{}", picture.text_without_the_run()))?;
            }
            if is_new && self.run.search.keeps_going() {
                print(&format!("saved as {}\n", file.display()))?;
            }
        }
        Ok(causes)
    }

    /// Prints the result of the search, whose `findings` these are. Returns what to do next.
    pub(super) fn report(
        mut self,
        result: &SearchResult,
        findings: &[(&Path, &Finding<M>)],
    ) -> Result<String, Failed> {
        let cut_short = if *self.is_cut_short.get_mut() { CUT_SHORT } else { "" };
        if self.run.search.json {
            cut_short.lines().for_each(error);
            return print_json(&json!(result)).map(|()| String::new());
        }
        let numbers = self.print(findings)?;
        let mut causes = vec![Vec::new(); self.causes.len()];
        for (finding, cause) in result.findings.iter().zip(numbers) {
            causes[cause].push(finding);
        }
        let appendix = result.appendix(self.run.search.show_coverage);
        print(&(result.text_by_cause(causes) + &appendix + cut_short))?;
        Ok(self.next)
    }
}
