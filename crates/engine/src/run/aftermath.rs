//! How far the later phases of a run go on after a violation. For the other crates of this workspace.
//!
//! A broken protocol seldom recovers, so its recovery is the longest, and may fail in further ways. Callers that need
//! only the violation choose less of it, for the runs on their thread. A model obeys through [`Aftermath`].

use super::{Failure, Phase, Run, add_failures};
use crate::model::Checked;
use crate::watch;
use highwater_types::{Findings, PropertyId};
use std::cell::{Cell, RefCell};

/// The limit that ends such a run.
pub(crate) const ENDED: &str = "the rest of its recovery is left out, because of the violation";

/// Number of steps that a slow model takes after a violation. They often show a graver one, such as a lost write.
const BRIEF_STEPS: u32 = 1000;

#[derive(Clone, Copy)]
enum Extent {
    Whole,
    Until(PropertyId),
    BrieflyAfter(PropertyId),
    /// Briefly after any violation, and the search with this sequence hears of each at once.
    OfSequence(u64),
}

/// The beginning of a later phase in a sequence.
struct Beginning {
    phase: Phase,
    operations: usize,
    failures: Vec<Failure>,
}

thread_local! {
    static EXTENT: Cell<Extent> = const { Cell::new(Extent::Whole) };
    static BEGINNING: RefCell<Option<Beginning>> = const { RefCell::new(None) };
}

impl Extent {
    fn during<T>(self, work: impl FnOnce() -> T) -> T {
        struct Restore(Extent);
        impl Drop for Restore {
            fn drop(&mut self) {
                EXTENT.set(self.0);
            }
        }
        let _restore = Restore(EXTENT.replace(self));
        work()
    }
}

/// Ends the later phases of the runs in `work` once `property` is violated.
pub fn until<T>(property: PropertyId, work: impl FnOnce() -> T) -> T {
    Extent::Until(property).during(work)
}

/// The same some steps later, and only for a slow model.
pub fn briefly_after<T>(property: PropertyId, work: impl FnOnce() -> T) -> T {
    Extent::BrieflyAfter(property).during(work)
}

/// Runs a sequence of a search.
pub(crate) fn of_sequence<T>(sequence: u64, work: impl FnOnce() -> T) -> T {
    Extent::OfSequence(sequence).during(work)
}

/// The property of the enclosing [`until`].
pub fn awaited() -> Option<PropertyId> {
    if let Extent::Until(property) = EXTENT.get() { Some(property) } else { None }
}

/// Whether a run has ended by `ENDED`.
pub fn has_ended<M: Checked>(run: &Run<'_, M>) -> bool {
    run.halted == Some(ENDED)
}

/// Begins a later phase, or returns the limit that leaves it out.
#[inline]
pub(super) fn begin(phase: Phase, operations: usize, failures: &[Failure]) -> Option<&'static str> {
    match EXTENT.get() {
        Extent::Until(property) if failures.iter().any(|it| it.property() == property) => {
            return Some(ENDED);
        }
        Extent::OfSequence(_) => {
            BEGINNING.set(Some(Beginning { phase, operations, failures: failures.to_vec() }));
        }
        _ => {}
    }
    None
}

/// Follows the steps of one later phase.
#[derive(Debug, Default)]
pub struct Aftermath {
    steps: u32,
}

impl Aftermath {
    /// Counts a step after which `findings` has a violation.
    ///
    /// # Errors
    /// `ENDED`, if the phase must end here.
    #[cold]
    pub fn step(&mut self, findings: &Findings, is_slow: bool) -> Result<(), &'static str> {
        let is_violated = |property| findings.violations.iter().any(|it| it.property == property);
        match EXTENT.get() {
            Extent::Until(property) if is_violated(property) => return Err(ENDED),
            Extent::BrieflyAfter(property) if is_violated(property) => {}
            Extent::OfSequence(sequence) => note(sequence, findings),
            _ => return Ok(()),
        }
        self.steps = self.steps.saturating_add(1);
        if is_slow && self.steps > BRIEF_STEPS { Err(ENDED) } else { Ok(()) }
    }
}

/// Shows the new violations of a later phase to the search.
fn note(sequence: u64, findings: &Findings) {
    BEGINNING.with_borrow_mut(|beginning| {
        if let Some(Beginning { phase, operations, failures }) = beginning
            && findings.violations.len() > failures.len()
        {
            add_failures(failures, findings, *operations, *phase);
            watch::note_violations(sequence, failures);
        }
    });
}
