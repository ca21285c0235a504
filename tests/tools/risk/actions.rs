//! The summary, the things to do, and the files of a run.

use crate::tools::risk::{Folder, IN_SYNC, each, texts};
use serde_json::{Value, json};

const USUAL: &str = "min.insync.replicas=2";

#[test]
fn a_usual_cluster_is_told_so() {
    let folder = Folder::new();
    let text = folder.topic(USUAL, IN_SYNC).run("risk t features.txt", 0);
    assert!(
        text.contains("All partitions are as safe as the usual")
            && text.contains("needs 2 failures (3 without the known losses"),
        "{text}"
    );
    assert!(
        !text.contains("LOSES")
            && !text.contains("To do")
            && !folder.0.path().join("findings").exists()
    );
    assert!(folder.run("risk t features.txt --all", 0).contains("LOSES"));
}

#[test]
fn remedies_fit_the_present_state() {
    let folder = Folder::new();
    folder.write("brokers", "ID HOST PORT STATE\n1 a 1 unfenced\n2 b 1 unfenced\n3 c 1 fenced\n");
    let text = folder.topic(USUAL, "1,2,3 Isr: 1,2 Elr:").run("risk t brokers features.txt", 0);
    assert!(
        text.contains("Broker 3 is down.") && text.contains("1. Bring broker 3 back."),
        "{text}"
    );
    assert!(
        text.contains("-> bring broker 3 back") && !text.contains("replication factor"),
        "{text}"
    );
    let text =
        folder.run("risk t brokers features.txt --racks 1=a,2=a,3=b --unclean-elections on", 0);
    assert!(
        text.contains("min.insync.replicas=3 (STOPS WRITES NOW)")
            && !text.contains("a rack for each"),
        "{text}"
    );
    let text = folder.topic("", "1,2,3 Isr: 1 Elr:").run("risk t brokers features.txt", 0);
    assert!(
        text.contains("Broker 2 is out of sync.") && text.contains("now it would stop writes"),
        "{text}"
    );
}

/// Runs the printed commands in a shell that stops at an error. Each of Kafka's tools is the function `tool`.
fn paste(tool: &str) -> std::process::Output {
    let folder = Folder::new();
    let broker = |id| format!("All configs for broker {id} are:\n  {USUAL} sensitive=false\n");
    folder.write("brokers", (1..=4).map(broker).collect::<String>());
    folder.write("features", folder.read("features.txt").replace("Level: 1 ", "Level: 0 "));
    let report = folder.risk("topics.txt endpoints.txt brokers features --out it's", 0);
    let commands: Vec<_> =
        each(&report["summary"]["actions"]).flat_map(|it| texts(&it["commands"])).collect();
    let script = format!("{tool}\n{}", commands.join("\n").replace("kafka-", "tool "));
    let mut shell = crate::support::command::limited("sh");
    shell.args(["-ec", &script]).env("BOOTSTRAP", "B").current_dir(&folder.0).output().unwrap()
}

#[test]
fn commands_run_in_a_shell_in_a_safe_order() {
    let output = paste(
        r#"tool() {
            case $* in
              *--execute*) cat "$6" ;;
              *--verify*) grep -o '"topic"' "$6" | sed 's/.*/Reassignment of a partition is completed./' ;;
              *) echo "$*" ;;
            esac
        }"#,
    );
    assert!(output.status.success(), "{output:?}");
    let printed = String::from_utf8(output.stdout).unwrap();
    let assignment: Value = printed.lines().find_map(|it| it.parse().ok()).expect(&printed);
    assert_eq!(
        assignment["partitions"][0],
        json!({"topic": "events", "partition": 0, "replicas": [1, 4, 3]})
    );
    let order = [
        "unclean.leader.election.enable=false",
        "\"partitions\"",
        "min.insync.replicas=2 --topic=events",
        "min.insync.replicas=2 --entity-type brokers --entity-default",
        "upgrade --feature",
    ];
    assert!(order.map(|words| printed.find(words).expect(&printed)).is_sorted(), "{printed}");
}

#[test]
fn a_tool_that_fails_ends_the_wait_and_the_script() {
    let output = paste(r#"tool() { case $* in *--verify*) return 1 ;; *) echo "$*" ;; esac; }"#);
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1), "{printed}");
    assert!(printed.lines().last().unwrap().contains("--execute"), "{printed}");
}

#[test]
fn a_run_removes_only_unchanged_files_of_the_last() {
    let folder = Folder::new();
    folder.run("risk topics.txt --all --out o", 0);
    let changed = "o/orders-0.all-power-loss.json";
    folder.write(changed, folder.read(changed) + " ").write("o/mine.json", "{}");
    let count = |kind: &str| {
        let files = std::fs::read_dir(folder.0.path().join("o")).unwrap();
        files
            .filter(|it| it.as_ref().unwrap().path().extension().is_some_and(|it| it == kind))
            .count()
    };
    let plans = count("txt");
    folder.run("risk topics.txt features.txt --topic orders --out o", 0);
    assert_eq!(count("json"), 2);
    // `--verify` needs the plan of a running reassignment.
    assert!(plans > 0 && count("txt") >= plans);
    assert!(folder.read(changed).ends_with(' ') && folder.read("o/mine.json") == "{}");
}

#[test]
fn a_higher_minimum_waits_if_an_earlier_step_sets_acks() {
    let folder = Folder::new();
    let text =
        folder.topic("", "1,2,3 Isr: 1 Elr:").run("risk t --kafka-version 3.6 --acks 1 --all", 0);
    assert!(text.contains("Set acks=all") && !text.contains("--add-config min.insync"), "{text}");
}

const FIVE_BROKERS: &str = "ID HOST PORT STATE\n1 a 1 unfenced\n2 b 1 unfenced\n3 c 1 unfenced\n4 d 1 unfenced\n5 e 1 fenced\n";

#[test]
fn a_removed_replica_that_is_eligible_gets_a_warning_and_stops_moves() {
    let folder = Folder::new();
    folder.write("brokers", FIVE_BROKERS);
    let line = "risk t brokers features.txt --all --racks 1=a,2=a,3=a,4=b,5=c";
    let warning = "WARNING: a removed replica is still eligible to lead t-0 (broker 4).";
    let words = |text: String| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let text = words(folder.topic(USUAL, "1,2,3 Isr: 1,2,3 Elr:").run(line, 0));
    assert!(!text.contains(warning) && text.contains("--execute"), "{text}");
    assert!(text.contains("If a broker fails during the move"), "{text}");
    for state in ["1,2,3 Isr: 1,2,3 Elr: 4", "1,2 Isr: 1,2 Elr: 4", "1,2,3 Isr: 1 Elr: 2,4"] {
        let text = words(folder.topic(USUAL, state).run(line, 0));
        assert!(text.contains(warning) && !text.contains("--execute"), "{text}");
    }
}

#[test]
fn a_move_is_not_cancelled_if_a_new_replica_would_stay_eligible() {
    let folder = Folder::new();
    folder.write("brokers", FIVE_BROKERS);
    for (members, is_safe) in
        [("1,2,4 Elr:", true), ("1 Elr: 2", true), ("1,4 Elr:", false), ("1 Elr: 5", false)]
    {
        let (isr, elr) = members.split_once(" Elr:").unwrap();
        let state =
            format!("1,4,5,2,3 Isr: {isr} Adding Replicas: 4,5 Removing Replicas: 2,3 Elr:{elr}");
        folder.topic(USUAL, &state);
        let actions = folder.risk("t brokers features.txt", 0)["summary"]["actions"].to_string();
        assert_eq!(actions.contains("--cancel"), is_safe, "{actions}");
        assert_eq!(actions.contains("Do not cancel it for t-0"), !is_safe, "{actions}");
    }
}

#[test]
fn a_broker_that_is_being_added_is_awaited_unless_it_is_down() {
    let folder = Folder::new();
    folder.write("brokers", "ID HOST PORT STATE\n1 a 1 unfenced\n2 b 1 unfenced\n3 c 1 fenced\n");
    for (isr, files, remedy) in [
        ("1,2", "t", "-> wait for the move to broker 3 or"),
        ("1,2", "t brokers", "-> bring broker 3 back or"),
        ("1", "t", "-> bring broker 2 back + wait for the move to broker 3"),
    ] {
        let state = format!("1,2,3 Isr: {isr} Adding Replicas: 3 Removing Replicas: Elr:");
        let text = folder.topic(USUAL, &state).run(&format!("risk {files}"), 0);
        assert!(text.contains(remedy), "{text}");
    }
}
