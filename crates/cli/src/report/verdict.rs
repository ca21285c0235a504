//! Verdicts of searches and nightly runs: one word in text, in JSON and for the exit code.

use highwater_base::verdict::{CLEAN, NONDETERMINISTIC, UNDECIDED, VIOLATED};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The verdict of a search, from the least to the most severe. Merged shards get the most severe of their verdicts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SearchVerdict {
    /// No violation.
    Clean,
    /// No violation, but nothing was checked, or a checker reached its limit in some sequence.
    Undecided,
    /// No violation before the interruption.
    Interrupted,
    /// A violation was found.
    Violated,
    /// Two runs of one sequence differed.
    Nondeterministic,
}

impl fmt::Display for SearchVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Clean => CLEAN,
            Self::Undecided => UNDECIDED,
            Self::Interrupted => "interrupted",
            Self::Violated => VIOLATED,
            Self::Nondeterministic => NONDETERMINISTIC,
        })
    }
}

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
