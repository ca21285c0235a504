//! Anomalies between transactions, and the isolation level that forbids each.

/// Isolation levels of concurrent transactions. Each includes the guarantees of those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Isolation {
    /// Writes of transactions are not interleaved.
    ReadUncommitted,
    /// Also: reads return only committed values.
    ReadCommitted,
    /// Also: each transaction reads from a single snapshot, and no update is lost.
    SnapshotIsolation,
    /// Also: all transactions have a common order.
    Serializable,
    /// Also: this order agrees with real time.
    StrictSerializable,
}

impl Isolation {
    /// All levels, the weakest first.
    pub const ALL: [Self; 5] = [
        Self::ReadUncommitted,
        Self::ReadCommitted,
        Self::SnapshotIsolation,
        Self::Serializable,
        Self::StrictSerializable,
    ];

    /// The name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadUncommitted => "read-uncommitted",
            Self::ReadCommitted => "read-committed",
            Self::SnapshotIsolation => "snapshot-isolation",
            Self::Serializable => "serializable",
            Self::StrictSerializable => "strict-serializable",
        }
    }
}

/// Anomalies that no order of transactions explains. Those forbidden by weaker levels come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Anomaly {
    /// A list has a value that was never appended.
    Phantom,
    /// A list has a value twice that was appended only once.
    Duplicate,
    /// A cycle of writes: transactions appended to different lists in different orders.
    G0,
    /// A transaction read an aborted value.
    G1a,
    /// A transaction read an intermediate value of another one.
    G1b,
    /// Neither of two reads of a list is a prefix of the other.
    IncompatibleOrder,
    /// A transaction read a value that it appended only later.
    FutureRead,
    /// A cycle of writes and reads: transactions saw each other's writes.
    G1c,
    /// A read contradicts earlier reads and appends of its own transaction.
    Internal,
    /// Two transactions appended to a list, and neither can have seen the other.
    LostUpdate,
    /// A cycle in which one transaction missed a write of the next one.
    GSingle,
    /// A cycle in which several transactions missed a write of the next one, but no two in a row.
    GNonadjacent,
    /// Any other cycle of reads and writes, such as write skew.
    G2Item,
    /// A cycle that exists only because one transaction returned before another was called.
    Realtime,
}

impl Anomaly {
    /// The name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Phantom => "phantom",
            Self::Duplicate => "duplicate-elements",
            Self::G0 => "G0",
            Self::G1a => "G1a",
            Self::G1b => "G1b",
            Self::IncompatibleOrder => "incompatible-order",
            Self::FutureRead => "future-read",
            Self::G1c => "G1c",
            Self::Internal => "internal",
            Self::LostUpdate => "lost-update",
            Self::GSingle => "G-single",
            Self::GNonadjacent => "G-nonadjacent",
            Self::G2Item => "G2-item",
            Self::Realtime => "realtime",
        }
    }

    /// The weakest level that forbids the anomaly.
    pub const fn breaks(self) -> Isolation {
        match self {
            Self::Phantom | Self::Duplicate | Self::G0 => Isolation::ReadUncommitted,
            Self::G1a | Self::G1b | Self::IncompatibleOrder | Self::FutureRead | Self::G1c => {
                Isolation::ReadCommitted
            }
            Self::Internal | Self::LostUpdate | Self::GSingle | Self::GNonadjacent => {
                Isolation::SnapshotIsolation
            }
            Self::G2Item => Isolation::Serializable,
            Self::Realtime => Isolation::StrictSerializable,
        }
    }
}
