//! `play`: scenarios on a replicated log of real processes (`examples/replicated-log`), and on drivers that fail.

use crate::support::command::{LIMIT, command, executable, limited, until};
use crate::support::files::project;
use serde_json::Value;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use tempfile::TempDir;

/// The model elects the last leader, which lost a record that another broker has.
const LAST_LEADER: &str = "corpus/regressions/kraft-kip-966-recovery-last-leader.json";

fn root(file: &str) -> PathBuf {
    project(file)
}

/// Plays a scenario with a driver and its arguments.
fn play(out: &TempDir, scenario: &str, options: &[&str], driver: &[&str]) -> Output {
    let mut command = command();
    command.current_dir(out).arg("play").arg(root(scenario)).args(options);
    command.args(["--driver", driver[0], "--"]).args(&driver[1..]);
    command.output().unwrap()
}

/// The same with the replicated log in Python.
fn play_log(out: &TempDir, scenario: &str, options: &[&str], arguments: &[&str]) -> Output {
    let driver = root("examples/replicated-log/driver.py");
    let driver = [&["python3", driver.to_str().unwrap()], arguments].concat();
    play(out, scenario, options, &driver)
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).unwrap()
}

/// Makes sure that a run ends with this code, and says this.
fn expect(output: &Output, code: i32, words: &str) {
    let said = text(&output.stdout) + &text(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{said}");
    assert!(said.contains(words), "{said}");
}

#[test]
fn the_example_system_loses_the_same_record() {
    let out = TempDir::new().unwrap();
    let output = play_log(&out, LAST_LEADER, &["--html", "page.html"], &[]);
    expect(&output, 1, "VIOLATED: the record v1 was acknowledged by 1 and 2, and is gone");
    let page = std::fs::read_to_string(out.path().join("page.html")).unwrap();
    // The model and the system after the kill. Only the model tells who is eligible.
    for cell in ["ISR 2<br>eligible 1<br>1 is down<br>", "ISR 2<br>1 is down<br>"] {
        assert!(page.contains(&format!("<td>leader 2<br>{cell}")), "{page}");
    }
    let run = out.path().join("findings/kraft-kip-966-recovery-last-leader-1");
    // The recorded history alone gives the same verdict.
    let history = run.join("history.jsonl");
    let judged = command().args(["validate", "history", "--model", "kafka"]).arg(history).assert();
    judged.code(1);
    // The script repeats the run, in a folder of its own.
    let again = limited("sh").arg(run.join("again.sh")).arg("--json").output().unwrap();
    let json: Value = serde_json::from_slice(&again.stdout).unwrap();
    assert_eq!((again.status.code(), &json["verdict"]), (Some(1), &"violated".into()), "{json:#}");
    assert_eq!((&json["is_as_model"], json["steps"].as_array().unwrap().len()), (&true.into(), 6));
    assert!(json["run"].as_str().unwrap().ends_with("scenario-1"), "{json:#}");
}

#[test]
fn electing_the_longest_log_protects() {
    let out = TempDir::new().unwrap();
    let output = play_log(&out, LAST_LEADER, &[], &["careful"]);
    let differs = "the system differs from the model at step 5: leader is 1, not 2";
    expect(&output, 0, &format!("protected: nothing is lost; {differs}"));
}

/// Passes requests to another driver. After the first step it reports rest once, with the state from before that step.
const STALE: &str = r"
import json, subprocess, sys
driver = subprocess.Popen(sys.argv[1:], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
seen, has_stepped, was_stale = {}, False, False
for line in sys.stdin:
    do = json.loads(line)['do']
    has_stepped |= do == 'step'
    if do == 'observe' and has_stepped and not was_stale:
        answer, was_stale = {**seen, 'answers': [], 'at_rest': True}, True
    else:
        print(line, end='', file=driver.stdin, flush=True)
        answer = json.loads(driver.stdout.readline())
        seen = answer if do == 'observe' else seen
    print(json.dumps(answer), flush=True)
driver.communicate()
";

#[test]
fn a_state_from_just_before_the_rest_hides_no_loss() {
    let (out, driver) = (TempDir::new().unwrap(), root("examples/replicated-log/driver.py"));
    let driver = ["python3", "-c", STALE, "python3", driver.to_str().unwrap()];
    expect(&play(&out, LAST_LEADER, &[], &driver), 1, "VIOLATED: the record v1");
}

#[test]
fn an_unforced_scenario_has_no_verdict() {
    let out = TempDir::new().unwrap();
    let held = "corpus/regressions/kraft-kip-966-without-unclean-registration.json";
    expect(&play_log(&out, held, &[], &[]), 3, "the driver has no step `hold`");
    let asked = "corpus/regressions/kraft-kip-966-without-end-from-epoch-start.json";
    expect(&play_log(&out, asked, &[], &[]), 3, "cannot be played: no step of a driver asks");
}

/// A driver for two brokers. Broker 2 leaves the ISR while its fetches are held. It joins again with its first fetch,
/// or, if the system is `mended`, once it has all records.
const JOINS: &str = r"
import json, sys
log, isr, end, holds, answers = [], {'1', '2'}, 0, set(), []
for line in sys.stdin:
    request, answer = json.loads(line), {}
    step = request.get('step', {})
    if step.get('op') == 'hold':
        holds.add(step['kind'])
    if step.get('op') == 'release':
        holds.discard(step['kind'])
    if step.get('op') == 'write':
        log.append(step['value'])
        answers.append({'write': step['write'], 'accepted': True, 'offset': len(log) - 1})
    if step.get('op') == 'read':
        answers.append({'read': step['read'], 'records': list(enumerate(log))})
    if request['do'] == 'observe':
        end = end if holds & {'fetch', 'fetch-answer'} else len(log)
        joins = 'fetch' not in holds and (end == len(log) or 'mended' not in sys.argv)
        proposed = isr ^ {'2'} if (end < len(log) if '2' in isr else joins) else isr
        held = [{'kind': 'alter-partition', 'from': '1', 'to': 'controller'}]
        if 'alter-partition' not in holds:
            held, isr = [], proposed
        nodes = {'1': {'end': len(log), 'hw': 0}, '2': {'end': end}}
        answer = {'leader': '1', 'isr': sorted(isr), 'nodes': nodes, 'held': held if proposed != isr else [],
                  'answers': answers, 'at_rest': True}
        answers = []
    print(json.dumps(answer), flush=True)
";

#[test]
fn isr_violations_are_observed_in_the_isr() {
    let out = TempDir::new().unwrap();
    let scenario = "corpus/regressions/kraft-kip-966-without-join-at-end.json";
    let joins = |version| play(&out, scenario, &[], &["python3", "-c", JOINS, version]);
    expect(&joins("today"), 1, "VIOLATED: a follower joined the ISR behind the leader's log end");
    let why =
        "the system differs from the model at step 3: no alter-partition from 1 to controller";
    expect(&joins("mended"), 0, why);
}

/// Accepts all writes and reports nothing else, so every step counts as done.
const BLIND: &str = r"
import json, sys
log, answers = [], []
for line in sys.stdin:
    request, answer = json.loads(line), {}
    step = request.get('step', {})
    if step.get('op') == 'write':
        log.append(step['value'])
        answers.append({'write': step['write'], 'accepted': True, 'offset': len(log) - 1})
    if step.get('op') == 'read':
        answers.append({'read': step['read'], 'records': list(enumerate(log))})
    if request['do'] == 'observe':
        answer, answers = {'answers': answers, 'at_rest': True}, []
    print(json.dumps(answer), flush=True)
";

#[test]
fn clients_observe_the_violations_of_the_model() {
    let out = TempDir::new().unwrap();
    let steps = |scenario: &str| {
        let file = format!("corpus/regressions/{scenario}.json");
        let output = play(&out, &file, &["--json"], &["python3", "-c", BLIND]);
        let json: Value = serde_json::from_slice(&output.stdout).unwrap();
        let words = |step: &Value| step["words"].as_str().unwrap().to_owned();
        json["steps"].as_array().unwrap().iter().map(words).collect::<Vec<_>>()
    };
    // The record is never acknowledged, so only a consumer that has read it can notice its loss.
    let read = steps("kraft-3.5-last-replica-standing");
    assert_eq!(read[3], "a consumer reads what is committed", "{read:?}");
    // A member of the ISR lacks a record. Clients notice that only once it leads.
    let led = steps("kraft-3.5-without-broker-epochs");
    assert_eq!(led.last().unwrap(), "broker 1 is killed, so that another one leads");
}

#[test]
fn a_driver_that_fails_ends_the_run_without_a_verdict() {
    let out = TempDir::new().unwrap();
    let shell = |script: &str, options: &[&str]| {
        play(&out, LAST_LEADER, options, &["sh", "-c", &format!("echo trouble >&2; {script}")])
    };
    let hangs = shell("sleep 1000", &["--limit", "3s"]);
    expect(&hangs, 3, "it did not answer `hello` within 3 s (--limit)");
    expect(&hangs, 3, "  trouble");
    expect(&shell("exit 7", &[]), 3, "it ended without an answer to `hello`");
    expect(
        &shell("echo hello; read x", &[]),
        3,
        "its answer to `hello` is not a JSON object: hello",
    );
    expect(&shell("echo '{\"error\": \"no disk\"}'", &[]), 3, "it gave up at `hello`: no disk");
    let misspelt = shell("echo '{}'; echo '{}'; echo '{\"leadr\": \"1\"}'; sleep 1000", &[]);
    expect(&misspelt, 3, "unknown field `leadr`, expected one of `leader`");
    expect(&play(&out, LAST_LEADER, &[], &["./none"]), 2, "the driver ./none cannot be started");
}

/// Whether a process runs.
fn runs(process: &str) -> bool {
    let state = limited("ps").args(["-o", "stat=", "-p", process.trim()]).output().unwrap();
    let state = text(&state.stdout);
    !state.trim().is_empty() && !state.starts_with('Z')
}

#[test]
fn no_process_is_left_even_if_play_is_killed() {
    let out = TempDir::new().unwrap();
    let file = out.path().join("child");
    let child = || std::fs::read_to_string(&file).unwrap_or_default();
    let script = "sleep 1000 > /dev/null & echo $! > child.new; mv child.new child";
    expect(
        &play(&out, LAST_LEADER, &[], &["sh", "-c", script]),
        3,
        "it ended without an answer to `hello`",
    );
    let first = child();
    assert_ne!(first.len(), 0);
    until("the driver's child ends with the run", || !runs(&first));
    std::fs::remove_file(&file).unwrap();
    let mut play = Command::new(executable());
    play.current_dir(&out).arg("play").arg(root(LAST_LEADER)).stderr(Stdio::null());
    let limit = format!("{}s", LIMIT.as_secs());
    play.args(["--limit", &limit, "--driver", "sh", "--", "-c"]);
    let mut play = play.arg(format!("{script}; wait")).spawn().unwrap();
    until("the driver has started", || !child().is_empty());
    assert!(runs(&child()));
    play.kill().unwrap();
    play.wait().unwrap();
    until("the driver's child ends with play", || !runs(&child()));
}

#[test]
fn the_script_that_repeats_a_run_keeps_empty_arguments() {
    let out = TempDir::new().unwrap();
    play(&out, LAST_LEADER, &[], &["true", "", "last"]);
    let script = out.path().join("findings/kraft-kip-966-recovery-last-leader-1/again.sh");
    assert!(std::fs::read_to_string(script).unwrap().ends_with("-- '' last\n"));
}
