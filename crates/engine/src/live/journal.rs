//! Saves visited states and the results of promises in a folder, so that a killed run can be resumed.

use crate::explore::{Bounds, Checkpoint, CheckpointError, INITIAL, Identity};
use crate::live::observation::Piece;
use crate::live::outcome::{Kept, names_of};
use crate::live::{Fairness, Liveness};
use crate::model::Words;

/// Its notes are the results of the decided promises, in order.
pub(super) type Journal = crate::explore::Journal<Vec<Kept>>;

/// Opens the journal in the folder of a checkpoint, to begin or to resume.
pub(super) fn open<M: Liveness>(
    checkpoint: &Checkpoint,
    model: &M,
    bounds: &Bounds,
    fairness: &[Fairness<M>],
) -> Result<Journal, CheckpointError> {
    let mut initial = Words::default();
    model.initial().into_iter().for_each(|state| model.identify_future(&state, &mut initial));
    let promises = M::PROMISES.iter().map(|promise| promise.name);
    let others = [
        ("promises", promises.collect()),
        ("fair", names_of(fairness).into()),
        // Saved identities are valid only for the same encoding of states.
        (INITIAL, format!("{:032x}", initial.wide_hash()).into()),
    ];
    open_as(checkpoint, &Identity::new("highwater-live/1", model, bounds, &others))
}

// These are not generic, so that the journal's JSON is compiled only once.

fn open_as(checkpoint: &Checkpoint, identity: &Identity) -> Result<Journal, CheckpointError> {
    Journal::open(checkpoint, identity)
}

/// Appends states durably.
pub(super) fn add(journal: &mut Journal, pieces: &[Piece]) -> Result<(), CheckpointError> {
    let mut content = Vec::new();
    for piece in pieces {
        piece.write(&mut content);
    }
    journal.add(&content)
}

/// Notes the result of the next promise durably.
pub(super) fn note(journal: &mut Journal, kept: &Kept) -> Result<(), CheckpointError> {
    journal.note(|all| all.push(kept.clone()))
}
