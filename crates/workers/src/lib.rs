//! Cooperation of several workers: threads of one process, or processes on many machines.
//!
//! Workers proceed in rounds. In each round, every worker sends a message, called a parcel, to every other worker. It
//! continues once it has received a parcel from each of them. Decisions based on parcels are therefore the same
//! everywhere, on any number of machines. A timely dataflow routes the parcels, and tracks the rounds.

mod agreement;
#[cfg(feature = "cluster")]
mod connect;
#[cfg(feature = "cluster")]
mod dataflow;
#[cfg(feature = "cluster")]
mod health;
#[cfg(feature = "cluster")]
mod hosts;
#[cfg(feature = "cluster")]
mod link;
#[cfg(feature = "cluster")]
mod spawn;
#[cfg(feature = "cluster")]
mod transport;

pub use agreement::{Different, who_differs, who_has_changed};
#[cfg(feature = "cluster")]
pub use hosts::Hosts;
#[cfg(feature = "cluster")]
pub use spawn::run_on;
#[cfg(feature = "cluster")]
pub use transport::Workers;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Communication of a worker with the others.
pub trait Team {
    /// The number of this worker, from 0.
    fn index(&self) -> usize;

    /// Number of workers.
    fn size(&self) -> usize;

    /// Sends one parcel to each worker, and returns the received ones, both in the order of the workers.
    ///
    /// # Errors
    /// If another worker has failed.
    fn exchange(&mut self, parcels: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Lost>;
}

/// The error if another worker is missing: which one, and why if that is known.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct Lost(pub(crate) String);

/// Exchanges one value per worker, and returns them in the order of the workers.
///
/// # Errors
/// If a worker has failed.
pub fn hear_all<T: Serialize + DeserializeOwned>(
    workers: &mut dyn Team,
    own: &T,
) -> Result<Vec<T>, Lost> {
    let parcel = serde_json::to_vec(own)
        .unwrap_or_else(|error| unreachable!("messages serialize to JSON: {error}"));
    let reply = workers.exchange(vec![parcel; workers.size()])?;
    let read = |parcel: &Vec<u8>| {
        serde_json::from_slice(parcel)
            .map_err(|error| Lost(format!("another worker sent an invalid message: {error}")))
    };
    reply.iter().map(read).collect()
}

/// The contiguous part of `items` that belongs to this worker; all parts are about equal.
pub fn share_of(workers: &dyn Team, items: usize) -> std::ops::Range<usize> {
    let (index, size) = (workers.index(), workers.size());
    index * items / size..(index + 1) * items / size
}
