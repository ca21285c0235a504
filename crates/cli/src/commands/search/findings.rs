//! Shrinks the violations of a search, and prints one finding for each cause, as soon as it is known.

use super::conclusion::file_field;
use super::progress::explaining;
use super::run::SearchRun;
use crate::commands::shrink::CUT_SHORT;
use crate::lab::deadline::in_time;
use crate::lab::output::{error, print, print_json, width};
use crate::lab::{Failed, interrupt};
use crate::report::{
    Example, Finding, FindingResult, HIDDEN_SEQUENCES, SearchResult, by_cause, corrected,
    next_steps, rank, representatives, unshrunk, worth_shrinking,
};
use highwater_base::{parallel, sort, stop};
use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Ended, Groups, Results, Shrunk, Stop, shrink_all};
use highwater_render::story_after;
use indicatif::ProgressBar;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The findings of a search so far.
pub(super) struct Findings<'r, M: Checked> {
    run: &'r SearchRun<'r, M>,
    pub(super) shrunk: Vec<Shrunk<M>>,
    /// The time for shrinking, and how much it has taken.
    pub(super) limit: Option<Duration>,
    spent: Duration,
    is_cut_short: bool,
    /// The explained runs, each with the signature of the finding from which it comes.
    examples: Vec<(String, Example<M>)>,
    /// The files of the printed examples, by their usual names; `None` if one could not be written.
    printed: BTreeMap<String, Option<PathBuf>>,
    /// The story of the first finding, and what to do about it.
    next: String,
}

impl<'r, M: Checked> Findings<'r, M> {
    pub(super) fn new(run: &'r SearchRun<'r, M>) -> Self {
        let (shrunk, spent, is_cut_short, examples, printed, next) = Default::default();
        Self {
            run,
            shrunk,
            limit: run.search.shrink_for,
            spent,
            is_cut_short,
            examples,
            printed,
            next,
        }
    }

    /// The shrunk candidates of `groups`, in their order. None is shrunk twice.
    pub(super) fn shrunk(&mut self, groups: &Groups) -> Result<Vec<Shrunk<M>>, Failed> {
        let index_of = |shrunk: &[Shrunk<M>], target, candidate| {
            shrunk.iter().position(|it| (it.target, it.candidate) == (target, candidate))
        };
        let known: Vec<_> = self.shrunk.iter().map(|it| (it.target, it.candidate)).collect();
        let new = groups.filtered(&|target, candidate| !known.contains(&(target, candidate)));
        let started = Instant::now();
        let (new, is_over) =
            stop::within(self.time_left(), || (self.run.shrink(&new), stop::is_over()));
        let new = new?;
        self.is_cut_short |= is_over && !new.is_empty();
        self.spent += started.elapsed();
        self.shrunk.extend(new);
        let wanted = groups.iter().flat_map(|(target, group)| {
            group.candidates.iter().map(move |&candidate| (target, candidate))
        });
        let indices =
            wanted.filter_map(|(target, candidate)| index_of(&self.shrunk, target, candidate));
        Ok(indices.map(|index| self.shrunk[index].clone()).collect())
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
            self.add(shrunk.iter().map(|it| self.run.finding(it)).collect());
            self.print_new_causes()
        })
    }

    fn time_left(&self) -> Option<Duration> {
        self.limit.map(|it| it.saturating_sub(self.spent))
    }

    /// Whether there is time left for shrinking, which begins now.
    pub(super) fn is_in_time(&self) -> impl Fn() -> bool + Sync + use<M> {
        let (started, spent, limit) = (Instant::now(), self.spent, self.limit);
        move || limit.is_none_or(|limit| spent + started.elapsed() < limit)
    }

    fn is_explained(&self, signature: &str) -> bool {
        self.examples.iter().any(|(origin, _)| origin == signature)
    }

    /// Explains those findings that are not known yet.
    fn add(&mut self, mut findings: Vec<Finding<M>>) {
        findings.retain(|new| !self.is_explained(&new.signature));
        self.explain(findings);
    }

    fn explain(&mut self, mut findings: Vec<Finding<M>>) {
        sort::by_key(&mut findings, |it| {
            (rank(it.property.name()), it.file.scenario.operations.len())
        });
        let (is_in_time, keeps_going) = (self.is_in_time(), self.run.search.keeps_going());
        explaining(|| {
            let limit = self.run.search.shrink_for;
            let new = parallel::map(findings.len(), |number| {
                in_time(limit, || Example::of(findings[number].clone()))
            });
            let mut new: Vec<_> = new.into_iter().flatten().collect();
            sort::by_key(&mut new, Example::is_mixed);
            // Only the first finding is printed with its run.
            if self.examples.is_empty() {
                self.put_easiest_first(&mut new, &is_in_time);
            }
            for example in new {
                let parts = || in_time(limit, || example.parts(&self.known(), &is_in_time));
                let parts = keeps_going.then(parts).flatten();
                let origin = example.finding.signature.clone();
                let all = parts.into_iter().flatten().chain([example]);
                self.examples.extend(all.map(|it| (origin.clone(), it)));
            }
        });
    }

    /// Lets a much shorter run of the same bug go before the gravest one.
    fn put_easiest_first(&mut self, new: &mut [Example<M>], proceed: &dyn Fn() -> bool) {
        let Some(first) = new.first() else { return };
        let is_easier =
            |it: &usize| new[*it].signature == first.signature && new[*it].is_easier_than(first);
        if let Some(easiest) = (1..new.len()).filter(is_easier).min_by_key(|&it| new[it].length()) {
            new[..=easiest].rotate_right(1);
        }
        if !self.run.source.is_slow() && !self.run.search.certify.is_asked_for() {
            let shorter =
                in_time(self.time_left(), || new[0].shorter(self.run.selection, proceed)).flatten();
            self.examples.extend(shorter.map(|it| (new[0].finding.signature.clone(), it)));
        }
    }

    fn known(&self) -> Vec<&Example<M>> {
        self.examples.iter().map(|(_, example)| example).collect()
    }

    /// For each cause, the index of its printed or else its oldest example, and the signatures of its findings.
    fn causes(&self) -> Vec<(usize, Vec<&String>)> {
        let known = self.known();
        let shown = representatives(&known);
        let causes = by_cause(&shown.iter().map(|&it| &known[it].symptoms).collect::<Vec<_>>());
        let cause = |members: Vec<usize>| {
            let is_printed =
                |it: &usize| self.printed.contains_key(&known[*it].finding.file_name());
            let oldest = members.iter().map(|&it| shown[it]).min().unwrap_or_default();
            (
                members.iter().copied().find(is_printed).unwrap_or(oldest),
                members.iter().map(|&it| &self.examples[it].0).collect(),
            )
        };
        causes.into_iter().map(cause).collect()
    }

    /// A search shrinks only a few runs of each kind of violation, so a frequent bug can hide a rare one. This searches
    /// again with the rules of the known causes, until no new rule is needed.
    fn add_hidden(&mut self, [start, end]: [u64; 2]) {
        let SearchRun { search, model, source_of, selection, .. } = self.run;
        let (started, is_in_time, mut searched) =
            (Instant::now(), self.is_in_time(), model.title());
        let is_late = || search.duration.is_some_and(|limit| started.elapsed() >= limit / 4);
        let proceed = || is_in_time() && !is_late() && !interrupt::is_requested();
        while let Some(corrected) = corrected(model, &self.known())
            && corrected.title() != searched
            && proceed()
        {
            searched = corrected.title();
            let campaign = Campaign {
                source: &source_of(&corrected),
                seed: search.seed,
                range: start..end.min(start.saturating_add(HIDDEN_SEQUENCES)),
                selection: *selection,
                stop: Stop::AtFirstViolation,
                check_determinism: false,
            };
            let time = self.time_left().into_iter().chain(search.duration.map(|it| it / 4)).min();
            let find_and_shrink = || {
                let groups = worth_shrinking(&campaign.run::<M>(proceed, |_| ()).groups, true);
                // The verdict stands, so a run that does not repeat can be left to a search after the fixes.
                shrink_all(campaign.source, search.seed, &groups, proceed, || ())
                    .unwrap_or_default()
            };
            let shrunk = explaining(|| in_time(time, find_and_shrink)).unwrap_or_default();
            self.explain(shrunk.iter().map(|it| self.run.finding(it)).collect());
        }
    }

    /// Saves and prints the examples of new causes; only the very first with its run.
    fn print_new_causes(&mut self) -> Result<(), Failed> {
        let search = self.run.search;
        for index in self.causes().into_iter().map(|(index, _)| index).collect::<Vec<_>>() {
            let Example { finding: example, picture, .. } = &self.examples[index].1;
            let name = example.file_name();
            if self.printed.contains_key(&name) {
                continue;
            }
            // The end of the search reports a folder that cannot be written.
            let file = stop::within(search.shrink_for, || example.save(&search.out)).ok();
            if self.printed.is_empty() {
                let report = picture.coloured_text_of_a_finding(width());
                self.next = story_after(&report, picture, width());
                if let Some(file) = &file {
                    self.next += &next_steps(
                        &example.file,
                        picture,
                        [file, &search.out],
                        search.html.is_some(),
                    );
                }
                print(&report)?;
            } else {
                print(&format!("\n{}", picture.text_without_the_run()))?;
            }
            if let Some(file) = file.as_ref().filter(|_| search.keeps_going()) {
                print(&format!("saved as {}\n", file.display()))?;
            }
            self.printed.insert(name, file);
        }
        Ok(())
    }

    /// Prints the result of the search, whose `findings` these are. Returns what to do next.
    pub(super) fn report(
        &mut self,
        result: &SearchResult,
        findings: &[(Option<&Path>, &Finding<M>)],
    ) -> Result<String, Failed> {
        let search = self.run.search;
        let cut_short = if self.is_cut_short { CUT_SHORT } else { "" };
        if search.json {
            cut_short.lines().for_each(error);
            return print_json(&json!(result)).map(|()| String::new());
        }
        self.add(findings.iter().map(|&(_, finding)| finding.clone()).collect());
        self.print_new_causes()?;
        for (file, finding) in findings.iter().filter(|it| !self.is_explained(&it.1.signature)) {
            let is_its = |it: &&Shrunk<M>| {
                (it.target.property, it.target.kind) == (finding.property, finding.kind)
            };
            let cases = self.shrunk.iter().filter(is_its).map(|it| &it.case);
            if let Some(case) =
                cases.min_by_key(|it| it.scenario.operations != finding.file.scenario.operations)
            {
                print(&unshrunk::not_drawn(&case.scenario.model, &case.failure, *file))?;
            }
        }
        if search.keep_going && !result.stopped {
            self.add_hidden(result.ranges[0]);
            self.print_new_causes()?;
        }
        print(&(self.summary(result) + cut_short))?;
        Ok(std::mem::take(&mut self.next))
    }

    /// The printed runs, each with its file if it is saved.
    pub(super) fn printed(&self) -> impl Iterator<Item = (Option<&Path>, &Finding<M>)> {
        let all = self.examples.iter().map(|(_, example)| &example.finding);
        all.filter_map(|it| Some((self.printed.get(&it.file_name())?.as_deref(), it)))
    }

    /// The result, with the printed example of each cause.
    fn summary(&self, result: &SearchResult) -> String {
        let causes = self.causes();
        let example = |(index, members): &(usize, Vec<&String>)| {
            let example = &self.examples[*index].1.finding;
            let counts = result.findings.iter().filter(|it| members.contains(&&it.signature));
            FindingResult {
                signature: example.signature.clone(),
                invariant: example.property.name().into(),
                operation: example.file.scenario.operations.len(),
                count: counts.map(|it| it.count).max().unwrap_or(1),
                sequence: example.file.found.map_or(0, |found| found.sequence),
                file: file_field(self.printed[&example.file_name()].as_deref()),
                scenario: example.file.to_value(),
            }
        };
        let examples: Vec<_> = causes.iter().map(example).collect();
        let causes = causes.iter().zip(&examples).map(|((_, members), example)| {
            let members = result.findings.iter().filter(|it| members.contains(&&it.signature));
            [example].into_iter().chain(members.filter(|it| it.file != example.file)).collect()
        });
        let others = result.findings.iter().filter(|it| !self.is_explained(&it.signature));
        let causes: Vec<_> = causes.chain(others.map(|it| vec![it])).collect();
        result.text_by_cause(&causes, self.run.search.show_coverage)
    }
}
