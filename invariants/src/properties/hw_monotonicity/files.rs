//! The check of a trace with a file for each node.

use super::{HwMonotonicity, goes_back, words};
use crate::distributed::files::{Place, Tally};
use crate::{NodeId, Offset};

/// Checks a step. `before` is the HW at its beginning, or after an excused fall.
pub(crate) fn check_step(
    node: NodeId,
    [before, after]: [Offset; 2],
    place: Place,
    doubt: Option<&'static str>,
    tally: &mut Tally,
) {
    if goes_back(before, after) {
        let evidence = words::replica_went_back(node, [before, after], after);
        tally.fail(HwMonotonicity::ID, [place; 2], evidence, doubt);
    } else {
        tally.pass(HwMonotonicity::ID);
    }
}

/// Checks a `commit` line against the one before it in its file.
pub(crate) fn check_commit([before, after]: [Offset; 2], place: Place, tally: &mut Tally) {
    if goes_back(before, after) {
        tally.fail(HwMonotonicity::ID, [place; 2], words::partition_went_back(before, after), None);
    } else {
        tally.pass(HwMonotonicity::ID);
    }
}

/// Checks the log end after a cut. `committed` is the part of the log that was below the node's HW.
pub(crate) fn check_cut(
    node: NodeId,
    [committed, end]: [Offset; 2],
    place: Place,
    tally: &mut Tally,
) {
    if goes_back(committed, end) {
        let evidence = words::cut_below_hw(node, committed, end);
        let doubt = "That is a violation unless it had left the ISR or crashed, which its file does not show";
        tally.fail(HwMonotonicity::ID, [place; 2], evidence, Some(doubt));
    }
}
