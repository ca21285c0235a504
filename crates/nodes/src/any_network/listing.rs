//! Judges the properties that call `operations`. The exploration shows them no messages but that of the step. So its
//! result holds only if they give the same results with all [networks](super::networks) of each state.

use super::ids::{NodeStateId, StateId};
use super::monitors::Monitors;
use super::networks::Networks;
use super::path::{self, Suffix};
use super::search::Search;
use super::space::Steps;
use super::stop::{Meter, Stop};
use super::subject::ErasedModel;
use super::table::Table;
use super::visited::State;
use crate::Step;
use crate::api::cluster::{NetworkRead, take_network_read};
use highwater_base::panics::caught;
use highwater_invariants::{Findings, Selection};

/// The most networks that one exploration tries.
const TRIALS_MAX: u64 = 4_000_000;
/// The most networks of one check. With more, the trials would run out after a few states.
const NETWORKS_MAX: u64 = 200_000;

/// A check whose networks are too many.
#[derive(Clone, Copy)]
pub(super) struct Untried {
    state: StateId,
    suffix: Suffix,
}

/// Requires that no result of a property depends on the messages in an exhausted search.
pub(super) fn try_networks(search: &mut Search<'_>) -> Result<Option<Untried>, Stop> {
    let Search { space, visited, .. } = search;
    let mut trials = Trials { left: TRIALS_MAX };
    let mut exits = Vec::new();
    for number in visited.all.entries.ids().filter(|&it| !visited.all.entries[it].is_covered) {
        let state = visited.get(number);
        let untried = |suffix| Ok(Some(Untried { state: number, suffix }));
        if space.table.sees_every_step {
            space.exits(&state, Steps::Changing, &mut exits)?;
        } else if let Some(nodes) = space.find_members(&state, |table, monitors, nodes| {
            Ok(!trials.compare(table, monitors, &state, &nodes, None)?)
        })? {
            return untried(Suffix::Nodes(nodes));
        }
        for exit in exits.drain(..) {
            let transition = space.table.transitions[exit];
            if space.used_after(state.monitor, &state.used, transition).is_none() {
                continue;
            }
            let table = &mut space.table;
            let step = table.step_of(transition);
            if !trials.compare(table, &mut space.monitors, &state, &state.nodes, Some(&step))? {
                return untried(Suffix::Step(exit));
            }
        }
    }
    Ok(None)
}

struct Trials {
    left: u64,
}

impl Trials {
    /// Checks these nodes, or their step, with each network. Returns false if the networks are too many.
    fn compare(
        &mut self,
        table: &mut Table<'_>,
        monitors: &mut Monitors<'_>,
        state: &State,
        nodes: &[NodeStateId],
        step: Option<&Step>,
    ) -> Result<bool, Stop> {
        let mut networks = Networks::of(table, state, step);
        let mut judge = |wire| {
            table.meter.spend(Meter::REAL_STEP)?;
            monitors.restore(table, state.monitor, nodes);
            monitors.checker.subject.world().shared.wire = wire;
            take_network_read();
            Ok(caught(|| monitors.checker.subject.judge_properties(step)).ok())
        };
        let explored = judge(networks.wire(0))?;
        if !take_network_read().is_listed {
            return Ok(true);
        }
        let mut number = 1;
        while number < networks.count() {
            if networks.count() - number > self.left.min(NETWORKS_MAX) {
                return Ok(false);
            }
            self.left -= 1;
            let result = judge(networks.wire(number))?;
            let NetworkRead { is_printed, is_inspected, .. } = take_network_read();
            if networks.reveal() {
                number = 1;
            } else if result != explored || is_printed || is_inspected {
                return Err(Stop::ReadsNetwork);
            } else {
                number += 1;
            }
        }
        Ok(true)
    }
}

impl Untried {
    /// Why the rung is not proved. It names the properties that call `operations` in a run to this check.
    pub(super) fn in_words(
        self,
        search: &mut Search<'_>,
        code: &dyn ErasedModel,
        selection: Selection,
    ) -> Result<String, Stop> {
        let (start, steps) =
            path::run_to(&mut search.space, &search.visited, self.state, self.suffix)?;
        let mut names = Vec::new();
        for property in code.own_properties().into_iter().filter(|&it| selection.contains(it)) {
            let mut subject = code.subject(Selection::only(property));
            let findings = &mut Findings::default();
            take_network_read();
            // A panic leaves the rung as unproved as it is.
            let _ = caught(|| {
                subject.start(start, findings);
                for step in &steps {
                    subject.apply(step, findings);
                }
                subject.check_state(findings);
            });
            if take_network_read().is_listed {
                names.push(property.name());
            }
        }
        Ok(format!(
            "`operations` shows the messages in flight to {}, and their combinations are too many to try; use fewer \
             nodes, or select the other properties with --invariant",
            names.join(", ")
        ))
    }
}
