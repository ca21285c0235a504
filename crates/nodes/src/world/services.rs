//! What clients have seen of each node. In a model without logs, a search infers leaders and their progress from it.

use crate::{Answer, Id};
use highwater_invariants::MAX_NODES;

/// Only the search reads this. It restricts no step, and is not part of a state's fingerprint.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Services {
    nodes: [Service; MAX_NODES + 1],
    /// The node that has acknowledged the last write.
    latest: Option<Id>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Service {
    /// Whether it served the last request that it answered.
    pub serves: bool,
    /// Stand-ins for its epoch and HW: the number of changes of the acknowledging node, and of acknowledged writes, as
    /// of its last acknowledgement.
    pub turn: u8,
    pub writes: u16,
}

impl Services {
    pub(crate) fn of(&self, node: Id) -> Service {
        self.nodes[node.index()]
    }

    pub(crate) fn note(&mut self, node: Id, answer: &Answer) {
        if *answer == Answer::Done {
            let before = self.latest.replace(node);
            let Service { turn, writes, .. } = before.map_or_default(|it| self.of(it));
            let turn = turn.saturating_add(u8::from(before != Some(node)));
            self.nodes[node.index()] = Service { serves: true, turn, writes: writes + 1 };
        } else {
            self.nodes[node.index()].serves = answer.serves();
        }
    }
}
