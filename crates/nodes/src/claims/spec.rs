//! The claims of a model, alone and together with what is simulated.

use crate::claims::epochs::EpochAccess;
use crate::claims::stress::Stress;
use crate::claims::{Part, Revision};
use crate::interface::faults::Faults;
use crate::interface::state_machine::StateMachine;
use crate::world::Simulator;
use crate::world::setup::Setup;
use crate::{Fault, Limit};
use highwater_invariants::PropertyId;
use std::sync::Arc;

/// The default of [`Claims::recovery_ticks`].
const RECOVERY_TICKS: u32 = 1024;

/// Number of times that clients try again in recovery. Elections with random timeouts can fail many times in a row.
pub(crate) const RECOVERY_ROUNDS: u64 = 64;

#[derive(Clone, Debug)]
pub(crate) struct Claims {
    // Safety.
    pub is_linearizable: bool,
    /// Whether weak reads return only committed values.
    pub reads_committed: bool,
    pub state_machine: Option<Arc<dyn StateMachine>>,
    /// Whether a leader appends no value while its ISR is below `min.insync`.
    pub refuses_below_minimum: bool,
    pub sends_snapshots: bool,
    /// The further epochs, if they are checked.
    pub fencing: Option<&'static EpochAccess>,
    /// The same, before a file has turned them off.
    pub declares_fencing: Option<&'static EpochAccess>,
    /// Invariants that cannot apply, each with the reason.
    pub excepted: Vec<(PropertyId, &'static str)>,
    /// For each [`Part`], the reason why it is not checked, if there is one.
    pub excepted_parts: [Option<&'static str>; Part::NAMES.len()],

    // Faults.
    /// The faults before any option or file has changed them.
    pub declared_faults: Faults,
    /// Whether the model itself says if its controller fails.
    pub states_controller_fault: bool,

    // Progress.
    /// The number of nodes that may stay down while clients are served.
    pub serves_without: Limit,
    /// Whether replicas get the committed entries without new writes.
    pub catches_up_when_idle: bool,
    pub serves_under_load: bool,
    pub fails_over: bool,
    pub is_responsive: bool,
    pub answers_every_request: bool,
    pub survives_one_way_faults: bool,
    pub survives_slow_followers: bool,
    pub survives_gray_failures: bool,

    // The bounds of progress.
    /// [`Nodes::with_latency`](crate::Nodes::with_latency).
    pub latency: Option<u16>,
    /// The ticks to settle and for an answer, if the model states them.
    pub response_bounds: Option<[u32; 2]>,
    /// [`Nodes::with_longest_timeout`](crate::Nodes::with_longest_timeout).
    pub longest_timeout: Option<u32>,
    /// The minimum number of ticks before recovery fails.
    pub recovery_ticks: u32,
    /// The budget of a recovery with its stress, in steps.
    pub recovery_steps: u32,

    // How this run tests them.
    stress: Stress,
    /// In the first, timers of the usual recovery may be late beside a leader too, and a load beside long timers goes
    /// on for longer. Only a file sets it.
    pub recovery_revision: Revision,
    /// See [`Claims::has_latest_checks`]. Only a file sets it.
    pub checks_revision: Revision,
    /// Whether a load need not outlast idle timers. Only a search sets this, and no file has it.
    pub skips_idle_timers: bool,
    /// Whether only messages of an earlier broker epoch are checked for late effects. They are rare, unlike other stale
    /// ones. Only a search sets this, and no file has it.
    pub skips_common_late_effects: bool,
    /// A bit for each coverage goal that the checks count. Only a search counts, and in all its configurations the
    /// same.
    pub counted_goals: u64,

    /// Whether its users cannot change its code, so that only options are remedies.
    pub is_built_in: bool,
}

impl Default for Claims {
    fn default() -> Self {
        Self {
            is_linearizable: false,
            reads_committed: false,
            state_machine: None,
            refuses_below_minimum: false,
            sends_snapshots: false,
            fencing: None,
            declares_fencing: None,
            excepted: Vec::new(),
            excepted_parts: Default::default(),
            declared_faults: Faults::usual(),
            states_controller_fault: false,
            serves_without: Limit::AtMost(0),
            catches_up_when_idle: false,
            serves_under_load: false,
            fails_over: false,
            is_responsive: false,
            answers_every_request: false,
            survives_one_way_faults: false,
            survives_slow_followers: false,
            survives_gray_failures: false,
            latency: None,
            response_bounds: None,
            longest_timeout: None,
            recovery_ticks: RECOVERY_TICKS,
            recovery_steps: 4_000_000,
            stress: Stress::None,
            recovery_revision: Revision::default(),
            checks_revision: Revision::default(),
            skips_idle_timers: false,
            skips_common_late_effects: false,
            counted_goals: 0,
            is_built_in: false,
        }
    }
}

impl Claims {
    /// The test of progress at the end of this run.
    #[inline]
    pub(crate) const fn stress(&self) -> Stress {
        self.stress
    }

    /// Sets [`Claims::stress`], and what the nodes may know of it.
    pub(crate) fn set_stress(&mut self, stress: Stress, setup: &mut Setup) {
        self.stress = stress;
        setup.ends_under_load = stress == Stress::Load || stress.plan().is_some();
    }

    /// The longest timeout by the model's declarations alone.
    #[inline]
    pub(crate) fn stated_timeout(&self) -> u64 {
        let round = u64::from(self.recovery_ticks).div_ceil(RECOVERY_ROUNDS).max(1);
        round.max(self.longest_timeout.unwrap_or(0).into())
    }

    /// Whether the controller fails, although the model has not said so.
    pub(crate) fn fails_controller_by_default(&self) -> bool {
        !self.states_controller_fault && self.declared_faults.has(Fault::Controller)
    }

    /// Whether a search tests the claim of [`Nodes::serving_under_load`](crate::Nodes::serving_under_load).
    pub(crate) const fn tests_load(&self) -> bool {
        self.serves_under_load && self.checks(Part::Loads)
    }

    /// Whether the model claims this part of the gray failures.
    pub(crate) const fn survives(&self, part: Part) -> bool {
        self.survives_gray_failures && self.exception_of(part).is_none()
    }

    /// The excepted part that includes this part of the gray failures, if there is one.
    pub(crate) const fn exception_of(&self, part: Part) -> Option<Part> {
        match part {
            _ if !self.checks(part) => Some(part),
            Part::DeafLeaders => self.exception_of(Part::BrokenLinks),
            _ => None,
        }
    }

    #[inline]
    pub(crate) const fn checks(&self, part: Part) -> bool {
        self.excepted_parts[part as usize].is_none()
    }

    /// False for a finding from before agreement at rest, the quorum of followers, late effects, the controller's
    /// highest broker epochs, and jitter beside a gray leader.
    #[inline]
    pub(crate) fn has_latest_checks(&self) -> bool {
        self.checks_revision != Revision::First
    }

    #[inline]
    pub(crate) fn excepts(&self, invariant: PropertyId) -> bool {
        self.excepted.iter().any(|(excepted, _)| excepted.index() == invariant.index())
    }
}

/// What is simulated, with what is claimed of it. It dereferences to the [`Setup`].
#[derive(Clone, Copy)]
pub(crate) struct Spec<'m> {
    pub simulator: Simulator<'m>,
    pub claims: &'m Claims,
}

impl Spec<'_> {
    /// Whether a liveness test can have a slow follower. Its baseline run cuts that follower off.
    pub(crate) fn has_slow_followers(self) -> bool {
        self.claims.survives_slow_followers && self.faults.has(Fault::Cut)
    }

    pub(crate) fn must_catch_up(self) -> bool {
        self.log.is_some() && self.claims.checks(Part::CatchUp)
    }

    /// Whether requests get answers even from too few replicas. Only a controller can tell them that they are too few.
    pub(crate) fn answers_below_minimum(self) -> bool {
        self.claims.answers_every_request && self.controller.is_some()
    }
}

impl std::ops::Deref for Spec<'_> {
    type Target = Setup;

    #[inline]
    fn deref(&self) -> &Setup {
        self.simulator.setup
    }
}
