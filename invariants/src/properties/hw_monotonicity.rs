//! `hw-monotonicity`: committed entries stay committed.

use crate::InvariantId;
use crate::distributed::files::{Place, Verdicts};
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, MAX_NODE_IDS, NodeId, NodeSet, Offset, View};

/// The partition's high watermark never decreases. A replica's applied high watermark decreases only if the replica
/// crashes and loses data.
///
/// A node or a traced process may keep its HW in memory, so any crash excuses a fall. Under the waiver `follower-hw`,
/// so does a new leader.
#[derive(Debug)]
pub struct HwMonotonicity;

impl Invariant for HwMonotonicity {
    type Ghost = ();
    const NAME: &'static str = InvariantId::HwMonotonicity.name();
    const STATEMENT: &'static str = InvariantId::HwMonotonicity.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let now = view.high_watermark();
        let before = ledger.high_watermark();
        if before > Offset::ZERO {
            *tested += 1;
        }
        if now < before {
            return Err(partition_went_back(before, now).into());
        }
        for node in ledger.changed().iter() {
            let replica = ledger.replica(node);
            let (before, now) = (replica.applied_before(), view.applied_high_watermark(node));
            if now < before {
                let claimed = view.claimed_high_watermark(node);
                return Err(replica_went_back(node, [before, now], claimed).into());
            }
        }
        Ok(())
    }
}

/// The reasons for which nodes and traced processes may lower their HW.
#[derive(Clone, Copy, Debug, Default)]
pub struct Excuses {
    /// The nodes that have crashed, and have shown no HW since their restart.
    crashed: NodeSet,
    /// The nodes whose HW is from an earlier epoch than their own.
    with_old_hw: NodeSet,
    /// For each node, the number of excused falls. The ledger looks only at whether it changes.
    falls: [u8; MAX_NODE_IDS],
}

impl Excuses {
    /// The node may forget its HW, until it has restarted and shown one.
    #[inline]
    pub fn crash(&mut self, node: NodeId) {
        self.crashed.insert(node);
    }

    /// Under the waiver `follower-hw`: the node has learned of a new epoch, whose leader may know a lower HW.
    #[inline]
    pub fn enter_epoch(&mut self, node: NodeId) {
        self.with_old_hw.insert(node);
    }

    /// Notes that a node shows its HW, and returns whether that may move so. `follows` tells whether the node is a
    /// follower that keeps the entries below its old HW.
    #[inline]
    pub fn allow(
        &mut self,
        node: NodeId,
        [before, after]: [Offset; 2],
        is_up: bool,
        follows: impl FnOnce() -> bool,
    ) -> bool {
        let has_crashed = if is_up { self.crashed.remove(node) } else { self.has_crashed(node) };
        let is_first_in_epoch = after != before && self.with_old_hw.remove(node);
        if after >= before {
            return true;
        }
        let is_excused = has_crashed || is_first_in_epoch && follows();
        let falls = &mut self.falls[node.index()];
        *falls = falls.wrapping_add(is_excused.into());
        is_excused
    }

    /// The nodes whose next change of HW may be a fall under `follower-hw`.
    pub const fn with_old_hw(&self) -> NodeSet {
        self.with_old_hw
    }

    #[inline]
    pub(crate) const fn has_crashed(&self, node: NodeId) -> bool {
        self.crashed.contains(node)
    }

    #[inline]
    pub(crate) const fn falls(&self, node: NodeId) -> u8 {
        self.falls[node.index()]
    }
}

/// Checks a step in one of several files. `before` is the HW at its beginning, or after an excused fall.
pub(crate) fn check_step(
    node: NodeId,
    [before, after]: [Offset; 2],
    place: Place,
    doubt: Option<&'static str>,
    verdicts: &mut Verdicts,
) {
    if after >= before {
        verdicts.pass(HwMonotonicity::ID);
    } else {
        let evidence = replica_went_back(node, [before, after], after);
        verdicts.fail(HwMonotonicity::ID, [place; 2], evidence, doubt);
    }
}

#[cold]
fn replica_went_back(node: NodeId, [before, after]: [Offset; 2], claimed: Offset) -> Evidence {
    let sentence = if claimed > after {
        "{node} claims that offset {before} is committed, but has cut its log back to {after}"
    } else {
        "the applied HW of {node} went back from {before} to {after}, without a crash that lost data"
    };
    Evidence::new("applied-hw-decreased", sentence)
        .with("node", Fact::Node(node))
        .with("before", Fact::Offset(before))
        .with("after", Fact::Offset(after))
}

#[cold]
fn partition_went_back(before: Offset, now: Offset) -> Evidence {
    Evidence::new("hw-decreased", "the partition's HW went back from {before} to {after}")
        .with("before", Fact::Offset(before))
        .with("after", Fact::Offset(now))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry, node};
    use crate::vocabulary::Entry;

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 1, 2)];

    fn committed(offset: u32) -> Run {
        let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 0));
        run.commit(offset);
        run
    }

    #[track_caller]
    fn assert_applied_went_back(run: &Run, node: &str, from: u32, to: u32) {
        let words = format!(
            "the applied HW of {node} went back from {from} to {to}, without a crash that lost data"
        );
        run.assert_violated("applied-hw-decreased", &words);
    }

    #[test]
    fn the_partitions_hw_must_not_go_back() {
        let mut run = committed(2);
        run.check();
        run.assert_holds();
        run.partition.set_high_watermark(1);
        run.check();
        run.assert_violated("hw-decreased", "the partition's HW went back from 2 to 1");
    }

    #[test]
    fn a_temporary_increase_of_hw_is_noticed() {
        let mut run = committed(2);
        run.partition.set_high_watermark(1);
        run.check();
        run.assert_violated("hw-decreased", "the partition's HW went back from 2 to 1");
    }

    #[test]
    fn a_replicas_applied_hw_must_not_go_back() {
        let mut run = committed(2);
        run.check();
        run.partition.apply(1, 1);
        run.check();
        assert_applied_went_back(&run, "node-2", 2, 1);
    }

    #[test]
    fn an_early_decrease_of_the_applied_hw_is_found() {
        let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 2));
        run.partition.apply(2, 0);
        run.check();
        assert_applied_went_back(&run, "node-3", 2, 0);
    }

    fn crashed_lossy() -> Run {
        let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG[..1], 0));
        run.partition.fsync(1);
        run.partition.append_everywhere(LOG[1]);
        run.commit(2);
        run.check();
        run.partition.crash(1, true);
        run.tell(Event::Crashed { node: node(1), lost_unfsynced: true });
        run
    }

    #[test]
    fn a_lossy_crash_may_decrease_the_applied_hw() {
        let mut run = crashed_lossy();
        run.check();
        run.assert_holds();
    }

    #[test]
    fn a_lossy_crash_excuses_only_its_own_decrease() {
        let mut run = crashed_lossy();
        run.partition.apply(1, 0);
        run.check();
        assert_applied_went_back(&run, "node-2", 1, 0);
        let mut run = crashed_lossy();
        run.partition.apply(2, 1);
        run.check();
        assert_applied_went_back(&run, "node-3", 2, 1);
    }

    #[test]
    fn before_anything_is_committed_nothing_is_tested() {
        let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 0));
        run.check();
        run.assert_untested();
    }
}
