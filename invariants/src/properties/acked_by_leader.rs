//! `acked-by-leader`: a durability that acks=1 does not guarantee.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::{Ledger, LogChange};
use crate::vocabulary::{Event, Evidence, Fact, NodeId, View, entry_at};

/// An accepted `LEADER` entry stays in every later live leader's log.
///
/// Replication does not guarantee this, because the leader answers before any other replica has the entry. So it is
/// checked only if selected, to show how such a write is lost, with or without a fault.
#[derive(Debug)]
pub struct AckedByLeader;

/// Number of accepted writes already verified in the live leader's log.
#[derive(Clone, Debug, Default)]
pub struct Verified {
    on_leader: usize,
    leader: Option<NodeId>,
}

impl crate::Canonical for Verified {
    /// Empty, because this is only a cache of entries that were verified and have not changed.
    fn encode(&self, _sink: &mut impl crate::Sink) {}
}

impl Invariant for AckedByLeader {
    type Ghost = Verified;
    const NAME: &'static str = InvariantId::AckedByLeader.name();
    const STATEMENT: &'static str = InvariantId::AckedByLeader.statement();

    #[inline]
    fn check<V: View>(
        ghost: &mut Verified,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let accepted = ledger.accepted_by_leader();
        if !event.is_state_check() || accepted.is_empty() {
            return Ok(());
        }
        let Some(leader) = view.live_leader() else {
            ghost.leader = None;
            return Ok(());
        };
        *tested += 1;
        let kept = ghost.leader == Some(leader)
            && !matches!(ledger.replica(leader).log_change(), LogChange::Rewritten { .. });
        let from = if kept { ghost.on_leader } else { 0 };
        for &(offset, entry) in &accepted[from..] {
            let found = entry_at(view.log(leader), offset);
            if found != Some(entry) {
                return Err(Evidence::new(
                    "accepted-not-on-leader",
                    "{entry} was accepted by the leader alone at offset {@offset}, but the live leader {leader} has {found} there",
                )
                .with("entry", Fact::Entry(Some(entry)))
                .with("offset", Fact::Offset(offset))
                .with("found", Fact::Entry(found))
                .with("leader", Fact::Node(leader))
                .into());
            }
        }
        ghost.on_leader = accepted.len();
        ghost.leader = Some(leader);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry};
    use crate::vocabulary::{AckLevel, Entry, Offset, WriteId};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];
    const OTHER: Entry = entry(2, 0, 9);

    fn answer(run: &mut Run, ack: AckLevel, accepted: bool) {
        let write = WriteId(2);
        let offset = Offset(3);
        let entry = LOG[2];
        run.tell(Event::WriteAnswered { write, ack, accepted, offset, entry });
    }

    /// The first node is the leader and has accepted the third entry, which the second node lacks.
    fn accepted() -> Run {
        let mut run = Run::new(InvariantId::AckedByLeader, Partition::with_log(&LOG, 2));
        answer(&mut run, AckLevel::Leader, true);
        run.partition.set_log(1, &LOG[..2]);
        run.check();
        run
    }

    #[test]
    fn a_new_leader_without_the_write_is_a_violation() {
        let mut run = accepted();
        run.assert_holds();
        run.partition.elect(2);
        run.check();
        run.assert_holds();
        run.partition.elect(1);
        run.check();
        run.assert_violated(
            "accepted-not-on-leader",
            "k0=v2 of epoch 1 was accepted by the leader alone at offset 3, but the live leader node-2 has nothing there",
        );
    }

    #[test]
    fn a_replaced_write_is_a_violation() {
        let mut run = accepted();
        run.partition.set_log(0, &[LOG[0], LOG[1], OTHER]);
        run.check();
        run.assert_violated(
            "accepted-not-on-leader",
            "k0=v2 of epoch 1 was accepted by the leader alone at offset 3, but the live leader node-1 has k0=v9 of epoch 2 there",
        );
    }

    #[test]
    fn a_stopped_leader_is_checked_after_its_return() {
        let mut run = accepted();
        run.partition.crash(0, true);
        run.check();
        run.assert_holds();
        run.partition.restart(0);
        run.check();
        run.assert_violated(
            "accepted-not-on-leader",
            "k0=v2 of epoch 1 was accepted by the leader alone at offset 3, but the live leader node-1 has nothing there",
        );
    }

    #[test]
    fn without_an_accepted_leader_write_nothing_is_tested() {
        let mut run = Run::new(InvariantId::AckedByLeader, Partition::with_log(&LOG, 3));
        answer(&mut run, AckLevel::Leader, false);
        answer(&mut run, AckLevel::AllIsr, true);
        run.check();
        run.assert_untested();
    }
}
