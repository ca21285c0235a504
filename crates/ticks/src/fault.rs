//! Reasons why a cluster refuses a request: a [`Fault`] has names, for callers; a [`Refusal`] has ids, for internal
//! use.

use highwater_invariants::{AckLevel, NodeId};
use serde_json::{Value, json};
use std::fmt;

/// The reason why a cluster refused a request. Part of the request may have taken effect.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{message}")]
pub struct Fault {
    /// The kind of failure.
    pub kind: FaultKind,
    /// The message, in the words of the reference.
    pub message: String,
}

/// The kind of a [`Fault`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FaultKind {
    /// The name is unknown.
    Unknown,
    /// The request is invalid in this state.
    Nonsense,
    /// The protocol has no such level.
    Unsupported,
    /// The request cannot be satisfied in this state.
    Impossible,
}

impl FaultKind {
    /// The name of this kind in the reference simulator.
    pub(crate) const fn in_reference(self) -> &'static str {
        match self {
            Self::Unknown => "KeyError",
            Self::Nonsense => "ValueError",
            Self::Unsupported => "UnsupportedLevelError",
            Self::Impossible => "RuntimeError",
        }
    }

    /// A fault of this kind.
    pub fn says(self, message: impl fmt::Display) -> Fault {
        Fault { kind: self, message: message.to_string() }
    }
}

impl Fault {
    /// The form in golden runs.
    pub fn to_golden(&self) -> Value {
        json!({"type": self.kind.in_reference(), "message": self.message})
    }
}

/// The reason why a group refused a request. Part of the request may have taken effect.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Refusal {
    /// The protocol has no writes of that level.
    UnsupportedAck(AckLevel),
    /// The node must be up for this.
    NodeCrashed(NodeId),
    /// The node is the primary already.
    AlreadyPrimary(NodeId),
    /// The node is up already.
    AlreadyRunning(NodeId),
    /// The node is down already.
    AlreadyCrashed(NodeId),
    /// The request names a message that is not in flight.
    NoSuchMessage,
    /// A link must connect two different nodes.
    NoLinkToItself,
    /// There is no such node.
    NoSuchNode,
    /// Another reason, in the words of the protocol.
    Because(FaultKind, &'static str),
}

/// The answer to a request, or why it was refused.
pub type Granted<T> = Result<T, Refusal>;

impl Refusal {
    /// The group did not become idle in time.
    pub const NOT_IDLE: Self = Self::impossible("scheduler did not become idle");

    /// The request cannot be satisfied in this state.
    pub const fn impossible(reason: &'static str) -> Self {
        Self::Because(FaultKind::Impossible, reason)
    }

    /// A short description.
    pub const fn in_short(self) -> &'static str {
        match self {
            Self::NoSuchNode => "there is no such node",
            Self::NodeCrashed(_) | Self::AlreadyCrashed(_) => "the node is down",
            Self::AlreadyPrimary(_) => "it is the primary already",
            Self::AlreadyRunning(_) => "the node is up",
            Self::UnsupportedAck(_) => "there is no such level",
            Self::NoSuchMessage => "there is no such message",
            Self::NoLinkToItself => "a link needs two nodes",
            Self::Because(_, reason) => reason,
        }
    }

    /// The answer to a restart or reconnection of `node`. Returns `there` on success, or `alone` if `node` could not
    /// catch up because the primary is down.
    pub fn back<A>(node: NodeId, back: Granted<()>, there: A, alone: A) -> Granted<A> {
        match back {
            Err(Self::NodeCrashed(down)) if down != node => Ok(alone),
            other => other.map(|()| there),
        }
    }
}
