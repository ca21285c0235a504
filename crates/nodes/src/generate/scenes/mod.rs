//! A run as scenes. In each, one thing happens. Then the nodes of one side talk: until they are quiet, for a few steps,
//! or until a write is answered. All other messages, and copies of delivered ones, wait until a scene delivers them late.
//!
//! So a run gets far in one direction, while a part of the cluster stays in the past.
//!
//! [`plan`] and [`races`] draw a scene as a list of moves, and [`play`] turns those into steps.

mod holds;
mod plan;
mod play;
mod races;

use super::Strategy;
use crate::standing::Standings;
use crate::step::KINDS;
use crate::world::{Simulator, World};
use crate::{Id, Request, Step};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use highwater_engine::search::SequenceOptions;
use highwater_engine::sim::MessageId;
use highwater_invariants::{LeaderEpoch, MAX_NODES};
use holds::Holds;
use races::Phase;
use smallvec::SmallVec;
use std::collections::VecDeque;

/// Number of steps after which a side stops trying to get a write answered.
const PROGRESS_MAX: u32 = 150;

/// Number of scenes without a step after which a run ends.
const EMPTY_MAX: u32 = 64;

/// A part of a scene.
enum Move {
    /// Any step of this kind at this node.
    At(Kind, Id),
    /// The side talks for at most so many steps.
    Talk(u32),
    /// The side talks, and its clocks run, until this write at this node is answered.
    Progress { steps: u32, write: Option<(Request, Id)> },
    /// The next timer of the side fires.
    Timer,
    /// A timer of this node fires, probably a long one: such timers detect failures.
    LongTimer(Id),
    /// Its shortest timer fires: such timers send heartbeats and retries.
    ShortTimer(Id),
    /// These nodes are the side from here on.
    Side(Set<Id>),
    /// The side talks until one of its nodes leads in a later epoch than this.
    Election { steps: u32, epoch: Option<LeaderEpoch> },
    /// This message arrives, however late.
    Late(MessageId),
    /// Some held message arrives.
    Arrival,
    /// A delivery whose message has just been copied.
    Copied(Step),
}

pub(super) struct Scenes<'m> {
    simulator: Simulator<'m>,
    options: &'m SequenceOptions,
    rng: Dice,
    /// Number of steps so far.
    pub steps: u32,
    /// Number of steps at which the run ends.
    pub length: u32,
    /// The weights of scenes, by the kind of their first step. A delivery stands for late messages, a tick for progress.
    weights: [u32; KINDS],
    /// The kinds of steps that the user has ruled out, a bit each.
    forbidden: u32,
    keeps_copies: bool,
    /// One scene in this number makes all messages in flight late.
    holds_one_in: u32,
    /// One scene in this number has a new side.
    splits_one_in: u32,
    side: Set<Id>,
    moves: VecDeque<Move>,
    /// The messages before this one are late, and those in `late`.
    first_fresh: MessageId,
    late: Vec<MessageId>,
    /// Whether the scenes are those of [`races`].
    pub is_racing: bool,
    pub may_race: bool,
    phase: Phase,
    holds: Holds,
    /// The replica that races leave out, and bring back.
    victim: Option<Id>,
    /// The node that has taken the last step.
    active: Id,
    /// Number of scenes since the last step.
    empty: u32,
    /// Whether the last scene was cut short, directly after a rare step.
    is_interrupted: bool,
}

impl<'m> Scenes<'m> {
    pub fn new(simulator: Simulator<'m>, options: &'m SequenceOptions, rng: Dice) -> Self {
        let mut scenes = Self::idle(simulator, options);
        scenes.restyle(rng);
        // It takes many steps to get far.
        let (min, max) = (*options.operations.start(), *options.operations.end());
        scenes.length = scenes.rng.within(&(min.midpoint(max)..=max));
        if scenes.rng.chance(2, 3) {
            scenes.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None });
        }
        scenes
    }

    /// A run of the greatest length, still without a style.
    pub fn idle(simulator: Simulator<'m>, options: &'m SequenceOptions) -> Self {
        let zero = options.weights.iter().filter(|(_, weight)| *weight == 0);
        Self {
            simulator,
            options,
            rng: Dice::new(0, 0),
            steps: 0,
            length: *options.operations.end(),
            weights: [0; KINDS],
            forbidden: zero.map(|(kind, _)| 1 << kind.0).sum(),
            keeps_copies: false,
            holds_one_in: 1,
            splits_one_in: 1,
            side: simulator.all(),
            moves: VecDeque::new(),
            first_fresh: MessageId(0),
            late: Vec::new(),
            is_racing: false,
            may_race: simulator.is_slow(),
            phase: Phase::Leave,
            holds: Holds::default(),
            victim: None,
            active: Id::new(0),
            empty: 0,
            is_interrupted: false,
        }
    }

    /// Whether the run is long enough, or nothing can happen any more.
    pub const fn is_over(&self) -> bool {
        self.steps >= self.length || self.empty > EMPTY_MAX
    }

    /// The nodes that take themselves for leaders, the latest last.
    fn leaders(&self, standings: &Standings) -> SmallVec<[Id; MAX_NODES]> {
        let nodes = Id::all(self.simulator.nodes);
        let mut leaders: SmallVec<_> = nodes.filter(|&node| standings.of(node).leads).collect();
        leaders.sort_unstable_by_key(|&node| (standings.of(node).epoch, node));
        leaders
    }
}

impl Strategy for Scenes<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        while !self.is_over() {
            if let Some(step) = self.play(world) {
                return Some(step);
            }
            self.plan(world, &Standings::new(self.simulator, world));
        }
        None
    }
}
