//! Results of commands, as text, tables and JSON.

mod causes;
mod confidence;
mod coverage;
mod explore;
mod finding;
mod fixed;
mod merge;
mod next;
mod nightly;
mod search;
mod searched;
mod summary;
pub mod survey;
mod verdict;

pub(crate) use causes::Causes;
pub use confidence::{Confidence, UnseenResult};
pub(crate) use coverage::unmet_claims;
pub(crate) use coverage::{SITUATIONS, has_applied};
pub use coverage::{coverage_json, coverage_text, not_covered};
pub use explore::ExploreReport;
pub(crate) use explore::UNBOUNDED;
pub use finding::Finding;
pub(crate) use finding::worth_shrinking;
pub(crate) use fixed::fixed_in_words;
pub use merge::{Shard, merge};
pub(crate) use next::next_steps;
pub use nightly::{Ending, NIGHTLY_FORMAT, NightlyFinding, NightlyResult, Stage};
pub use search::{CandidateResult, FindingResult, GroupResult, SEARCH_FORMAT, SearchResult};
pub use searched::Searched;
pub use verdict::{NightlyVerdict, SearchVerdict};
