//! TLC's way of counting steps, for comparisons.

use crate::kraft::state::KraftState;
use crate::kraft::step::Step;

impl KraftState {
    /// How often TLC generates an enabled step: once for each condition that enables it.
    pub fn times_generated(&self, step: Step) -> usize {
        match step {
            Step::ReceiveMetadataUpdate { broker, offset } => {
                self.broker(broker).reasons(broker, &self.metadata[usize::from(offset) - 1])
            }
            Step::PerformPartitionReassignment { adding, removing, .. } => {
                usize::from(!adding.is_empty()) + usize::from(!removing.is_empty())
            }
            _ => 1,
        }
    }
}
