//! Shrinks the violations of a search.

use crate::model::Checked;
use crate::run::caught;
use crate::search::Source;
use crate::search::groups::{Candidate, Groups};
use crate::search::shrink::{Case, Shrinker, Target};
use highwater_base::parallel;

/// A shrunk candidate.
#[derive(Clone, Debug)]
pub struct Shrunk<M: Checked> {
    /// The kind of violation that was hit.
    pub target: Target,
    /// The sequence that hit it.
    pub candidate: Candidate,
    /// The shrunk scenario. Its failure may be in another phase than the target's: see
    /// [`Shrinker::shrink`].
    pub case: Case<M>,
    /// Number of scenarios tried.
    pub runs: u64,
}

/// Shrinks every candidate of every group, in parallel, in the order of the groups.
///
/// `proceed` can end shrinking with the best result so far. A candidate whose violation does not recur is returned as
/// an error, because the model is nondeterministic.
pub fn shrink_all<M, S>(
    source: &S,
    seed: u64,
    groups: &Groups,
    proceed: impl Fn() -> bool + Sync,
    on_shrunk: impl Fn() + Sync,
) -> Result<Vec<Shrunk<M>>, (Target, Candidate)>
where
    M: Checked,
    S: Source<M>,
{
    shrink_each(source, seed, groups, false, proceed, on_shrunk)
}

/// [`shrink_all`], with a choice of [`Shrinker::keep_schedule`].
pub(super) fn shrink_each<M: Checked, S: Source<M>>(
    source: &S,
    seed: u64,
    groups: &Groups,
    keep_schedule: bool,
    proceed: impl Fn() -> bool + Sync,
    on_shrunk: impl Fn() + Sync,
) -> Result<Vec<Shrunk<M>>, (Target, Candidate)> {
    let candidates: Vec<_> = groups
        .iter()
        .flat_map(|(target, group)| group.candidates.iter().map(move |&one| (target, one)))
        .collect();
    let shrunk = parallel::map(candidates.len(), |number| {
        let (target, candidate) = candidates[number];
        let scenario =
            caught(|| source.draw_beginning(seed, candidate.sequence, candidate.operation));
        let scenario = scenario.map_err(|_| (target, candidate))?;
        let mut shrinker = Shrinker::new(target, &proceed).keep_schedule(keep_schedule);
        let case = shrinker.shrink(&scenario).ok_or((target, candidate))?;
        on_shrunk();
        Ok(Shrunk { target, candidate, case, runs: shrinker.runs() })
    });
    shrunk.into_iter().collect()
}
