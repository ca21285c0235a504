//! Explains findings by the rules that prevent them. A bug violates several invariants, each in several ways.

use crate::report::{Finding, Symptoms};
use highwater_base::sort;
use highwater_engine::model::{Aftermath, Checked, with_rule};
use highwater_engine::run::{Failure, NO_PANIC, Phase, Run, Scenario, careful_if_it_panics, run};
use highwater_engine::scenario::Expectation;
use highwater_engine::search::Groups;
use highwater_engine::search::shrink::{Judge, Shrinker, Target};
use highwater_registry::similar::SimilarRuns;
use highwater_render::Picture;
use highwater_types::Selection;
use std::collections::BTreeMap;

/// Number of sequences in a quick search for hidden causes.
pub(crate) const HIDDEN_SEQUENCES: u64 = 16_384;

/// The most operations of a run that is easy to read.
const EASY_MAX: usize = 16;

/// Number of runs near a long one that are tried for an earlier violation.
const NEAR_RUNS: u64 = 512;

/// A shrunk run, and what it says about its bug.
pub(crate) struct Example<M: Checked> {
    pub(crate) finding: Finding<M>,
    /// Its first remedy names the cause.
    pub(crate) picture: Picture,
    pub(crate) signature: String,
    pub(crate) symptoms: Symptoms,
}

impl<M: Checked> Example<M> {
    pub(crate) fn of(finding: Finding<M>) -> Self {
        let picture = picture_of(&finding);
        let (signature, symptoms) = Symptoms::of(&picture).unwrap_or_else(|| {
            (finding.kind_of_violation(), Symptoms::named(&finding.kind_of_violation()))
        });
        Self { finding, picture, signature, symptoms }
    }

    fn rules(&self) -> impl Iterator<Item = &str> + Clone {
        self.picture.remedies.iter().take(1).flat_map(|it| &it.rules).map(|(name, _)| name.as_str())
    }

    /// Whether its run involves several rules: any one of them prevents it, or only all together.
    pub(crate) fn is_mixed(&self) -> bool {
        self.picture.remedies.len() > 1 || self.rules().count() > 1
    }

    /// If it is mixed, the index of a `known` example that names one of its rules.
    pub(crate) fn explained_by(&self, known: &[&Self]) -> Option<usize> {
        if !self.is_mixed() || self.finding.property == NO_PANIC {
            return None;
        }
        let mut rules = self.picture.remedies.iter().flat_map(|it| &it.rules);
        rules.find_map(|(rule, _)| known.iter().position(|it| it.rules().eq([rule.as_str()])))
    }

    /// A much shorter run that a long one leads to if any violation will do, and that the same rules prevent.
    pub(crate) fn shorter(&self, selection: Selection, proceed: &dyn Fn() -> bool) -> Option<Self> {
        let scenario = (self.length() > EASY_MAX).then_some(&self.finding.file.scenario)?;
        let own =
            run(scenario, self.finding.file.usual()).failure_of(self.finding.property)?.clone();
        let judge = AnyViolation(selection, Failure { phase: Phase::Operations, ..own });
        // Other schedules take most of the time. They were tried for this run, and are tried below for any new one.
        let mut shrinker =
            Shrinker::judged_by(&judge, Target::of(&judge.1), proceed).keep_schedule(true);
        let near = near_violations(scenario, selection, proceed);
        let shrunk = near.iter().chain([scenario]).filter_map(|it| shrinker.shrink(it));
        let new = shrunk.filter(|it| it.scenario.operations != scenario.operations);
        let cases = new.filter_map(|any| {
            let target = Target::of(&first_failure(&any.scenario, selection)?);
            Shrinker::new(target, proceed).shrink(&any.scenario)
        });
        let mut easier: Vec<_> =
            cases.filter(|it| is_easier(it.scenario.operations.len(), self.length())).collect();
        // Naming the rules takes several searches, so as few runs as possible are explained.
        sort::by_key(&mut easier, |it| it.scenario.operations.len());
        let mut examples = easier.iter().map(|case| Self::of(Finding::new(case, None)));
        examples.find(|it| it.rules().eq(self.rules()))
    }

    /// Whether a reader is better off with this run, even if the other shows a graver violation.
    pub(crate) fn is_easier_than(&self, other: &Self) -> bool {
        is_easier(self.length(), other.length())
    }

    pub(crate) fn length(&self) -> usize {
        self.finding.file.scenario.operations.len()
    }

    /// If only several rules together prevent it, a run for each that is not `known`: this one, with the others enabled.
    pub(crate) fn parts(&self, known: &[&Self], proceed: &dyn Fn() -> bool) -> Vec<Self> {
        let part = |rule| {
            let Scenario { model, start, operations } = self.finding.file.scenario.clone();
            let model = with_rules(&model, self.rules().filter(|&it| it != rule))?;
            model.start(start)?;
            let scenario = Scenario { model, start, operations };
            let verdict = run(&scenario, self.finding.file.usual());
            let target = Target::of(verdict.failure_of(self.finding.property)?);
            let case = Shrinker::new(target, proceed).shrink(&scenario)?;
            Some(Self::of(Finding::new(&case, None)))
        };
        let is_new = |rule: &&str| !known.iter().any(|it| it.rules().eq([*rule]));
        self.rules().filter(|_| self.rules().count() > 1).filter(is_new).filter_map(part).collect()
    }
}

/// The picture of a finding. A long recovery after its violation is left to `replay`.
pub(crate) fn picture_of<M: Checked>(finding: &Finding<M>) -> Picture {
    let aftermath = match finding.file.expectation {
        Some(Expectation::Violated { property, phase: Phase::Operations, .. }) => {
            Aftermath::BrieflyAfter(property)
        }
        _ => Aftermath::Whole,
    };
    Picture::with_aftermath(&finding.file, aftermath)
}

const fn is_easier(length: usize, other_length: usize) -> bool {
    other_length > EASY_MAX && 3 * length <= 2 * other_length
}

/// For each invariant that is the first to be violated in a run near this one, the shortest such run.
fn near_violations<M: Checked>(
    scenario: &Scenario<M>,
    selection: Selection,
    proceed: &dyn Fn() -> bool,
) -> Vec<Scenario<M>> {
    let Scenario { model, start, operations } = scenario;
    let mut shortest = BTreeMap::<_, Scenario<M>>::new();
    let draw = SimilarRuns::usual(model).near;
    let runs = if model.facts().has_slow_steps { 0 } else { NEAR_RUNS };
    for index in (0..runs).take_while(|_| proceed()) {
        let mut near = scenario.with(draw(model, (*start, operations), index));
        let Some(first) = first_failure(&near, selection) else { continue };
        near.operations.truncate(first.operation);
        if shortest.get(&first.property()).is_none_or(|it| first.operation < it.operations.len()) {
            shortest.insert(first.property(), near);
        }
    }
    shortest.into_values().collect()
}

fn first_failure<M: Checked>(scenario: &Scenario<M>, selection: Selection) -> Option<Failure> {
    careful_if_it_panics(|is_careful| {
        let (mut run, mut operations) = (Run::of(scenario, selection), scenario.operations.iter());
        run.watch_for_panics(is_careful);
        while run.failures().is_empty() && !run.is_halted() {
            run.apply(operations.next()?);
        }
        run.failures().first().cloned()
    })
}

/// Takes a violation of any selected invariant for the given failure. One in recovery would hide most of its steps.
struct AnyViolation(Selection, Failure);

impl<M: Checked> Judge<M> for &AnyViolation {
    fn failure(&self, scenario: &Scenario<M>, _target: &Target) -> Option<Failure> {
        let first = first_failure(scenario, self.0)?;
        Some(Failure { operation: first.operation, ..self.1.clone() })
    }
}

/// For each example, the index of the one that stands for it: itself, or one that [explains](Example::explained_by) it.
pub(crate) fn representatives<M: Checked>(all: &[&Example<M>]) -> Vec<usize> {
    // A run with one remedy names its cause beyond doubt, so such runs come first.
    let (mixed, mut standing): (Vec<_>, Vec<_>) =
        (0..all.len()).partition(|&it| all[it].is_mixed());
    let mut representatives: Vec<_> = (0..all.len()).collect();
    for index in mixed {
        let known: Vec<_> = standing.iter().map(|&it| all[it]).collect();
        match all[index].explained_by(&known) {
            Some(known) => representatives[index] = standing[known],
            None => standing.push(index),
        }
    }
    representatives
}

/// The model with the rules that prevent `all`. A frequent bug can hide a rare one, but not in this model.
pub(crate) fn corrected<M: Checked>(model: &M, all: &[&Example<M>]) -> Option<M> {
    with_rules(model, representatives(all).into_iter().flat_map(|it| all[it].rules()))
}

/// The model with these rules enabled. A remedy may name a variant instead, which is skipped.
fn with_rules<'r, M: Checked>(model: &M, rules: impl Iterator<Item = &'r str>) -> Option<M> {
    let mut model = rules.fold(model.clone(), |it, rule| with_rule(&it, rule).unwrap_or(it));
    model.complete().ok().map(|()| model)
}

/// The candidates to shrink. A slow run takes minutes, so one of each kind must do.
pub(crate) fn worth_shrinking(groups: &Groups, is_slow: bool) -> Groups {
    let firsts: Vec<_> =
        groups.iter().map(|(target, group)| (target, group.candidates[0])).collect();
    groups.filtered(&|target, one| !is_slow || firsts.contains(&(target, one)))
}
