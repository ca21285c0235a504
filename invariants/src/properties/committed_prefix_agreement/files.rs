//! The check of a trace with a file for each node.

use super::CommittedPrefixAgreement;
use crate::distributed::files::{
    Claim, Election, Files, IF_COMPLETE, IF_LEADING, Place, Record, Tally, UNLESS_CRASHED,
};
use crate::{Evidence, Fact, LeaderEpoch, NodeId, Offset};
use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

const IF_EMPTY: &str = "That is a violation if this is the whole file of that node; to show it, let each node log its \
    `hw` when it starts";

/// All nodes commit the same record at an offset, and later leaders have it and keep it.
pub(crate) fn check(files: &Files, tally: &mut Tally) {
    if let Some(claim) = files.highest
        && files.overview.likely_hiding(files.high_watermark).is_empty()
    {
        let end = files.records.iter().map(|it| it.offset).max().unwrap_or_default();
        check_claim(claim, [files.high_watermark, end], false, tally);
    }
    let mut fail = |places, evidence: Evidence, committed: &Record, doubt| {
        let evidence = evidence
            .with("offset", Fact::Offset(committed.offset))
            .with("committed", Fact::Entry(Some(committed.entry)));
        tally.fail(CommittedPrefixAgreement::ID, places, evidence, doubt);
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
        if let Some((committed, other, doubt)) =
            committed_before(files, record.offset, record.epoch)
            && !committed.is(record.entry)
        {
            let sentence = "{found} is written at offset {@offset}, where {committed} is committed";
            let evidence = Evidence::new("leader-replaced-committed-entry", sentence);
            fail([record.place, other], evidence.with("found", found(record)), committed, doubt);
        }
    }
    for Suspect { epoch, place, offsets, doubt } in suspects(files) {
        let lacking =
            offsets.into_iter().flatten().find_map(|it| committed_before(files, it, epoch));
        if let Some((committed, other, of_commit)) = lacking {
            let sentence = "the leader of epoch {epoch} lacks {committed}, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence)
                .with("epoch", Fact::LeaderEpoch(epoch));
            fail([place, other], evidence, committed, doubt.or(of_commit));
        }
    }
    for &(record, action) in files.cuts.values() {
        let record = &files.records[record];
        if let Some(other) = files.commit_of(record) {
            let sentence = "{node}, the leader of epoch {epoch}, cuts {committed} from its log, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence)
                .with("node", Fact::Node(action.node))
                .with("epoch", Fact::LeaderEpoch(action.epoch));
            let may_have_crashed = files.overview.unseen_crashes(action.place.0, action.node) > 0;
            let doubt = (!files.overview.is_last_leader(action))
                .then_some(IF_LEADING)
                .or(may_have_crashed.then_some(UNLESS_CRASHED));
            fail([action.place, other], evidence, record, doubt);
        }
    }
    tally.tested[CommittedPrefixAgreement::ID.index()] += agreeing;
}

/// An election, and offsets at which its winner lacks a record that is committed, before the election or after it.
struct Suspect {
    epoch: LeaderEpoch,
    place: Place,
    offsets: [Option<Offset>; 3],
    doubt: Option<&'static str>,
}

fn suspects(files: &Files) -> impl Iterator<Item = Suspect> {
    let divergences = divergences(files);
    let own = files.elections.iter().map(move |&Election { epoch, place, last, end, is_guess }| {
        let after_end = files.claims.range((Excluded(end), Unbounded)).next().map(|it| *it.0);
        let offsets = [
            last.and_then(|it| lack_shown_by(files, &files.records[files.appends[it].0])),
            last.and_then(|it| divergences[it]),
            // The guess of an empty log makes sense only beside files that begin with the first record.
            after_end.filter(|&it| !is_guess || it == Offset(1)),
        ];
        Suspect { epoch, place, offsets, doubt: is_guess.then_some(IF_EMPTY) }
    });
    // If another writer logs the election, its moment is unknown. But the winner must have had each record at some time.
    let mut never_had = BTreeMap::new();
    own.chain(files.foreign_elections.iter().map(move |&(node, epoch, place)| {
        let offset = *never_had.entry(node).or_insert_with(|| {
            let has =
                |claim: &Claim| files.possible_copies(&files.records[claim.record]).contains(node);
            let skipped = files.snapshot_ends.get(&node).map_or(Unbounded, Excluded);
            files
                .claims
                .range((skipped, Unbounded))
                .find(|(_, claims)| !claims.iter().any(has))
                .map(|it| *it.0)
        });
        Suspect { epoch, place, offsets: [offset, None, None], doubt: Some(IF_COMPLETE) }
    }))
}

/// Checks the HW of a node against the end of a log that must reach it.
pub(crate) fn check_claim(
    (node, place): (NodeId, Place),
    [claimed, end]: [Offset; 2],
    is_sure: bool,
    tally: &mut Tally,
) {
    if claimed > end {
        let evidence = Evidence::new(
            "committed-beyond-log",
            "the HW of {node} is {claimed}, but the log ends at {end}",
        )
        .with("node", Fact::Node(node))
        .with("claimed", Fact::Offset(claimed))
        .with("end", Fact::Offset(end));
        tally.fail(
            CommittedPrefixAgreement::ID,
            [place; 2],
            evidence,
            (!is_sure).then_some(IF_COMPLETE),
        );
    }
}

/// The record at `offset`, the line of its commit, and any doubt, if the leader of `epoch` must have it. A later leader
/// may commit the record of an early epoch, so the epoch of the record alone proves nothing.
fn committed_before(
    files: &Files,
    offset: Offset,
    epoch: LeaderEpoch,
) -> Option<(&Record, Place, Option<&'static str>)> {
    let overview = &files.overview;
    let (record, place) = files.committed(offset).filter(|(it, _)| it.epoch < epoch)?;
    let mut claims = files.claims[&offset].iter().filter_map(|it| it.by);
    // A deposed leader may have the HW from that later one.
    let is_by_earlier_leader = claims.clone().all(|(_, known)| known <= epoch)
        && claims.any(|(node, known)| {
            let was_reelected = overview.last_term(node) >= Some(epoch);
            known < epoch && overview.leaders.get(&known) == Some(&node) && !was_reelected
        });
    let is_by_sure_leader = record
        .commits
        .iter()
        .any(|&action| action.epoch < epoch && overview.is_surely_leader(action));
    let is_last = epoch == overview.last_epoch && overview.is_complete();
    if is_last || is_by_earlier_leader || is_by_sure_leader {
        return Some((record, place, None));
    }
    let doubt =
        "That is a violation unless a later leader has committed it, whose lines are missing";
    (epoch >= overview.last_epoch_of_nodes).then_some((record, place, Some(doubt)))
}

/// An offset at which a log with this last record lacks the commit, if there is one. It needs no earlier record, so it
/// also serves a file that begins in the middle of a log.
fn lack_shown_by(files: &Files, last: &Record) -> Option<Offset> {
    let (&offset, _) = files.claims.range(..=last.offset).next_back()?;
    let (committed, _) = files.committed(offset)?;
    let is_later = committed.entry.leader_epoch() > last.entry.leader_epoch();
    (offset == last.offset && !committed.is(last.entry) || is_later).then_some(offset)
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
