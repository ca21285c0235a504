//! Highwater checks protocols, above all replicated logs. Every engine runs the same model: random search, exhaustive
//! exploration, fuzzing and property tests.
//!
//! # Start here
//!
//! The manual, in `docs/`, has a guide for each task. These are the items that most programs need:
//!
//! | to | use |
//! |-|-|
//! | write a protocol as nodes | [`Node`](nodes::Node) and its [`Io`](nodes::Io) |
//! | check the invariants of its log | [`LogNode`](nodes::LogNode) and [`LogView`](nodes::LogView) |
//! | make a cluster of them, and choose its faults | [`Nodes`](nodes::Nodes) and [`Fault`](nodes::Fault) |
//! | declare rules and parameters | [`model!`](declare_model) |
//! | write any other design | [`StateMachine`](machine::StateMachine) and [`Property`](property::Property) |
//! | get all commands, or run them in a test | [`Lab`](lab::Lab) |
//! | write a property test or a fuzz target | [`strategy::check`] and [`fuzz::check`] |
//! | drive the built-in partition by hand | [`IsrGroup`](isr::IsrGroup) |
//!
//! # Your own model
//!
//! The crate `highwater-light` has these modules without the built-in protocols, and builds faster.
//!
//! * [`prelude`]: everything that a model needs, in one import.
//! * [`nodes`]: a protocol as its nodes, with generated faults, clients, the invariants of a log, and pictures.
//! * [`machine`]: the trait [`StateMachine`](machine::StateMachine): states, operations, their effects, and properties.
//! * [`system`]: the trait [`System`](system::System): real code that can only be started and stepped.
//! * [`collections`]: a set, a list and a map that are fast to copy.
//! * [`symmetry`]: names of nodes and values that an exploration can rename.
//! * [`model`]: the trait [`Model`](model::Model), the full interface behind `StateMachine`.
//! * [`property`]: what must hold in every run.
//! * [`panel`]: pictures of your states and messages.
//! * [`lab`]: a program with all commands of `highwater` for your models.
//! * [`strategy`] and [`fuzz`](mod@fuzz): property tests and fuzz targets.
//!
//! # Engines
//!
//! * [`search`]: parallel random search and shrinking.
//! * [`explore`]: every state within bounds, breadth first.
//! * [`live`]: liveness in all fair runs.
//! * [`run`](mod@run): one scenario with all properties checked.
//! * [`scenario`]: the file format of counterexamples.
//!
//! # Built-in protocols
//!
//! With the feature `protocols`, which is on by default:
//!
//! * [`isr`]: a Kafka-style replicated partition. Start with [`isr::IsrGroup`].
//! * [`isr_distributed`]: the whole protocol as nodes, over messages, timers and disks.
//! * [`isr_fetch`]: a small example of the same kind.
//! * [`async_primary`], [`wal`], [`raft`]: asynchronous replication, log shipping, Raft.
//! * [`kip`], [`kraft`]: the published specifications of Kafka's replication.
//! * [`kafka`]: Kafka as released, with failures of brokers.
//! * [`invariants`]: the invariants of a replicated log, one file each.
//!
//! # Results and real systems
//!
//! * [`picture`]: a run as a page, diagram, Mermaid, ITF or Rust test.
//! * [`trace`]: runs of a real implementation, with a JSON line for each event.
//! * [`plan`]: scenarios as actions on a real system, for the command `play`.
//! * [`validate`]: data folders of brokers, histories of clients.

#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_async_primary as async_primary;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_cli::validate;
#[doc(hidden)]
#[cfg(feature = "protocols")]
pub use highwater_experiments::family;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_isr as isr;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_isr_distributed as isr_distributed;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_isr_fetch as isr_fetch;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_kafka::kraft;
pub use highwater_light::invariants;
#[doc = include_str!("../docs/reference/traces.md")]
#[doc(inline)]
pub use highwater_light::trace;
#[doc(hidden)]
pub use highwater_light::{any, cluster, conform, play, report, sim, team, walk};
#[doc(inline)]
pub use highwater_light::{
    collections, declare_model, explore, fuzz, lab, live, machine, model, nodes, operations, panel,
    picture, plan, prelude, property, run, scenario, search, strategy, symmetry, system,
};
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_raft as raft;
#[doc(inline)]
#[cfg(feature = "protocols")]
pub use highwater_wal as wal;

/// Kafka's replication as its published specifications describe it, from truncation at the high watermark to KIP-320.
#[cfg(feature = "protocols")]
pub mod kip {
    pub use highwater_experiments::ladder::Ladder;
    #[doc(inline)]
    pub use highwater_kafka::kip::*;
}

/// Apache Kafka as released: the model behind the command `risk`.
#[cfg(feature = "protocols")]
pub mod kafka {
    #[doc(inline)]
    pub use highwater_kafka::apache::{Kafka, Step};
}

/// The examples of the manual, as tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/regression-tests.md")]
pub struct Testing;

/// The harness of the guide must compile.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/your-code.md")]
pub struct YourCode;
