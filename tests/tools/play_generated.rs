//! `play` without a file: generated scenarios on a replicated log of real processes (`examples/replicated-log`), and on
//! failing drivers.

use crate::support::command::command;
use crate::support::files::project;
use crate::support::play::{json, ops, play_log};
use highwater_base::test_size::sized;
use tempfile::TempDir;

#[test]
fn a_careful_log_loses_nothing() {
    let folder = TempDir::new().unwrap();
    let runs_max = sized(3, 8);
    let (told, exit) = play_log(&folder, &format!("--nodes 2 --runs {runs_max}"), &["careful"]);
    assert_eq!((exit, &told["verdict"]), (0, &"nothing is lost".into()), "{told:#}");
    let runs = &told["runs"];
    assert_eq!(runs["runs"], runs_max, "{told:#}");
    assert!(runs["judged"].as_u64() > Some(0), "{told:#}");
    assert!(runs["steps"]["lose-power"].as_u64() > Some(0), "{told:#}");
    assert!(runs["acknowledged"].as_u64() > Some(0), "{told:#}");
}

/// A driver with answers that no model gives.
const NONSENSE: &str = r#"
import json, sys
answers = {"hello": {"steps": ["promote"]}, "step": {"answer": "nonsense"}}
for line in sys.stdin:
    print(json.dumps(answers.get(json.loads(line)["do"], {})), flush=True)
"#;

#[test]
fn an_answer_that_the_model_does_not_give_is_a_violation() {
    let folder = TempDir::new().unwrap();
    let arguments = ["play", "--json", "--model", "async", "--driver", "python3", "--", "-c"];
    let (found, exit) = json(command(), &folder, &[&arguments[..], &[NONSENSE]].concat());
    assert_eq!((exit, &found["verdict"]), (1, &"violated".into()), "{found:#}");
    let played = &found["violation"];
    let reason = played["reason"].as_str().unwrap();
    assert!(reason.ends_with(r#": the answer is "nonsense", not done"#), "{found:#}");
    assert_eq!(ops(played), ["promote"], "{found:#}");
}

#[test]
fn a_driver_that_dies_ends_the_runs_without_a_verdict() {
    let folder = TempDir::new().unwrap();
    let script = r#"echo trouble >&2; read x; echo '{"steps": ["write", "read", "kill"]}'; read x"#;
    let arguments = ["play", "--json", "--driver", "sh", "--", "-c", script];
    let (told, exit) = json(command(), &folder, &arguments);
    assert_eq!((exit, &told["verdict"]), (3, &"undecided".into()), "{told:#}");
    let why = told["ended"].as_str().unwrap();
    assert!(why.contains("it ended without an answer to `start`"), "{why}");
    assert!(why.ends_with("trouble"), "{why}");
}

/// A log that loses nothing, and fails as soon as two nodes are down. A node is up again after some observations.
const ONE_DOWN: &str = r#"
import json, sys
down, log, answers = {}, [], []
for line in sys.stdin:
    request = json.loads(line)
    step, answer = request.get("step", {}), {}
    op, node = step.get("op", request["do"]), step.get("node")
    if op == "hello":
        names, answer = request["nodes"], {"steps": ["write", "read", "start", "kill"]}
    elif op == "write":
        answers.append({"write": step["write"], "accepted": True, "offset": len(log)})
        log.append(step["value"])
    elif op == "read":
        answers.append({"read": step["read"], "records": list(enumerate(log))})
    elif op == "kill":
        down[node] = None
    elif op == "start" and node in down:
        down[node] = 5
    elif op == "observe":
        down = {name: looks and looks - 1 for name, looks in down.items() if looks != 1}
        nodes = {name: {"up": name not in down} for name in names}
        answer = {"answers": answers, "nodes": nodes, "at_rest": not any(down.values())}
        answers = []
    print(json.dumps({"error": "two nodes are down"} if len(down) > 1 else answer), flush=True)
"#;

#[test]
fn no_more_nodes_are_down_than_allowed() {
    let folder = TempDir::new().unwrap();
    let play = |options: &[&str]| {
        let arguments = ["play", "--json", "--runs", "12", "--driver", "python3"];
        json(command(), &folder, &[&arguments[..], options, &["--", "-c", ONE_DOWN]].concat())
    };
    let (told, exit) = play(&[]);
    assert_eq!(exit, 3, "{told:#}");
    let failures = told["runs"]["stuck"].as_object().unwrap();
    assert!(failures.keys().any(|why| why.contains("two nodes are down (failed-")), "{told:#}");
    let (told, exit) = play(&["--max-down", "1"]);
    assert_eq!((exit, &told["verdict"]), (0, &"nothing is lost".into()), "{told:#}");
    assert!(told["runs"]["steps"]["kill"].as_u64() > Some(3), "{told:#}");
}

#[test]
fn meaningless_options_are_refused() {
    let file = "corpus/regressions/kraft-kip-966-recovery-last-leader.json";
    let file = project(file);
    let refused = |arguments: &[&str], why: &str| {
        let output = command().arg("play").args(arguments).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{said}");
        assert!(said.contains(why), "{said}");
    };
    let file = file.to_str().unwrap();
    refused(&[file, "--driver", "x", "--for", "5m"], "--for is for generated runs");
    refused(&[file, "--driver", "x", "--nodes", "2"], "--nodes is for generated runs");
    refused(&[file, "--driver", "x", "--max-down", "1"], "--max-down is for generated runs");
    refused(&["--driver", "x", "--all-steps"], "<FILE>");
    refused(&["--driver", "x", "--profile", "no"], "--profile: isr has no profile \"no\"");
    refused(&["--driver", "x", "--nodes", "0"], "--nodes");
    let folder = TempDir::new().unwrap();
    let out = folder.path().to_str().unwrap();
    let knows = |steps: &str| format!("read x; echo '{{\"steps\": [{steps}]}}'");
    let [nothing, no_fault] = [knows(""), knows(r#""write", "read""#)];
    let driver = ["--out", out, "--driver", "sh"];
    refused(&[&driver[..], &["--", "-c", &nothing]].concat(), "the driver has no step `write`");
    refused(&[&driver[..], &["--", "-c", &no_fault]].concat(), "must name a fault");
    // `crash` is the model's name for `kill`.
    let kills = knows(r#""write", "read", "kill", "start""#);
    let left_out = ["--leave-out", "crash", "--", "-c", &kills];
    refused(&[&driver[..], &left_out].concat(), "must name a fault");
    let left_out = ["--leave-out", "crash,nap", "--", "-c", &no_fault];
    refused(&[&driver[..], &left_out].concat(), "unknown step nap; known are write, read, kill");
}
