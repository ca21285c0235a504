//! Plans for playing scenarios on a real Kafka: writes and faults are external; brokers and the controller take all
//! other steps themselves.
//!
//! A real cluster does not wait: a running follower catches up, and joins the ISR. If the model's follower has not done
//! so before the next external action, its messages must be held (`moment.rs`).

use crate::kraft::evidence;
use crate::kraft::ids::{BrokerId, Brokers, IsClean, Leader};
use crate::kraft::late_starts::with_late_starts;
use crate::kraft::moment::{Held, Moment, names, undecided};
use crate::kraft::panel::value;
use crate::kraft::queries::incomplete_candidates;
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_registry::plan::{Ack, Action, Plan, Playable, STARTS, Stage, Unplayable};
use serde_json::json;
use std::collections::BTreeSet;

/// Lag timeout for scenarios in which a leader removes lagging followers; Kafka's default is half a minute.
const LAG_MILLIS: u32 = 8000;

impl Playable for KraftModel {
    fn plan(scenario: &Scenario<Self>) -> Result<Plan, Unplayable> {
        let steps: Vec<_> = (1..).zip(scenario.operations.iter().copied()).collect();
        let plan = PlanBuilder::of(&scenario.model, &steps)?.plan();
        // A plan without held messages is easier to play, so it is preferred even if its steps are in another order.
        let is_free = |plan: &Plan| {
            let mut actions = plan.stages.iter().flat_map(|stage| &stage.actions);
            !actions.any(|action| matches!(action, Action::Hold { .. }))
        };
        if let Ok(plan) = &plan
            && is_free(plan)
        {
            return Ok(plan.clone());
        }
        let later = with_late_starts(&scenario.model, &steps);
        let later =
            later.and_then(|steps| PlanBuilder::of(&scenario.model, &steps).ok()?.plan().ok());
        later.filter(is_free).map_or(plan, Ok)
    }
}

/// A scenario, split at its external actions.
struct PlanBuilder<'m> {
    model: &'m KraftModel,
    moments: Vec<Moment>,
    /// Brokers whose heartbeats do not reach the controller.
    unheard: Brokers,
    reads: u64,
}

impl<'m> PlanBuilder<'m> {
    fn of(model: &'m KraftModel, steps: &[(usize, Step)]) -> Result<Self, Unplayable> {
        let mut state = KraftState::initial(&model.settings);
        let begin = Moment::new(STARTS.into(), Vec::new(), &state);
        let mut builder = Self { model, moments: vec![begin], unheard: Brokers::NONE, reads: 0 };
        for &(number, step) in steps {
            // Refused steps have no effect.
            if !state.is_enabled(step) {
                continue;
            }
            if let Step::ReceiveMetadataUpdate { broker, offset } = step
                && state.forgets_proposal(broker, offset)
            {
                let why = "a metadata record would have to arrive while an ISR change is pending; \
                           examples/kafka/lost_record.py shows that on a real cluster";
                return Err(Unplayable { operation: number, why: why.into() });
            }
            let actions = builder.actions(&state, step);
            let actions = actions.map_err(|why| Unplayable { operation: number, why })?;
            if !builder.take(&mut state, step, actions) {
                break;
            }
            if let Some(moment) = builder.moments.last_mut() {
                moment.operations.push(number);
            }
        }
        builder.expose_violation(state);
        Ok(builder)
    }

    /// Takes a step. Begins a new moment if the step has external actions, or if its result must be observed
    /// separately. Returns false if a limit of the model ends the run there.
    fn take(&mut self, state: &mut KraftState, step: Step, actions: Vec<Action>) -> bool {
        let decides = moves_incomplete_replica(state, step);
        let learns = matches!(
            step,
            Step::ReceiveMetadataUpdate { .. }
                | Step::ReceiveAlterPartitionResponse { .. }
                | Step::ReceiveBrokerRegResponse { .. }
        );
        let is_over = !learns && self.moments.last().is_some_and(|moment| moment.decides);
        if !actions.is_empty() || decides || is_over {
            self.read_before_loss(state);
            let words = match actions.first() {
                Some(Action::Kill { node }) => {
                    format!("broker {node} is killed, and keeps its log")
                }
                Some(Action::LosePower { node }) if self.model.settings.rules.replaces_disks() => {
                    format!("broker {node} goes down, and gets a new, empty disk")
                }
                _ => self.model.operation_in_words(&step),
            };
            self.moments.push(Moment { decides, ..Moment::new(words, actions, state) });
        }
        self.withhold_metadata(state, step);
        let is_within_limits = state.take(step).is_ok();
        if let Some(moment) = self.moments.last_mut().filter(|_| is_within_limits) {
            moment.after.clone_from(state);
        }
        is_within_limits
    }

    /// Adds a consumer's read before records are lost: the model assumes that all committed records were read.
    fn read_before_loss(&mut self, state: &KraftState) {
        let has_consumers = self.model.settings.rules.has_clients();
        if !has_consumers && self.moments.last().is_some_and(Moment::has_unacknowledged_commit) {
            self.reads += 1;
            let read = Action::Read { read: self.reads, node: None };
            let words = "a consumer reads what is committed".into();
            self.moments.push(Moment::new(words, vec![read], state));
        }
    }

    /// Keeps a broker from learning about a new leader epoch that it does not know in the model.
    fn withhold_metadata(&mut self, state: &KraftState, step: Step) {
        let (Step::WriteRecordToLeader { broker, .. }
        | Step::WriteWithoutFollowers { broker, .. }
        | Step::SendFetchRequest { broker, .. }
        | Step::ReceiveFetchRequest { broker, .. }) = step
        else {
            return;
        };
        let known = state.broker(broker).known.leader_epoch;
        let has_newer_epoch = |moment: &&mut Moment| moment.after.partition().leader_epoch > known;
        for moment in self.moments.iter_mut().rev().take_while(has_newer_epoch) {
            moment.unaware = moment.unaware.with(broker);
        }
    }

    /// Adds actions that make an existing error visible on a real system.
    fn expose_violation(&mut self, mut state: KraftState) {
        let Some(leader) = state.partition().leader else { return };
        if state.lag.was_removed_early {
            let request = (0..).zip(state.proposals(leader)).last();
            if let Some((request, proposal)) = request {
                let leader = Leader(state.leaders_by(&proposal).iter().next().flatten());
                let step =
                    Step::ReceiveAlterPartitionRequest { broker: proposal.source, request, leader };
                self.take(&mut state, step, Vec::new());
            }
            return;
        }
        let can_lead = state.leaders_without(leader);
        let worst = incomplete_candidates(&state).find(|&other| can_lead.allow(Some(other)));
        if let Some(worst) = worst.filter(|&worst| worst != leader) {
            let kill = Action::Kill { node: leader.to_string() };
            let words = format!("broker {leader} is killed, so that another one leads");
            let mut moment = Moment::new(words, vec![kill], &state);
            moment.after.keep_log(leader, false, Some(worst));
            self.moments.push(moment);
        }
    }

    /// The external actions for a step; empty if the cluster takes it by itself.
    fn actions(&mut self, state: &KraftState, step: Step) -> Result<Vec<Action>, String> {
        // Clients find the leader that the controller has elected. To reach another broker, they need its name.
        let unless_leader =
            |broker| (state.partition().leader != Some(broker)).then(|| broker.to_string());
        let write = |broker, number: u8, ack| Action::Write {
            write: number.into(),
            value: value(number),
            ack,
            node: unless_leader(broker),
        };
        Ok(vec![match step {
            Step::BrokerStart { broker } => {
                let start = Action::Start { node: broker.to_string() };
                if self.unheard.contains(broker) {
                    self.unheard = self.unheard.without(broker);
                    return Ok(vec![Held::heartbeats(broker).release(), start]);
                }
                start
            }
            Step::DataLossShutdown { broker, .. } => {
                let node = broker.to_string();
                if self.model.settings.rules.replaces_disks() {
                    let replace = Action::ReplaceDisk { node: node.clone() };
                    return Ok(vec![Action::LosePower { node }, replace]);
                }
                Action::LosePower { node }
            }
            // Before KIP-966, clean shutdowns make no difference to the controller. They also flush the log, which
            // would leave a later power loss nothing to destroy.
            Step::NoDataLossShutdown { broker, clean: IsClean(true), .. } if state.is_kip_966() => {
                Action::Stop { node: broker.to_string() }
            }
            Step::NoDataLossShutdown { broker, .. } => Action::Kill { node: broker.to_string() },
            Step::WriteRecordToLeader { broker, value } => write(broker, value, Ack::All),
            Step::WriteWithoutFollowers { broker, value, acks } => {
                write(broker, value, if acks == 0 { Ack::None } else { Ack::Leader })
            }
            Step::ConsumerRead { broker } => {
                self.reads += 1;
                Action::Read { read: self.reads, node: unless_leader(broker) }
            }
            Step::PerformPartitionReassignment { adding, removing, .. } => {
                let replicas = state.partition().replicas.or(adding).minus(removing);
                Action::Reassign { replicas: names(replicas).into_iter().collect() }
            }
            Step::FenceBroker { broker, .. } => {
                self.unheard = self.unheard.with(broker);
                Held::heartbeats(broker).hold()
            }
            Step::UnfenceBroker { broker, .. } if self.unheard.contains(broker) => {
                self.unheard = self.unheard.without(broker);
                Held::heartbeats(broker).release()
            }
            Step::SendAlterPartitionRequest { broker, removed }
                if removed.iter().any(|it| !is_behind(state, it, broker)) =>
            {
                return Err(format!(
                    "a real leader would not leave out {removed:?}, with all that it has itself"
                ));
            }
            Step::ListOffsets { .. } => {
                return Err("no step of a driver asks where the log ends".into());
            }
            Step::TakeHighWatermark { .. } => {
                return Err("a real follower cuts its log a moment after it takes the HW, and nobody can stop it there".into());
            }
            _ => return Ok(Vec::new()),
        }])
    }

    /// The complete plan, with messages that are held before an action and released after it.
    fn plan(&self) -> Result<Plan, Unplayable> {
        let mut held = BTreeSet::new();
        let last = self.moments.len() - 1;
        let mut stages = Vec::new();
        for (place, moment) in self.moments.iter().enumerate() {
            // After the last action, no further messages need to be held.
            let waiting = match moment.waiting(&held) {
                waiting if place == last => &waiting.unwrap_or_default() & &held,
                waiting => waiting?,
            };
            let mut actions: Vec<_> = waiting.difference(&held).map(Held::hold).collect();
            actions.extend(moment.actions.iter().cloned());
            actions.extend(held.difference(&waiting).map(Held::release));
            held = waiting;
            let is_removed_early = place == last && moment.after.lag.was_removed_early;
            let is_seen = place != last || is_removed_early;
            stages.push(Stage {
                operations: moment.operations.clone(),
                words: moment.words.clone(),
                actions,
                expected: if is_seen { moment.view() } else { moment.outcome() },
                candidates: names(moment.after.partition().isr),
                wrong: is_removed_early
                    .then(|| evidence::joined_prematurely(self.model, &moment.after)),
            });
        }
        let first = &self.moments[0].after;
        let mut settings = json!({
            "replicas": self.in_order_of_election(first.partition().replicas),
            "min_insync_replicas": self.model.settings.min_isr,
        });
        // Otherwise, the default of the tested Kafka version applies.
        if first.is_kip_966() {
            settings["eligible_leader_replicas"] = true.into();
        }
        if self.model.settings.lags > 0 {
            settings["properties"] = json!({"replica.lag.time.max.ms": LAG_MILLIS.to_string()});
        }
        let nodes = first.ids().map(|broker| broker.to_string()).collect();
        Ok(Plan { nodes, settings, stages })
    }

    /// Lists the model's leaders first: among possible leaders, Kafka elects the first one in the order of replicas.
    fn in_order_of_election(&self, replicas: Brokers) -> Vec<String> {
        let mut order: Vec<BrokerId> = Vec::new();
        let elected = self.moments.iter().filter_map(|moment| moment.after.partition().leader);
        for broker in elected.chain(replicas.iter()) {
            if replicas.contains(broker) && !order.contains(&broker) {
                order.push(broker);
            }
        }
        order.into_iter().map(|broker| broker.to_string()).collect()
    }
}

/// Whether a broker lacks records of `leader`.
fn is_behind(state: &KraftState, broker: BrokerId, leader: BrokerId) -> bool {
    state.broker(broker).records() != state.broker(leader).records()
}

/// Whether the controller adds or removes a running replica that lacks records. A real replica catches up by itself, so
/// this state must be observed at once.
fn moves_incomplete_replica(state: &KraftState, step: Step) -> bool {
    let Step::ReceiveAlterPartitionRequest { broker, request, .. } = step else { return false };
    let Some(proposal) = state.proposals(broker).nth(request.into()) else { return false };
    let isr = state.partition().isr;
    let moves = proposal.isr.minus(isr).or(isr.minus(proposal.isr));
    undecided(state, broker) == Some(proposal)
        && moves.iter().any(|it| state.broker(it).is_up() && is_behind(state, it, broker))
}
