//! Operations and configurations from a fuzzer's bytes, field by field. Any bytes give valid values.

use super::{ACK_LEVELS, DELAY_MAX, NUMBER_MAX, READ_LEVELS};
use crate::operation::OperationKind;
use crate::{Operation, Rules, Settings};
use arbitrary::{Arbitrary, Result, Unstructured};
use highwater_invariants::{KeyId, MAX_NODES, NodeId, ValueId};
use highwater_ticks::Variant;

/// A number from `first` to `last`. Three in four are among the four smallest, which produce most edge cases.
fn small(bytes: &mut Unstructured<'_>, first: u8, last: u8) -> Result<u8> {
    let last = if bytes.ratio(3, 4)? { last.min(first + 3) } else { last };
    bytes.int_in_range(first..=last)
}

/// A valid configuration of either variant, with all its rules.
impl<'b> Arbitrary<'b> for Settings {
    fn arbitrary(bytes: &mut Unstructured<'b>) -> Result<Self> {
        let nodes = small(bytes, 2, MAX_NODES as u8)?.into();
        Ok(Self {
            nodes,
            leader: NodeId::new(bytes.choose_index(nodes)?),
            min_insync_replicas: bytes.int_in_range(1..=nodes)?,
            replica_lag_timeout_ticks: small(bytes, 1, NUMBER_MAX)?.into(),
            log_retention_entries: small(bytes, 1, NUMBER_MAX)?.into(),
            replication_delay_ticks: small(bytes, 1, DELAY_MAX)?.into(),
            ack_timeout_ticks: small(bytes, 1, NUMBER_MAX)?.into(),
            lease_duration_ticks: i64::from(small(bytes, 0, NUMBER_MAX)?) - 1,
            rules: Rules::of(*bytes.choose(&Variant::ALL)?),
            ..Self::DEFAULTS
        })
    }
}

/// An operation of any kind, on any of eight nodes. [`Operation::for_nodes`] fits it to a smaller partition.
impl<'b> Arbitrary<'b> for Operation {
    fn arbitrary(bytes: &mut Unstructured<'b>) -> Result<Self> {
        let node = |bytes: &mut Unstructured<'_>| bytes.choose_index(MAX_NODES).map(NodeId::new);
        let key = |bytes: &mut Unstructured<'_>| bytes.int_in_range(0..=2).map(KeyId);
        let message = |bytes: &mut Unstructured<'_>| small(bytes, 0, NUMBER_MAX).map(usize::from);
        Ok(match *bytes.choose(&OperationKind::ALL)? {
            kind @ (OperationKind::Write | OperationKind::Submit) => {
                let levels = if bytes.ratio(15, 16)? { &ACK_LEVELS[..2] } else { &ACK_LEVELS };
                let ack = *bytes.choose(levels)?;
                let key = key(bytes)?;
                let value = ValueId::from_index(u8::arbitrary(bytes)?.into())
                    .unwrap_or(Settings::PROBE_VALUE);
                if kind == OperationKind::Write {
                    Self::Write { ack, key, value }
                } else {
                    Self::Submit { ack, key, value }
                }
            }
            OperationKind::Read => Self::Read {
                level: *bytes.choose(&READ_LEVELS)?,
                key: key(bytes)?,
                node: bool::arbitrary(bytes)?.then(|| node(bytes)).transpose()?,
            },
            OperationKind::LeaseRead => Self::LeaseRead { node: node(bytes)?, key: key(bytes)? },
            OperationKind::Tick => Self::Tick,
            OperationKind::RunUntilIdle => Self::RunUntilIdle,
            OperationKind::SetReplicaSlow => {
                Self::SetReplicaSlow { node: node(bytes)?, slow: bytes.arbitrary()? }
            }
            OperationKind::Fsync => Self::Fsync { node: node(bytes)? },
            OperationKind::Crash => {
                Self::Crash { node: node(bytes)?, lose_unfsynced: bytes.arbitrary()? }
            }
            OperationKind::Restart => Self::Restart { node: node(bytes)? },
            OperationKind::Isolate => Self::Isolate { node: node(bytes)? },
            OperationKind::Heal => Self::Heal { node: node(bytes)? },
            OperationKind::ControllerElect => Self::ControllerElect { node: node(bytes)? },
            OperationKind::DropMessage => Self::DropMessage { message: message(bytes)? },
            OperationKind::DuplicateMessage => Self::DuplicateMessage { message: message(bytes)? },
            OperationKind::DelayMessage => Self::DelayMessage {
                message: message(bytes)?,
                ticks: small(bytes, 0, NUMBER_MAX)?.into(),
            },
            OperationKind::ReorderMessage => Self::ReorderMessage { message: message(bytes)? },
            OperationKind::CutLink => Self::CutLink { node: node(bytes)?, peer: node(bytes)? },
            OperationKind::HealLink => Self::HealLink { node: node(bytes)?, peer: node(bytes)? },
        })
    }
}
