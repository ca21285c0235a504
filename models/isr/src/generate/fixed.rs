//! Sequences in which some parameters are the user's.

use crate::{Generator, IsrModel, Operation, Settings};
use highwater_engine::model::Fixed;
use highwater_engine::run::Scenario;
use highwater_engine::search::Source;
use highwater_invariants::ValueId;

/// Parameters of the offered operations that sequences cannot obey, because they are drawn without a state.
pub(crate) const IGNORED: &[&str] = &["keys", "max_delay", "max_backlog"];

/// Copies a parameter from the user's settings to the drawn ones.
type Keep = fn(&mut Settings, &Settings);

/// Each drawn parameter. Drawn numbers are adapted where they must fit it, so a given `nodes` comes last.
const KEEP: [(&str, Keep); 8] = [
    ("leader", |settings, given| {
        settings.leader = given.leader;
        settings.nodes = settings.nodes.max(given.leader.index() + 1);
    }),
    ("min_insync_replicas", |settings, given| {
        settings.min_insync_replicas = given.min_insync_replicas;
        settings.nodes = settings.nodes.max(given.min_insync_replicas);
    }),
    ("replica_lag_timeout", |settings, given| {
        settings.replica_lag_timeout_ticks = given.replica_lag_timeout_ticks;
    }),
    ("log_retention", |settings, given| {
        settings.log_retention_entries = given.log_retention_entries;
    }),
    ("replication_delay", |settings, given| {
        settings.replication_delay_ticks = given.replication_delay_ticks;
    }),
    ("ack_timeout", |settings, given| settings.ack_timeout_ticks = given.ack_timeout_ticks),
    ("lease_duration", |settings, given| {
        settings.lease_duration_ticks = given.lease_duration_ticks;
    }),
    ("nodes", |settings, given| settings.nodes = given.nodes),
];

/// A [`Generator`] that takes the fixed parameters from a model.
pub(crate) struct WithFixed {
    generator: Generator,
    model: IsrModel,
    kept: Vec<Keep>,
    has_fixed_values: bool,
}

impl WithFixed {
    pub(crate) fn new(generator: Generator, model: &IsrModel, fixed: &Fixed) -> Self {
        let kept = KEEP.iter().filter(|(name, _)| fixed.contains(name)).map(|&(_, keep)| keep);
        // Names of nodes belong to their number.
        let names = model.names.clone().filter(|_| fixed.contains("nodes"));
        Self {
            generator,
            model: IsrModel { names, ..model.clone() },
            kept: kept.collect(),
            has_fixed_values: fixed.contains("values"),
        }
    }
}

impl Source<IsrModel> for WithFixed {
    fn draw(&self, seed: u64, index: u64, buffer: Vec<Operation>) -> Scenario<IsrModel> {
        let mut scenario = self.generator.draw_adapted(seed, index, buffer, |settings| {
            for keep in &self.kept {
                keep(settings, &self.model.settings);
            }
        });
        scenario.model.names.clone_from(&self.model.names);
        if self.has_fixed_values {
            let values = self.model.offers.values;
            scenario.model.offers.values = values;
            let repeated = |value: ValueId| {
                let index = values.map(|values| value.index() % usize::from(values));
                index.and_then(ValueId::from_index).unwrap_or(value)
            };
            for operation in &mut scenario.operations {
                *operation = operation.renamed(Some, |key| key, repeated).unwrap_or(*operation);
            }
        }
        scenario
    }
}
