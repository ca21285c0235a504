//! Fairness for nodes: messages arrive, timers fire, and faults end.

use crate::{Node, Nodes, Step};
use highwater_engine::live::{Fairness, Liveness, Promise, weakly};
use highwater_engine::model::Model;

/// Timeouts have no budget, or every protocol that needs them would seem stuck.
const BOUNDS: &str = "deliver,timeout,restart,write=1,read=1,drop+crash=1";

impl<N: Node> Liveness for Nodes<N> {
    const PROMISES: &'static [Promise<Self>] = N::PROMISES;

    /// If the oldest message of each link arrives eventually, every message does. The same holds for timers.
    fn fairness(&self) -> Vec<Fairness<Self>> {
        let ends_fault =
            |step: &Step| matches!(step, Step::Heal | Step::Resume { .. } | Step::Restart { .. });
        let mut all = vec![weakly("recover", ends_fault)];
        for id in self.setup.ids() {
            all.push(weakly("timeout", move |step| {
                matches!(step, Step::Timeout { node, timer, .. } if *node == id && timer.is_oldest)
            }));
            all.extend(self.setup.ids().map(|sender| {
                weakly("deliver", move |step| {
                    matches!(step, Step::Deliver { from, to, message, .. } if (*from, *to) == (sender, id) && message.is_oldest)
                })
            }));
        }
        all
    }

    fn for_liveness(&self) -> Option<(Self, &'static str)> {
        let mut model = self.for_exploration();
        // Timers fire without a budget, so each further copy of a retransmitted message multiplies the states.
        model.setup.copies = 1;
        Some((model, BOUNDS))
    }
}
