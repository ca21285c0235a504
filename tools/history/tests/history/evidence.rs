//! A history is clean only if its writes were read again.

use crate::checked::{decide, file, operation, verdict};
use highwater_history::{
    Isolation, Model, Question, account_logs, account_objects, ask_transactions,
};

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
        let failed = decide(model, &(write.replace(":ok", ":fail") + &read(before)));
        assert!(failed.starts_with("undecided no write succeeded"), "{failed}");
        let unknown = write.replace(":ok", ":info");
        assert!(decide(model, &(unknown.clone() + &read(before))).starts_with("undecided"));
        assert!(decide(model, &(unknown + &read(after))).starts_with("clean"), "{model:?}");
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

#[test]
fn transactions_whose_appends_all_failed_are_undecided() {
    let append = operation(0, "txn", "[[:append :x 1]]", "[[:append :x 1]]");
    let read = operation(1, "txn", "[[:r :x nil]]", "[[:r :x []]]");
    let file = file(append.replace(":ok", ":fail") + &read);
    for level in Isolation::ALL {
        assert_eq!(ask_transactions(file.path(), level, &|| true).unwrap().verdict(), "undecided");
    }
}

fn send(log: u32, offset: u32) -> String {
    let (call, result) =
        (format!("[[:send {log} {offset}]]"), format!("[[:send {log} [{offset} {offset}]]]"));
    operation(0, "send", &call, &result)
}

fn poll(log: u32, offset: u32) -> String {
    operation(1, "poll", "[[:poll]]", &format!("[[:poll {{{log} [[{offset} {offset}]]}}]]"))
}

#[test]
fn records_that_were_not_checked_are_named() {
    let history = file(send(7, 0) + &poll(7, 0) + &send(7, 1));
    let text = account_logs(history.path()).unwrap().unwrap().to_text();
    assert!(text.contains("\nnot checked: 1 in log 7 (line 6)\n"), "{text}");
    let history = file(operation(1, "read", "nil", "[]") + &operation(0, "add", "5", "5"));
    let (_, account) =
        account_objects(history.path(), &Question::new(Model::Set), &|| true).unwrap();
    assert_eq!(account.unwrap().names_line(), "not checked: 5 (line 4)\n");
}

#[test]
fn one_fault_in_many_logs_fits_a_screen() {
    let history: String =
        (10..50).map(|log| send(log, 0) + &send(log, 1) + &poll(log, 1)).collect();
    let logs = account_logs(file(history).path()).unwrap().unwrap();
    let text = logs.to_text();
    assert_eq!((logs.logs.wrong.len(), text.lines().count()), (40, 6), "{text}");
    assert!(text.contains("lost also in log 13, ") && text.contains(" and 32 more"), "{text}");
}

#[test]
fn a_comment_above_a_log_is_skipped() {
    let log = "# a run\n0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 1\n";
    assert_eq!(verdict(log), "clean");
}
