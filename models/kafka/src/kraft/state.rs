//! The complete state: controller, brokers, messages, and answers to clients.

use crate::kraft::additions::{Consumers, Lag, Producers};
use crate::kraft::broker::Broker;
use crate::kraft::ids::{BROKERS_MAX, BrokerId, Brokers};
use crate::kraft::messages::{Fetch, Messages};
use crate::kraft::preset::Preset;
use crate::kraft::records::{Partition, Record};
use crate::kraft::settings::{KraftSettings, VALUES_MAX};
use smallvec::SmallVec;

/// No offset: nothing was written.
pub(super) const NO_OFFSET: u8 = u8::MAX;

/// The controller's registration of a broker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Registration {
    pub(super) broker_epoch: u8,
    pub(super) incarnation: u8,
}

/// What clients have sent and received. Brokers do not know this.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Clients {
    /// Values as bits, the first one the lowest.
    pub(super) sent: u8,
    pub(super) acknowledged: u8,
    pub(super) refused: u8,
    /// The highest high watermark that any leader ever had.
    pub(super) high_watermark: u8,
    /// The records below `high_watermark`, as they were when they were committed.
    pub(super) consumed: [Record; VALUES_MAX],
}

/// Counters that steps depend on, but that the published view omits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Counters {
    /// The last broker epoch that the controller has assigned.
    pub(super) broker_epoch: u8,
    /// The next incarnation.
    pub(super) incarnation: u8,
    pub(super) no_data_loss_shutdowns: u8,
    pub(super) data_loss_shutdowns: u8,
    pub(super) fencings: u8,
    pub(super) leader_shrinks: u8,
    pub(super) reassignments: u8,
    /// The lowest offset that each broker has written since it began to lead, or [`NO_OFFSET`].
    pub(super) first_written: [u8; BROKERS_MAX],
}

/// The state of the controller and of all brokers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KraftState {
    /// Unfenced brokers; the others in [`KraftState::registrations`] are fenced.
    pub(super) unfenced: Brokers,
    pub(super) registrations: [Registration; BROKERS_MAX],
    /// The controller's metadata log, never empty; the last record is the present state.
    pub(super) metadata: SmallVec<Partition, 14>,
    pub(super) brokers: [Broker; BROKERS_MAX],
    /// Fetches in flight, by follower, then by leader.
    pub(super) fetches: [[Option<Fetch>; BROKERS_MAX]; BROKERS_MAX],
    /// Messages between brokers and the controller.
    pub(super) messages: Messages,
    /// Handled messages, as far as the view includes them.
    pub(super) handled: Messages,
    pub(super) clients: Clients,
    /// Blank if clients are disabled.
    pub(super) consumers: Consumers,
    /// Blank if clients are disabled.
    pub(super) producers: Producers,
    /// Empty if no follower can lag.
    pub(super) lag: Lag,
    pub(super) counters: Counters,
    /// Not part of a state's identity: the same in all states of an exploration.
    pub(super) settings: KraftSettings,
}

impl KraftState {
    pub(super) fn initial(settings: &KraftSettings) -> Self {
        let replicas = Brokers::first(settings.replication_factor);
        let isr = Brokers::first(settings.init_isr_size);
        let first = Partition {
            replicas,
            isr,
            leader: Some(BrokerId::FIRST),
            leader_epoch: 1,
            partition_epoch: if isr == replicas { 1 } else { 2 },
            adding: Brokers::NONE,
            removing: Brokers::NONE,
            elr: Brokers::NONE,
            last_known_elr: Brokers::NONE,
        };
        let out_of_sync = replicas.minus(isr);
        let number = |place: usize| place as u8 + 1;
        Self {
            unfenced: Brokers::first(settings.brokers).minus(out_of_sync),
            registrations: std::array::from_fn(|place| Registration {
                broker_epoch: number(place),
                incarnation: number(place),
            }),
            metadata: SmallVec::from([first]),
            brokers: std::array::from_fn(|place| {
                Broker::initial(BrokerId::at(place), &first, out_of_sync)
            }),
            fetches: [[None; BROKERS_MAX]; BROKERS_MAX],
            messages: Messages::default(),
            handled: Messages::default(),
            clients: Clients {
                sent: 0,
                acknowledged: 0,
                refused: 0,
                high_watermark: 1,
                consumed: [Record::default(); VALUES_MAX],
            },
            consumers: Consumers::NEW,
            producers: Producers::default(),
            lag: Lag::default(),
            counters: Counters {
                broker_epoch: settings.brokers,
                incarnation: settings.brokers + 1,
                no_data_loss_shutdowns: 0,
                data_loss_shutdowns: 0,
                fencings: 0,
                leader_shrinks: 0,
                reassignments: 0,
                first_written: [NO_OFFSET; BROKERS_MAX],
            },
            settings: *settings,
        }
    }

    /// All brokers, by id.
    #[inline]
    pub(super) fn ids(&self) -> impl Iterator<Item = BrokerId> + Clone + use<> {
        (0..usize::from(self.settings.brokers)).map(BrokerId::at)
    }

    #[inline]
    pub(super) fn broker(&self, broker: BrokerId) -> &Broker {
        &self.brokers[broker.index()]
    }

    #[inline]
    pub(super) fn broker_mut(&mut self, broker: BrokerId) -> &mut Broker {
        &mut self.brokers[broker.index()]
    }

    /// The partition as the controller has it.
    #[inline]
    pub(super) fn partition(&self) -> &Partition {
        &self.metadata[self.metadata.len() - 1]
    }

    /// Records that were below the HW of some leader, as they were then.
    pub(super) fn committed(&self) -> &[Record] {
        &self.clients.consumed[..usize::from(self.clients.high_watermark) - 1]
    }

    /// Whether this is the model of KIP-966.
    #[inline]
    pub(super) fn is_kip_966(&self) -> bool {
        self.settings.preset == Preset::Kip966
    }
}
