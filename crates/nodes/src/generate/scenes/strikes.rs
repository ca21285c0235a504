//! *Strikes*: a fault directly after a step that has changed a node's disk or role, when the node has least to fall
//! back on.

use super::{Move, Scenes};
use crate::checks::summary::{NodeSummary, Summaries};
use crate::interface::step;
use crate::world::World;
use crate::{Fault, Id, Step};
use highwater_base::dice::Dice;
use highwater_ticks::kernel::MessageId;

pub(super) struct Strikes {
    /// From this step on, a strike loses the step's messages instead of restarting its node. Nothing repairs that
    /// before the recovery.
    silent_from: u32,
    summaries: Summaries,
    /// The node of the last step, whether that was a delivery, and the first message that it could send.
    last: Option<(Id, bool, MessageId)>,
}

impl Strikes {
    /// Notes a step that is about to be taken.
    pub(super) fn note(&mut self, step: &Step, world: &World) {
        let is_delivery = matches!(step, Step::Deliver { .. });
        let runs_code = is_delivery
            || matches!(step, Step::Timeout { .. } | Step::Act { .. })
            || step.request().is_some();
        self.last = step
            .node()
            .filter(|_| runs_code)
            .map(|it| (it, is_delivery, world.shared.wire.next_id()));
    }
}

impl Scenes<'_> {
    /// Gives a share of the runs strikes. The other runs keep their random numbers.
    pub(crate) fn with_some_strikes(mut self, sequence: u64) -> Self {
        let mut rng = Dice::new(self.style.salt.into(), 0);
        // Strikes interrupt the scenes that find shallow bugs, so the first runs have none.
        let first = if self.simulator.keeps_instances() { 64 } else { 1536 };
        if sequence >= first && rng.chance(1, 3) {
            let is_lossy = self.simulator.faults.has(Fault::Drop) && rng.chance(1, 2);
            let silent_from = if is_lossy { self.length - self.length / 4 } else { u32::MAX };
            self.strikes = Some(Box::new(Strikes {
                silent_from,
                summaries: Summaries::default(),
                last: None,
            }));
        }
        self
    }

    /// May strike at the last step, before the rest of the scene.
    pub(super) fn strike(&mut self, world: &World) {
        let Some(strikes) = &mut self.strikes else { return };
        let Some((node, is_delivery, first_sent)) = strikes.last.take() else { return };
        let mut before = NodeSummary::default();
        let mut after = NodeSummary::default();
        if node != Id::CONTROLLER {
            before = strikes.summaries.of(node);
            after = NodeSummary::of_node(self.simulator, world, node);
            strikes.summaries.set(node, after);
        }
        let has_saved = world.shared.has_saved;
        let wire = &world.shared.wire;
        if self.steps >= strikes.silent_from {
            if is_delivery && after.entries > before.entries {
                for it in wire.newest().take_while(|it| it.id >= first_sent) {
                    self.moves.push_front(Move::Exactly(Step::Drop {
                        from: it.from,
                        to: it.to,
                        message: wire.name(it),
                    }));
                }
            }
            return;
        }
        // Few nodes may lose data, so rare changes go first.
        let one_in = match () {
            () if has_saved
                && (after.entries < before.entries || after.compacted > before.entries) =>
            {
                2
            }
            () if has_saved && node == Id::CONTROLLER => 4,
            () if (before.epoch, before.leads, before.isr)
                != (after.epoch, after.leads, after.isr) =>
            {
                16
            }
            () if has_saved => 32,
            () => return,
        };
        if self.rng.chance(1, one_in) {
            // The crash happens only if the power loss is beyond its limit.
            for kind in [step::RESTART, step::CRASH, step::POWER_LOSS] {
                self.moves.push_front(Move::At(kind, node));
            }
        }
    }
}
