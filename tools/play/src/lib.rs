//! Plays a scenario on a real system.
//!
//! A driver, which is a program in any language, controls the system. This module starts it (`driver`), follows the
//! [`Plan`](highwater_registry::plan::Plan) of a scenario and observes the system (`run`), records answers to clients
//! (`clients`), and reaches a verdict (`judge`). It knows no model. docs/reference/drivers.md describes the protocol.

mod clients;
mod downtime;
mod driver;
mod generated;
mod idle;
mod judge;
mod logs;
mod options;
mod page;
mod report;
mod roles;
mod run;
mod system;

#[doc(hidden)]
pub use downtime::Downtime;
pub use driver::DriverError;
pub use generated::{Campaign, CampaignResult, Difference, Found, Tally};
pub use options::PlayOptions;
pub use report::{Played, Stage, Verdict};
#[doc(hidden)]
pub use run::play_with_account;
pub use run::{Request, play};
