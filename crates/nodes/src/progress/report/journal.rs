//! The steps of a recovery, with what is cheap to note about each.

use super::timeline::{Moment, Timeline};
use crate::checks::summary::NodeSummary;
use crate::progress::driver::{Executor, Outage};
use crate::world::setup::Setup;
use crate::world::{Effects, Simulator, World};
use crate::{Answer, Id, Request, Step};
use highwater_engine::model::{Operation, Outcome};
use highwater_ticks::kernel::MessageId;
use std::ops::Range;

pub(super) struct Journal<'s> {
    pub simulator: Simulator<'s>,
    pub world: World,
    pub entries: Vec<Entry>,
    pub timeline: Timeline,
}

pub(super) struct Entry {
    pub step: Step,
    pub tick: u64,
    pub change: Change,
    /// The step that has sent its message.
    pub sender: Option<usize>,
    /// The requests that it has refused or failed.
    pub refused: Vec<Request>,
    /// The numbers of the messages that it has sent.
    sent: Range<u64>,
}

/// The gravest thing that a step has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Nothing,
    /// A log or a HW; without logs, a client was served.
    Log,
    /// An epoch, the leader or the ISR.
    Role,
    Fault,
}

impl Entry {
    pub(super) fn cause(&self, setup: &Setup) -> String {
        if let Step::Deliver { message, .. } = &self.step {
            return setup.message_in_words(message);
        }
        let mut step = self.step.clone();
        if let Some(choice) = step.choice_mut() {
            *choice = 0;
        }
        step.in_words()
    }
}

impl<'s> Journal<'s> {
    pub(super) fn new(simulator: Simulator<'s>, world: World) -> Self {
        Self { simulator, timeline: Timeline::new(simulator, &world), world, entries: Vec::new() }
    }

    pub(super) fn now(&self) -> Moment {
        Moment { tick: self.world.shared.now, steps: self.entries.len() }
    }

    /// The step that has made a request, unless that is older than the recovery.
    pub(super) fn step_of(&self, request: Request) -> Option<usize> {
        self.entries
            .iter()
            .position(|it| it.step.request().is_some_and(|(made, _)| made == request))
    }

    /// The step that has sent a message, unless the message is older than the recovery.
    fn sender_of(&self, MessageId(number): MessageId) -> Option<usize> {
        let index = self.entries.partition_point(|it| it.sent.end <= number);
        self.entries.get(index)?.sent.contains(&number).then_some(index)
    }

    /// A node's role and its log, as far as they can change.
    fn look(&self, node: Option<Id>) -> (impl PartialEq + use<'s>, impl PartialEq + use<'s>) {
        let Self { simulator, world, .. } = self;
        let is_controller = node == Some(Id::CONTROLLER);
        let decided =
            is_controller.then(|| (world.assignment(*simulator), world.electable(*simulator)));
        let log = node.filter(|_| !is_controller).and_then(|it| world.log(*simulator, it));
        let it = log.map_or_default(|log| NodeSummary::of(&log, false));
        ((decided, it.epoch, it.leads, it.isr, it.voters), (it.entries, it.last, it.committed))
    }
}

impl Executor for Journal<'_> {
    fn world(&self) -> &World {
        &self.world
    }

    fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        let (old_role, old_log) = self.look(step.node());
        let first_sent = self.world.shared.wire.next_id().0;
        let tick = self.world.shared.now;
        let (outcome, _) = super::apply(self.simulator, &mut self.world, step, effects);
        if outcome.is_refused() {
            return outcome;
        }
        let (role, log) = self.look(step.node());
        let answers = || effects.answers.iter().map(|(_, _, answer)| answer);
        let change = match step {
            Step::Crash { .. }
            | Step::Restart { .. }
            | Step::Pause { .. }
            | Step::Resume { .. }
            | Step::Cut { .. }
            | Step::Partition { .. }
            | Step::Act { .. }
            | Step::Heal => Change::Fault,
            _ if old_role != role || step.node() == Some(Id::CONTROLLER) && effects.has_saved => {
                Change::Role
            }
            _ if old_log != log => Change::Log,
            _ if self.simulator.log.is_none()
                && (effects.has_saved || answers().any(Answer::serves)) =>
            {
                Change::Log
            }
            _ => Change::Nothing,
        };
        let sender = match step {
            Step::Deliver { .. } => self.sender_of(effects.delivered),
            _ => None,
        };
        self.entries.push(Entry {
            step: step.clone(),
            tick,
            change,
            sender,
            refused: effects.answers.iter().filter(|it| !it.2.serves()).map(|it| it.1).collect(),
            sent: first_sent..self.world.shared.wire.next_id().0,
        });
        let now = Moment { tick, steps: self.entries.len() };
        if change != Change::Nothing || effects.has_stopped || matches!(step, Step::Tick) {
            self.timeline.observe(self.simulator, &self.world, now);
        }
        outcome
    }

    fn note_outage(&mut self, outage: Outage) {
        self.timeline.outage = outage;
        self.timeline.observe(self.simulator, &self.world, self.now());
    }
}
