//! The check of a trace with a file for each node.

use super::{HwMonotonicity, goes_back, words};
use crate::distributed::files::{Place, Verdicts};
use crate::{NodeId, Offset};

/// Checks a step. `before` is the HW at its beginning, or after an excused fall.
pub(crate) fn check_step(
    node: NodeId,
    [before, after]: [Offset; 2],
    place: Place,
    doubt: Option<&'static str>,
    verdicts: &mut Verdicts,
) {
    if goes_back(before, after) {
        let evidence = words::replica_went_back(node, [before, after], after);
        verdicts.fail(HwMonotonicity::ID, [place; 2], evidence, doubt);
    } else {
        verdicts.pass(HwMonotonicity::ID);
    }
}
