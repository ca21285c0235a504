//! Random search: runs many sequences in parallel, checks every property, and shrinks violations.
//!
//! The result depends only on the seed and the range of sequences, never on the number of threads or on time: results
//! are merged in the order of sequences, and those after a sequence that was not run are ignored.

mod ablate;
mod answered;
mod batch;
mod campaign;
mod distributed;
mod findings;
mod groups;
mod lengths;
mod operation_index;
mod priorities;
mod queue;
mod random_walk;
mod sequences;
pub mod shrink;
mod tally;
mod trial;
mod unseen;
mod weighted_draw;

pub use ablate::{Ablation, ablate, ablate_telling};
pub use answered::Answered;
pub use batch::{Batch, Flaw, Job, Source, Unsound};
pub use campaign::{Campaign, Ended, Results, Stop, next_stop};
pub use findings::{Shrunk, shrink_all};
pub use groups::{CANDIDATES_MAX, Candidate, Group, Groups};
pub use highwater_base::dice::Dice;
pub use random_walk::{Choice, Walk};
pub use sequences::{Profile, SequenceOptions, Sequences};
pub use tally::{Answers, Tally};
pub use unseen::{CONFIDENCE, Seen, Unseen, three_steps, violating_below};

/// The former name of [`SequenceOptions`].
#[deprecated(note = "use SequenceOptions")]
pub type Wishes = SequenceOptions;
