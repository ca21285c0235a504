//! The values that one crate writes into a report and another recognizes.
//!
//! Writers and readers, also the scripts of pages, take them from here.

mod claim;
pub mod counters;
pub mod events;
mod node_text;

pub use claim::Claim;
pub use node_text::NodeText;

/// The kind of a violation of a property that has only one kind.
pub const PLAIN_VIOLATION: &str = "violated";

/// The kind of a violation by messages that multiply in a recovery.
pub const STORM: &str = "message-storm";

/// Begins evidence that is only a printed state.
pub const ONLY_STATE: &str = "in state ";
/// Separates other evidence from the printed state at its end. Stored findings of panics hold it, so it never changes.
pub const BEFORE_STATE: &str = ". The state was ";

/// The text of a log entry that a snapshot has replaced.
pub const COMPACTED: &str = "░";
/// The text of a log entry without a client's value.
pub const NO_VALUE: &str = "–";

/// The result of a look-ahead that has reached the user's goal, and no violation.
pub const THE_GOAL: &str = "the goal";
