//! Adapts generated scenarios to a driver: impossible steps are removed or simplified before the run.

use crate::downtime::{Downtime, Outage, change_out_of_service};
use crate::system::lacked_step;
use highwater_engine::model::{Model, Operation, Outcome};
use highwater_engine::run::{Scenario, caught};
use highwater_engine::search::shrink::Shrinking;
use highwater_registry::Registration;
use highwater_registry::any::{AnyModel, AnyOperation};
use highwater_registry::plan::{Ack, Action, ClusterView, Plan, Stage, Unplayable};
use serde_json::json;
use std::collections::BTreeSet;

/// A scenario that the driver can play completely.
#[derive(Clone, Debug)]
pub(super) struct Fitted {
    pub(super) scenario: Scenario<AnyModel>,
    pub(super) plan: Plan,
    pub(super) downtime: Downtime,
}

/// Adapts scenarios to a driver.
#[derive(Clone)]
pub(super) struct Fitter<'g> {
    pub(super) registration: &'g Registration<AnyModel>,
    /// The supported actions; `None` if the driver does not list them.
    pub(super) steps: Option<BTreeSet<String>>,
    /// Steps that the user has excluded.
    pub(super) left_out: &'g [String],
    /// Maximum number of nodes that are down at the same time; `None` for no limit.
    pub(super) down_max: Option<usize>,
    pub(super) downtime: Downtime,
}

impl Fitted {
    /// All actions, in order.
    pub(super) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.plan.stages.iter().flat_map(|stage| &stage.actions)
    }

    /// Whether all in-sync replicas acknowledge a write before the first fault, or there is no fault.
    fn has_something_to_lose(&self) -> bool {
        let is_acknowledged = |stage: &Stage| {
            stage.actions.iter().any(|action| match action {
                Action::Write { write, ack: Ack::All, .. } => {
                    stage.expected.accepted.contains(write)
                }
                _ => false,
            })
        };
        let is_fault = |stage: &Stage| !stage.actions.iter().all(is_of_client);
        let stages = &self.plan.stages;
        stages.iter().take_while(|stage| !is_fault(stage)).any(is_acknowledged)
            || !stages.iter().any(is_fault)
    }

    /// Number of steps with external actions.
    pub(super) fn steps(&self) -> usize {
        self.plan.stages.iter().filter(|stage| !stage.actions.is_empty()).count()
    }

    /// A digest of the actions.
    pub(super) fn digest(&self) -> String {
        let actions: Vec<_> = self.actions().collect();
        json!([self.plan.nodes, self.plan.settings, actions]).to_string()
    }
}

impl Fitter<'_> {
    /// The playable part of a scenario; `None` if it has no faults.
    pub(super) fn fit(&self, scenario: &Scenario<AnyModel>) -> Option<Fitted> {
        let fitted = self.playable(accepted(scenario))?;
        let fitted = self.with_something_to_lose(fitted);
        // A model without nodes has no faults, so all its actions count.
        let matters = |action: &Action| fitted.plan.nodes.is_empty() || !is_of_client(action);
        let is_worth_it = fitted.actions().any(matters);
        is_worth_it.then_some(fitted)
    }

    /// A scenario as it is.
    ///
    /// # Errors
    /// The reason why the driver cannot play it.
    pub(super) fn whole(&self, scenario: &Scenario<AnyModel>) -> Result<Fitted, String> {
        let plan = self.plan(scenario).map_err(|Unplayable { operation, why }| {
            format!("operation {operation} cannot be played: {why}")
        })?;
        match lacked_step(self.steps.as_ref(), &plan) {
            Some(why) => Err(why),
            None => {
                Ok(Fitted { scenario: scenario.clone(), plan, downtime: self.downtime.clone() })
            }
        }
    }

    /// The outages that the driver supports, and the user has not excluded.
    pub(super) fn outages(&self) -> Vec<Outage> {
        let has = |step: &str| self.steps.as_ref().is_some_and(|steps| steps.contains(step));
        let can = |&outage: &Outage| {
            let is_supported = match outage {
                Outage::Kill => self.steps.is_none() || has(outage.name()),
                Outage::Stop => has(outage.name()),
                Outage::Pause => has(outage.name()) && has("resume"),
            };
            is_supported && !self.left_out.iter().any(|out| out == outage.name())
        };
        [Outage::Kill, Outage::Stop, Outage::Pause].into_iter().filter(can).collect()
    }

    fn plan(&self, scenario: &Scenario<AnyModel>) -> Result<Plan, Unplayable> {
        let mut plan = without_holds(self.registration.plan(scenario)?);
        self.downtime.apply(&mut plan);
        Ok(plan)
    }

    /// Removes or simplifies operations until all are possible.
    fn playable(&self, mut scenario: Scenario<AnyModel>) -> Option<Fitted> {
        loop {
            let unfit = match self.plan(&scenario) {
                Ok(plan) => match self.unfit(&scenario, &plan) {
                    Some(operation) => operation,
                    None => {
                        return Some(Fitted { scenario, plan, downtime: self.downtime.clone() });
                    }
                },
                Err(Unplayable { operation, .. }) => operation,
            };
            let place = unfit.checked_sub(1).filter(|&place| place < scenario.operations.len())?;
            let simpler = self.simpler(&scenario, place);
            match simpler {
                Some(simpler) => scenario = simpler,
                None => drop(scenario.operations.remove(place)),
            }
        }
    }

    /// The scenario with a simpler operation at this place, if that is possible.
    fn simpler(&self, scenario: &Scenario<AnyModel>, place: usize) -> Option<Scenario<AnyModel>> {
        let simpler = simpler_operations(&scenario.model, &scenario.operations[place]);
        simpler.into_iter().find_map(|operation| {
            let mut operations = scenario.operations.clone();
            operations[place] = operation;
            let scenario = scenario.with(operations);
            let plan = self.plan(&scenario);
            let unfit =
                plan.map_or_else(|it| Some(it.operation), |plan| self.unfit(&scenario, &plan));
            unfit.is_none_or(|unfit| unfit > place + 1).then_some(scenario)
        })
    }

    /// The number, from 1, of the first operation that cannot be played: it is excluded, the driver lacks it, it stops
    /// too many nodes, or it could destroy every copy of an acknowledged record.
    fn unfit(&self, scenario: &Scenario<AnyModel>, plan: &Plan) -> Option<usize> {
        let in_sync = plan.settings.get("min_insync_replicas").and_then(serde_json::Value::as_u64);
        // At most this many nodes may lose their disks. Then another node has every acknowledged record.
        let may_lose = in_sync.map(|in_sync| in_sync.saturating_sub(1) as usize);
        let (mut lost, mut down) = (BTreeSet::new(), BTreeSet::new());
        let mut can = |action: &Action| {
            change_out_of_service(action, &mut down);
            if let Action::LosePower { node } = action {
                lost.insert(node.clone());
            }
            let name = action.name();
            let is_known = self.steps.as_ref().is_none_or(|steps| steps.contains(&name));
            is_known
                && !self.left_out.contains(&name)
                && may_lose.is_none_or(|may_lose| lost.len() <= may_lose)
                && self.down_max.is_none_or(|most| down.len() <= most)
        };
        let is_left_out = |stage: &Stage| {
            let numbers = stage.operations.first().and_then(|number| number.checked_sub(1));
            let operation = numbers.and_then(|place| scenario.operations.get(place));
            operation.is_some_and(|it| self.left_out.iter().any(|out| out == it.kind_name()))
        };
        let mut stages = plan.stages.iter();
        let unfit = stages.find(|it| is_left_out(it) || !it.actions.iter().all(&mut can))?;
        Some(unfit.operations.first().copied().unwrap_or_default())
    }

    /// Adds a write before the first fault if possible, because without data a fault cannot destroy anything.
    fn with_something_to_lose(&self, fitted: Fitted) -> Fitted {
        if fitted.has_something_to_lose() {
            return fitted;
        }
        let is_write = |action: &Action| matches!(action, Action::Write { .. });
        let writes = fitted.plan.stages.iter().filter(|stage| stage.actions.iter().any(is_write));
        let numbers = writes.filter_map(|stage| stage.operations.first()?.checked_sub(1));
        let operations = numbers.filter_map(|place| fitted.scenario.operations.get(place));
        // Simpler operations first: among writes, those that wait for the acknowledgement are simpler.
        let first = operations.take(1).flat_map(|operation| {
            let mut simpler = simpler_operations(&fitted.scenario.model, operation);
            simpler.push(operation.clone());
            simpler
        });
        let mut with_write = first.filter_map(|operation| {
            let operations = [&[operation], &fitted.scenario.operations[..]].concat();
            self.playable(accepted(&fitted.scenario.with(operations)))
        });
        with_write.find(Fitted::has_something_to_lose).unwrap_or(fitted)
    }
}

/// The operations that may replace this one, the simplest first.
pub(super) fn simpler_operations(model: &AnyModel, operation: &AnyOperation) -> Vec<AnyOperation> {
    let mut simpler = Vec::new();
    (Shrinking::usual(model).simpler_operations)(model, operation, &mut simpler);
    simpler
}

fn is_of_client(action: &Action) -> bool {
    matches!(action, Action::Write { .. } | Action::Read { .. })
}

/// Removes operations that the model refuses.
fn accepted(scenario: &Scenario<AnyModel>) -> Scenario<AnyModel> {
    let model = &scenario.model;
    let mut operations = Vec::new();
    let Some(mut state) = model.start(scenario.start) else { return scenario.with(operations) };
    for operation in &scenario.operations {
        let mut next = state.clone();
        match caught(|| model.apply(&mut next, operation)) {
            Ok(Outcome::Applied(_)) => state = next,
            Ok(Outcome::Refused(_)) => continue,
            Ok(Outcome::Halted(_)) | Err(_) => break,
        }
        operations.push(operation.clone());
    }
    scenario.with(operations)
}

/// Removes steps whose only purpose is to delay messages so that the system follows the model. Without them the system
/// may differ, so from the first removed step on, nothing is compared with the model.
fn without_holds(mut plan: Plan) -> Plan {
    let mut is_forced = false;
    for stage in &mut plan.stages {
        if stage.actions.len() > 1 {
            let before = stage.actions.len();
            stage.actions.retain(|it| !matches!(it, Action::Hold { .. } | Action::Release { .. }));
            if stage.actions.len() < before {
                stage.words.push_str(", without holding back messages");
                is_forced = true;
            }
        }
        if is_forced {
            (stage.expected, stage.wrong) = (ClusterView::default(), None);
        }
    }
    plan
}
