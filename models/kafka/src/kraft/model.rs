//! The published models as a [`Model`].

use crate::kraft::preset::Preset;
use crate::kraft::settings::{KraftModel, KraftSettings, View};
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use crate::kraft::{panel, parameters, simplify, story};
use highwater_engine::model::{
    BadOperation, BadParameter, Kind, Model, Operation, Outcome, Parameter, Rule,
};
use highwater_engine::panel::{Legend, Panel, Story};
use serde_json::Value;
use std::ops::RangeInclusive;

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

    fn weight(kind: Kind) -> u32 {
        Step::ROWS[kind.0]
    }

    fn parameters() -> Vec<Parameter<Self>> {
        parameters::parameters()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        highwater_engine::model::check_parameters(self)?;
        self.settings.check()
    }

    fn usual_length(&self) -> Option<RangeInclusive<u32>> {
        Some(5..=40)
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

    fn rules() -> Vec<Rule<Self>> {
        parameters::rules()
    }

    fn for_exploration(&self) -> Self {
        Self { settings: self.settings.small() }
    }

    fn overlooks(&self) -> Option<&'static str> {
        let what = "counters, broker epochs to be given out and requests that were handled";
        (self.settings.view == View::Published).then_some(what)
    }

    fn complexity(&self, steps: &[Step]) -> u64 {
        simplify::complexity(&self.settings, steps)
    }

    fn simpler_operations(step: &Step, simpler: &mut Vec<Step>) {
        simplify::steps(*step, simpler);
    }

    fn parts(&self) -> usize {
        self.settings.brokers.into()
    }

    fn without_part(&self, steps: &[Step], broker: usize) -> Option<(Self, Vec<Step>)> {
        let (settings, steps) = simplify::without_broker(&self.settings, steps, broker)?;
        Some((Self { settings }, steps))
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

    fn legend() -> Legend {
        panel::LEGEND
    }

    fn draw(&self, state: &KraftState, panel: &mut Panel) {
        panel::draw(state, panel);
    }

    fn tell(&self, state: &mut KraftState, step: &Step, story: &mut Story) -> Outcome {
        story::tell(self, state, *step, story)
    }
}
