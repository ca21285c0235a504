//! Pictures of runs of a cluster, from requests in the format of golden runs.

use crate::family::protocol::Variant;
use crate::family::running::Running;
use highwater_engine::model::{Facts, Identity, Model, Outcome, Words};
use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Panel, Story};
use highwater_engine::property::{Properties, Property};
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioFile;
use highwater_render::Picture;
use serde_json::{Value, json};

/// A model of a cluster with the operations and answers of golden runs.
#[derive(Clone, Debug)]
pub(super) struct GoldenModel {
    title: String,
    /// The cluster before the first request.
    new: RunState,
}

/// A run so far.
#[derive(Clone, Debug)]
pub(super) struct RunState {
    run: Box<dyn Running>,
    /// Number of events already reported.
    reported: usize,
}

/// A picture of the run of a cluster with these operations.
pub(super) fn picture(
    title: String,
    variant: &Variant,
    configuration: &Value,
    operations: Vec<Value>,
) -> Picture {
    let run = (variant.run)(configuration).expect("an experiment's configuration must be valid");
    let model = GoldenModel { title, new: RunState { run, reported: 0 } };
    Picture::of(&ScenarioFile::new(Scenario { model, start: 0, operations }))
}

/// An incomplete identity is enough, because this model is used only for pictures.
impl Identity for RunState {
    const IS_COMPLETE: bool = false;

    fn identify(&self, words: &mut Words) {
        std::hash::Hash::hash(&self.run.state().to_string(), words);
    }
}

impl Model for GoldenModel {
    type State = RunState;
    type Operation = Value;
    type Answer = Value;

    fn name(&self) -> &'static str {
        self.new.run.format()
    }

    fn title(&self) -> String {
        self.title.clone()
    }

    fn initial(&self) -> impl IntoIterator<Item = RunState> {
        [self.new.clone()]
    }

    fn operations(&self, _: &RunState) -> impl IntoIterator<Item = Value> {
        []
    }

    fn apply(&self, state: &mut RunState, operation: &Value) -> Outcome<Value> {
        match state.run.apply(operation) {
            Ok(answer) => Outcome::Applied(answer),
            Err(_) => Outcome::Refused("there is no such operation"),
        }
    }

    fn operation_in_words(&self, operation: &Value) -> String {
        operation_in_words(operation)
    }

    fn answer_in_words(&self, answer: &Value) -> String {
        answer_in_words(answer)
    }

    fn facts(&self) -> Facts {
        Facts {
            legend: Legend { group: "ISR", committed: "HW", marks: &[] },
            ..Facts::of::<Self>()
        }
    }

    fn draw(&self, state: &RunState, panel: &mut Panel) {
        draw(&state.run.state(), panel);
    }

    fn tell_start(&self, _start: usize, story: &mut Story) -> Option<RunState> {
        let RunState { run, .. } = self.new.clone();
        Some(RunState { reported: run.tell(0, story), run })
    }

    fn tell(&self, state: &mut RunState, operation: &Value, story: &mut Story) -> Outcome<Value> {
        let outcome = self.apply(state, operation);
        state.reported = state.run.tell(state.reported, story);
        outcome
    }
}

impl Properties for GoldenModel {
    const PROPERTIES: &'static [Property<Self>] = &[];
}

fn draw(state: &Value, panel: &mut Panel) {
    panel.tick = state["tick"].as_u64();
    panel.committed = state["high_watermark"].as_u64();
    let leader = state.get("leader").or(state.get("primary")).and_then(Value::as_str);
    let leader = leader.filter(|leader| !leader.is_empty());
    panel.facts = leader.map(|leader| ("leader", leader.to_owned())).into_iter().collect();
    for (field, fact) in [("leader_epoch", "epoch"), ("timeline", "timeline")] {
        if let Some(value) = state.get(field) {
            panel.facts.push((fact, value.to_string()));
        }
    }
    let isr: Vec<_> =
        state["isr"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    if !isr.is_empty() {
        panel.facts.push(("ISR", isr.join(" ")));
    }
    for (place, (name, node)) in state["nodes"].as_object().into_iter().flatten().enumerate() {
        let actor = panel.actor(place);
        actor.name.clone_from(name);
        actor.looks = Looks::of([
            (Look::Leads, leader == Some(name)),
            (Look::Member, isr.contains(&name.as_str())),
            (Look::Down, node["alive"] == json!(false)),
        ]);
        // A log already shows the data.
        let data =
            node["data"].as_object().filter(|data| node["log"].is_null() && !data.is_empty());
        let data = data.map(|data| {
            let data = data.iter().map(|(key, value)| format!("{key}={}", text(value)));
            ("", data.collect::<Vec<_>>().join(" "))
        });
        actor.cells = data.into_iter().collect();
        for (field, cell) in
            [("offset", "offset"), ("applied_lsn", "LSN"), ("current_term", "term")]
        {
            if let Some(value) = node.get(field) {
                actor.cells.push((cell, value.to_string()));
            }
        }
        let log = node["log"].as_array().into_iter().flatten().map(|entry| LogEntry {
            epoch: entry[1].as_i64().unwrap_or_default(),
            text: if entry[2].is_null() {
                "no-op".into()
            } else {
                format!("{}={}", text(&entry[2]), text(&entry[3]))
            },
        });
        actor.log.write(log.collect());
    }
}

/// A string without quotation marks, or any other value as JSON.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// An operation on one line, as in `write k=v LEADER`.
fn operation_in_words(operation: &Value) -> String {
    let mut fields = operation.as_object().cloned().unwrap_or_default();
    let mut take = |field: &str| fields.shift_remove(field).map(|value| text(&value));
    let mut words = vec![take("op").unwrap_or_default().replace('_', " ")];
    if operation.get("value").is_some() {
        words.extend(take("key").zip(take("value")).map(|(key, value)| format!("{key}={value}")));
    }
    for (name, value) in &fields {
        match value {
            Value::String(_) => words.push(text(value)),
            Value::Bool(true) => words.push(name.replace('_', " ")),
            Value::Null | Value::Bool(false) => {}
            value => words.push(format!("{} {value}", name.replace('_', " "))),
        }
    }
    words.join(" ")
}

/// The answer of an operation, on one line.
fn answer_in_words(answer: &Value) -> String {
    if let Some(error) = answer.get("error") {
        return format!("{}: {}", text(&error["type"]), text(&error["message"]));
    }
    if let Some(accepted) = answer.get("accepted") {
        let how = if *accepted == json!(true) { "accepted" } else { "not accepted" };
        return format!("{how} at {}: {}", answer["offset"], text(&answer["message"]));
    }
    if let Some(value) = answer.get("value") {
        let value = if value.is_null() { "nothing".into() } else { text(value) };
        return format!("{value}, by {} at {}", text(&answer["node"]), answer["offset"]);
    }
    let fields = answer.as_object().into_iter().flatten();
    let fields: Vec<_> = fields.map(|(name, value)| format!("{name} {}", text(value))).collect();
    if fields.is_empty() { "done".into() } else { fields.join(", ") }
}
