//! Drives a scene to its goal. Whenever the nodes fall quiet before it, they get one of the [urges](super::urges).

use super::grammar::Part;
use super::parts::Goal;
use super::{Move, Scenes};
use crate::checks::summary::Summaries;
use crate::world::World;
use crate::{Id, Step};
use highwater_engine::collections::Set;
use highwater_invariants::{LeaderEpoch, NodeSet};
use highwater_ticks::kernel::MessageId;

/// A tick after which nothing is sent uses up this many times less patience. Some code counts ticks before it acts.
const SILENT_URGES: u32 = 4;

/// The goal of a scene.
pub(super) struct Pursuit {
    goal: Goal,
    /// The nodes whose timers fire.
    side: Set<Id>,
    /// The node that must win an election.
    candidate: Option<Id>,
    /// What the views showed before the scene.
    before: Progress,
    /// Number of silent urges that it may yet get.
    patience: u32,
    /// The next message id at the last urge.
    urged: Option<MessageId>,
}

impl Pursuit {
    pub(super) const fn has_candidate(&self) -> bool {
        self.candidate.is_some()
    }
}

/// How far a cluster has come.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Progress {
    /// The epoch and the ISR of the latest leader.
    leader: Option<(LeaderEpoch, NodeSet)>,
    /// Sums over the replicas.
    epochs: u64,
    followed: u32,
    committed: u32,
    compacted: u32,
}

impl Progress {
    fn of(views: &Summaries) -> Self {
        let all = || views.all().iter();
        Self {
            leader: all()
                .filter(|it| it.leads)
                .max_by_key(|it| it.epoch)
                .map(|it| (it.epoch, it.isr)),
            epochs: all().map(|it| u64::from(it.epoch.0)).sum(),
            followed: all().filter(|it| !it.leads).map(|it| it.entries).sum(),
            committed: all().map(|it| it.committed).sum(),
            compacted: all().map(|it| it.compacted).sum(),
        }
    }
}

impl Scenes<'_> {
    pub(super) fn choose_goal(&mut self, part: Part<Goal>, side: Set<Id>) -> Goal {
        let simulator = self.simulator;
        let has_log = simulator.log.is_some();
        let is_possible = |goal| match goal {
            Goal::Commit => simulator.has_writes,
            Goal::Append => simulator.has_writes && has_log && side.len() > 1,
            Goal::IsrChange => self.watch.views.all().iter().any(|it| !it.isr.is_empty()),
            Goal::Compaction => has_log && simulator.actions(Id::new(0)).next().is_some(),
            Goal::CatchUp => has_log,
            Goal::Nowhere | Goal::Change | Goal::Quiet | Goal::Election => true,
        };
        self.style.choose(part, is_possible, &mut self.rng).unwrap_or(Goal::Quiet)
    }

    pub(super) fn pursuit(&self, goal: Goal, side: Set<Id>, candidate: Option<Id>) -> Pursuit {
        let patience = match goal {
            Goal::Nowhere | Goal::Change | Goal::Quiet => 0,
            // A controller decides at once or never, and the steps of a program are dear.
            _ if self.simulator.controller.is_some() && self.simulator.keeps_instances() => 4,
            _ => self.style.patience,
        };
        Pursuit {
            goal,
            side,
            candidate,
            before: Progress::of(&self.watch.views),
            patience: SILENT_URGES * patience,
            urged: None,
        }
    }

    pub(super) fn pursue(&mut self, world: &World, mut pursuit: Pursuit) -> Option<Step> {
        if self.has_reached(world, &pursuit) {
            return None;
        }
        if let Some(next) = self.next_in_flow(world) {
            self.moves.push(Move::Pursue(pursuit));
            return Some(self.step_in_flow(world, next));
        }
        let next = Some(world.shared.wire.next_id());
        let was_silent = std::mem::replace(&mut pursuit.urged, next) == next;
        let has_counted =
            was_silent && self.may_count(world, self.suspecting.unwrap_or(self.watch.active));
        pursuit.patience =
            pursuit.patience.checked_sub(if has_counted { 1 } else { SILENT_URGES })?;
        let Pursuit { goal, side, candidate, .. } = pursuit;
        self.watch.unchanged = 0;
        self.moves.push(Move::Pursue(pursuit));
        if let Some(node) = self.suspecting.take()
            && has_counted
            && let Some(step) = self.suspect(world, node)
        {
            return Some(step);
        }
        self.urge(world, goal, side, candidate)
    }

    fn has_reached(&self, world: &World, pursuit: &Pursuit) -> bool {
        let &Pursuit { goal, side, candidate, before, .. } = pursuit;
        let now = || Progress::of(&self.watch.views);
        match goal {
            Goal::Nowhere => true,
            Goal::Change => now() != before,
            Goal::Quiet => false,
            Goal::Append => now().followed > before.followed,
            // Without a log, only a refusal shows that a node does not lead.
            Goal::Commit => self.write.is_some_and(|(_, node)| {
                self.watch.views.of(node).leads && self.pending_write(world).is_none()
            }),
            Goal::Election => self.watch.leader(side).is_some_and(|it| match candidate {
                Some(candidate) => {
                    it == candidate
                        && now()
                            .leader
                            .is_some_and(|latest| latest.0 == self.watch.views.of(it).epoch)
                }
                // The opening of a run ends with any leader.
                None => {
                    self.steps == 0
                        || Some(self.watch.views.of(it).epoch) > before.leader.map(|it| it.0)
                }
            }),
            Goal::IsrChange => {
                now().leader.is_some_and(|it| before.leader.is_none_or(|was| was.1 != it.1))
            }
            Goal::Compaction => now().compacted > before.compacted,
            Goal::CatchUp => {
                self.watch.leader(side).is_some_and(|it| self.laggards(it, side).is_empty())
            }
        }
    }

    /// The node of this scene's write, if that is not answered yet.
    pub(super) fn pending_write(&self, world: &World) -> Option<Id> {
        let (write, node) = self.write?;
        world.shared.clients.waiting().any(|it| it == write).then_some(node)
    }

    /// The replicas among these nodes that lack a leader's epoch or log, or are outside its ISR.
    pub(super) fn laggards(&self, leader: Id, nodes: Set<Id>) -> Set<Id> {
        let leader = self.watch.views.of(leader);
        let lags = |&node: &Id| {
            let it = self.watch.views.of(node);
            (it.epoch, it.entries) != (leader.epoch, leader.entries)
                || !leader.isr.is_empty() && !leader.isr.contains(node.into())
        };
        (nodes - [Id::CONTROLLER].into()).iter().filter(lags).collect()
    }
}
