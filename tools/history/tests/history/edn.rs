//! The syntax and the types of EDN, in each model.

use crate::checked::{answer, decide, file, operation, refused, register, verdict};
use highwater_history::{Isolation, Model, Question, account_logs, ask_transactions, value};
use serde_json::json;

fn write_and_read(written: &str, read: &str) -> String {
    operation(0, "write", written, written) + &operation(1, "read", "nil", read)
}

#[test]
fn a_discard_may_stand_anywhere() {
    let history = format!("[{}]", write_and_read("[1 #{2}]", "(1 #{2})"));
    let places = history.match_indices([' ', '[', ']', '}', '(', ')', '\n']).map(|(at, _)| at);
    for place in places.chain([history.len()]) {
        for discard in [" #_{:process 9} ", " #_ #_ 1 [2] ", " #_ ; ]\n#a b "] {
            let text = [&history[..place], discard, &history[place..]].concat();
            assert_eq!(verdict(&text), "clean", "{text}");
        }
    }
    assert_eq!(verdict(write_and_read("[1#_2]", "[1]")), "clean");
    let error =
        refused(format!("#_\n{{}}\n{}", operation(0, "write", "1", "1").replace(":ok", ":o")));
    assert!(error.starts_with("4: its type"), "{error}");
}

#[test]
fn unused_fields_may_hold_any_edn() {
    let history = write_and_read("1", "1");
    for fields in [
        ":error {:status 503, \"status\" \"busy\", status \\b}",
        ":error {1 :a, 1.0 :b, #a 2 :c, #b 2 :d}",
        ":error {{{{{{:a 1} 1} 1} 1} 1} 1}",
        ":status 1, \"status\" 2, [3] 4, nil 5",
        "\"value\" 7, value 8",
    ] {
        // The second place follows the field `value`.
        for place in [":type", ":process"] {
            let text = history.replace(place, &format!("{fields}, {place}"));
            assert_eq!(verdict(&text), "clean", "{text}");
        }
    }
}

#[test]
fn events_may_have_tags_and_quoted_names() {
    let history = write_and_read("1", "1");
    assert_eq!(verdict(format!("#a.History [{}]", history.replace('{', "#a.Op{"))), "clean");
    assert_eq!(verdict(history.replace(":type", "\"type\"")), "clean");
}

#[test]
fn tags_are_ignored_but_timestamps_and_uuids_are_unified() {
    let noon = "#inst \"2020-01-01T12:00:00Z\"";
    let uuid = "#uuid \"f81d4fae-7dec-11d0-a765-00a0c91e6bf6\"";
    for (written, read, expected) in [
        ("#a 1", "#b 1", "clean"),
        ("#a 1", "#a 2", "violated"),
        (noon, "#inst \"2020-01-01T12:00:00.000-00:00\"", "clean"),
        (noon, "#inst \"2020-01-02T01:30:00+13:30\"", "clean"),
        (noon, "#inst \"2020-01-01T11:00:00-01:00\"", "clean"),
        (noon, "#inst \"2020-01-01T12:00:00+01:00\"", "violated"),
        (noon, "#inst \"2020-01-01T12:00:00.001Z\"", "violated"),
        ("#inst \"1970-01-01T00:00:00+01:00\"", "#inst \"9999-12-31T23:59:59-01:00\"", "violated"),
        (uuid, &uuid.replace("fae", "FAE"), "clean"),
        (uuid, &uuid.replace("fae", "faf"), "violated"),
        ("#:a{:b 1, :_/c 2, :d/e 3, 4 5}", "{:a/b 1, :c 2, :d/e 3, 4 5}", "clean"),
        ("#:a{:b 1}", "{:b 1}", "violated"),
    ] {
        assert_eq!(verdict(write_and_read(written, read)), expected, "{written} {read}");
    }
}

#[test]
fn every_model_tells_types_apart() {
    let big = "123456789012345678901234567890";
    let (number, text) = (format!("{big}N"), format!("\"{big}\""));
    for (one, other) in [(":a", "\"a\""), ("[1 2]", "#{2 1}"), (&number, &text), ("1", "\"1\"")] {
        for (found, expected) in [(one, "clean"), (other, "violated")] {
            for (model, write, read, result) in [
                (Model::Register, "write", "read", found.to_owned()),
                (Model::Kv, "put", "get", found.to_owned()),
                (Model::Queue, "enqueue", "dequeue", found.to_owned()),
                (Model::Append, "append", "read", format!("[{found}]")),
                (Model::Set, "add", "read", format!("#{{{found}}}")),
            ] {
                let history = operation(0, write, one, one) + &operation(1, read, "nil", &result);
                let report = answer(history.as_bytes(), &Question::new(model)).unwrap().report;
                assert_eq!(report.verdict(), expected, "{history}");
            }
            let append = format!("[[:append :x {one}]]");
            let history = operation(0, "txn", &append, &append)
                + &operation(1, "txn", "[[:r :x nil]]", &format!("[[:r :x [{found}]]]"));
            let report = ask_transactions(file(&history).path(), Isolation::Serializable, &|| true);
            assert_eq!(report.unwrap().verdict(), expected, "{history}");
            let history = send(":x", one) + &poll(&format!("{{:x [[0 {found}]]}}"));
            assert_eq!(of_logs(&history), expected, "{history}");
        }
    }
}

fn send(log: &str, value: &str) -> String {
    let step = |value: &str| format!("[[:send {log} {value}]]");
    operation(0, "send", &step(value), &step(&format!("[0 {value}]")))
}

fn poll(records: &str) -> String {
    operation(1, "poll", "[[:poll]]", &format!("[[:poll {records}]]"))
}

fn of_logs(history: &str) -> &'static str {
    account_logs(file(history).path()).unwrap().unwrap().verdict()
}

#[test]
fn keys_of_different_types_name_different_objects() {
    let write = |pair| operation(0, "write", pair, pair);
    let history =
        write("[:x 1]") + &write("[\"x\" 2]") + &operation(0, "read", "[:x nil]", "[:x 1]");
    assert_eq!(verdict(history), "clean");
    let sends = send(":x", "1") + &send("\"x\"", "2") + &send("[:y 1]", "3");
    let polled = "{:x [[0 1]], \"x\" [[0 2]], [:y 1] [[0 3]]}";
    assert_eq!(of_logs(&(sends.clone() + &poll(polled))), "clean");
    let unpolled = account_logs(file(sends).path()).unwrap().unwrap().to_text();
    assert!(
        unpolled.contains("1 in log x (") && unpolled.contains("3 in log [\"y\",1] ("),
        "{unpolled}"
    );
}

#[test]
fn a_consumer_may_be_assigned_a_set_of_logs() {
    let assign = operation(1, "assign", "#{:x}", "#{:x}");
    let poll = poll("{:x [[0 1]]}");
    assert_eq!(of_logs(&(send(":x", "1") + &assign + &poll + &assign + &poll)), "violated");
}

#[test]
fn appended_values_are_concatenated_as_texts() {
    let appends = ["1", ":a", "\\space", "\"b\""].map(|it| operation(0, "append", it, it)).concat();
    let text = decide(Model::Kv, &(appends + &operation(0, "get", "nil", "\"1a b\"")));
    assert!(text.starts_with("clean"), "{text}");
}

#[test]
fn reports_show_types_in_text_and_plain_json() {
    let answer = register(write_and_read("[\"a\" 1]", "{:a #{b 1}, 2 nil}"));
    let text = answer.to_text();
    assert!(text.contains("returned {2 nil, :a #{b 1}}") && text.contains("[\"a\",1]"), "{text}");
    let output = &answer.to_json()["objects"][0]["evidence"]["operation"]["output"];
    assert_eq!(*output, json!({"2": null, "a": ["b", 1]}));
}

#[test]
fn an_initial_value_has_a_type() {
    for (initial, found, is_equal) in [
        (":a", ":a", true),
        (":a", "\"a\"", false),
        ("a", "\"a\"", true),
        ("#{1 2}", "[1 2]", false),
        ("123456789012345678901234567890", "123456789012345678901234567890N", true),
    ] {
        let question =
            Question { initial: value(initial).unwrap(), ..Question::new(Model::Register) };
        let history = operation(0, "read", "nil", found) + &write_and_read("1", "1");
        let answer = answer(history.as_bytes(), &question).unwrap();
        assert_eq!(answer.report.verdict() == "clean", is_equal, "{initial} {found}");
        assert!(
            is_equal
                || answer.to_text().contains(&format!("--initial '{}'", found.replace(' ', ",")))
        );
    }
}
