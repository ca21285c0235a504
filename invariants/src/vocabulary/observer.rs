//! Receivers of a model's events.

use crate::vocabulary::protocol::{ProtocolView, Step};
use crate::vocabulary::{Event, View};

/// Receives events, with read-only access to the partition.
pub trait Observer {
    /// Observes `event`. `view` shows the partition directly after it.
    fn observe<V: View>(&mut self, event: Event, view: &V);

    /// Observes a step of the model `isr`.
    #[doc(hidden)]
    #[inline]
    fn observe_step<V: ProtocolView>(&mut self, _step: Step, _view: &V) {}
}
