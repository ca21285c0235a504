//! A search of one model: what its sequences depend on, and how a violating one is shrunk.

use super::sighted::UnshrunkRuns;
use super::{Search, progress};
use crate::lab::typed::Typed;
use crate::lab::{Exit, Failed};
use crate::report::{Finding, unshrunk};
use highwater_base::{parallel, stop};
use highwater_engine::model::{Aftermath, Checked, Scope};
use highwater_engine::run::{caught, difference_of_runs};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Candidate, Groups, SequenceOptions, Shrunk, Source, shrink_all};
use highwater_registry::options::OptionEffects;
use highwater_types::Selection;
use serde_json::{Map, Value, json};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Number of pairs of runs in which a difference is looked for.
const TRIES: usize = 16;

/// A search of the model `M`.
pub(super) struct SearchRun<'s, M: Checked> {
    pub(super) search: &'s Search,
    pub(super) typed: &'s Typed,
    /// The model; sequences may draw some of its parameters.
    pub(super) model: M,
    pub(super) source: Arc<Box<dyn Source<M> + Send>>,
    /// Makes such a source for the model under other rules.
    pub(super) source_of: &'s (dyn Fn(&M) -> Box<dyn Source<M> + Send> + Sync),
    /// The numbers of operations in sequences.
    pub(super) lengths: RangeInclusive<u32>,
    /// The checked properties.
    pub(super) selection: Selection,
    pub(super) sighted: Arc<UnshrunkRuns>,
}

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
    /// Shrinks a candidate. If time does not even suffice to run it again, the first of its group stays as it was seen.
    fn shrink_one(
        &self,
        groups: &Groups,
        target: Target,
        candidate: Candidate,
    ) -> Result<Option<Shrunk<M>>, (Target, Candidate)> {
        let (source, seed) = (&**self.source, self.search.seed);
        let only = groups.filtered(&|its, it| (its, it) == (target, candidate));
        let shrink = || Ok(shrink_all(&*self.source, seed, &only, || true, || ())?.pop());
        let sighting = self.sighted.of(target, candidate.sequence);
        let is_first =
            groups.iter().any(|(its, it)| (its, it.candidates[0]) == (target, candidate));
        if is_first && sighting.is_none() {
            return shrink();
        }
        stop::attempt_with_overtime(shrink).unwrap_or_else(|| {
            let case =
                sighting.map(|it| unshrunk::drawn(source, seed, &it).ok_or((target, candidate)));
            Ok(case.transpose()?.map(|case| Shrunk { target, candidate, case, runs: 0 }))
        })
    }

    /// Shrinks the candidates of `groups`, until the deadline.
    pub(super) fn shrink(&self, groups: &Groups) -> Result<Vec<Shrunk<M>>, Failed> {
        let search = self.search;
        let all = groups
            .iter()
            .flat_map(|(target, group)| group.candidates.iter().map(move |&it| (target, it)));
        let all: Vec<_> = all.collect();
        let progress = progress::of_shrinking(all.len() as u64);
        let shrunk = parallel::map(all.len(), |number| {
            self.shrink_one(groups, all[number].0, all[number].1).inspect(|_| progress.inc(1))
        });
        progress.finish_and_clear();
        let shrunk: Result<Vec<_>, _> = shrunk.into_iter().filter_map(Result::transpose).collect();
        let shrunk =
            shrunk.map_err(|(target, candidate)| match self.difference_in(candidate.sequence) {
                Some(difference) => self.not_deterministic(candidate.sequence, &difference),
                None => not_reproduced(target, candidate, search.seed),
            })?;
        // Real code may differ only now and then, and a finding that does not replay is worthless.
        for one in shrunk.iter().filter(|_| !self.model.facts().identity_is_complete) {
            let aftermath = Aftermath::Until(one.target.property);
            let compare = || difference_of_runs(&one.case.scenario, aftermath, TRIES);
            if let Some(difference) = stop::attempt_with_overtime(compare).flatten() {
                return Err(self.not_deterministic(one.candidate.sequence, &difference));
            }
        }
        Ok(shrunk)
    }

    /// Where and in what two runs of a sequence differ.
    pub(super) fn difference_in(&self, sequence: u64) -> Option<String> {
        let scenario = caught(|| self.source.draw(self.search.seed, sequence, Vec::new())).ok()?;
        difference_of_runs(&scenario, Aftermath::Whole, TRIES)
    }

    fn not_deterministic(&self, sequence: u64, difference: &str) -> Failed {
        let why = format!(
            "sequence {sequence} of seed {}: the model is not deterministic: {difference}",
            self.search.seed
        );
        Failed(why, Exit::Nondeterministic)
    }

    pub(super) fn finding(&self, Shrunk { case, candidate, .. }: &Shrunk<M>) -> Finding<M> {
        Finding::new(case, Some(Found { seed: self.search.seed, sequence: candidate.sequence }))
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
            "sequences": search.sequences_of(&self.model),
        });
        // Such sequences are not those of `--ops` with the same range: long ones are rarer.
        let is_chosen =
            search.drawn.length.operations.is_none() && self.model.facts().usual_length.is_none();
        if is_chosen && self.lengths != SequenceOptions::default().operations {
            options["ops_lengthened"] = true.into();
        }
        if let Some(covered) = &search.until_covered {
            options["until_covered"] = covered.typed.as_str().into();
        }
        if search.require_coverage {
            options["require_coverage"] = true.into();
        }
        let fixed = self.model.fixed_parameters().to_json();
        if !fixed.is_empty() {
            options["fixed"] = fixed.into();
        }
        let configuration = self.configuration();
        if !configuration.is_empty() {
            options["configuration"] = configuration.into();
        }
        let varied =
            (OptionEffects::usual(&self.model).varied)(&self.model, &self.model.fixed_parameters());
        if !varied.is_empty() {
            options["varied"] = varied.into();
        }
        options
    }

    /// The configuration that all sequences share, without the rules.
    fn configuration(&self) -> Map<String, Value> {
        let parameters = self.model.parameters().into_iter();
        let own = parameters.filter(|one| one.scope() == Scope::Model && one.is_told(&self.model));
        own.map(|one| (one.name().to_owned(), one.get(&self.model))).collect()
    }
}
