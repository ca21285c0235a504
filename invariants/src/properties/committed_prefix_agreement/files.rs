//! The check of a trace with a file for each node.

use super::CommittedPrefixAgreement;
use crate::distributed::files::{Files, IF_LEADING, Place, Record, Verdicts};
use crate::{Evidence, Fact, LeaderEpoch, Offset};

/// All nodes commit the same record at an offset, and later leaders have it and keep it.
pub(crate) fn check(files: &Files, verdicts: &mut Verdicts) {
    let mut fail = |places, evidence: Evidence, committed: &Record, doubt| {
        let evidence = evidence
            .with("offset", Fact::Offset(committed.offset))
            .with("committed", Fact::Entry(Some(committed.entry)));
        verdicts.fail(CommittedPrefixAgreement::ID, places, evidence, doubt);
    };
    let found = |record: &Record| Fact::Entry(Some(record.entry));
    let mut agreeing = 0;
    for claims in files.claims.values() {
        let first = &files.records[claims[0].record];
        for claim in claims {
            let record = &files.records[claim.record];
            if first.is(record.entry) {
                agreeing += 1;
                continue;
            }
            let sentence = "offset {@offset} is committed as {found}, and as {committed}";
            let evidence = Evidence::new("committed-again", sentence).with("found", found(record));
            fail([claim.place, claims[0].place], evidence, first, None);
        }
    }
    for record in &files.records {
        if let Some((committed, other)) = committed_before(files, record.offset, record.epoch)
            && !committed.is(record.entry)
        {
            let sentence = "{found} is written at offset {@offset}, where {committed} is committed";
            let evidence = Evidence::new("leader-replaced-committed-entry", sentence);
            fail([record.place, other], evidence.with("found", found(record)), committed, None);
        }
    }
    let divergences = divergences(files);
    for &(epoch, last, place) in &files.elections {
        let lacking = last.map_or([Some(Offset(1)), None], |last| {
            [lack_shown_by(files, &files.records[files.appends[last].0]), divergences[last]]
        });
        let mut lacking = lacking.into_iter().flatten();
        if let Some((committed, other)) = lacking.find_map(|it| committed_before(files, it, epoch))
        {
            let sentence = "the leader of epoch {epoch} lacks {committed}, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence);
            fail([place, other], evidence.with("epoch", Fact::LeaderEpoch(epoch)), committed, None);
        }
    }
    for &(record, act) in files.cuts.values() {
        let record = &files.records[record];
        if let Some(other) = files.commit_of(record) {
            let sentence = "{node}, the leader of epoch {epoch}, cuts {committed} from its log, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence)
                .with("node", Fact::Node(act.node))
                .with("epoch", Fact::LeaderEpoch(act.epoch));
            let doubt = (act.epoch < files.overview.last_epoch).then_some(IF_LEADING);
            fail([act.place, other], evidence, record, doubt);
        }
    }
    verdicts.tested[CommittedPrefixAgreement::ID.index()] += agreeing;
}

/// The record at `offset`, and the line of its commit, if the leader of `epoch` must have it. A later leader may commit
/// the record of an early epoch, so the epoch of the record alone proves nothing.
fn committed_before(files: &Files, offset: Offset, epoch: LeaderEpoch) -> Option<(&Record, Place)> {
    let overview = &files.overview;
    let commit @ (record, _) = files.committed(offset).filter(|(it, _)| it.epoch < epoch)?;
    let mut claims = files.claims[&offset].iter().filter_map(|it| it.by);
    // A deposed leader may have the HW from that later one.
    let is_by_earlier_leader = claims.clone().all(|(_, known)| known <= epoch)
        && claims.any(|(node, known)| {
            let was_reelected = overview.leaders.range(epoch..).any(|(_, it)| *it == node);
            known < epoch && overview.leaders.get(&known) == Some(&node) && !was_reelected
        });
    let is_by_sure_leader =
        record.commits.iter().any(|&act| act.epoch < epoch && overview.is_sure(act));
    (epoch == overview.last_epoch || is_by_earlier_leader || is_by_sure_leader).then_some(commit)
}

/// An offset at which a log with this last record lacks the commit, if there is one. It needs no earlier record, so it
/// also serves a file that begins in the middle of a log.
fn lack_shown_by(files: &Files, last: &Record) -> Option<Offset> {
    let (&offset, _) = files.claims.range(..=last.offset).next_back()?;
    let (committed, _) = files.committed(offset)?;
    if offset == last.offset && committed.is(last.entry) {
        return offset.0.checked_add(1).map(Offset);
    }
    let is_later = committed.entry.leader_epoch() > last.entry.leader_epoch();
    (offset == last.offset || is_later).then_some(offset)
}

/// For the log after each append, the first offset at which another record is committed.
fn divergences(files: &Files) -> Vec<Option<Offset>> {
    let mut all: Vec<Option<Offset>> = Vec::with_capacity(files.appends.len());
    for &(record, previous) in &files.appends {
        let Record { offset, entry, .. } = files.records[record];
        let differs = files.committed(offset).is_some_and(|(it, _)| !it.is(entry));
        all.push(previous.and_then(|it| all[it]).or(differs.then_some(offset)));
    }
    all
}
