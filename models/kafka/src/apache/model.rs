//! The partition as a [`Model`], with the ids of its brokers and a limit on failures.

use crate::apache::panel;
use crate::apache::partition::{Partition, Record};
use crate::apache::settings::{Acks, REPLICAS_MAX, Replicas, Settings, Version};
use crate::apache::step::Step;
use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Facts, Model, Operation, Outcome, Parameter,
    check_parameters,
};
use highwater_engine::panel::{Panel, Story};
use highwater_engine::property::{Properties, Property, always};
use highwater_engine::search::shrink::Shrinking;
use highwater_registry::Registration;
use serde_json::Value;
use std::collections::BTreeSet;

/// The model `kafka`: Apache Kafka as released, with its defaults and three replicas.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Kafka {
    pub(super) settings: Settings,
    /// The ids of the brokers, in the order of the assignment; empty for 1, 2, 3 and so on.
    broker_ids: Vec<u32>,
    failures: u8,
}

/// The partition, and the number of failures so far.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct State {
    pub(super) partition: Partition,
    failures: u8,
}

/// The model with its metadata for commands.
#[inline]
pub fn registration() -> Registration<Kafka> {
    Registration::new(Kafka::default())
        .with_strict_variant(Kafka { failures: 1, ..Kafka::default() })
        .with_description(
            "Apache Kafka as released, with its defaults: failures, flushing and elections",
        )
        .playable()
}

impl Default for Kafka {
    fn default() -> Self {
        Self { settings: Settings::default(), broker_ids: Vec::new(), failures: 3 }
    }
}

impl Kafka {
    /// A partition on these brokers, one for each replica, of which at most `failures` fail.
    pub const fn new(settings: Settings, broker_ids: Vec<u32>, failures: u8) -> Self {
        Self { settings, broker_ids, failures }
    }

    /// The id of the broker at a position.
    pub(super) fn id(&self, replica: u8) -> u32 {
        self.broker_ids.get(usize::from(replica)).copied().unwrap_or(u32::from(replica) + 1)
    }

    /// The position of the broker with an id.
    pub(super) fn position(&self, id: u32) -> Option<u8> {
        self.settings.replicas().iter().find(|&replica| self.id(replica) == id)
    }

    /// The ids of these replicas.
    pub(super) fn names<C: FromIterator<String>>(&self, replicas: Replicas) -> C {
        replicas.iter().map(|replica| self.id(replica).to_string()).collect()
    }

    fn after(&self, state: &State, step: Step) -> Result<State, &'static str> {
        let position = step.broker().map(|id| self.position(id).ok_or("it has no replica"));
        let position = position.transpose()?.unwrap_or_default();
        let failures = state.failures + u8::from(step.is_failure());
        if failures > self.failures {
            return Err("the limit on failures is reached");
        }
        let step = step.renumbered(|_| position.into());
        Ok(State { partition: state.partition.after(self.settings, step)?, failures })
    }
}

impl Model for Kafka {
    type State = State;
    type Operation = Step;
    type Answer = ();

    fn name(&self) -> &'static str {
        "kafka"
    }

    fn initial(&self) -> impl IntoIterator<Item = State> {
        [State { partition: Partition::new(self.settings), failures: 0 }]
    }

    fn operations(&self, state: &State) -> impl IntoIterator<Item = Step> {
        let steps =
            Step::of_partition(self.settings).map(|step| step.renumbered(|at| self.id(at as u8)));
        // Stored fuzz inputs number the offers, and those of earlier releases lack this one.
        let last = state.partition.leader().map(|leader| Step::Lag { broker: self.id(leader) });
        steps
            .filter(move |&step| Some(step) != last)
            .chain(last)
            .filter(|&step| self.after(state, step).is_ok())
    }

    fn apply(&self, state: &mut State, step: &Step) -> Outcome {
        match self.after(state, *step) {
            Ok(next) => *state = next,
            Err(why) => return Outcome::Refused(why),
        }
        Outcome::Applied(())
    }

    fn facts(&self) -> Facts {
        Facts { weight: |kind| Step::ROWS[kind.0], legend: panel::LEGEND, ..Facts::of::<Self>() }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        // The settings are the user's cluster, so shrinking keeps them.
        Capabilities::new()
            .with(Shrinking { simpler_models: |_| Vec::new(), ..Shrinking::default() })
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        check_parameters(self)?;
        let Settings { replication_factor, version, .. } = self.settings;
        let ids = self.broker_ids.len();
        if ids != 0 && ids != usize::from(replication_factor) {
            let reason = format!("{ids} brokers, but replication_factor is {replication_factor}");
            return Err(BadParameter::new("broker_ids", reason));
        }
        if self.settings.has_elr() && version < Version::HAS_ELR {
            let reason = format!("Kafka {version} has none; they came with {}", Version::HAS_ELR);
            return Err(BadParameter::new("eligible_leader_replicas", reason));
        }
        Ok(())
    }

    fn read_operation(&mut self, json: &Value) -> Result<Step, BadOperation> {
        let step = Step::from_json(json)?;
        match step.broker().filter(|&id| self.position(id).is_none()) {
            Some(id) => {
                let known = self.names::<Vec<_>>(self.settings.replicas()).join(", ");
                let reason = format!("broker {id} has no replica; expected one of {known}");
                Err(BadOperation::new("broker", reason))
            }
            None => Ok(step),
        }
    }

    fn in_rust(&self) -> String {
        "highwater::kafka::Kafka::default()".into()
    }

    fn draw(&self, state: &State, panel: &mut Panel) {
        panel::draw(self, &state.partition, panel);
    }

    fn tell(&self, state: &mut State, step: &Step, story: &mut Story) -> Outcome {
        let before = state.partition;
        let outcome = self.apply(state, step);
        if !outcome.is_refused() {
            panel::tell(self, *step, &before, &state.partition, story);
        }
        outcome
    }
}

impl Properties for Kafka {
    const PROPERTIES: &'static [Property<Self>] =
        &[always("acknowledged-on-leader", |_, state: &State| !state.partition.has_lost_record())
            .says("a running leader has all acknowledged records")
            .when(|_, state: &State| state.partition.record == Record::Acknowledged)
            .showing(|model, state: &State| panel::loss(model, &state.partition))];
}

fn parameters() -> Vec<Parameter<Kafka>> {
    let switch = |name, help, field: fn(&mut Settings) -> &mut bool| {
        Parameter::choice(
            name,
            help,
            &["off", "on"],
            move |it: &Kafka| if *field(&mut { it.settings }) { "on" } else { "off" },
            move |it: &mut Kafka, choice| *field(&mut it.settings) = choice == "on",
        )
    };
    vec![
        Parameter::choice(
            "kafka_version",
            "The release of Kafka",
            &Version::NAMES,
            |it: &Kafka| it.settings.version.name(),
            |it, name| it.settings.version = Version::from_name(name).unwrap_or(Version::NEWEST),
        )
        .called("version"),
        Parameter::number("replication_factor", "Number of replicas", 1..=REPLICAS_MAX, |it| {
            &mut it.settings.replication_factor
        }),
        Parameter::number("min_insync_replicas", "`min.insync.replicas`", 1..=u8::MAX, |it| {
            &mut it.settings.min_insync_replicas
        }),
        Parameter::choice(
            "acks",
            "The producer's `acks`",
            &["1", "all"],
            |it: &Kafka| it.settings.acks.name(),
            |it, acks| it.settings.acks = if acks == "1" { Acks::Leader } else { Acks::All },
        ),
        switch("unclean_elections", "`unclean.leader.election.enable`", |it| {
            &mut it.unclean_elections
        }),
        switch("flush", "Sync each record before it counts (`flush.messages=1`)", |it| {
            &mut it.flushes
        }),
        Parameter::choice(
            "eligible_leader_replicas",
            "Track eligible leader replicas (KIP-966); by `default` since Kafka 4.1",
            &["default", "off", "on"],
            |it: &Kafka| {
                it.settings.elr.map_or("default", |is_on| if is_on { "on" } else { "off" })
            },
            |it, choice| it.settings.elr = (choice != "default").then_some(choice == "on"),
        )
        .usually("default"),
        Parameter::number("failures", "Maximum number of failures in a run", 0..=99, |it| {
            &mut it.failures
        }),
        Parameter::new(
            "broker_ids",
            "The ids of the brokers, in the order of the assignment, as in 1,3,4",
            |it: &Kafka| it.broker_ids.clone().into(),
            |it, ids| broker_ids(ids).map(|ids| it.broker_ids = ids),
        )
        .usually(Value::Array(Vec::new()))
        .quiet(),
    ]
}

/// Reads a list from a file or from the command line, where its elements are texts and a single one is a number.
fn broker_ids(value: &Value) -> Result<Vec<u32>, String> {
    let list = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    let id = |id: &Value| id.as_str().map_or(id.to_string(), str::to_owned).parse().ok();
    let ids: Option<Vec<u32>> = list.iter().map(id).collect();
    ids.filter(|ids| ids.iter().collect::<BTreeSet<_>>().len() == ids.len())
        .ok_or_else(|| format!("{value} is not a list of different broker ids, as in 1,3,4"))
}
