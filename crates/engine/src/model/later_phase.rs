//! What an engine asks of quiescence and recovery, besides their checks.

use crate::model::{Recoveries, Words};
use highwater_types::{Findings, PropertyId};
use std::fmt;

/// The limit that ends a run by its [`Aftermath`].
pub const ENDED: &str = "the rest of its recovery is left out, because of the violation";

/// Number of steps that a slow model takes after a violation. They often show a graver one, such as a lost write.
const BRIEF_STEPS: u32 = 1000;

/// How far the later phases of a run go on after a violation.
///
/// A broken protocol seldom recovers, so its recovery is the longest, and may fail in further ways. A caller that needs
/// only the violation chooses less of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Aftermath {
    /// To their end.
    #[default]
    Whole,
    /// Until this property is violated.
    Until(PropertyId),
    /// For some further steps, if the model is slow. Other models go on to the end.
    BrieflyAfter(PropertyId),
    /// The same after any violation.
    BrieflyAfterAny,
}

/// Hears of a later phase while it runs, because its next step may never end.
pub(crate) trait Listener {
    fn hear_violations(&mut self, findings: &Findings);
    fn hear_remedy(&mut self, counter: &str, remedy: String);
}

/// A later phase in progress. A model whose phases are short can ignore it.
#[derive(Default)]
pub struct LaterPhase<'p> {
    aftermath: Aftermath,
    steps_after_violation: u32,
    pub(crate) listener: Option<&'p mut dyn Listener>,
    pub(crate) known: Option<&'p mut Recoveries>,
}

impl LaterPhase<'_> {
    /// A phase that goes on this far after a violation.
    pub fn new(aftermath: Aftermath) -> Self {
        Self { aftermath, ..Self::default() }
    }

    /// Counts a step after which `findings` has a violation.
    ///
    /// # Errors
    /// [`ENDED`], if the phase must end here.
    #[cold]
    pub fn step(&mut self, findings: &Findings, is_slow: bool) -> Result<(), &'static str> {
        if let Some(listener) = &mut self.listener {
            listener.hear_violations(findings);
        }
        let is_violated = |property| findings.violations.iter().any(|it| it.property == property);
        match self.aftermath {
            Aftermath::Until(property) if is_violated(property) => return Err(ENDED),
            Aftermath::BrieflyAfter(property) if is_violated(property) => {}
            Aftermath::BrieflyAfterAny => {}
            _ => return Ok(()),
        }
        self.steps_after_violation = self.steps_after_violation.saturating_add(1);
        if is_slow && self.steps_after_violation > BRIEF_STEPS { Err(ENDED) } else { Ok(()) }
    }

    /// Notes a moment of a recovery. Returns whether the rest is known to be clean; its checks are then added to
    /// `findings`. `identify` writes all that decides the future of this moment.
    #[inline]
    pub fn try_skip_rest(
        &mut self,
        findings: &mut Findings,
        identify: &dyn Fn(&mut Words),
    ) -> bool {
        let Some(known) = &mut self.known else { return false };
        findings.violations.is_empty() && known.pass(findings, identify)
    }

    /// Tells a search how to avoid runs like this one, in which a check was skipped. `counter` counts them.
    pub fn note_remedy(&mut self, counter: &str, remedy: String) {
        if let Some(listener) = &mut self.listener {
            listener.hear_remedy(counter, remedy);
        }
    }
}

impl fmt::Debug for LaterPhase<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LaterPhase").field("aftermath", &self.aftermath).finish_non_exhaustive()
    }
}
