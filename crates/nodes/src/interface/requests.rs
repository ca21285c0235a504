//! The requests of clients, and their answers.

use crate::Value;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Number of values of an answer that a picture lists.
const VALUES_MAX: usize = 16;

/// A client's request. No two requests of a run are equal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Request {
    /// Write this value to the register, or append it to the log.
    Write(Value),
    /// Read the register, or the log.
    Read(Read),
}

/// The number of a read, from 1. Later reads have greater numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Read(pub(crate) u16);

/// The level of a request that promises less than `ALL_ISR` writes and `LINEARIZABLE` reads do: see
/// [`Node::weak_request`](crate::Node::weak_request).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Level {
    /// A read of any node's log.
    Local,
    /// A read of a leader's log; or a write that is answered once that log has it, and may be lost (`acks=1`).
    Leader,
}

/// An answer to a [`Request`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Answer {
    /// The write has taken effect, for good.
    Done,
    /// The request has had no effect, and never will. If that is unknown, give no answer, or [`Answer::Failed`].
    Refused,
    /// The value of the register, or the last committed value of the log; `None` before the first write.
    Value(Option<Value>),
    /// All committed values of the log.
    Log(Vec<Value>),
    /// The write has failed, but may take effect all the same. To the checks, that is no answer.
    Failed,
}

impl fmt::Debug for Read {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "r{}", self.0)
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write(value) => write!(f, "write {value}"),
            Self::Read(read) => write!(f, "read {read:?}"),
        }
    }
}

impl Request {
    /// The value of a write.
    #[inline]
    pub const fn value(self) -> Option<Value> {
        match self {
            Self::Write(value) => Some(value),
            Self::Read(_) => None,
        }
    }
}

impl Answer {
    pub(crate) const fn fits(&self, request: Request) -> bool {
        matches!(
            (self, request),
            (Self::Refused, _)
                | (Self::Done | Self::Failed, Request::Write(_))
                | (Self::Value(_) | Self::Log(_), Request::Read(_))
        )
    }

    /// Whether the client has got what it asked for.
    #[inline]
    pub(crate) const fn serves(&self) -> bool {
        !matches!(self, Self::Refused | Self::Failed)
    }

    /// The answer as pictures show it, after the request.
    pub(crate) fn in_words(&self) -> String {
        match self {
            Self::Done => "is done".into(),
            Self::Refused => "is refused".into(),
            Self::Failed => "fails, but may take effect".into(),
            Self::Value(None) => "returns nothing".into(),
            Self::Value(Some(value)) => format!("returns {value}"),
            Self::Log(values) => match &values[..] {
                [first, .., last] if values.len() > VALUES_MAX => {
                    format!("returns [{first}, …, {last}], {} values", values.len())
                }
                _ => format!("returns {values:?}"),
            },
        }
    }
}
