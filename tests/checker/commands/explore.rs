//! `highwater explore` and `--certify`, as a user types them.

use crate::support::command::{command, executable, until};
use assert_cmd::Command;
use highwater::isr::IsrModel;
use highwater::scenario::ScenarioFile;
use highwater_base::test_size::sized;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use serde_json::Value;
use std::path::Path;

const SMALL: &str = "submit=1,controller_elect=1,crash_losing=1,restart,tick";

fn highwater(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = command();
    command.current_dir(folder).args(arguments);
    command
}

fn json(command: &mut Command) -> Value {
    serde_json::from_slice(&command.output().unwrap().stdout).unwrap()
}

/// With four million states and 48 bits, the probability of a collision is one in ten.
#[test]
fn short_fingerprints_are_undecided() {
    let folder = tempfile::tempdir().unwrap();
    let model = format!(
        "explore --model kip:320 --log-size {} --max-records 3 --max-leader-epoch 2",
        sized(2, 3)
    );
    let arguments: Vec<_> = model.split(' ').chain(["--fingerprint-bits", "48"]).collect();
    let undecided =
        "UNDECIDED: a fingerprint collision may have hidden a state\n  --fingerprint-bits 80\n";
    let warning = "warning: beyond about 1 million states, collisions of 48-bit fingerprints make a clean \
        result undecided; if you expect so many, start again with --fingerprint-bits 64\n";
    highwater(folder.path(), &arguments).assert().code(3).stdout(contains(undecided));
    // It comes once, at a tenth of those states.
    for (limit, said) in [("50000", ""), ("300000", warning)] {
        let ended = highwater(folder.path(), &arguments).args(["--max-states", limit]).assert();
        ended.code(3).stderr(said);
    }
}

#[test]
fn a_violation_is_shown_written_and_confirmed_by_replay() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = ["explore", "--invariant", "committed-prefix-agreement", "--no-second-phase"];
    highwater(folder.path(), &arguments).assert().code(1).stdout(
        contains("VIOLATED committed-prefix-agreement at operation 3")
            .and(contains("No sequence of fewer than 3 operations within the bounds violates"))
            .and(contains("violated: committed-prefix-agreement, published")),
    );
    let file = std::fs::read_dir(folder.path().join("findings")).unwrap().next().unwrap().unwrap();
    let found = ScenarioFile::read(&IsrModel::default(), &file.path()).unwrap();
    assert_eq!(found.scenario.operations.len(), 3);
    highwater(folder.path(), &["replay", file.path().to_str().unwrap()]).assert().code(0);
}

#[test]
fn an_exhausted_space_reports_the_collision_probability() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = ["explore", "--variant", "hardened", "--operations", SMALL];
    highwater(folder.path(), &arguments).arg("--show-coverage").assert().code(0).stdout(
        contains("exhausted: clean, hardened")
            .and(contains(format!("Bounds       {SMALL}\n")))
            .and(contains("states per level: 1 "))
            .and(contains("probability of a fingerprint collision"))
            .and(contains("NOT TESTED: linearizable-read-below-hw")),
    );
    let with = |more: &[&str]| json(highwater(folder.path(), &arguments).args(more).arg("--json"));
    let one = with(&["--threads", "1"]);
    let mut two = with(&["--threads", "2"]);
    assert_eq!(one["verdict"], "exhausted");
    assert!(one["counterexample"].is_null());
    assert!(
        one["distinct"].as_u64() > Some(100)
            && one["generated"].as_u64() > one["distinct"].as_u64()
    );
    assert_eq!(one["depth"].as_u64().unwrap() as usize, one["levels"].as_array().unwrap().len());
    assert!(one["collision_probability"]["calculated"].as_f64() < Some(1e-9));
    two["timing"] = one["timing"].clone();
    assert_eq!(one, two);
}

#[test]
fn operations_that_never_applied_are_named() {
    let folder = tempfile::tempdir().unwrap();
    // Nothing is ever down, so nothing is ever restarted.
    let arguments = ["explore", "--variant", "hardened", "--operations", "submit=1,restart,tick"];
    highwater(folder.path(), &arguments)
        .assert()
        .code(0)
        .stdout(contains("NEVER APPLIED: restart"));
}

#[test]
fn an_exhausted_budget_exits_with_3() {
    let folder = tempfile::tempdir().unwrap();
    let explore = |more: &[&str]| {
        let arguments = ["explore", "--variant", "hardened", "--no-second-phase"];
        highwater(folder.path(), &arguments).args(more).assert().code(3)
    };
    let left = || contains("UNDECIDED: the steps from ");
    explore(&["--max-states", "100"])
        .stdout(contains("budget reached (number of states)").and(left()));
    explore(&["--max-depth", "2"])
        .stdout(contains("budget reached (number of operations)").and(left()));
    explore(&["--max-memory", "1MiB"]).stdout(contains("budget reached (memory)").and(left()));
    explore(&["--for", "1ms"])
        .stdout(contains("budget reached (time)").and(left()))
        .stderr(contains("ends by ").and(contains(" UTC (in 1ms)")));
}

#[test]
fn bad_input_is_refused_with_a_reason() {
    let folder = tempfile::tempdir().unwrap();
    let refused = |more: &[&str], reason: &str| {
        highwater(folder.path(), &["explore"]).args(more).assert().code(2).stderr(contains(reason));
    };
    refused(
        &["--operations", "wrte=2"],
        "unknown operation \"wrte\"; did you mean write? expected one of write, submit",
    );
    refused(&["--operations", "write=300"], "\"300\": give a number from 0 to 255");
    refused(&["--operations", "write=1,write=2"], "write is given twice");
    refused(&["--nodes", "9"], "9 nodes are more than the 8");
    refused(&["--min-insync-replicas", "4"], "min.insync.replicas must fit the group");
    refused(
        &["--ack-timeout", "0"],
        "--ack-timeout: timeouts, retention, and delay must be positive",
    );
    refused(&["--max-memory", "9999TiB"], " available; give less, or limit --max-states");
    refused(&["--ack-timeout", "200000"], "100000");
    refused(&["--replication-delay", "18446744073709551615"], "100000");
    refused(&["--operations", ""], "nothing is offered");
    refused(&["--symmetry"], "names of nodes matter to the model isr");
    refused(&["--resume", "nowhere"], "nowhere/exploration.json: no checkpoint here");
    refused(&["--resume", "a", "--checkpoint", "b"], "cannot be used with");
}

#[test]
fn delays_of_messages_are_reported_as_bounds() {
    let folder = tempfile::tempdir().unwrap();
    let explore = |more: &[&str]| {
        let rules = ["--variant", "hardened", "--without", "snapshot-never-back", "--nodes", "2"];
        let numbers = ["--replica-lag-timeout", "3", "--log-retention", "8", "--ack-timeout", "32"];
        let bounds = "write=2,controller_elect=1,delay_message=1,run_until_idle=1";
        let mut command = highwater(folder.path(), &["explore", "--no-second-phase"]);
        command.args(rules).args(numbers).args(["--lease-duration", "4", "--operations", bounds]);
        command.args(["--invariant", "hw-monotonicity"]).args(more).assert()
    };
    explore(&[]).code(0).stdout(contains("max delay 1 tick\n"));
    explore(&["--max-delay", "5"]).code(1).stdout(contains("VIOLATED hw-monotonicity"));
}

#[test]
fn a_killed_exploration_can_be_resumed() {
    let folder = tempfile::tempdir().unwrap();
    let (bounds, states) = sized(
        ("submit=2,controller_elect=1,crash_losing=1,restart,isolate=1,tick", 94_257),
        ("submit=2,controller_elect=1,crash_losing=1,restart,isolate=1,heal=1,tick", 673_935),
    );
    let arguments = ["explore", "--variant", "hardened", "--no-second-phase", "--json"];
    let explore = |more: &[&str]| {
        let mut command = highwater(folder.path(), &arguments);
        command.args(["--operations", bounds]).args(more);
        command
    };
    let whole = json(&mut explore(&[]));
    // Killed as soon as level 8 is there, in the middle of level 9, which is the largest.
    let mut command = std::process::Command::new(executable());
    command.current_dir(folder.path()).args(arguments).args(["--operations", bounds]);
    let mut child = command.args(["--checkpoint", "levels"]).spawn().unwrap();
    let progress = folder.path().join("levels/progress");
    let is_there = |level: usize| {
        let progress = std::fs::read(&progress).unwrap_or_default();
        progress.starts_with(format!("{{\"levels\":{},", level + 1).as_bytes())
    };
    until("level 8 is there", || {
        assert!(child.try_wait().unwrap().is_none(), "it ended before it could be killed");
        is_there(8)
    });
    child.kill().unwrap();
    child.wait().unwrap();
    explore(&["--checkpoint", "levels"])
        .assert()
        .code(2)
        .stderr(contains("there is a checkpoint already; continue it with --resume"));
    let mut resumed = json(&mut explore(&["--resume", "levels"]));
    resumed["timing"] = whole["timing"].clone();
    // The size of the table depends on the level at which the exploration was resumed.
    resumed["bytes"] = whole["bytes"].clone();
    resumed["bytes_on_disk"] = whole["bytes_on_disk"].clone();
    assert_eq!(resumed, whole);
    assert_eq!(whole["distinct"], states);
}

#[test]
fn shrinking_and_searching_certify() {
    let folder = tempfile::tempdir().unwrap();
    let search = ["search", "--invariant", "committed-on-min-insync", "--certify"];
    highwater(folder.path(), &search).assert().code(1).stdout(
        contains("certified: no sequence of fewer than 1 operations")
            .and(contains("(1 state visited)")),
    );
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../corpus/regressions/hardened-without-fence-waiting-writes.json"
    );
    highwater(folder.path(), &["shrink", file, "--certify"])
        .assert()
        .code(0)
        .stdout(contains("certified: no sequence of fewer than 3 operations"));
    let shrink = ["shrink", file, "--certify", "--certify-states", "1", "--json"];
    assert_eq!(json(&mut highwater(folder.path(), &shrink))["certificate"], "unknown");
}
