//! The operations of a scenario, one per row, and their answers.

use crate::error::Granted;
use crate::protocol::client::Submission;
use crate::{IsrError, Partition, Recorder, WriteReason, WriteResult, steps};
use highwater_engine::{model, operations};
use highwater_invariants::vocabulary::protocol::Step;
use highwater_invariants::{AckLevel, KeyId, Names, NodeId, Offset, ReadLevel, ValueId, View};
use highwater_ticks::kernel::NetworkFault;
use highwater_ticks::{Lossy, Named, ReadAnswer, Renamer, ScenarioNames, Slow, answers};

/// Declares [`Operation`] by [`operations!`], and [`OperationKind`], from rows that begin with their numbers.
macro_rules! numbered_operations {
    (
        $(#[$attribute:meta])*
        pub enum Operation {
            $($(#[doc = $doc:literal])* $number:literal: $kind:ident $words:literal $({ $($fields:tt)* })? = $row:expr,)*
        }
    ) => {
        operations! {
            $(#[$attribute])*
            pub enum Operation: Row, spelled by ScenarioNames {
                $($(#[doc = $doc])* $kind $words $({ $($fields)* })? = $row,)*
            }
        }

        /// An [`Operation`] without its fields. `as usize` gives the number of its [`model::Kind`].
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub(crate) enum OperationKind { $($kind),* }

        impl OperationKind {
            /// All kinds, by number.
            pub(crate) const ALL: [Self; Operation::NAMES.len()] = [$(Self::$kind),*];
        }

        $(const _: () = assert!(
            OperationKind::$kind as usize == $number,
            concat!("`", stringify!($kind), "` must be in row ", $number, ": fuzz inputs and seeds depend on it")
        );)*
    };
}

// The numbers must never change: stored fuzz inputs contain them, and they decide which runs a seed draws.
numbered_operations! {
    /// An operation of a client, an operator or a fault.
    ///
    /// Each is an explicit decision, not a random number. A disabled one is refused, so the others stay meaningful when
    /// one is removed.
    #[derive(Copy)]
    pub enum Operation {
        /// write key=value at level `LEADER` or `ALL_ISR`, and wait for the answer
        0: Write "write {key}={value} {ack}" { ack: AckLevel as Named, key: KeyId as Named, value: ValueId as Named }
            = Row { complexity: 2, mix: [12, 10, 10, 10, 8] },
        /// write without waiting: the answer comes in a later tick, and faults can happen before
        1: Submit "submit {key}={value} {ack}" { ack: AckLevel as Named, key: KeyId as Named, value: ValueId as Named }
            = Row { complexity: 6, mix: [6, 5, 6, 5, 5] },
        /// read a key at level LOCAL (from any node), LEADER or LINEARIZABLE
        2: Read "read {key} {level}{node}" { level: ReadLevel as Named, key: KeyId as Named, node: Option<NodeId> as Named }
            = Row { complexity: 2, mix: [4, 3, 3, 3, 3] },
        /// read committed data from a node, which must lead and have a valid lease
        3: LeaseRead "lease read {key} at {node}" { node: NodeId as Named, key: KeyId as Named }
            = Row { complexity: 4, mix: [2, 2, 2, 2, 2] },
        /// one tick: deliver due messages, then update ISR and high watermark
        4: Tick "tick" = Row { complexity: 0, mix: [10, 8, 8, 8, 7] },
        /// tick until no message is in flight
        5: RunUntilIdle "run until idle" = Row { complexity: 1, mix: [1, 1, 1, 1, 1] },
        /// stop sending entries to a follower, or catch it up again
        6: SetReplicaSlow "{slow} {node}" { node: NodeId as Named, slow: bool as Slow }
            = Row { complexity: 4, mix: [6, 2, 2, 1, 3] },
        /// make a node's log durable
        7: Fsync "fsync {node}" { node: NodeId as Named } = Row { complexity: 3, mix: [2, 1, 1, 3, 2] },
        /// take a node down; with `lose_unfsynced` it loses its unsynced entries
        8: Crash "crash {node}{lose_unfsynced}" { node: NodeId as Named, lose_unfsynced: bool as Lossy }
            = Row { complexity: 5, mix: [0, 0, 2, 5, 3] },
        /// restart a node that is down, and heal its links
        9: Restart "restart {node}" { node: NodeId as Named } = Row { complexity: 4, mix: [0, 0, 2, 5, 3] },
        /// cut a node off from every peer
        10: Isolate "isolate {node}" { node: NodeId as Named } = Row { complexity: 6, mix: [0, 5, 2, 0, 3] },
        /// heal all links of a node
        11: Heal "heal {node}" { node: NodeId as Named } = Row { complexity: 3, mix: [0, 5, 2, 0, 3] },
        /// make a live ISR member the leader of a new epoch
        12: ControllerElect "elect {node}" { node: NodeId as Named } = Row { complexity: 4, mix: [0, 2, 6, 3, 3] },
        /// lose a message in flight; message 0 is the next to arrive
        13: DropMessage "lose message {message} in flight" { message: usize as Named }
            = Row { complexity: 5, mix: [0, 2, 1, 0, 2] },
        /// let a message in flight arrive twice
        14: DuplicateMessage "duplicate message {message} in flight" { message: usize as Named }
            = Row { complexity: 7, mix: [0, 0, 1, 0, 2] },
        /// let a message in flight arrive some ticks later
        15: DelayMessage "delay message {message} in flight by {ticks}" { message: usize as Named, ticks: u64 as Named }
            = Row { complexity: 6, mix: [0, 0, 1, 1, 2] },
        /// let the next message overtake a message in flight
        16: ReorderMessage "message {message} in flight is overtaken by the next" { message: usize as Named }
            = Row { complexity: 7, mix: [0, 0, 1, 0, 2] },
        /// cut the link from a node to a peer, in this direction only
        17: CutLink "cut {node} to {peer}" { node: NodeId as Named, peer: NodeId as Named }
            = Row { complexity: 5, mix: [0, 2, 0, 0, 1] },
        /// heal the link from a node to a peer, in this direction only
        18: HealLink "heal {node} to {peer}" { node: NodeId as Named, peer: NodeId as Named }
            = Row { complexity: 4, mix: [0, 2, 0, 0, 1] },
    }
}

/// Additional properties of a row.
#[derive(Clone, Copy, Debug)]
pub struct Row {
    /// Complexity for a reader, without the fields.
    pub(super) complexity: u64,
    /// Weight in random sequences, by [`Profile`](crate::Profile).
    pub(super) mix: [u32; 5],
}

/// The answer to an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Outcome {
    /// Done, without a result.
    Done,
    /// A write's answer.
    Written(WriteResult),
    /// A submitted write is pending, at this offset.
    Submitted(Offset),
    /// A read's answer.
    Read(ReadAnswer),
    /// Idle after this many ticks.
    Idle(u64),
    /// Refused, for this reason.
    Refused(IsrError<NodeId>),
}

answers! { Outcome(names):
    Self::Done => "done";
    Self::Written(WriteResult { offset, reason: WriteReason::LeaderAppended, .. })
        => "write accepted by the leader alone", format!("accepted at {offset} by the leader alone");
    Self::Written(WriteResult { offset, reason: WriteReason::IsrAcknowledged, .. })
        => "write accepted by all ISR members", format!("accepted at {offset} by the ISR");
    Self::Written(WriteResult { reason: WriteReason::BelowMinInsync, .. })
        => "write refused at admission: ISR below min.insync.replicas", "refused: ISR below min.insync";
    Self::Written(WriteResult { offset, reason: WriteReason::NotAcknowledged, .. })
        => "write appended and not acknowledged", format!("appended at {offset}, not acknowledged");
    Self::Submitted(offset) => "write submitted and waiting", format!("appended at {offset}, waits");
    Self::Read(ReadAnswer { node, offset, value }) => "read served",
        format!("{} (through {offset}, {})", value.map_or("nothing".into(), |it| names.value(it)), names.node(node));
    Self::Idle(ticks) => "idle", format!("idle after {ticks} ticks");
    Self::Refused(error) => error.in_short().1, format!("refused: {}", error.map_node(|node| names.node(node)));
}

impl Operation {
    /// The number of the first kind that is a fault of a single message or link direction. The other such kinds follow
    /// it.
    pub(super) const FIRST_OF_NETWORK: usize = OperationKind::DropMessage as usize;

    /// The operation for a partition of this many nodes: the index of each node is taken modulo `nodes`.
    ///
    /// # Panics
    /// If `nodes` is 0, and the operation names a node.
    #[must_use]
    pub fn for_nodes(self, nodes: usize) -> Self {
        let fitted = |node: NodeId| Some(NodeId::new(node.index() % nodes));
        self.renamed(fitted, |key| key, |value| value).unwrap_or(self)
    }

    /// The operation with other ids. `None` if `node` maps one of its nodes to `None`.
    #[must_use]
    pub fn renamed(
        mut self,
        node: impl FnMut(NodeId) -> Option<NodeId>,
        key: impl FnOnce(KeyId) -> KeyId,
        value: impl FnOnce(ValueId) -> ValueId,
    ) -> Option<Self> {
        let mut renamer = Renamer { node, key: Some(key), value: Some(value), has_all: true };
        self.change(&mut renamer);
        renamer.has_all.then_some(self)
    }
}

impl Outcome {
    /// Converts the outcome of an operation that led to `state`. A write refused at admission counts as applied.
    #[inline]
    pub(super) fn of_run(self, state: &Partition) -> model::Outcome<Self> {
        match (state.limit(), self) {
            (Some(limit), _) => model::Outcome::Halted(limit),
            (None, Self::Refused(_)) => model::Outcome::Refused(self.in_short()),
            (None, _) => model::Outcome::Applied(self),
        }
    }
}

impl Partition {
    /// Applies any operation; a disabled one returns [`Outcome::Refused`].
    pub fn apply(&mut self, operation: Operation, out: &mut impl Recorder) -> Outcome {
        let outcome = self.try_to_apply(operation, out);
        self.check_message_budget(out);
        // Nobody takes these answers later, because callers of `apply` get no tickets.
        self.pending.answers.clear();
        outcome.unwrap_or_else(Outcome::Refused)
    }

    /// Checks the preconditions of an operation on a node. An operation that fails them changes nothing.
    #[inline]
    pub(super) fn admit(&self, operation: Operation) -> Granted<()> {
        let leader = self.current_leader();
        match operation {
            Operation::SetReplicaSlow { node, .. } if node == leader => {
                Err(IsrError::LeaderCannotBeSlow)
            }
            Operation::SetReplicaSlow { node, .. }
            | Operation::Fsync { node }
            | Operation::Crash { node, .. }
            | Operation::Isolate { node }
            | Operation::Heal { node } => self.require_up(node),
            Operation::Restart { node } if self.alive().contains(node) => {
                Err(IsrError::AlreadyRunning(node))
            }
            Operation::ControllerElect { node } => self.require_candidate(node),
            _ => Ok(()),
        }
    }

    pub(super) fn try_to_apply(
        &mut self,
        operation: Operation,
        out: &mut impl Recorder,
    ) -> Granted<Outcome> {
        let request = steps::request(operation);
        out.observe_step(Step::Requested(request), self);
        let outcome = self.dispatch(operation, out);
        // A limit of the run ends an operation halfway.
        if !self.is_halted() {
            out.observe_step(Step::Answered(request, steps::reply(outcome)), self);
        }
        outcome
    }

    #[inline]
    fn dispatch(&mut self, operation: Operation, out: &mut impl Recorder) -> Granted<Outcome> {
        use NetworkFault::{Cut, Delay, Drop, Duplicate, Mend, Reorder};
        self.admit(operation)?;
        match operation {
            Operation::Write { key, value, ack } => {
                return self.write(key, value, ack, out).map(Outcome::Written);
            }
            Operation::Submit { key, value, ack } => {
                return Ok(match self.submit(key, value, ack, out)? {
                    Submission::Answered(answer) => Outcome::Written(answer),
                    Submission::Pending(ticket) => Outcome::Submitted(ticket.offset),
                });
            }
            Operation::Read { key, level, node } => {
                return self.read(key, level, node, out).map(Outcome::Read);
            }
            Operation::LeaseRead { node, key } => {
                return self.lease_read(node, key, out).map(Outcome::Read);
            }
            Operation::RunUntilIdle => return self.run_until_idle(out).map(Outcome::Idle),
            Operation::Tick => self.tick(out),
            Operation::SetReplicaSlow { node, slow } => self.set_replica_slow(node, slow, out)?,
            Operation::Fsync { node } => self.fsync(node, out),
            Operation::Crash { node, lose_unfsynced } => self.crash(node, lose_unfsynced, out),
            Operation::Restart { node } => self.restart(node, out)?,
            Operation::Isolate { node } => self.isolate(node, out),
            Operation::Heal { node } => self.heal(node, out)?,
            Operation::ControllerElect { node } => self.begin_epoch(node, out)?,
            Operation::DropMessage { message } => self.inject(Drop(message), out)?,
            Operation::DuplicateMessage { message } => self.inject(Duplicate(message), out)?,
            Operation::DelayMessage { message, ticks } => {
                self.inject(Delay(message, ticks), out)?;
            }
            Operation::ReorderMessage { message } => self.inject(Reorder(message), out)?,
            Operation::CutLink { node, peer } => self.inject(Cut(node, peer), out)?,
            Operation::HealLink { node, peer } => self.inject(Mend(node, peer), out)?,
        }
        Ok(Outcome::Done)
    }
}
