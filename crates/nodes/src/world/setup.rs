//! The description of a cluster, without the types of its nodes. So the simulator is compiled once for all protocols.

use crate::claims::stress::{Revision, Stress};
use crate::interface::faults::Faults;
use crate::interface::log_view::{entry, value_in};
use crate::interface::state_machine::StateMachine;
use crate::interface::step::{self, OUTCOMES_MAX};
use crate::world::epochs::EpochAccess;
use crate::world::storage::Storage;
use crate::{Action, Assignment, Fault, Id, Limit, LogView, MessageName, Step};
use highwater_base::debug_text::{beginning_of, brief};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use highwater_invariants::{LeaderEpoch, PropertyId};
use std::any::Any;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Number of bytes of a message's text that pictures look at. A message may carry a whole log.
const READ_MAX: usize = 2000;

/// The default of [`Setup::copies`].
pub(crate) const COPIES: u8 = 2;

/// The default of [`Setup::recovery_ticks`].
pub(crate) const RECOVERY_TICKS: u32 = 1024;

/// Number of times that clients try again in recovery. Elections with random timeouts can fail many times in a row.
pub(crate) const RECOVERY_ROUNDS: u64 = 64;

#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub name: &'static str,
    /// Number of nodes, without the controller.
    pub nodes: usize,
    pub replica: Role,
    pub controller: Option<Role>,
    pub faults: Faults,
    /// The faults before any option or file has changed them.
    pub declared_faults: Faults,
    /// Whether the model itself says if its controller fails.
    pub states_controller_fault: bool,
    /// Whether its users cannot change its code, so that only options are remedies.
    pub is_built_in: bool,
    /// The most equal messages that a link holds, if messages can be lost.
    pub copies: u8,
    pub has_writes: bool,
    pub has_reads: bool,
    pub is_linearizable: bool,
    pub weak: Weak,
    /// The minimum number of ticks before recovery fails.
    pub recovery_ticks: u32,
    /// [`Nodes::with_longest_timeout`](crate::Nodes::with_longest_timeout).
    pub longest_timeout: Option<u32>,
    /// The budget of a recovery with its stress: steps, and messages in flight.
    pub recovery_steps: u32,
    pub recovery_messages: u32,
    /// Whether a load need not outlast idle timers. Only a search sets this, and no file has it.
    pub skips_idle_timers: bool,
    /// That of the recovery. Only a file sets it.
    pub revision: Revision,
    pub log: Option<LogAccess>,
    pub state_machine: Option<Arc<dyn StateMachine>>,
    pub storage: Storage,
    /// [`Node::clock_drift`](crate::Node::clock_drift).
    pub clock_drift: fn(&dyn Any) -> Option<u8>,
    /// Multiplies each reading of a clock. It is 1, except to find out whether a run depends on the time.
    pub clock_factor: u32,
    /// [`Node::most_lossy`](crate::Node::most_lossy).
    pub most_lossy: fn(&dyn Any) -> Option<usize>,
    /// [`Node::message_summary`](crate::Node::message_summary).
    pub message_summary: fn(&MessageName) -> Option<String>,
    /// Invariants that cannot apply, each with the reason.
    pub excepted: Vec<(PropertyId, &'static str)>,
    /// For each [`Part`], the reason why it is not checked, if there is one.
    pub excepted_parts: [Option<&'static str>; Part::NAMES.len()],
    /// [`Electing::electable`](crate::Electing::electable).
    pub electable: Option<Electable>,
    /// [`Assigning::assignment`](crate::Assigning::assignment).
    pub assignment: Option<Assigned>,
    /// The further epochs, if they are checked.
    pub fencing: Option<&'static EpochAccess>,
    /// The same, before a file has turned them off.
    pub declares_fencing: Option<&'static EpochAccess>,
    /// Whether a leader appends no value while its ISR is below `min.insync`.
    pub refuses_below_minimum: bool,
    /// The number of nodes that may stay down while clients are served.
    pub serves_without: Limit,
    /// Whether replicas get the committed entries without new writes.
    pub catches_up_when_idle: bool,
    pub serves_under_load: bool,
    pub fails_over: bool,
    pub is_responsive: bool,
    pub answers_every_request: bool,
    pub survives_one_way_faults: bool,
    pub survives_slow_followers: bool,
    pub survives_gray_failures: bool,
    /// [`Nodes::with_latency`](crate::Nodes::with_latency).
    pub latency: Option<u16>,
    /// The ticks to settle and for an answer, if the model states them.
    pub response_bounds: Option<[u32; 2]>,
    pub sends_snapshots: bool,
    pub is_proved_nightly: bool,
    pub fuzzes_parameters: bool,
    /// The test of progress at the end of this run.
    pub stress: Stress,
    /// A bit for each situation that the checks count. Only a search counts, and in all its configurations the same.
    pub counted_situations: u64,
    pub renames_nodes: bool,
    pub renamed_values: usize,
    /// The offered kinds of steps, a bit each.
    pub offered: u32,
    /// The smallest number of nodes that a search draws.
    pub fewest: Option<usize>,
    /// The seed of real code.
    pub seed: u32,
    /// Number of seeds that a search draws from; 0 if the nodes take none.
    pub seeds: u32,
    /// Whether nodes in another process learn how often they have restarted.
    pub counts_restarts: bool,
    /// The number of steps in a run of `search`.
    pub lengths: RangeInclusive<u32>,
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
    /// Whether weak reads return only committed values.
    pub reads_committed: bool,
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

/// A part of an invariant that a model can give up alone.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Part {
    /// Of `recovery`: every replica gets the committed entries.
    CatchUp,
    /// Of `hw-monotonicity`: a follower keeps its HW under a new leader.
    FollowerHw,
    /// Of `client-linearizability`: a read has all writes that were finished before it began.
    FreshReads,
    /// Of `catch-up`: every replica learns the HW, even if no further write comes.
    HwWithoutWrites,
    /// Of `stale-epoch-rejection`, in a model with further epochs.
    ControllerEpoch,
    BrokerEpochs,
    /// Of the claim of gray failures.
    BrokenLinks,
    HungDisks,
    /// Of `broken-links`: the controller hears a leader that does not hear the controller, or hears no replica.
    DeafLeaders,
    /// Of the claims of progress: service while requests overlap.
    Loads,
}

impl Part {
    /// The names in `except` and in reports.
    pub(crate) const NAMES: [&'static str; 10] = [
        "catch-up",
        "follower-hw",
        "fresh-reads",
        "hw-without-writes",
        "controller-epoch",
        "broker-epochs",
        "broken-links",
        "hung-disks",
        "deaf-leaders",
        "loads",
    ];

    pub(crate) const GRAY: [Self; 3] = [Self::BrokenLinks, Self::HungDisks, Self::DeafLeaders];

    pub(crate) const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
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

    /// The longest timeout by the model's declarations alone.
    #[inline]
    pub(crate) fn stated_timeout(&self) -> u64 {
        let round = u64::from(self.recovery_ticks).div_ceil(RECOVERY_ROUNDS).max(1);
        round.max(self.longest_timeout.unwrap_or(0).into())
    }

    /// Whether the controller fails, although the model has not said so.
    pub(crate) fn fails_controller_by_default(&self) -> bool {
        !self.states_controller_fault && self.declared_faults.has(Fault::Controller)
    }

    /// Whether a search tests the claim of [`Nodes::serving_under_load`](crate::Nodes::serving_under_load).
    pub(crate) const fn tests_load(&self) -> bool {
        self.serves_under_load && self.checks(Part::Loads)
    }

    /// The name of each command of an operator. A name may repeat.
    pub(crate) fn commands(&self) -> impl Iterator<Item = &'static str> {
        let roles = std::iter::once(&self.replica).chain(&self.controller);
        roles.flat_map(|it| it.actions).map(|it| it.name())
    }

    /// Whether a case can have a slow follower. Its baseline run cuts that follower off.
    pub(crate) fn has_slow_followers(&self) -> bool {
        self.survives_slow_followers && self.faults.has(Fault::Cut)
    }

    /// Whether the model claims this part of the gray failures.
    pub(crate) const fn survives(&self, part: Part) -> bool {
        self.survives_gray_failures && self.exception_of(part).is_none()
    }

    /// The excepted part that includes this part of the gray failures, if there is one.
    pub(crate) const fn exception_of(&self, part: Part) -> Option<Part> {
        match part {
            _ if !self.checks(part) => Some(part),
            Part::DeafLeaders => self.exception_of(Part::BrokenLinks),
            _ => None,
        }
    }

    pub(crate) const fn must_catch_up(&self) -> bool {
        self.log.is_some() && self.checks(Part::CatchUp)
    }

    /// Whether requests get answers even from too few replicas. Only a controller can tell them that they are too few.
    pub(crate) const fn answers_below_minimum(&self) -> bool {
        self.answers_every_request && self.controller.is_some()
    }

    /// A finished hint, with its [calls](crate::interface::call::Call) in the language of the nodes.
    pub(crate) fn translated(&self, hint: String) -> String {
        self.declared.wording.iter().fold(hint, |text, (rust, own)| text.replace(rust, own))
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

    #[inline]
    pub(crate) const fn checks(&self, part: Part) -> bool {
        self.excepted_parts[part as usize].is_none()
    }

    #[inline]
    pub(crate) fn excepts(&self, invariant: PropertyId) -> bool {
        self.excepted.iter().any(|(excepted, _)| excepted.index() == invariant.index())
    }
}

impl LogView {
    /// The view for checks. Without `epoch-order`, an entry may have another epoch at each node, so only values count.
    #[inline]
    pub(crate) fn comparable(mut self, setup: &Setup) -> Self {
        if setup.excepts(PropertyId::EpochOrder) {
            for old in &mut self.entries {
                *old = entry(LeaderEpoch::default(), value_in(*old));
            }
        }
        self
    }
}
