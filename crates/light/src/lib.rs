//! The crate `highwater` without its built-in protocols, and with features that can be turned off. Depend on it under
//! the name `highwater`, and all paths stay the same.
//!
//! | feature | adds |
//! |-|-|
//! | `web` | the command `ui` |
//! | `cluster` | the options `--hosts` and `--workers` |
//! | `play` | the command and the module `play` |
//! | `proptest` | the module `strategy` |

pub mod prelude;

#[doc(inline)]
pub use highwater_cli::lab;
#[doc(hidden)]
pub use highwater_cli::report;
#[doc(inline)]
#[cfg(feature = "proptest")]
pub use highwater_cli::strategy;
#[doc(inline)]
pub use highwater_engine::{
    collections, declare_model, explore, live, machine, model, operations, panel, property, run,
    scenario, search, symmetry, system,
};
#[doc(hidden)]
pub use highwater_engine::{sim, team, walk};
#[doc(inline)]
pub use highwater_fuzzing as fuzz;
#[doc(hidden)]
pub use highwater_golden as conform;
#[doc(inline)]
pub use highwater_nodes as nodes;
#[doc(hidden)]
#[cfg(feature = "play")]
pub use highwater_play as play;
#[doc(hidden)]
pub use highwater_registry::any;
#[doc(inline)]
pub use highwater_registry::plan;
#[doc(inline)]
pub use highwater_render as picture;
#[doc(hidden)]
pub use highwater_sim as cluster;
#[doc(inline)]
pub use highwater_trace as trace;

/// The invariants of a replicated log, one file each.
pub mod invariants {
    pub use highwater_invariants::*;

    /// Hides what only the crates of nodes and traces use.
    #[allow(hidden_glob_reexports)]
    mod distributed {}
}
