//! The public items of the built-in protocols.

/// A Kafka-style replicated partition. Drive it by hand with [`IsrGroup`](isr::IsrGroup), or check
/// [`IsrModel`](isr::IsrModel). `models/isr/src/PROTOCOL.md` specifies each step.
pub mod isr {
    pub use highwater_isr::{
        AckLevel, CatchUpMode, ConfigurationError, Extended, GroupBuilder, Guard, Hw, IsrError,
        IsrGroup, IsrModel, IsrProperties, NodeProbe, Operation, Outcome, Partition, Probe,
        ProbeEntry, ReadLevel, ReadResult, Reads, Rules, Settings, Variant, WriteReason,
        WriteResult, WriteTicket, strategy,
    };
}

/// The whole ISR protocol as nodes, over messages, timers and disks.
pub mod isr_distributed {
    pub use highwater_isr_distributed::{Broker, model, registration};
}

/// A small partition as nodes, to learn from.
pub mod isr_fetch {
    pub use highwater_isr_fetch::{Broker, Controller, model, registration};
}

/// Kafka's replication as its published specifications describe it, from truncation at the high watermark to KIP-320.
pub mod kip {
    pub use highwater_kafka::kip::{AsyncIsrModel, KipModel, Preset};
}

/// The published specifications of Kafka 3.5 and KIP-966.
pub mod kraft {
    pub use highwater_kafka::kraft::{KraftModel, Preset};
}

/// Apache Kafka as released: the model behind the command `risk`.
pub mod kafka {
    pub use highwater_kafka::apache::Kafka;
}

/// A primary with asynchronous replicas.
pub mod async_primary {
    pub use highwater_others::async_primary::{
        AsyncPrimaryCluster, AsyncPrimaryConfiguration, AsyncPrimaryModel,
    };
}

/// Log shipping, with standbys that may be synchronous.
pub mod wal {
    pub use highwater_others::wal::{WalCluster, WalConfiguration, WalModel};
}

/// Raft.
pub mod raft {
    pub use highwater_others::raft::{RaftCluster, RaftConfiguration, RaftModel};
}

/// The requests by which you drive a cluster of [`async_primary`], [`wal`] or [`raft`] by hand.
pub mod cluster {
    pub use highwater_ticks::{Cluster, Fault, FaultKind, Served, Written};
}
