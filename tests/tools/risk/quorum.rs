//! Stops and failures that end the controllers' quorum.

use crate::tools::risk::{Folder, IN_SYNC};

#[test]
fn a_voter_that_is_behind_counts_as_down() {
    let folder = Folder::new();
    folder.topic("", IN_SYNC);
    for (now, third, code) in [
        ("90000", "89900", 0),
        ("90000", "100", 1),
        ("90000", "-1", 1),
        ("5 ms ago", "300 ms ago", 0),
        ("5 ms ago", "9000 ms ago", 1),
    ] {
        let rows = [
            (1, now, "Leader"),
            (2, now, "Follower"),
            (3, third, "Follower"),
            (4, now, "Observer"),
        ];
        let rows = rows
            .map(|(id, time, status)| format!("{id} \t9\t0\t{time}\t{time}\t{status}\t\n"))
            .concat();
        folder.write("q", format!("NodeId\tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus\t\n{rows}"));
        assert_eq!(folder.risk("t q --stop 2", code)["stop"]["stops_quorum"], code == 1, "{rows}");
        folder.risk("t q --stop 3", 0);
        folder.risk("t q --require-writes crash", code);
    }
}

#[test]
fn an_unknown_quorum_of_brokers_is_never_safe() {
    let folder = Folder::new();
    folder
        .write("dynamic", "process.roles=broker,controller\n")
        .write("old", "LeaderId: 1\nCurrentVoters:  [1,2,3]\n");
    folder.write(
        "new",
        r#"CurrentVoters: [{"id": 1, "endpoints": ["C://a:1"]}, {"id": 2}, {"id": 3}]"#,
    );
    assert!(folder.topic("", IN_SYNC).run("risk t dynamic --stop 2", 3).starts_with("UNKNOWN"));
    for status in ["old", "new"] {
        folder.topic("", IN_SYNC).risk(&format!("t dynamic {status} --stop 2"), 0);
        folder.risk(&format!("t {status} --stop 2,3"), 1);
        // Nothing says whether broker 3 runs.
        folder.topic("", "1,2,3 Isr: 1,2 Elr:").risk(&format!("t {status} --stop 2"), 3);
    }
}

#[test]
fn a_stop_needs_topics() {
    let error = Folder::new()
        .write("server", "default.replication.factor=3")
        .run("risk server --stop 2", 2);
    assert!(error.contains("no topic is described"), "{error}");
}
