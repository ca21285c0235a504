//! The published models as a [`Model`].

use crate::kraft::preset::Preset;
use crate::kraft::settings::{KraftModel, KraftSettings, View};
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use crate::kraft::{panel, parameters, simplify, story};
use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Facts, Model, Operation, Outcome, Parameter, Rule,
};
use highwater_engine::panel::{Panel, Story};
use highwater_engine::search::shrink::Shrinking;
use serde_json::Value;

impl Model for KraftModel {
    type State = KraftState;
    type Operation = Step;
    type Answer = ();

    fn name(&self) -> &'static str {
        self.settings.preset.command_line_name()
    }

    fn initial(&self) -> impl IntoIterator<Item = KraftState> {
        [KraftState::initial(&self.settings)]
    }

    fn operations(&self, state: &KraftState) -> impl IntoIterator<Item = Step> {
        let mut steps = Vec::new();
        state.enabled(&mut steps);
        steps
    }

    #[inline]
    fn offer(&self, state: &KraftState, offered: &mut Vec<Step>) {
        state.enabled(offered);
    }

    #[inline]
    fn apply(&self, state: &mut KraftState, step: &Step) -> Outcome {
        if !state.is_enabled(*step) {
            return Outcome::Refused("it cannot happen in this state");
        }
        match state.take(*step) {
            Ok(()) => Outcome::Applied(()),
            Err(limit) => Outcome::Halted(limit),
        }
    }

    fn facts(&self) -> Facts {
        let overlooked = "counters, broker epochs to be given out and requests that were handled";
        Facts {
            weight: |kind| Step::ROWS[kind.0],
            usual_length: Some(5..=40),
            legend: panel::LEGEND,
            overlooks: (self.settings.view == View::Published).then_some(overlooked),
            ..Facts::of::<Self>()
        }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new().with(Shrinking::<Self> {
            complexity: |model, steps| simplify::complexity(&model.settings, steps),
            simpler_operations: |_, step, simpler| simplify::steps(*step, simpler),
            parts: |model| model.settings.brokers.into(),
            without_part: |model, steps, broker| {
                let (settings, steps) = simplify::without_broker(&model.settings, steps, broker)?;
                Some((Self { settings }, steps))
            },
            ..Shrinking::default()
        })
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters::parameters()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        highwater_engine::model::check_parameters(self)?;
        self.settings.check()
    }

    /// This published model and the later one, each with all its rules.
    fn corrected_variants(&self) -> Vec<Self> {
        let presets = Preset::ALL.into_iter().filter(|&preset| preset >= self.settings.preset);
        let under = |preset: Preset| {
            let rules = self.settings.rules.with_protections_of(preset);
            KraftSettings { preset, rules, ..self.settings }
        };
        presets.map(|preset| Self { settings: under(preset) }).collect()
    }

    fn take_over(&self, state: &mut KraftState) {
        state.settings = self.settings;
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        parameters::rules()
    }

    fn for_exploration(&self) -> Self {
        Self { settings: self.settings.small() }
    }

    /// Accepts only existing brokers.
    fn read_operation(&mut self, json: &Value) -> Result<Step, BadOperation> {
        let step = Step::from_json(json)?;
        simplify::require_known(step, self.settings.brokers)?;
        Ok(step)
    }

    fn in_rust(&self) -> String {
        let preset = self.settings.preset;
        format!("highwater::kraft::KraftModel::of(highwater::kraft::Preset::{preset:?})")
    }

    fn draw(&self, state: &KraftState, panel: &mut Panel) {
        panel::draw(state, panel);
    }

    fn tell(&self, state: &mut KraftState, step: &Step, story: &mut Story) -> Outcome {
        story::tell(self, state, *step, story)
    }
}
