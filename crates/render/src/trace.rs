//! Lists all events of a run, with every detail. Only their text is kept in memory.

use highwater_base::text::harmless;
use highwater_engine::model::Checked;
use highwater_engine::panel::{Event, EventKind, Panel, Record, Story};
use highwater_engine::run::{Phase, caught, resolved};
use highwater_engine::scenario::ScenarioFile;
use serde_json::json;
use serde_json::value::RawValue;

/// A moment of a run.
enum Moment {
    Beginning,
    /// The operation with this number, from 1, and its text.
    Operation(usize, String),
    Phase(Phase),
}

/// Runs a scenario, and passes the events of each moment to `visit`.
fn replay<M: Checked>(file: &ScenarioFile<M>, mut visit: impl FnMut(Moment, Vec<Record>)) {
    let (scenario, model) = (&file.scenario, &file.scenario.model);
    let mut story = Story::recording();
    let Some(mut state) = model.tell_start(scenario.start, &mut story) else { return };
    let mut panel = Panel::default();
    model.draw(&state, &mut panel);
    let mut visit = |moment, story: &mut Story| visit(moment, records_of(story, &panel));
    visit(Moment::Beginning, &mut story);
    for (index, operation) in scenario.operations.iter().enumerate() {
        let words = model
            .operation_in_words(resolved(model, &state, operation).as_ref().unwrap_or(operation));
        // A panic ends the events. The picture of the run reports it.
        let outcome = caught(|| model.tell(&mut state, operation, &mut story));
        visit(Moment::Operation(index + 1, words), &mut story);
        if !outcome.is_ok_and(|outcome| !outcome.is_halted()) {
            return;
        }
    }
    if file.scenario.model.run_facts().later_phases.is_some() {
        let halted = caught(|| model.tell_settling(&mut state, &mut story));
        visit(Moment::Phase(Phase::Quiescence), &mut story);
        if halted == Ok(None) {
            let _ = caught(|| model.tell_recovery(&mut state, &mut story));
            visit(Moment::Phase(Phase::Recovery), &mut story);
        }
    }
}

/// The records since the last call. A model that reports none has its events converted.
fn records_of(story: &mut Story, panel: &Panel) -> Vec<Record> {
    let (records, events) = (story.take_records(), story.take());
    if !records.is_empty() {
        return records;
    }
    let name = |actor: usize| panel.actors.get(actor).map(|actor| &actor.name);
    let record = |event: Event| {
        let details = match event.message.map(|place| story.message(place)) {
            Some(it) => json!({"from": name(it.from), "to": name(it.to), "message": it.words}),
            None => {
                json!({"node": event.actor.and_then(name), "words": event.kind.in_words(&event.values)})
            }
        };
        Record { tick: event.tick.unwrap_or(0), kind: event.kind.name, details }
    };
    events.into_iter().filter(|event| *event.kind != EventKind::STEP).map(record).collect()
}

/// All events of a scenario as text, one a line, below their operations. Empty if the model reports only operations.
pub fn trace_text<M: Checked>(file: &ScenarioFile<M>) -> String {
    let mut text = String::new();
    let mut sequence = 0;
    replay(file, |moment, records| {
        match moment {
            Moment::Beginning => text.push_str("-- creation\n"),
            Moment::Operation(number, words) => {
                text.push_str(&format!("-- operation {number}: {}\n", harmless(&words)));
            }
            Moment::Phase(Phase::Recovery) => {}
            Moment::Phase(_) => text.push_str("-- after the last operation\n"),
        }
        for Record { tick, kind, details } in records {
            text.push_str(&format!("{sequence:>5} @{tick:<4} {kind} {details}\n"));
            sequence += 1;
        }
    });
    if sequence == 0 { String::new() } else { text }
}

/// All events of a scenario, as a JSON array.
///
/// # Errors
/// If the array is not valid JSON, which should not happen.
pub fn trace_json<M: Checked>(file: &ScenarioFile<M>) -> Result<Box<RawValue>, serde_json::Error> {
    let mut text = String::from("[");
    let mut sequence = 0;
    replay(file, |_, records| {
        for Record { tick, kind, details } in records {
            let record =
                json!({"sequence": sequence, "tick": tick, "kind": kind, "details": details});
            let comma = if sequence > 0 { "," } else { "" };
            text.push_str(&format!("{comma}{record}"));
            sequence += 1;
        }
    });
    text.push(']');
    RawValue::from_string(text)
}
