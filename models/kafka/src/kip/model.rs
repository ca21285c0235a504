//! The specifications as a [`Model`].

use crate::kip::names::{ReplicaNames, name, require_known};
use crate::kip::rules::Preset;
use crate::kip::state::{KipSettings, KipState};
use crate::kip::step::Step;
use crate::kip::{checks, panel, parameters, simplify};
use highwater_engine::model::{
    BadOperation, Capabilities, Checked, Facts, Identity, Model, Operation, Outcome, Parameter,
    Rule, Words,
};
use highwater_engine::panel::{Panel, Story};
use highwater_engine::search::shrink::Shrinking;
use highwater_invariants::{
    Canonical, Checker, Evidence, Findings, INVARIANTS, InvariantId, PropertyId, Renaming,
    SPECIFIED, Selection,
};
use serde_json::Value;

/// The models `kip:truncate-to-hw` to `kip:320`; the settings select one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KipModel {
    /// The constants and the rules.
    pub settings: KipSettings,
}

impl KipModel {
    /// A specification, small enough to explore within a second.
    pub const fn of(preset: Preset) -> Self {
        let rules = preset.rules();
        Self {
            settings: KipSettings {
                replicas: 3,
                log_size: 2,
                max_records: 2,
                max_leader_epoch: 1,
                rules,
            },
        }
    }

    /// The invariants of the specifications. They need no ghost state, so an exploration with only these has the same
    /// states as the specification.
    pub const SPECIFIED: Selection = SPECIFIED.without(InvariantId::ValidHighWatermark);

    /// The specified invariants, and `EpochOrder`. The other general invariants are about clients, packets, disks or a
    /// common high watermark, which this model lacks. `OwnHwMonotonicity` is not included, because a replica's own high
    /// watermark can decrease after an election, even in `kip:320`.
    pub const APPLICABLE: Selection = Self::SPECIFIED.with(InvariantId::EpochOrder);

    /// All available invariants, including those that are checked only if named.
    const KNOWN: Selection = Self::APPLICABLE
        .with(InvariantId::OwnHwMonotonicity)
        .with(InvariantId::RepeatableReads)
        .with(InvariantId::TruncationAboveOwnHw);
}

impl Model for KipModel {
    type State = KipState;
    type Operation = Step;
    type Answer = ();

    fn name(&self) -> &'static str {
        self.settings.rules.preset.command_line_name()
    }

    fn initial(&self) -> impl IntoIterator<Item = KipState> {
        [KipState::initial(&self.settings)]
    }

    fn operations(&self, state: &KipState) -> impl IntoIterator<Item = Step> {
        let mut steps = Vec::new();
        state.enabled(&mut steps);
        steps
    }

    #[inline]
    fn offer(&self, state: &KipState, offered: &mut Vec<Step>) {
        state.enabled(offered);
    }

    #[inline]
    fn apply(&self, state: &mut KipState, step: &Step) -> Outcome {
        if !state.is_enabled(*step) {
            return Outcome::Refused("it cannot happen in this state");
        }
        state.take(*step);
        Outcome::Applied(())
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters::parameters()
    }

    fn facts(&self) -> Facts {
        Facts { usual_length: Some(5..=40), legend: panel::LEGEND, ..Facts::of::<Self>() }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new().with(Shrinking::<Self> {
            complexity: |model, steps| simplify::complexity(&model.settings, steps),
            simpler_operations: |_, step, simpler| simplify::steps(*step, simpler),
            simpler_models: |model| {
                simplify::settings(&model.settings).map(|settings| Self { settings }).collect()
            },
            parts: |model| model.settings.replicas,
            without_part: |model, steps, replica| {
                let (settings, steps) = simplify::without_replica(&model.settings, steps, replica)?;
                Some((Self { settings }, steps))
            },
            renamed: |model, steps| (*model, simplify::renamed(steps)),
            ..Shrinking::default()
        })
    }

    /// This and all later specifications, with all their rules.
    fn corrected_variants(&self) -> Vec<Self> {
        let presets =
            Preset::ALL.into_iter().filter(|&preset| preset >= self.settings.rules.preset);
        let under = |preset: Preset| KipSettings { rules: preset.rules(), ..self.settings };
        presets.map(|preset| Self { settings: under(preset) }).collect()
    }

    fn take_over(&self, state: &mut KipState) {
        state.settings = self.settings;
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        parameters::rules()
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Ok(Renaming::all(self.settings.replicas))
    }

    fn identify_renamed(&self, state: &KipState, renaming: &Renaming, words: &mut Words) {
        state.encode_renamed(renaming, words);
    }

    /// Accepts only existing replicas.
    fn read_operation(&mut self, json: &Value) -> Result<Step, BadOperation> {
        let step = Step::from_json(json)?;
        let KipSettings { replicas, max_leader_epoch, .. } = self.settings;
        let mut named = Vec::new();
        step.map_replicas(|replica| {
            named.push(replica);
            Some(replica)
        });
        require_known(&named, replicas)?;
        if let [one, other] = named[..]
            && one == other
        {
            return Err(BadOperation::new("", format!("names {} twice", name(one))));
        }
        if let Some(epoch) = step.epoch().filter(|&epoch| epoch > max_leader_epoch) {
            let reason = format!("epoch {epoch} is beyond the last, {max_leader_epoch}");
            return Err(BadOperation::new("epoch", reason));
        }
        Ok(step)
    }

    fn in_rust(&self) -> String {
        format!(
            "highwater::kip::KipModel::of(highwater::kip::Preset::{:?})",
            self.settings.rules.preset
        )
    }

    fn draw(&self, state: &KipState, panel: &mut Panel) {
        panel::draw(state, panel);
    }

    fn tell(&self, state: &mut KipState, step: &Step, story: &mut Story) -> Outcome {
        if state.is_enabled(*step) {
            panel::tell(state, *step, story);
        }
        self.apply(state, step)
    }
}

impl Identity for KipState {
    #[inline]
    fn identify(&self, words: &mut Words) {
        self.encode(words);
    }
}

impl Checked for KipModel {
    type Ghost = Checker;

    fn properties(&self) -> Vec<PropertyId> {
        Self::KNOWN.among(&INVARIANTS).collect()
    }

    fn usual(&self) -> Selection {
        Self::APPLICABLE
    }

    fn usual_of_states(&self) -> Selection {
        Self::SPECIFIED
    }

    fn explain(&self, evidence: &Evidence) -> String {
        evidence.in_words(&ReplicaNames)
    }

    fn watch(&self, state: &KipState, selection: Selection, _findings: &mut Findings) -> Checker {
        Checker::new(selection, state)
    }

    #[inline]
    fn apply_watched(
        &self,
        state: &mut KipState,
        step: &Step,
        checker: &mut Checker,
        findings: &mut Findings,
    ) -> Outcome {
        let outcome = self.apply(state, step);
        checks::check(outcome, state, checker, findings)
    }

    #[inline]
    fn apply_offered(
        &self,
        _before: Option<&KipState>,
        state: &mut KipState,
        step: &Step,
        checker: &mut Checker,
        findings: &mut Findings,
    ) -> Outcome {
        debug_assert!(state.is_enabled(*step), "{step:?} is offered and not enabled");
        state.take(*step);
        checks::check(Outcome::Applied(()), state, checker, findings)
    }

    #[inline]
    fn identify_ghost(&self, checker: &Checker, words: &mut Words) {
        checker.encode(words);
    }

    fn identify_ghost_renamed(&self, checker: &Checker, renaming: &Renaming, words: &mut Words) {
        checker.encode_renamed(renaming, words);
    }
}
