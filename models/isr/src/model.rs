//! The partition as a [`Model`] that engines drive.

use crate::encode::encode_future;
use crate::shrinking::shrinking;
use crate::{
    Branch, Offers, Operation, Outcome, Partition, Rules, Settings, Trace, panel, parameters,
};
use highwater_engine::model;
use highwater_engine::model::rows::{FromJson, ToJson, ToWords};
use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Class, Facts, Identity, Model, Operation as _,
    Parameter, Rule, Words,
};
use highwater_engine::panel::{Panel, Story};
use highwater_invariants::{Renaming, Sink};
use highwater_ticks::kernel::Untraced;
use highwater_ticks::{ScenarioNames, Variant, cluster_model, log_classes, log_model};
use serde_json::Value;
use std::sync::{Arc, LazyLock};

/// The model `isr`: a partition, and the operations offered to it.
#[derive(Clone, Debug)]
pub struct IsrModel {
    /// The partition's configuration.
    pub settings: Settings,
    /// Which operations [`Model::operations`] offers; scenarios may use any.
    pub offers: Offers,
    /// Names of nodes, keys and values, if the scenario has any.
    pub names: Option<Arc<ScenarioNames>>,
}

impl Default for IsrModel {
    fn default() -> Self {
        Self::of(Settings::DEFAULTS)
    }
}

impl IsrModel {
    /// A partition with this configuration.
    pub fn of(settings: Settings) -> Self {
        Self { settings, offers: Offers::default(), names: None }
    }

    /// The model with other offered operations.
    #[must_use]
    pub fn offering(self, offers: Offers) -> Self {
        Self { offers, ..self }
    }

    /// The model with another configuration.
    #[must_use]
    pub fn with(&self, settings: Settings) -> Self {
        Self { settings, ..self.clone() }
    }

    /// The names of nodes, keys and values.
    pub fn names(&self) -> &ScenarioNames {
        static NUMBERED: LazyLock<ScenarioNames> = LazyLock::new(ScenarioNames::default);
        self.names.as_deref().unwrap_or(&NUMBERED)
    }

    /// Runs `act`, and reports its events to `story`.
    pub(super) fn traced<T>(&self, story: &mut Story, act: impl FnOnce(&mut Trace) -> T) -> T {
        let mut trace = Trace::recording();
        let result = act(&mut trace);
        trace.report(self.names(), story);
        result
    }
}

impl Model for IsrModel {
    type State = Partition;
    type Operation = Operation;
    type Answer = Outcome;

    cluster_model!("isr", "isr::IsrModel");
    log_model!(Operation);

    fn initial(&self) -> impl IntoIterator<Item = Partition> {
        [Partition::new(self.settings, &mut Untraced)]
    }

    fn offer(&self, state: &Partition, offered: &mut Vec<Operation>) {
        self.offers.offer(state, offered);
    }

    fn apply(&self, state: &mut Partition, operation: &Operation) -> model::Outcome<Outcome> {
        state.apply(*operation, &mut Untraced).of_run(state)
    }

    fn facts(&self) -> Facts {
        Facts {
            usual_length: Some(5..=40),
            classes: log_classes!(Operation),
            describe_class: |_| "a crash that loses unsynced entries; `crash` then loses none",
            usual_bounds: "write+submit=2,read,controller_elect=1,crash_losing=1,restart,isolate=1,heal=1,tick",
            branches: Branch::WORDS,
            legend: panel::LEGEND,
            ..Facts::of::<Self>()
        }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new().with(shrinking())
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters::parameters()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        parameters::complete(self)
    }

    fn corrected_variants(&self) -> Vec<Self> {
        let guards = highwater_ticks::Rules::of(Variant::Hardened);
        let rules = Rules { guards, ..self.settings.rules };
        vec![self.with(Settings { rules, ..self.settings })]
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        parameters::rules()
    }

    fn title(&self) -> String {
        self.settings.rules.to_string()
    }

    /// Small numbers, writes of fresh values, and no faults of single messages or link directions.
    fn for_exploration(&self) -> Self {
        let settings = Settings { rules: self.settings.rules, ..Settings::SMALL };
        self.with(settings).offering(Offers::FRESH)
    }

    fn offering_like(&self, operations: &[Operation]) -> Self {
        self.clone().offering(Offers::like(operations))
    }

    /// A refused write refreshes the ISR first, which can remove a follower.
    const REFUSAL_CHANGES_STATE: bool = true;

    fn refuses_at_once(&self, state: &Partition, operation: &Operation) -> bool {
        state.admit(*operation).is_err()
    }

    fn identify(&self, state: &Partition, words: &mut Words) {
        let are_fresh = self.offers.values.is_none();
        if are_fresh && !state.pending.has_repeated {
            words.tell_writes_by_content();
        }
        state.identify(words);
        if are_fresh {
            // The next fresh value depends on the number of writes.
            words.word(state.pending.submitted.into());
        }
    }

    /// If every write has a fresh value, no state recurs, so the full identity is used, including the common log
    /// prefix.
    fn identify_future(&self, state: &Partition, words: &mut Words) {
        if self.offers.values.is_none() {
            self.identify(state, words);
        } else {
            encode_future(state, self.offers.has_losses(), words);
        }
    }

    /// Packets due at the same tick arrive in the order in which the leader visits its followers, and the partition is
    /// refreshed after each. So a follower may be removed for lag just before its own packet arrives.
    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Err("names of nodes matter to the model isr: packets of one tick arrive in the order of \
             the configuration, and lag is looked at between them"
            .into())
    }

    fn write_operation(&self, operation: &Operation) -> Value {
        let mut json = ToJson::new(operation.kind_name(), self.names());
        operation.visit(&mut json);
        let mut json = json.finish();
        // The level comes last, followed by a read's node.
        if let Value::Object(fields) = &mut json {
            let level = fields.shift_remove_entry("ack").or(fields.shift_remove_entry("level"));
            let node = level.as_ref().and_then(|_| fields.shift_remove_entry("node"));
            fields.extend(level.into_iter().chain(node));
        }
        json
    }

    /// Assigns ids to new keys and values.
    fn read_operation(&mut self, json: &Value) -> Result<Operation, BadOperation> {
        let nodes = self.settings.nodes;
        let numbered = || Arc::new(ScenarioNames::new(ScenarioNames::default().node_names(nodes)));
        let names = Arc::make_mut(self.names.get_or_insert_with(numbered));
        let (kind, mut fields) = FromJson::of::<Operation>(json, names)?;
        let operation = Operation::supplied(kind, &mut fields)?;
        fields.finish()?;
        Ok(operation)
    }

    fn operation_in_words(&self, operation: &Operation) -> String {
        let mut words = ToWords::new(operation.kind_name(), operation.template(), self.names());
        operation.visit(&mut words);
        words.finish()
    }

    fn answer_in_words(&self, answer: &Outcome) -> String {
        answer.in_words(self.names())
    }

    fn draw(&self, state: &Partition, panel: &mut Panel) {
        panel::draw(state, self.names(), panel);
    }

    fn tell_start(&self, start: usize, story: &mut Story) -> Option<Partition> {
        (start == 0).then(|| self.traced(story, |trace| Partition::new(self.settings, trace)))
    }

    fn tell(
        &self,
        state: &mut Partition,
        operation: &Operation,
        story: &mut Story,
    ) -> model::Outcome<Outcome> {
        let outcome = self.traced(story, |trace| state.apply(*operation, trace));
        story.answer(outcome.in_words(self.names()));
        outcome.of_run(state)
    }
}
