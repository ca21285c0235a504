//! The check of a trace with a file for each node.

use super::{LinearizableReadBelowHw, Read};
use crate::distributed::Values;
use crate::distributed::files::{Files, IF_COMPLETE, ReadLine, Tally, UNLESS_OTHERS_KNEW};
use crate::{Evidence, Fact, Offset, ReadLevel};
use std::collections::BTreeMap;

const UNLESS_BLANK: &str = "That is a violation if a client wrote the last record; log `write` lines, or give other \
    records a `key` of their own";

/// Checks each read against the HW in the file of its node.
pub(crate) fn check(files: &Files, tally: &mut Tally) {
    let overview = &files.overview;
    if files.reads.is_empty() || overview.cluster.lacks_hw {
        return;
    }
    let (values, shown_after) = committed_values(files);
    for line in files.reads.iter().filter(|it| it.level == ReadLevel::Linearizable) {
        let &ReadLine { read, place, own_hw, leads_in, .. } = line;
        let Read { node, key, value, end } = read;
        let (last, at_end) = values.last(key, end).unzip();
        // Unless the files have all records from there to `end`, the value may be that of a missing one.
        let has_all =
            shown_after.get(&end).is_some_and(|&it| it == Offset::ZERO || Some(it) < last);
        let is_as_told = read.returns(at_end) || !has_all || !line.has_value;
        let offset_from = |from| values.offsets(key, value?, from).next();
        let needed = if is_as_told { Some(end) } else { offset_from(end) };
        let is_below = |hw| needed.is_some_and(|end| !Read { end, ..read }.is_above(hw));
        let is_unwritten =
            |offset| files.committed(offset).is_some_and(|it| it.0.entry.write().is_none());
        let doubt = if own_hw.is_some_and(is_below) {
            tally.pass(LinearizableReadBelowHw::ID);
            continue;
        } else if own_hw.is_none()
            && (is_below(files.high_watermark) || is_below(overview.initial_log_end(node)))
        {
            continue;
        } else if needed.is_some() && overview.tells_commits {
            Some(UNLESS_OTHERS_KNEW)
        } else if let Some(needed) = needed
            && is_below(files.high_watermark)
        {
            (!is_first_to_know(files, line, needed)).then_some(UNLESS_OTHERS_KNEW)
        } else if needed.is_none()
            && files.attempts.is_empty()
            && last.is_some_and(is_unwritten)
            && offset_from(Offset::ZERO).is_some()
        {
            Some(UNLESS_BLANK)
        } else {
            let is_sure = if leads_in.is_some() {
                !overview.with_hw.is_empty()
            } else {
                own_hw.is_some() && overview.hiding(Offset(1)).is_empty()
            };
            (!is_sure).then_some(IF_COMPLETE)
        };
        let evidence = match needed {
            None => Evidence::new(
                "read-not-committed",
                "a read at {node} returned {value}, which no file shows to be committed as the last value up to {offset}, or later",
            ),
            Some(_) => Evidence::new(
                "read-above-hw",
                if line.has_value {
                    "a read at {node} returned {value} from its log up to {offset}, above HW {hw}"
                } else {
                    "a read at {node} is of its log up to {offset}, above HW {hw}"
                },
            ),
        };
        let evidence = evidence
            .with("node", Fact::Node(node))
            .with("value", Fact::Value(value))
            .with("offset", Fact::Offset(needed.unwrap_or(end)))
            .with("hw", Fact::Offset(own_hw.unwrap_or(files.high_watermark)));
        tally.fail(LinearizableReadBelowHw::ID, [place; 2], evidence, doubt);
    }
}

/// The committed values. Also, for each offset, the one after which the files show all commits up to it.
fn committed_values(files: &Files) -> (Values, BTreeMap<Offset, Offset>) {
    let mut values = Values::default();
    let mut shown_after = BTreeMap::from([(Offset::ZERO, Offset::ZERO)]);
    for (&offset, claims) in &files.claims {
        let first = &files.records[claims[0].record];
        values.insert(offset, first.entry);
        // Where nodes have committed different records, a reader may have either.
        if claims.iter().all(|it| first.is(files.records[it.record].entry)) {
            let previous = Offset(offset.0 - 1);
            shown_after.insert(offset, shown_after.get(&previous).copied().unwrap_or(previous));
        }
    }
    (values, shown_after)
}

/// Whether no node can have known of the commit at `offset` before the reader: it has written that record as the
/// leader, and no successor has committed it.
fn is_first_to_know(files: &Files, read: &ReadLine, offset: Offset) -> bool {
    let own = read.leads_in.and_then(|epoch| files.written.get(&(epoch, offset))?.first());
    own.map(|&it| &files.records[it]).is_some_and(|it| !it.is_committed_after(it.epoch))
}
