//! Plays a scenario on a real system.
//!
//! A driver, which is a program in any language, controls the system. This module starts it (`driver`), follows the
//! [`Plan`](highwater_registry::plan::Plan) of a scenario and observes the system (`course`), records answers to clients
//! (`clients`), and reaches a verdict (`judge`). It knows no model. docs/drivers.md describes the protocol.

mod calm;
mod clients;
mod course;
mod downtime;
mod driver;
mod generated;
mod group;
mod judge;
mod logs;
mod manner;
mod page;
mod report;
mod roles;
mod system;

#[doc(hidden)]
pub use course::play_with_account;
pub use course::{Request, play, play_in};
#[doc(hidden)]
pub use downtime::Downtime;
pub use driver::Trouble;
pub use generated::{Difference, Found, Hunt, Hunted, Tally};
pub use manner::Manner;
pub use report::{Played, Stage, Verdict};
