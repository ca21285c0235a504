//! What a model of nodes adds to the picture of a run.

use highwater_engine::model::{Capability, Checked};
use highwater_engine::panel::Story;
use highwater_engine::result::Gap;
use highwater_types::Evidence;

/// What a model of nodes can tell about a run, besides its events.
#[derive(Debug)]
pub struct Annotations<M: Checked> {
    /// The text of each node, which [`NodeText`](highwater_engine::vocabulary::NodeText) reads.
    pub actor_states: fn(&M, &M::State) -> Vec<String>,
    /// Tells what explains the failed recovery of a settled state, in place of all its events.
    pub tell_stall: fn(&M, &M::State, &mut Story),
    /// The model with clocks that stand still, and with clocks that race. Empty if that cannot show whether time matters
    /// for these operations.
    pub with_wrong_clocks: fn(&M, &[M::Operation]) -> Vec<M>,
    /// What there is to say about a run that has ended with this ghost state.
    pub remarks: fn(&M, &M::Ghost) -> Remarks,
    /// How to declare that a violation is intended. [`Checked::explain`] ends with it.
    pub advice: fn(&M, &Evidence) -> Option<String>,
    /// The headings of the parameters that a finding need not show.
    pub needless_headings: fn(&M) -> Vec<String>,
    /// Whether reports count the offsets of logs from 0.
    pub counts_from_zero: bool,
}

impl<M: Checked> Capability<M> for Annotations<M> {}

/// What a model says about one whole run.
#[derive(Clone, Debug, Default)]
pub struct Remarks {
    /// The checks that the run has skipped.
    pub unjudged: Vec<Gap>,
    /// How to rule out a fault of the run that the model has only by default.
    pub advice: Option<String>,
}
