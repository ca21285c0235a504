//! The lines of a trace at which a violation proves nothing.

use crate::Evidence;
use std::collections::BTreeSet;

/// A line: the index of its file, and its index in that file.
pub type Place = (usize, usize);

/// Lines whose meaning depends on something that their writer has not logged.
#[derive(Clone, Debug, Default)]
pub struct Unsure {
    /// The lines of a step that has no end.
    pub steps: BTreeSet<Place>,
    /// The last answers of a process, which may have stopped before it logged their commit.
    pub answers: BTreeSet<Place>,
    /// The reads without a value, if it is unknown whether they have returned nothing.
    pub reads: BTreeSet<Place>,
}

impl Unsure {
    /// Why this evidence at this line may be no violation.
    pub fn doubt(&self, place: Place, evidence: &Evidence) -> Option<&'static str> {
        let is_early = matches!(evidence.kind(), "accepted-above-hw" | "acked-not-in-history");
        let is_of_value = evidence.kind().starts_with("read-")
            && !matches!(evidence.kind(), "read-above-hw" | "read-at-follower");
        if self.steps.contains(&place) {
            Some("But the file ends within this step")
        } else if is_early && self.answers.contains(&place) {
            Some("That is a violation unless the process stopped before it could log `hw`")
        } else if is_of_value && self.reads.contains(&place) {
            Some("That is a violation if the read returned nothing; to say so, log \"value\": null")
        } else {
            None
        }
    }
}
