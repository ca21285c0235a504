//! The operations of a run.

mod kinds;
mod names;
mod spelling;

pub(crate) use kinds::*;
pub use names::{MessageName, TimerName};

use crate::interface::faults::Attribute;
use crate::{Id, Level, Read, Request, Value};
use highwater_engine::collections::Set;
use highwater_engine::model::Operation;
use highwater_engine::operations;
use spelling::{Bare, Choice};
use std::borrow::Cow;

// Fuzz inputs store the position of a step: append new ones at the end.
operations! {
    /// An operation of [`Nodes`](crate::Nodes). `choice` decides [`Io::choose`](crate::Io::choose).
    #[non_exhaustive]
    pub enum Step {
        /// A message arrives.
        Deliver "{from} → {to}: {message}{choice}" { from: Id, to: Id, message: MessageName, choice: u8 as Choice },
        /// A timer fires.
        Timeout "timeout {timer} at {node}{choice}" { node: Id, timer: TimerName, choice: u8 as Choice },
        /// Time passes in a simulation that has its own network and clock.
        Tick,
        /// A client asks a node to write a new value.
        Write "write {value} at {node}{choice}" { node: Id, value: Value, choice: u8 as Choice },
        /// A client asks a node to read.
        Read "read {read} at {node}{choice}" { node: Id, read: Read, choice: u8 as Choice },
        /// An operator gives a node a command.
        Act "{action}{peer} at {node}{choice}" { node: Id, action: Cow<'static, str> as Bare, peer: Option<Id> as Bare, choice: u8 as Choice },
        /// A message is lost.
        Drop "drop {from} → {to}: {message}" { from: Id, to: Id, message: MessageName },
        /// A message will arrive twice.
        Duplicate "duplicate {from} → {to}: {message}" { from: Id, to: Id, message: MessageName },
        /// A link is cut, in one direction.
        Cut "cut {from} → {to}" { from: Id, to: Id },
        /// All links between some nodes and the others are cut.
        Partition "partition {nodes} from the others" { nodes: Set<Id> },
        /// A node pauses.
        Pause "pause {node}" { node: Id },
        /// A node crashes, and keeps what it has written.
        Crash "crash {node}" { node: Id },
        /// A node loses power, and keeps only this number of its unsynced writes.
        PowerLoss "power loss at {node}, which keeps {keep} of its unsynced writes" { node: Id, keep: u16 },
        /// A node crashes, and gets an empty disk.
        LoseDisk "{node} loses its disk" { node: Id },
        /// All links work again, and no disk is about to fail.
        Heal "heal all links",
        /// A paused node continues.
        Resume "resume {node}" { node: Id },
        /// A node that is down starts from its disk.
        Restart "restart {node}{choice}" { node: Id, choice: u8 as Choice },
        /// Time passes on the clocks.
        Wait "wait {ticks}ms" { ticks: u16 },
        /// From here on, these clocks run as slow as they may, and the others as fast.
        Drift "the clocks of {slow} run slow" { slow: Set<Id> },
        /// A node loses power, keeps this number of its unsynced writes, and a part of the next one.
        TornWrite "power loss at {node}, which keeps {keep} of its unsynced writes and tears the next (way {way})" { node: Id, keep: u16, way: u16 },
        /// A node crashes, and its data is damaged in one of the model's ways.
        Corruption "corruption at {node} (way {way})" { node: Id, way: u16 },
        /// A write or sync of a node will fail, after this number of successful ones.
        IoError "the disk of {node} will fail once, after {after} more writes and syncs" { node: Id, after: u8 },
        /// A node loses power, and its two files keep different numbers of the unsynced writes.
        UnevenPowerLoss "power loss at {node}: of its unsynced writes, the first file keeps {first}, and the second file {second}" { node: Id, first: u16, second: u16 },
        /// A client asks a node to write a new value at the level `LEADER`.
        LeaderWrite "LEADER write {value} at {node}{choice}" { node: Id, value: Value, choice: u8 as Choice },
        /// A client asks a node to read at the level `LEADER`.
        LeaderRead "LEADER read {read} at {node}{choice}" { node: Id, read: Read, choice: u8 as Choice },
        /// A client asks a node to read at the level `LOCAL`.
        LocalRead "LOCAL read {read} at {node}{choice}" { node: Id, read: Read, choice: u8 as Choice },
        /// The cluster runs without faults until a write has succeeded, or else for this number of steps.
        WarmStart "warm start: no faults {steps}" { steps: Option<u16> as Bare },
    }
}

/// Maximum number of outcomes of a step: its choice is a byte.
pub(crate) const OUTCOMES_MAX: usize = 256;

impl Step {
    /// The node at which the step happens: for a message its receiver, for a partition the first node of its side.
    #[inline]
    pub fn node(&self) -> Option<Id> {
        match *self {
            Self::Deliver { to, .. }
            | Self::Drop { to, .. }
            | Self::Duplicate { to, .. }
            | Self::Cut { to, .. } => Some(to),
            Self::Timeout { node, .. }
            | Self::Write { node, .. }
            | Self::Read { node, .. }
            | Self::LeaderWrite { node, .. }
            | Self::LeaderRead { node, .. }
            | Self::LocalRead { node, .. }
            | Self::Act { node, .. }
            | Self::Pause { node }
            | Self::Crash { node }
            | Self::PowerLoss { node, .. }
            | Self::LoseDisk { node }
            | Self::Resume { node }
            | Self::TornWrite { node, .. }
            | Self::Corruption { node, .. }
            | Self::IoError { node, .. }
            | Self::UnevenPowerLoss { node, .. }
            | Self::Restart { node, .. } => Some(node),
            Self::Partition { nodes } | Self::Drift { slow: nodes } => nodes.first(),
            Self::Tick | Self::Heal | Self::Wait { .. } | Self::WarmStart { .. } => None,
        }
    }

    /// A client's request, if the step has one, with its level if that is weak.
    #[inline]
    pub(crate) const fn request(&self) -> Option<(Request, Option<Level>)> {
        Some(match *self {
            Self::Write { value, .. } => (Request::Write(value), None),
            Self::Read { read, .. } => (Request::Read(read), None),
            Self::LeaderWrite { value, .. } => (Request::Write(value), Some(Level::Leader)),
            Self::LeaderRead { read, .. } => (Request::Read(read), Some(Level::Leader)),
            Self::LocalRead { read, .. } => (Request::Read(read), Some(Level::Local)),
            _ => return None,
        })
    }

    /// Gives a request the next value or the next number of a read; `None` if there is none left.
    pub(crate) fn renumber(
        &mut self,
        next_value: impl FnOnce() -> Option<Value>,
        next_read: impl FnOnce() -> Option<Read>,
    ) -> Option<()> {
        match self {
            Self::Write { value, .. } | Self::LeaderWrite { value, .. } => *value = next_value()?,
            Self::Read { read, .. }
            | Self::LeaderRead { read, .. }
            | Self::LocalRead { read, .. } => {
                *read = next_read()?;
            }
            _ => {}
        }
        Some(())
    }

    /// Whether it is a fault that takes its node down.
    #[inline]
    pub(crate) fn is_crash(&self) -> bool {
        is_fault(self.kind(), Attribute::Stops)
    }

    /// Swaps two nodes in the step. Messages keep their names, which may become inexact.
    pub(crate) fn swap_nodes(&mut self, [one, other]: [Id; 2]) {
        let swapped = |id| {
            if id == one {
                other
            } else if id == other {
                one
            } else {
                id
            }
        };
        match self {
            Self::Deliver { from, to, .. }
            | Self::Drop { from, to, .. }
            | Self::Duplicate { from, to, .. }
            | Self::Cut { from, to } => (*from, *to) = (swapped(*from), swapped(*to)),
            Self::Act { node, peer, .. } => {
                *node = swapped(*node);
                *peer = peer.map(swapped);
            }
            Self::Timeout { node, .. }
            | Self::Write { node, .. }
            | Self::Read { node, .. }
            | Self::LeaderWrite { node, .. }
            | Self::LeaderRead { node, .. }
            | Self::LocalRead { node, .. }
            | Self::Pause { node }
            | Self::Crash { node }
            | Self::PowerLoss { node, .. }
            | Self::LoseDisk { node }
            | Self::Resume { node }
            | Self::TornWrite { node, .. }
            | Self::Corruption { node, .. }
            | Self::IoError { node, .. }
            | Self::UnevenPowerLoss { node, .. }
            | Self::Restart { node, .. } => *node = swapped(*node),
            Self::Partition { nodes } | Self::Drift { slow: nodes } => {
                *nodes = nodes.iter().map(swapped).collect();
            }
            Self::Tick | Self::Heal | Self::Wait { .. } | Self::WarmStart { .. } => {}
        }
    }

    /// The sender, the receiver and the message, if the step has one.
    pub(crate) const fn message_mut(&mut self) -> Option<(Id, Id, &mut MessageName)> {
        match self {
            Self::Deliver { from, to, message, .. }
            | Self::Drop { from, to, message }
            | Self::Duplicate { from, to, message } => Some((*from, *to, message)),
            _ => None,
        }
    }

    /// The choice, if the step runs a node's code.
    #[inline]
    pub(crate) const fn choice_mut(&mut self) -> Option<&mut u8> {
        match self {
            Self::Deliver { choice, .. }
            | Self::Timeout { choice, .. }
            | Self::Write { choice, .. }
            | Self::Read { choice, .. }
            | Self::LeaderWrite { choice, .. }
            | Self::LeaderRead { choice, .. }
            | Self::LocalRead { choice, .. }
            | Self::Act { choice, .. }
            | Self::Restart { choice, .. } => Some(choice),
            _ => None,
        }
    }
}
