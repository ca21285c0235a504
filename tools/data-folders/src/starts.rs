//! Decides whether a log may lack the records below its first segment. Retention deletes old segments only if the
//! topic's policy includes `delete`, and the cleaner keeps the first segment's name even if it removes all its records.

use crate::finding::{Finding, Kind, offsets};
use crate::metadata::Policy;
use crate::replica::Replica;

/// For each log, the offset below which records were deleted on purpose.
pub(super) fn deleted_below(replicas: &[Replica<'_>], policy: Policy) -> Vec<i64> {
    if policy.is_compacted != Some(true) || policy.has_retention == Some(true) {
        return replicas.iter().map(|replica| replica.report.log_start).collect();
    }
    // `DeleteRecords` moves the start of all replicas, but they save it at different times.
    let saved = replicas.iter().map(|replica| replica.saved_start).max();
    vec![saved.unwrap_or_default(); replicas.len()]
}

/// Whether a log starts later than deletions explain.
pub(super) fn is_any_late(replicas: &[Replica<'_>], policy: Policy) -> bool {
    let mut all = replicas.iter().zip(deleted_below(replicas, policy));
    all.any(|(replica, deleted)| replica.report.log_start > deleted)
}

/// Reports a start that all logs lack. Comparing them misses it.
pub(super) fn check(replicas: &[Replica<'_>], policy: Policy) -> Option<Finding> {
    let all = replicas.iter().zip(deleted_below(replicas, policy));
    let starts = all.filter(|(it, _)| it.has_log).map(|(it, from)| (it.report.log_start, from));
    let (start, from) = starts.min().filter(|(start, from)| start > from)?;
    let unless = match policy.has_retention {
        Some(_) => "the topic is only compacted, so it has no retention",
        None => "unless cleanup.policy ever included delete, the topic has no retention",
    };
    let words = format!(
        "no replica here has a segment for {}; {unless}: look for the first segments on other brokers or in backups",
        offsets(from, start)
    );
    Some(Finding::new(Kind::NotHere, words).at(from, []))
}
