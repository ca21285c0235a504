//! Results of commands, as text, tables and JSON.

mod causes;
mod confidence;
mod coverage;
mod explore;
mod fixed;
mod markdown;
mod merge;
mod next;
mod nightly;
mod nightly_files;
mod nightly_finding;
mod nightly_markdown;
mod nightly_page;
mod nightly_summary;
mod proof;
mod search;
mod searched;
pub(crate) mod stored_symptoms;
mod summary;
pub(crate) mod survey;
mod symptoms;
mod undecided;
mod unsaved;
pub(crate) mod unshrunk;
mod verdict;

pub(crate) use causes::{
    Example, HIDDEN_SEQUENCES, corrected, picture_of, representatives, worth_shrinking,
};
pub(crate) use confidence::Confidence;
pub(crate) use coverage::coverage_text;
pub(crate) use coverage::{Coverage, SITUATIONS};
pub use explore::ExploreReport;
pub(crate) use explore::UNBOUNDED;
pub(crate) use fixed::fixed_in_words;
#[doc(inline)]
pub use highwater_engine::scenario::Finding;
pub use merge::{Shard, merge};
pub(crate) use next::next_steps;
pub(crate) use nightly::NIGHTLY_FORMAT;
pub use nightly::{Ending, NightlyResult, Stage};
pub use nightly_files::remove_summaries;
pub(crate) use nightly_files::{SUMMARY_FILES, SummaryFile};
pub use nightly_finding::NightlyFinding;
pub(crate) use proof::ProofReport;
pub(crate) use search::{CandidateResult, FindingResult, GroupResult, SEARCH_FORMAT, SearchResult};
pub(crate) use searched::Searched;
pub(crate) use summary::{FindingRow, Summary, is_fault_parameter};
pub(crate) use symptoms::{GRAVE, Symptoms, by_cause, rank};
pub(crate) use undecided::{add_why_undecided, save_undecided};
pub(crate) use unsaved::unsaved;
pub use verdict::NightlyVerdict;
