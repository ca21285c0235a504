//! Cooperation of several workers. A single worker does everything itself.
//!
//! All workers hold the tree of paths, which takes two bytes a state, and process it chunk by chunk in the same order.
//! Each expands a share of a chunk, and stores the visited states whose fingerprints it owns. Visited states take most
//! of the memory, and looking them up takes most of the engine's time. All workers make the same decisions, so the
//! result is the same as with a single worker.

use crate::explore::collisions::Nearest;
use crate::explore::counts::Counts;
use crate::explore::error::Result;
use crate::explore::expand::{Expanded, Hit};
use crate::explore::fingerprint::Fingerprint;
use crate::explore::frontier::Frontier;
use crate::explore::frontier::parcels::{
    NewStates, SuccessorParcel, expanded, fingerprints, write,
};
use crate::explore::levels::Choice;
use crate::run::{NO_PANIC, Phase};
use crate::workers::{self, Team, hear_all};
use highwater_types::PropertyId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The pieces that this worker expands.
pub(in crate::explore) fn share_of(workers: &Option<&mut dyn Team>, pieces: usize) -> Range<usize> {
    workers.as_ref().map_or(0..pieces, |workers| workers::share_of(&**workers, pieces))
}

/// The result of a worker's share, without the successors.
pub(super) struct Summary {
    pub(super) of_states: Vec<Hit>,
    pub(super) of_operations: Vec<Hit>,
    pub(super) counts: Counts,
    pub(super) unsound: Option<String>,
}

/// The serialized form for other workers.
#[derive(Serialize, Deserialize)]
struct WireSummary {
    of_states: Vec<WireHit>,
    of_operations: Vec<WireHit>,
    counts: Counts,
    unsound: Option<String>,
}

/// A violation: its state, operation and phase, and the number of its property.
type WireHit = (usize, Option<Choice>, String, usize);

impl Frontier<'_> {
    /// The values of all workers, in order.
    fn all_gather<T: Serialize + DeserializeOwned>(&mut self, own: T) -> Result<Vec<T>> {
        Ok(match &mut self.workers {
            None => vec![own],
            Some(workers) => hear_all(&mut **workers, &own)?,
        })
    }

    /// Whether all workers vote true.
    pub(in crate::explore) fn agree(&mut self, vote: bool) -> Result<bool> {
        Ok(self.all_gather(vote)?.into_iter().all(|vote| vote))
    }

    /// The sum over all workers.
    pub(super) fn sum(&mut self, own: u64) -> Result<u64> {
        Ok(self.all_gather(own)?.into_iter().sum())
    }

    /// The message of the first worker that has one.
    pub(in crate::explore) fn first_of_all(
        &mut self,
        own: Option<String>,
    ) -> Result<Option<String>> {
        Ok(self.all_gather(own)?.into_iter().flatten().next())
    }

    /// The results of all shares, in the order of the workers.
    pub(super) fn summaries(&mut self, pieces: &mut [Expanded]) -> Result<Vec<Summary>> {
        let erased = self.plan.erased;
        let mut own: Vec<_> = pieces
            .iter_mut()
            .map(|piece| Summary {
                of_states: std::mem::take(&mut piece.of_states),
                of_operations: std::mem::take(&mut piece.of_operations),
                counts: std::mem::replace(&mut piece.counts, erased.no_counts()),
                unsound: piece.unsound.take(),
            })
            .collect();
        // An error that only this worker has found is sent too.
        own.extend(self.unsound.take().map(|why| Summary {
            of_states: Vec::new(),
            of_operations: Vec::new(),
            counts: erased.no_counts(),
            unsound: Some(why),
        }));
        let Some(workers) = &mut self.workers else { return Ok(own) };
        let known = erased.properties();
        let wire: Vec<_> = own.iter().map(Summary::wire).collect();
        let index = workers.index();
        let mut replies = hear_all(&mut **workers, &wire)?;
        let after = replies.split_off(index + 1);
        replies.pop();
        let others = |wire: Vec<Vec<WireSummary>>| {
            wire.into_iter().flatten().map(|wire| wire.summary(&known)).collect::<Vec<_>>()
        };
        Ok([others(replies), own, others(after)].into_iter().flatten().collect())
    }

    /// Sends reached states to their owners. Returns those that this worker owns, in the order of the workers.
    pub(super) fn deliver(&mut self, pieces: Vec<Expanded>) -> Result<Vec<Expanded>> {
        let Some(workers) = &mut self.workers else { return Ok(pieces) };
        let (size, bits) = (workers.size(), self.table.bits());
        let mut reached = vec![SuccessorParcel::default(); size];
        for piece in &pieces {
            for one in piece.successors.iter().flatten() {
                reached[owner(one.fingerprint, size)].add(one, bits);
            }
            for &again in &piece.again {
                reached[owner(again, size)].add_again(again, bits);
            }
        }
        let received =
            workers.exchange(reached.into_iter().map(SuccessorParcel::parcel).collect())?;
        let counts = self.plan.erased.no_counts();
        Ok(received.iter().map(|parcel| expanded(parcel, bits, &counts)).collect())
    }

    /// Like [`Frontier::deliver`], for fingerprints only.
    pub(in crate::explore) fn deliver_fingerprints(
        &mut self,
        own: Vec<Fingerprint>,
    ) -> Result<Vec<Fingerprint>> {
        let Some(workers) = &mut self.workers else { return Ok(own) };
        let (size, bits) = (workers.size(), self.table.bits());
        let mut parcels = vec![Vec::new(); size];
        for one in own {
            write(one, bits, &mut parcels[owner(one, size)]);
        }
        let received = workers.exchange(parcels)?;
        Ok(received.iter().flat_map(|parcel| fingerprints(parcel, bits)).collect())
    }

    /// Merges the new states of all workers: the number of children of each parent, and the children in order.
    pub(super) fn gather(
        &mut self,
        children: Vec<u16>,
        choices: Vec<Choice>,
    ) -> Result<(Vec<u16>, Vec<Choice>)> {
        let Some(workers) = &mut self.workers else { return Ok((children, choices)) };
        let parcel = NewStates::of(&children, choices.into_iter()).parcel();
        let new_states = NewStates::read_all(&workers.exchange(vec![parcel; workers.size()])?);
        let mut children = vec![0; children.len()];
        for &(parent, _) in &new_states {
            children[parent as usize] += 1;
        }
        Ok((children, new_states.into_iter().map(|(_, choice)| choice).collect()))
    }

    /// Collects the smallest fingerprint distances from all workers, in ascending order of their ranges.
    pub(super) fn gather_nearest(&mut self, own: Vec<Nearest>) -> Result<Vec<Nearest>> {
        Ok(self.all_gather(own)?.concat())
    }

    /// Marks the exploration as unsound for all workers if any worker has found it unsound.
    pub(super) fn agree_on_soundness(&mut self) -> Result<()> {
        let own = self.unsound.take();
        self.unsound = self.first_of_all(own)?;
        Ok(())
    }
}

impl Summary {
    fn wire(&self) -> WireSummary {
        let seen =
            |hit: &Hit| (hit.state, hit.choice, hit.phase.name().to_owned(), hit.property.index());
        WireSummary {
            of_states: self.of_states.iter().map(seen).collect(),
            of_operations: self.of_operations.iter().map(seen).collect(),
            counts: self.counts.clone(),
            unsound: self.unsound.clone(),
        }
    }
}

impl WireSummary {
    fn summary(self, known: &[PropertyId]) -> Summary {
        let hit = |(state, choice, phase, number): WireHit| {
            let phase = Phase::from_name(&phase).unwrap_or(Phase::Operations);
            let property = known.iter().find(|one| one.index() == number).copied();
            Hit { state, choice, phase, property: property.unwrap_or(NO_PANIC), violation: None }
        };
        Summary {
            of_states: self.of_states.into_iter().map(hit).collect(),
            of_operations: self.of_operations.into_iter().map(hit).collect(),
            counts: self.counts,
            unsound: self.unsound,
        }
    }
}

/// Whether this worker stores a fingerprint.
pub(super) fn is_owned(workers: &Option<&mut dyn Team>, fingerprint: Fingerprint) -> bool {
    workers.as_ref().is_none_or(|workers| owner(fingerprint, workers.size()) == workers.index())
}

/// The worker that stores a fingerprint. Each stores an equal part of the range.
fn owner(fingerprint: Fingerprint, workers: usize) -> usize {
    ((u128::from(fingerprint.words().0) * workers as u128) >> 64) as usize
}
