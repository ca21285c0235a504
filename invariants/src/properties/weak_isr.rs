//! `weak-isr`: `WeakIsr` of `KafkaReplication.tla` (hachikuji/kafka-specification).

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Belief, Event, Evidence, Fact, NodeSet, Offset, View};

/// Up to its own high watermark, every node that believes that it leads has the same log as each node that it believes
/// to be in the ISR.
#[derive(Debug)]
pub struct WeakIsr;

impl Invariant for WeakIsr {
    type Ghost = ();
    const NAME: &'static str = InvariantId::WeakIsr.name();
    const STATEMENT: &'static str = InvariantId::WeakIsr.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        _ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        believers_agree(
            view,
            tested,
            |belief| belief.isr,
            || {
                Evidence::new(
                    "believed-isr-member-lacks-committed-entry",
                    "{leader} believes that it leads and that HW is {hw}, but {member}, a member of the ISR that it knows, lacks some of {leader}'s entries up to that HW",
                )
            },
        )
    }
}

/// Compares the log of each node that believes that it leads with the logs of all members of `isr`. They must be equal
/// up to the high watermark that this node knows.
pub(super) fn believers_agree<V: View>(
    view: &V,
    tested: &mut u64,
    isr: impl Fn(Belief) -> NodeSet,
    evidence: impl Fn() -> Evidence,
) -> Result<(), Finding> {
    for leader in view.nodes().iter() {
        let Some(belief) = view.belief(leader).filter(|belief| belief.leads) else {
            continue;
        };
        let high_watermark = belief.high_watermark;
        if high_watermark == Offset::ZERO {
            continue;
        }
        for member in isr(belief).iter() {
            *tested += 1;
            if !view.agree_through(leader, member, high_watermark) {
                return Err(evidence()
                    .with("leader", Fact::Node(leader))
                    .with("member", Fact::Node(member))
                    .with("hw", Fact::Offset(high_watermark))
                    .into());
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::InvariantId;
    use crate::testing::{Partition, Run, entry, node, nodes};
    use crate::vocabulary::{Belief, Entry, Event, KeyId, NodeId, Offset};

    const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 0, 1)];

    /// A partition of three nodes. Node 3 has lost its second entry, and node 1 has the given beliefs.
    fn believing(isr: [usize; 2], high_watermark: u32, leads: bool) -> Partition {
        let mut partition = Partition::with_log(&LOG, 0);
        partition.set_log(2, &LOG[..1]);
        let isr = nodes(isr);
        let high_watermark = Offset(high_watermark);
        partition.modify(|partition| {
            partition.beliefs[0] = Some(Belief { leads, isr, high_watermark });
        });
        partition
    }

    #[test]
    fn a_believed_leader_must_agree_with_its_believed_isr() {
        let mut run = Run::new(InvariantId::WeakIsr, believing([0, 2], 2, true));
        run.check();
        run.assert_violated(
            "believed-isr-member-lacks-committed-entry",
            "node-1 believes that it leads and that HW is 2, but node-3, a member of the ISR that it knows, lacks some of node-1's entries up to that HW",
        );
    }

    #[test]
    fn the_strong_invariant_checks_the_true_isr() {
        let mut partition = believing([0, 1], 2, true);
        partition.set_isr(nodes([1, 2]));
        let mut run = Run::new(InvariantId::WeakIsr, partition.clone());
        run.check();
        run.assert_holds();
        assert_eq!(run.tested(), 2);
        let mut run = Run::new(InvariantId::StrongIsr, partition);
        run.check();
        run.assert_violated(
            "true-isr-member-lacks-committed-entry",
            "node-1 believes that it leads and that HW is 2, but node-3, a member of the true ISR, lacks some of node-1's entries up to that HW",
        );
    }

    #[test]
    fn a_differing_entry_counts_as_missing() {
        let mut partition = believing([0, 2], 1, true);
        partition.set_log(2, &[entry(2, 0, 0)]);
        let mut run = Run::new(InvariantId::WeakIsr, partition);
        run.check();
        assert_eq!(run.findings().violations.len(), 1);
    }

    #[test]
    fn without_a_leader_or_commitment_nothing_is_tested() {
        for partition in
            [Partition::with_log(&LOG, 2), believing([0, 2], 2, false), believing([0, 2], 0, true)]
        {
            let mut run = Run::new(InvariantId::WeakIsr, partition);
            run.check();
            run.assert_untested();
        }
        let mut run = Run::new(InvariantId::WeakIsr, believing([0, 2], 1, true));
        run.check();
        run.assert_holds();
        assert_eq!(run.tested(), 2);
    }

    /// A step of a specification is atomic, so invariants need not hold within it.
    #[test]
    fn only_state_checks_are_evaluated() {
        let mut run = Run::new(InvariantId::WeakIsr, believing([0, 2], 2, true));
        let value = LOG[0].value();
        let read = Event::ReadServed {
            level: crate::ReadLevel::Local,
            node: NodeId::new(0),
            key: KeyId(0),
            value: Some(value),
            offset: Offset(1),
        };
        for event in [read, Event::Elected { node: node(0) }] {
            run.tell(event);
            run.assert_untested();
        }
        run.tell(Event::Ticked);
        assert_eq!(run.findings().violations.len(), 1);
    }
}
