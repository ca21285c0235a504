//! `AsyncIsr` as a [`Model`].

use crate::kip::async_isr::state::{
    AsyncIsrSettings, AsyncIsrState, HwOver, LEADER, Messages, Versioned,
};
use crate::kip::async_isr::steps::AsyncIsrStep;
use crate::kip::async_isr::{panel, parameters, simplify};
use crate::kip::checks;
use crate::kip::names::{ReplicaNames, require_known};
use crate::kip::panel::LEGEND;
use crate::kip::state::nodes_of;
use highwater_engine::model::{
    BadOperation, Capabilities, Checked, Facts, Identity, Model, Operation, Outcome, Parameter,
    Rule, Words,
};
use highwater_engine::panel::{Panel, Story};
use highwater_engine::search::shrink::Shrinking;
use highwater_invariants::{
    Canonical, Checker, Evidence, Findings, InvariantId, NodeId, PropertyId, Renaming, Selection,
    Sink,
};
use serde_json::Value;

/// The model `kip:async-isr`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AsyncIsrModel {
    /// The constants, and the rule for the high watermark.
    pub settings: AsyncIsrSettings,
}

impl Model for AsyncIsrModel {
    type State = AsyncIsrState;
    type Operation = AsyncIsrStep;
    type Answer = ();

    fn name(&self) -> &'static str {
        "kip:async-isr"
    }

    fn initial(&self) -> impl IntoIterator<Item = AsyncIsrState> {
        [AsyncIsrState::initial(&self.settings)]
    }

    fn operations(&self, state: &AsyncIsrState) -> impl IntoIterator<Item = AsyncIsrStep> {
        let of_replicas = state.replicas().flat_map(|replica| {
            [
                AsyncIsrStep::ControllerShrinkIsr { replica },
                AsyncIsrStep::LeaderRequestShrink { replica },
                AsyncIsrStep::LeaderRequestExpand { replica },
                AsyncIsrStep::FollowerReplicate { replica },
            ]
        });
        let requests = state.requests.iter().filter(|one| one.version == state.controller.version);
        let requests =
            requests.map(|message| AsyncIsrStep::ControllerHandleRequest { isr: message.isr });
        let updates = state
            .updates
            .iter()
            .map(|Versioned { isr, version }| AsyncIsrStep::LeaderHandleUpdate { isr, version });
        let all = of_replicas.chain([AsyncIsrStep::LeaderWrite]).chain(requests).chain(updates);
        all.filter(|&step| state.is_enabled(step))
    }

    fn apply(&self, state: &mut AsyncIsrState, step: &AsyncIsrStep) -> Outcome {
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
        Facts { usual_length: Some(5..=40), legend: LEGEND, ..Facts::of::<Self>() }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new().with(Shrinking::<Self> {
            complexity: |model, _| simplify::complexity(&model.settings),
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

    fn corrected_variants(&self) -> Vec<Self> {
        let settings = AsyncIsrSettings { hw_over: HwOver::Both, ..self.settings };
        vec![Self { settings }]
    }

    fn take_over(&self, state: &mut AsyncIsrState) {
        state.settings = self.settings;
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        parameters::rules()
    }

    fn title(&self) -> String {
        match self.settings.hw_over {
            HwOver::Both => self.name().into(),
            other => format!("{}, HW over {}", self.name(), other.name()),
        }
    }

    /// The leader is fixed; its followers are interchangeable.
    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        let leader = NodeId::new(LEADER.into());
        let all = Renaming::all(self.settings.replicas).into_iter();
        Ok(all.filter(|renaming| renaming.node(leader) == leader).collect())
    }

    fn identify_renamed(&self, state: &AsyncIsrState, renaming: &Renaming, words: &mut Words) {
        state.identify_renamed(renaming, words);
    }

    /// Accepts only existing replicas.
    fn read_operation(&mut self, json: &Value) -> Result<AsyncIsrStep, BadOperation> {
        let step = AsyncIsrStep::from_json(json)?;
        let mut named = Vec::new();
        step.map_replicas(|replica| {
            named.push(replica);
            Some(replica)
        });
        require_known(&named, self.settings.replicas)?;
        let last = self.settings.max_version;
        match step {
            AsyncIsrStep::LeaderHandleUpdate { version, .. } if version > last => {
                let reason = format!("version {version} is beyond the last, {last}");
                Err(BadOperation::new("version", reason))
            }
            _ => Ok(step),
        }
    }

    fn in_rust(&self) -> String {
        "highwater::kip::AsyncIsrModel::default()".into()
    }

    fn draw(&self, state: &AsyncIsrState, panel: &mut Panel) {
        panel::draw(state, panel);
    }

    fn tell(&self, state: &mut AsyncIsrState, step: &AsyncIsrStep, story: &mut Story) -> Outcome {
        if state.is_enabled(*step) {
            panel::tell(*step, story);
        }
        self.apply(state, step)
    }
}

impl Default for AsyncIsrModel {
    /// The specification, small enough to explore within a second.
    fn default() -> Self {
        let hw_over = HwOver::default();
        Self { settings: AsyncIsrSettings { replicas: 3, max_offset: 2, max_version: 2, hw_over } }
    }
}

impl Identity for AsyncIsrState {
    fn identify(&self, words: &mut Words) {
        self.identify_renamed(&Renaming::identity(self.settings.replicas), words);
    }
}

impl AsyncIsrState {
    fn identify_renamed(&self, renaming: &Renaming, words: &mut Words) {
        let set = |isr| u64::from(renaming.set(nodes_of(isr)).bits());
        let versioned = |one: Versioned| set(one.isr) << 4 | u64::from(one.version);
        let messages = |messages: Messages| {
            messages.iter().fold(0, |all, message| {
                all | 1 << (u32::from(message.version) * 16 + set(message.isr) as u32)
            })
        };
        let offsets = renaming.in_new_order().map(|node| self.offsets[node.index()]);
        let offsets = offsets.fold(0, |word, offset| word << 4 | u64::from(offset));
        let pending = set(self.pending_isr) << 4 | u64::from(self.pending_version);
        words.word(
            versioned(self.controller) << 40
                | versioned(self.leader) << 32
                | pending << 16
                | offsets,
        );
        words.word(messages(self.requests));
        words.word(messages(self.updates));
    }
}

impl Checked for AsyncIsrModel {
    type Ghost = Checker;

    /// This specification has no records, so the general invariants do not apply.
    fn properties(&self) -> Vec<PropertyId> {
        vec![InvariantId::ValidHighWatermark]
    }

    fn explain(&self, evidence: &Evidence) -> String {
        evidence.in_words(&ReplicaNames)
    }

    fn watch(
        &self,
        state: &AsyncIsrState,
        selection: Selection,
        _findings: &mut Findings,
    ) -> Checker {
        Checker::new(selection, state)
    }

    fn apply_watched(
        &self,
        state: &mut AsyncIsrState,
        step: &AsyncIsrStep,
        checker: &mut Checker,
        findings: &mut Findings,
    ) -> Outcome {
        checks::check(self.apply(state, step), state, checker, findings)
    }

    fn identify_ghost(&self, checker: &Checker, words: &mut Words) {
        checker.encode(words);
    }

    fn identify_ghost_renamed(&self, checker: &Checker, renaming: &Renaming, words: &mut Words) {
        checker.encode_renamed(renaming, words);
    }
}
