//! The words of a nightly run for its verdict.

use highwater_base::verdict::{CLEAN, VIOLATED};
use highwater_engine::result::Verdict;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The verdict of a nightly run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NightlyVerdict {
    /// All stages ran, and nothing was found.
    Clean,
    /// No violation, but a stage did not run or a property was not tested; or the run has not ended.
    Incomplete,
    /// No violation before the interruption.
    Interrupted,
    /// A violation was found.
    Violated,
}

impl From<Verdict> for NightlyVerdict {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Clean => Self::Clean,
            Verdict::Undecided => Self::Incomplete,
            Verdict::Interrupted => Self::Interrupted,
            // A nightly run has a finding for a faulty model.
            Verdict::Violated | Verdict::Nondeterministic => Self::Violated,
        }
    }
}

impl From<NightlyVerdict> for Verdict {
    fn from(verdict: NightlyVerdict) -> Self {
        match verdict {
            NightlyVerdict::Clean => Self::Clean,
            NightlyVerdict::Incomplete => Self::Undecided,
            NightlyVerdict::Interrupted => Self::Interrupted,
            NightlyVerdict::Violated => Self::Violated,
        }
    }
}

impl fmt::Display for NightlyVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Clean => CLEAN,
            Self::Incomplete => "incomplete",
            Self::Interrupted => "interrupted",
            Self::Violated => VIOLATED,
        })
    }
}
