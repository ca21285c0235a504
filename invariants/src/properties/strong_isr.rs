//! `strong-isr`: `StrongIsr` of `KafkaReplication.tla` (hachikuji/kafka-specification).

use super::weak_isr::believers_agree;
use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, View};

/// Up to its own high watermark, every node that believes that it leads has the same log as each member of the actual
/// ISR.
#[derive(Debug)]
pub struct StrongIsr;

impl Invariant for StrongIsr {
    type Ghost = ();
    const NAME: &'static str = InvariantId::StrongIsr.name();
    const STATEMENT: &'static str = InvariantId::StrongIsr.statement();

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
            |_| view.isr(),
            || {
                Evidence::new(
                    "true-isr-member-lacks-committed-entry",
                    "{leader} believes that it leads and that HW is {hw}, but {member}, a member of the true ISR, lacks some of {leader}'s entries up to that HW",
                )
            },
        )
    }
}
