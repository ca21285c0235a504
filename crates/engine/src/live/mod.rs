//! Liveness: does something good eventually happen in every fair infinite run?
//!
//! A model declares liveness properties and fairness conditions ([`Liveness`]). [`StateGraph`] has all states and
//! steps, and [`judge`] looks there for a *lasso*: a path to a cycle that is fair and violates a property. For models
//! with too many states, [`hunt`] looks for lassos at random.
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

mod audited;
mod equivalence;
mod fair;
mod graph;
mod infinite_run;
mod journal;
mod judge;
mod lasso;
mod observation;
mod outcome;
mod promise;
mod random;
mod report;
mod states;
mod steps;
mod store;

#[doc(hidden)]
pub use equivalence::{future, what_differs};
pub use fair::{Fairness, Strength, strongly, weakly};
#[doc(hidden)]
pub use graph::{Edge, Graph};
pub use judge::{Judged, Lasso, judge};
#[doc(hidden)]
pub use lasso::{Asked, fair_component};
pub use outcome::Kept;
#[doc(hidden)]
pub use outcome::names_of;
pub use promise::{
    Liveness, Promise, always_eventually, eventually, eventually_always, eventually_every_step,
    leads_to, leads_to_each,
};
#[doc(hidden)]
pub use random::hunt_with_fixed;
pub use random::{Hunt, Hunted, hunt};
pub use report::{LiveReport, report, report_with};
pub use states::{Ended, StateGraph};
