//! Runs recorded as traces, and checks of traces.

use crate::command::command;
use assert_cmd::assert::Assert;
use highwater::isr::{Generator, IsrModel, Rules, Settings, Variant};
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::model::{Checked, Model};
use highwater::raft::{self, RaftModel, RaftSettings, RaftVariant};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::search::{SequenceOptions, Sequences, Source};
use highwater::trace::{ByEvents, ByPictures, Header, Line, Trace, Traced, record, written};
use highwater::validate::trace::TraceReport;
use predicates::prelude::*;
use predicates::str::contains;
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

fn regressions() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/regressions");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "json"));
    files.sort();
    files
}

/// The properties that a scenario violates, and those that its trace violates.
fn violated<M: Traced>(model: &M, file: &Path) -> Option<[BTreeSet<String>; 2]> {
    let scenario = ScenarioFile::parse(model, file, &std::fs::read(file).unwrap()).ok()?;
    let selection = scenario.usual();
    let by_run = run(&scenario.scenario, selection).failures.into_iter();
    let by_run = by_run.map(|failure| failure.property().name().to_owned()).collect();
    let (header, lines) = record(ByEvents, &scenario.scenario, selection);
    let folder = tempfile::tempdir().unwrap();
    let trace = folder.path().join("run.jsonl");
    std::fs::write(&trace, written(&header, &lines)).unwrap();
    let report = TraceReport::new(vec![Trace::read(&trace).unwrap()]).unwrap();
    assert_eq!(report.misfits, [], "{}", file.display());
    let by_trace = report.violations.iter().map(|remark| remark.property.unwrap().to_owned());
    Some([by_run, by_trace.collect()])
}

#[test]
fn traces_of_regressions_have_the_same_violations() {
    let (mut partitions, mut models) = (0, 0);
    for file in regressions() {
        let text = std::fs::read_to_string(&file).unwrap();
        let model = serde_json::from_str::<Value>(&text).unwrap()["model"].clone();
        let both = match model.as_str().unwrap() {
            "isr" => violated(&IsrModel::default(), &file),
            "kip:async-isr" => violated(&AsyncIsrModel::default(), &file),
            name => {
                let mut models = Preset::ALL.into_iter().map(KipModel::of);
                models.find(|model| model.name() == name).and_then(|model| violated(&model, &file))
            }
        };
        models += 1;
        let Some([by_run, by_trace]) = both else { continue };
        partitions += 1;
        assert_eq!(by_run, by_trace, "{}", file.display());
    }
    assert!(partitions > 50 && models > partitions);
}

/// The traces that the nodes and the clients would have written, without facts that only a simulator knows.
fn by_node(header: &Header, lines: Vec<Line>) -> Vec<(Header, Vec<Line>)> {
    let header =
        Header { tells_syncs: false, tells_commits: false, tells_steps: false, ..header.clone() };
    let place = |name: &str| header.nodes.iter().position(|node| node == name).unwrap();
    let mut files = vec![Vec::new(); header.nodes.len() + 1];
    let mut leader = place(header.leader.as_deref().unwrap());
    let mut before_step: Vec<usize> = vec![0; files.len()];
    for line in lines {
        if let Line::Step { .. } = line {
            before_step = files.iter().map(Vec::len).collect();
        }
        // A node's crash comes before the lines that say what it has lost.
        if let Line::Crash { node, lost_unsynced: true } = &line {
            let node = place(node);
            files[node].insert(before_step[node], line);
            continue;
        }
        let writer = match &line {
            Line::Commit { .. }
            | Line::Step { .. }
            | Line::Tick {}
            | Line::Rest { .. }
            | Line::FaultsStop {}
            | Line::Recovered { .. }
            | Line::Sync { .. }
            | Line::Down { .. }
            | Line::Fetch { .. } => continue,
            // The controller decides who leads and who is in sync.
            Line::Isr { .. } | Line::Leader { .. } => header.nodes.len(),
            Line::Elect { node, .. } => {
                leader = place(node);
                header.nodes.len()
            }
            // The leader answers clients, so it writes these lines.
            Line::Write { .. } | Line::Refuse { .. } | Line::Ack { .. } | Line::Read { .. } => {
                leader
            }
            line => line.node().map_or(header.nodes.len(), place),
        };
        files[writer].push(line);
    }
    files.into_iter().map(|lines| (header.clone(), lines)).collect()
}

/// Checks a trace that is split into a file for each node.
fn across_files(scenario: &Scenario<IsrModel>) -> TraceReport {
    let folder = tempfile::tempdir().unwrap();
    let (header, lines) = record(ByEvents, scenario, scenario.model.usual());
    let traces =
        by_node(&header, lines).into_iter().enumerate().map(|(number, (header, lines))| {
            let file = folder.path().join(format!("{number}.jsonl"));
            std::fs::write(&file, written(&header, &lines)).unwrap();
            Trace::read(&file).unwrap()
        });
    TraceReport::new(traces.collect()).unwrap()
}

#[test]
fn files_of_several_nodes_are_compared_without_an_order() {
    let found = |variant| {
        let settings = Settings { rules: Rules::of(variant), ..Settings::DEFAULTS };
        let source = Generator { rules: settings.rules, ..Generator::default() };
        let (mut found, mut tested) = (BTreeSet::new(), 0);
        for index in 0..1000 {
            let report = across_files(&Source::draw(&source, 7, index, Vec::new()));
            if variant == Variant::Hardened {
                assert_eq!(report.violations, [], "{index}");
            }
            found.extend(report.violations.iter().filter_map(|remark| remark.property));
            tested += report.tested.iter().map(|(_, times)| times).sum::<u64>();
        }
        assert!(tested > 10_000);
        found
    };
    assert_eq!(found(Variant::Hardened), BTreeSet::new());
    let all = ["acked-durability", "committed-prefix-agreement", "epoch-order", "hw-monotonicity"];
    assert_eq!(found(Variant::Published), BTreeSet::from(all));
}

fn highwater(arguments: &[&str], code: i32) -> Assert {
    let mut command = command();
    command.args(arguments).assert().code(code)
}

/// Writes the trace of a regression. Returns its folder, which is deleted when dropped, and its path.
fn traced(regression: &str) -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().unwrap();
    let trace = folder.path().join("run.jsonl").to_str().unwrap().to_owned();
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/regressions").join(regression);
    highwater(&["replay", file.to_str().unwrap(), "--trace-out", &trace], 0);
    (folder, trace)
}

#[test]
fn a_trace_fits_only_its_own_model() {
    let (_folder, trace) = traced("kip-279-strong-isr.json");
    let against = |model| highwater(&["validate", "trace", &trace, "--against", model], 1);
    against("kip:279").stdout(contains("kip:279 allows this trace"));
    // With KIP-320, a replica follows a leader only once the leader knows of its own election.
    let stops = "kip:320 does not allow line 20 ";
    against("kip:320").stdout(contains(stops).and(contains("the leader of epoch 1 learns")));
    let few = ["validate", "trace", &trace, "--against", "kip:320", "--max-states", "2", "--json"];
    highwater(&few, 1).stdout(contains("\"fits\": null"));
}

/// For every regression, a model that follows the trace violates the same property as the original.
#[test]
fn models_reproduce_violations_from_traces() {
    let folder = tempfile::tempdir().unwrap();
    let files = regressions();
    files.par_iter().for_each(|file| {
        let json: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
        let trace = folder.path().join(file.file_stem().unwrap()).to_str().unwrap().to_owned();
        let file = file.to_str().unwrap();
        highwater(&["replay", file, "--trace-out", &trace], 0);
        let against = ["--against", json["model"].as_str().unwrap(), "--json"];
        let validated = highwater(&[&["validate", "trace", &trace], &against[..]].concat(), 1);
        let found: Value = serde_json::from_slice(&validated.get_output().stdout).unwrap();
        let violations = found["against"]["violations"].as_array().unwrap();
        let names: Vec<_> = violations.iter().map(|one| &one["property"]).collect();
        let expected = &json["expect"]["invariant"];
        assert!(expected.is_string() && names.contains(&expected), "{file}: {names:?}");
    });
    assert!(files.len() > 120);
}

/// A trace as another program would write it: other names for nodes and values, and no names of steps.
fn written_by_others(trace: &str) -> String {
    let text = std::fs::read_to_string(trace).unwrap();
    let lines = text.lines().filter(|line| !line.contains("\"event\":\"step\""));
    let text = lines.collect::<Vec<_>>().join("\n");
    text.replace("node ", "host-").replace("v1", "cafe").replace("no-op", "")
}

#[test]
fn foreign_traces_fit_their_model() {
    for (regression, model, violated) in [
        ("raft-without-match-before-append.json", "raft", "log-matching"),
        ("wal-published-accepted-on-standbys.json", "wal", "one-history-per-timeline"),
        ("async-published-one-history.json", "async", "one-history"),
        (
            "kraft-kip-966-without-epoch-start.json",
            "kraft:kip-966",
            "leader-candidate-completeness",
        ),
    ] {
        let (folder, trace) = traced(regression);
        std::fs::write(&trace, written_by_others(&trace)).unwrap();
        let out = folder.path().join("found.json").to_str().unwrap().to_owned();
        let against = ["validate", "trace", &trace, "--against", model, "--scenario-out", &out];
        highwater(&against, 1).stdout(contains("VIOLATED ".to_owned() + violated));
        highwater(&["replay", &out], 0);
        // An existing file is not replaced.
        highwater(&against, 2).stderr(contains("already exists"));
    }
}

/// A trace may have any number of keys and values, and may write a value repeatedly.
#[test]
fn models_offer_the_values_of_a_trace() {
    let folder = tempfile::tempdir().unwrap();
    let write = |key: &str, value: &str| {
        format!("{{\"op\":\"write\",\"key\":\"{key}\",\"value\":\"{value}\",\"ack\":\"ALL_ISR\"}}")
    };
    let writes = [("a", "1"), ("b", "2"), ("a", "3"), ("c", "1"), ("a", "1")];
    let writes = writes.map(|(key, value)| write(key, value)).join(",");
    let read = "{\"op\":\"read\",\"key\":\"b\",\"level\":\"LINEARIZABLE\"}";
    let scenario = format!(
        "{{\"format\":\"highwater-scenario/2\",\"model\":\"isr\",\"parameters\":{{\"variant\":\"hardened\"}},\
         \"operations\":[{writes},{read}]}}"
    );
    let file = folder.path().join("run.json").to_str().unwrap().to_owned();
    std::fs::write(&file, scenario).unwrap();
    let trace = folder.path().join("run.jsonl").to_str().unwrap().to_owned();
    highwater(&["replay", &file, "--trace-out", &trace], 0);
    let text = std::fs::read_to_string(&trace).unwrap();
    // The model has no steps for the lines after the last operation.
    let end = text.rfind("{\"event\":\"step\"").unwrap();
    let lines = text[..end].lines().filter(|line| !line.contains("\"event\":\"step\""));
    std::fs::write(&trace, lines.collect::<Vec<_>>().join("\n")).unwrap();
    highwater(&["validate", "trace", &trace, "--against", "isr"], 0)
        .stdout(contains("allows this trace"));
}

/// The first line names the disabled rules. With all rules enabled, the model stops at the first forbidden line.
#[test]
fn disabled_rules_of_a_trace_matter() {
    for (regression, model, rule) in [
        ("hardened-without-epoch-check.json", "isr", "epoch-check"),
        ("raft-without-vote-once.json", "raft", "vote-once"),
    ] {
        let (_folder, trace) = traced(regression);
        let against = ["validate", "trace", &trace, "--against", model];
        highwater(&against, 1).stdout(contains("allows this trace"));
        let text = std::fs::read_to_string(&trace).unwrap();
        let all = text.replace(&format!("\"without\":[\"{rule}\"],"), "");
        assert!(all.len() < text.len(), "{text}");
        std::fs::write(&trace, all).unwrap();
        highwater(&against, 1).stdout(contains("does not allow line"));
    }
}

/// A log replicated by majority has no ISR; all other invariants of a partition apply to it.
#[test]
fn majority_logs_are_checked_by_general_invariants() {
    let rules = raft::Rules::of(RaftVariant::Hardened);
    let settings = RaftSettings { append_entries_max: 1, rules, ..RaftSettings::DEFAULTS };
    let hardened = RaftModel { settings, ..RaftModel::default() };
    let folder = tempfile::tempdir().unwrap();
    let trace = folder.path().join("run.jsonl");
    let report = |scenario: &Scenario<RaftModel>| {
        let (header, lines) = record(ByPictures, scenario, scenario.model.usual());
        let header = Header { invariants: Vec::new(), min_insync_replicas: 0, ..header };
        assert_eq!(header.isr, Some(Vec::new()));
        std::fs::write(&trace, written(&header, &lines)).unwrap();
        TraceReport::new(vec![Trace::read(&trace).unwrap()]).unwrap()
    };
    let source = Sequences::source(&raft::sequences(), &hardened, &SequenceOptions::default());
    let mut tested = 0;
    for index in 0..1_000 {
        let report = report(&source.draw(3, index, Vec::new()));
        assert_eq!((report.violations, report.misfits), (Vec::new(), Vec::new()));
        tested += report.tested.iter().map(|(_, times)| times).sum::<u64>();
    }
    assert!(tested > 50_000, "{tested}");
    let regression = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("corpus/regressions/raft-without-commit-matched.json");
    let scenario = ScenarioFile::read(&hardened, &regression).unwrap().scenario;
    let violations = report(&scenario).violations;
    assert_eq!(violations[0].property, Some("committed-prefix-agreement"));
}

#[test]
fn bad_traces_are_refused_with_the_line_and_the_reason() {
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        let file = folder.path().join(name);
        std::fs::write(&file, text).unwrap();
        file.to_str().unwrap().to_owned()
    };
    let header = "{\"format\": \"highwater-trace/1\", \"nodes\": [\"a\", \"b\"]}\n";
    for (text, line, reason) in [
        ("", 1, "it is empty"),
        ("{\"nodes\": []}\n", 1, "in the first line"),
        ("a,b\n", 1, "a JSON object is expected"),
        ("{\"format\": \"highwater-trace/9\"}\n", 1, "this version reads"),
        (
            &format!("{header}{{\"event\": \"hw\", \"node\": \"c\", \"end\": 1}}"),
            2,
            "there is no node",
        ),
        (&format!("{header}\n{{\"event\": \"sleep\"}}"), 3, "`event`: unknown event `sleep`"),
        (&format!("{header}{{\"event\": null}}"), 2, "`event`: null is not an event name"),
        (&format!("{header}{{\"event\": \"hw\", \"node\": \"a\"}}"), 2, "missing field `end`"),
        (
            &format!("{header}{{\"event\": \"hw\", \"node\": \"a\", \"end\": -1}}"),
            2,
            "`end`: invalid value",
        ),
        (
            &format!("{header}{{\"event\": \"isr\", \"isr\": [\"c\"]}}"),
            2,
            "`isr`: there is no node \"c\"",
        ),
        (&format!("{header}{{\"node\": \"a\", \"end\": 1}}"), 2, "missing field `event`"),
        (&format!("{header}\n\n{{\"event\": \"hw\", \"no"), 4, "the line is truncated"),
    ] {
        let bad = file("bad.jsonl", text);
        let place = format!("bad.jsonl:{line}: ");
        highwater(&["validate", "trace", &bad], 2).stderr(contains(place).and(contains(reason)));
    }
    // A trace with a line that does not fit is inconclusive.
    let gap =
        "{\"event\": \"append\", \"node\": \"a\", \"offset\": 3, \"epoch\": 0, \"value\": \"v\"}";
    let gap = file("gap.jsonl", &format!("{header}{gap}\n"));
    let misfit = "gap.jsonl:2: DOES NOT FIT: `offset` is 3, but the log of a ends at 0";
    highwater(&["validate", "trace", &gap], 3).stdout(contains(misfit));
    let nodes: Vec<_> = (1..=17).map(|node| node.to_string()).collect();
    let many = format!("{{\"format\": \"highwater-trace/1\", \"nodes\": {nodes:?}}}");
    highwater(&["validate", "trace", &file("many.jsonl", &many)], 2)
        .stderr(contains("many.jsonl:1: `nodes` has 17 names, but a trace can have 1 to 16"));
    // Files of two clusters, and two files of one node.
    let other = file("other.jsonl", &header.replace('b', "c"));
    let own = file("own.jsonl", header);
    highwater(&["validate", "trace", &own, &other], 2).stderr(contains("other nodes"));
    let append =
        "{\"event\": \"append\", \"node\": \"a\", \"offset\": 0, \"epoch\": 0, \"value\": \"v\"}\n";
    let both = [
        file("one.jsonl", &format!("{header}{append}")),
        file("two.jsonl", &format!("{header}{append}")),
    ];
    highwater(&["validate", "trace", &both[0], &both[1]], 2)
        .stderr(contains("expected one file per node"));
    highwater(&["validate", "trace", &own, "--against", "paxos"], 2)
        .stderr(contains("unknown model"));
    highwater(&["validate", "trace", &own, "--against", "kip:320"], 2)
        .stderr(contains("the trace has 2 nodes"));
}

/// A file can begin in the middle of a log: its records are compared by their offsets only.
#[test]
fn files_may_begin_at_different_offsets() {
    let folder = tempfile::tempdir().unwrap();
    let header =
        "{\"format\": \"highwater-trace/1\", \"nodes\": [\"a\", \"b\"], \"leader\": \"a\"}\n";
    let file = |node: &str, offsets: std::ops::Range<u32>, odd: u32| {
        let records = offsets.clone().map(|offset| {
            let value = if offset == odd { "another".into() } else { format!("v{offset}") };
            format!(
                "{{\"event\": \"append\", \"node\": \"{node}\", \"offset\": {offset}, \"epoch\": 0, \"value\": \"{value}\"}}\n"
            )
        });
        let committed =
            format!("{{\"event\": \"hw\", \"node\": \"{node}\", \"end\": {}}}\n", offsets.end);
        let file = folder.path().join(format!("{node}.jsonl"));
        std::fs::write(&file, [header, &records.collect::<String>(), &committed].concat()).unwrap();
        Trace::read(&file).unwrap()
    };
    let violated = |odd| {
        let report =
            TraceReport::new(vec![file("a", 100..110, odd), file("b", 105..112, 0)]).unwrap();
        report.violations.into_iter().filter_map(|remark| remark.property).collect::<Vec<_>>()
    };
    assert_eq!(violated(0), [""; 0]);
    assert_eq!(violated(107), ["epoch-order", "committed-prefix-agreement"]);
}

#[test]
fn followers_may_omit_numbers_of_writes() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl");
    // As Windows saves it, with a byte-order mark.
    let lines = "\u{feff}\
        {\"format\":\"highwater-trace/1\",\"nodes\":[\"a\",\"b\"],\"min_insync_replicas\":2,\"leader\":\"a\"}\r\n\
        {\"event\":\"write\",\"write\":0,\"value\":\"v0\",\"ack\":\"ALL_ISR\"}\r\n\
        {\"event\":\"append\",\"node\":\"a\",\"offset\":0,\"epoch\":0,\"value\":\"v0\",\"write\":0}\r\n\
        {\"event\":\"append\",\"node\":\"b\",\"offset\":0,\"epoch\":0,\"value\":\"VALUE\"}\r\n\
        {\"event\":\"hw\",\"node\":\"a\",\"end\":1}\r\n\
        {\"event\":\"ack\",\"write\":0,\"accepted\":true}\r\n";
    for (copied, code) in [("v0", 0), ("other", 1)] {
        std::fs::write(&file, lines.replace("VALUE", copied)).unwrap();
        highwater(&["validate", "trace", file.to_str().unwrap()], code);
    }
}

/// Messages count offsets and writes from 0, as the trace does.
#[test]
fn messages_use_the_traces_numbers() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl");
    let lines = "\
        {\"format\":\"highwater-trace/1\",\"nodes\":[\"a\",\"b\"],\"min_insync_replicas\":2,\"leader\":\"a\"}\n\
        {\"event\":\"write\",\"write\":4,\"value\":\"v\",\"ack\":\"ALL_ISR\"}\n\
        {\"event\":\"append\",\"node\":\"a\",\"offset\":0,\"epoch\":0,\"value\":\"v\",\"write\":4}\n\
        {\"event\":\"append\",\"node\":\"b\",\"offset\":0,\"epoch\":0,\"value\":\"COPY\",\"write\":NUMBER}\n\
        {\"event\":\"hw\",\"node\":\"a\",\"end\":1}\n\
        {\"event\":\"ack\",\"write\":4,\"accepted\":true}\n";
    for (copy, number, words) in [
        ("other", "4", "b has other of epoch 0 at offset 0, where the same epoch already wrote v"),
        (
            "v",
            "5",
            "b has v of epoch 0 (write 5) at offset 0, where the same epoch already wrote v of epoch 0 (write 4)",
        ),
    ] {
        std::fs::write(&file, lines.replace("COPY", copy).replace("NUMBER", number)).unwrap();
        highwater(&["validate", "trace", file.to_str().unwrap()], 1).stdout(contains(words));
    }
}

/// Reads files as saved by spreadsheets, editors and `jq`, compressed, piped, and with numbers for names.
#[test]
fn traces_are_read_in_every_form() {
    let objects = [
        "{\"format\": \"highwater-trace/1\", \"nodes\": [1, 2], \"leader\": 1}",
        "{\"event\": \"append\", \"node\": 1, \"offset\": 0, \"epoch\": 0, \"value\": 7}",
        "{\"event\": \"append\", \"node\": 2, \"offset\": 0, \"epoch\": 0, \"value\": \"8\"}",
        "{\"event\": \"hw\", \"node\": 1, \"end\": 1}",
    ];
    let plain = objects.join("\n");
    let list = format!("[\n{}\n]\n", objects.join(",\n"));
    let spread = plain.replace(", ", ",\n  ");
    let packed = {
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        std::io::Write::write_all(&mut gzip, plain.as_bytes()).unwrap();
        gzip.finish().unwrap()
    };
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace");
    let forms = [
        (plain.clone().into_bytes(), 3),
        (plain.replace('\n', "\r\n\r\n").into_bytes(), 5),
        (format!("\u{feff}{plain}").into_bytes(), 3),
        (list.into_bytes(), 4),
        (spread.into_bytes(), 10),
        (packed, 3),
    ];
    for (form, line) in forms {
        std::fs::write(&file, &form).unwrap();
        let words = "2 has 8 of epoch 0 at offset 0";
        let place = |name: &str| contains(format!("{name}:{line}: VIOLATED epoch-order: {words}"));
        let name = file.to_str().unwrap();
        highwater(&["validate", "trace", name], 1).stdout(place(name));
        let mut piped = command();
        let piped = piped.args(["validate", "trace", "-"]).write_stdin(form).assert().code(1);
        piped.stdout(place("standard input"));
    }
}

#[test]
fn sixteen_nodes_can_have_a_replica() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl");
    let nodes: Vec<_> = (1..=16).map(|node| node.to_string()).collect();
    let mut lines =
        vec![format!("{{\"format\":\"highwater-trace/1\",\"nodes\":{nodes:?},\"leader\":\"16\"}}")];
    lines.extend(nodes.iter().map(|node| {
        format!(
            "{{\"event\":\"append\",\"node\":\"{node}\",\"offset\":0,\"epoch\":0,\"value\":\"v\"}}"
        )
    }));
    lines.push("{\"event\":\"hw\",\"node\":\"16\",\"end\":1}".into());
    std::fs::write(&file, lines.join("\n")).unwrap();
    let file = file.to_str().unwrap();
    highwater(&["validate", "trace", file, "--lanes"], 0).stdout(contains("clean: 17 lines"));
    // A model with fewer nodes refuses the trace at once.
    highwater(&["validate", "trace", file, "--against", "kip:320"], 2)
        .stderr(contains("the trace has 16 nodes"));
}

/// Lines of a Raft group of nodes `a`, `b` and so on, one word each: `b!2` is elected in epoch 2, `b0@2` appends a
/// record of that epoch at offset 0, `b=1` learns that one record is committed, `b-` goes down, `b+` comes up again.
fn raft_says(nodes: &str, words: &str) -> String {
    let name = |word: &str| word[..1].to_owned();
    let nodes: Vec<_> = nodes.chars().map(String::from).collect();
    let header = format!(
        "{{\"format\":\"highwater-trace/1\",\"nodes\":{nodes:?},\"min_insync_replicas\":0,\"isr\":[]}}\n"
    );
    let lines = words.split_whitespace().map(|word| {
        let (node, rest) = (name(word), &word[1..]);
        let line = if let Some(epoch) = rest.strip_prefix('!') {
            format!("\"event\":\"elect\",\"epoch\":{epoch}")
        } else if let Some(end) = rest.strip_prefix('=') {
            format!("\"event\":\"hw\",\"end\":{end}")
        } else if let Some((offset, epoch)) = rest.split_once('@') {
            format!("\"event\":\"append\",\"offset\":{offset},\"epoch\":{epoch},\"value\":\"v\"")
        } else {
            let event = if rest == "-" { "crash" } else { "restart" };
            format!("\"event\":\"{event}\"")
        };
        format!("{{\"node\":\"{node}\",{line}}}\n")
    });
    header + &lines.collect::<String>()
}

/// Nodes run concurrently, so their lines may be interleaved in any order. But no leader is elected while a majority is
/// down, and a leader commits a record of an earlier term only together with one of its own.
#[test]
fn concurrent_lines_fit_raft() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl").to_str().unwrap().to_owned();
    let against = |nodes: &str, words: &str, states: &str, code: i32| {
        std::fs::write(&file, raft_says(nodes, words)).unwrap();
        let against = ["--against", "raft", "--max-states", states, "--max-memory", "1GiB"];
        highwater(&[&["validate", "trace", &file], &against[..]].concat(), code)
    };
    let can = || contains("raft allows this trace");
    // The election may be written before the first append, as etcd does, or after it.
    against("abc", "b!1 b0@1", "1000", 0).stdout(can());
    against("abc", "b0@1 b!1", "1000", 0).stdout(can());
    let mixed = "a!1 a0@1 c0@1 a1@1 b0@1 a=1 c1@1 d0@1 a=2 b1@1 c=1 e0@1 a2@1 b=2 d1@1 c=2 c2@1 e1@1 b2@1 a=3 d=2";
    against("abcde", mixed, "10000", 0).stdout(can());
    // A node that goes down in between does not get the later records.
    against("abcde", "a!1 a0@1 b0@1 a1@1 e- c0@1 d0@1 b1@1 a=1 c1@1 a=2 d1@1", "10000", 0)
        .stdout(can());
    against("abc", "b- c- a!1 a0@1 b+", "1000", 3).stdout(can().not());
    let elected = "a!1 a0@1 b0@1 c0@1 a1@1 b1@1 a- b!2 b2@2 c1@1 c2@2";
    against("abc", &format!("{elected} b=3"), "10000", 0).stdout(can());
    against("abc", &format!("{elected} b=2 b=3"), "1000", 3).stdout(can().not());
}

/// Ten nodes with 300 lines in the order of real implementations: an election before the leader's first append, appends
/// sent before earlier ones were answered, and an end in the middle of a step.
#[test]
fn logs_of_ten_raft_nodes_are_found_among_what_raft_can_do() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/traces");
    for name in ["raft-ten-nodes.jsonl.gz", "raft-ten-nodes-that-crash.jsonl.gz"] {
        let file = folder.join(name).to_str().unwrap().to_owned();
        let against = ["validate", "trace", &file, "--against", "raft", "--max-states"];
        let compared = "Compared: the lines of each node in their order";
        highwater(&[&against[..], &["10000"]].concat(), 0)
            .stdout(contains("raft allows this trace").and(contains(compared)));
        highwater(&[&against[..], &["100"]].concat(), 3)
            .stdout(contains("undecided: --max-states is reached after 100 states"));
        if cfg!(target_os = "linux") {
            highwater(&[&against[..], &["10000", "--max-memory", "1MiB"]].concat(), 3)
                .stdout(contains("undecided: the memory limit is reached"));
        }
    }
}

/// Checks these lines after a header, against the model `isr`.
fn against_isr(lines: &[String], code: i32) -> Assert {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl");
    let header = r#"{"format": "highwater-trace/1", "nodes": ["a", "b", "c"], "min_insync_replicas": 2, "leader": "a", "epoch": 1}"#;
    std::fs::write(&file, format!("{header}\n{}\n", lines.join("\n"))).unwrap();
    highwater(&["validate", "trace", file.to_str().unwrap(), "--against", "isr"], code)
}

#[test]
fn writes_may_have_any_numbers() {
    for numbers in [[0, 1], [1, 2], [9, 4]] {
        let write = |(write, offset): (u32, u32)| {
            let record = format!(r#""key": "k", "value": "v{offset}", "write": {write}"#);
            let append = |node| {
                format!(
                    r#"{{"event": "append", "node": "{node}", "offset": {offset}, "epoch": 1, {record}}}"#
                )
            };
            [
                format!(r#"{{"event": "write", "ack": "ALL_ISR", {record}}}"#),
                append("a"),
                append("b"),
                append("c"),
                format!(r#"{{"event": "hw", "node": "a", "end": {}}}"#, offset + 1),
                format!(r#"{{"event": "ack", "write": {write}, "accepted": true}}"#),
            ]
        };
        let lines: Vec<_> = numbers.into_iter().zip(0..).flat_map(write).collect();
        against_isr(&lines, 0).stdout(contains("allows this trace"));
    }
}

#[test]
fn an_offset_that_no_run_can_reach_is_refused() {
    let line =
        r#"{"event": "append", "node": "a", "offset": 4294967295, "epoch": 1, "value": "x"}"#;
    against_isr(&[line.into()], 2).stderr(contains("trace.jsonl:2: `offset` is 4294967295"));
}
