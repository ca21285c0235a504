//! Traces of simulated runs have the violations of those runs.

use crate::support::command::Folder;
use crate::support::files::{regression, regressions};
use crate::support::isr::generator;
use highwater::isr::{IsrModel, Variant};
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::model::{Checked, Model};
use highwater::raft::RaftModel;
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::trace::{Header, Line};
use highwater_base::test_size::sized;
use highwater_cli::validate::trace::TraceReport;
use highwater_engine::search::{SequenceOptions, Sequences, Source};
use highwater_others::raft;
use highwater_others::raft::{RaftSettings, RaftVariant};
use highwater_trace::{ByEvents, ByPictures, Trace, Traced, record, written};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

/// A trace after it was written to a file and read again.
fn by_file(header: &Header, lines: &[Line]) -> Trace {
    Trace::read(&Folder::new().write("run.jsonl", written(header, lines))).unwrap()
}

/// The properties that a scenario violates, and those that its trace violates.
fn violated<M: Traced>(model: &M, file: &Path) -> Option<[BTreeSet<String>; 2]> {
    let scenario = ScenarioFile::parse(model, file, &std::fs::read(file).unwrap()).ok()?;
    let selection = scenario.usual();
    let by_run = run(&scenario.scenario, selection).failures.into_iter();
    let by_run = by_run.map(|failure| failure.property().name().to_owned()).collect();
    let (header, lines) = record(ByEvents, &scenario.scenario, selection);
    let report = TraceReport::new(vec![by_file(&header, &lines)]).unwrap();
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
    let folder = Folder::new();
    let (header, lines) = record(ByEvents, scenario, scenario.model.usual());
    let traces = by_node(&header, lines).into_iter().zip(0..).map(|((header, lines), number)| {
        Trace::read(&folder.write(&format!("{number}.jsonl"), written(&header, &lines))).unwrap()
    });
    TraceReport::new(traces.collect()).unwrap()
}

#[test]
fn files_of_several_nodes_are_compared_without_an_order() {
    let found = |variant| {
        let source = generator(variant);
        let (mut found, mut tested) = (BTreeSet::new(), 0);
        for index in 0..sized(300, 1000) {
            let report = across_files(&Source::draw(&source, 7, index, Vec::new()));
            if variant == Variant::Hardened {
                assert_eq!(report.violations, [], "{index}");
            }
            found.extend(report.violations.iter().filter_map(|remark| remark.property));
            tested += report.tested.iter().map(|(_, times)| times).sum::<u64>();
        }
        assert!(tested > sized(3_000, 10_000));
        found
    };
    assert_eq!(found(Variant::Hardened), BTreeSet::new());
    let all = ["acked-durability", "committed-prefix-agreement", "epoch-order", "hw-monotonicity"];
    assert_eq!(found(Variant::Published), BTreeSet::from(all));
}

/// A log replicated by majority has no ISR; all other invariants of a partition apply to it.
#[test]
fn majority_logs_are_checked_by_general_invariants() {
    let rules = raft::Rules::of(RaftVariant::Hardened);
    let settings = RaftSettings { append_entries_max: 1, rules, ..RaftSettings::DEFAULTS };
    let hardened = RaftModel { settings, ..RaftModel::default() };
    let report = |scenario: &Scenario<RaftModel>| {
        let (header, lines) = record(ByPictures, scenario, scenario.model.usual());
        let header = Header { invariants: Vec::new(), min_insync_replicas: 0, ..header };
        assert_eq!(header.isr, Some(Vec::new()));
        TraceReport::new(vec![by_file(&header, &lines)]).unwrap()
    };
    let source = Sequences::source(&raft::sequences(), &hardened, &SequenceOptions::default());
    let mut tested = 0;
    for index in 0..1_000 {
        let report = report(&source.draw(3, index, Vec::new()));
        assert_eq!((report.violations, report.misfits), (Vec::new(), Vec::new()));
        tested += report.tested.iter().map(|(_, times)| times).sum::<u64>();
    }
    assert!(tested > 50_000, "{tested}");
    let file = regression("raft-without-commit-matched.json");
    let scenario = ScenarioFile::read(&hardened, &file).unwrap().scenario;
    let violations = report(&scenario).violations;
    assert_eq!(violations[0].property, Some("committed-prefix-agreement"));
}
