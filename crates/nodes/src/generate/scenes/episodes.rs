//! The beginning of an episode: who is left behind, and how.

use super::grammar::{self, Stage};
use super::holds::{Barrier, Kinds};
use super::parts::{Company, Extent, How};
use super::style::{Choice, Style, draw};
use super::{Move, Scenes, Side};
use crate::generate::rng::pick_node;
use crate::interface::step;
use crate::world::World;
use crate::{Fault, Id, Step};
use highwater_engine::collections::Set;

/// The nodes that have been left behind.
#[derive(Default)]
pub(super) struct Absence {
    /// Those of this episode, and the first of them.
    pub behind: Set<Id>,
    pub first: Option<Id>,
    /// Those that the others must do without, also from earlier episodes. The rest miss only some messages.
    pub away: Set<Id>,
    /// Those whose work in progress is held.
    pub slow: Set<Id>,
}

impl Scenes<'_> {
    pub(super) fn side(&self, side: Side) -> Set<Id> {
        let nodes = match side {
            Side::Behind => self.absence.behind,
            Side::Others => self.simulator.all() - self.absence.away,
        };
        if nodes.is_empty() { self.simulator.all() } else { nodes }
    }

    pub(super) fn scenes_of(&mut self, stage: &'static Stage, side: Side) -> Move {
        Move::Scenes(stage, side, draw(stage.scenes, &mut self.rng))
    }

    pub(super) fn begin_episode(&mut self, world: &World) {
        // The last episode had nothing to do, but one of another style may.
        if self.empty > 0 {
            self.style = Style::draw(self.grammar, &mut self.rng);
        }
        self.empty += 1;
        let lead_in = self.scenes_of(&self.grammar.lead_in, Side::Others);
        self.plan([lead_in, Move::Leave(None)]);
        self.plan_restarts(world);
    }

    /// A node may have stopped by itself, as after an I/O error or its removal.
    fn plan_restarts(&mut self, world: &World) {
        let stopped = world.shared.down - self.absence.away;
        self.plan(stopped.into_iter().map(|it| Move::At(step::RESTART, it)));
    }

    /// Draws the next of some scenes.
    pub(super) fn begin_scene(
        &mut self,
        world: &World,
        stage: &'static Stage,
        side: Side,
        count: u32,
    ) {
        let Some(rest) = count.checked_sub(1) else { return };
        self.begun += 1;
        self.write = None;
        let nodes = self.side(side);
        let cause = self.choose_cause(stage.cause, nodes);
        let goal = self.choose_goal(stage.goal, nodes);
        let pursuit = self.pursuit(goal, nodes, None);
        self.plan([
            Move::Cause(cause, nodes),
            Move::Pursue(pursuit),
            Move::Scenes(stage, side, rest),
        ]);
        // An I/O error needs a scene that uses the disk.
        if self.simulator.declares(step::IO_ERROR)
            && self.style.favours(step::IO_ERROR.key())
            && self.rng.chance(1, 2)
            && let Some(node) = self.choose_node(grammar::FAULT_AT, nodes)
        {
            self.note_victim(node);
            self.plan([Move::At(step::IO_ERROR, node)]);
        }
        if self.rng.chance(2, 3) {
            self.plan_restarts(world);
        }
    }

    pub(super) fn leave(&mut self, first: Option<Id>) {
        let (grammar, all) = (self.grammar, self.simulator.all());
        let first = first.or_else(|| self.choose_node(grammar.who, self.side(Side::Others)));
        let first = first.unwrap_or(self.watch.active);
        let behind = self.with_company(first);
        (self.absence.first, self.absence.behind) = (Some(first), behind);
        self.note_victim(first);

        // Nodes that have no others to part from can only stop.
        let how = if behind == all { How::Down } else { self.choose_how() };
        match how {
            How::SlowDisk => self.absence.slow = self.absence.slow | behind,
            How::Held | How::Deaf | How::Mute => self.hold(behind, how),
            How::CutOff | How::Paused | How::Down => self.separate(behind),
        }

        let mut moves = Vec::new();
        if how == How::CutOff {
            moves.push(Move::Cut(behind));
        }
        if self.simulator.declares(step::DRIFT) && self.rng.chance(2, 3) {
            moves.push(Move::At(step::DRIFT, first));
        }
        moves.push(Move::Cause(self.choose_cause(grammar.pending, behind), behind));
        moves.push(self.scenes_of(&grammar.alone, Side::Behind));
        match how {
            How::Paused => moves.extend(behind.iter().map(|it| Move::At(step::PAUSE, it))),
            How::Down => moves.extend(behind.iter().map(Move::Stop)),
            _ => {}
        }
        moves.extend([self.scenes_of(&grammar.onward, Side::Others), Move::Ending]);
        self.plan(moves);
    }

    /// The step that parts these nodes from the others, if the model allows it.
    pub(super) fn partition(&self, world: &World, nodes: Set<Id>) -> Option<Step> {
        let wanted = [nodes, self.simulator.all() - nodes].map(|nodes| Step::Partition { nodes });
        let mut offered = Vec::new();
        world.offer_kind(self.simulator, step::PARTITION, &mut offered);
        offered.into_iter().find(|it| wanted.contains(it))
    }

    fn with_company(&mut self, first: Id) -> Set<Id> {
        let members = self.watch.members(self.simulator.nodes);
        let nodes = members.len();
        let size = match self.style.choose(self.grammar.company, |_| true, &mut self.rng) {
            Some(Company::Minority) => nodes.saturating_sub(1) / 2,
            // Without a controller, one node can do nothing.
            Some(Company::Most) if self.simulator.controller.is_some() => nodes.saturating_sub(1),
            Some(Company::Most) => nodes / 2,
            Some(Company::Everyone) => {
                return Id::all(self.simulator.nodes).chain([first]).collect();
            }
            Some(Company::Alone) | None => 1,
        };
        let followers = self.watch.followers(members);
        let mut behind = Set::from([first]);
        for _ in 1..size {
            behind.extend(pick_node(&mut self.rng, followers - behind));
        }
        behind
    }

    fn choose_how(&mut self) -> How {
        let faults = &self.simulator.faults;
        let is_possible = |how| match how {
            How::CutOff => faults.has(Fault::Cut),
            How::Paused => faults.has(Fault::Pause),
            How::Down => faults.has(Fault::Crash),
            How::SlowDisk => self.has_work,
            How::Held | How::Deaf | How::Mute => true,
        };
        self.style.choose(self.grammar.how, is_possible, &mut self.rng).unwrap_or(How::Held)
    }

    /// Holds all messages between these nodes and the others.
    pub(super) fn separate(&mut self, nodes: Set<Id>) {
        let others = self.simulator.all() - nodes;
        let barriers = [(nodes, others), (others, nodes)];
        self.holds.barriers.extend(barriers.map(|(from, to)| Barrier {
            from,
            to,
            kinds: Kinds::All,
        }));
        self.absence.away = self.absence.away | nodes;
    }

    fn hold(&mut self, behind: Set<Id>, how: How) {
        let mut peers = self.simulator.all() - behind;
        let is_possible = |it| it != Extent::OfController || peers.contains(&Id::CONTROLLER);
        let mut kinds = Kinds::All;
        match self.style.choose(self.grammar.extent, is_possible, &mut self.rng) {
            Some(Extent::SomeKinds) => kinds = Kinds::Half(self.rng.below(u32::MAX)),
            Some(Extent::OnePeer) => peers = pick_node(&mut self.rng, peers).into_iter().collect(),
            Some(Extent::OfController) => peers = [Id::CONTROLLER].into(),
            _ => self.absence.away = self.absence.away | behind,
        }
        if how != How::Deaf {
            self.holds.barriers.push(Barrier { from: behind, to: peers, kinds });
        }
        if how != How::Mute {
            self.holds.barriers.push(Barrier { from: peers, to: behind, kinds });
        }
    }
}
