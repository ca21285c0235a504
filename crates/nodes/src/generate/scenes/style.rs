//! The *style* of a run's scenes: their plot, and the probability of each kind of scene.

use crate::Fault;
use crate::generate::steps::WEIGHT_MAX;
use crate::interface::step::{self, KINDS};
use crate::world::Simulator;
use highwater_base::dice::Dice;
use highwater_engine::model::Kind;
use highwater_engine::search::SequenceOptions;

/// The strategy that draws the scenes.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(in crate::generate) enum Plot {
    /// See [`super::splits`].
    #[default]
    Splits,
    /// See [`super::stragglers`].
    Stragglers,
    /// See [`super::races`].
    Races,
    /// See [`super::incidents`].
    Incidents,
    /// See [`super::comebacks`].
    Comebacks,
    /// See [`super::successions`].
    Successions,
}

/// A slow search has too few runs to meet a race by chance. In a fast one, splits find the same bugs sooner.
#[inline]
pub(in crate::generate) fn has_races(simulator: Simulator<'_>) -> bool {
    simulator.keeps_instances() && simulator.controller.is_some() && simulator.log.is_some()
}

#[derive(Default)]
pub(super) struct Style {
    pub plot: Plot,
    /// The weights of scenes, by the kind of their first step. A delivery stands for late messages, a tick for progress.
    pub weights: [u32; KINDS],
    /// Whether each message leaves a copy, which may arrive late.
    pub keeps_copies: bool,
    /// A scene delays all messages in flight with probability 1 / `holds_one_in`.
    pub holds_one_in: u32,
    /// A scene draws a new side with probability 1 / `splits_one_in`.
    pub splits_one_in: u32,
    /// Selects the kinds of messages that straggle most.
    pub salt: u32,
}

impl Style {
    pub(super) fn draw(
        simulator: Simulator<'_>,
        options: &SequenceOptions,
        rng: &mut Dice,
    ) -> Self {
        let weights = draw_weights(simulator, options, rng);
        let keeps_copies = simulator.faults.has(Fault::Duplicate) && rng.chance(1, 4);
        let holds_one_in = rng.pick(&[1, 2, 4]);
        let splits_one_in = rng.pick(&[2, 4, 8]);
        // A race follows its phases, so it would ignore the user's weights.
        let is_race = has_races(simulator) && options.weights.is_empty() && rng.chance(3, 4);
        let has_operator = is_race && simulator.ids().any(|it| simulator.actions(it).count() > 0);
        let plot = match is_race {
            true if has_operator && rng.chance(2, 5) => Plot::Incidents,
            true => Plot::Races,
            false => Plot::Splits,
        };
        let keeps_copies = keeps_copies && !is_race;
        Self {
            plot,
            weights,
            keeps_copies,
            holds_one_in,
            splits_one_in,
            salt: rng.clone().below(u32::MAX),
        }
    }
}

/// Leaves out some kinds of scenes, and favours others (swarm testing).
fn draw_weights(
    simulator: Simulator<'_>,
    options: &SequenceOptions,
    rng: &mut Dice,
) -> [u32; KINDS] {
    let setup = simulator.setup;
    let mut weights = [0; KINDS];
    let stops = [Fault::Crash, Fault::PowerLoss, Fault::LoseDisk].map(|it| setup.faults.has(it));
    let of_stop = 6 / stops.iter().filter(|&&it| it).count().max(1) as u32;
    let usual = [
        (step::DELIVER, 6),
        (step::TIMEOUT, 6),
        (step::TICK, 6),
        (step::WRITE, 6 * u32::from(setup.has_writes)),
        (step::READ, 6 * u32::from(setup.has_reads)),
        (step::ACT, 6 * u32::from(setup.ids().any(|it| !setup.role(it).actions.is_empty()))),
        (step::CRASH, of_stop * u32::from(stops[0])),
        (step::POWER_LOSS, of_stop * u32::from(stops[1])),
        (step::LOSE_DISK, of_stop * u32::from(stops[2])),
    ];
    for (kind, weight) in usual {
        weights[kind.0] = weight * rng.pick(&[0, 1, 2, 4]);
    }
    for kind in step::OPTIONAL.filter(|&kind| simulator.declares(Kind(kind))) {
        weights[kind] = rng.pick(&[0, 0, 3, 12]);
    }
    weights[step::DELIVER.0] += 6;
    for &(kind, weight) in &options.weights {
        weights[kind.0] = weight.min(WEIGHT_MAX);
    }
    weights
}
