//! The check of a trace with a file for each node.

use super::HwWithinIsr;
use crate::distributed::files::{Files, IF_COMPLETE, Tally};
use crate::{Evidence, Fact, NodeSet};
use std::collections::BTreeMap;

/// Each member of a leader's ISR has had the last record below that leader's HW. The files cannot show when, so this
/// never counts as a test.
pub(crate) fn check(files: &Files, tally: &mut Tally) {
    let overview = &files.overview;
    // Without `epoch-order`, the copies of an entry may be records of different epochs.
    let mut copies = BTreeMap::<_, NodeSet>::new();
    for record in &files.records {
        let nodes = copies.entry((record.offset, record.entry.content())).or_default();
        *nodes = nodes.iter().chain(files.possible_copies(record).iter()).collect();
    }
    let mut previous = None;
    for &(record, action) in &files.isr_claims {
        let claim = Some((record, action.node, action.epoch));
        let is_new_isr = std::mem::replace(&mut previous, claim) == claim;
        let record = &files.records[record];
        let is_isr_known = overview.has_isr_lines || action.epoch == overview.cluster.epoch;
        // A deposed leader may have its HW from a successor, which has another ISR. But then it changes no ISR.
        let is_own_hw = is_new_isr
            || overview.is_surely_leader(action)
            || overview.last_term(action.node) <= Some(action.epoch)
                && !record.is_committed_after(action.epoch);
        let members = action.members.without(files.removed_by_others).without(files.down_at_end);
        let lacking = members.without(copies[&(record.offset, record.entry.content())]);
        let member = lacking.iter().find(|it| files.snapshot_ends.get(it) < Some(&record.offset));
        if let Some(member) = member
            && is_isr_known
            && is_own_hw
        {
            let sentence = "{entry} is committed at offset {@offset}, but the file of {member}, a member of the ISR {isr}, never has it";
            let evidence = Evidence::new("isr-member-behind-hw", sentence)
                .with("entry", Fact::Entry(Some(record.entry)))
                .with("offset", Fact::Offset(record.offset))
                .with("member", Fact::Node(member))
                .with("isr", Fact::Nodes(action.members));
            return tally.fail(HwWithinIsr::ID, [action.place; 2], evidence, Some(IF_COMPLETE));
        }
    }
}
