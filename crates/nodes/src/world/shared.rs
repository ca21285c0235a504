//! The part of the state that belongs to no node.

use crate::interface::faults::{self, Attribute};
use crate::world::clients::Clients;
use crate::world::clocks::Clocks;
use crate::world::services::Services;
use crate::world::wire::Wire;
use crate::{Fault, Id};
use highwater_engine::collections::Set;
use highwater_invariants::{MAX_NODES, clone_in_place};

/// The network, the clients and the active faults.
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
    /// Whether the last step of a node has changed its disk. Like `now`, it is only for schedulers.
    pub has_saved: bool,
    pub services: Services,
    pub clocks: Option<Box<Clocks>>,
    /// `None` until a disk fails, or a node stops itself or takes a nonce.
    pub disks: Option<Box<Disks>>,
}

clone_in_place!(Shared: plain { down, paused, without_power, without_disk, now, has_saved, services } copied {} cloned { wire, clients, clocks, disks });

/// The faults of disks so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Disks {
    /// For each node, a bit for each fault that has hit it, unless [`Shared`] has a set for that fault.
    hit: [u32; MAX_NODES + 1],
    /// [`Shared::damaged`], which follows from `hit`.
    damaged: Set<Id>,
    /// The nodes that are down because they have stopped themselves.
    pub stopped: Set<Id>,
    /// For each node: which of its next writes and syncs fails, from 1; 0 for none.
    pub failing: [u8; MAX_NODES + 1],
    /// For each node, its next [nonce](crate::Io::nonce).
    pub nonces: [u16; MAX_NODES + 1],
}

impl Disks {
    /// Counts a write or a sync. Returns whether it fails.
    pub(crate) fn count_operation(&mut self, node: Id) -> bool {
        let failing = &mut self.failing[node.index()];
        let fails = *failing == 1;
        *failing = failing.saturating_sub(1);
        fails
    }

    /// One node's disk faults and nonces, packed into a number; 0 if it has had none. Checkpoints store fingerprints of
    /// this number, so new faults take its four highest bits.
    pub(crate) fn of(&self, node: Id) -> u32 {
        const FIRST_NEW: usize = Fault::ClockReset as usize + 1;
        const { assert!(faults::COUNT <= FIRST_NEW + 4) };
        let Self { hit, stopped, failing, nonces, damaged: _ } = self;
        let index = node.index();
        let counts = u32::from(nonces[index]) << 8 | u32::from(failing[index]);
        let of_disk = [Fault::TornWrite, Fault::Corruption, Fault::IoError];
        let bits = of_disk.iter().fold(counts, |bits, &it| bits << 1 | hit[index] >> it as u32 & 1);
        hit[index] >> FIRST_NEW << 28 | bits << 1 | u32::from(stopped.contains(&node))
    }
}

/// What a node's code can observe of [`Shared`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Local {
    pub clock: Option<u64>,
    pub failing: u8,
    pub nonce: u16,
}

impl Shared {
    /// A throwaway [`Shared`], for a step whose effects are discarded.
    pub(crate) fn isolated(node: Id, Local { clock, failing, nonce }: Local) -> Self {
        let mut shared = Self { clients: Clients::all_served(), ..Self::default() };
        if let Some(clock) = clock {
            let mut clocks = Box::new(Clocks::new(0));
            clocks.now[node.index()] = clock;
            shared.clocks = Some(clocks);
        }
        if failing != 0 || nonce != 0 {
            let disks = shared.disks.get_or_insert_default();
            disks.failing[node.index()] = failing;
            disks.nonces[node.index()] = nonce;
        }
        shared
    }

    #[inline]
    pub(crate) fn local(&self, node: Id) -> Local {
        let of_disks = |disks: &Disks| (disks.failing[node.index()], disks.nonces[node.index()]);
        let (failing, nonce) = self.disks.as_deref().map_or((0, 0), of_disks);
        Local { clock: self.clock(node), failing, nonce }
    }

    #[inline]
    pub(crate) fn clock(&self, node: Id) -> Option<u64> {
        self.clocks.as_ref().map(|clocks| clocks.now[node.index()])
    }

    #[inline]
    pub(crate) fn stopped(&self) -> Set<Id> {
        self.disks.as_ref().map_or(Set::new(), |disks| disks.stopped)
    }

    /// The nodes whose data has been damaged. They may refuse to start.
    #[inline]
    pub(crate) fn damaged(&self) -> Set<Id> {
        self.disks.as_ref().map_or(Set::new(), |disks| disks.damaged)
    }

    /// The nodes that count against the limit of a fault.
    #[inline]
    pub(crate) fn hit_by(&self, fault: Fault) -> Set<Id> {
        match (fault, &self.disks) {
            (Fault::Pause, _) => self.paused,
            (Fault::Crash, _) => self.down,
            (Fault::PowerLoss, _) => self.without_power,
            (Fault::LoseDisk, _) => self.without_disk,
            (_, None) => Set::new(),
            (_, Some(disks)) => Id::all(MAX_NODES + 1)
                .filter(|it| disks.hit[it.index()] >> fault as u32 & 1 == 1)
                .collect(),
        }
    }

    /// Records a fault, if a limit or a later check needs it. Otherwise it would only split equal states.
    pub(crate) fn note(&mut self, fault: Fault, node: Id, is_limited: bool) {
        let damages = fault.is(Attribute::InsideDisk) && fault.is(Attribute::LosesSynced);
        match fault {
            _ if !is_limited && !damages => {}
            Fault::Pause | Fault::Crash => {}
            Fault::PowerLoss => _ = self.without_power.insert(node),
            Fault::LoseDisk => _ = self.without_disk.insert(node),
            _ => {
                let disks = self.disks.get_or_insert_default();
                disks.hit[node.index()] |= 1 << fault as u32;
                if damages {
                    disks.damaged.insert(node);
                }
            }
        }
    }
}
