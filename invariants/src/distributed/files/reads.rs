//! Gathers what the files show of a `LOCAL` or `LEADER` read, for `weak-reads`.

use crate::distributed::files::replica::Replica;
use crate::distributed::files::{Files, IF_COMPLETE, Overview, ReadLine, Tally};
use crate::distributed::weak_reads::{Flaw, OF_TRACES, check_line};
use crate::distributed::{Read, Values};
use crate::{Offset, ReadLevel};
use std::collections::BTreeMap;

const IF_ELECTIONS: &str = "That is a violation if the files show each election";

/// Checks a read in the file of its node, against the log at that line.
pub(super) fn check_own(line: ReadLine, replica: &Replica, overview: &Overview, tally: &mut Tally) {
    let ReadLine { read, level, place, .. } = line;
    let Some(log) = &replica.values else { return };
    let last = log.last(read.key, read.end);
    let is_shown = line.has_value && last.map_or(Offset::ZERO, |it| it.0) >= replica.unlogged_end;
    let read = if is_shown { read } else { Read { value: last.map(|it| it.1), ..read } };
    match check_line(read, level, overview.may_lead(read.node, replica.epoch, place), log) {
        Some(evidence) => {
            let is_unsure = evidence.kind() == Flaw::AtFollower.kind()
                && !overview.shows_elections_of(read.node);
            tally.fail(OF_TRACES, [place; 2], evidence, is_unsure.then_some(IF_ELECTIONS));
        }
        None if is_shown => tally.pass(OF_TRACES),
        None => {}
    }
}

/// Checks the reads that others have logged. Their moment is unknown, so any record that the node has had will do.
pub(super) fn check_foreign(files: &Files, tally: &mut Tally) {
    let overview = &files.overview;
    let mut logs = BTreeMap::new();
    for &ReadLine { read, level, place, has_value, .. } in &files.reads {
        if level == ReadLevel::Linearizable
            || overview.likely_hiding(Offset(1)).contains(read.node)
            || files.snapshot_ends.contains_key(&read.node)
        {
            continue;
        }
        let log = logs.entry(read.node).or_insert_with(|| {
            let mut log = Values::default();
            let records = files.records.iter().filter(|it| it.copies.contains(read.node));
            records.for_each(|it| log.insert(it.offset, it.entry));
            log
        });
        let leads = overview.may_lead(read.node, overview.cluster.epoch, place);
        match check_line(Read { end: Offset::ZERO, ..read }, level, leads, log) {
            Some(evidence) => tally.fail(OF_TRACES, [place; 2], evidence, Some(IF_COMPLETE)),
            None if has_value => tally.pass(OF_TRACES),
            None => {}
        }
    }
}
