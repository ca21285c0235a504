//! The answer to an operation, as a search counts it.

use crate::model::{Model, Outcome};
use std::fmt;
use xxhash_rust::xxh3::xxh3_64;

/// The answer to an operation, for statistics.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Answered {
    /// The operation was applied, with this answer.
    Applied(&'static str),
    /// The operation was refused, for this reason.
    Refused(&'static str),
}

/// Formats an answer, such as `write accepted by the leader alone` or `refused: already leader`.
impl fmt::Display for Answered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Applied(words) => f.write_str(words),
            Self::Refused(why) => write!(f, "refused: {why}"),
        }
    }
}

impl Answered {
    /// The answer in this outcome.
    #[inline]
    pub fn of<M: Model>(outcome: &Outcome<M::Answer>) -> Self {
        match outcome {
            Outcome::Applied(answer) => Self::Applied(M::answer_in_short(answer)),
            Outcome::Halted(limit) => Self::Applied(limit),
            Outcome::Refused(why) => Self::Refused(why),
        }
    }

    /// Whether it is a refusal.
    pub const fn is_refused(self) -> bool {
        matches!(self, Self::Refused(_))
    }

    #[inline]
    pub(super) const fn parts(self) -> (bool, &'static str) {
        match self {
            Self::Applied(words) => (true, words),
            Self::Refused(words) => (false, words),
        }
    }

    /// A number that identifies the answer in every search.
    pub(super) fn mark(self) -> u64 {
        let (is_applied, words) = self.parts();
        xxh3_64(words.as_bytes()) ^ u64::from(is_applied)
    }

    #[inline]
    pub(super) fn is_same_allocation(self, other: Self) -> bool {
        let ((one, one_words), (two, two_words)) = (self.parts(), other.parts());
        std::ptr::eq(one_words, two_words) && one == two
    }
}
