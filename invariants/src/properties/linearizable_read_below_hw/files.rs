//! The check of a trace with a file for each node.

use super::{LinearizableReadBelowHw, Read};
use crate::distributed::files::{Files, IF_COMPLETE, ReadLine, Verdicts};
use crate::{Evidence, Fact, Offset};
use std::collections::{BTreeMap, BTreeSet};

const UNLESS_OTHERS_KNEW: &str = "That is a violation unless another node had committed it by then; let the node log \
    `hw` before it answers";

/// Checks the reads in several files, each against the HW in the file of its node.
pub(crate) fn check(files: &Files, verdicts: &mut Verdicts) {
    if files.reads.is_empty() || files.overview.cluster.lacks_hw {
        return;
    }
    let (mut values, mut offsets) = (BTreeMap::new(), BTreeSet::new());
    for (record, _) in files.claims.keys().filter_map(|&offset| files.committed(offset)) {
        let (key, value) = (record.entry.key(), record.entry.value());
        values.insert((key, record.offset), value);
        offsets.insert((key, value, record.offset));
    }
    // Where nodes have committed different records, a reader may have either.
    let is_agreed = |offset: Offset| {
        let claims = files.claims.get(&offset);
        claims.is_some_and(|all| {
            all.iter().all(|it| files.commit_of(&files.records[it.record]).is_some())
        })
    };
    let shown = (1..=u32::MAX).map(Offset).take_while(|&it| is_agreed(it)).count();
    for line @ &ReadLine { read, place, own_hw, leads_in } in &files.reads {
        let Read { node, key, value, end } = read;
        let at_end = values.range((key, Offset::ZERO)..=(key, end)).next_back().map(|it| *it.1);
        let later =
            |value| offsets.range((key, value, end)..=(key, value, Offset(u32::MAX))).next();
        // Unless the files have all records up to `end`, the value may be that of a missing one.
        let has_all = files.overview.is_whole || (1..=shown).contains(&end.entries());
        let is_as_told = read.returns(at_end) || !has_all;
        let needed = if is_as_told { Some(end) } else { value.and_then(later).map(|it| it.2) };
        let may_know_more = own_hw.is_none() || !files.overview.is_complete();
        let doubt = match needed.filter(|&end| !Read { end, ..read }.is_above(files.high_watermark))
        {
            None => (may_know_more && leads_in.is_none()).then_some(IF_COMPLETE),
            Some(needed) if own_hw.is_some_and(|hw| !Read { end: needed, ..read }.is_above(hw)) => {
                verdicts.pass(LinearizableReadBelowHw::ID);
                continue;
            }
            Some(_) if own_hw.is_none() => continue,
            Some(needed) => (!is_first_to_know(files, line, needed)).then_some(UNLESS_OTHERS_KNEW),
        };
        let evidence = match needed {
            None => Evidence::new(
                "read-not-committed",
                "a read at {node} returned {value}, which no file shows to be committed as the last value up to {offset}, or later",
            ),
            Some(_) => Evidence::new(
                "read-above-hw",
                "a read at {node} returned {value} from its log up to {offset}, above HW {hw}",
            ),
        };
        let evidence = evidence
            .with("node", Fact::Node(node))
            .with("value", Fact::Value(value))
            .with("offset", Fact::Offset(needed.unwrap_or(end)))
            .with("hw", Fact::Offset(own_hw.unwrap_or(files.high_watermark)));
        verdicts.fail(LinearizableReadBelowHw::ID, [place; 2], evidence, doubt);
    }
}

/// Whether no node can have known of the commit at `offset` before the reader: it has written that record as the
/// leader, and no successor has committed it.
fn is_first_to_know(files: &Files, read: &ReadLine, offset: Offset) -> bool {
    let own = read.leads_in.and_then(|epoch| files.written.get(&(epoch, offset))?.first());
    own.map(|&it| &files.records[it]).is_some_and(|it| !it.is_committed_after(it.epoch))
}
