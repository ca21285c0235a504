//! Scenes with feedback: a run repeats the scenes that have led to a rare place, and adds a few.
//!
//! Getting there costs more than going on. So scouts first try other scenes from there, on a copy of the cluster and
//! without checks. Later runs check the ways that they find.

use super::Strategy;
use super::lineage::Lineages;
use super::places::{Family, Place, Places};
use super::scenes::Scenes;
use super::windows::Windows;
use crate::Step;
use crate::standing::Standings;
use crate::world::{Effects, Simulator, World};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_engine::search::SequenceOptions;

/// Number of scouts of a run. Each tries one scene or two.
const SCOUTS: u8 = 16;

/// Some scenes, drawn by the dice of one sequence or of one of its scouts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Leg {
    pub sequence: u64,
    /// From 1; 0 for the sequence itself.
    pub scout: u8,
    pub scenes: u32,
    /// If not 0, it ends in mid-scene, after this step of the run.
    pub cut: u32,
}

/// The legs of a run. Only the last one is new.
#[derive(Clone, Debug)]
pub(super) struct Script(pub Vec<Leg>);

impl Script {
    pub fn ancestor(&self) -> u64 {
        self.0[0].sequence
    }
}

/// A place that a run has reached, with its last leg up to there, and the number of all its steps.
#[derive(Clone, Copy, Debug)]
pub(super) struct Visit {
    /// `None` for a panic.
    pub place: Option<Place>,
    pub scout: u8,
    pub scenes: u8,
    pub steps: u32,
}

/// Scenes in legs.
#[derive(Clone)]
struct Walker<'m> {
    simulator: Simulator<'m>,
    seed: u64,
    scenes: Scenes<'m>,
    places: Places,
    standings: Standings,
    /// Number of steps at the last look.
    looked: Option<u32>,
    /// Only for slow nodes, where they cost nothing in comparison.
    windows: Option<Box<Windows>>,
}

impl Walker<'_> {
    fn begin(&mut self, Leg { sequence, scout, .. }: Leg) {
        // The dice of the sequence itself draw its model.
        self.scenes.restyle(Dice::new(!self.seed ^ u64::from(scout) << 56, sequence));
    }

    /// The next step of the scene. In a `new` leg, adds the places of the last one to `visits`.
    fn step(&mut self, world: &World, new: Option<Leg>, visits: &mut Vec<Visit>) -> Option<Step> {
        let (simulator, Scenes { steps, length, .. }) = (self.simulator, &self.scenes);
        let new = new.filter(|leg| *steps < length - length / 8 && leg.scenes <= u8::MAX.into());
        if let Some((windows, Leg { scout, scenes, .. })) = self.windows.as_mut().zip(new) {
            let first = visits.len();
            windows.after(simulator, world, |digest| {
                let place = Some(Place::new(Family::Window, digest));
                if visits[first..].iter().all(|it| it.place != place) {
                    visits.push(Visit { place, scout, scenes: scenes as u8, steps: *steps });
                }
            });
        }
        let step = self.scenes.play(world)?;
        self.places.before(simulator, world, &step);
        if let Some(windows) = &mut self.windows {
            windows.before(simulator, world, &step, new.is_some());
        }
        Some(step)
    }

    /// Looks at the state after a scene. Adds its places to `visits`, if the scene is `new` and a run can go on there.
    fn look(&mut self, world: &World, new: Option<Leg>, visits: &mut Vec<Visit>) {
        let Scenes { steps, length, .. } = self.scenes;
        if self.looked.replace(steps) == Some(steps) {
            return;
        }
        self.standings = Standings::new(self.simulator, world);
        self.places.after_scene(world, &self.standings);
        if let Some(Leg { scout, scenes, .. }) = new.filter(|_| steps < length - length / 8)
            && let Ok(scenes) = scenes.try_into()
        {
            let first = visits.len();
            self.places.visit(self.simulator, (world, &self.standings), |place| {
                let place = Some(place);
                if visits[first..].iter().all(|it| it.place != place) {
                    visits.push(Visit { place, scout, scenes, steps });
                }
            });
        }
    }

    /// Tries other legs from here.
    fn scout(&self, world: &World, sequence: u64, visits: &mut Vec<Visit>) {
        let mut copy = world.clone();
        for scout in 1..=SCOUTS {
            let (mut walker, mut leg) = (self.clone(), Leg { sequence, scout, scenes: 0, cut: 0 });
            copy.clone_from(world);
            walker.begin(leg);
            let walked = caught(|| {
                while leg.scenes <= u32::from(scout % 2) {
                    leg.scenes += 1;
                    walker.scenes.plan(&copy, &walker.standings);
                    while let Some(step) = walker.step(&copy, Some(leg), visits) {
                        if copy
                            .apply(self.simulator, &step, &mut Effects::default(), None)
                            .is_halted()
                        {
                            return;
                        }
                    }
                    walker.look(&copy, Some(leg), visits);
                }
            });
            if walked.is_err() {
                let (scenes, steps) = (leg.scenes as u8, walker.scenes.steps);
                visits.push(Visit { place: None, scout, scenes, steps });
            }
        }
    }
}

/// A run by a script.
pub(super) struct Continued<'m> {
    walker: Walker<'m>,
    script: Script,
    /// Number of steps before which it does not end.
    shortest: u32,
    /// The current leg, and the number of its scenes that have begun.
    leg: usize,
    begun: u32,
    pub visits: Vec<Visit>,
    lineages: Option<&'m Lineages>,
}

impl<'m> Continued<'m> {
    pub fn new(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        seed: u64,
        script: Script,
    ) -> Self {
        let (scenes, shortest) = (Scenes::idle(simulator, options), *options.operations.start());
        let (places, standings, looked, visits) = Default::default();
        let walker = Walker {
            simulator,
            seed,
            scenes,
            places,
            standings,
            looked,
            windows: simulator.is_slow().then(Box::default),
        };
        Self { walker, script, shortest, leg: 0, begun: 0, visits, lineages: None }
    }

    /// Hands its visits over when it ends, so that it need not be repeated for them.
    pub fn reporting_to(self, lineages: &'m Lineages) -> Self {
        Self { lineages: Some(lineages), ..self }
    }
}

impl Strategy for Continued<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        let Self { walker, script: Script(legs), shortest, leg, begun, visits, lineages } = self;
        let last = legs.len() - 1;
        loop {
            let new = (*leg == last && *begun > 0).then_some(Leg { scenes: *begun, ..legs[last] });
            if legs[*leg].cut > 0 && legs[*leg].cut == walker.scenes.steps {
                walker.scenes.interrupt();
            }
            if let Some(step) = walker.step(world, new, visits) {
                return Some(step);
            }
            walker.look(world, new, visits);
            let is_done = *begun >= legs[*leg].scenes;
            if walker.scenes.is_over()
                || is_done && *leg == last && walker.scenes.steps >= *shortest
            {
                break;
            }
            if is_done && *leg < last {
                (*leg, *begun) = (*leg + 1, 0);
            }
            if *begun == 0 {
                // Real code would have to be replayed for each scout.
                if *leg == last && !walker.simulator.replica.is_replayed {
                    walker.scout(world, legs[last].sequence, visits);
                }
                walker.begin(legs[*leg]);
            }
            *begun += 1;
            walker.scenes.plan(world, &walker.standings);
        }
        if let Some(lineages) = lineages.take() {
            lineages.report((walker.seed, legs[last].sequence), std::mem::take(visits));
        }
        None
    }
}
