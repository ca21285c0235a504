//! An error in a scenario file names its cause.

use crate::support::command::{Folder, Printed};
use serde_json::{Value, json};

fn error(model: &str, parameters: &Value, operations: &Value) -> String {
    let folder = Folder::new();
    let file = json!({
        "format": "highwater-scenario/2", "model": model, "parameters": parameters, "operations": operations,
    });
    folder.write("file.json", file.to_string());
    folder.run("replay file.json", 2).errors()
}

#[test]
fn a_parameter_of_a_wrong_type_gets_its_correction() {
    for (model, parameters, reason) in [
        ("kafka", json!({"acks": 1}), r#"1 is a number, but a string is expected; write "1""#),
        ("kafka", json!({"broker_ids": "1,3,4"}), "but a list is expected; write [1,3,4]"),
        ("kafka", json!({"failures": "2"}), "but a number is expected; write 2"),
        ("kafka", json!({"flush": true}), "true is not a string; expected"),
        ("isr", json!({"nodes": "a,b"}), r#"but a list is expected; write ["a","b"]"#),
        ("isr", json!({"nodes": 9}), "9 nodes are more than"),
    ] {
        let error = error(model, &parameters, &json!([]));
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_field_of_a_wrong_type_gets_its_correction() {
    for (model, operation, reason) in [
        ("kafka", json!({"op": "lag", "broker": "1"}), "but a number is expected; write 1"),
        ("kafka", json!({"op": "lag", "broker": {}}), "an object, expected a whole number from 0"),
        ("raft", json!({"op": "crash", "node": "1"}), "but a number is expected; write 1"),
        ("isr", json!({"op": "set_replica_slow", "node": "node-2", "slow": "true"}), "write true"),
    ] {
        let error = error(model, &json!({}), &json!([operation]));
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_file_of_another_programs_model_is_recognized() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/raft-figure-8.json");
    let refused = Folder::new().command("replay").arg(file).assert().code(2).errors();
    assert!(refused.contains("another program's model named \"raft\""), "{refused}");
    assert!(refused.contains("use the program that wrote the file"), "{refused}");
    let typos = error("raft", &json!({}), &json!([{"op": "tick"}, {"op": "tik"}, {"op": "tock"}]));
    assert!(typos.contains("unknown operation \"tik\""), "{typos}");
}

#[test]
fn a_misspelt_message_gets_those_of_its_link() {
    for op in ["deliver", "drop", "duplicate"] {
        let folder = Folder::new();
        let file = json!({
            "format": "highwater-scenario/2", "model": "isr:distributed", "operations": [
                {"op": "timeout", "node": "node-1", "timer": "lag"},
                {"op": op, "from": "node-1", "to": "controller", "message": "AlterIsr"},
                {"op": "write", "node": "node-1", "value": "v1"},
            ],
        });
        folder.write("file.json", file.to_string());
        let text = folder.run("replay file.json", 0).text();
        let (_, hint) = text.split_once("no such message;").expect(&text);
        assert!(hint.lines().take(2).any(|it| it.contains("Propose")), "{text}");
    }
}
