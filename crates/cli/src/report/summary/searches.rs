//! The parts of a summary that come from the coverage of searches.

use super::Summary;
use crate::report::Confidence;
use crate::report::coverage::Coverage;
use highwater_base::text::counted;

/// The invariants that nodes get only by a claim. They are named, so that its author sees that the claim has an effect.
const CLAIMED: [&str; 2] = ["leader-writes", "weak-reads"];

impl Summary {
    /// Adds the numbers of tested invariants and claims, and the faults.
    pub(in crate::report) fn add_tested(&mut self, coverage: &Coverage) {
        let tested = coverage.tested();
        let mut words = counted(tested.len() as u64, "invariant");
        let claimed: Vec<_> = CLAIMED.into_iter().filter(|it| tested.contains(it)).collect();
        if !claimed.is_empty() {
            words += &format!(", including {}", claimed.join(", "));
        }
        let claims = coverage.claims();
        let claims = claims.iter().filter(|(_, count)| **count > 0).enumerate();
        let claims: Vec<_> = claims
            .map(|(index, (name, &count))| match index {
                0 => format!("{name} in {}", counted(count, "sequence")),
                _ => format!("{name} in {count}"),
            })
            .collect();
        if !claims.is_empty() {
            words += &format!("; progress: {}", claims.join(", "));
        }
        self.fact("Tested", words);
        self.fact("Under", faults_in_words(&coverage.faults_happened()));
        if !tested.is_empty() {
            self.detail(format!("tested: {}", tested.join(", ")));
        }
    }

    /// Adds the counts that are no gaps.
    pub(in crate::report) fn add_counts(&mut self, coverage: &Coverage) {
        coverage.skipped(true).for_each(|it| self.detail(it.to_string()));
        self.add_lost_writes(coverage);
    }

    /// Explains the accepted writes that no replica had at the end of a sequence.
    fn add_lost_writes(&mut self, coverage: &Coverage) {
        let strong = coverage.lost_writes("ALL_ISR");
        if strong.writes > 0 {
            let writes = counted(strong.writes, "accepted ALL_ISR write");
            self.note(
                "Lost writes",
                format!("{writes} lost every copy, which the protocol allows if all their replicas lose power"),
            );
            let sequences = counted(strong.sequences, "sequence");
            self.detail(format!(
                "service stopped in {} of the {sequences} that lost an ALL_ISR write",
                strong.refusing_sequences
            ));
        }
        if let writes @ 1.. = coverage.lost_writes("LEADER").writes {
            let writes = counted(writes, "accepted LEADER write");
            self.detail(format!("{writes} lost every copy, which that level allows"));
        }
    }

    /// The estimates say little about nodes, whose known bugs hide behind states that have long been seen.
    pub(in crate::report) fn add_confidence(
        &mut self,
        confidence: &Confidence,
        coverage: &Coverage,
    ) {
        let has_nodes = coverage.has_situations();
        for (label, words) in
            ["Confidence", "Coverage"].into_iter().zip(confidence.in_words(has_nodes))
        {
            if has_nodes { self.detail(words) } else { self.note(label, words) }
        }
    }
}

/// Whether this parameter of nodes only says which faults may happen. The line `Under` and the gaps have that.
pub(crate) fn is_fault_parameter(name: &str) -> bool {
    ["faults", "copies"].contains(&name)
}

/// A list in which the faults of messages share their noun.
fn faults_in_words(faults: &[String]) -> String {
    let of_messages: Vec<_> = faults.iter().filter_map(|it| it.strip_suffix(" messages")).collect();
    let messages = match &of_messages[..] {
        [] => None,
        [only] => Some(format!("{only} messages")),
        [first @ .., last] => Some(format!("{} and {last} messages", first.join(", "))),
    };
    let others = faults.iter().filter(|it| !it.ends_with(" messages")).cloned();
    messages.into_iter().chain(others).collect::<Vec<_>>().join(", ")
}
