//! Finds lost entries. An entry that is in no log may be loading, or wait in a sender's buffer. So, as in a search, it
//! counts as lost only if recovery does not bring it back. The network may first lose all messages in flight.

use super::ids::{MonitorId, NodeStateId, StateId};
use super::isolated::with_watchdog;
use super::monitors::Monitors;
use super::sets::PerHost;
use super::space::Space;
use super::stop::{Meter, Stop};
use super::table::Table;
use super::visited::State;
use crate::Step;
use crate::checks::{Checks, Missing};
use crate::claims::Spec;
use crate::progress::{self, Executor};
use crate::world::{Effects, World};
use foldhash::HashSet;
use highwater_base::panics::caught;
use highwater_engine::model::Outcome;
use highwater_invariants::Findings;

/// A lost acknowledged write says more than another lost entry, so the search for one goes on for so many states.
const EXTRA_STATES: u64 = 100_000;

#[derive(Default)]
pub(super) struct Losses {
    /// The monitors and nodes from which recovery has run.
    tried: HashSet<(MonitorId, PerHost<NodeStateId>)>,
    /// The gravest loss so far.
    pub found: Option<Loss>,
}

#[derive(Clone, Copy)]
pub(super) struct Loss {
    pub state: StateId,
    pub nodes: PerHost<NodeStateId>,
    missing: Missing,
    /// The number of states at which the search ends.
    deadline: u64,
}

impl Losses {
    /// Checks a state. Returns whether the search is over.
    #[inline]
    pub(super) fn check(
        &mut self,
        space: &mut Space<'_>,
        number: StateId,
        state: &State,
    ) -> Result<bool, Stop> {
        let states = space.table.meter.states;
        let missing = space.monitors.known.all[state.monitor].missing;
        if let Some(missing) = missing
            && Some(missing) > self.found.map(|it| it.missing)
            && let Some(nodes) = space.find_members(state, |table, monitors, nodes| {
                let start = (state.monitor, nodes);
                if !self.tried.insert(start) {
                    return Ok(false);
                }
                let has_recovered = try_recovery(table, monitors, start)?;
                Ok(!has_recovered)
            })?
        {
            let deadline = if missing == Missing::Committed { states + EXTRA_STATES } else { 0 };
            self.found = Some(Loss { state: number, nodes, missing, deadline });
        }
        Ok(self.found.is_some_and(|it| states >= it.deadline))
    }
}

/// Runs the recovery phase. Returns whether it brings all entries back.
fn try_recovery(
    table: &mut Table<'_>,
    monitors: &mut Monitors<'_>,
    (monitor, nodes): (MonitorId, PerHost<NodeStateId>),
) -> Result<bool, Stop> {
    monitors.restore(table, monitor, &nodes);
    let spec = table.spec();
    let checks = monitors.checker.subject.checks().clone();
    let mut trial = Trial { spec, world: monitors.checker.subject.world(), checks, steps: 0 };
    // The replay reports a panic.
    let _ = caught(|| {
        progress::stop_faults(spec, &mut trial).and_then(|()| progress::recover(spec, &mut trial))
    });
    table.meter.spend(trial.steps * Meter::REAL_STEP)?;
    Ok(trial.checks.missing().is_none())
}

/// A recovery that ends once no entry is missing. Its steps may be beyond the bounds, so other findings do not count.
struct Trial<'t> {
    spec: Spec<'t>,
    world: &'t mut World,
    checks: Checks,
    steps: u64,
}

impl Executor for Trial<'_> {
    fn world(&self) -> &World {
        self.world
    }

    fn world_mut(&mut self) -> &mut World {
        self.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        self.steps += 1;
        let outcome =
            with_watchdog(step, || self.world.apply(self.spec.simulator, step, effects, None));
        if !outcome.is_refused() {
            self.checks.check(self.spec, self.world, step, effects, &mut Findings::default());
        }
        if self.checks.missing().is_some() {
            outcome
        } else {
            Outcome::Halted("no entry is missing")
        }
    }
}
