//! Reduces findings to one for each bug. A bug violates several invariants, each in several ways.

use crate::report::{Finding, Symptoms};
use highwater_base::parallel;
use highwater_engine::model::{Checked, with_rule};
use highwater_engine::run::{NO_PANIC, Scenario, run};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{Campaign, Groups, Source, Stop, shrink_all};
use highwater_render::Picture;
use highwater_types::Selection;
use std::ops::Range;

/// Number of sequences in a quick search for hidden causes.
pub(crate) const HIDDEN_SEQUENCES: u64 = 16_384;

/// The causes of the findings so far, in the order in which they became known.
pub(crate) struct Causes<M: Checked>(pub(crate) Vec<Cause<M>>);

/// A bug, and a run that shows it.
pub(crate) struct Cause<M: Checked> {
    pub(crate) example: Finding<M>,
    /// The example's picture. Its first remedy names the cause.
    pub(crate) picture: Picture,
    pub(crate) symptoms: Symptoms,
    /// The signatures of the findings with this cause. The example is the first one, or was derived from it.
    pub(crate) members: Vec<String>,
}

impl<M: Checked> Cause<M> {
    pub(crate) fn of(example: Finding<M>) -> Self {
        let picture = Picture::of(&example.file);
        Self {
            symptoms: Symptoms::of(&picture),
            members: vec![example.signature.clone()],
            example,
            picture,
        }
    }

    fn rules(&self) -> impl Iterator<Item = &str> + Clone {
        self.picture.remedies.iter().take(1).flat_map(|it| &it.rules).map(|(name, _)| name.as_str())
    }

    /// Whether its run involves several rules: any one of them prevents it, or only all together.
    fn is_mixed(&self) -> bool {
        self.picture.remedies.len() > 1 || self.rules().count() > 1
    }

    /// If only several rules together prevent it, a run for each: the example, with the other rules enabled.
    fn split(self, proceed: &dyn Fn() -> bool) -> Vec<Self> {
        let part = |rule| {
            let scenario =
                under(&self.example.file.scenario, self.rules().filter(|&it| it != rule))?;
            let verdict = run(&scenario, self.example.file.usual());
            let target = Target::of(verdict.failure_of(self.example.property)?);
            let case = Shrinker::new(target, proceed).shrink(&scenario)?;
            Some(Self { members: self.members.clone(), ..Self::of(Finding::new(&case, None)) })
        };
        let parts: Vec<_> =
            self.rules().filter(|_| self.rules().count() > 1).filter_map(part).collect();
        if parts.is_empty() { vec![self] } else { parts }
    }
}

impl<M: Checked> Causes<M> {
    /// Adds findings. Of those with a new cause, the first becomes its example.
    pub(crate) fn add(&mut self, mut findings: Vec<Finding<M>>, proceed: &dyn Fn() -> bool) {
        findings.retain(|new| self.0.iter().all(|it| !it.members.contains(&new.signature)));
        self.add_new(&findings, proceed);
    }

    fn add_new(&mut self, findings: &[Finding<M>], proceed: &dyn Fn() -> bool) {
        let all = parallel::map(findings.len(), |number| Cause::of(findings[number].clone()));
        // A run with one remedy names its cause beyond doubt, so such runs come first.
        let (mixed, plain): (Vec<_>, Vec<_>) = all.into_iter().partition(Cause::is_mixed);
        for cause in plain {
            self.insert(cause);
        }
        for cause in mixed {
            let parts =
                if self.explaining(&cause).is_some() { vec![cause] } else { cause.split(proceed) };
            for part in parts {
                match self.explaining(&part) {
                    Some(known) => self.0[known].members.extend(part.members),
                    None => self.insert(part),
                }
            }
        }
    }

    /// If the rules of the known causes prevent `new`, the index of one of these causes.
    fn explaining(&self, new: &Cause<M>) -> Option<usize> {
        let with =
            |(rule, _): &(String, _)| self.0.iter().position(|it| it.rules().any(|it| it == rule));
        let mut remedies = new.picture.remedies.iter().filter(|_| new.example.property != NO_PANIC);
        remedies.find_map(|remedy| remedy.rules.iter().map(with).min()?)
    }

    /// Adds a cause, and merges it with all that are like it. The oldest keeps its example.
    fn insert(&mut self, new: Cause<M>) {
        let is_like = |known: &Cause<M>| known.symptoms.are_like(&new.symptoms);
        let Some(oldest) = self.0.iter().position(is_like) else { return self.0.push(new) };
        let others: Vec<_> = self.0.extract_if(oldest + 1.., |it| is_like(it)).collect();
        for other in others.into_iter().chain([new]) {
            self.0[oldest].symptoms.add(other.symptoms);
            self.0[oldest].members.extend(other.members);
        }
    }

    /// A search shrinks only a few runs of each kind of violation, so a frequent bug can hide a rare one. This searches
    /// `model` again with the rules of the known causes, until no new rule is needed. Returns the number of sequences.
    pub(crate) fn add_hidden(
        &mut self,
        model: &M,
        source_of: &dyn Fn(&M) -> Box<dyn Source<M> + Send>,
        (seed, range, selection): (u64, Range<u64>, Selection),
        proceed: &(dyn Fn() -> bool + Sync),
    ) -> u64 {
        let (mut searched, mut sequences) = (model.title(), 0);
        while let Some(corrected) = with_rules(model, self.0.iter().flat_map(Cause::rules))
            && corrected.title() != searched
            && proceed()
        {
            searched = corrected.title();
            let (source, stop) = (&source_of(&corrected), Stop::AtFirstViolation);
            let campaign = Campaign {
                source,
                seed,
                range: range.clone(),
                selection,
                stop,
                check_determinism: false,
            };
            let results = campaign.run::<M>(proceed, |_| ());
            sequences += results.tally.sequences;
            let groups = worth_shrinking(&results.groups, true);
            // The verdict stands, so a run that does not repeat can be left to a search after the fixes.
            let shrunk = shrink_all(source, seed, &groups, proceed, || ()).unwrap_or_default();
            let findings = shrunk.iter().map(|it| {
                Finding::new(&it.case, Some(Found { seed, sequence: it.candidate.sequence }))
            });
            self.add_new(&findings.collect::<Vec<_>>(), proceed);
        }
        sequences
    }
}

/// The model with these rules enabled. A remedy may name a variant instead, which is skipped.
fn with_rules<'r, M: Checked>(model: &M, rules: impl Iterator<Item = &'r str>) -> Option<M> {
    let mut model = rules.fold(model.clone(), |it, rule| with_rule(&it, rule).unwrap_or(it));
    model.complete().ok().map(|()| model)
}

fn under<'r, M: Checked>(
    scenario: &Scenario<M>,
    rules: impl Iterator<Item = &'r str>,
) -> Option<Scenario<M>> {
    let model = with_rules(&scenario.model, rules)?;
    model.start(scenario.start)?;
    Some(Scenario { model, ..scenario.clone() })
}

/// The candidates to shrink. A slow run takes minutes, so one of each kind must do.
pub(crate) fn worth_shrinking(groups: &Groups, is_slow: bool) -> Groups {
    let firsts: Vec<_> =
        groups.iter().map(|(target, group)| (target, group.candidates[0])).collect();
    groups.filtered(&|target, one| !is_slow || firsts.contains(&(target, one)))
}
