//! Plans for playing scenarios on a real Kafka. Each step is an action, after which the cluster must reach the model's
//! leader, ISR and eligible replicas.

use crate::apache::model::Kafka;
use crate::apache::partition::{Partition, Record};
use crate::apache::settings::{Acks, Replicas};
use crate::apache::step::Step;
use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_registry::plan::{
    Ack, Action, ClusterView, NodeView, Plan, Playable, STARTS, Stage, Unplayable,
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The lag timeout for scenarios with a lagging follower; Kafka's default is half a minute.
const LAG_MILLIS: u32 = 8000;

/// Held messages: their kind, sender and receiver.
type Held = BTreeSet<(&'static str, String, String)>;

impl Playable for Kafka {
    fn plan(scenario: &Scenario<Self>) -> Result<Plan, Unplayable> {
        let model = &scenario.model;
        let mut state = model.start(0).unwrap_or_else(|| unreachable!("it has an initial state"));
        let mut builder = PlanBuilder::new(model, &state.partition);
        for (&step, operation) in scenario.operations.iter().zip(1..) {
            let before = state.partition;
            let is_refused = model.apply(&mut state, &step).is_refused();
            // Kafka must refuse such a write too, or keep the record.
            if !is_refused || matches!(step, Step::Write | Step::WriteInFlight) {
                let added = builder.add(operation, step, &before, &state.partition);
                added.map_err(|why| Unplayable { operation, why: why.into() })?;
            }
        }
        let lags = scenario.operations.iter().any(|step| matches!(step, Step::Lag { .. }));
        let nodes = model.names(model.settings.replicas());
        Ok(Plan { nodes, settings: settings(model, lags), stages: builder.stages })
    }
}

fn settings(model: &Kafka, lags: bool) -> Value {
    let settings = model.settings;
    let mut properties = json!({
        "unclean.leader.election.enable": settings.unclean_elections.to_string(),
        "auto.leader.rebalance.enable": "false",
    });
    if settings.flushes {
        properties["log.flush.interval.messages"] = "1".into();
    }
    if lags {
        properties["replica.lag.time.max.ms"] = LAG_MILLIS.to_string().into();
    }
    let mut all = json!({
        "replicas": model.names::<Vec<_>>(settings.replicas()),
        "min_insync_replicas": settings.min_insync_replicas,
        "eligible_leader_replicas": settings.has_elr(),
        "properties": properties,
    });
    // `play` expects only writes with `ack: all` to survive. So the steps say that, and the producer overrides it.
    if settings.acks == Acks::Leader {
        all["producer"] = json!({"acks": "1"});
    }
    all
}

struct PlanBuilder<'m> {
    model: &'m Kafka,
    stages: Vec<Stage>,
    held: Held,
    writes: u64,
    /// The number of the write that stands for the model's record.
    record: u64,
    /// Brokers that have not started since they got a new disk.
    new_disks: Replicas,
}

impl<'m> PlanBuilder<'m> {
    fn new(model: &'m Kafka, initial: &Partition) -> Self {
        let (stages, held, new_disks) = (Vec::new(), Held::new(), Replicas::NONE);
        let mut builder = Self { model, stages, held, writes: 0, record: 0, new_disks };
        let expected = builder.view(initial);
        builder.stages.push(Stage { words: STARTS.into(), expected, ..Stage::default() });
        builder
    }

    fn add(
        &mut self,
        operation: usize,
        step: Step,
        before: &Partition,
        after: &Partition,
    ) -> Result<(), &'static str> {
        let held = self.held_in(after);
        let mut actions: Vec<_> = (held.difference(&self.held).cloned())
            .map(|(kind, from, to)| Action::Hold { kind: kind.into(), from, to })
            .collect();
        let mut words = self.model.operation_in_words(&step);
        let node = step.broker().unwrap_or_default().to_string();
        let replica = step.broker().and_then(|id| self.model.position(id)).unwrap_or_default();
        match step {
            Step::Write | Step::WriteInFlight => {
                actions.push(self.write(Ack::All));
                if before == after {
                    words += ", which the model refuses";
                } else {
                    self.record = self.writes;
                }
            }
            Step::Lag { .. } => {
                if before.leader() == Some(replica) {
                    words += ": its followers cannot reach it";
                }
                // A follower lags only if there is something to fetch.
                actions.push(self.write(Ack::Leader));
            }
            Step::CutOff { .. } | Step::Heal { .. } => {}
            Step::Stop { .. } => actions.push(Action::Stop { node }),
            Step::Crash { .. } => actions.push(Action::Kill { node }),
            Step::LosePower { .. } => actions.push(Action::LosePower { node }),
            Step::ReplaceDisk { .. } => {
                self.new_disks = self.new_disks.with(replica);
                let replace = Action::ReplaceDisk { node: node.clone() };
                actions.extend([Action::LosePower { node }, replace]);
            }
            Step::Start { .. } | Step::StartBehind { .. } => {
                if self.new_disks.contains(replica) && after.leader().is_none_or(|it| it == replica)
                {
                    self.start_with_new_disk(&node);
                }
                self.new_disks = self.new_disks.without(replica);
                actions.push(Action::Start { node });
            }
            Step::LosePowerWhileJoining { .. } | Step::ReplaceDiskWhileJoining { .. } => {
                return Err("it needs the order of messages; play the scenario \
                            corpus/regressions/kraft-3.5-without-broker-epochs.json instead");
            }
            Step::Rebalance => return Err("no step of a driver elects the preferred replica"),
        }
        let released = self.held.difference(&held).cloned();
        actions.extend(released.map(|(kind, from, to)| Action::Release {
            kind: kind.into(),
            from,
            to,
        }));
        self.held = held;
        let (expected, candidates) = (self.view(after), self.model.names(after.isr()));
        let operations = vec![operation];
        self.stages.push(Stage { operations, words, actions, expected, candidates, wrong: None });
        Ok(())
    }

    fn write(&mut self, ack: Ack) -> Action {
        self.writes += 1;
        Action::Write { write: self.writes, value: format!("v{}", self.writes), ack, node: None }
    }

    /// Whether a broker with a new disk can be elected at its first start is a race. At its second start it can.
    /// Nobody fetches from it in between: a follower would join the ISR, and lead after the stop.
    fn start_with_new_disk(&mut self, node: &str) {
        let mut others: Vec<String> = self.model.names(self.model.settings.replicas());
        others.retain(|it| it != node && !self.held.contains(&("fetch", it.clone(), node.into())));
        let fetches = || others.iter().map(|from| ("fetch".into(), from.clone(), node.into()));
        let mut start: Vec<_> =
            fetches().map(|(kind, from, to)| Action::Hold { kind, from, to }).collect();
        start.push(Action::Start { node: node.into() });
        let mut stop = vec![Action::Stop { node: node.into() }];
        stop.extend(fetches().map(|(kind, from, to)| Action::Release { kind, from, to }));
        for (up, words, actions) in
            [(true, "starts with its new disk", start), (false, "is stopped once more", stop)]
        {
            let nodes = [(node.into(), NodeView { up: Some(up), ..NodeView::default() })].into();
            self.stages.push(Stage {
                words: format!("broker {node} {words}"),
                actions,
                expected: ClusterView { nodes, ..ClusterView::default() },
                ..Stage::default()
            });
        }
    }

    /// The messages that must not arrive in this state.
    fn held_in(&self, partition: &Partition) -> Held {
        let (all, name) = (self.model.settings.replicas(), |at| self.model.id(at).to_string());
        let mut held = Held::new();
        for from in all.iter() {
            let is_cut_off = partition.cut_off.contains(from);
            if is_cut_off {
                held.insert(("broker-heartbeat", name(from), "controller".into()));
            }
            let is_held = |&to: &u8| {
                is_cut_off
                    || partition.lagging.contains(from)
                    || partition.cut_off.or(partition.unreachable).contains(to)
                    || partition.behind().contains(from) && partition.leader() == Some(to)
            };
            let receivers = all.without(from).iter().filter(is_held);
            held.extend(receivers.map(|to| ("fetch", name(from), name(to))));
        }
        held
    }

    fn view(&self, partition: &Partition) -> ClusterView {
        let model = self.model;
        let node = |replica| {
            let up = Some(!partition.down.contains(replica));
            (model.id(replica).to_string(), NodeView { up, ..NodeView::default() })
        };
        let is_acknowledged = partition.record == Record::Acknowledged;
        ClusterView {
            leader: Some(partition.leader().map(|leader| model.id(leader).to_string())),
            isr: Some(model.names(partition.isr())),
            eligible: model.settings.has_elr().then(|| model.names(partition.elr())),
            nodes: model.settings.replicas().iter().map(node).collect(),
            accepted: is_acknowledged.then_some(self.record).into_iter().collect(),
            ..ClusterView::default()
        }
    }
}
