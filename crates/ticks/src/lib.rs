//! The common interface of simulated clusters: names and byte strings outside, small ids inside.
//!
//! All protocols of the family have the same clients and the same faults, defined by [`Cluster`]. [`ClusterNames`]
//! translates the names of nodes, keys and values. Golden runs of the reference simulator are replayed here for all
//! protocols.

mod bytes;
mod detail;
mod events;
mod fault;
pub mod golden;
mod golden_operations;
mod group;
mod history;
mod hosts;
mod interner;
pub mod kernel;
mod levels;
pub mod losses;
mod model;
mod named;
mod names;
mod news;
mod nodes;
mod offers;
#[doc(hidden)]
pub mod prelude;
mod requests;
mod round_robin;
mod rules;
mod scenario_names;
mod story;
mod tables;
mod trace;

pub use bytes::Bytes;
pub use detail::{Detail, object_of};
#[doc(hidden)]
pub use events::written;
pub use fault::{Fault, FaultKind, Granted, Refusal};
pub use golden_operations::{apply_golden, number};
pub use group::{GoldenCluster, Group, GroupCluster, ReadAnswer};
pub use history::{EntryId, History, InLog, Index};
pub use hosts::{Hosts, PerNode};
pub use interner::{Interner, InternerFull, PROBE_VALUE};
pub(crate) use levels::ack_level_named;
pub use levels::{ack_level, read_level, read_level_named};
pub use named::{Lossy, NUMBER_MAX, Named, Renamer, Slow};
pub use names::{
    ClusterNames, Numbered, TraceNames, count_nodes, field_name, has_duplicates, joined,
    node_in_words, node_name, value_name,
};
pub use news::News;
pub use nodes::{
    ByName, ByNumber, Field, FieldVisitor, HasFields, KEYS_MAX, number_of, only_known, only_links,
    renamed, without_node,
};
pub use offers::{OF_NETWORK, Offers};
pub use round_robin::RoundRobin;
pub use rules::{Parameter, ProtocolRule, Rules, VARIANTS, Variant};
pub use scenario_names::ScenarioNames;
pub use story::{CRASHES, DELIVERY, IS_CUT_OFF, IS_REACHABLE, LINKS, RESTARTS, SYNCED, draw_links};
pub use trace::{Carried, Told, Trace, TraceEvent};

use highwater_invariants::{AckLevel, ReadLevel};

/// The answer to a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Written {
    /// Whether the write succeeded at the level asked for.
    pub accepted: bool,
    /// The position of the write: an offset, an LSN or an index, depending on the protocol.
    pub offset: u64,
    /// The reason, in the words of the reference.
    pub message: &'static str,
}

/// The answer to a read.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Served {
    /// The node that answered.
    pub node: String,
    /// The last offset that the answer claims to include.
    pub offset: u64,
    /// The value, if the key has one.
    pub value: Option<Vec<u8>>,
}

/// Requests of clients and operators to any simulated cluster. Requests to unknown nodes are refused.
///
/// Time advances only by [`Cluster::tick`], and by writes and reads that wait.
pub trait Cluster {
    /// The nodes, in configuration order.
    fn nodes(&self) -> Vec<String>;

    /// The current tick.
    fn now(&self) -> u64;

    /// The limit that ended the run, if one did. Later results are meaningless.
    fn limit(&self) -> Option<&'static str> {
        None
    }

    /// The leader, running or not; `None` before the first election.
    fn leader(&self) -> Option<String>;

    /// Writes, and waits for the answer. Refused if the protocol lacks this ack level, or no node takes the write. A
    /// rejected write is not an error.
    fn write(&mut self, key: &[u8], value: &[u8], ack: AckLevel) -> Result<Written, Fault>;

    /// Reads from `node`, or from the default node of the level. Refused if the protocol lacks this read level, or no
    /// node may answer.
    fn read(&mut self, key: &[u8], level: ReadLevel, node: Option<&str>) -> Result<Served, Fault>;

    /// Advances time by one tick.
    fn tick(&mut self);

    /// Makes all data of `node` durable. Refused if it is down.
    fn fsync(&mut self, node: &str) -> Result<(), Fault>;

    /// Crashes `node`; with `lose_unfsynced` it loses data that is not durable. Refused if it is down.
    fn crash(&mut self, node: &str, lose_unfsynced: bool) -> Result<(), Fault>;

    /// Brings `node` up again. Refused if it is up. Also an error if it restarted but could not catch up.
    fn restart(&mut self, node: &str) -> Result<(), Fault>;

    /// Cuts `node` off from every peer. Some protocols refuse this if it is down.
    fn isolate(&mut self, node: &str) -> Result<(), Fault>;

    /// Heals all links of `node`. Same errors as [`Cluster::isolate`]; also an error if `node` could not catch up.
    fn heal(&mut self, node: &str) -> Result<(), Fault>;

    /// Advances time until the cluster is idle: no message is in flight, or all nodes agree. Returns the number of
    /// ticks; an error if that takes too long.
    fn settle(&mut self) -> Result<u64, Fault>;

    /// Makes `node` the leader. In protocols with elections, waits for a leader other than the current one instead, and
    /// ignores `node`. Returns the new leader; an error if the node cannot lead, or no election succeeds in time.
    fn fail_over(&mut self, node: &str) -> Result<String, Fault>;
}
