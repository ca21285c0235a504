//! Scenario files: a model, its operations, and the expected result.
//!
//! A counterexample is saved as a scenario: a small file that a person can read, not a seed.
//!
//! ```
//! use highwater::scenario::ScenarioFile;
//! use std::path::Path;
//! # use highwater::prelude::*;
//! #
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
//! let file = br#"{
//!   "format": "highwater-scenario/2",
//!   "model": "counter",
//!   "expect": {"verdict": "violated", "invariant": "within-the-limit", "operation": 2},
//!   "parameters": {"limit": 5},
//!   "operations": [3, 3]
//! }"#;
//! let scenario = ScenarioFile::parse(&Counter { limit: 9 }, Path::new("example.json"), file)?;
//! assert_eq!(scenario.judge(), Some(true));
//! # Ok::<(), highwater::scenario::ScenarioError>(())
//! ```

pub use highwater_engine::scenario::{Expectation, ScenarioError, ScenarioFile};
