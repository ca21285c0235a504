//! Detects whether the model has changed since the folder of an exploration was written.
//!
//! Another build may have changed the model without renaming it. So the first levels are explored again and compared
//! with the tree in the folder, operation by operation. States of later levels are sampled as well: see
//! [`Frontier::sample`].

use crate::explore::checkpoint::CheckpointError;
use crate::explore::disk::{DiskTree, Progress};
use crate::explore::erased::Plan;
use crate::explore::error::Result;
use crate::explore::exploration::Limits;
use crate::explore::frontier::Frontier;
use crate::explore::frontier::restore::Notes;
use crate::explore::origin::Origin;
use crate::explore::paths::{Choice, Position};
use crate::explore::tree::Tree;
use highwater_base::panics::caught;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_64;

/// Approximate number of states to visit again.
const STATES: u64 = 20_000;

/// The first difference between the model's first levels and those in a folder, if there is one.
pub(super) fn first_difference(
    plan: Plan<'_>,
    folder: &Path,
    origin: &Origin,
) -> Result<Option<String>> {
    let Some(progress) = Progress::read(folder, origin)? else { return Ok(None) };
    let notes = Notes::read(folder, &progress.notes)?;
    let disk_tree = DiskTree::open(folder.join("ways"), origin.digest(), progress.disk_tree)?;
    let saved = Tree::Disk(disk_tree);
    let frontier = first_levels(plan, saved.levels())?;
    let is_known = |place: &Position| place.level + 1 >= saved.levels() || notes.has(place);
    if let Some(place) = frontier.places.iter().find(|place| !is_known(place)) {
        let (path, operation) = words(&frontier, *place);
        let what = operation.map_or(path.clone(), |operation| format!("{path}, `{operation}`"));
        return Ok(Some(format!("{what} causes a new violation")));
    }
    difference(&frontier, &saved)
}

/// A digest of the first levels of a model. Workers of different builds compare it to detect different models.
pub(super) fn digest_of_first_levels(plan: Plan<'_>) -> String {
    let digest = first_levels(plan, usize::MAX).and_then(|Frontier { tree, places, .. }| {
        let levels = (0..tree.levels()).map(|level| first_steps(&tree, level, usize::MAX));
        Ok(xxh3_64(format!("{:?} {places:?}", levels.collect::<Result<Vec<_>>>()?).as_bytes()))
    });
    let digest = digest.unwrap_or_else(|error| unreachable!("only a checkpoint can fail: {error}"));
    format!("{digest:016x}")
}

/// Explores some thousand states in memory, in at most `levels_max` levels.
fn first_levels(plan: Plan<'_>, levels_max: usize) -> Result<Frontier<'_>> {
    let limits = Limits { states_max: STATES, ..Limits::default() };
    let mut frontier = Frontier::new(Plan { limits, ..plan }, None, None)?;
    while frontier.tree.levels() < levels_max
        && frontier.expand_level(&|| true, &mut |_| ())?.is_none()
    {}
    Ok(frontier)
}

/// The parent and the operation of at most this number of the first states of a level.
fn first_steps(tree: &Tree, level: usize, number: usize) -> Result<Vec<(usize, Choice)>> {
    let states: Vec<_> = (0..number.min(tree.len_of(level))).collect();
    Ok(tree.edges_to(level, &states)?.iter().map(|edge| (edge.parent, edge.choice)).collect())
}

/// The first operation that leads to a new state either here or in the `saved` tree.
fn difference(frontier: &Frontier<'_>, saved: &Tree) -> Result<Option<String>> {
    for level in 0..frontier.tree.levels().min(saved.levels()) {
        let here = first_steps(&frontier.tree, level, usize::MAX)?;
        let mut there = first_steps(saved, level, here.len() + 1)?;
        if level > frontier.level {
            there.retain(|&(parent, _)| parent < frontier.expanded);
        }
        let same = here.iter().zip(&there).take_while(|(here, there)| here == there).count();
        let Some(&step) = [here.get(same), there.get(same)].into_iter().flatten().min() else {
            continue;
        };
        let Some(level) = level.checked_sub(1) else {
            return Ok(Some("its initial states differ".into()));
        };
        let (path, operation) =
            words(frontier, Position { level, state: step.0, choice: Some(step.1) });
        let operation =
            operation.map_or("an operation".into(), |operation| format!("`{operation}`"));
        return Ok(Some(if here.get(same) == Some(&step) {
            format!("{path}, {operation} leads to a new state, but did not before")
        } else {
            format!("{path}, {operation} led to a new state, but no longer does")
        }));
    }
    Ok(None)
}

/// Describes the path to a state and the operation there, if there is one.
fn words(frontier: &Frontier<'_>, place: Position) -> (String, Option<String>) {
    let operations = |place| {
        let path = frontier.path_to(place).ok()?;
        // This panics if the model no longer offers an operation.
        caught(|| frontier.plan.erased.in_words(&path)).ok()
    };
    let path = operations(Position { choice: None, ..place }).unwrap_or_default();
    let path = match path.as_slice() {
        [] => "at the beginning".into(),
        path => format!("after `{}`", path.join("`, `")),
    };
    let last = place.choice.and_then(|_| operations(place)?.pop());
    (path, last)
}

impl Frontier<'_> {
    /// Fails if a worker has found that the model has changed since `folder` was written. All workers fail together.
    pub(super) fn require_unchanged(
        &self,
        folder: &Path,
        difference: Option<String>,
    ) -> Result<()> {
        match self.workers.first_of_all(difference)? {
            None => Ok(()),
            Some(difference) => Err(CheckpointError::changed(folder, &difference).into()),
        }
    }
}
