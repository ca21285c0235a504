//! The workers of an exploration. A single worker does everything itself.

use crate::explore::error::Result;
use crate::workers::{self, Team, hear_all};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cell::RefCell;
use std::ops::Range;

/// This worker and the others. All must call the same methods in the same order.
pub(super) struct WorkerGroup<'e> {
    /// The number of this worker.
    pub(super) index: usize,
    /// Number of workers.
    pub(super) size: usize,
    /// `None` if there is no other worker.
    team: Option<RefCell<&'e mut dyn Team>>,
}

impl<'e> WorkerGroup<'e> {
    pub(super) fn of(team: Option<&'e mut dyn Team>) -> Self {
        let (index, size) = team.as_ref().map_or((0, 1), |team| (team.index(), team.size()));
        Self { index, size, team: team.filter(|_| size > 1).map(RefCell::new) }
    }

    /// This worker's part of some items.
    pub(super) fn share_of(&self, items: usize) -> Range<usize> {
        self.team.as_ref().map_or(0..items, |team| workers::share_of(&**team.borrow(), items))
    }

    /// The worker whose [share](WorkerGroup::share_of) contains `item`.
    pub(super) const fn worker_of(&self, item: usize, items: usize) -> usize {
        ((item + 1) * self.size - 1) / items
    }

    /// See [`Team::exchange`].
    pub(super) fn exchange(&self, parcels: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>> {
        let Some(team) = &self.team else { return Ok(parcels) };
        Ok(team.borrow_mut().exchange(parcels)?)
    }

    /// Sends some items to all workers. Returns the parcels of all, for [`read_all`](crate::explore::wire::read_all).
    pub(super) fn broadcast<T>(
        &self,
        items: &[T],
        write: fn(&T, &mut Vec<u8>),
    ) -> Result<Vec<Vec<u8>>> {
        let mut parcel = Vec::new();
        for item in items {
            write(item, &mut parcel);
        }
        self.exchange(vec![parcel; self.size])
    }

    /// The values of all workers, in order.
    pub(super) fn all_gather<T: Serialize + DeserializeOwned>(&self, own: T) -> Result<Vec<T>> {
        let Some(team) = &self.team else { return Ok(vec![own]) };
        Ok(hear_all(&mut **team.borrow_mut(), &own)?)
    }

    /// Whether all workers vote true.
    pub(super) fn agree(&self, vote: bool) -> Result<bool> {
        Ok(self.all_gather(vote)?.into_iter().all(|vote| vote))
    }

    /// The message of the first worker that has one.
    pub(super) fn first_of_all(&self, own: Option<String>) -> Result<Option<String>> {
        Ok(self.all_gather(own)?.into_iter().flatten().next())
    }
}
