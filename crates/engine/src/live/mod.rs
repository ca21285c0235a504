//! Liveness: does something good eventually happen in every fair infinite run?
//!
//! [`StateGraph`] has all states and steps, and [`judge`] looks there for a *lasso*: a path to a cycle that is fair and
//! violates a property. For models with too many states, the module `random` looks for lassos at random.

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
mod stopped;
mod store;

#[doc(hidden)]
pub use equivalence::{future, what_differs};
pub use fair::{Fairness, Strength, strongly, weakly};
#[doc(hidden)]
pub use graph::{Edge, Graph};
pub use judge::{Judged, Lasso, judge};
#[doc(hidden)]
pub use lasso::Asked;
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
