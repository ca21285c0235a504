//! The invariants that nodes have in common with `isr`: all of the kind `General` in `highwater-invariants`. A new one
//! needs no change here.
//!
//! A property's number belongs to its model. The partition's checker uses the numbers of `isr`, and nodes keep those
//! below [`FREE`]. An invariant with a higher number gets a spare one, so that it takes none from users' properties.

use crate::checks::own::{self, FREE};
use highwater_invariants::distributed::OF_NODES;
use highwater_invariants::{Findings, INVARIANTS, PropertyId, Selection};

/// The statements that differ for nodes, which know of each other only by messages.
const STATEMENTS: [(PropertyId, &str); 7] = [
    (PropertyId::HwMonotonicity, "the HW that a node knows decreases only if the node crashes"),
    (
        PropertyId::CommittedPrefixAgreement,
        "all nodes take the same entries for committed; the latest leader has every committed entry, and so does \
         each member of its ISR, unless it has lost that entry in a crash",
    ),
    (
        PropertyId::StaleEpochRejection,
        "a message of an earlier epoch than its receiver knows changes neither the receiver's log, nor its HW, nor \
         its epoch, nor the ISR, nor who leads; a controller epoch, if declared, never goes back, and names one \
         assignment",
    ),
    (
        PropertyId::MinInsyncAdmission,
        "a write is acknowledged only once it is committed, and the whole ISR of at least min.insync members has had \
         it (without an ISR: a majority); a write that is refused at once is not appended",
    ),
    (PropertyId::LinearizableReadBelowHw, "a read returns only committed values"),
    (
        PropertyId::AckedDurability,
        "an acknowledged write stays in the committed history and in every later leader's log",
    ),
    (RECOVERY, RECOVERY.statement()),
];

pub(super) const RECOVERY: PropertyId = PropertyId::new(
    PropertyId::Recovery.index(),
    PropertyId::Recovery.name(),
    "after faults have stopped, a read and a write succeed, and all replicas catch up and join the ISR, if there is one; \
     if claimed, also under load and while some faults last",
);

pub(super) const COMMON: Common = Common::new(OF_NODES, &INVARIANTS);

/// Translates between the partition's checker and nodes.
#[derive(Clone, Copy)]
pub(super) struct Common {
    selection: Selection,
    known: &'static [PropertyId],
    /// A bit for each number below [`FREE`] that no invariant of nodes has.
    spare: u64,
}

impl Common {
    const fn new(selection: Selection, known: &'static [PropertyId]) -> Self {
        let common = selection.bits();
        let own = Selection::of(&own::ALL).bits();
        let spare = !(common | own) & ((1 << FREE) - 1);
        assert!(common & own == 0, "append a new invariant at the end of the list");
        assert!(
            (common >> FREE).count_ones() <= spare.count_ones(),
            "nodes have no number left for this invariant"
        );
        Self { selection, known, spare }
    }

    /// The invariants whose number differs: in the checker, and in nodes.
    #[inline]
    fn moved(self) -> impl Iterator<Item = (usize, usize)> {
        let bits = |mut bits: u64| {
            std::iter::from_fn(move || {
                let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize)?;
                bits &= bits - 1;
                Some(lowest)
            })
        };
        bits(self.selection.bits() >> FREE << FREE).zip(bits(self.spare))
    }

    fn for_nodes(self, invariant: PropertyId) -> PropertyId {
        let index = invariant.index();
        let number = self.moved().find(|it| it.0 == index).map_or(index, |it| it.1);
        let statement = STATEMENTS.iter().find(|it| it.0.index() == index);
        PropertyId::new(
            number,
            invariant.name(),
            statement.map_or(invariant.statement(), |it| it.1),
        )
    }

    /// The invariants, as nodes number and state them.
    pub(super) fn all(self) -> impl Iterator<Item = PropertyId> {
        self.selection.among(self.known).map(move |it| self.for_nodes(it))
    }

    /// The checker's part of a selection of nodes.
    pub(crate) fn for_checker(self, of_nodes: Selection) -> Selection {
        let kept = of_nodes.and(self.selection).bits() & ((1 << FREE) - 1);
        let moved = self.moved().filter(|it| of_nodes.contains_index(it.1));
        Selection::from_bits(moved.fold(kept, |bits, it| bits | 1 << it.0))
    }

    /// Runs the partition's checker, and translates its findings.
    #[inline]
    pub(super) fn check<T>(
        self,
        findings: &mut Findings,
        check: impl FnOnce(&mut Findings) -> T,
    ) -> T {
        let swap =
            |it: &mut Findings| self.moved().for_each(|(one, other)| it.tested.swap(one, other));
        let before = findings.violations.len();
        swap(findings);
        let result = check(findings);
        swap(findings);
        for violation in &mut findings.violations[before..] {
            violation.property = self.for_nodes(violation.property);
        }
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_invariants::{Evidence, Violation};

    #[test]
    fn a_new_invariant_takes_no_number_from_users() {
        const NEW: PropertyId = PropertyId::new(40, "new", "it holds");
        const KNOWN: &[PropertyId] = &[PropertyId::HwMonotonicity, NEW];
        let common = Common::new(Selection::of(KNOWN), KNOWN);
        let new = common.all().last().unwrap();
        assert_eq!(new, PropertyId::new(1, "new", "it holds"));
        assert_eq!(common.for_checker(Selection::only(new)), Selection::only(NEW));
        let others = Selection::of(&own::ALL).with(PropertyId::new(40, "users", ""));
        assert!(common.for_checker(others).is_empty());

        let mut findings = Findings::default();
        findings.tested[1] = 2;
        findings.tested[40] = 7;
        common.check(&mut findings, |findings| {
            findings.tested[NEW.index()] += 1;
            findings
                .violations
                .push(Violation { property: NEW, evidence: Evidence::new("broken", "") });
        });
        assert_eq!((findings.tested[1], findings.tested[40]), (3, 7));
        assert_eq!(findings.violations[0].property, new);
    }
}
