//! A run has the same verdict as Rust nodes, through the node protocol, as one trace, and as a trace for each node.
//!
//! A correct run is never violated, even if its trace lacks lines. A broken one is violated in each form.

mod laws;
mod logs;
mod protocol;
mod puppet;
mod untidy;

use crate::support::command::{Folder, Printed};
use crate::support::files::project;
use highwater::scenario::ScenarioFile;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_base::text::shell_quoted;
use highwater_cli::validate::trace::TraceReport;
use logs::Logs;
use protocol::{Bug, Changes, NODES, Run, Step};
use serde_json::{Value as Json, json};
use std::collections::BTreeSet;

const BUGS: [(Bug, &str); 8] = [
    (Bug::HwFalls, "hw-monotonicity"),
    (Bug::UncleanElection, "committed-prefix-agreement"),
    (Bug::ObeysOldLeader, "stale-epoch-rejection"),
    (Bug::TakesOldIsr, "stale-epoch-rejection"),
    (Bug::IgnoresMinimum, "min-insync-admission"),
    (Bug::AnswersAtAppend, "min-insync-admission"),
    (Bug::ReadsToEnd, "linearizable-read-below-hw"),
    (Bug::ReadsUnwritten, "weak-reads"),
];

/// The bugs that are planted only in traces.
const TRACE_BUGS: [(Bug, &str); 5] = [
    (Bug::TwoWinners, "epoch-order"),
    (Bug::AltersValue, "acked-durability"),
    (Bug::JoinsEarly, "hw-within-isr"),
    (Bug::SkipsMember, "hw-within-isr"),
    (Bug::ReadsBelowAnswer, "client-linearizability"),
];

fn with_late_shrinks(seed: u64) -> Changes {
    Changes { late_shrinks: Some(1 + seed as u32 % 3), ..plain_and_changed(seed)[1] }
}

fn plain_and_changed(seed: u64) -> [Changes; 2] {
    let mut dice = Dice::new(seed, 1);
    let changes = Changes {
        relay: dice.pick(&[0, 1, 2]),
        delay: dice.pick(&[0, 3, 30]),
        retries: dice.chance(1, 2),
        first_epoch: dice.pick(&[0, 7]),
        followers_show_isr: dice.chance(1, 2),
        rotation: dice.pick(&[0, 1, 2]),
        has_weak_requests: dice.chance(1, 2),
        late_shrinks: None,
    };
    [Changes { first_epoch: 1, ..Changes::default() }, changes]
}

/// Calls `check` for each seed's runs: with each bug and with none, plain and changed.
fn for_each_seed(number: u64, mut check: impl FnMut(u64, &[Run])) {
    let mut seen = BTreeSet::new();
    for seed in seeds(number) {
        let both = plain_and_changed(seed);
        let bugs = BUGS.map(|(bug, _)| Some(bug)).into_iter().chain([None]);
        let runs = bugs.flat_map(|bug| {
            both.map(|it| Some(Run::new(seed, bug, it)).filter(|it| it.bug == bug))
        });
        let runs: Vec<_> = runs.flatten().collect();
        seen.extend(runs.iter().map(|run| run.bug));
        check(seed, &runs);
    }
    assert_eq!(seen.len(), BUGS.len() + 1, "some bug had no occasion: {seen:?}");
}

/// Like [`for_each_seed`], and also with the runs that only traces have.
fn for_each_traced_seed(number: u64, check: impl Fn(u64, &[Run])) {
    let mut seen = BTreeSet::new();
    for_each_seed(number, |seed, runs| {
        check(seed, runs);
        let bugs = TRACE_BUGS.map(|(bug, _)| Some(bug)).into_iter().chain([None]);
        let runs = bugs.filter_map(|bug| {
            Some(Run::new(seed, bug, with_late_shrinks(seed))).filter(|it| it.bug == bug)
        });
        let runs: Vec<_> = runs.collect();
        seen.extend(runs.iter().map(|run| run.bug));
        check(seed, &runs);
    });
    assert_eq!(seen.len(), TRACE_BUGS.len() + 1, "some bug had no occasion: {seen:?}");
}

#[track_caller]
fn require_verdict(seed: u64, run: &Run, violated: &[&str], details: &str) {
    let is_right = match BUGS.iter().chain(&TRACE_BUGS).find(|(bug, _)| Some(*bug) == run.bug) {
        None => violated.is_empty(),
        Some((_, invariant)) => violated.contains(invariant),
    };
    assert!(is_right, "seed {seed}, {:?}, {:?}: {violated:?}\n{details}", run.bug, run.changes);
}

fn script(run: &Run) -> Vec<Step> {
    run.steps.iter().filter(|it| it.operation["op"] != "crash").cloned().collect()
}

fn scenario(run: &Run, parameters: &Json) -> String {
    let operations: Vec<_> = run.steps[NODES..].iter().map(|it| &it.operation).collect();
    json!({"format": "highwater-scenario/2", "model": "script", "parameters": parameters, "operations": operations}).to_string()
}

fn violated(report: &TraceReport) -> Vec<&str> {
    report.violations.iter().filter_map(|it| it.property).collect()
}

#[test]
fn as_rust_nodes() {
    for_each_seed(sized(100, 1000), |seed, runs| {
        for run in runs {
            let model = puppet::model(puppet::Script(script(run)));
            let file =
                ScenarioFile::parse(&model, "run".as_ref(), scenario(run, &json!({})).as_bytes());
            let failures = file.unwrap().scenario.verdict().failures;
            let violated: Vec<_> = failures.iter().map(|it| it.property().name()).collect();
            require_verdict(seed, run, &violated, &format!("{failures:?}"));
        }
    });
}

#[test]
fn through_the_node_protocol() {
    let program = format!(
        "python3 -S {}",
        shell_quoted(project("tests/checker/same_verdict/puppet.py").to_str().unwrap())
    );
    for_each_seed(sized(12, 100), |seed, runs| {
        let folder = Folder::new();
        let mut replay = folder.command("replay --json --program");
        replay.arg(&program);
        for (number, run) in runs.iter().enumerate() {
            folder.write(&format!("script-{number}"), json!(script(run)).to_string());
            replay.arg(
                folder
                    .write(&format!("{number:02}.json"), scenario(run, &json!({"script": number}))),
            );
        }
        let printed = replay.assert().stderr("").text();
        let pictures: Vec<Json> = printed.lines().map(|it| it.parse().unwrap()).collect();
        for (number, run) in runs.iter().enumerate() {
            let violations = &pictures[number]["violations"];
            let violated =
                violations.as_array().unwrap().iter().filter_map(|it| it["invariant"].as_str());
            require_verdict(seed, run, &violated.collect::<Vec<_>>(), &violations.to_string());
        }
    });
}

#[test]
fn as_one_trace() {
    for_each_traced_seed(sized(200, 1000), |seed, runs| {
        for run in runs {
            let report = Logs::in_one_file(run, seed % 2 == 0).report();
            assert_eq!(report.misfits, [], "seed {seed}");
            require_verdict(seed, run, &violated(&report), &report.to_text());
        }
    });
}

/// Whether each member of the ISR has had the record below the HW at some time, for the last leader of a run.
/// Files without an order cannot show that a member had cut it meanwhile.
fn members_have_had_the_last_commit(run: &Run) -> bool {
    let lines = |node: usize, event: &'static str| {
        let steps = run.steps.iter().filter(move |it| it.node == node);
        steps.flat_map(|it| &it.lines).filter(move |it| it["event"] == event)
    };
    let election =
        run.steps.iter().rfind(|step| step.lines.iter().any(|it| it["event"] == "elect"));
    let leader = election.map_or(run.name(0), |step| step.node);
    let offset = lines(leader, "hw").next_back().unwrap()["end"].as_u64().unwrap() - 1;
    let record = lines(leader, "append").rfind(|it| it["offset"] == offset).unwrap();
    let is_record =
        |it: &Json| ["offset", "epoch", "value"].iter().all(|key| it[key] == record[key]);
    let isr = lines(leader, "isr").next_back().map_or(json!([1, 2, 3]), |it| it["isr"].clone());
    let mut members = isr.as_array().unwrap().iter().map(|it| it.as_u64().unwrap() as usize);
    members.all(|member| lines(member, "append").any(is_record))
}

#[test]
fn as_a_trace_for_each_node() {
    for_each_traced_seed(sized(200, 1000), |seed, runs| {
        for run in runs {
            let report = Logs::by_node(run, seed % 2 == 0).report();
            // The member's file may just end too early.
            if matches!(run.bug, Some(Bug::JoinsEarly | Bug::SkipsMember)) {
                let is_doubted = report.to_text().contains("UNDECIDED hw-within-isr");
                assert_eq!(is_doubted, !members_have_had_the_last_commit(run), "seed {seed}");
                continue;
            }
            require_verdict(seed, run, &violated(&report), &report.to_text());
            assert!(run.bug.is_some() || !report.to_text().contains("UNDECIDED"), "seed {seed}");
        }
    });
}

/// It has shrunk its ISR, and its successor has only itself.
#[test]
fn a_deposed_leader_may_answer_in_a_trace_without_hw() {
    let mut logs = Logs::in_one_file(&Run::new(525, None, with_late_shrinks(525)), true);
    logs.omit(&["hw"]);
    assert_eq!(logs.result().1, BTreeSet::new(), "{logs}");
}

#[test]
fn a_correct_run_is_not_violated_for_missing_lines() {
    const OMITTED: [&[&str]; 5] =
        [&["hw"], &["fetch"], &["write", "refuse", "ack"], &["hw", "fetch"], &["read", "ack"]];
    for_each_traced_seed(sized(100, 1000), |seed, runs| {
        let mut dice = Dice::new(seed, 2);
        for run in runs.iter().filter(|run| run.bug.is_none()) {
            let (omitted, tells_steps) = (dice.pick(&OMITTED), dice.chance(1, 2));
            for mut logs in [Logs::in_one_file(run, tells_steps), Logs::by_node(run, tells_steps)] {
                logs.omit(omitted);
                let report = logs.report();
                let details = format!("without {omitted:?}: {}", report.to_text());
                require_verdict(seed, run, &violated(&report), &details);
            }
        }
    });
}
