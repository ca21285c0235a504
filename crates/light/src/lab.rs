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
//! #     fn parameters(&self) -> Vec<Parameter<Self>> {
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

pub use highwater_cli::lab::{Lab, Registration};
