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
//! [`prelude`] has what every model needs, in one import. The crate `highwater-light` has all modules except those of the
//! built-in protocols, and builds faster.

#[cfg(feature = "protocols")]
mod protocols;

#[doc(inline)]
pub use highwater_light::{
    collections, declare_model, fuzz, invariants, lab, live, machine, model, nodes, operations,
    panel, picture, plan, prelude, property, run, scenario, strategy, symmetry, system, trace,
};
#[cfg(feature = "protocols")]
pub use protocols::*;

/// The examples of the manual, as tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/regression-tests.md")]
pub struct Testing;

/// The harness of the guide must compile.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/your-code.md")]
pub struct YourCode;

/// The line of a trace must compile.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/traces.md")]
pub struct Traces;

/// The chapter's exercise must pass.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/protocols.md")]
pub struct Protocols;
