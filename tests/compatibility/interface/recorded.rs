//! Compares commands with a list of recorded results: `$ COMMAND`, its exit code, and each field of its JSON with the
//! field's type: `null` if only its presence counts. Additional fields are allowed, missing ones are not.

use assert_cmd::Command;
use serde_json::Value;
use std::collections::BTreeSet;
use std::time::Duration;

/// Time limit of a command, after which it is killed and has no exit code.
pub(crate) const LIMIT: Duration = Duration::from_secs(600);

/// Runs the commands of `list` in order, in one temporary folder. `command_of` turns the words of a line into a command.
/// `> FILE` saves its output for later commands.
///
/// # Panics
/// An exit code differs, or a field is missing.
pub(crate) fn check(list: &str, command_of: impl Fn(&[&str]) -> Command) {
    let folder = tempfile::tempdir().unwrap();
    let mut missing = Vec::new();
    let mut runs = 0;
    for recorded in list.split("$ ").skip(1) {
        let mut lines = recorded.lines();
        let line = lines.next().unwrap();
        let (command, file) = line.split_once(" > ").unwrap_or((line, ""));
        let words: Vec<_> = command.split(' ').collect();
        let output = command_of(&words).timeout(LIMIT).current_dir(&folder).output().unwrap();

        let exit = format!("exit {}", output.status.code().expect(command));
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(Some(exit.as_str()), lines.next(), "{command}: {said}");
        if !file.is_empty() {
            std::fs::write(folder.path().join(file), &output.stdout).unwrap();
        }
        let mut found = BTreeSet::new();
        if let Ok(json) = serde_json::from_slice(&output.stdout) {
            add_fields(&json, "", &mut found);
        }
        let gone = lines.filter(|&field| !field.is_empty() && !found.contains(field));
        missing.extend(gone.map(|field| format!("{command}: {field}")));
        runs += 1;
    }
    assert!(runs > 0, "the list is empty");
    assert!(missing.is_empty(), "missing fields:\n{}", missing.join("\n"));
}

/// Adds the path and type of `value` and of everything in it. `[]` stands for any element of an array.
fn add_fields(value: &Value, path: &str, found: &mut BTreeSet<String>) {
    let type_name = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(elements) => {
            for element in elements {
                add_fields(element, &format!("{path}/[]"), found);
            }
            "array"
        }
        Value::Object(fields) => {
            for (key, field) in fields {
                add_fields(field, &format!("{path}/{key}"), found);
            }
            "object"
        }
    };
    found.insert(format!("{path} {type_name}"));
    found.insert(format!("{path} null"));
}
