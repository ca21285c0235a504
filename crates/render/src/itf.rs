//! Exports a picture in the Informal Trace Format (ITF), the JSON format of tools for TLA+ and Quint. Apalache's
//! ADR-015 describes it.
//!
//! An ITF state is complete: it contains every log in full. So a trace of every step grows with the square of the run's
//! length, and its size is computed before any of it is written.

use crate::{ActorState, LogId, Picture, State, Step};
use highwater_base::sort;
use serde_json::{Value, json};
use std::num::NonZeroUsize;
use thiserror::Error;

/// Size limit of a trace, in bytes.
pub const ITF_BYTES_MAX: usize = 20_000_000;

/// The trace would be larger than [`ITF_BYTES_MAX`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[error(
    "the trace would have {} MB, and at most {} MB are written, since each of its {states} states \
     holds every log in full; {}",
    .bytes.div_ceil(1_000_000),
    ITF_BYTES_MAX / 1_000_000,
    .stride.map_or_else(
        || "not even the first, the violating and the last state fit".to_owned(),
        |stride| format!("--itf-stride {stride} keeps one state in {stride}, plus the violating ones and the last"),
    )
)]
pub struct ItfTooLarge {
    /// The size of the trace in bytes.
    pub bytes: usize,
    /// The number of states.
    pub states: usize,
    /// The smallest stride that makes the trace small enough, if there is one.
    pub stride: Option<NonZeroUsize>,
}

impl Picture {
    /// The trace in the ITF format, one state per line. It has the states after the first step, every `stride`-th step,
    /// each violation, and the last step. Facts that the model does not report get no variables.
    ///
    /// An endless run is a lasso: the trace ends with the last state of the loop, and `loop` is the index of the loop's
    /// first state.
    ///
    /// An error if the trace would exceed [`ITF_BYTES_MAX`]; this is checked before anything is built.
    pub fn itf(&self, stride: NonZeroUsize) -> Result<String, ItfTooLarge> {
        let sizes = self.sizes_of_states();
        let bytes_with = |stride| self.taken(stride).map(|step| sizes[step]).sum::<usize>();
        let bytes = bytes_with(stride);
        if bytes > ITF_BYTES_MAX {
            let states = self.taken(stride).count();
            let mut longer = (stride.get()..=self.itf_end()).filter_map(NonZeroUsize::new);
            let stride = longer.find(|&stride| bytes_with(stride) <= ITF_BYTES_MAX);
            return Err(ItfTooLarge { bytes, states, stride });
        }
        let mut text = String::with_capacity(bytes + 4096);
        text.push_str(&self.itf_head());
        let mut taken = self.taken(stride).enumerate().peekable();
        let (first_of_loop, mut loop_at) = (self.first_of_loop(), None);
        let mut moments = self.moments();
        while let Some((index, step, _, state)) = moments.step() {
            if let Some((place, _)) = taken.next_if(|&(_, taken)| taken == index) {
                loop_at = loop_at.or((first_of_loop == Some(index)).then_some(place));
                text.push_str(if place == 0 { "\n" } else { ",\n" });
                text.push_str(&self.itf_state(index, place, step, state, Lists::Full).to_string());
            }
        }
        text.push_str("\n]");
        if let Some(place) = loop_at {
            text.push_str(&format!(",\"loop\":{place}"));
        }
        text.push_str("}\n");
        Ok(text)
    }

    /// Number of steps in the trace. An endless run has no steps after its operations.
    fn itf_end(&self) -> usize {
        self.cycle().map_or(self.steps.len(), |cycle| cycle.end)
    }

    /// The step to which an endless run returns after its last step; if nothing more happens, the last step itself.
    fn first_of_loop(&self) -> Option<usize> {
        self.cycle().map(|cycle| cycle.start.min(cycle.end.saturating_sub(1)))
    }

    /// The steps whose states are included.
    fn taken(&self, stride: NonZeroUsize) -> impl Iterator<Item = usize> {
        let end = self.itf_end();
        let mut besides: Vec<_> = self.violations.iter().map(|violation| violation.step).collect();
        besides.extend(end.checked_sub(1));
        besides.extend(self.first_of_loop());
        besides.retain(|&step| step < end && !step.is_multiple_of(stride.get()));
        sort::ascending(&mut besides);
        besides.dedup();
        let regular = (0..end).step_by(stride.get());
        merged(regular, besides.into_iter())
    }

    /// The text before the list of states.
    fn itf_head(&self) -> String {
        let variables: Vec<_> = TYPES.iter().map(|(name, _)| *name).collect();
        let reservations = self.reservations();
        let reservations =
            reservations.map(|(heading, names)| format!("; {heading}: {}", names.join(", ")));
        let reservations: String = reservations.collect();
        let head = json!({
            "#meta": {
                "format": "ITF",
                "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
                "source": self.file,
                "description": format!("highwater {}, {}{reservations}", self.model, self.title),
                "varTypes": types(),
            },
            "vars": variables,
            "states": [],
        });
        let head = head.to_string();
        head.trim_end_matches("]}").to_owned()
    }

    /// The size in bytes of the state after each step.
    fn sizes_of_states(&self) -> Vec<usize> {
        let logs = self.sizes_of_logs();
        let mut sizes = Vec::with_capacity(self.steps.len());
        let mut moments = self.moments();
        while let Some((index, step, _, state)) = moments.step() {
            let without = self.itf_state(index, index, step, state, Lists::Empty).to_string();
            let ends = state.actors.iter().filter_map(|actor| actor.log.index());
            let of_logs: usize = ends.map(|end| logs[end]).sum();
            let of_waiting = size_of_ints(&state.waiting);
            sizes.push(without.len() + of_logs + of_waiting + ",\n".len());
        }
        sizes
    }

    /// The size in bytes of each log, without its brackets.
    fn sizes_of_logs(&self) -> Vec<usize> {
        let mut sizes: Vec<usize> = Vec::with_capacity(self.entries.len());
        for entry in &self.entries {
            let before = entry.after.index().map_or(0, |end| sizes[end] + ",".len());
            sizes.push(before + itf_entry(entry.epoch, &entry.text).to_string().len());
        }
        sizes
    }

    fn itf_state(
        &self,
        index: usize,
        place: usize,
        step: &Step,
        state: &State,
        lists: Lists,
    ) -> Value {
        let waiting = if lists == Lists::Full { &state.waiting[..] } else { &[] };
        let actors = self.actors.iter().zip(&state.actors);
        let actors = actors.map(|(name, actor)| json!([name, self.itf_actor(actor, lists)]));
        json!({
            "#meta": {"index": place},
            "step": int(index as i64),
            "phase": step.phase.unwrap_or("operations"),
            "action": step.words,
            "answer": step.answer,
            "facts": map(&state.facts),
            "table": rows(&state.table),
            "actors": {"#map": actors.collect::<Vec<_>>()},
            "waiting": waiting.iter().map(|&offset| int(offset as i64)).collect::<Vec<_>>(),
            // A set with at most one element.
            "committed": set(state.committed.iter().map(|&offset| int(offset as i64))),
            "violated": set(self.violations_at(index).map(|one| json!(one.invariant))),
        })
    }

    fn itf_actor(&self, actor: &ActorState, lists: Lists) -> Value {
        let log = if lists == Lists::Full { actor.log } else { LogId::default() };
        let mut entries: Vec<_> =
            self.backwards(log).map(|entry| itf_entry(entry.epoch, &entry.text)).collect();
        entries.reverse();
        let marks = self.legend.marks.iter().zip(&actor.marks);
        let marks = marks.filter_map(|(mark, at)| Some(json!([mark.name, int((*at)? as i64)])));
        json!({
            "looks": set(actor.looks.iter().map(|look| json!(look))),
            "cells": rows(&actor.cells),
            "log": entries,
            "marks": {"#map": marks.collect::<Vec<_>>()},
        })
    }
}

/// An ITF map.
fn map(pairs: &[(String, String)]) -> Value {
    json!({"#map": pairs})
}

/// Converts pairs whose names can repeat.
fn rows(pairs: &[(String, String)]) -> Value {
    pairs.iter().map(|pair| json!({"#tup": pair})).collect()
}

/// Whether a state includes the lists that grow with the run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lists {
    Full,
    Empty,
}

/// Merges two ascending sequences.
fn merged(
    one: impl Iterator<Item = usize>,
    other: impl Iterator<Item = usize>,
) -> impl Iterator<Item = usize> {
    let (mut one, mut other) = (one.peekable(), other.peekable());
    std::iter::from_fn(move || match (one.peek(), other.peek()) {
        (Some(first), Some(second)) if second < first => other.next(),
        (Some(_), _) => one.next(),
        (None, _) => other.next(),
    })
}

/// The variables, and their types in Apalache's notation.
const TYPES: [(&str, &str); 10] = [
    ("step", "Int"),
    ("phase", "Str"),
    ("action", "Str"),
    ("answer", "Str"),
    ("facts", "Str -> Str"),
    ("table", "Seq(<<Str, Str>>)"),
    (
        "actors",
        "Str -> { looks: Set(Str), cells: Seq(<<Str, Str>>), log: Seq({ epoch: Int, entry: Str }), marks: Str -> Int }",
    ),
    ("waiting", "Seq(Int)"),
    ("committed", "Set(Int)"),
    ("violated", "Set(Str)"),
];

fn types() -> Value {
    Value::Object(TYPES.iter().map(|(name, kind)| ((*name).to_owned(), json!(kind))).collect())
}

fn itf_entry(epoch: i64, text: &str) -> Value {
    json!({"epoch": int(epoch), "entry": text})
}

/// An integer in ITF, which has no size limit.
fn int(number: i64) -> Value {
    json!({"#bigint": number.to_string()})
}

/// The size in bytes of a list of numbers, without its brackets.
fn size_of_ints(numbers: &[u64]) -> usize {
    let around = int(0).to_string().len() - 1 + ",".len();
    let digits = |number: &u64| number.checked_ilog10().unwrap_or(0) as usize + 1;
    numbers.iter().map(|number| around + digits(number)).sum::<usize>().saturating_sub(1)
}

fn set(members: impl Iterator<Item = Value>) -> Value {
    json!({"#set": members.collect::<Vec<_>>()})
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_engine::model::{Model, Outcome};
    use highwater_engine::panel::{LogEntry, Panel};
    use highwater_engine::property::{Properties, Property, always};
    use highwater_engine::run::Scenario;
    use highwater_engine::scenario::ScenarioFile;

    /// A log that grows and is truncated, a second one that lags behind, and writes that wait for the second.
    #[derive(Clone, Debug)]
    struct Journal;

    impl Model for Journal {
        type State = Vec<u8>;
        type Operation = u8;
        type Answer = ();

        fn name(&self) -> &'static str {
            "journal"
        }

        fn initial(&self) -> impl IntoIterator<Item = Vec<u8>> {
            [Vec::new()]
        }

        fn operations(&self, _entries: &Vec<u8>) -> impl IntoIterator<Item = u8> {
            0..=u8::MAX
        }

        fn apply(&self, entries: &mut Vec<u8>, &entry: &u8) -> Outcome {
            if entry == u8::MAX {
                entries.truncate(entries.len() / 2);
            }
            entries.push(entry);
            Outcome::Applied(())
        }

        fn draw(&self, entries: &Vec<u8>, panel: &mut Panel) {
            let (all, known) = (entries.len(), entries.len() * 2 / 3);
            panel.waiting = (known as u64..all as u64).collect();
            for (actor, end) in [all, known].into_iter().enumerate() {
                let tell =
                    |&entry: &u8| LogEntry { epoch: entry.into(), text: format!("\"{entry}\"") };
                panel.actor(actor).log.show(&entries[..end], None, |&entry| entry.into(), tell);
            }
        }
    }

    impl Properties for Journal {
        const PROPERTIES: &'static [Property<Self>] =
            &[always::<Self>("short", |_, entries| entries.len() < 200)];
    }

    #[test]
    fn a_trace_has_as_many_bytes_as_were_counted() {
        let operations = [(0..120).collect::<Vec<_>>(), vec![u8::MAX], (0..200).collect()].concat();
        let picture = Picture::of(&ScenarioFile::new(Scenario::new(Journal, operations)));
        assert_eq!((picture.steps.len(), picture.violations.len()), (322, 1));
        let counted: usize = picture.sizes_of_states().iter().sum();
        let trace = picture.itf(NonZeroUsize::MIN).unwrap();
        let around = picture.itf_head().len() + "\n]}\n".len();
        // The first state has no comma before it.
        assert_eq!(trace.len(), around + counted - 1);
    }
}
