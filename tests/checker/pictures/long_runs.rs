//! The output for a run grows linearly: twice the operations, about twice the bytes.

use crate::support::files::regression;
use crate::support::isr::{parse, read};
use highwater::invariants::{Selection, View};
use highwater::isr::IsrModel;
use highwater::picture::Picture;
use highwater::scenario::ScenarioFile;
use highwater_engine::run::Run;
use highwater_invariants::Names;
use highwater_render::{ITF_BYTES_MAX, ItfTooLarge, trace_json, trace_text};
use serde_json::{Value, json};
use std::num::NonZeroUsize;

/// Kinds of long runs that can cause quadratic cost.
const SHAPES: [(&str, Shape); 5] = [
    ("writes", |index| {
        json!({"op": "write", "key": format!("k{}", index % 5), "value": format!("v{index}"),
               "ack": "ALL_ISR"})
    }),
    (
        "waiting writes",
        |index| json!({"op": "submit", "key": "k", "value": format!("v{index}"), "ack": "ALL_ISR"}),
    ),
    ("waiting writes that time out", |index| match index % 2 {
        0 => json!({"op": "submit", "key": "k", "value": format!("v{index}"), "ack": "ALL_ISR"}),
        _ => json!({"op": "tick"}),
    }),
    ("snapshots after lossy crashes", |index| match index % 8 {
        0 => json!({"op": "crash", "node": "c", "lose_unfsynced": true}),
        1 => json!({"op": "restart", "node": "c"}),
        2 => json!({"op": "run_until_idle"}),
        _ => json!({"op": "write", "key": "k", "value": format!("v{index}"), "ack": "ALL_ISR"}),
    }),
    ("elections", |index| match index % 7 {
        0 => json!({"op": "controller_elect", "node": NODES[index / 7 % 3]}),
        3 => json!({"op": "run_until_idle"}),
        5 => json!({"op": "fsync", "node": NODES[index % 3]}),
        _ => json!({"op": "write", "key": "k", "value": format!("v{index}"), "ack": "LEADER"}),
    }),
];

type Shape = fn(usize) -> Value;

const NODES: [&str; 3] = ["a", "b", "c"];

fn scenario(variant: &str, operations: impl IntoIterator<Item = Value>) -> ScenarioFile<IsrModel> {
    let text = json!({
        "format": "highwater-scenario/2",
        "model": "isr",
        "parameters": {
            "variant": variant,
            "nodes": NODES,
            "min_insync_replicas": 2,
            "replica_lag_timeout": 3,
        },
        "operations": operations.into_iter().collect::<Vec<_>>(),
    });
    parse(&text.to_string())
}

#[test]
fn twice_the_operations_are_at_most_2_2_times_the_bytes() {
    for (name, shape) in SHAPES {
        let mut before: Option<[usize; 5]> = None;
        for operations in [250, 500, 1000, 2000] {
            let scenario = scenario("hardened", (0..operations).map(shape));
            let picture = Picture::checking(&scenario, Selection::NONE);
            let lengths = [
                picture.html().len(),
                serde_json::to_string(&picture).unwrap().len(),
                picture.mermaid().len(),
                picture.text(100).len(),
                trace_text(&scenario).len(),
            ];
            for (now, before) in lengths.iter().zip(before.iter().flatten()) {
                assert!(now * 10 <= before * 22, "{name}, {operations}: {before} to {now} bytes");
            }
            // Scripts and styles take up most of a short page.
            assert!(lengths[0] <= 90_000 + operations * 2000, "{name}: a page of {}", lengths[0]);
            before = Some(lengths);
        }
    }
}

#[test]
fn equal_steps_without_an_effect_share_a_row() {
    let (tick, crash) = (json!({"op": "tick"}), json!({"op": "crash", "node": "c"}));
    let operations = [&tick, &tick, &tick, &crash].into_iter().chain([&tick; 6]).cloned();
    let mut picture = Picture::checking(&scenario("hardened", operations), Selection::NONE);
    picture.steps[6].answer = "late".into();
    let text = picture.text(100);
    for rows in [
        "\n   1–3 tick, 3 times\n     4 crash c\n",
        "\n   5–6 tick, 2 times ─ late\n  7–10 tick, 4 times\n",
    ] {
        assert!(text.contains(rows), "{text}");
    }
    assert_eq!(picture.steps.iter().filter(|step| step.words == "tick").count(), 9);
    assert!(picture.moment_in_lanes(2, 100).contains("     2 "));
}

/// An independent reader of the format, which keeps whole logs.
struct Reader {
    logs: Vec<Vec<(i64, String)>>,
    /// Changed values, and the facts.
    whole: Value,
    waiting: Vec<u64>,
    actors: Vec<Value>,
}

impl Reader {
    fn of(picture: &Picture) -> Self {
        let picture = serde_json::to_value(picture).unwrap();
        let mut logs = vec![Vec::new()];
        for entry in picture["entries"].as_array().unwrap() {
            let mut log: Vec<(i64, String)> =
                logs[entry["after"].as_u64().unwrap() as usize].clone();
            log.push((entry["epoch"].as_i64().unwrap(), entry["text"].as_str().unwrap().into()));
            assert_eq!(log.len() as u64, entry["offset"].as_u64().unwrap());
            logs.push(log);
        }
        let nothing = json!({"looks": [], "cells": [], "marks": [], "log": 0});
        let actors = vec![nothing; picture["actors"].as_array().unwrap().len()];
        let whole = json!({"tick": null, "committed": null, "cut_links": [], "facts": {}});
        Self { logs, whole, waiting: Vec::new(), actors }
    }

    fn step(&mut self, change: &Value) {
        for (field, value) in change.as_object().unwrap() {
            match field.as_str() {
                "waiting" => {
                    let gone: Vec<usize> = list(&value["gone"]);
                    for place in gone.into_iter().rev() {
                        self.waiting.remove(place);
                    }
                    self.waiting.extend(list::<u64>(&value["new"]));
                }
                "facts" => {
                    for (name, value) in list::<(String, Value)>(value) {
                        self.whole["facts"][name] = value;
                    }
                }
                "actors" => {
                    for change in value.as_array().unwrap() {
                        let actor = &mut self.actors[change["actor"].as_u64().unwrap() as usize];
                        for (field, value) in change.as_object().unwrap() {
                            if field != "actor" {
                                *actor.get_mut(field).unwrap() = value.clone();
                            }
                        }
                    }
                }
                field => *self.whole.get_mut(field).unwrap() = value.clone(),
            }
        }
    }
}

fn list<T: serde::de::DeserializeOwned + Default>(value: &Value) -> Vec<T> {
    if value.is_null() { Vec::new() } else { serde_json::from_value(value.clone()).unwrap() }
}

#[test]
fn changes_reconstruct_the_states() {
    for variant in ["published", "hardened"] {
        for (name, shape) in SHAPES {
            let scenario = scenario(variant, (0..300).map(shape)).scenario;
            let picture = Picture::checking(&ScenarioFile::new(scenario.clone()), Selection::NONE);
            let mut reader = Reader::of(&picture);
            let mut run = Run::of(&scenario, Selection::NONE);
            for (index, step) in picture.steps.iter().enumerate() {
                match (step.number, step.phase) {
                    (Some(0), _) => {}
                    (Some(number), _) => drop(run.apply(&scenario.operations[number - 1])),
                    (None, Some("quiescence")) => run.settle(),
                    (None, _) => run.recover(),
                }
                reader.step(&serde_json::to_value(&step.change).unwrap());
                same(&reader, &run, &scenario.model, &format!("{variant}, {name}, step {index}"));
            }
            assert!(picture.steps.len() == scenario.operations.len() + 3 || run.is_halted());
        }
    }
}

/// The reader's state is the run's.
fn same(reader: &Reader, run: &Run<'_, IsrModel>, model: &IsrModel, place: &str) {
    let (partition, names) = (run.state(), model.names());
    let nodes = View::nodes(partition);
    let pairs = nodes.iter().flat_map(|one| nodes.iter().map(move |other| (one, other)));
    let cut = pairs.filter(|&(one, other)| partition.is_cut(one, other));
    let cut: Vec<_> = cut.map(|(one, other)| [one.index(), other.index()]).collect();
    let isr: Vec<_> = View::isr(partition).iter().map(|node| names.node(node)).collect();
    let expected = json!({
        "tick": partition.now().0,
        "committed": partition.high_watermark().0,
        "cut_links": cut,
        "facts": {
            "leader": names.node(partition.current_leader()),
            "epoch": partition.leader_epoch().0.to_string(),
            "ISR": isr.join(" "),
        },
    });
    assert_eq!(reader.whole, expected, "{place}");
    let waiting = partition.pending_offsets().map(|offset| u64::from(offset.0));
    assert_eq!(reader.waiting, waiting.collect::<Vec<_>>(), "{place}");
    assert_eq!(reader.actors.len(), nodes.len());
    for node in nodes.iter() {
        let read = &reader.actors[node.index()];
        let looks: Vec<String> = list(&read["looks"]);
        let looks_like = |look: &str| looks.iter().any(|known| known == look);
        assert_eq!(looks_like("leads"), partition.current_leader() == node, "{place}");
        assert_eq!(looks_like("member"), View::isr(partition).contains(node), "{place}");
        assert_eq!(looks_like("down"), !View::alive(partition).contains(node), "{place}");
        assert_eq!(looks_like("slow"), partition.slow.contains(node), "{place}");
        let marks = [partition.applied_high_watermark(node).0, partition.durable_offset(node).0];
        assert_eq!(read["marks"], json!(marks), "{place}");
        let log = partition.log(node).iter().map(|entry| {
            let (key, value) = (names.key(entry.key()), names.value(entry.value()));
            (i64::from(entry.leader_epoch().0), format!("{key}={value}"))
        });
        let log: Vec<_> = log.collect();
        assert_eq!(reader.logs[read["log"].as_u64().unwrap() as usize], log, "{place}");
    }
}

#[test]
fn a_large_itf_trace_is_refused_with_a_fitting_stride() {
    let scenario = scenario("hardened", (0..1000).map(SHAPES[0].1));
    let picture = Picture::checking(&scenario, Selection::NONE);
    let stride = |number| NonZeroUsize::new(number).unwrap();
    let error: ItfTooLarge = picture.itf(NonZeroUsize::MIN).unwrap_err();
    assert!(error.bytes > ITF_BYTES_MAX);
    assert_eq!(error.states, 1003);
    let least = error.stride.unwrap();
    assert!(error.to_string().contains(&format!("--itf-stride {least} ")), "{error}");
    let trace = picture.itf(least).unwrap();
    assert!(trace.len() <= ITF_BYTES_MAX);
    // One less does not fit.
    let error = picture.itf(stride(least.get() - 1)).unwrap_err();
    assert_eq!(error.stride, Some(least));
    let trace: Value = serde_json::from_str(&trace).unwrap();
    let steps: Vec<_> = trace["states"].as_array().unwrap().iter().map(step_of).collect();
    let expected = (0..=1002).filter(|step| *step % least == 0 || *step == 1002);
    assert_eq!(steps, expected.collect::<Vec<_>>());
}

fn step_of(state: &Value) -> usize {
    state["step"]["#bigint"].as_str().unwrap().parse().unwrap()
}

#[test]
fn violating_states_are_kept_at_any_stride() {
    let file = regression("published-acked-durability-acked-not-in-history.json");
    let picture = Picture::of(&read(&file));
    let violating: Vec<_> = picture.violations.iter().map(|violation| violation.step).collect();
    for stride in [1, 2, 3, 1000] {
        let trace = picture.itf(NonZeroUsize::new(stride).unwrap()).unwrap();
        let trace: Value = serde_json::from_str(&trace).unwrap();
        let states = trace["states"].as_array().unwrap();
        let steps: Vec<_> = states.iter().map(step_of).collect();
        let last = picture.steps.len() - 1;
        let expected: Vec<_> = (0..=last)
            .filter(|step| step % stride == 0 || violating.contains(step) || *step == last)
            .collect();
        assert_eq!(steps, expected);
        for (place, state) in states.iter().enumerate() {
            assert_eq!(state["#meta"]["index"], place);
        }
    }
}

#[test]
fn long_snapshots_are_counted_not_listed() {
    let (write, lossy) = (SHAPES[0].1, SHAPES[3].1);
    for (entries, is_short) in [(32, true), (33, false)] {
        let operations = std::iter::repeat_n(write(0), entries);
        let operations = operations.chain((0..3).map(lossy)).chain([json!({"op": "tick"})]);
        let trace = trace_json(&scenario("hardened", operations)).unwrap();
        let trace: Vec<Value> = serde_json::from_str(trace.get()).unwrap();
        let snapshots = trace.iter().map(|record| &record["details"]["payload"]);
        let snapshots: Vec<_> = snapshots.filter(|it| it["type"] == "isr_snapshot").collect();
        assert_eq!(snapshots.len(), 2, "sent and delivered");
        for snapshot in snapshots {
            if is_short {
                assert_eq!(snapshot["log"].as_array().unwrap().len(), entries);
                assert_eq!(snapshot["entries"], Value::Null);
            } else {
                assert_eq!(snapshot["entries"], entries);
                assert_eq!(snapshot["log"], Value::Null);
                assert_eq!(snapshot["data"], Value::Null);
            }
            assert_eq!(snapshot["high_watermark"], entries);
        }
    }
}
