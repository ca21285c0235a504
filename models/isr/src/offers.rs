//! The operations offered in a state.

use crate::operation::OperationKind;
use crate::{Operation, Partition};
use highwater_engine::model::Operation as _;
use highwater_invariants::{AckLevel, KeyId, NodeId, ReadLevel, ValueId};
use highwater_ticks::offer;

/// Selects the offered operations, with only a few keys, values and delays.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Offers {
    /// Number of keys that clients write and read.
    pub keys: u16,
    /// Number of values that clients write. If `None`, every write has a new value, and the number of writes is part of
    /// a state's identity.
    pub values: Option<u16>,
    /// Longest offered delay of a message, in ticks.
    pub delay_ticks_max: u64,
    /// Offers no write while the leader has this many entries beyond the prefix that all replicas have applied and
    /// cannot lose.
    pub backlog_max: usize,
    /// Bit mask of the kinds of operations that are not offered.
    pub left_out: u32,
}

impl Default for Offers {
    fn default() -> Self {
        Self { values: Some(2), ..Self::FRESH }
    }
}

impl Offers {
    /// The default of explorations: writes of new values, and no faults of single messages or link directions.
    pub const FRESH: Self = Self {
        keys: 1,
        values: None,
        delay_ticks_max: 1,
        backlog_max: Self::ANY_BACKLOG,
        left_out: (1 << Operation::NAMES.len()) - (1 << Operation::FIRST_OF_NETWORK),
    };

    /// Disables the limit `backlog_max`.
    pub(crate) const ANY_BACKLOG: usize = 1_000_000;

    /// Whether crashes can lose unsynced data.
    pub(super) fn has_losses(self) -> bool {
        self.left_out >> OperationKind::Crash as u32 & 1 == 0
    }

    /// Offers operations similar to `operations`, on any node, to find similar sequences. Writes have new values.
    pub fn like(operations: &[Operation]) -> Self {
        let mut offers = Self::FRESH;
        for operation in operations {
            if operation.kind().0 >= Operation::FIRST_OF_NETWORK {
                offers.left_out = 0;
            }
            match *operation {
                Operation::Write { key, .. }
                | Operation::Submit { key, .. }
                | Operation::Read { key, .. }
                | Operation::LeaseRead { key, .. } => {
                    offers.keys = offers.keys.max(key.0.saturating_add(1));
                }
                Operation::DelayMessage { ticks, .. } => {
                    offers.delay_ticks_max = offers.delay_ticks_max.max(ticks);
                }
                _ => {}
            }
        }
        offers
    }

    /// Adds all operations that are offered in `state`.
    pub(super) fn offer(self, state: &Partition, all: &mut Vec<Operation>) {
        let fresh = state.pending.submitted as usize;
        let values = self.values.map_or(fresh..fresh + 1, |number| 0..number.into());
        let is_full = self.backlog_max < Self::ANY_BACKLOG
            && state.backlog(self.has_losses()) >= self.backlog_max;
        let values = if is_full { 0..0 } else { values }.filter_map(ValueId::from_index);
        let keys = (0..self.keys).map(KeyId);
        let nodes = (0..state.settings.nodes).map(NodeId::new);
        let acks = [AckLevel::Leader, AckLevel::AllIsr];
        let messages = 0..state.in_flight();
        offer! { all of Operation, unless self.left_out;
            Write { ack in acks, key in keys, value in values };
            Submit { ack in acks, key in keys, value in values };
            Read { level in [ReadLevel::Local], key in keys, node in nodes.clone().map(Some) };
            Read { level in [ReadLevel::Leader, ReadLevel::Linearizable], key in keys, node in [None] };
            LeaseRead { node in nodes, key in keys };
            Tick {};
            RunUntilIdle {};
            SetReplicaSlow { node in nodes, slow in [true, false] };
            Fsync { node in nodes };
            Crash { node in nodes, lose_unfsynced in [false, true] };
            Restart { node in nodes };
            Isolate { node in nodes };
            Heal { node in nodes };
            ControllerElect { node in nodes };
            DropMessage { message in messages };
            DuplicateMessage { message in messages };
            DelayMessage { message in messages, ticks in 1..=self.delay_ticks_max };
            ReorderMessage { message in messages };
            CutLink { node in nodes, peer in nodes };
            HealLink { node in nodes, peer in nodes };
        }
    }
}
