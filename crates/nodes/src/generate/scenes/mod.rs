//! Draws a run as a series of *scenes*. A scene begins with one event, such as a timeout or a crash. Then a subset of
//! the nodes, the *side*, exchanges messages: until none is left, for a few steps, or until a write is answered. All
//! other messages, and copies of delivered ones, wait until a later scene delivers them.
//!
//! So one part of the cluster makes progress, while the rest becomes stale.
//!
//! A run's [`style`] has a plot: [`splits`], [`stragglers`], [`races`], [`incidents`], [`comebacks`] or
//! [`successions`]. That draws each scene as a list of moves, and [`play`] turns those into steps. Some runs add
//! [`strikes`] or [`slowdowns`].

mod comebacks;
mod handover;
mod holds;
mod incidents;
mod play;
mod races;
mod slowdowns;
mod splits;
mod stragglers;
mod strikes;
mod style;
mod successions;

pub(super) use style::{Plot, has_races};

use super::Strategy;
use crate::checks::summary::Summaries;
use crate::interface::step;
use crate::world::{Simulator, World};
use crate::{Action, Id, Request, Step};
use comebacks::Comeback;
use handover::Handover;
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use highwater_engine::search::SequenceOptions;
use highwater_invariants::{LeaderEpoch, MAX_NODES};
use highwater_ticks::kernel::MessageId;
use holds::Holds;
use races::Race;
use slowdowns::Slowdown;
use smallvec::SmallVec;
use std::collections::VecDeque;
use stragglers::Stragglers;
use strikes::Strikes;
use style::Style;
use successions::Succession;

/// Number of steps after which a side stops trying to get a write answered.
const PROGRESS_MAX: u32 = 150;

/// Number of scenes without a step after which a run ends.
const EMPTY_MAX: u32 = 64;

/// Before a run ends for lack of steps, it tries this number of other styles.
const RESTYLES: u32 = 16;

/// A part of a scene.
enum Move {
    /// Any step of this kind at this node.
    At(Kind, Id),
    /// An action of this node.
    Command(Id),
    /// The side exchanges messages for at most this many steps.
    Talk(u32),
    /// The same, with the messages in their order, except for stragglers.
    Flow(u32),
    /// The side exchanges messages and fires timers until a write is answered. `write` is the pending one, with its
    /// node.
    Progress { steps: u32, write: Option<(Request, Id)> },
    /// The next timer of the side fires.
    Timer,
    /// A timer of this node fires, probably a long one: such timers detect failures.
    LongTimer(Id),
    /// Its shortest timer fires: such timers send heartbeats and retries.
    ShortTimer(Id),
    /// The slow node has a timeout.
    TimerOfSlowNode,
    /// Its work in progress may finish.
    EndSlowdown,
    /// These nodes are the side from here on.
    Side(Set<Id>),
    /// The side exchanges messages until one of its nodes leads in an epoch after `epoch`.
    Election { steps: u32, epoch: Option<LeaderEpoch> },
    /// This message arrives, however late.
    Late(MessageId),
    /// All messages in flight are delayed, unless links keep their order.
    Delay,
    /// Some held message arrives.
    Arrival,
    /// This very step, without a further copy of its message.
    Exactly(Step),
}

pub(super) struct Scenes<'m> {
    simulator: Simulator<'m>,
    options: &'m SequenceOptions,
    rng: Dice,
    /// Number of steps so far.
    pub steps: u32,
    /// Number of steps at which the run ends.
    pub length: u32,
    style: Style,
    /// The kinds of steps that the user has ruled out, a bit each.
    forbidden: u32,
    side: Set<Id>,
    moves: VecDeque<Move>,
    /// A message is delayed if its id is below this one, or is in `late`.
    first_fresh: MessageId,
    late: Vec<MessageId>,
    holds: Holds,
    race: Race,
    comeback: Option<Comeback>,
    succession: Succession,
    handover: Handover,
    slowdown: Slowdown,
    stragglers: Stragglers,
    strikes: Option<Box<Strikes>>,
    last_action: Option<Action>,
    /// The node that has taken the last step.
    active: Id,
    /// Number of scenes since the last step.
    empty: u32,
    /// Whether the last scene was cut short, directly after a rare step.
    is_interrupted: bool,
}

impl<'m> Scenes<'m> {
    pub(super) fn new(simulator: Simulator<'m>, options: &'m SequenceOptions, rng: Dice) -> Self {
        let mut scenes = Self::idle(simulator, options);
        scenes.redraw_style(rng);
        // Scenes need many steps, so the length comes from the upper half of the range.
        let (min, max) = (*options.operations.start(), *options.operations.end());
        scenes.length = scenes.rng.within(&(min.midpoint(max)..=max));
        if scenes.rng.chance(2, 3) {
            scenes.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None });
        }
        scenes
    }

    /// A run in which all scenes have stragglers.
    pub(crate) fn straggling(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        rng: Dice,
    ) -> Self {
        let mut scenes = Self::new(simulator, options, rng);
        // Its faults are far apart, so a longer run finds more than several short ones.
        scenes.style.plot = Plot::Stragglers;
        scenes.length = *options.operations.end();
        scenes.moves.clear();
        scenes
    }

    /// A run that ends once a node has led twice.
    pub(crate) fn coming_back(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        rng: Dice,
    ) -> Self {
        let mut scenes = Self::new(simulator, options, rng);
        scenes.style.plot = Plot::Comebacks;
        scenes.length = *options.operations.end();
        scenes
    }

    /// A run in which leaders are deposed by two elections within one lease.
    pub(crate) fn succeeding(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        rng: Dice,
    ) -> Self {
        let mut scenes = Self::new(simulator, options, rng);
        scenes.style.plot = Plot::Successions;
        scenes
    }

    /// The rest of a run whose last step was at the node `last`. It usually ends the faults that scenes never end.
    pub(super) fn continuing(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        last: Option<Id>,
        mut rng: Dice,
    ) -> Self {
        let begin = if rng.chance(1, 2) { Self::straggling } else { Self::new };
        let mut scenes = begin(simulator, options, rng);
        if let Some(node) = last {
            scenes.active = node;
            scenes.is_interrupted = true;
            let ends = simulator.setup.ids().flat_map(|id| {
                [step::HEAL, step::RESUME, step::RESTART].map(|it| Move::At(it, id))
            });
            scenes.moves = ends.filter(|_| scenes.rng.chance(3, 4)).collect();
        }
        scenes.with_slowdowns(true)
    }

    /// A run of maximum length. Call `interrupt` before planning a scene.
    pub(super) fn idle(simulator: Simulator<'m>, options: &'m SequenceOptions) -> Self {
        let zero = options.weights.iter().filter(|(_, weight)| *weight == 0);
        Self {
            simulator,
            options,
            rng: Dice::new(0, 0),
            steps: 0,
            length: *options.operations.end(),
            style: Style::default(),
            forbidden: zero.map(|(kind, _)| 1 << kind.0).sum(),
            side: simulator.all(),
            moves: VecDeque::new(),
            first_fresh: MessageId(0),
            late: Vec::new(),
            holds: Holds::default(),
            race: Race::default(),
            comeback: None,
            succession: Succession::default(),
            handover: Handover::default(),
            slowdown: Slowdown::default(),
            stragglers: Stragglers::default(),
            strikes: None,
            last_action: None,
            active: Id::new(0),
            empty: 0,
            is_interrupted: false,
        }
    }

    /// Draws a new style for the following scenes.
    fn redraw_style(&mut self, mut rng: Dice) {
        self.style = Style::draw(self.simulator, self.options, &mut rng);
        self.rng = rng;
    }

    /// Ends the scene, and switches to another RNG. The next scene usually targets the node of the last step.
    pub(super) fn interrupt(&mut self, rng: Dice) {
        self.redraw_style(rng);
        self.moves.clear();
        self.is_interrupted = self.steps > 0 && self.rng.chance(3, 4);
    }

    pub(super) const fn plot(&self) -> Plot {
        self.style.plot
    }

    /// Draws the next scene.
    pub(super) fn plan(&mut self, world: &World, summaries: &Summaries) {
        self.empty += 1;
        // This style has nothing left to do, but another may.
        if self.empty >= EMPTY_MAX - RESTYLES {
            self.redraw_style(self.rng.clone());
        }
        self.consider_ending_slowdown();
        match self.plot() {
            Plot::Splits => self.plan_split(world, summaries),
            Plot::Stragglers => self.plan_straggling(world, summaries),
            Plot::Races => self.plan_race(world, summaries),
            Plot::Incidents => self.plan_incident(world, summaries),
            Plot::Comebacks => self.plan_comeback(world, summaries),
            Plot::Successions => self.plan_succession(world, summaries),
        }
    }

    /// Whether the run is long enough, or nothing can happen any more.
    pub(super) const fn is_over(&self) -> bool {
        self.steps >= self.length || self.empty > EMPTY_MAX
    }

    /// The nodes that consider themselves leaders, by ascending epoch.
    fn leaders(&self, summaries: &Summaries) -> SmallVec<Id, MAX_NODES> {
        let nodes = Id::all(self.simulator.nodes);
        let mut leaders: SmallVec<_, _> = nodes.filter(|&node| summaries.of(node).leads).collect();
        leaders.sort_unstable_by_key(|&node| (summaries.of(node).epoch, node));
        leaders
    }
}

impl Strategy for Scenes<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        if self.steps == 0 && matches!(self.plot(), Plot::Comebacks | Plot::Successions) {
            self.handover = Handover::of_new_cluster(self.simulator, world);
        }
        while !self.is_over() {
            if let Some(step) = self.play(world) {
                return Some(step);
            }
            self.plan(world, &Summaries::new(self.simulator, world));
        }
        None
    }
}
