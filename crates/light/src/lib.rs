//! The crate `highwater` without its built-in protocols, and with features that can be turned off. Depend on it under
//! the name `highwater`, and all paths stay the same.
//!
//! | feature | adds |
//! |-|-|
//! | `web` | the command `ui` |
//! | `cluster` | the options `--hosts` and `--workers` |
//! | `play` | the command `play` |
//! | `proptest` | the module `strategy` |

pub mod collections;
pub mod fuzz;
pub mod invariants;
pub mod lab;
pub mod live;
pub mod machine;
pub mod model;
pub mod nodes;
pub mod panel;
pub mod picture;
pub mod plan;
pub mod prelude;
pub mod property;
pub mod run;
pub mod scenario;
pub mod symmetry;
pub mod system;
pub mod trace;

#[doc(inline)]
#[cfg(feature = "proptest")]
pub use highwater_cli::strategy;
pub use highwater_engine::{declare_model, operations};
