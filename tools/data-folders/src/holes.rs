//! Finds committed offsets that a log skips. Comparing logs misses them if all logs skip them.

use crate::finding::{Finding, Kind, offsets};
use crate::replica::Replica;

/// Reports the first hole in these logs, which were read to their ends. Only compaction makes holes.
pub(super) fn check(replicas: &[Replica<'_>], is_compacted: Option<bool>) -> Option<Finding> {
    let was_cleaned = replicas.iter().any(|replica| replica.report.cleaned.is_some());
    if is_compacted == Some(true) || was_cleaned {
        return None;
    }
    let holes = replicas.iter().filter_map(|replica| Some((&replica.report.broker, replica.hole?)));
    let (broker, hole) = holes.min_by_key(|(_, hole)| (!hole.is_between_segments, hole.from))?;
    let words = format!("{broker} skips {}, which were committed", offsets(hole.from, hole.to));
    let lacks = |replica: &Replica<'_>| {
        !(replica.report.log_start..replica.report.end).contains(&hole.from)
            || replica.hole.is_some_and(|it| (it.from..it.to).contains(&hole.from))
    };
    // A follower copies the holes of a compacted log, but cleans its own only when it has several segments.
    let is_certain = is_compacted.is_some() || (hole.is_between_segments && replicas.len() > 1);
    let (kind, what_follows) = match (is_certain, replicas.iter().all(lacks)) {
        (false, _) => (
            Kind::Compacted,
            "correct if the topic is compacted, a loss if it is not; its settings are not in these folders",
        ),
        (true, true) => (Kind::CommittedKept, "no replica here has them, and none was compacted"),
        (true, false) => (Kind::CommittedBatches, "no replica was compacted"),
    };
    Some(Finding::new(kind, format!("{words}: {what_follows}")).at(hole.from, []))
}
