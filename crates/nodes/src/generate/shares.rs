//! Which strategy draws which run of a search.

use super::scenes::{
    COMEBACKS, Grammar, INCIDENTS, OUTAGES, READS, REELECTIONS, REJOINS, SCENES, STRAGGLERS,
};
use crate::Id;
use crate::interface::step;
use crate::world::Simulator;
use highwater_engine::search::SequenceOptions;

/// The strategy of a run.
#[derive(Clone, Copy)]
pub(super) enum Turn {
    Steps,
    Scenes(&'static Grammar),
    Guided,
}

impl Turn {
    pub(super) const fn is_guided(self) -> bool {
        matches!(self, Self::Guided)
    }
}

/// The strategies. A `--profile` selects the one of its name, or else draws single steps.
const STRATEGIES: [(&str, Turn); 10] = [
    ("scenes", Turn::Scenes(&SCENES)),
    ("stragglers", Turn::Scenes(&STRAGGLERS)),
    ("rejoins", Turn::Scenes(&REJOINS)),
    ("comebacks", Turn::Scenes(&COMEBACKS)),
    ("reelections", Turn::Scenes(&REELECTIONS)),
    ("reads", Turn::Scenes(&READS)),
    ("outages", Turn::Scenes(&OUTAGES)),
    ("incidents", Turn::Scenes(&INCIDENTS)),
    ("steps", Turn::Steps),
    ("guided", Turn::Guided),
];

/// The share of each strategy, in percent.
type Row = [u32; STRATEGIES.len()];

/// Number of runs in the opening. Guided runs find next to nothing until their corpus has grown.
const OPENING_RUNS: u64 = 256;

/// The shares in the opening of a search, and after it.
#[derive(Clone, Copy)]
pub(super) struct Shares([Row; 2]);

#[rustfmt::skip]
const WITHOUT_CONTROLLER: Shares = Shares([
    // scenes, stragglers, rejoins, comebacks, reelections, reads, outages, incidents, steps, guided
    [  45,     18,         0,       10,        0,           12,    5,       0,         10,    0],
    [  20,     11,         0,       10,        0,           10,    3,       0,         6,     40],
]);

/// Late decisions and reports cause most bugs between nodes and a controller.
#[rustfmt::skip]
const WITH_CONTROLLER: Shares = Shares([
    [  33,     25,         14,      4,         5,           5,     9,       0,         5,     0],
    [  13,     18,         13,      2,         5,           4,     9,       0,         3,     33],
]);

/// For a controller that takes an operator's commands.
#[rustfmt::skip]
const WITH_OPERATOR: Shares = Shares([
    [  29,     22,         12,      4,         5,           4,     4,       15,        5,     0],
    [  12,     16,         11,      2,         5,           3,     4,       16,        3,     28],
]);

impl Shares {
    pub(super) fn of(simulator: Simulator<'_>, options: &SequenceOptions) -> Self {
        let only = |name| Self([STRATEGIES.map(|it| 100 * u32::from(it.0 == name)); 2]);
        match options.profile {
            Some(profile) if STRATEGIES.iter().any(|it| it.0 == profile.name) => only(profile.name),
            Some(_) => only("steps"),
            // Weights describe single steps, and a simulation does not let scenes choose its messages.
            None if options.weights.iter().any(|it| it.0 != step::WARM_START)
                || simulator.factories.simulation.is_some() =>
            {
                only("steps")
            }
            None => {
                let Self([opening, later]) = match simulator.controller {
                    None => WITHOUT_CONTROLLER,
                    Some(_) if simulator.actions(Id::CONTROLLER).count() == 0 => WITH_CONTROLLER,
                    Some(_) => WITH_OPERATOR,
                };
                // Goals that a program declares guide it from the start.
                Self([
                    if simulator.declared.situations.is_empty() { opening } else { later },
                    later,
                ])
            }
        }
    }

    pub(super) fn has_guided_runs(self) -> bool {
        self.0
            .iter()
            .flat_map(|row| row.iter().zip(STRATEGIES))
            .any(|(&share, it)| share > 0 && it.1.is_guided())
    }

    /// Multiples of the golden ratio spread the turns evenly. They have no period, so each strategy gets each stress.
    pub(super) fn turn(self, run: u64) -> Turn {
        let row = self.0[usize::from(run >= OPENING_RUNS)];
        let point = (((run.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) * 100) >> 32) as u32;
        let mut end = 0;
        let turn = row.into_iter().zip(STRATEGIES).find(|(share, _)| {
            end += share;
            point < end
        });
        turn.expect("the shares add up to 100").1.1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn guided_runs_get_their_share_of_each_stress_period() {
        assert!(
            [WITHOUT_CONTROLLER, WITH_CONTROLLER, WITH_OPERATOR]
                .iter()
                .flat_map(|it| it.0)
                .all(|row| row.iter().sum::<u32>() == 100)
        );
        assert!(!(0..OPENING_RUNS).any(|run| WITHOUT_CONTROLLER.turn(run).is_guided()));
        for period in [1, 7, 19, 23, 29, 47, 67, 151] {
            let runs = (0..1000).map(|it| OPENING_RUNS + it * period);
            let guided = runs.filter(|&run| WITHOUT_CONTROLLER.turn(run).is_guided()).count();
            assert!((380..=420).contains(&guided), "{period}: {guided}");
        }
    }
}
