//! What an invariant is, and what its check returns.

use crate::ledger::Ledger;
use crate::vocabulary::protocol::{ProtocolView, Step};
use crate::vocabulary::{Event, Evidence, View};
use highwater_types::canonical::Canonical;
use highwater_types::property::{Findings, PropertyId, Selection, Violation};
use std::fmt::Debug;

/// A requirement that must hold for a partition at all times. The crate's README says where to list a new one.
///
/// ```
/// use highwater_invariants::checker::Finding;
/// use highwater_invariants::properties::Invariant;
/// use highwater_invariants::{Event, Evidence, Ledger, View};
///
/// struct IsrIsNotEmpty;
///
/// impl Invariant for IsrIsNotEmpty {
///     type Ghost = ();
///     const NAME: &'static str = "isr-is-not-empty";
///     const STATEMENT: &'static str = "a partition with a leader has a member in its ISR";
///     const CHECKS_STATES: bool = true;
///
///     fn check<V: View>((): &mut (), _: &Ledger, _: Event, view: &V, tested: &mut u64) -> Result<(), Finding> {
///         *tested += u64::from(view.leader().is_some());
///         if view.leader().is_some() && view.isr().is_empty() {
///             return Err(Evidence::new("empty-isr", "there is a leader, but the ISR is empty").into());
///         }
///         Ok(())
///     }
/// }
/// ```
pub trait Invariant {
    /// Memory besides the ledger. `()` for most invariants.
    type Ghost: Default + Clone + Debug + Canonical;
    /// The name, as on the command line and in files.
    const NAME: &'static str;
    /// The statement, in a sentence.
    const STATEMENT: &'static str;
    /// Whether it checks the state after each operation, tick and phase. Otherwise it checks all other events, and the
    /// ends of phases. Optional invariants receive both.
    const CHECKS_STATES: bool = false;

    /// Checks `event` and the partition after it. Adds to `tested` whenever the premise of the statement is satisfied,
    /// that is, whenever a violation would be detected.
    fn check<V: View>(
        ghost: &mut Self::Ghost,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let _ = (ghost, ledger, event, view, tested);
        Ok(())
    }

    /// Like [`Invariant::check`], for a step of the model `isr`. No other model reports steps.
    #[doc(hidden)]
    #[expect(clippy::inline_always, reason = "the caller knows the kind of step")]
    #[inline(always)]
    fn check_step<V: ProtocolView>(
        _ghost: &mut Self::Ghost,
        _step: Step,
        _view: &V,
        _tested: &mut u64,
    ) -> Result<(), Finding> {
        Ok(())
    }
}

/// Why an invariant has not passed its check.
#[derive(Clone, Debug, PartialEq)]
pub enum Finding {
    /// The invariant is violated.
    Violated(Evidence),
    /// A limit of the checker was reached, so the result is unknown. No invariant returns this.
    #[doc(hidden)]
    Undecided,
}

impl Finding {
    /// Adds this finding to `findings`, and ends the checks of `property`.
    #[cold]
    pub(crate) fn record(
        self,
        property: PropertyId,
        active: &mut Selection,
        findings: &mut Findings,
    ) {
        *active = active.without(property);
        match self {
            Self::Violated(evidence) => {
                // A violation is a test, even where the invariant counts only its usual premise.
                let tested = &mut findings.tested[property.index()];
                *tested = (*tested).max(1);
                findings.violations.push(Violation { property, evidence });
            }
            Self::Undecided => findings.undecided = findings.undecided.with(property),
        }
    }
}

impl From<Evidence> for Finding {
    fn from(evidence: Evidence) -> Self {
        Self::Violated(evidence)
    }
}
