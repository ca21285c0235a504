//! Random sequences of operations.
//!
//! Every sequence draws its own configuration and weights.

mod fixed;
mod guess;

pub(crate) use fixed::{IGNORED, WithFixed};

use crate::operation::OperationKind;
use crate::{IsrModel, Operation, Rules, Settings};
use highwater_base::dice::Dice;
use highwater_engine::model::Kind;
use highwater_engine::run::Scenario;
use highwater_engine::search::{self, Source};
use std::ops::RangeInclusive;

/// A mix of operations for a purpose.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Profile {
    /// Clients, slow followers and syncs: no node fails, no link is cut.
    Calm,
    /// Nodes are cut off and come back.
    Partitions,
    /// Leadership moves often.
    Elections,
    /// Nodes crash and lose their unsynced data.
    PowerLoss,
    /// Everything at once.
    Chaos,
}

impl Profile {
    /// Every profile, in the order of the weights in an operation's row.
    pub const ALL: [Self; 5] =
        [Self::Calm, Self::Partitions, Self::Elections, Self::PowerLoss, Self::Chaos];
}

/// A weight for each kind of operations, by number.
type KindWeights = [u32; Operation::NAMES.len()];

/// Draws configurations and sequences of operations.
#[derive(Clone, PartialEq, Debug)]
pub struct Generator {
    /// Mix of operations; `None` draws one for each sequence.
    pub profile: Option<Profile>,
    /// Weights that replace a profile's.
    pub overrides: Vec<(Kind, u32)>,
    /// Rules of the partition.
    pub rules: Rules,
    /// Number of operations in a sequence.
    pub operations: RangeInclusive<u32>,
    /// Each sequence omits each kind of operation with probability 1/n, and scales the weights of the others at random;
    /// `None` keeps all weights.
    pub swarm: Option<u32>,
}

impl Default for Generator {
    fn default() -> Self {
        Self {
            profile: None,
            overrides: Vec::new(),
            rules: Rules::default(),
            operations: 5..=40,
            swarm: Some(5),
        }
    }
}

impl Generator {
    /// Draws a configuration of small numbers, because they produce the edge cases.
    fn settings(&self, dice: &mut Dice, adapt: impl FnOnce(&mut Settings)) -> Settings {
        let mut settings = Settings {
            nodes: dice.pick(&[2, 3, 3, 3, 3, 3, 4, 5]),
            min_insync_replicas: dice.pick(&[1, 2, 2, 2, 2, 3]),
            log_retention_entries: dice.pick(&[1, 2, 2, 3, 4, 8, 8, 16]),
            replication_delay_ticks: dice.pick(&[1, 1, 1, 1, 2, 3]),
            replica_lag_timeout_ticks: dice.pick(&[1, 1, 2, 3, 3, 4, 6]),
            ack_timeout_ticks: dice.pick(&[1, 2, 3, 5, 8, 32]),
            lease_duration_ticks: dice.pick(&[0, 1, 2, 4, 4, 8]),
            rules: self.rules,
            ..Settings::DEFAULTS
        };
        adapt(&mut settings);
        settings.min_insync_replicas = settings.min_insync_replicas.min(settings.nodes);
        settings
    }
}

/// Draws a sequence's own weights. At least one kind of write and one kind that advances time always remain.
fn swarm(weights: &mut KindWeights, left_out: u32, dice: &mut Dice) {
    search::swarm(weights, left_out, dice);
    let [write, submit, tick] = [OperationKind::Write, OperationKind::Submit, OperationKind::Tick]
        .map(|kind| kind as usize);
    if weights[write] == 0 && weights[submit] == 0 {
        weights[write] = 8;
    }
    if weights[write] == 0 && weights[tick] == 0 {
        weights[tick] = 8;
    }
}

impl Source<IsrModel> for Generator {
    fn draw(&self, seed: u64, index: u64, buffer: Vec<Operation>) -> Scenario<IsrModel> {
        self.draw_adapted(seed, index, buffer, |_| ())
    }
}

impl Generator {
    /// Draws a sequence for the configuration that `adapt` makes of the drawn one.
    fn draw_adapted(
        &self,
        seed: u64,
        index: u64,
        mut operations: Vec<Operation>,
        adapt: impl FnOnce(&mut Settings),
    ) -> Scenario<IsrModel> {
        let mut dice = Dice::new(seed, index);
        let profile = self.profile.unwrap_or_else(|| dice.pick(&Profile::ALL));
        let settings = self.settings(&mut dice, adapt);
        let mut weights = KindWeights::default();
        for (weight, row) in weights.iter_mut().zip(Operation::ROWS) {
            *weight = row.mix[profile as usize];
        }
        if let Some(left_out) = self.swarm {
            swarm(&mut weights, left_out, &mut dice);
        }
        for &(kind, weight) in &self.overrides {
            weights[kind.0] = weight;
        }
        let length = dice.within(&self.operations) as usize;
        guess::draw(&mut dice, &settings, &weights, length, &mut operations);
        Scenario::new(IsrModel::of(settings), operations)
    }
}
