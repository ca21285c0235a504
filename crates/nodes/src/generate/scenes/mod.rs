//! Draws a run from a [`grammar`], as a chain of [`episodes`]: some nodes are left behind, the others move on, and then
//! the first return. The parts are drawn independently, so a search also tries combinations that nobody has listed.
//!
//! An episode consists of *scenes*. A scene has one of the [`causes`], such as a write or a crash. Then the messages
//! [`flow`] that no [`holds`] keep back, until the views show one of the [`goals`]. Between two steps, there may be
//! [`reactions`] to the last one, and to a controller's [`decisions`].

mod causes;
mod decisions;
mod endings;
mod episodes;
mod flow;
mod goals;
mod grammar;
mod handover;
mod holds;
mod parts;
mod reactions;
mod style;
mod timers;
mod urges;
mod watch;

pub(super) use grammar::{
    COMEBACKS, Grammar, INCIDENTS, OUTAGES, READS, REELECTIONS, REJOINS, SCENES, STRAGGLERS,
};

use super::Strategy;
use super::rng::vary;
use crate::checks::summary::Summaries;
use crate::world::{Simulator, World};
use crate::{Action, Id, Request, Step};
use episodes::Absence;
use goals::Pursuit;
use grammar::Stage;
use handover::Handover;
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::{Kind, Operation};
use highwater_engine::search::SequenceOptions;
use highwater_ticks::kernel::MessageId;
use holds::{Fate, Holds};
use parts::{Cause, Goal};
use style::Style;
use watch::Watch;

/// Number of episodes without a step after which a run ends. Each tries another style.
const EMPTY_MAX: u32 = 32;

/// The quarters of the range of lengths by which a run is shorter than the longest. Episodes need many steps.
const SHORTER: grammar::Part<u32> = &[(0, 6), (1, 12), (2, 2), (3, 1)];

/// A symbol of the grammar. It is expanded only when its turn comes, and so fits the state of that moment.
enum Move {
    Episode,
    /// Some nodes are left behind; this one first, if it is given.
    Leave(Option<Id>),
    /// This number of scenes.
    Scenes(&'static Stage, Side, u32),
    Ending,
    /// A strike at the node of an earlier run's last step.
    Branch(Id),
    /// The links between these nodes and the others are cut.
    Cut(Set<Id>),
    /// Some fault stops this node.
    Stop(Id),
    /// All nodes run again, and all links are whole.
    Repair,
    /// The held messages are released, except for those of these nodes.
    Return(Set<Id>),
    Cause(Cause, Set<Id>),
    /// A goal for all nodes that are not away; the node is the candidate of an election.
    Goal(Goal, Option<Id>),
    Pursue(Pursuit),
    /// Any step of this kind at this node.
    At(Kind, Id),
    /// The messages on their way to this node straggle.
    Delay(Id),
    Deliver(MessageId),
    Drop(MessageId),
    Exactly(Step),
}

/// The nodes at which a scene happens.
#[derive(Clone, Copy)]
enum Side {
    Behind,
    Others,
}

/// The strategy that draws runs from a grammar.
pub(super) struct Scenes<'m> {
    simulator: Simulator<'m>,
    options: &'m SequenceOptions,
    grammar: &'static Grammar,
    rng: Dice,
    style: Style,
    /// Number of steps so far.
    pub steps: u32,
    /// Number of steps at which the run ends.
    pub length: u32,
    /// Number of scenes that have begun.
    pub begun: u32,
    /// What is left of the episode; the next move is the last.
    moves: Vec<Move>,
    absence: Absence,
    holds: Holds,
    handover: Option<Handover>,
    watch: Watch,
    /// The node whose long timer was the last urge.
    suspecting: Option<Id>,
    /// See [`parts::Who::Victim`].
    victim: Option<Id>,
    /// See [`Cause::Again`].
    last_cause: Option<(Cause, Id)>,
    last_action: Option<Action>,
    /// The last write of this scene, with its node.
    write: Option<(Request, Id)>,
    /// Whether some node has had work in progress.
    has_work: bool,
    /// Number of episodes since the last step.
    empty: u32,
}

impl<'m> Scenes<'m> {
    pub(super) fn new(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        grammar: &'static Grammar,
        mut rng: Dice,
    ) -> Self {
        let style = Style::draw(grammar, &mut rng);
        let (min, max) = (*options.operations.start(), *options.operations.end());
        let quarter = (max - min) / 4;
        let length = max - quarter * style::draw(SHORTER, &mut rng) - rng.below(quarter);
        let opening = style.choose(grammar.opening, |_| true, &mut rng);
        Self {
            simulator,
            options,
            grammar,
            rng,
            style,
            steps: 0,
            length,
            begun: 0,
            moves: opening.map(|it| Move::Goal(it, None)).into_iter().collect(),
            absence: Absence::default(),
            holds: Holds::default(),
            handover: None,
            watch: Watch::new(),
            suspecting: None,
            victim: None,
            last_cause: None,
            last_action: None,
            write: None,
            has_work: false,
            empty: 0,
        }
    }

    /// Lets the run be as long as the options allow.
    pub(super) const fn of_full_length(mut self) -> Self {
        self.length = *self.options.operations.end();
        self
    }

    /// The rest of a run whose last step was at the node `last`.
    pub(super) fn continuing(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        last: Option<Id>,
        mut rng: Dice,
    ) -> Self {
        let grammar = Grammar::any(&mut rng);
        let mut scenes = Self::new(simulator, options, grammar, rng);
        if let Some(node) = last {
            scenes.watch.active = node;
            scenes.moves = vec![Move::Branch(node)];
            if scenes.rng.chance(3, 4) {
                scenes.plan([Move::Repair]);
            }
        }
        scenes
    }

    /// Draws the rest of the run with another RNG and style. It usually begins with a strike at the last step.
    pub(super) fn branch(&mut self, world: &World, rng: Dice) {
        self.rng = rng;
        self.grammar = Grammar::any(&mut self.rng);
        self.style = Style::draw(self.grammar, &mut self.rng);
        // Such a step is possible only now.
        if matches!(self.moves.last(), Some(Move::Exactly(_))) {
            return;
        }
        self.react(world);
        // The state is rare only as long as its messages are in flight.
        if !self.simulator.is_fifo() && self.rng.chance(3, 4) {
            let one_in = self.rng.pick(&[1, 2]);
            let late = world.shared.wire.messages().filter(|_| self.rng.chance(1, one_in));
            late.for_each(|it| self.holds.set_fate(it.id, Fate::Straggles));
        }
        if self.rng.chance(1, 2) {
            self.moves.retain(|it| !matches!(it, Move::Pursue(_)));
        }
        if self.rng.chance(3, 4) {
            self.plan([Move::Branch(self.watch.active)]);
        }
    }

    /// Reacts to the last step, unless that is done. Returns the views after it.
    pub(super) fn observe(&mut self, world: &World) -> &Summaries {
        if self.watch.views.all().is_empty() {
            self.watch.views = Summaries::new(self.simulator, world);
            self.handover = self.first_handover(world);
        }
        self.react(world);
        &self.watch.views
    }

    /// Each trial of a command costs a program as much as many steps, so most of its runs do without.
    fn first_handover(&mut self, world: &World) -> Option<Handover> {
        if !self.simulator.keeps_instances() {
            return Some(Handover::default());
        }
        self.rng
            .chance(1, self.grammar.trials)
            .then(|| Handover::of_new_cluster(self.simulator, world))
    }

    /// Notes a step that is about to be taken.
    fn note(&mut self, world: &World, step: &Step) {
        self.steps += 1;
        self.empty = 0;
        self.watch.before_step(world, step);
        if let Step::Write { node, value, .. } = *step
            && self.pending_write(world) != Some(node)
        {
            self.write = Some((Request::Write(value), node));
        }
    }

    /// Puts these moves before the planned ones.
    fn plan(&mut self, moves: impl IntoIterator<Item = Move>) {
        let planned = self.moves.len();
        self.moves.extend(moves);
        self.moves[planned..].reverse();
    }

    /// Whether the user's weights leave a kind of steps in.
    fn allows(&self, kind: Kind) -> bool {
        !self.options.weights.contains(&(kind, 0))
    }

    /// Expands a move into further ones, or into a step.
    fn play(&mut self, world: &World, planned: Move) -> Option<Step> {
        match planned {
            Move::Episode => self.begin_episode(world),
            Move::Leave(first) => self.leave(first),
            Move::Scenes(stage, side, count) => self.begin_scene(world, stage, side, count),
            Move::Ending => self.end_episode(),
            Move::Branch(node) => self.strike(grammar::BRANCH, node),
            Move::Cut(nodes) => return self.partition(world, nodes),
            Move::Stop(node) => self.plan_stop(world, node),
            Move::Repair => self.repair(world),
            Move::Return(staying) => self.come_back(world, staying),
            Move::Goal(goal, candidate) => {
                self.write = None;
                let pursuit = self.pursuit(goal, self.side(Side::Others), candidate);
                self.moves.push(Move::Pursue(pursuit));
            }
            Move::Cause(cause, side) => {
                self.watch.unchanged = 0;
                return self.cause(world, cause, side);
            }
            Move::Pursue(pursuit) => return self.pursue(world, pursuit),
            Move::At(kind, node) => return self.at(world, kind, node),
            Move::Delay(node) => self.delay(world, |it| it.to == node),
            Move::Deliver(id) => return self.delivery(world, id),
            Move::Drop(id) => return flow::loss(world, id),
            Move::Exactly(step) => {
                return step.node().is_none_or(|it| world.runs(it)).then_some(step);
            }
        }
        None
    }
}

impl Strategy for Scenes<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        self.observe(world);
        while self.steps < self.length && self.empty < EMPTY_MAX {
            let planned = self.moves.pop().unwrap_or(Move::Episode);
            if let Some(step) = self.play(world, planned)
                && self.allows(step.kind())
            {
                self.note(world, &step);
                return Some(vary(&self.simulator, world, step, &mut self.rng));
            }
        }
        None
    }
}
