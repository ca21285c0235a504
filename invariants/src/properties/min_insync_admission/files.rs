//! The check of a trace with a file for each node.

use super::words::{ABOVE_HW, appended_below_minimum, refused_but_committed, weakly_committed};
use super::{MinInsyncAdmission, Shortfall, is_committed, shortfall};
use crate::distributed::files::{
    Answer, Files, IF_COMPLETE, IF_LEADING, LeaderAction, Record, Tally, UNLESS_OTHERS_KNEW,
};
use crate::vocabulary::commit::Commit;
use crate::{Evidence, Fact, NodeSet, Offset};

const IF_ISR_IS_LOGGED: &str = "That is a violation if the leader logs each change of its ISR";

/// The ISR is the one in the file of the leader.
pub(crate) fn check(files: &Files, tally: &mut Tally) {
    let if_logged = files.has_foreign_isr.then_some(IF_ISR_IS_LOGGED);
    for &(record, action) in &files.admissions {
        let Record { offset, entry, .. } = files.records[record];
        let Some(demand) = files.overview.small_isr(action) else { continue };
        let evidence = appended_below_minimum(action.node, offset, entry, demand);
        tally.fail(MinInsyncAdmission::ID, [action.place; 2], evidence, if_logged);
    }
    for answer in &files.answers {
        check_own_hw(files, answer, tally);
        check_commit(files, answer, if_logged, tally);
        check_copies(files, answer, tally);
        check_members(files, answer, tally);
        check_any_hw(files, answer, tally);
    }
    for (&write, attempts) in &files.attempts {
        // A client and a node may both log one request.
        let may_be_final = attempts.open <= 0 || !attempts.is_retried && !attempts.is_accepted;
        let mut records = files.records_of(write);
        if let Some(place) = attempts.refusal
            && may_be_final
            && let Some((record, other)) = records.find_map(|it| Some((it, files.commit_of(it)?)))
        {
            let evidence = refused_but_committed(record.offset, record.entry);
            let is_sure = attempts.open <= 0 && files.overview.is_complete();
            let doubt = (!is_sure).then_some("That is a violation unless the write was sent again");
            tally.fail(MinInsyncAdmission::ID, [place, other], evidence, doubt);
        }
    }
}

/// A leader acknowledges a record that it has written only after its own commit, unless it passes on the answer of
/// another leader.
fn check_own_hw(files: &Files, answer: &Answer, tally: &mut Tally) {
    let overview = &files.overview;
    let records = files.records_of(answer.write);
    let Some((action, hw)) = answer.leader else { return };
    if overview.cluster.lacks_hw {
        return;
    }
    // The commit of a record may lie before a rotation, if its append does.
    let mut shown = records.clone().filter(|record| {
        record.copies.contains(action.node) || record.offset > overview.initial_log_end(action.node)
    });
    let Some(own) = shown.find(|it| it.epoch == action.epoch && !is_committed(it.offset, hw))
    else {
        return;
    };
    let is_committed_by_others = records.clone().any(|record| {
        record.commits.iter().any(|commit| commit.epoch != action.epoch)
            || files.commit_of(record).is_some()
                && (record.epoch != action.epoch || !overview.with_hw.contains(action.node))
    });
    if !is_committed_by_others {
        // A successor that has learned of the commit as a follower was elected after the answer.
        let successor = overview.leaders.iter().find(|(epoch, _)| **epoch > action.epoch);
        // A missing file may have an election in between.
        let successor =
            successor.filter(|(epoch, _)| epoch.0 - 1 == action.epoch.0 || overview.is_complete());
        let mut claims = files.claims.get(&own.offset).into_iter().flatten();
        let is_sure = overview.is_last_leader(action)
            || successor
                .is_some_and(|(_, &it)| claims.any(|claim| claim.by == Some((it, action.epoch))));
        let evidence = above_hw(own, hw);
        let doubt = (!is_sure)
            .then_some(IF_LEADING)
            .or(overview.tells_commits.then_some(UNLESS_OTHERS_KNEW));
        tally.fail(MinInsyncAdmission::ID, [answer.place; 2], evidence, doubt);
    }
}

/// Whoever has logged an answer, some HW reaches its record.
fn check_any_hw(files: &Files, answer: &Answer, tally: &mut Tally) {
    let overview = &files.overview;
    let hw = files.high_watermark;
    if let Some(record) = files.records_of(answer.write).min_by_key(|it| it.offset)
        && !is_committed(record.offset, hw)
        && !record.copies.and(overview.with_hw).is_empty()
        && overview.is_complete()
        && !overview.tells_commits
    {
        tally.fail(
            MinInsyncAdmission::ID,
            [answer.place; 2],
            above_hw(record, hw),
            Some(IF_COMPLETE),
        );
    }
}

fn above_hw(record: &Record, hw: Offset) -> Evidence {
    Evidence::new("accepted-above-hw", ABOVE_HW)
        .with("entry", Fact::Entry(Some(record.entry)))
        .with("offset", Fact::Offset(record.offset))
        .with("hw", Fact::Offset(hw))
}

/// An acknowledged record was committed with a large enough ISR, or the ISR has grown before the answer.
fn check_commit(
    files: &Files,
    answer: &Answer,
    if_logged: Option<&'static str>,
    tally: &mut Tally,
) {
    let overview = &files.overview;
    let Some(record) = files.records_of(answer.write).find(|it| !it.commits.is_empty()) else {
        return;
    };
    let is_sound = |action: LeaderAction| {
        overview.small_isr(action).is_none() || action.isr_restored_at.is_some()
    };
    let mut commits = record.commits.iter().copied();
    let own = answer.leader.and_then(|(leader, _)| {
        commits.clone().find(|it| it.epoch == leader.epoch && it.place < answer.place)
    });
    let (weak, is_sure) = if let Some(own) = own {
        // In the leader's file, the order is known.
        let is_excused = own.isr_restored_at.is_some_and(|it| it < answer.place)
            || commits.any(|it| it.epoch < own.epoch && is_sound(it));
        ((!is_excused).then_some(own), overview.is_surely_leader(own))
    } else {
        let last = commits.clone().max_by_key(|it| it.epoch).filter(|_| !commits.any(is_sound));
        (last, last.is_some_and(|it| overview.is_last_leader(it)))
    };
    if let Some((action, demand)) = weak.and_then(|it| Some((it, overview.small_isr(it)?))) {
        let commit =
            Commit { node: action.node, entry: record.entry, demand, copies: record.copies };
        let may_be_inherited =
            record.epoch < action.epoch && !overview.hiding(record.offset).is_empty();
        let doubt = if_logged
            .or((!is_sure).then_some(IF_LEADING))
            .or(may_be_inherited.then_some(IF_COMPLETE));
        let evidence = weakly_committed(record.offset, commit);
        tally.fail(MinInsyncAdmission::ID, [answer.place, action.place], evidence, doubt);
    } else if if_logged.is_none()
        && record.commits.iter().any(|&it| it.isr.is_some() && overview.small_isr(it).is_none())
    {
        tally.pass(MinInsyncAdmission::ID);
    }
}

/// Enough logs have had an acknowledged record. The files cannot show when.
fn check_copies(files: &Files, answer: &Answer, tally: &mut Tally) {
    let cluster = files.overview.cluster;
    let minimum = if cluster.minimum == 0 { cluster.nodes / 2 + 1 } else { cluster.minimum };
    let most = files.records_of(answer.write).max_by_key(|it| files.possible_copies(it).len());
    if let Some(record) =
        most.filter(|it| shortfall(NodeSet::EMPTY, minimum, files.possible_copies(it)).is_some())
    {
        let sentence =
            "{entry} was acknowledged, but only {copies} of the {min} needed logs had it";
        let evidence = Evidence::new("accepted-without-quorum", sentence)
            .with("entry", Fact::Entry(Some(record.entry)))
            .with("copies", Fact::Count(record.copies.len() as u64))
            .with("min", Fact::Count(minimum as u64));
        tally.fail(MinInsyncAdmission::ID, [answer.place; 2], evidence, Some(IF_COMPLETE));
    }
}

/// Each member of the ISR at the commit has had an acknowledged record, unless it has left before the answer.
fn check_members(files: &Files, answer: &Answer, tally: &mut Tally) {
    let mut lacking = None;
    for record in files.records_of(answer.write) {
        // A sure leader has not waited for the commit of a later one.
        let sure = record
            .commits
            .iter()
            .filter(|&&it| files.overview.is_surely_leader(it))
            .map(|it| it.epoch)
            .min();
        for action in record.commits.iter().filter(|it| sure.is_none_or(|epoch| it.epoch <= epoch))
        {
            let own = answer.leader.filter(|(it, _)| it.epoch == action.epoch);
            let members = own.map_or(action.members, |(it, _)| it.members.and(action.members));
            let Some(Shortfall::MissingAt(member)) =
                shortfall(members, 0, files.possible_copies(record))
            else {
                return;
            };
            lacking = Some((record, member, members, action.place));
        }
    }
    let Some((record, member, members, commit)) = lacking else { return };
    let sentence = "{entry} was acknowledged, but the file of {member}, a member of the ISR {isr}, never has it";
    let evidence = Evidence::new("accepted-without-isr-member", sentence)
        .with("entry", Fact::Entry(Some(record.entry)))
        .with("member", Fact::Node(member))
        .with("isr", Fact::Nodes(members));
    if !files.removed_by_others.contains(member) {
        tally.fail(MinInsyncAdmission::ID, [answer.place, commit], evidence, Some(IF_COMPLETE));
    }
}
