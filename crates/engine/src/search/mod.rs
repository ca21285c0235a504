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
mod guide;
mod lengths;
mod operation_index;
mod priorities;
mod queue;
mod random_walk;
mod sequences;
pub mod shrink;
mod swarm;
mod tally;
mod trial;
mod unseen;
mod weighted_draw;

pub use ablate::{Ablation, ablate, ablate_telling};
pub use answered::Answered;
#[doc(hidden)]
pub use batch::{Batch, Job};
pub use batch::{Flaw, Source, Unsound};
pub use campaign::{Campaign, Ended, Results, Stop};
#[doc(hidden)]
pub use campaign::{lineage_of, next_stop};
pub use findings::{Shrunk, shrink_all};
pub use groups::{CANDIDATES_MAX, Candidate, Group, Groups};
#[doc(hidden)]
pub use guide::{Guide, Guided};
pub use highwater_base::dice::Dice;
pub use random_walk::{Choice, Walk};
pub use sequences::{Profile, SequenceOptions, Sequences};
#[doc(hidden)]
pub use swarm::swarm;
pub use tally::{Answers, Tally};
#[doc(hidden)]
pub use unseen::three_steps;
pub use unseen::{CONFIDENCE, Seen, Unseen, violating_below};
