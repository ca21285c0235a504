//! Coverage of a search: generated and refused operations, tested premises, and reached branches of the protocol.
//!
//! The public results hold it as JSON. [`Coverage`] writes that JSON, and reads it.

mod count;
mod gaps;
mod named;
mod stored_scope;
mod text;

pub(super) use named::Named;
pub(super) use stored_scope::{NOT_APPLICABLE, StoredScope, TEST_SCOPE};
pub(crate) use text::coverage_text;

use highwater_engine::test_scope::{FAULTS_HAPPENED, TestScope};
use highwater_engine::vocabulary::Claim;
use highwater_types::PropertyId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The field of [`Coverage::remedies`].
pub(super) const REMEDIES: &str = "remedies";

/// The field in which a nightly run has the symptoms of its findings, by signature.
pub(super) const SYMPTOMS: &str = "symptoms";

// The groups of counters that nodes have.
pub(crate) const SITUATIONS: &str = "situations";
const NOT_JUDGED: &str = "not_judged";
const CLAIMED_FAULTS: &str = "claimed_faults";
const CLAIMS: &str = "claims";
const JUDGED: &str = "judged";

/// What a search has tested. All counts can be summed over shards.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Coverage {
    pub operations: Named<OperationCounts>,
    /// The default and the selected ones.
    pub invariants: Named<InvariantCounts>,
    /// The number of sequences that have reached each.
    pub branches: Named<u64>,
    pub halted_sequences: Option<u64>,
    #[serde(flatten)]
    scope: StoredScope,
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

impl InvariantCounts {
    fn is_undecided(&self) -> bool {
        self.undecided_sequences != Some(0)
    }
}

impl Coverage {
    /// Reads what this program has written, or what [`coverage_nonsense`] has accepted.
    pub(crate) fn read(json: &Value) -> Self {
        Self::deserialize(json).expect("coverage is checked when its file is read")
    }

    pub(crate) fn to_json(&self) -> Value {
        json!(self)
    }

    /// The faults that the searches could have, and what they have left out.
    pub(crate) fn scope(&self) -> TestScope {
        self.scope.scope()
    }

    pub(crate) fn with_scope(self, scope: TestScope) -> Self {
        Self { scope: StoredScope::of(scope), ..self }
    }

    /// The faults that some run has had. An earlier release has not counted them, and names the possible ones.
    pub(crate) fn faults_happened(&self) -> Vec<String> {
        let mut faults = self.scope().faults;
        faults.retain(|it| self.counters[FAULTS_HAPPENED][it] != 0);
        faults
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
        Named::among(&self.counters[CLAIMS])
    }

    /// The number of sequences in which each check was waived.
    pub(crate) fn not_judged(&self) -> Named<u64> {
        Named::among(&self.counters[NOT_JUDGED])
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

    /// The faults that a model claims to survive, and that have never happened; and the claims that no run has
    /// tested, although the options allow that.
    pub(crate) fn unmet_claims(&self) -> Vec<String> {
        let faults = Named::<u64>::among(&self.counters[CLAIMED_FAULTS]);
        let faults = faults.names_where(|&count| count == 0);
        let mut unmet: Vec<_> = faults.iter().map(|name| format!("the fault {name}")).collect();
        // Claims are parts of `recovery`, and a violation counts for no claim.
        let recovery = self.invariants.get(PropertyId::Recovery.name());
        if recovery.is_none_or(|it| it.tested == 0 || it.violated_sequences > 0) {
            return unmet;
        }
        let excluded = self.scope().excluded_claims;
        for claim in
            Claim::ALL.into_iter().filter(|claim| excluded.iter().all(|it| it != claim.name()))
        {
            // With too few nodes, no longer search could test a failover.
            let is_possible =
                claim != Claim::Failover || self.counter(Claim::NO_FAILOVER) <= Some(0);
            if self.counter(claim.counter()) == Some(0) && is_possible {
                unmet.push(claim.name().into());
            }
        }
        unmet
    }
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
    let malformed =
        || Coverage::deserialize(coverage).err().map(|why| (String::new(), why.to_string()));
    let groups = [SITUATIONS, NOT_JUDGED, CLAIMED_FAULTS, CLAIMS, JUDGED, FAULTS_HAPPENED];
    let uncounted =
        || groups.into_iter().find_map(|it| no_count_in(coverage.get(it)?, format!(".{it}")));
    counts_of("operations", &["generated", "applied", "refused"])
        .or_else(|| {
            counts_of("invariants", &["tested", "violated_sequences", "undecided_sequences"])
        })
        .or_else(uncounted)
        .or_else(malformed)
}

/// The place of the first value in a group of counters that is no count.
fn no_count_in(group: &Value, path: String) -> Option<(String, String)> {
    let Some(fields) = group.as_object() else { return Some((path, "is not a count".into())) };
    let mut others = fields.iter().filter(|(_, it)| !it.is_u64());
    others.find_map(|(name, it)| no_count_in(it, format!("{path}.{name}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn malformed_coverage_is_refused_with_its_place() {
        let whole = json!({
            "operations": {"write": {"generated": 1, "applied": 1, "refused": 0}},
            "invariants": {"safety": {"tested": 1, "violated_sequences": 0, "undecided_sequences": 0}},
        });
        assert_eq!(coverage_nonsense(&whole), None);
        for (field, value, named) in [
            ("halted_sequences", json!("none"), "expected u64"),
            ("branches", json!({"rare": -1}), "rare: "),
            ("not_judged", json!({"load": "often"}), ".not_judged.load"),
            ("claims", json!([]), ".claims"),
            ("not_applicable", json!({"epochs": 1}), "epochs: "),
            ("test_scope", json!({"gaps": 3}), "expected a sequence"),
            (
                "invariants",
                json!({"safety": {"tested": 1}}),
                ".invariants.safety.violated_sequences",
            ),
        ] {
            let mut damaged = whole.clone();
            damaged[field] = value;
            let (path, reason) = coverage_nonsense(&damaged).expect(field);
            assert!(format!("{path}: {reason}").contains(named), "{path}: {reason}");
        }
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
