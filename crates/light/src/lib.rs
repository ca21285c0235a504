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
pub use highwater_adapters::{any, cluster, conform, fuzz, picture, plan, trace};
#[doc(inline)]
#[cfg(feature = "play")]
pub use highwater_commands::play;
#[doc(inline)]
#[cfg(feature = "proptest")]
pub use highwater_commands::strategy;
#[doc(inline)]
pub use highwater_commands::{lab, nightly, report};
#[doc(inline)]
pub use highwater_engine::{
    collections, declare_model, explore, live, machine, model, operations, panel, property, run,
    scenario, search, sim, team, walk,
};
pub use highwater_invariants as invariants;
