//! The examples have as many states as TLC finds for their published specifications, on any number of threads and after
//! an interruption. They find their known violations.

use crate::support::command::limited;
use crate::support::example;
use highwater_base::test_size::{is_full, sized};
use serde_json::Value;

pub(super) fn run(name: &str, arguments: &str) -> (Value, i32) {
    let mut command = limited(example::program(name));
    let output = command.args(arguments.split_whitespace()).arg("--json").output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    let json = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{name}: {said}"));
    (json, output.status.code().unwrap())
}

/// Generated, distinct, depth.
fn counts(name: &str, arguments: &str) -> [u64; 3] {
    let (json, exit) = run(name, &format!("explore {arguments}"));
    assert_eq!((exit, &json["verdict"]), (0, &"exhausted".into()), "{name}");
    ["generated", "distinct", "depth"].map(|count| json[count].as_u64().unwrap())
}

#[test]
fn states_are_those_of_the_published_specifications() {
    for threads in [1, 2] {
        let counts = |name| counts(name, &format!("--threads {threads}"));
        assert_eq!(counts("two_phase_commit"), [1_146, 288, 11]);
        assert_eq!(counts("transaction_commit"), [94, 34, 7]);
    }
    // The large ones run once. The next test runs one of them on one thread.
    if is_full() {
        assert_eq!(counts("lamport_mutex", "--threads 2"), [2_729_079, 724_274, 61]);
        assert_eq!(counts("paxos_commit", "--threads 2"), [16_959_159, 1_321_761, 28]);
    }
    assert_eq!(counts("viewstamped_replication", "--threads 2"), [106_794, 42_753, 24]);
    if is_full() {
        // With a second value, a replica can miss one and ask for the log. TLC has as many states up to this depth.
        let (json, _) = run("viewstamped_replication", "explore --values 2 --max-depth 12");
        assert_eq!(json["distinct"], 67_551);
    }
}

#[test]
fn an_interrupted_exploration_ends_with_the_same_counts() {
    let folder = tempfile::tempdir().unwrap();
    let levels = folder.path().join("levels");
    let (name, depth, expected) = sized(
        ("two_phase_commit", 5, [1_146, 288, 11]),
        ("lamport_mutex", 20, [2_729_079, 724_274, 61]),
    );
    let (json, exit) =
        run(name, &format!("explore --max-depth {depth} --checkpoint {}", levels.display()));
    assert_eq!((exit, &json["verdict"]), (3, &"budget reached".into()));
    let counts = counts(name, &format!("--threads 1 --resume {}", levels.display()));
    assert_eq!(counts, expected);
}

#[test]
fn viewstamped_replication_as_published_loses_an_acknowledged_write() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/viewstamped_replication.json");
    // The file expects the violation.
    let (json, exit) = run("viewstamped_replication", &format!("replay {file}"));
    assert_eq!(
        (exit, &json["violations"][0]["invariant"]),
        (0, &"acknowledged-writes-survive".into())
    );
}

#[test]
fn bugs_are_found_with_the_fewest_operations() {
    let folder = tempfile::tempdir().unwrap();
    let findings = folder.path().display();
    // A search also makes the configuration smaller, such as the limit of the counter.
    for (name, property, searched_operations, operations) in [
        ("counter", "within-the-limit", 1, 3),
        ("die_hard", "never-four-gallons", 6, 6),
        ("kv_store", "answers-like-a-map", 6, 6),
    ] {
        let (searched, exit) = run(name, &format!("search --out {findings}"));
        let found = &searched["findings"][0];
        assert_eq!((exit, &found["invariant"]), (1, &property.into()), "{name}");
        assert_eq!(found["operation"], searched_operations, "{name}");
        let (explored, exit) = run(name, &format!("explore --out {findings}"));
        let found = &explored["counterexample"];
        assert_eq!((exit, &found["invariant"]), (1, &property.into()), "{name}");
        assert_eq!(found["ops"], operations, "{name}");
    }
}

#[test]
fn operations_that_name_unknown_nodes_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("impossible.json");
    for (name, subjects, kinds) in [
        ("dining_philosophers", "philosopher", "look eat think"),
        ("lagging_replicas", "replica from records", "copy"),
        ("lagging_replicas", "replica records", "extend"),
        ("lamport_mutex", "process", "request enter leave"),
        ("lamport_mutex", "process from", "receive"),
        ("paxos_commit", "rm", "prepare give_up commit abort start"),
        ("paxos_commit", "rm acceptor", "join"),
        ("paxos_commit", "rm all_but", "propose"),
        ("paxos_commit", "rm ballot acceptor", "accept"),
        ("paxos_commit", "first second", "decide_to_commit"),
        ("paxos_commit", "rm majority", "decide_to_abort"),
        ("raft_election", "node", "timeout restart"),
        ("raft_election", "candidate voter", "ask"),
        ("ring_election", "node", "begin"),
        ("ring_election", "node number", "take"),
        ("termination_detection", "node", "pass rest"),
        ("termination_detection", "node other", "wake"),
        ("transaction_commit", "rm", "prepare commit abort"),
        ("viewstamped_replication", "to value", "write"),
        ("viewstamped_replication", "to", "execute time_out join lead"),
        ("viewstamped_replication", "to from view number", "prepare_ok"),
    ] {
        let subjects = subjects.split(' ').map(|subject| format!(r#", "{subject}": 9"#));
        let subjects: String = subjects.collect();
        let operations = kinds.split(' ').map(|kind| format!(r#"{{"op": "{kind}"{subjects}}}"#));
        let operations: Vec<_> = operations.collect();
        let scenario = format!(
            r#"{{"format": "highwater-scenario/2", "model": "{}", "operations": [{}]}}"#,
            name.replace('_', "-"),
            operations.join(", ")
        );
        std::fs::write(&file, scenario).unwrap();
        let (json, exit) = run(name, &format!("replay {}", file.display()));
        let steps = json["steps"].as_array().unwrap();
        let refused = steps.iter().filter(|step| step["refused"] == true).count();
        // A run in which nothing happens is undecided.
        assert_eq!((exit, refused), (3, operations.len()), "{name}: {json}");
    }
}
