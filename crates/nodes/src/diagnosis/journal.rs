//! The steps of a recovery, with what is cheap to note about each.

use crate::recovery::Executor;
use crate::setup::Setup;
use crate::summary::NodeSummary;
use crate::world::{Effects, Simulator, World};
use crate::{Answer, Id, Step};
use highwater_engine::model::{Operation, Outcome};
use std::ops::Range;

pub(super) struct Journal<'s> {
    pub simulator: Simulator<'s>,
    pub world: World,
    pub entries: Vec<Entry>,
    pub clock: Stopwatch,
}

/// The ticks since a recovery began. The world's own time begins anew in each part of it.
#[derive(Default)]
pub(crate) struct Stopwatch {
    pub ticks: u64,
    last: Option<u64>,
}

impl Stopwatch {
    /// Call it before each step.
    pub fn read(&mut self, world: &World) -> u64 {
        self.ticks = self.at(world);
        self.last = Some(world.shared.now);
        self.ticks
    }

    /// With the ticks since the last step.
    pub fn at(&self, world: &World) -> u64 {
        self.ticks + self.last.map_or(0, |last| world.shared.now.saturating_sub(last))
    }
}

pub(super) struct Entry {
    pub step: Step,
    pub tick: u64,
    pub change: Change,
    /// The step that has sent its message.
    pub sender: Option<usize>,
    /// Whether it has refused a request.
    pub refuses: bool,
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
    pub fn cause(&self, setup: &Setup) -> String {
        if let Step::Deliver { message, .. } = &self.step {
            return setup.message_in_words(message);
        }
        let mut step = self.step.clone();
        step.choice_mut().into_iter().for_each(|it| *it = 0);
        step.in_words()
    }
}

impl<'s> Journal<'s> {
    pub fn new(simulator: Simulator<'s>, world: World) -> Self {
        Self { simulator, world, entries: Vec::new(), clock: Stopwatch::default() }
    }

    /// A node's role and its log, as far as they can change.
    fn look(&self, node: Option<Id>) -> (impl PartialEq + use<'s>, impl PartialEq + use<'s>) {
        let Self { simulator, world, .. } = self;
        let is_controller = node == Some(Id::CONTROLLER);
        let decided =
            is_controller.then(|| (world.assignment(*simulator), world.electable(*simulator)));
        let log = node.filter(|_| !is_controller).and_then(|it| world.log(*simulator, it));
        let it = log.map(|log| NodeSummary::of(&log, false)).unwrap_or_default();
        ((decided, it.epoch, it.leads, it.isr, it.voters), (it.entries, it.last, it.committed))
    }
}

impl Executor for Journal<'_> {
    fn world(&mut self) -> &mut World {
        &mut self.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        let (before, first_sent) = (self.look(step.node()), self.world.shared.wire.next_id().0);
        let tick = self.clock.read(&self.world);
        let (outcome, _) = super::apply(self.simulator, &mut self.world, step, effects);
        if outcome.is_refused() {
            return outcome;
        }
        let (after, answers) = (self.look(step.node()), || effects.answers.iter().map(|it| &it.2));
        let change = match step {
            Step::Crash { .. }
            | Step::Restart { .. }
            | Step::Pause { .. }
            | Step::Resume { .. }
            | Step::Cut { .. }
            | Step::Partition { .. }
            | Step::Heal => Change::Fault,
            _ if before.0 != after.0
                || step.node() == Some(Id::CONTROLLER) && effects.has_saved =>
            {
                Change::Role
            }
            _ if before.1 != after.1 => Change::Log,
            _ if self.simulator.log.is_none()
                && (effects.has_saved || answers().any(Answer::serves)) =>
            {
                Change::Log
            }
            _ => Change::Nothing,
        };
        let sender = self.entries.partition_point(|it| it.sent.end <= effects.delivered.0);
        let has_sent = |&it: &usize| {
            self.entries.get(it).is_some_and(|it| it.sent.contains(&effects.delivered.0))
        };
        self.entries.push(Entry {
            step: step.clone(),
            tick,
            change,
            sender: matches!(step, Step::Deliver { .. }).then_some(sender).filter(has_sent),
            refuses: !answers().all(Answer::serves),
            sent: first_sent..self.world.shared.wire.next_id().0,
        });
        outcome
    }
}
