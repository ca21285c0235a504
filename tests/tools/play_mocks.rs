//! `play` on mock systems, which know whether they have harmed an acknowledged record.

use crate::support::command::{command, limited};
use crate::support::files::project;
use crate::support::play::{json, ops};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use tempfile::TempDir;

/// A system without processes. Once in a run, at the fault `at`, it does `harm` to its last log, and from then on refuses the
/// requests `refuses`. If a record that it promised to keep is harmed, it creates the file `harmed`. From the step
/// `leaderless` on, it shows no leader.
const MOCK: &str = r"
import json, sys
mock = {'harm': 'none', 'at': 'kill', 'refuses': [], 'logs': 0, 'leader': '1', 'cannot': None,
        'steps': ['write', 'read', 'kill', 'start'], **json.loads(sys.argv[1])}
answers, run = [], 0
def harm(log, kept, promised):
    kind, last = mock['harm'], promised - 1
    if kind == 'unpromised':
        return log[:kept]
    if kind == 'none' or promised < (2 if kind == 'reorders' else 1):
        return log
    open('harmed', 'w')
    return {'everything': [], 'tail': log[:last], 'duplicates': log + [log[last]],
            'reorders': [log[last]] + log[:last] + log[promised:]}[kind]
for line in sys.stdin:
    request, answer = json.loads(line), {}
    step = request.get('step', {})
    op, number = step.get('op'), step.get('log', 1) - 1
    print(json.dumps(step), file=open('steps', 'a'))
    if request['do'] == 'hello':
        answer, folder = {'steps': mock['steps'], 'logs': mock['logs']}, request['folder']
    if request['do'] == 'start':
        logs, refuses, run = [[] for _ in range(request.get('logs', 1))], [], run + 1
        kept, promised, is_whole = [0] * len(logs), 0, True
        print('run', run, file=open(folder + '/1.log', 'w'))
    if op == 'write':
        log, accepted = logs[number], 'write' not in refuses
        answers.append({'write': step['write'], 'accepted': accepted, 'offset': len(log)})
        log += [step['value']] * accepted
        if accepted and step['ack'] == 'all':
            kept[number] = len(log)
            promised = len(log) if number == len(logs) - 1 else promised
    if op == 'read':
        result = {'failed': 'no'} if 'read' in refuses else {'records': list(enumerate(logs[number]))}
        answers.append({'read': step['read'], **result})
        kept[number] = len(logs[number])
    if op == mock['at'] and is_whole:
        before, logs[-1] = logs[-1], harm(logs[-1], kept[-1], promised)
        is_whole = logs[-1] == before
        refuses = refuses if is_whole and mock['harm'] != 'none' else mock['refuses']
    if op and op == mock.get('leaderless'):
        mock['leader'] = None
    if op and op == mock['cannot']:
        answer = {'cannot': 'it is a mock'}
    if request['do'] == 'observe':
        answer, answers = {'answers': answers, 'leader': mock['leader'], 'at_rest': True}, []
    print(json.dumps(answer), flush=True)
";

/// Runs `play` on a mock with these settings. Returns the JSON output, and the exit code.
fn play(folder: &TempDir, options: &[&str], mock: &Value) -> (Value, i32) {
    let driver = ["--driver", "python3", "--", "-c", MOCK, &mock.to_string()];
    json(command(), folder, &[&["play", "--json"], options, &driver].concat())
}

/// Plays an acknowledged write, and then these operations.
fn play_after_write(operations: &[Value], options: &[&str], mock: &Value) -> (Value, i32, TempDir) {
    let folder = TempDir::new().unwrap();
    let write = json!({"op": "write", "key": "k", "value": "v", "ack": "ALL_ISR"});
    let scenario = json!({
        "format": "highwater-scenario/2", "model": "isr", "parameters": {"variant": "hardened"},
        "operations": ([&[write], operations].concat()),
    });
    fs::write(folder.path().join("scenario.json"), scenario.to_string()).unwrap();
    let (played, exit) = play(&folder, &[&["scenario.json"], options].concat(), mock);
    (played, exit, folder)
}

fn crash(node: u8, loses_power: bool) -> Value {
    json!({"op": "crash", "node": format!("node-{node}"), "lose_unfsynced": loses_power})
}

fn read(folder: &TempDir, file: impl AsRef<Path>) -> String {
    fs::read_to_string(folder.path().join(file)).unwrap()
}

#[test]
fn a_harmed_record_is_never_clean_and_a_correct_system_never_violated() {
    const HARMS: [&str; 6] = ["none", "unpromised", "everything", "tail", "reorders", "duplicates"];
    let mut covered = BTreeSet::new();
    // Each case starts processes, so there are fewer than for other tests.
    let usual = sized(12, 48);
    for seed in seeds(usual).take(2000) {
        let mut dice = Dice::new(seed, 0);
        let harm = HARMS[(seed % 6) as usize];
        let refuses: &[_] = if ["everything", "tail"].contains(&harm) && dice.chance(1, 2) {
            &["write"]
        } else {
            &[]
        };
        let (logs, leader) = (dice.pick(&[0, 1, 3]), dice.pick(&["1", "2", "3"]));
        let mock = json!({"harm": harm, "refuses": refuses, "logs": logs, "leader": leader});
        let folder = TempDir::new().unwrap();
        let options =
            ["--seed", &seed.to_string(), "--runs", "2", "--ops", "10..20", "--shrink-for", "0s"];
        let (told, exit) = play(&folder, &options, &mock);
        let is_harmed = folder.path().join("harmed").exists();
        let is_judged = told["runs"]["judged"] != 0;
        assert_eq!(
            exit,
            if is_harmed {
                1
            } else if is_judged {
                0
            } else {
                3
            },
            "seed {seed}, {mock}: {told:#}"
        );
        let records = &told["runs"]["records"];
        let is_lost = is_harmed && ["everything", "tail"].contains(&harm);
        assert_eq!(
            (records["lost"] != 0, &records["not_checked"]),
            (is_lost, &json!(0)),
            "seed {seed}: {told:#}"
        );
        covered.insert((harm, exit));
    }
    let expected = HARMS.into_iter().zip([0, 0, 1, 1, 1, 1]);
    assert!(
        seeds(usual).count() < usual as usize || covered.is_superset(&expected.collect()),
        "{covered:?}"
    );
}

#[test]
fn a_scenario_file_accounts_for_its_records() {
    for options in [&[][..], &["--all-steps"]] {
        for (mock, expected) in [
            (json!({}), (0, 1, 0)),
            (json!({"harm": "everything"}), (1, 0, 1)),
            (json!({"harm": "tail", "refuses": ["write"]}), (1, 0, 1)),
        ] {
            let (played, exit, _) = play_after_write(&[crash(3, false)], options, &mock);
            let number = |name: &str| played["records"][name].as_u64().unwrap();
            assert_eq!((exit, number("seen"), number("lost")), expected, "{mock}: {played:#}");
        }
    }
}

#[test]
fn records_that_nobody_can_read_are_not_checked() {
    let mock = json!({"refuses": ["read"]});
    let (played, exit, _) = play_after_write(&[crash(3, false)], &["--limit", "5s"], &mock);
    assert_eq!((exit, &played["records"]["not_checked"]), (3, &json!(1)), "{played:#}");
}

#[test]
fn a_step_is_done_or_there_is_no_verdict() {
    let folder = TempDir::new().unwrap();
    let file = project(".").join("corpus/regressions/kraft-kip-966-recovery-last-leader.json");
    let mut lacking = command();
    lacking.current_dir(&folder).arg("play").arg(file).args([
        "--all-steps",
        "--driver",
        "python3",
        "--",
        "-c",
        MOCK,
        "{}",
    ]);
    lacking.assert().code(3).stderr(predicates::str::contains("the driver has no step `"));
    // The mock's leader never changes, so it differs from the model before the power loss.
    let mock =
        json!({"steps": ["write", "read", "kill", "start", "lose-power"], "cannot": "lose-power"});
    let (played, exit, _) =
        play_after_write(&[crash(1, false), crash(3, true)], &["--all-steps"], &mock);
    let why = "nothing is lost, but step 3 could not be done: it is a mock";
    assert_eq!((exit, &played["reason"]), (3, &json!(why)), "{played:#}");
}

#[test]
fn generated_runs_with_an_impossible_fault_are_undecided() {
    let folder = TempDir::new().unwrap();
    let mock =
        json!({"steps": ["write", "read", "kill", "start", "lose-power"], "cannot": "lose-power"});
    let (told, exit) = play(&folder, &["--runs", "12", "--html", "page.html"], &mock);
    assert_eq!((exit, &told["verdict"]), (3, &json!("undecided")), "{told:#}");
    assert!(read(&folder, "page.html").contains("could not be done: it is a mock"));
}

#[test]
fn a_difference_before_the_first_fault_is_no_protection() {
    let mock = json!({"harm": "everything", "leaderless": "write"});
    let (played, exit, _) = play_after_write(&[crash(3, false)], &[], &mock);
    assert_eq!(exit, 3, "{played:#}");
    assert!(played["reason"].as_str().unwrap().contains("before the first fault"), "{played:#}");
    let (played, exit, _) = play_after_write(&[crash(3, false)], &["--all-steps"], &mock);
    assert_eq!(exit, 1, "{played:#}");
}

#[test]
fn a_clean_verdict_counts_the_steps_that_were_not_played() {
    let (crashes, mock) = ([crash(3, false), crash(2, false)], json!({"leaderless": "kill"}));
    let notes = |operations: &[Value], options: &[&str]| {
        let (played, exit, _) = play_after_write(operations, options, &mock);
        assert_eq!(exit, 0, "{played:#}");
        played["notes"].to_string()
    };
    assert!(notes(&crashes, &[]).contains("not played: 1 later step;"));
    assert!(!notes(&crashes, &["--all-steps"]).contains("not played"));
    assert!(!notes(&crashes[..1], &[]).contains("not played"));
}

#[test]
fn the_real_leader_plays_the_leader_of_the_scenario() {
    let (played, exit, folder) = play_after_write(&[crash(3, false)], &[], &json!({"leader": "3"}));
    assert_eq!((exit, &played["is_as_model"]), (0, &json!(true)), "{played:#}");
    assert!(
        played["notes"][0].as_str().unwrap().contains("nodes 1 and 3 have exchanged"),
        "{played:#}"
    );
    let steps = read(&folder, "steps");
    let steps = steps.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let nodes: Vec<_> = steps.filter_map(|step| step["node"].as_str().map(str::to_owned)).collect();
    assert_eq!(nodes, ["1", "1"], "the follower is killed, and started again");
}

#[test]
fn clean_stops_and_pauses_are_generated_and_repeated() {
    for fault in ["stop", "pause"] {
        let folder = TempDir::new().unwrap();
        let steps = ["write", "read", "kill", "start", "stop", "pause", "resume"];
        let mock = json!({"steps": steps, "harm": "tail", "at": fault});
        let (told, exit) = play(&folder, &["--runs", "20"], &mock);
        assert_eq!((exit, ops(&told["violation"])), (1, vec!["write", fault]), "{told:#}");
        let end = if fault == "stop" { "start" } else { "resume" };
        assert_eq!(told["violation"]["remedies"][0]["op"], end, "{told:#}");
        let again = folder.path().join("findings/play-1/again.sh");
        let (again, exit) = json(limited("sh"), &folder, &[again.to_str().unwrap(), "--json"]);
        assert_eq!((exit, ops(&again)), (1, vec!["write", fault]), "{again:#}");
        let (told, exit) = play(&folder, &["--runs", "6", "--leave-out", fault], &mock);
        assert_eq!(exit, 0, "{told:#}");
    }
}

#[test]
fn the_saved_history_is_that_of_the_reported_run() {
    let folder = TempDir::new().unwrap();
    let (told, exit) = play(&folder, &["--runs", "5"], &json!({"harm": "everything", "logs": 2}));
    assert_eq!(exit, 1, "{told:#}");
    let history = read(&folder, "findings/play-1/violated/history.jsonl");
    let events = history.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let sends = events.filter(|event| event["type"] == "invoke" && event["f"] == "send");
    let sends =
        sends.map(|event| (event["key"] == "log", event["value"].as_str().unwrap().to_owned()));
    let (first, other): (Vec<_>, Vec<_>) =
        sends.filter(|(_, it)| !it.starts_with("written-last-")).partition(|it| it.0);
    let stages = told["violation"]["steps"].as_array().unwrap().iter();
    let actions = stages.flat_map(|stage| stage["actions"].as_array().unwrap());
    let written: Vec<_> = actions.filter_map(|action| action["value"].as_str()).collect();
    assert_eq!(first.iter().map(|(_, value)| value).collect::<Vec<_>>(), written, "{history}");
    assert!(
        !other.is_empty() && other.iter().all(|(_, it)| it.starts_with("background-")),
        "{history}"
    );
    assert!(read(&folder, "findings/play-1/violated/system/1.log").starts_with("run "));
}
