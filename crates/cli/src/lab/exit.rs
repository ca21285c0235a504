//! Exit codes and fatal errors.

use highwater_engine::result::Verdict;
use std::fmt;
use std::process::ExitCode;

/// How a command ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// Clean, or as expected.
    Clean,
    /// A violation was found, or something is not as expected.
    Violated,
    /// Wrong usage, or bad input.
    BadInput,
    /// No violation, but no proof either: a budget was used up, a limit was reached, or something was not covered or
    /// not checked.
    Undecided,
    /// The model breaks its contract: two identical runs differ, for example.
    Nondeterministic,
    /// Interrupted by the user before anything was found.
    Interrupted,
}

impl Exit {
    /// The combined result: the more severe one.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        if self.gravity() < other.gravity() { other } else { self }
    }

    /// Prints the error of a command, if it has one, and returns the exit code.
    pub(crate) fn code_of(ended: Result<Self, Failed>) -> u8 {
        let exit = ended.unwrap_or_else(|Failed(why, exit)| {
            super::output::error(&why);
            exit
        });
        exit.code()
    }

    const fn code(self) -> u8 {
        match self {
            Self::Clean => 0,
            Self::Violated => 1,
            Self::BadInput => 2,
            Self::Undecided => 3,
            Self::Nondeterministic => 4,
            // Shells use this code for commands ended by SIGINT.
            Self::Interrupted => 130,
        }
    }

    const fn gravity(self) -> u8 {
        match self {
            Self::Clean => 0,
            Self::Undecided => 1,
            Self::Interrupted => 2,
            Self::Violated => 3,
            Self::Nondeterministic => 4,
            Self::BadInput => 5,
        }
    }
}

impl From<Verdict> for Exit {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Clean => Self::Clean,
            Verdict::Undecided => Self::Undecided,
            Verdict::Interrupted => Self::Interrupted,
            Verdict::Violated => Self::Violated,
            Verdict::Nondeterministic => Self::Nondeterministic,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        exit.code().into()
    }
}

/// A fatal error: a message with file, place and reason, and the exit code.
#[derive(Clone, Debug)]
pub struct Failed(pub String, pub Exit);

impl<E: fmt::Display> From<E> for Failed {
    fn from(error: E) -> Self {
        Self(error.to_string(), Exit::BadInput)
    }
}
