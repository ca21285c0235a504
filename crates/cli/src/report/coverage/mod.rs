//! Coverage of a search: generated and refused operations, tested premises, and reached branches of the protocol.
//!
//! The public results hold it as JSON. [`Coverage`] writes that JSON, and reads it.

mod count;
mod named;
mod text;

pub(crate) use count::Limitations;
pub(super) use count::not_applicable_json;
pub(super) use named::Named;
pub(crate) use text::coverage_text;

use crate::report::summary::scope_from_reasons;
use highwater_engine::test_scope::TestScope;
use highwater_engine::vocabulary::Claim;
use highwater_types::PropertyId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

/// The field of [`Coverage::not_applicable`], which the results of explorations have too.
pub(super) const NOT_APPLICABLE: &str = "not_applicable";

/// The field of [`Coverage::scope`], which they have too.
pub(super) const TEST_SCOPE: &str = "test_scope";

/// The field of [`Coverage::remedies`].
pub(super) const REMEDIES: &str = "remedies";

/// The field in which a nightly run has the symptoms of its findings, by signature.
pub(super) const SYMPTOMS: &str = "symptoms";

// The groups of counters that nodes have.
pub(crate) const SITUATIONS: &str = "situations";
const NOT_JUDGED: &str = "not_judged";
const CLAIMED_FAULTS: &str = "claimed_faults";
const CLAIMS: &str = "claims";

/// What a search has tested. All counts can be summed over shards.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Coverage {
    pub operations: Named<OperationCounts>,
    /// The default and the selected ones.
    pub invariants: Named<InvariantCounts>,
    /// The number of sequences that have reached each.
    pub branches: Named<u64>,
    #[serde(deserialize_with = "if_well_formed")]
    pub halted_sequences: Option<u64>,
    /// The invariants that cannot apply and whatever else is left open, each with its reason.
    #[serde(skip_serializing_if = "Named::is_empty")]
    pub not_applicable: Named<String>,
    /// Only models of nodes have it.
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "if_well_formed")]
    test_scope: Option<TestScope>,
    /// What to do about some of the checks that were [waived](Self::not_judged).
    #[serde(skip_serializing_if = "Named::is_empty")]
    pub remedies: Named<String>,
    /// The model's own counters, at the paths that it names.
    #[serde(flatten)]
    counters: Value,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OperationCounts {
    pub generated: u64,
    pub applied: u64,
    pub refused: u64,
    pub answers: Named<u64>,
    pub refusals: Named<u64>,
    /// Whether the model lacks this kind of operations.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct InvariantCounts {
    /// The number of times that its premise held.
    pub tested: u64,
    pub violated_sequences: u64,
    /// `None` if the JSON lacks it, which is no evidence that all were decided.
    pub undecided_sequences: Option<u64>,
}

/// The accepted writes of one level that no replica had at the end of a sequence.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct LostWrites {
    pub writes: u64,
    pub sequences: u64,
    /// Those of the sequences in which service stopped.
    pub refusing_sequences: u64,
}

/// The counters of a group by their paths. A name with a dot, such as `below min.insync`, is a nested object.
fn counters_in(group: &Value) -> Vec<(String, u64)> {
    let mut counters = Vec::new();
    for (name, value) in group.as_object().into_iter().flatten() {
        if let Some(count) = value.as_u64() {
            counters.push((name.clone(), count));
        }
        for (rest, count) in counters_in(value) {
            counters.push((format!("{name}.{rest}"), count));
        }
    }
    counters
}

fn if_well_formed<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    Value::deserialize(deserializer).map(|value| T::deserialize(value).ok())
}

impl InvariantCounts {
    fn is_undecided(&self) -> bool {
        self.undecided_sequences != Some(0)
    }
}

impl Coverage {
    /// A missing count is 0.
    pub(crate) fn read(json: &Value) -> Self {
        Self::deserialize(json).unwrap_or_default()
    }

    pub(crate) fn to_json(&self) -> Value {
        json!(self)
    }

    /// The faults that the searches have tried, and what they have left out.
    pub(crate) fn scope(&self) -> TestScope {
        self.test_scope.clone().unwrap_or_else(|| scope_from_reasons(&self.not_applicable))
    }

    pub(crate) fn with_scope(self, scope: TestScope) -> Self {
        Self { test_scope: Some(scope), ..self }
    }

    /// Whether so many sequences without this invariant or claim are too many to omit from a summary.
    pub(crate) fn is_often_skipped(&self, check: &str, skipped: u64) -> bool {
        match self.invariants.get(check) {
            // Users expect an invariant in every run, so a third is many.
            Some(invariant) => skipped > invariant.tested / 2,
            None => skipped > self.claims().get(check).copied().unwrap_or(0),
        }
    }

    /// The number of sequences that have reached each situation of nodes.
    pub(crate) fn situations(&self) -> Named<u64> {
        counters_in(&self.counters[SITUATIONS]).into_iter().collect()
    }

    pub(crate) fn has_situations(&self) -> bool {
        self.counters[SITUATIONS].is_object()
    }

    /// The number of sequences that have tested each claim of progress.
    pub(crate) fn claims(&self) -> Named<u64> {
        Named::read(&self.counters[CLAIMS])
    }

    /// The number of sequences in which each check was waived.
    pub(crate) fn not_judged(&self) -> Named<u64> {
        Named::read(&self.counters[NOT_JUDGED])
    }

    /// Adds the remedy for each check that was waived. `remedy_of` takes the JSON path of its counter.
    pub(crate) fn with_remedies(mut self, remedy_of: impl Fn(&str) -> Option<String>) -> Self {
        let waived = self.not_judged();
        let names = waived.names_where(|&count| count > 0).into_iter();
        self.remedies =
            names.filter_map(|it| Some((it, remedy_of(&format!("{NOT_JUDGED}.{it}"))?))).collect();
        self
    }

    pub(crate) fn lost_writes(&self, level: &str) -> LostWrites {
        LostWrites::deserialize(&self.counters["gone"][level]).unwrap_or_default()
    }

    fn counter(&self, path: &str) -> Option<u64> {
        path.split('.').fold(&self.counters, |group, name| &group[name]).as_u64()
    }

    /// Whether some operation was applied, and not refused.
    pub(crate) fn has_applied(&self) -> bool {
        self.operations.iter().any(|(_, counts)| counts.applied > 0)
    }

    /// The invariants whose premise has occurred, and on which no checker gave up.
    pub(crate) fn tested(&self) -> Vec<&str> {
        self.invariants.names_where(|it| it.tested > 0 && !it.is_undecided())
    }

    /// The invariants that the checker gave up on in some sequence.
    pub(crate) fn undecided(&self) -> Vec<&str> {
        self.invariants.names_where(InvariantCounts::is_undecided)
    }

    /// The invariants whose premise never occurred, or whose checker reached its limit.
    pub(crate) fn not_covered(&self) -> Vec<String> {
        let names = self.invariants.names_where(|it| it.tested == 0 || it.is_undecided());
        names.into_iter().map(str::to_owned).collect()
    }

    /// The requested invariants whose premise never occurred, although no checker gave up on them. `asked_for` lists
    /// their names; an empty list means all.
    pub(crate) fn untested_of(&self, asked_for: &Value) -> Vec<String> {
        let names = self.invariants.names_where(|it| it.tested == 0 && !it.is_undecided());
        let mut open: Vec<_> = names.into_iter().map(str::to_owned).collect();
        if let Some(names) = asked_for.as_array().filter(|names| !names.is_empty()) {
            open.retain(|name| names.iter().any(|other| other == name.as_str()));
        }
        open
    }

    /// The faults that a model claims to survive, and that have never happened; and its wanted claims that no run has
    /// tried.
    pub(crate) fn unmet_claims(&self, is_wanted: impl Fn(Claim) -> bool) -> Vec<String> {
        let faults = Named::<u64>::read(&self.counters[CLAIMED_FAULTS]);
        let faults = faults.names_where(|&count| count == 0);
        let mut unmet: Vec<_> = faults.iter().map(|name| format!("the fault {name}")).collect();
        // Claims are parts of `recovery`, and a violation counts for no claim.
        let recovery = self.invariants.get(PropertyId::Recovery.name());
        if recovery.is_none_or(|it| it.tested == 0 || it.violated_sequences > 0) {
            return unmet;
        }
        for claim in Claim::ALL {
            // With too few nodes, no longer search could test a failover.
            let is_possible =
                claim != Claim::Failover || self.counter(Claim::NO_FAILOVER) <= Some(0);
            if self.counter(claim.counter()) == Some(0) && is_possible && is_wanted(claim) {
                unmet.push(claim.name().into());
            }
        }
        unmet
    }
}

/// Names of invariants whose premise never occurred, or whose checker reached its limit.
pub fn not_covered(coverage: &Value) -> Vec<String> {
    Coverage::read(coverage).not_covered()
}

/// Returns the place and description of a value that no run can produce, if there is one. Fields that decide the
/// verdict are required.
pub(super) fn coverage_nonsense(coverage: &Value) -> Option<(String, String)> {
    let counts_of = |part: &str, fields: &[&str]| {
        let Some(rows) = coverage[part].as_object() else {
            return Some((format!(".{part}"), "is missing, or not an object".to_owned()));
        };
        let missing = rows.iter().find_map(|(name, counts)| {
            let missing = fields.iter().find(|&&field| counts[field].as_u64().is_none())?;
            Some((format!(".{part}.{name}.{missing}"), "is missing, or not a count".to_owned()))
        });
        let is_empty = rows.is_empty().then(|| (format!(".{part}"), "is empty".to_owned()));
        missing.or(is_empty)
    };
    counts_of("operations", &["generated", "applied", "refused"]).or_else(|| {
        counts_of("invariants", &["tested", "violated_sequences", "undecided_sequences"])
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_malformed_count_covers_nothing_and_hides_nothing() {
        let invariants = json!({
            "whole": {"tested": 1, "undecided_sequences": 0},
            "partial": {"tested": 1},
            "malformed": {"tested": "often", "undecided_sequences": 0},
        });
        let json = json!({"operations": 3, "halted_sequences": "none", "invariants": invariants});
        assert_eq!(not_covered(&json), ["partial", "malformed"]);
    }

    #[test]
    fn a_situation_may_have_a_dot_in_its_name() {
        let json = json!({"situations": {"below min": {"insync": 2}, "plain": 0}});
        let situations = Coverage::read(&json).situations();
        assert_eq!(
            situations.iter().collect::<Vec<_>>(),
            [("below min.insync", &2), ("plain", &0)]
        );
    }
}
