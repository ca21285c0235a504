//! What is simulated: a cluster, without the types of its nodes. So the simulator is compiled once for all protocols.

use crate::interface::call::Call;
use crate::interface::faults::Faults;
use crate::interface::log_view::{entry, value_in};
use crate::interface::step::{self, OUTCOMES_MAX};
use crate::world::storage::Storage;
use crate::{Action, Assignment, Fault, Id, LogView, MessageName, Step};
use highwater_base::debug_text::{beginning_of, brief};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use highwater_invariants::LeaderEpoch;
use std::any::Any;

/// Number of bytes of a message's text that pictures look at. A message may carry a whole log.
const READ_MAX: usize = 2000;

/// The default of [`Setup::copies`].
pub(crate) const COPIES: u8 = 2;

#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub name: &'static str,
    /// Number of nodes, without the controller.
    pub nodes: usize,
    pub replica: Role,
    pub controller: Option<Role>,
    pub faults: Faults,
    /// The most equal messages that a link holds, if messages can be lost.
    pub copies: u8,
    pub has_writes: bool,
    pub has_reads: bool,
    pub weak: Weak,
    /// The budget of a recovery for messages in flight. Far more of them end any run.
    pub recovery_messages: u32,
    pub log: Option<LogAccess>,
    pub storage: Storage,
    /// [`Node::clock_drift`](crate::Node::clock_drift).
    pub clock_drift: fn(&dyn Any) -> Option<u8>,
    /// Multiplies each reading of a clock. It is 1, except to find out whether a run depends on the time.
    pub clock_factor: u32,
    /// [`Node::most_lossy`](crate::Node::most_lossy).
    pub most_lossy: fn(&dyn Any) -> Option<usize>,
    /// [`Node::message_summary`](crate::Node::message_summary).
    pub message_summary: fn(&MessageName) -> Option<String>,
    /// [`Electing::electable`](crate::Electing::electable).
    pub electable: Option<Electable>,
    /// [`Assigning::assignment`](crate::Assigning::assignment).
    pub assignment: Option<Assigned>,
    /// Whether an entry may have another epoch at each node, so that logs are compared by their values alone.
    pub compares_values: bool,
    /// Whether the run ends with clients that keep sending. A program may want to know.
    pub ends_under_load: bool,
    /// Number of values that a symmetry renames.
    pub renamed_values: usize,
    /// The offered kinds of steps, a bit each.
    pub offered: u32,
    /// The seed of real code.
    pub seed: u32,
    /// Whether nodes in another process learn how often they have restarted.
    pub counts_restarts: bool,
    /// Whether the nodes run in another process.
    pub is_hosted: bool,
    /// The rest of a program's description; empty for nodes in Rust.
    pub declared: &'static crate::Hosted,
}

pub(crate) type Electable = fn(&dyn Any) -> Option<Set<Id>>;

pub(crate) type Assigned = fn(&dyn Any) -> Option<Assignment>;

/// The weak requests that a model serves.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Weak {
    /// The kinds of steps, a bit each.
    kinds: u32,
}

impl Weak {
    pub(crate) const fn add(&mut self, kind: Kind) {
        self.kinds |= 1 << kind.0;
    }

    #[inline]
    pub(crate) const fn has(self, kind: Kind) -> bool {
        self.kinds >> kind.0 & 1 == 1
    }

    #[inline]
    pub(crate) const fn has_any(self) -> bool {
        self.kinds > 0
    }

    pub(crate) const fn has_reads(self) -> bool {
        self.has(step::LEADER_READ) || self.has(step::LOCAL_READ)
    }
}

/// A type of nodes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Role {
    pub chooses: bool,
    /// Whether it is real code, whose states have no complete identity.
    pub is_replayed: bool,
    pub actions: &'static [Action],
    /// [`Node::has_action`](crate::Node::has_action).
    pub has_action: fn(&dyn Any, &str) -> bool,
}

/// [`LogNode::log`](crate::LogNode::log) for a node of any type.
pub(crate) type View = fn(&dyn Any) -> Option<LogView>;

/// The functions of a [`LogNode`](crate::LogNode).
#[derive(Clone, Copy, Debug)]
pub(crate) struct LogAccess {
    pub view: View,
    pub epoch_of: fn(&MessageName) -> Option<u64>,
    /// [`Hosted::is_zero_ambiguous`](crate::Hosted::is_zero_ambiguous).
    pub is_zero_ambiguous: bool,
    pub epoch: &'static str,
    pub epoch_in_words: fn(u64) -> String,
}

impl Setup {
    /// Whether the nodes are instances in another process, so that most steps go there.
    #[inline]
    pub(crate) const fn keeps_instances(&self) -> bool {
        self.is_hosted && self.replica.is_replayed
    }

    /// The name of each command of an operator. A name may repeat.
    pub(crate) fn commands(&self) -> impl Iterator<Item = &'static str> {
        let roles = std::iter::once(&self.replica).chain(&self.controller);
        roles.flat_map(|it| it.actions).map(|it| it.name())
    }

    /// A call that a hint recommends, in the language of the nodes.
    pub(crate) fn spelled(&self, call: Call) -> &'static str {
        self.declared.wording.iter().find(|it| it.0 == call).map_or(call.0, |it| it.1)
    }

    /// Number of nodes, with the controller.
    #[inline]
    pub(crate) fn hosts(&self) -> usize {
        self.nodes + usize::from(self.controller.is_some())
    }

    /// The index of a node among the hosts and in pictures.
    #[inline]
    pub(crate) fn host_index(&self, id: Id) -> usize {
        id.index().min(self.nodes)
    }

    /// The node with this index among the hosts.
    #[inline]
    pub(crate) fn id(&self, host_index: usize) -> Id {
        if host_index < self.nodes { Id::new(host_index) } else { Id::CONTROLLER }
    }

    /// All nodes, with the controller.
    #[inline]
    pub(crate) fn ids(&self) -> impl Iterator<Item = Id> + Clone {
        (0..self.hosts()).map(|host_index| self.id(host_index))
    }

    pub(crate) fn all(&self) -> Set<Id> {
        self.ids().collect()
    }

    #[inline]
    pub(crate) fn has(&self, id: Id) -> bool {
        id.index() < self.nodes || id == Id::CONTROLLER && self.controller.is_some()
    }

    #[inline]
    pub(crate) fn role(&self, id: Id) -> &Role {
        match &self.controller {
            Some(controller) if id == Id::CONTROLLER => controller,
            _ => &self.replica,
        }
    }

    /// Draws the choice of a step, if its node makes any.
    #[inline]
    pub(crate) fn draw_choice(&self, step: &mut Step, dice: &mut Dice) {
        let any = self.replica.chooses || self.controller.as_ref().is_some_and(|it| it.chooses);
        if any
            && step.node().is_some_and(|node| self.role(node).chooses)
            && let Some(choice) = step.choice_mut()
        {
            *choice = dice.below(OUTCOMES_MAX as u32) as u8;
        }
    }

    /// A message in reports and pictures.
    pub(crate) fn message_in_words(&self, message: &MessageName) -> String {
        (self.message_summary)(message).unwrap_or_else(|| brief(&beginning_of(message, READ_MAX)))
    }

    /// Whether each link keeps the order of its messages.
    #[inline]
    pub(crate) fn is_fifo(&self) -> bool {
        !self.faults.has(Fault::Reorder)
    }
}

impl LogView {
    /// The view for checks: see [`Setup::compares_values`].
    #[inline]
    pub(crate) fn comparable(mut self, setup: &Setup) -> Self {
        if setup.compares_values {
            for old in &mut self.entries {
                *old = entry(LeaderEpoch::default(), value_in(*old));
            }
        }
        self
    }
}
