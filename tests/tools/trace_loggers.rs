//! Traces as ordinary loggers write them: with fields of their own, ids that are texts, and events logged twice.

use super::trace_verdicts::{lines, require_with, trace};
use crate::support::command::{Folder, Printed};
use highwater_trace::Trace;
use predicates::str::contains;
use serde_json::{Value, json};

const COMMIT: &str = "append 1 0 1 v1; append 2 0 1 v1; append 3 0 1 v1; hw 1 1;";

fn file(text: &str) -> String {
    trace(json!({}), &lines(text))
}

/// Puts the fields of each line in the place of `OURS`, and its index in that of `NOW`.
fn logged(layout: &str, text: &str) -> String {
    let line = |(index, line): (usize, &str)| {
        layout.replace("OURS", &line[1..line.len() - 1]).replace("NOW", &index.to_string()) + "\n"
    };
    text.lines().enumerate().map(line).collect()
}

#[track_caller]
fn require_error(text: &str, words: &str) {
    let folder = Folder::new();
    folder.write("trace", text);
    folder.run("validate trace trace", 2).stderr(contains(words));
}

#[test]
fn the_fields_of_common_loggers_are_named_once() {
    let tracing =
        r#"{"timestamp":"NOW","level":"INFO","fields":{"message":"m",OURS},"target":"t"}"#;
    let zap = r#"{"level":"info","ts":NOW.5,"caller":"a.go:7","msg":"m",OURS}"#;
    let logback = r#"{"@timestamp":"NOW","@version":"1","level":"INFO","level_value":20000,OURS}"#;
    let pino = r#"{"level":30,"time":NOW,"pid":7,"hostname":"h","v":1,OURS}"#;
    let structlog = r#"{"event":"start","level":"info","env":"test","mode":1,"node_id":1,OURS}"#;
    for layout in [tracing, zap, logback, pino, structlog] {
        for (value, code) in [(1, 0), (2, 1)] {
            let text = file(&format!("isr 1 2 3; write v1; {COMMIT}"))
                + &file(&format!("read 1 1 {value}"));
            let folder = Folder::new();
            folder.write("nodes", logged(layout, &text));
            folder.write("client", logged(layout, &file("ack v1")));
            for files in ["nodes", "nodes client"] {
                let printed = folder.run(&format!("validate trace {files}"), code).text();
                assert_eq!(printed.matches("`level`").count(), 1, "{printed}");
            }
        }
    }
}

#[test]
fn a_list_may_be_within_a_text() {
    let text = file(&format!("isr 1; write v1; {COMMIT}")).replace("[1]", r#""[\"1\"]""#);
    require_with("", &[text], 1, "min-insync-admission");
}

#[test]
fn an_overwritten_level_hides_no_read() {
    let (layout, text) = (r#"{OURS,"level":"info"}"#, file(&format!("{COMMIT} read 1 2 v1")));
    require_error(&logged(layout, &text), "log `read_level`");
    require_with("", &[logged(layout, &text.replace("level", "read_level"))], 1, "above HW");
    require_with(
        "",
        &[text.replace("LINEARIZABLE", "STRONG"), file("")],
        0,
        "a read is not checked",
    );
}

#[test]
fn a_misspelt_field_is_an_error() {
    let text = file(&format!("{COMMIT} handled 2 1 1"));
    for (field, typo) in [
        ("offset", "ofset"),
        ("write", "wirte"),
        ("write", "writeId"),
        ("value", "val"),
        ("handled", "Handled"),
        ("min_insync_replicas", "min.insync.replicas"),
        ("min_insync_replicas", "min_isr"),
        ("leader", "first_leader"),
    ] {
        let words = format!("unknown field `{typo}`; did you mean `{field}`?");
        require_error(&text.replacen(field, typo, 1), &words);
    }
}

#[test]
fn the_id_of_a_write_may_be_any_text() {
    let uuid = "3f2b8c1e-9d4a-4c6b-8e1f-0a2b3c4d5e6f";
    let ids = [json!(uuid), json!(0), json!(u64::MAX), json!("z")];
    let named = |text: &str| {
        let mut all = lines(text);
        for write in all.iter_mut().filter_map(|it| it.get_mut("write")) {
            *write = Value::clone(&ids[3 - write.as_u64().unwrap() as usize]);
        }
        trace(json!({}), &all)
    };
    let (nodes, client) = (named(COMMIT), "write v0; write v1; write v2; write v3; refuse v2;");
    require_with("", &[nodes.clone(), named(&format!("{client} ack v1"))], 0, "clean");
    require_with("", &[nodes.clone(), named(&format!("{client} refuse v1"))], 1, "was refused");
    require_with("", &[nodes.clone(), named(&format!("{client} ack v3"))], 3, uuid);
    require_with("", &[named(&format!("{client} ack v3"))], 3, uuid);
    // Its numbers would differ from those in the other files.
    assert!(Trace::read(&Folder::new().write("trace", nodes)).is_err());
}

#[test]
fn client_and_leader_may_both_log_an_answer() {
    for (rest, code) in [
        ("ack v1; ack v1", 0),
        ("ack v1; write v1; ack v1", 0),
        ("ack v1; timeout v1", 0),
        ("timeout v1; ack v1", 0),
        ("write v2; refuse v2; refuse v2; timeout v2", 0),
        ("timeout v1; refuse v1", 1),
        ("write v2; append 1 1 1 v2; timeout v2; ack v2; write v3", 1),
        ("ack v1; refuse v1", 3),
        ("write v2; refuse v2; ack v2", 3),
    ] {
        require_with("", &[file(&format!("write v1; write v1; {COMMIT} {rest}"))], code, "");
    }
}
