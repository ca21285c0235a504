//! Pictures of a run: a page, a diagram in the terminal, Mermaid, ITF, a Rust test.
//!
//! All formats are made from a [`Picture`], which uses only the types in [`highwater_engine::panel`].

mod actor_text;
mod annotations;
mod captions;
mod deliveries;
mod epoch_names;
mod fields;
mod html;
mod itf;
mod lanes;
mod later_phase;
mod logs;
mod mermaid;
mod moments;
mod parts;
mod record;
mod remarks;
mod remedies;
mod rust_test;
mod state;
mod statistics;
mod story;
mod text;
mod trace;
mod vocabulary;
mod wrap;

#[doc(hidden)]
pub use annotations::{Annotations, Remarks};
pub use highwater_base::page::{document, escaped};
#[doc(hidden)]
pub use html::{Index, IndexEntry, walking_page};
pub use itf::{ITF_BYTES_MAX, ItfTooLarge};
pub use logs::{LogEntry, LogId};
pub(crate) use parts::RemedyPicture;
pub use parts::{Event, NoticePicture, Picture, Step, ViolationPicture};
pub(crate) use state::{ActorChange, ActorState};
pub use state::{Change, Splice, State, Waiting};
#[doc(hidden)]
pub use statistics::{Bar, Cell, Survey, table};
pub use story::{story_after, story_first, with_story};
pub use trace::{trace_json, trace_text};
pub use wrap::paragraph;

/// Width in columns of text that is not written to a terminal.
pub const TEXT_WIDTH: usize = 100;
