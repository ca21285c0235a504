//! Every counterexample has every form of picture, and hostile names do no harm.

use crate::support::command::{Folder, Printed, command};
use crate::support::files::{self, files, project, regression};
use crate::support::{itf, schema};
use highwater::async_primary::AsyncPrimaryModel;
use highwater::isr::IsrModel;
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::kraft::{self, KraftModel};
use highwater::model::Checked;
use highwater::picture::Picture;
use highwater::raft::RaftModel;
use highwater::scenario::ScenarioFile;
use highwater::wal::WalModel;
use highwater_base::test_size::sized;
use highwater_engine::scenario::Heading;
use highwater_render::{Index, Splice};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

fn regressions() -> Vec<PathBuf> {
    files::regressions().into_iter().step_by(sized(5, 1)).collect()
}

/// The picture of a scenario file, whichever its model is.
fn picture(file: &Path) -> Picture {
    fn of<M: Checked>(model: &M, file: &Path) -> Picture {
        let picture = Picture::of(&ScenarioFile::read(model, file).unwrap());
        picture.in_file(file)
    }
    let heading = Heading::of(&std::fs::read_to_string(file).unwrap());
    let model = heading.model.unwrap();
    match Preset::ALL.into_iter().find(|preset| model == preset.command_line_name()) {
        Some(preset) => of(&KipModel::of(preset), file),
        None if model == "isr" => of(&IsrModel::default(), file),
        None if model == "kip:async-isr" => of(&AsyncIsrModel::default(), file),
        None if model == "async" => of(&AsyncPrimaryModel::default(), file),
        None if model == "isr:fetch" => of(&highwater::isr_fetch::model(), file),
        None if model == "isr:distributed" => of(&highwater::isr_distributed::model(), file),
        None if model == "wal" => of(&WalModel::default(), file),
        None if model == "raft" => of(&RaftModel::default(), file),
        None => {
            let mut presets = kraft::Preset::ALL.into_iter();
            let preset = presets.find(|preset| model == preset.command_line_name());
            of(&KraftModel::of(preset.unwrap()), file)
        }
    }
}

/// A scenario with hostile names, and faults of messages.
fn hostile() -> Picture {
    picture(&project("tests/checker/browser/scenarios/hostile.json"))
}

fn all() -> Vec<Picture> {
    let pictures: Vec<_> = regressions().iter().map(|file| picture(file)).collect();
    assert!(pictures.len() >= sized(20, 55));
    pictures.into_iter().chain([hostile(), for_ever()]).collect()
}

/// A run that leads back to where it was.
fn for_ever() -> Picture {
    picture(&project("tests/checker/browser/scenarios/for-ever.json"))
}

#[test]
fn an_endless_run_is_drawn_as_a_loop() {
    let mut picture = for_ever();
    assert_eq!(picture.cycle(), Some(9..11));
    let marked = |text: &str| text.lines().filter(|line| line.contains('∞')).count();
    let text = picture.text(100);
    assert!(text.contains("\n   ∞ 9 tick\n") && text.contains("\n  ∞ 10 tick\n"), "{text}");
    assert_eq!(marked(&text), 2);
    let diagram = picture.mermaid();
    let (_, cycle) = diagram.split_once("\n    loop for ever\n").unwrap();
    let (cycle, after) = cycle.split_once("\n    end\n").unwrap();
    assert!(cycle.contains("9. tick") && cycle.contains("10. tick"), "{diagram}");
    assert!(!after.contains(". tick"), "{diagram}");
    // Nothing more happens after the last operation.
    picture.cycle_from = Some(11);
    assert!(picture.text(100).contains("∞ nothing more happens, for ever"));
    assert!(picture.mermaid().contains("nothing more happens, for ever"));
}

/// The data in a page.
fn data_of(page: &str) -> Value {
    let begin = "<script type=\"application/json\" id=\"picture\">";
    let (_, rest) = page.split_once(begin).unwrap();
    let (data, _) = rest.split_once("</script>").unwrap();
    serde_json::from_str(data).unwrap()
}

#[test]
fn a_page_is_self_contained() {
    let scripts = picture(&regressions()[0]).html().matches("<script").count();
    for picture in all() {
        let page = picture.html();
        assert!(page.starts_with("<!doctype html>"));
        assert_eq!(data_of(&page), serde_json::to_value(&picture).unwrap());
        assert_eq!(page.matches("<script").count(), scripts, "nothing from the data is markup");
        assert!(page.contains("default-src 'none'"));
        for asks in ["src=\"http", "href=\"http", "@import", "url(http", "fetch(", "XMLHttpRequest"]
        {
            assert!(!page.contains(asks), "{asks}");
        }
    }
}

#[test]
fn diagrams_fit_their_width_and_mark_violations() {
    for picture in all() {
        assert!(!picture.text(100).contains('\u{1b}'), "text has no colours");
        for width in [60, 80, 100, 160] {
            let room = width.max(7 + 10 * picture.actors.len());
            let lanes = plain(&picture.lanes(width));
            for line in lanes.lines() {
                assert!(textwrap::core::display_width(line) <= room, "{width}: {line}");
                assert!(!line.chars().any(char::is_control), "{line:?}");
            }
            // The phases after the first violation are left out.
            let is_drawn = |it: &&highwater_render::ViolationPicture| {
                it.phase == "operations" || it.step <= picture.violations[0].step
            };
            for violation in picture.violations.iter().filter(is_drawn) {
                let mark = format!("✗ VIOLATED {}", violation.invariant);
                assert!(lanes.contains(&mark), "{mark}\n{lanes}");
            }
        }
    }
}

/// Text without a terminal's colours.
fn plain(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let mut plain = parts.next().unwrap().to_owned();
    for part in parts {
        plain.push_str(part.split_once('m').unwrap().1);
    }
    plain
}

#[test]
fn mermaid_diagrams_are_valid() {
    for picture in all() {
        let diagram = picture.mermaid();
        let mut lines = diagram.lines();
        assert_eq!(lines.next(), Some("sequenceDiagram"));
        let mut arrows = 0;
        for line in lines {
            let line = line.strip_prefix("    ").unwrap();
            if ["loop for ever", "end"].contains(&line) {
                continue;
            }
            let (head, text) =
                line.split_once(": ").unwrap_or_else(|| line.split_once(" as ").unwrap());
            let is_arrow = ["->>", "--x", "-x", "--)"].iter().any(|arrow| head.contains(arrow));
            arrows += usize::from(is_arrow);
            assert!(
                is_arrow || head.starts_with("Note over n") || head.starts_with("participant n")
            );
            for entity in text.split('#').skip(1) {
                let number = entity.split_once(';').unwrap().0;
                assert!(number.parse::<u32>().is_ok(), "{line}");
            }
        }
        let violated = diagram.matches("✗ VIOLATED").count();
        assert_eq!(violated, picture.violations.len());
        let main = picture.violations.first().map(|one| one.step);
        let steps = picture.steps.iter().enumerate();
        let shown = steps.filter(|(index, step)| step.number.is_some() || main == Some(*index));
        let first = |index| picture.steps[..index].iter().map(|step| step.events.len()).sum();
        let shown: BTreeSet<usize> =
            shown.flat_map(|(index, step)| (first(index)..).take(step.events.len())).collect();
        let arrived = |message: &highwater_engine::panel::Message| {
            message.arrivals.iter().filter(|arrival| shown.contains(&arrival.event)).count()
        };
        let arrived: usize = picture.messages.iter().map(arrived).sum();
        let in_flight = picture.messages.iter().filter(|message| message.arrivals.is_empty());
        assert_eq!(arrows, arrived + in_flight.count(), "{diagram}");
    }
}

/// A state as a reader of the trace reconstructs it.
#[derive(Deserialize, Debug)]
struct State {
    step: i64,
    phase: String,
    action: String,
    answer: String,
    facts: BTreeMap<String, String>,
    table: Vec<(String, String)>,
    actors: BTreeMap<String, Actor>,
    waiting: Vec<u64>,
    committed: BTreeSet<u64>,
    violated: BTreeSet<String>,
}

#[derive(Deserialize, Debug)]
struct Actor {
    looks: BTreeSet<String>,
    cells: Vec<(String, String)>,
    log: Vec<Entry>,
    marks: BTreeMap<String, u64>,
}

#[derive(Deserialize, Debug)]
struct Entry {
    epoch: i64,
    entry: String,
}

#[test]
fn itf_traces_have_the_right_states() {
    for picture in all() {
        let states = itf::states(&picture.itf(NonZeroUsize::MIN).unwrap());
        // Nothing follows a cycle that repeats for ever.
        let steps = picture.cycle().map_or(picture.steps.len(), |cycle| cycle.end);
        assert_eq!(states.len(), steps);
        let mut violated = BTreeSet::new();
        let mut moments = picture.moments();
        for state in states {
            let state: State = serde_json::from_value(state).unwrap();
            let (index, step, _, now) = moments.step().unwrap();
            assert_eq!(state.step, index as i64);
            assert_eq!(state.phase, step.phase.unwrap_or("operations"));
            assert_eq!((&state.action, &state.answer), (&step.words, &step.answer));
            assert_eq!(state.facts, now.facts.iter().cloned().collect());
            assert_eq!(state.table, now.table);
            assert_eq!(state.waiting, now.waiting);
            assert_eq!(state.committed, now.committed.into_iter().collect());
            assert_eq!(state.actors.len(), now.actors.len());
            for (name, actor) in picture.actors.iter().zip(&now.actors) {
                let read = &state.actors[name];
                let looks = actor.looks.iter().map(|look| json!(look).as_str().unwrap().to_owned());
                assert_eq!(read.looks, looks.collect());
                assert_eq!(read.cells, actor.cells);
                let marks = picture.legend.marks.iter().map(|mark| mark.name.to_owned());
                let marks = marks.zip(&actor.marks).filter_map(|(name, at)| Some((name, (*at)?)));
                assert_eq!(read.marks, marks.collect());
                let log = read.log.iter().rev().map(|entry| (entry.epoch, &entry.entry));
                let backwards = picture.backwards(actor.log);
                assert!(log.eq(backwards.map(|entry| (entry.epoch, &entry.text))));
            }
            violated.extend(state.violated);
        }
        let shown = picture.violations.iter().filter(|one| one.step < steps);
        assert_eq!(violated, shown.map(|one| one.invariant.clone()).collect());
    }
}

#[test]
fn itf_traces_of_lassos_have_a_loop() {
    let mut picture = for_ever();
    let states_and_loop = |picture: &Picture, stride| {
        let trace = picture.itf(NonZeroUsize::new(stride).unwrap()).unwrap();
        let steps = itf::states(&trace).into_iter().map(|state| state["step"].as_i64().unwrap());
        let trace: Value = serde_json::from_str(&trace).unwrap();
        (steps.collect::<Vec<_>>(), trace.get("loop").map(|at| at.as_u64().unwrap()))
    };
    // Operations 9 and 10 are done again and again.
    assert_eq!(states_and_loop(&picture, 1), ((0..=10).collect(), Some(9)));
    assert_eq!(states_and_loop(&picture, 4), (vec![0, 4, 8, 9, 10], Some(3)));
    // Nothing more happens: the last state stays.
    picture.cycle_from = Some(11);
    assert_eq!(states_and_loop(&picture, 1), ((0..=10).collect(), Some(10)));
    picture.cycle_from = None;
    assert_eq!(states_and_loop(&picture, 1), ((0..=12).collect(), None));
}

#[test]
fn all_pictures_name_unchecked_properties() {
    let file = regression("kip-101-weak-isr.json");
    let mut picture = picture(&file);
    let meta = |picture: &Picture| {
        let trace = picture.itf(NonZeroUsize::MIN).unwrap();
        let trace: Value = serde_json::from_str(&trace).unwrap();
        trace["#meta"]["description"].as_str().unwrap().to_owned()
    };
    assert!(!picture.mermaid().contains("CHECKED"));
    assert_eq!(meta(&picture), "highwater kip:101, kip:101");
    picture.not_checked = vec!["strong-isr".into(), "leader-in-isr".into()];
    picture.undecided = vec!["weak-isr".into()];
    let undecided = "UNDECIDED (a limit of the checker was reached): weak-isr";
    let not_checked = "NOT CHECKED: strong-isr, leader-in-isr";
    let lines = format!("    Note over n0,n1: {undecided}\n    Note over n0,n1: {not_checked}\n");
    assert!(picture.mermaid().ends_with(&lines), "{}", picture.mermaid());
    let expected = format!("highwater kip:101, kip:101; {undecided}; {not_checked}");
    assert_eq!(meta(&picture), expected);
    assert!(picture.text(100).contains(&format!("\n{undecided}\n\n{not_checked}\n")));
    assert!(picture.html().contains("['not checked', 'not_checked']"));
}

#[test]
fn json_output_has_the_documented_schema() {
    let schema = schema();
    let mut missing = BTreeSet::new();
    fields_of_schema(&schema, &mut missing);
    for picture in all().into_iter().chain([unusual(), super::epochs::with_ballots()]) {
        let printed = serde_json::to_value(&picture).unwrap();
        assert_eq!(schema::check(&schema, &printed), Ok(()), "{}", picture.file);
        remove_fields_of(&printed, &mut missing);
    }
    // The command adds fields to a picture.
    let stall = regression("isr-distributed-without-wait-for-catch-up.json");
    let printed = command().args(["replay", "--json"]).arg(stall).assert().code(0).json();
    assert_eq!(schema::check(&schema, &printed), Ok(()));
    remove_fields_of(&printed, &mut missing);
    assert_eq!(missing, BTreeSet::new(), "the schema has fields that no picture has");
}

#[test]
fn the_schema_refuses_unknown_missing_and_mistyped_fields() {
    let schema = schema();
    let picture = serde_json::to_value(for_ever()).unwrap();
    assert_eq!(schema::check(&schema, &picture), Ok(()));
    let is_valid = |place: &str, change: &dyn Fn(&mut Map<String, Value>)| {
        let mut other = picture.clone();
        change(other.pointer_mut(place).unwrap().as_object_mut().unwrap());
        schema::check(&schema, &other).is_ok()
    };
    for place in ["", "/legend", "/steps/1", "/steps/1/change"] {
        assert!(!is_valid(place, &|part| drop(part.insert("unknown".into(), json!(1)))), "{place}");
    }
    for field in picture.as_object().unwrap().keys() {
        let is_optional = field == "story";
        assert_eq!(
            is_valid("", &|part| drop(part.remove(field))),
            is_optional,
            "{field} is missing"
        );
        assert!(!is_valid("", &|part| part[field] = json!(0.5)), "{field} is a fraction");
    }
}

/// A run with features that no regression has: a refused operation, and a table.
fn unusual() -> Picture {
    let mut picture = for_ever();
    let step = &mut picture.steps[1];
    step.refused = true;
    step.change.table = Splice { at: 0, gone: 0, new: vec![("place".into(), "value".into())] };
    picture
}

/// The documented schema.
fn schema() -> Value {
    let text = std::fs::read_to_string(project("crates/render/src/replay.schema.json")).unwrap();
    let mut schema = serde_json::from_str(&text).unwrap();
    allow_no_other_fields(&mut schema);
    schema
}

/// Refuses fields that the schema does not name, so that it must be complete.
fn allow_no_other_fields(schema: &mut Value) {
    match schema {
        Value::Object(parts) => {
            parts.values_mut().for_each(allow_no_other_fields);
            if parts.get("properties").is_some_and(Value::is_object) {
                parts.insert("additionalProperties".into(), false.into());
            }
        }
        Value::Array(parts) => parts.iter_mut().for_each(allow_no_other_fields),
        _ => {}
    }
}

/// Adds the names of all fields that a schema knows.
fn fields_of_schema(schema: &Value, fields: &mut BTreeSet<String>) {
    if let Some(properties) = schema.get("properties").and_then(Value::as_object) {
        fields.extend(properties.keys().cloned());
    }
    parts_of(schema).for_each(|part| fields_of_schema(part, fields));
}

fn remove_fields_of(value: &Value, fields: &mut BTreeSet<String>) {
    if let Some(object) = value.as_object() {
        fields.retain(|field| !object.contains_key(field));
    }
    parts_of(value).for_each(|part| remove_fields_of(part, fields));
}

fn parts_of(value: &Value) -> impl Iterator<Item = &Value> {
    let fields = value.as_object().into_iter().flat_map(Map::values);
    fields.chain(value.as_array().into_iter().flatten())
}

#[test]
fn the_generated_rust_test_is_up_to_date() {
    let file = "corpus/regressions/published-acked-durability-acked-not-in-history.json";
    let text = command().args(["replay", "--rust-test"]).arg(project(file)).assert().code(0).text();
    files::same_as_file("tests/compatibility/generated/replayed.rs", &text);
    // No text in a scenario can end its string literal too early.
    let text = hostile().rust_test();
    let fence = text.split("r#").nth(1).unwrap().split('"').next().unwrap();
    let end = format!("\"#{fence}");
    assert_eq!(text.matches(&end).count(), 1, "{text}");
}

#[test]
fn commands_write_pages_and_overwrite_nothing_else() {
    let (folder, file) = (Folder::new(), regression("kip-101-weak-isr.json"));
    let replay = |out: &str, code: i32| {
        folder.command("replay").arg(&file).args(["--html", out]).assert().code(code)
    };
    replay("page.html", 0).stdout(contains("page.html")).stderr("");
    replay("page.html", 0);
    assert_eq!(data_of(&folder.read("page.html"))["violations"][0]["invariant"], "weak-isr");
    std::fs::copy(&file, folder.path("mine.json")).unwrap();
    replay("mine.json", 2).stderr(contains("mine.json").and(contains("not a page")));
    assert_eq!(folder.read("mine.json"), std::fs::read_to_string(&file).unwrap());
    replay("page.html/under", 2).stderr(contains("under"));
    if Path::new("/dev/full").exists() {
        replay("/dev/full", 2).stderr(contains("not a page"));
    }
    // Two files of the same name get two pages.
    let same = folder.path("kip-101-weak-isr.json");
    std::fs::copy(regression("kip-279-weak-isr.json"), &same).unwrap();
    folder.command("replay").args([&file, &same]).args(["--html", "two"]).assert().code(0);
    assert_eq!(files(folder.path("two")).len(), 2);
    for one in ["--mermaid", "--itf", "--rust-test"] {
        folder.command("replay").args([&file, &file]).arg(one).assert().code(2);
    }
    let pages = |line: &str| {
        folder.run(&format!("{line} --html pages --out found"), 1).stdout(contains("page: pages"));
        files(folder.path("pages"))
    };
    let found = pages("search --sequences 600");
    let is_of_a_run =
        |page: &PathBuf| !page.ends_with("search.html") && !page.ends_with("explore.html");
    assert_eq!(found.iter().filter(|page| is_of_a_run(page)).count(), 1);
    let found =
        pages("explore --model kip:truncate-to-hw --replicas 2 --log-size 1 --max-records 1");
    let found: Vec<_> = found.into_iter().filter(is_of_a_run).collect();
    assert_eq!(found.len(), 2);
    for page in found {
        assert_ne!(data_of(&std::fs::read_to_string(&page).unwrap())["verdict"], "clean");
    }
}

#[test]
fn a_report_is_an_index_and_a_page_for_each() {
    let folder = Folder::new();
    let report = |files: &[PathBuf], code| {
        folder.command("report --out report").args(files).assert().code(code)
    };
    let files = regressions();
    // Two files of the same name.
    let again = folder.path(files[0].file_name().unwrap().to_str().unwrap());
    std::fs::copy(&files[0], &again).unwrap();
    let files: Vec<_> = files.into_iter().chain([again]).collect();
    report(&files, 0).stdout(contains("index.html"));
    report(&files, 0);
    let read = |name: &str| folder.read(&format!("report/{name}"));
    let index = data_of(&read("index.html"));
    let scenarios = index["scenarios"].as_array().unwrap();
    assert_eq!(scenarios.len(), files.len());
    let pages: BTreeSet<_> = scenarios.iter().map(|one| one["page"].as_str().unwrap()).collect();
    assert_eq!(pages.len(), files.len());
    for (scenario, file) in scenarios.iter().zip(&files) {
        assert_eq!(scenario["expectation_met"], true);
        let page = data_of(&read(scenario["page"].as_str().unwrap()));
        assert_eq!(page["file"], file.display().to_string());
    }
    report(&[], 2).stderr(contains("expected scenario files"));
    let bad = folder.write("bad.json", "{}");
    report(&[files[0].clone(), bad], 2).stderr(contains("bad.json"));
    assert!(Index::of("none", []).html().contains("none"));
}

#[test]
fn a_scenario_that_a_page_embeds_is_the_scenario() {
    for file in regressions() {
        assert_eq!(picture(&file).scenario, std::fs::read_to_string(&file).unwrap());
    }
}
