//! A history is clean only if its writes were read again.

use crate::checked::{decide, file, operation, verdict};
use highwater_history::{Model, Question, account_objects};

#[test]
fn a_history_without_answers_is_undecided() {
    let (write, read) = (operation(0, "write", "1", "1"), operation(1, "read", "nil", "1"));
    for kind in [":fail", ":info"] {
        assert_eq!(verdict((write.clone() + &read).replace(":ok", kind)), "undecided");
    }
    assert_eq!(verdict(write + &read.replace(":ok", ":fail")), "undecided");
}

#[test]
fn writes_that_nobody_read_again_are_undecided() {
    for (model, f, before, after) in [
        (Model::Register, "write", "nil", "1"),
        (Model::Kv, "put", "nil", "1"),
        (Model::Counter, "add", "0", "1"),
        (Model::Set, "add", "[]", "[1]"),
        (Model::Append, "append", "[]", "[1]"),
        (Model::Queue, "enqueue", "nil", "1"),
    ] {
        let read = |it| operation(1, if f == "enqueue" { "dequeue" } else { "read" }, "nil", it);
        let write = operation(0, f, "1", "1");
        for unread in [write.clone(), read(before) + &write] {
            let text = decide(model, &unread);
            assert!(text.starts_with("undecided") && text.contains("to decide"), "{text}");
        }
        assert!(decide(model, &(write + &read(after))).starts_with("clean"), "{model:?}");
    }
    let other_key =
        operation(0, "write", "[0 1]", "nil") + &operation(0, "read", "[1 nil]", "[1 nil]");
    assert_eq!(verdict(other_key), "undecided");
}

#[test]
fn acknowledged_elements_are_accounted_for() {
    let numbers = |model, history: &str| {
        let file = file(history);
        let (answer, account) =
            account_objects(file.path(), &Question::new(model), &|| true).unwrap();
        let account = account.unwrap();
        (answer.report.verdict(), [account.seen, account.lost, account.not_checked()])
    };
    let (add, read) = (|it| operation(0, "add", it, it), |it| operation(1, "read", "nil", it));
    for model in [Model::Set, Model::Append] {
        let start = add("1") + &add("2") + &read("[1 2]");
        assert_eq!(numbers(model, &(start.clone() + &add("3"))), ("undecided", [2, 0, 1]));
        assert_eq!(numbers(model, &(start + &read("[1]") + &add("3"))), ("violated", [1, 1, 1]));
    }
    let three = ["1", "2", "3"].map(|it| operation(0, "enqueue", it, it)).concat();
    let dequeue = |it| operation(1, "dequeue", "nil", it);
    assert_eq!(numbers(Model::Queue, &(three.clone() + &dequeue("2"))), ("violated", [1, 1, 1]));
    let unknown = three + &dequeue("nil").replace(":ok", ":info") + &dequeue("2") + &dequeue("3");
    assert_eq!(numbers(Model::Queue, &unknown), ("clean", [2, 0, 1]));
}
