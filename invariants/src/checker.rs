//! Checks all invariants as a model runs.

pub use crate::invariant::Finding;
use crate::ledger::Ledger;
use crate::properties::{
    GENERAL, Ghosts, ISR_PROTOCOL, InvariantId, OF_EVENTS, OF_STATES, OPTIONAL, SPECIFIED,
};
use crate::vocabulary::protocol::{ProtocolView, Step};
use crate::vocabulary::{Event, Evidence, NodeSet, Observer, Renaming, View};
use highwater_types::canonical::{Canonical, Sink};
use highwater_types::property::{Findings, Selection};

/// Ghost state of a partition's invariants during a run: the ledger, and the memory of each invariant. Violations are
/// added to [`Findings`].
///
/// A violated invariant is not checked again. The others continue, so that a common violation does not hide a rare one.
#[derive(Debug)]
pub struct Checker {
    ledger: Ledger,
    ghosts: Ghosts,
    active: Selection,
    /// Whether a selected invariant needs the ledger.
    keeps_ledger: bool,
    /// Whether the accepted `LEADER` writes are part of a state's identity.
    encodes_leader_acks: bool,
    /// Whether an optional invariant is checked, which may have its own memory.
    has_optional: bool,
    /// The tick, the revision and the slow followers at the last [`Step::Refreshed`].
    refreshed: (u64, Option<u64>, NodeSet),
}

impl Clone for Checker {
    #[inline]
    fn clone(&self) -> Self {
        Self {
            ledger: self.ledger.clone(),
            ghosts: self.ghosts.clone(),
            active: self.active,
            keeps_ledger: self.keeps_ledger,
            encodes_leader_acks: self.encodes_leader_acks,
            has_optional: self.has_optional,
            refreshed: self.refreshed,
        }
    }

    /// Copies the ledger and the invariants' memory only if at least one of the two checkers uses them.
    #[inline]
    fn clone_from(&mut self, other: &Self) {
        if other.keeps_ledger || self.keeps_ledger {
            self.ledger.clone_from(&other.ledger);
            self.ghosts.clone_from(&other.ghosts);
            self.refreshed = other.refreshed;
        }
        self.active = other.active;
        self.keeps_ledger = other.keeps_ledger;
        self.encodes_leader_acks = other.encodes_leader_acks;
        self.has_optional = other.has_optional;
    }
}

impl Checker {
    /// A checker of `selection`, starting with the partition in `view`.
    ///
    /// The invariants of [`ISR_PROTOCOL`] keep their own record of lag and leases, so they need a new partition.
    pub fn new<V: View>(selection: Selection, view: &V) -> Self {
        Self {
            ledger: Ledger::new(view),
            ghosts: Ghosts::default(),
            active: selection,
            keeps_ledger: !selection.and(GENERAL.or(OPTIONAL).or(ISR_PROTOCOL)).is_empty(),
            encodes_leader_acks: selection.contains(InvariantId::AckedByLeader),
            has_optional: !selection.and(OPTIONAL).is_empty(),
            refreshed: (0, None, NodeSet::EMPTY),
        }
    }

    /// Keeps the ledger even if no selected invariant needs it.
    #[doc(hidden)]
    #[must_use]
    pub fn keeping_ledger(self) -> Self {
        Self { keeps_ledger: true, ..self }
    }

    /// Records a violation that the caller has found, unless its invariant is not selected or is violated already.
    #[doc(hidden)]
    pub fn report(&mut self, invariant: InvariantId, evidence: Evidence, findings: &mut Findings) {
        if self.active.contains(invariant) {
            Finding::Violated(evidence).record(invariant, &mut self.active, findings);
        }
    }

    /// The committed entries and acknowledged writes so far.
    pub fn ledger(&self) -> &Ledger {
        &self.ledger
    }
}

impl Checker {
    /// Checks `event`. `view` shows the partition directly after it.
    #[expect(
        clippy::inline_always,
        reason = "the caller knows the kind of event, so most branches disappear"
    )]
    #[inline(always)]
    pub fn observe<V: View>(&mut self, event: Event, view: &V, findings: &mut Findings) {
        if event.is_state_check() && !self.active.and(SPECIFIED).is_empty() {
            self.check_specified(view, findings);
        }
        // The ledger keeps recording losses even after every invariant was violated.
        if !self.keeps_ledger || event.is_arrival_from_the_leader(view) {
            return;
        }
        if !event.is_state_check() {
            self.ledger.record(event, view);
            if self.has_optional || !self.ghosts.ignore(event) {
                self.check_event(&event, view, findings);
            }
        } else if !event.is_routine() || self.ledger.may_have_changed(view) {
            self.check_state(&event, view, findings);
        }
    }

    /// Checks a step of the model `isr`.
    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    fn observe_step<V: ProtocolView>(&mut self, step: Step, view: &V, findings: &mut Findings) {
        // If a refresh is missing, the partition is held to its results all the same.
        let moment = (view.now_ticks(), view.revision(), view.slow());
        let is_refresh = matches!(step, Step::Refreshed);
        if (is_refresh || step.follows_refresh() && self.refreshed != moment)
            && view.live_leader().is_some()
        {
            self.refreshed = moment;
            self.check_refresh(view, findings);
        }
        if !is_refresh {
            self.ghosts.check_step(step, view, &mut self.active, findings);
        }
    }

    #[inline(never)]
    fn check_refresh<V: ProtocolView>(&mut self, view: &V, findings: &mut Findings) {
        self.ghosts.check_step(Step::Refreshed, view, &mut self.active, findings);
    }

    #[inline(never)]
    fn check_event<V: View>(&mut self, event: &Event, view: &V, findings: &mut Findings) {
        let Self { ledger, ghosts, active, .. } = self;
        ghosts.check::<V, OF_EVENTS>(ledger, *event, view, active, findings);
        if self.has_optional {
            self.check_optional(event, view, findings);
        }
    }

    #[inline(never)]
    fn check_optional<V: View>(&mut self, event: &Event, view: &V, findings: &mut Findings) {
        let Self { ledger, ghosts, active, .. } = self;
        ghosts.check::<V, { OPTIONAL.bits() }>(ledger, *event, view, active, findings);
    }

    /// The invariants of specifications check only states, so any such event serves.
    #[inline(never)]
    fn check_specified<V: View>(&mut self, view: &V, findings: &mut Findings) {
        let Self { ledger, ghosts, active, .. } = self;
        let event = Event::OperationEnded;
        ghosts.check::<V, { SPECIFIED.bits() }>(ledger, event, view, active, findings);
    }

    #[inline(never)]
    fn check_state<V: View>(&mut self, event: &Event, view: &V, findings: &mut Findings) {
        let Self { ledger, ghosts, active, .. } = self;
        ledger.record(*event, view);
        ghosts.check::<V, OF_STATES>(ledger, *event, view, active, findings);
        if self.has_optional || !event.is_routine() {
            self.check_event(event, view, findings);
        }
        self.ledger.end_check();
    }
}

/// Observes a model's events with a checker, and collects its findings.
#[derive(Debug)]
pub struct Watch<'w> {
    /// The memory of the invariants.
    pub checker: &'w mut Checker,
    /// The violations so far.
    pub findings: &'w mut Findings,
}

impl Observer for Watch<'_> {
    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    fn observe<V: View>(&mut self, event: Event, view: &V) {
        self.checker.observe(event, view, self.findings);
    }

    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    fn observe_step<V: ProtocolView>(&mut self, step: Step, view: &V) {
        self.checker.observe_step(step, view, self.findings);
    }
}

impl Checker {
    /// The encoding after renaming nodes. Only the ledger's part depends on node names.
    pub fn encode_renamed(&self, renaming: &Renaming, sink: &mut impl Sink) {
        if self.keeps_ledger {
            self.ledger.encode_renamed(renaming, sink);
            self.encode_memory(sink);
        }
    }

    /// Encodes the memory of the invariants, and the parts of the ledger that only some of them use.
    fn encode_memory(&self, sink: &mut impl Sink) {
        if self.encodes_leader_acks {
            self.ledger.encode_accepted_by_leader(sink);
        }
        self.ghosts.encode::<{ GENERAL.bits() }>(sink);
        if self.has_optional {
            self.ghosts.encode::<{ OPTIONAL.bits() }>(sink);
        }
        if !self.active.and(ISR_PROTOCOL).is_empty() {
            self.ghosts.encode::<{ ISR_PROTOCOL.bits() }>(sink);
        }
    }
}

impl Canonical for Checker {
    /// Encodes the ledger and the memory of each invariant. Counts and violations are not part of the state.
    #[inline]
    fn encode(&self, sink: &mut impl Sink) {
        if self.keeps_ledger {
            self.ledger.encode(sink);
            self.encode_memory(sink);
        }
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod identity;
