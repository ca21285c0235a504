//! Properties of a model, declared in a line each.
//!
//! ```
//! use highwater::property::{Properties, Property, always, reachable};
//! # use highwater::model::{Model, Outcome};
//! # #[derive(Clone, Debug)]
//! # struct Counter { limit: u8 }
//! # impl Model for Counter {
//! #     type State = u8;
//! #     type Operation = ();
//! #     type Answer = ();
//! #     fn initial(&self) -> impl IntoIterator<Item = u8> { [0] }
//! #     fn operations(&self, _: &u8) -> impl IntoIterator<Item = ()> { [()] }
//! #     fn apply(&self, count: &mut u8, (): &()) -> Outcome { *count += 1; Outcome::Applied(()) }
//! # }
//!
//! impl Properties for Counter {
//!     const PROPERTIES: &'static [Property<Self>] = &[
//!         always("within-the-limit", |model, count| *count <= model.limit),
//!         reachable("the-limit", |model, count| *count == model.limit),
//!     ];
//! }
//! ```

pub use highwater_engine::property::{
    Judgement, Monitor, Properties, Property, Transition, always, monitor, no_deadlock, reachable,
    step,
};
