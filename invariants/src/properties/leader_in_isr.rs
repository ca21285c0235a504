//! `leader-in-isr`: `LeaderInIsr` of `KafkaReplication.tla` (hachikuji/kafka-specification). The published invariant
//! fails in the initial state, which has no leader; this one allows that state.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, View};

/// If there is a leader, it is in the ISR.
#[derive(Debug)]
pub struct LeaderInIsr;

impl Invariant for LeaderInIsr {
    type Ghost = ();
    const NAME: &'static str = InvariantId::LeaderInIsr.name();
    const STATEMENT: &'static str = InvariantId::LeaderInIsr.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        _ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let Some(leader) = view.leader() else { return Ok(()) };
        *tested += 1;
        if view.isr().contains(leader) {
            return Ok(());
        }
        Err(Evidence::new("leader-outside-isr", "{leader} leads and is not in the ISR {isr}")
            .with("leader", Fact::Node(leader))
            .with("isr", Fact::Nodes(view.isr()))
            .into())
    }
}

#[cfg(test)]
mod tests {
    use crate::InvariantId;
    use crate::testing::{Partition, Run, nodes};

    #[test]
    fn a_leader_outside_the_isr_is_a_violation() {
        let mut run = Run::new(InvariantId::LeaderInIsr, Partition::of(3));
        run.check();
        run.assert_holds();
        assert_eq!(run.tested(), 1);
        run.partition.set_isr(nodes([1, 2]));
        run.check();
        run.assert_violated(
            "leader-outside-isr",
            "node-1 leads and is not in the ISR {node-2, node-3}",
        );
    }

    #[test]
    fn a_partition_may_have_no_leader() {
        let mut run = Run::new(InvariantId::LeaderInIsr, Partition::of(3));
        run.partition.modify(|partition| partition.leader = None);
        run.check();
        run.assert_untested();
    }
}
