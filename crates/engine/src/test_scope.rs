//! What a check of a model covers, and what it leaves out.

use crate::result::Gap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A way to check a model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Method {
    /// One run. Its scope has only the invariants that are left out, wholly or in part.
    Replay,
    /// Random runs.
    Search,
    /// All states within bounds.
    Exploration,
    /// The same for any network.
    Proof,
}

/// What a check of a model assumes, and what it leaves out.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct TestScope {
    /// The faults that runs may have, in words.
    pub faults: Vec<String>,
    /// What no run has. The riskiest comes first.
    pub gaps: Vec<Gap>,
    /// The checks that every search skips in some runs, each with the invariant or claim that the other runs test. All
    /// have their names in the coverage.
    pub routinely_skipped: BTreeMap<String, String>,
    /// Whether `explore --any-network` accepts the model.
    pub can_be_proved: bool,
    /// The kinds of tests of the model's claims. A limit must not keep all of one kind from being judged.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kinds_of_tests: Vec<KindOfTests>,
    /// The claims that the options keep a search from testing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub excluded_claims: Vec<String>,
    /// The branches that no run can reach under the model's rules.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unreachable: Vec<String>,
    /// What a search tests, and a proof does not.
    #[serde(skip)]
    pub left_to_search: Vec<String>,
}

/// Tests of a claim that no others can stand in for.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct KindOfTests {
    /// One of them, as in `load`.
    pub name: String,
    /// The JSON path of the number of those that were judged.
    pub judged: String,
    /// The names in `not_judged` of the limits that they can reach.
    pub limits: Vec<String>,
}

/// The groups of counters of nodes that have the number of sequences in which each fault has happened, in which each of
/// an operator's commands was given, and in which it had an effect.
pub const FAULTS_HAPPENED: &str = "faults_happened";
/// See [`FAULTS_HAPPENED`].
pub const COMMANDS_GIVEN: &str = "commands_given";
/// See [`FAULTS_HAPPENED`].
pub const COMMANDS_WITH_EFFECT: &str = "commands_with_effect";
