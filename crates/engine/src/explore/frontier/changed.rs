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
use crate::explore::levels::{Choice, Level, Place};
use crate::explore::origin::Origin;
use crate::explore::tree::Tree;
use highwater_base::panics::caught;
use std::path::Path;
use xxhash_rust::xxh3::Xxh3;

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
    with_first_levels(plan, disk_tree.levels(), |frontier, levels| {
        let is_known = |place: &Place| place.level + 1 >= disk_tree.levels() || notes.has(place);
        if let Some(place) = frontier.places.iter().find(|place| !is_known(place)) {
            let (path, operation) = words(frontier, *place);
            let what = operation.map_or(path.clone(), |operation| format!("{path}, `{operation}`"));
            return Ok(Some(format!("{what} causes a new violation")));
        }
        difference(frontier, levels, &disk_tree)
    })
}

/// A digest of the first levels of a model. Workers of different builds compare it to detect different models.
pub(super) fn digest_of_first_levels(plan: Plan<'_>) -> String {
    let digest = with_first_levels(plan, usize::MAX, |frontier, levels| {
        let mut digest = Xxh3::new();
        for pair in levels.windows(2) {
            let mut before = 0;
            for state in 0..pair[0].parents() {
                let (children, end) = children_of(&pair[0], &pair[1], state, before);
                before = end;
                digest.update(&(children.len() as u32).to_le_bytes());
                for choice in children {
                    digest.update(&choice.to_le_bytes());
                }
            }
        }
        digest.update(format!("{:?}", frontier.places).as_bytes());
        Ok(format!("{:016x}", digest.digest()))
    });
    digest.unwrap_or_else(|error| unreachable!("only a checkpoint can fail: {error}"))
}

/// Explores some thousand states in memory, in at most `levels_max` levels, and passes them to `look`.
fn with_first_levels<T>(
    plan: Plan<'_>,
    levels_max: usize,
    look: impl FnOnce(&Frontier<'_>, &[Level]) -> Result<T>,
) -> Result<T> {
    let limits = Limits { states_max: STATES, ..Limits::default() };
    let mut frontier = Frontier::new(Plan { limits, ..plan }, None, None)?;
    while frontier.tree.levels() < levels_max
        && frontier.expand_level(&|| true, &mut |_| ())?.is_none()
    {}
    match &frontier.tree {
        Tree::Memory(levels, _) => look(&frontier, levels),
        Tree::Disk(_) => unreachable!("only a checkpoint puts the tree on disk"),
    }
}

/// The first state whose new successors differ from those in the folder.
fn difference(
    frontier: &Frontier<'_>,
    levels: &[Level],
    disk_tree: &DiskTree,
) -> Result<Option<String>> {
    let initial: Vec<_> = (0..levels[0].len()).map(|state| levels[0].choice(state)).collect();
    if disk_tree.choices_of(0)? != initial {
        return Ok(Some("its initial states differ".into()));
    }
    for (number, pair) in levels.windows(2).enumerate().take(disk_tree.levels() - 1) {
        let (level, next) = (&pair[0], &pair[1]);
        let there = disk_tree.families(number, level.parents())?;
        let mut before = 0;
        for (state, there) in there.iter().enumerate() {
            let (here, end) = children_of(level, next, state, before);
            before = end;
            if here != *there {
                return Ok(Some(in_words(frontier, (number, state), &here, there)));
            }
        }
    }
    Ok(None)
}

/// The children of `state` are the states of the `next` level from number `before` on. Returns the operations that lead
/// to them, and the number after the last child.
fn children_of(level: &Level, next: &Level, state: usize, before: usize) -> (Vec<Choice>, usize) {
    let end = before + usize::from(level.children(state));
    ((before..end).map(|child| next.choice(child)).collect(), end)
}

fn in_words(
    frontier: &Frontier<'_>,
    (level, state): (usize, usize),
    here: &[Choice],
    there: &[Choice],
) -> String {
    let is_in_both = |choice: &&Choice| here.contains(choice) && there.contains(choice);
    let choice = here.iter().chain(there).filter(|choice| !is_in_both(choice)).min().copied();
    let (path, operation) = words(frontier, Place { level, state, choice });
    let operation = operation.map_or("an operation".into(), |operation| format!("`{operation}`"));
    if choice.is_some_and(|choice| here.contains(&choice)) {
        format!("{path}, {operation} leads to a new state, but did not before")
    } else {
        format!("{path}, {operation} led to a new state, but no longer does")
    }
}

/// Describes the path to a state and the operation there, if there is one.
fn words(frontier: &Frontier<'_>, place: Place) -> (String, Option<String>) {
    let operations = |place| {
        let path = frontier.path_to(place).ok()?;
        // This panics if the model no longer offers an operation.
        caught(|| frontier.plan.erased.in_words(&path)).ok()
    };
    let path = operations(Place { choice: None, ..place }).unwrap_or_default();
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
        &mut self,
        folder: &Path,
        difference: Option<String>,
    ) -> Result<()> {
        match self.first_of_all(difference)? {
            None => Ok(()),
            Some(difference) => Err(CheckpointError::changed(folder, &difference).into()),
        }
    }
}
