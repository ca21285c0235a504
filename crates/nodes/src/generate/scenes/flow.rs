//! Chooses the message that arrives next.

use super::holds::Fate;
use super::{Move, Scenes};
use crate::generate::rng::pick;
use crate::interface::step;
use crate::world::{InFlight, World};
use crate::{Fault, Step};
use highwater_ticks::kernel::MessageId;
use smallvec::SmallVec;

/// Nodes that poll each other never fall silent. They are quiet after this number of steps for each node that change no view.
const UNCHANGED_MAX: u32 = 4;

/// What can happen without a timeout.
pub(super) enum Next {
    Work(Step),
    Message(InFlight),
}

impl Scenes<'_> {
    /// Work in progress, or a message, that is not held; `None` if the nodes are quiet.
    pub(super) fn next_in_flow(&mut self, world: &World) -> Option<Next> {
        if self.watch.unchanged >= UNCHANGED_MAX * self.simulator.hosts() as u32 {
            return None;
        }
        if let Some(work) = self.work(world) {
            return Some(Next::Work(work));
        }
        let wire = &world.shared.wire;
        let mut ready = wire
            .messages()
            .filter(|&it| !self.holds.has(wire, it) && world.can_deliver(&self.simulator, it));
        let message = if self.style.is_in_order {
            ready.next()
        } else {
            let ready: SmallVec<_, 16> = ready.collect();
            pick(&mut self.rng, &ready).copied()
        };
        message.map(Next::Message)
    }

    /// A timer of 0 ticks; in a simulation, a tick.
    fn work(&mut self, world: &World) -> Option<Step> {
        if world.simulation.is_some() {
            return Some(Step::Tick);
        }
        let mut working =
            (self.simulator.all() - self.absence.slow).into_iter().filter(|&it| world.runs(it));
        let step = working.find_map(|node| {
            let timers = &world.hosts[self.simulator.host_index(node)].timers.set;
            let mut pending = (0..timers.len()).filter(|&it| timers[it].ticks == 0);
            // Work that overlaps may end in any order.
            let count = pending.clone().count() as u32;
            let drawn = if count > 1 { self.rng.below(count) } else { 0 };
            Some(world.timeout(&self.simulator, node, pending.nth(drawn as usize)?))
        });
        self.has_work |= step.is_some();
        step
    }

    /// The step that does the work, or delivers the message. Sometimes a copy of that straggles.
    pub(super) fn step_in_flow(&mut self, world: &World, next: Next) -> Step {
        self.watch.unchanged += 1;
        let message = match next {
            Next::Work(step) => return step,
            Next::Message(message) => message,
        };
        let wire = &world.shared.wire;
        let InFlight { id, from, to, .. } = message;
        // A delivery takes the oldest equal message. If that one is held, this one takes its place.
        let mut older = wire.between(from, to).take_while(|it| it.position < message.position);
        let is_equal = |&it: &InFlight| {
            self.holds.fate(it) != Fate::Flows && wire.content(it).is_message(wire.content(message))
        };
        if let Some(held) = older.find(is_equal) {
            self.holds.set_fate(id, self.holds.fate(held));
        } else if self.simulator.faults.has(Fault::Duplicate)
            && self.allows(step::DUPLICATE)
            && self.style.copying.happens(1, &mut self.rng)
            && !wire.has_copies(from, to, wire.content(message), 2)
        {
            // The copy has the same id.
            self.holds.set_fate(id, Fate::Straggles);
            self.plan([Move::Exactly(world.delivery(message))]);
            return Step::Duplicate { from, to, message: wire.name(message) };
        }
        world.delivery(message)
    }

    /// The step in which a message arrives, even if it is held.
    pub(super) fn delivery(&self, world: &World, id: MessageId) -> Option<Step> {
        let is_meant = |&it: &InFlight| it.id == id && world.can_deliver(&self.simulator, it);
        world.shared.wire.messages().find(is_meant).map(|it| world.delivery(it))
    }

    /// Lets these messages straggle, unless they would block their links.
    pub(super) fn delay(&mut self, world: &World, is_meant: impl Fn(&InFlight) -> bool) {
        if !self.simulator.is_fifo() {
            let late = world.shared.wire.messages().filter(is_meant);
            late.for_each(|it| self.holds.set_fate(it.id, Fate::Straggles));
        }
    }

    /// One of the wanted stragglers. Each kind of messages has the same chance, however rare it is.
    pub(super) fn straggler(
        &mut self,
        world: &World,
        is_wanted: impl Fn(InFlight) -> bool,
    ) -> Option<InFlight> {
        let wire = &world.shared.wire;
        let is_ready = |&it: &InFlight| {
            is_wanted(it)
                && self.holds.fate(it) == Fate::Straggles
                && world.can_deliver(&self.simulator, it)
        };
        let mut all: SmallVec<_, 16> = wire.messages().filter(is_ready).collect();
        let kind = |it: &InFlight| wire.content(*it).kind();
        let mut kinds: SmallVec<_, 16> = all.iter().map(kind).collect();
        kinds.sort_unstable();
        kinds.dedup();
        let &drawn = pick(&mut self.rng, &kinds)?;
        all.retain(|it| kind(it) == drawn);
        pick(&mut self.rng, &all).copied()
    }
}

/// The step in which a message is lost.
pub(super) fn loss(world: &World, id: MessageId) -> Option<Step> {
    let wire = &world.shared.wire;
    let it = wire.messages().find(|it| it.id == id)?;
    Some(Step::Drop { from: it.from, to: it.to, message: wire.name(it) })
}
