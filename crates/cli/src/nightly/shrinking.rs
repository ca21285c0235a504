//! Shrinks the runs of a nightly run within one budget: first those that show something new, then others of known kinds.

use super::backlog::Backlog;
use super::budget::Share;
use super::journal::Journal;
use super::saved::{FailingRun, FailureMode, failure_mode_of, length};
use crate::report::{Ending, Example, Finding, NightlyFinding};
use highwater_base::text::counted;
use highwater_base::{parallel, sort, stop};
use highwater_engine::model::Checked;
use highwater_engine::search::shrink::{Case, Shrinker, Target};
use highwater_engine::watch::Symptom;
use std::mem::take;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Instant;

impl<M: Checked> Journal<'_, M> {
    /// Shrinks the runs that were saved as they were, while the budget lasts. `sooner` may have a shorter one.
    pub(super) fn shrink_saved(&self, sooner: &dyn Fn(&Symptom) -> Option<FailingRun<M>>) {
        let mut runs = take(&mut self.state().saved.unshrunk);
        for (_, run) in &mut runs {
            if let Some(sooner) = (!stop::is_overdue()).then(|| sooner(&run.symptom)).flatten() {
                *run = sooner;
            }
        }
        runs.append(&mut self.state().backlog.new);
        // The first violation of a run is nearest to its bug.
        sort::by_key(&mut runs, |(_, FailingRun { symptom, case, .. })| {
            (symptom.is_later, case.scenario.operations.len(), symptom.clone())
        });
        self.state().backlog.budget.begin();
        let next = AtomicUsize::new(0);
        let examples = parallel::map(runs.len(), |_| {
            let number = next.fetch_add(1, Relaxed);
            Some((number, self.shrink_new(&runs[number])?))
        });
        let mut examples: Vec<_> = examples.into_iter().flatten().collect();
        sort::by_key(&mut examples, |(number, _)| *number);
        for (number, example) in examples {
            self.keep_parts(&example, &runs[number].1.stage);
        }
        self.state().backlog.budget.end();
    }

    fn shrink_new(&self, (index, run): &(usize, FailingRun<M>)) -> Option<Arc<Example<M>>> {
        if !self.may_shrink() {
            self.state().backlog.new.push((*index, run.clone()));
            return None;
        }
        let Some((case, is_cut_short)) = self.shrunk(run) else {
            self.note(NightlyFinding::nondeterminism(run.symptom.property, run.found, &run.stage));
            return None;
        };
        let finding = Finding::new(&case, run.found);
        let explained = self
            .within_budget(|| Some((failure_mode_of(&finding)?, Arc::new(Example::of(finding)))));
        self.state().backlog.cut_short += u64::from(is_cut_short || explained.is_none());
        if explained.is_none() {
            self.put_unexplained(*index, &FailingRun { case, ..run.clone() });
        }
        let (mode, example) = explained??;
        self.is_shortest(&example.finding, &mode);
        self.put(Some(*index), mode, &example, &run.stage);
        Some(example)
    }

    /// Shrinks all runs that wait, until this share of the budget is spent.
    pub(super) fn shrink_backlog(&self, share: Share) {
        self.state().backlog.budget.share = share;
        self.shrink_saved(&|_| None);
        while self.may_shrink() && !self.state().backlog.further.is_empty() {
            let runs = self.state().backlog.next_round();
            self.shrink_further(&runs);
        }
    }

    /// Spends the rest of the budget, and says what it was enough for.
    pub(super) fn finish_shrinking(&self) -> (Ending, String) {
        self.shrink_backlog(Share::All);
        let Backlog { budget, new, cut_short, .. } = &self.state().backlog;
        let [spent, limit] = [budget.spent(), budget.limit].map(|it| it.as_secs_f64());
        let mut did = format!("took {spent:.1} s of {limit:.1} s in all stages");
        if let runs @ 1.. = new.len() as u64 + cut_short {
            let runs = counted(runs, "saved run");
            did += &format!("; {runs} not fully shrunk: run `shrink`, or raise --shrink-for");
        }
        (self.ending(), did)
    }

    /// Shrinks further runs, and keeps those that have a new signature or are shorter.
    pub(super) fn shrink_further(&self, runs: &[FailingRun<M>]) {
        self.state().backlog.budget.begin();
        let shrunk = parallel::map(runs.len(), |number| {
            let (case, _) = self.may_shrink().then(|| self.shrunk(&runs[number]))??;
            let finding = Finding::new(&case, runs[number].found);
            Some((self.within_budget(|| failure_mode_of(&finding))??, finding, &runs[number].stage))
        });
        let mut shrunk: Vec<_> = shrunk.into_iter().flatten().collect();
        sort::by_key(&mut shrunk, |(_, finding, _)| length(finding));
        // Explaining a run takes much longer than shrinking it.
        shrunk.retain(|(mode, finding, _)| self.is_shortest(finding, mode));
        let examples = parallel::map(shrunk.len(), |number| {
            let (mode, finding, stage) = &shrunk[number];
            let explain = || (mode.clone(), Arc::new(Example::of(finding.clone())), *stage);
            self.may_shrink().then(|| self.within_budget(explain))?
        });
        let mut examples: Vec<_> = examples.into_iter().flatten().collect();
        sort::by_key(&mut examples, |(_, example, _)| example.is_mixed());
        for (mode, example, stage) in examples {
            self.keep_parts(&example, stage);
            self.keep(mode, &example, stage);
        }
        self.state().backlog.budget.end();
    }

    fn may_shrink(&self) -> bool {
        !stop::is_overdue() && self.state().backlog.budget.is_open()
    }

    /// Returns the result of `work`, if it has ended within the budget. Half of an explanation would name no cause.
    pub(super) fn within_budget<T>(&self, work: impl FnOnce() -> T) -> Option<T> {
        let left = self.state().backlog.budget.left();
        self.state().backlog.budget.begin();
        let result = stop::within(Some(left), || stop::attempt(work).filter(|_| !stop::is_over()));
        self.state().backlog.budget.end();
        result
    }

    /// The shrunk run, and whether time ran out. `None` if the violation does not recur.
    fn shrunk(&self, run: &FailingRun<M>) -> Option<(Case<M>, bool)> {
        let mut shrinker =
            Shrinker::judged_by(&run.symptom, Target::of(&run.case.failure), || true);
        let mut result = Some((run.case.clone(), true));
        let shrink =
            || result = shrinker.shrink(&run.case.scenario).map(|it| (it, stop::is_over()));
        let time = self.state().backlog.budget.for_one();
        self.within_budget(|| stop::within(Some(time), shrink));
        result
    }

    /// Whether no run that fails in this way was as short. Notes its length.
    fn is_shortest(&self, finding: &Finding<M>, mode: &FailureMode) -> bool {
        let (key, mut state) = ((finding.file.scenario.model.title(), mode.clone()), self.state());
        let shortest = state.backlog.shortest.entry(key).or_insert(usize::MAX);
        length(finding) < std::mem::replace(shortest, length(finding).min(*shortest))
    }

    fn keep_parts(&self, example: &Example<M>, stage: &str) {
        if !self.may_shrink() {
            return;
        }
        let (started, time) = (Instant::now(), self.state().backlog.budget.for_one());
        let parts =
            || self.with_examples(|known| example.parts(known, &|| started.elapsed() < time));
        for part in self.within_budget(parts).unwrap_or_default() {
            if let Some(mode) = failure_mode_of(&part.finding) {
                self.keep(mode, &Arc::new(part), stage);
            }
        }
    }
}
