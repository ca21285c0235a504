//! Liveness: does something good eventually happen in every fair infinite run?
//!
//! A model declares liveness properties and fairness conditions ([`Liveness`]). The command `live` looks for a
//! *lasso*: a path to a cycle that is fair and violates a property.
//!
//! ```
//! use highwater::live::{Fairness, Liveness, Promise, always_eventually, weakly};
//! use highwater::model::{Model, Outcome};
//!
//! /// A light with a switch.
//! #[derive(Clone, Debug)]
//! struct Light;
//!
//! impl Model for Light {
//!     type State = bool;
//!     type Operation = ();
//!     type Answer = ();
//!     fn initial(&self) -> impl IntoIterator<Item = bool> { [false] }
//!     fn operations(&self, _: &bool) -> impl IntoIterator<Item = ()> { [()] }
//!     fn apply(&self, is_on: &mut bool, (): &()) -> Outcome { *is_on = !*is_on; Outcome::Applied(()) }
//! }
//!
//! impl Liveness for Light {
//!     const PROMISES: &'static [Promise<Self>] = &[always_eventually("it-is-lit", |_, is_on| *is_on)];
//!
//!     fn fairness(&self) -> Vec<Fairness<Self>> {
//!         vec![weakly("switch", |()| true)]
//!     }
//! }
//! ```

pub use highwater_engine::live::{
    Fairness, Liveness, Promise, always_eventually, eventually, eventually_always,
    eventually_every_step, leads_to, leads_to_each, strongly, weakly, what_differs,
};
