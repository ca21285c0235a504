//! Accounts for the committed records of a partition: in two replicas, lost, or not checked.

use crate::align::Outcome;
use crate::finding::{Finding, Kind};
use crate::replica::Replica;
use highwater_base::account::Account;

/// Counts the records below `committed`, after these replicas were compared. Where records are missing, each offset
/// counts as one.
pub(super) fn count(replicas: &[Replica<'_>], committed: i64, outcome: &Outcome) -> Account {
    let number = |records: i64| usize::try_from(records).unwrap_or_default();
    let has = |is_it: &dyn Fn(&Finding) -> bool| outcome.findings.iter().any(is_it);
    let is_lost_at =
        |offset| has(&|it| it.kind == Kind::CommittedKept && it.offset == Some(offset));
    let mut account = Account::default();

    let end = replicas.iter().map(|replica| replica.report.end).max().unwrap_or_default();
    let tail = number(committed.saturating_sub(end));
    if is_lost_at(end) {
        account.lost += tail;
    } else {
        account.skip("they are in none of these folders", tail);
    }
    let hole =
        replicas.iter().filter_map(|replica| replica.hole).find(|hole| is_lost_at(hole.from));
    account.lost += hole.map_or(0, |hole| number(hole.to.saturating_sub(hole.from)));

    let held =
        number(replicas.iter().map(|replica| replica.committed_records).max().unwrap_or_default());
    let replaced = number(outcome.replaced).min(held);
    account.lost += replaced;
    account.seen = number(outcome.agreed_records).min(held - replaced);
    let is_damaged = replicas.iter().any(|it| it.report.found.contains_key(&Kind::Checksum));
    let why = if is_damaged || has(&|it| it.kind.is_violation() || it.kind == Kind::Compacted) {
        "replicas differ or are damaged"
    } else {
        "only one replica here has them"
    };
    account.skip(why, held - replaced - account.seen);
    account
}
