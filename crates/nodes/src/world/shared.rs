//! The part of the state that belongs to no node.

use crate::Id;
use crate::clients::Clients;
use crate::world::wire::Wire;
use highwater_engine::collections::Set;
use highwater_invariants::clone_in_place;

/// Everything between the nodes.
#[derive(Debug, Default)]
pub(crate) struct Shared {
    pub wire: Wire,
    pub clients: Clients,
    pub down: Set<Id>,
    pub paused: Set<Id>,
    /// The nodes that have lost power, and those that have lost a disk, if there is a limit to their number.
    pub without_power: Set<Id>,
    pub without_disk: Set<Id>,
    /// The time, for schedulers only: it limits no step, and is no part of the identity.
    pub now: u64,
}

clone_in_place!(Shared: plain { down, paused, without_power, without_disk, now } copied {} cloned { wire, clients });

impl Shared {
    /// The surroundings for a step whose effects are discarded.
    pub fn aside() -> Self {
        Self { clients: Clients::all_served(), ..Self::default() }
    }
}
