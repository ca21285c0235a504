//! A command line for any model: all engines, with options, files, progress and pages.
//!
//! ```no_run
//! use highwater::prelude::*;
//!
//! # #[derive(Clone, Debug)]
//! # struct Counter { limit: u8 }
//! #
//! # impl Model for Counter {
//! #     type State = u8;
//! #     type Operation = i8;
//! #     type Answer = ();
//! #
//! #     fn parameters() -> Vec<Parameter<Self>> {
//! #         vec![Parameter::number("limit", "How far it may count", 0..=99, |it: &mut Self| &mut it.limit)]
//! #     }
//! #
//! #     fn initial(&self) -> impl IntoIterator<Item = u8> {
//! #         [0]
//! #     }
//! #
//! #     fn operations(&self, _count: &u8) -> impl IntoIterator<Item = i8> {
//! #         [1, 3, -1]
//! #     }
//! #
//! #     fn apply(&self, count: &mut u8, by: &i8) -> Outcome {
//! #         *count = count.saturating_add_signed(*by);
//! #         Outcome::Applied(())
//! #     }
//! # }
//! #
//! # impl Properties for Counter {
//! #     const PROPERTIES: &'static [Property<Self>] =
//! #         &[always("within-the-limit", |model: &Self, &count: &u8| count <= model.limit)];
//! # }
//!
//! fn main() -> ExitCode {
//!     Lab::new().model(Counter { limit: 8 }).main()
//! }
//! ```
//!
//! This module has what all commands share: options, output and exit codes. The engines are in other modules, for use
//! without a command line.

pub(crate) mod any;
pub(crate) mod certify;
pub(crate) mod deadline;
pub(crate) mod dispatch;
pub(crate) mod exit;
pub(crate) mod features;
pub(crate) mod fit;
pub(crate) mod help;
pub mod interrupt;
pub(crate) mod memory;
pub(crate) mod options;
pub(crate) mod output;
pub(crate) mod pages;
pub(crate) mod parse;
pub(crate) mod registry;
pub(crate) mod regressions;
pub(crate) mod rules;
pub(crate) mod start;
pub(crate) mod workers;

pub use exit::{Exit, Failed};
pub use highwater_registry::Registration;
pub use options::thread_pool;
pub use output::{print, print_json, width};
pub use pages::Pages;
pub use parse::duration;
pub use registry::{Command, Lab, System};
