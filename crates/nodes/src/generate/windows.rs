//! Feedback from single steps, which needs no log: which kind of input has led to which kinds of messages, while which
//! message was late.
//!
//! Many bugs need a fault or a late message in a short window after such a step, as after a promise or a proposal.

use crate::standing::mixed;
use crate::world::{InFlight, Simulator, World};
use crate::{Id, Step};
use highwater_engine::model::Operation;
use highwater_engine::sim::MessageId;
use highwater_invariants::MAX_NODES;

/// Watches the steps of a run.
#[derive(Clone, Default)]
pub(super) struct Windows {
    /// For each link, the number of messages that had been sent when its last one arrived, and the kind of that.
    arrived: [[(u32, u32); MAX_NODES + 1]; MAX_NODES + 1],
    current: Option<Begun>,
}

/// A step that a node is about to take.
#[derive(Clone, Copy)]
struct Begun {
    node: Id,
    /// Digests of the kind of the input, and of what the node shows before it.
    input: u64,
    shown: u64,
    first_sent: MessageId,
}

impl Windows {
    /// Takes every step. Only a new one gives feedback.
    pub fn before(&mut self, simulator: Simulator<'_>, world: &World, step: &Step, is_new: bool) {
        let wire = &world.shared.wire;
        let (node, input) = match *step {
            Step::Deliver { from, to, ref message, .. } => {
                let Some(found) = wire.find(from, to, message, simulator.is_fifo()) else { return };
                let overtaker = self.overtaker(world, found);
                self.arrived[from.index()][to.index()] = (wire.next_id().0 as u32, message.kind());
                (to, overtaker << 32 | u64::from(message.kind()))
            }
            Step::Timeout { node, ref timer, .. } => (node, words(timer.as_str())),
            Step::Act { node, ref action, .. } => (node, words(action)),
            Step::Write { node, .. } | Step::Read { node, .. } | Step::Restart { node, .. } => {
                (node, step.kind().0 as u64)
            }
            _ => return,
        };
        let first_sent = wire.next_id();
        self.current =
            is_new.then(|| Begun { node, input, shown: shown(simulator, world, node), first_sent });
    }

    /// Gives a digest of the last step, and one for each late message to its node.
    pub fn after(&mut self, simulator: Simulator<'_>, world: &World, mut visit: impl FnMut(u64)) {
        let Some(Begun { node, input, shown: before, first_sent }) = self.current.take() else {
            return;
        };
        let wire = &world.shared.wire;
        let kind = |it| mixed(wire.content(it).kind().into());
        let sent = wire
            .messages()
            .filter(|it| it.id >= first_sent)
            .fold(0, |kinds, it| kinds | 1 << (kind(it) >> 58));
        let change = shown(simulator, world, node).wrapping_sub(before);
        if change == 0 && sent == 0 {
            return;
        }
        let step = mixed(mixed(mixed(input) ^ sent) ^ change);
        visit(step);
        for older in wire.messages().filter(|it| it.id < first_sent && it.to == node) {
            let overtaker = self.overtaker(world, older);
            if overtaker > 0 {
                visit(mixed(step ^ kind(older) ^ overtaker));
            }
        }
    }

    /// A message is late if one of another kind has arrived on its link meanwhile. Returns that kind, or else 0.
    fn overtaker(&self, world: &World, message: InFlight) -> u64 {
        let (id, kind) = self.arrived[message.from.index()][message.to.index()];
        let is_overtaken =
            u64::from(id) > message.id.0 && kind != world.shared.wire.content(message).kind();
        if is_overtaken { kind.into() } else { 0 }
    }
}

fn shown(simulator: Simulator<'_>, world: &World, node: Id) -> u64 {
    world.hosts[simulator.place(node)].process.summary().map_or(0, |summary| words(&summary))
}

/// The sum of a digest of each word of a text, so that a difference tells which words have come or gone.
fn words(text: &str) -> u64 {
    let words = text.as_bytes().split(|byte| !byte.is_ascii_alphabetic());
    words
        .map(|word| word.iter().fold(0, |digest, &byte| mixed(digest ^ u64::from(byte))))
        .fold(0, u64::wrapping_add)
}
