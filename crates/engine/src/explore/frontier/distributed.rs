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
use crate::explore::frontier::parcels::{Found, Reached, expanded, fingerprints, write};
use crate::explore::levels::Choice;
use crate::run::{NO_PANIC, Phase};
use crate::workers::{self, Team, hear_all};
use highwater_types::PropertyId;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The pieces that this worker expands.
pub(in crate::explore) fn share_of(team: &Option<&mut dyn Team>, pieces: usize) -> Range<usize> {
    team.as_ref().map_or(0..pieces, |team| workers::share_of(&**team, pieces))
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
struct Told {
    of_states: Vec<Seen>,
    of_operations: Vec<Seen>,
    counts: Counts,
    unsound: Option<String>,
}

/// A violation: its state, operation and phase, and the number of its property.
type Seen = (usize, Option<Choice>, String, usize);

impl Frontier<'_> {
    /// Whether `is_so` is true for all workers.
    pub(in crate::explore) fn agree(&mut self, is_so: bool) -> Result<bool> {
        Ok(match &mut self.team {
            None => is_so,
            Some(team) => hear_all(&mut **team, &is_so)?.into_iter().all(|is_so| is_so),
        })
    }

    /// The sum over all workers.
    pub(super) fn sum(&mut self, own: u64) -> Result<u64> {
        Ok(match &mut self.team {
            None => own,
            Some(team) => hear_all(&mut **team, &own)?.into_iter().sum(),
        })
    }

    /// The message of the first worker that has one.
    pub(in crate::explore) fn first_of_all(
        &mut self,
        own: Option<String>,
    ) -> Result<Option<String>> {
        Ok(match &mut self.team {
            None => own,
            Some(team) => hear_all(&mut **team, &own)?.into_iter().flatten().next(),
        })
    }

    /// The results of all shares, in the order of the workers.
    pub(super) fn summaries(&mut self, pieces: &mut [Expanded]) -> Result<Vec<Summary>> {
        let subject = self.plan.subject;
        let mut own: Vec<_> = pieces
            .iter_mut()
            .map(|piece| Summary {
                of_states: std::mem::take(&mut piece.of_states),
                of_operations: std::mem::take(&mut piece.of_operations),
                counts: std::mem::replace(&mut piece.counts, subject.no_counts()),
                unsound: piece.unsound.take(),
            })
            .collect();
        // An error that only this worker has found is sent too.
        own.extend(self.unsound.take().map(|why| Summary {
            of_states: Vec::new(),
            of_operations: Vec::new(),
            counts: subject.no_counts(),
            unsound: Some(why),
        }));
        let Some(team) = &mut self.team else { return Ok(own) };
        let known = subject.properties();
        let told: Vec<_> = own.iter().map(Summary::told).collect();
        let index = team.index();
        let mut heard = hear_all(&mut **team, &told)?;
        let after = heard.split_off(index + 1);
        heard.pop();
        let others = |told: Vec<Vec<Told>>| {
            told.into_iter().flatten().map(|told| told.summary(&known)).collect::<Vec<_>>()
        };
        Ok([others(heard), own, others(after)].into_iter().flatten().collect())
    }

    /// Sends reached states to their owners. Returns those that this worker owns, in the order of the workers.
    pub(super) fn deliver(&mut self, pieces: Vec<Expanded>) -> Result<Vec<Expanded>> {
        let Some(team) = &mut self.team else { return Ok(pieces) };
        let (size, bits) = (team.size(), self.table.bits());
        let mut reached = vec![Reached::default(); size];
        for piece in &pieces {
            for one in piece.successors.iter().flatten() {
                reached[owner(one.fingerprint, size)].add(one, bits);
            }
            for &again in &piece.again {
                reached[owner(again, size)].add_again(again, bits);
            }
        }
        let received = team.exchange(reached.into_iter().map(Reached::parcel).collect())?;
        let counts = self.plan.subject.no_counts();
        Ok(received.iter().map(|parcel| expanded(parcel, bits, &counts)).collect())
    }

    /// Like [`Frontier::deliver`], for fingerprints only.
    pub(in crate::explore) fn deliver_fingerprints(
        &mut self,
        own: Vec<Fingerprint>,
    ) -> Result<Vec<Fingerprint>> {
        let Some(team) = &mut self.team else { return Ok(own) };
        let (size, bits) = (team.size(), self.table.bits());
        let mut parcels = vec![Vec::new(); size];
        for one in own {
            write(one, bits, &mut parcels[owner(one, size)]);
        }
        let received = team.exchange(parcels)?;
        Ok(received.iter().flat_map(|parcel| fingerprints(parcel, bits)).collect())
    }

    /// Merges the new states of all workers: the number of children of each parent, and the children in order.
    pub(super) fn gather(
        &mut self,
        children: Vec<u16>,
        choices: Vec<Choice>,
    ) -> Result<(Vec<u16>, Vec<Choice>)> {
        let Some(team) = &mut self.team else { return Ok((children, choices)) };
        let parcel = Found::of(&children, choices.into_iter()).parcel();
        let found = Found::read_all(&team.exchange(vec![parcel; team.size()])?);
        let mut children = vec![0; children.len()];
        for &(parent, _) in &found {
            children[parent as usize] += 1;
        }
        Ok((children, found.into_iter().map(|(_, choice)| choice).collect()))
    }

    /// Collects the smallest fingerprint distances from all workers, in ascending order of their ranges.
    pub(super) fn of_all(&mut self, own: Vec<Nearest>) -> Result<Vec<Nearest>> {
        Ok(match &mut self.team {
            None => own,
            Some(team) => hear_all(&mut **team, &own)?.concat(),
        })
    }

    /// Marks the exploration as unsound for all workers if any worker has found it unsound.
    pub(super) fn agree_on_soundness(&mut self) -> Result<()> {
        let own = self.unsound.take();
        self.unsound = self.first_of_all(own)?;
        Ok(())
    }
}

impl Summary {
    fn told(&self) -> Told {
        let seen =
            |hit: &Hit| (hit.state, hit.choice, hit.phase.name().to_owned(), hit.property.index());
        Told {
            of_states: self.of_states.iter().map(seen).collect(),
            of_operations: self.of_operations.iter().map(seen).collect(),
            counts: self.counts.clone(),
            unsound: self.unsound.clone(),
        }
    }
}

impl Told {
    fn summary(self, known: &[PropertyId]) -> Summary {
        let hit = |(state, choice, phase, number): Seen| {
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
pub(super) fn is_owned(team: &Option<&mut dyn Team>, fingerprint: Fingerprint) -> bool {
    team.as_ref().is_none_or(|team| owner(fingerprint, team.size()) == team.index())
}

/// The worker that stores a fingerprint. Each stores an equal part of the range.
fn owner(fingerprint: Fingerprint, workers: usize) -> usize {
    ((u128::from(fingerprint.words().0) * workers as u128) >> 64) as usize
}
