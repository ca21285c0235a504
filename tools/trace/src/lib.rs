//! Traces: the events of a cluster, line by line, in a format that any implementation can write.
//!
//! [`record`] writes a run of a model, using a [`Tracer`]. A [`Trace`] that was read becomes a scenario of
//! [`TraceModel`], so the same checks and pictures apply to it; several files are compared by [`across`]. [`fit`]
//! decides whether a model can produce a trace.

mod across;
mod by_pictures;
mod comparable;
mod concurrent;
mod conflicts;
mod ending;
mod fields;
mod file;
mod furthest;
mod gaps;
mod line;
mod merge;
mod mirror;
mod misfit;
mod model;
mod names;
mod position;
mod queue;
mod record;
mod recorder;
mod requirements;
mod search;
mod terms;
mod text;
mod traced;
mod write_ids;

pub use across::{Across, Contradiction, across};
pub use by_pictures::ByPictures;
pub use ending::{Ending, Fit, FitLimits, Found};
pub use file::{FileLine, Trace, TraceError, TraceFile, written};
#[doc(hidden)]
pub use gaps::Gaps;
pub use line::{FORMAT, Header, Line};
pub use mirror::{Events, Mirror};
pub use model::TraceModel;
pub use names::TraceNames;
#[doc(hidden)]
pub use record::RECORDED_TRACE;
pub use record::record;
pub use recorder::Recorder;
pub use search::{fit, fit_within};
pub use traced::{ByEvents, Traced, Tracer};
