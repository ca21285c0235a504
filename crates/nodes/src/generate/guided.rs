//! A guided run: it repeats the prefix of its script, and then mutates it by appending scenes.

use super::Strategy;
use super::coverage::Coverage;
use super::features::{Hit, Hits};
use super::scenes::{Grammar, Scenes};
use super::script::{Script, Segment};
use crate::Step;
use crate::world::{Simulator, World};
use highwater_engine::search::SequenceOptions;

pub(super) struct GuidedRun<'m> {
    script: Script,
    scenes: Scenes<'m>,
    coverage: Coverage<'m>,
    /// Number of segments that have begun. The one after the prefix is new.
    segments: usize,
    /// Number of scenes that had begun before this segment.
    begun: u32,
    /// Minimum number of steps.
    shortest: u32,
    hits: Hits,
    report: Option<Box<dyn FnOnce(Vec<Hit>) + 'm>>,
}

impl<'m> GuidedRun<'m> {
    pub(super) fn new(
        simulator: Simulator<'m>,
        options: &'m SequenceOptions,
        script: Script,
    ) -> Self {
        let mut rng = script.rng(0);
        Self {
            scenes: Scenes::new(simulator, options, Grammar::any(&mut rng), rng).of_full_length(),
            script,
            coverage: Coverage::new(simulator),
            segments: 0,
            begun: 0,
            shortest: *options.operations.start(),
            hits: Hits::default(),
            report: None,
        }
    }

    /// Calls `report` with the run's hits when it ends, which saves repeating the run.
    pub(super) fn reporting(self, report: Box<dyn FnOnce(Vec<Hit>) + 'm>) -> Self {
        Self { report: Some(report), ..self }
    }

    pub(crate) fn take_hits(&mut self) -> Vec<Hit> {
        std::mem::take(&mut self.hits.all)
    }

    /// Begins the next segment, if the last one has ended. Returns whether the current one is new.
    fn advance(&mut self, world: &World) -> bool {
        let Self { script, scenes, segments, .. } = self;
        let has_ended =
            |index| script.prefix.get(index).is_some_and(|it: &Segment| scenes.steps >= it.until);
        if segments.checked_sub(1).is_none_or(has_ended) {
            if *segments == script.prefix.len() {
                self.coverage.end_prefix(world);
            }
            if *segments > 0 {
                scenes.branch(world, script.rng(*segments));
            }
            *segments += 1;
            self.begun = scenes.begun;
        }
        *segments > script.prefix.len()
    }
}

impl Strategy for GuidedRun<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        let is_new = self.advance(world);
        let Scenes { steps, length, .. } = self.scenes;
        // A run that is nearly over is no use as a prefix.
        let has_features = is_new && steps < length - length / 8;
        self.hits.steps = steps;
        self.coverage.after_step(world, self.scenes.observe(world), &mut self.hits);
        let begun = self.scenes.begun;
        let step = self.scenes.next(world);
        let is_between_scenes = self.scenes.begun > begun;
        let is_past_prefix = steps > self.script.prefix.last().map_or(0, |it| it.until);
        if is_between_scenes && has_features && is_past_prefix {
            self.coverage.after_scene(world, &mut self.hits);
        }
        let has_enough = begun - self.begun >= self.script.new_scenes() && steps >= self.shortest;
        if let Some(step) = step.filter(|_| !(is_new && is_between_scenes && has_enough)) {
            self.coverage.before_step(world, &step, has_features);
            return Some(step);
        }
        self.report.take()?(self.take_hits());
        None
    }
}
