//! The parts of a summary that come from the coverage of searches.

use super::{Label, ROOM, Summary};
use crate::report::Confidence;
use crate::report::coverage::Coverage;
use highwater_base::text::counted;
use highwater_engine::test_scope::{Gap, counter_in_words};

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
        self.fact("Under", faults_in_words(&coverage.scope().faults));
        if !tested.is_empty() {
            self.detail(format!("tested: {}", tested.join(", ")));
        }
    }

    /// Adds a list such as `nodes 3, copies 2; a remark`. It omits what `Under` has said, and values that fit no row.
    pub(in crate::report) fn add_parameters(&mut self, words: &str, coverage: &Coverage) {
        let faults = coverage.scope().faults.len();
        let is_news = |parameter: &&str| match parameter.split_once(' ') {
            Some((_, value)) if value.split(' ').any(|it| it.len() >= ROOM) => false,
            // A model may declare a fault that has nothing to hit.
            Some(("faults", list)) => list.split(',').count() > faults,
            Some(("copies", _)) => faults == 0,
            _ => true,
        };
        let (list, remarks) = words.split_at(words.find("; ").unwrap_or(words.len()));
        let list: Vec<_> = list.split(", ").filter(is_news).collect();
        self.fact("With", list.join(", ") + remarks);
    }

    /// Adds all that the searches have left open. The invariants and claims that they have not tested come first.
    pub(in crate::report) fn add_open(&mut self, coverage: &Coverage, untested: &[String]) {
        let in_sequences = |count| Some(format!("in {}", counted(count, "sequence")));
        self.names(Label::NotTested, untested, None);
        for (name, counts) in coverage.invariants.iter() {
            if let Some(count @ 1..) = counts.undecided_sequences {
                self.row(Label::Undecided, in_sequences(count), Gap::new(name), name.into());
            }
        }
        if let Some(count @ 1..) = coverage.halted_sequences {
            let gap = Gap::new("their rest, because a limit of the model ended them early");
            self.row(Label::Undecided, in_sequences(count), gap, counted(count, "sequence"));
        }
        let scope = coverage.scope();
        for (name, &count) in coverage.not_judged().iter().filter(|(_, count)| **count > 0) {
            let what = &*counter_in_words(name);
            if let Some(check) = scope.routinely_skipped.get(name)
                && !coverage.is_often_skipped(check, count)
            {
                self.detail(format!("NOT JUDGED in {}: {what}", counted(count, "sequence")));
                continue;
            }
            let gap = Gap { remedy: coverage.remedies.get(name).cloned(), ..Gap::new(what) };
            let brief = what.split([';', '(']).next().unwrap_or(what);
            let brief = brief.split(", because").next().unwrap_or(brief).trim_end();
            self.row(Label::NotJudged, in_sequences(count), gap, brief.into());
        }
        self.add_scope(scope.gaps, &coverage.not_applicable);
        let unused = coverage.operations.names_where(|it| it.applied == 0 && !it.absent);
        self.many(Label::NeverApplied, &unused, counted(unused.len() as u64, "operation"));
        self.add_unreached(coverage);
        self.add_lost_writes(coverage);
    }

    fn add_unreached(&mut self, coverage: &Coverage) {
        if coverage.has_situations() {
            self.unreached(&coverage.situations().names_where(|&count| count == 0));
            return;
        }
        let missed = coverage.branches.names_where(|&count| count == 0);
        let count =
            format!("{} of {} branches of the protocol", missed.len(), coverage.branches.len());
        self.many(Label::NeverReached, &missed, count);
    }

    /// Explains the accepted writes that no replica had at the end of a sequence.
    fn add_lost_writes(&mut self, coverage: &Coverage) {
        let strong = coverage.lost_writes("ALL_ISR");
        if strong.writes > 0 {
            let writes = counted(strong.writes, "accepted ALL_ISR write");
            self.note(format!(
                "{writes} lost every copy, as in a total power loss. Only serving without them is a violation."
            ));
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
        for line in confidence.text_for(&[], has_nodes).lines() {
            if has_nodes { self.detail(line.into()) } else { self.note(line.into()) }
        }
    }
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
