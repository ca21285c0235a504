//! Disables each rule in turn, then finds and shrinks a violation.

use crate::model::Checked;
use crate::run::Phase;
use crate::search::findings::shrink_each;
use crate::search::shrink::{Case, Shrinker, Target};
use crate::search::{Campaign, Candidate, Ended, Results, Shrunk, Source, Stop};
use highwater_types::{PropertyId, Selection};
use std::collections::BTreeMap;

/// Minimum number of sequences, so that the result can have several violated properties, not only the first.
const SEQUENCES_MIN: u64 = 16_384;

/// The result of a search without one rule.
#[derive(Debug)]
pub struct Ablation<M: Checked> {
    /// Number of sequences run.
    pub sequences: u64,
    /// The shortest scenario found for each violated property.
    pub shortest: BTreeMap<PropertyId, Shrunk<M>>,
    /// Whether it was interrupted.
    pub is_interrupted: bool,
    /// Number of undecided checks. If there are any, the rule may be needed although no violation was found.
    pub undecided: u64,
}

impl<M: Checked> Ablation<M> {
    /// The property with the shortest scenario, and that scenario.
    pub fn caught_by(&self) -> Option<(PropertyId, &Shrunk<M>)> {
        let shortest = self.shortest.iter().map(|(&property, shrunk)| (property, shrunk));
        shortest.min_by_key(|(property, shrunk)| (size(&shrunk.case), *property))
    }
}

/// The sort key of a case: first violations during the operations, then those in later phases; the shortest first.
fn size<M: Checked>(case: &Case<M>) -> (bool, usize) {
    (case.failure.phase != Phase::Operations, case.scenario.operations.len())
}

/// Searches for violations of `selection`: runs a minimum number of sequences, then continues until a property is
/// violated, up to `sequences_max`.
///
/// # Errors
/// A violation that does not recur. The model is nondeterministic, so the search says nothing about the rule.
pub fn ablate<M, S>(
    source: &S,
    seed: u64,
    sequences_max: u64,
    selection: Selection,
    proceed: impl Fn() -> bool + Sync,
) -> Result<Ablation<M>, (Target, Candidate)>
where
    M: Checked,
    S: Source<M>,
{
    ablate_telling(source, seed, sequences_max, selection, proceed, |_| ())
}

/// Like [`ablate`], and reports the number of finished sequences to `on_progress`.
///
/// # Errors
/// As [`ablate`].
pub fn ablate_telling<M, S>(
    source: &S,
    seed: u64,
    sequences_max: u64,
    selection: Selection,
    proceed: impl Fn() -> bool + Sync,
    on_progress: impl Fn(u64),
) -> Result<Ablation<M>, (Target, Candidate)>
where
    M: Checked,
    S: Source<M>,
{
    let report = |results: &Results| on_progress(results.range.end);
    let campaign = |start: u64, end: u64| Campaign {
        source,
        seed,
        range: start..end,
        selection,
        stop: if start == 0 { Stop::AtEnd } else { Stop::AtFirstViolation },
        check_determinism: false,
    };
    let first = SEQUENCES_MIN.min(sequences_max);
    let mut results = campaign(0, first).run::<M>(&proceed, report);
    if results.groups.is_empty() && results.ended == Ended::Complete && first < sequences_max {
        let more = campaign(first, sequences_max).run::<M>(&proceed, report);
        results.tally.add(&more.tally);
        results.groups.add(&more.groups);
        results.ended = more.ended;
    }
    let shrunk = shrink_each(source, seed, &results.groups, true, || true, || ())?;
    let mut shortest: BTreeMap<_, Shrunk<M>> = BTreeMap::new();
    for one in shrunk {
        let property = one.target.property;
        if shortest.get(&property).is_none_or(|best| size(&one.case) < size(&best.case)) {
            shortest.insert(property, one);
        }
    }
    // Only the run that is shown first is worth a search for other schedules.
    if let Some(best) = shortest.values_mut().min_by_key(|shrunk| size(&shrunk.case)) {
        let mut shrinker = Shrinker::new(Target::of(&best.case.failure), || true);
        if let Some(case) = shrinker.shrink(&best.case.scenario) {
            best.case = case;
        }
    }
    Ok(Ablation {
        sequences: results.tally.sequences,
        shortest,
        is_interrupted: results.ended == Ended::Interrupted,
        undecided: results.tally.undecided.iter().sum(),
    })
}
