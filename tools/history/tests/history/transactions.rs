//! Transactions of appends and reads. Each anomaly must be found and named, and violate the levels that forbid it.

use crate::checked::file;
use highwater_history::{Isolated, Isolation, account_transactions, ask_transactions};

fn ask(history: &str, level: Isolation) -> Result<Isolated, String> {
    ask_transactions(file(history).path(), level, &|| true)
        .map_err(|error| format!("{}: {}", error.line, error.reason))
}

/// A completed transaction with its appends and reads.
fn ok(process: usize, steps: &str) -> String {
    event(process, "invoke", "[]") + &event(process, "ok", steps)
}

fn event(process: usize, kind: &str, steps: &str) -> String {
    format!("{{:process {process}, :type :{kind}, :f :txn, :value {steps}}}\n")
}

/// Concurrent transactions.
fn at_once(transactions: &[&str]) -> String {
    let numbered = || transactions.iter().enumerate();
    let calls = numbered().map(|(process, _)| event(process, "invoke", "[]"));
    let returns = numbered().map(|(process, steps)| event(process, "ok", steps));
    calls.chain(returns).collect()
}

/// The anomalies, and the strongest isolation level that is not violated.
fn found(history: &str) -> (Vec<&'static str>, Option<Isolation>) {
    let report = ask(history, Isolation::StrictSerializable).unwrap();
    (report.found.iter().map(|found| found.anomaly.name()).collect(), report.kept())
}

#[test]
fn every_anomaly_has_its_name_and_breaks_its_level() {
    use Isolation::{ReadCommitted, ReadUncommitted, Serializable, SnapshotIsolation};
    let abort = event(7, "invoke", "[[:append :x 1]]") + &event(7, "fail", "[[:append :x 1]]");
    let cases: &[(&str, String, Option<Isolation>)] = &[
        ("phantom", ok(0, "[[:r :x [1]]]"), None),
        ("duplicate-elements", at_once(&["[[:append :x 1]]", "[[:r :x [1 1]]]"]), None),
        (
            "G0",
            at_once(&[
                "[[:append :x 1] [:append :y 1]]",
                "[[:append :x 2] [:append :y 2]]",
                "[[:r :x [1 2]]]",
                "[[:r :y [2 1]]]",
            ]),
            None,
        ),
        ("G1a", abort + &ok(0, "[[:r :x [1]]]"), Some(ReadUncommitted)),
        (
            "G1b",
            at_once(&["[[:append :x 1] [:append :x 2]]", "[[:r :x [1]]]"]),
            Some(ReadUncommitted),
        ),
        (
            "incompatible-order",
            at_once(&["[[:append :x 1]]", "[[:append :x 2]]", "[[:r :x [1 2]]]", "[[:r :x [2]]]"]),
            Some(ReadUncommitted),
        ),
        ("future-read", ok(0, "[[:r :x [1]] [:append :x 1]]"), Some(ReadUncommitted)),
        (
            "G1c",
            at_once(&["[[:append :x 1] [:r :y [1]]]", "[[:append :y 1] [:r :x [1]]]"]),
            Some(ReadUncommitted),
        ),
        ("internal", ok(0, "[[:append :x 1] [:r :x nil]]"), Some(ReadCommitted)),
        (
            "lost-update",
            at_once(&["[[:r :x nil] [:append :x 1]]", "[[:r :x nil] [:append :x 2]]"]),
            Some(ReadCommitted),
        ),
        (
            "lost-update",
            at_once(&[
                "[[:r :y nil] [:append :z 1] [:append :x 1]]",
                "[[:r :z nil] [:append :y 1] [:append :x 2]]",
            ]),
            Some(ReadCommitted),
        ),
        (
            "G-single",
            at_once(&["[[:append :x 1] [:append :y 1]]", "[[:r :x [1]] [:r :y nil]]"]),
            Some(ReadCommitted),
        ),
        (
            "G-nonadjacent",
            at_once(&[
                "[[:append :x 1]]",
                "[[:append :y 1]]",
                "[[:r :x [1]] [:r :y nil]]",
                "[[:r :y [1]] [:r :x nil]]",
            ]),
            Some(ReadCommitted),
        ),
        (
            "G2-item",
            at_once(&["[[:r :x nil] [:append :y 1]]", "[[:r :y nil] [:append :x 1]]"]),
            Some(SnapshotIsolation),
        ),
        ("realtime", ok(0, "[[:append :x 1]]") + &ok(1, "[[:r :x nil]]"), Some(Serializable)),
    ];
    for (anomaly, history, kept) in cases {
        let (names, is_kept) = found(history);
        assert!(names.contains(anomaly), "{anomaly}: {names:?}");
        assert_eq!(is_kept, *kept, "{anomaly}");
        // The history satisfies this weaker level.
        if let Some(kept) = kept {
            assert_eq!(ask(history, *kept).unwrap().verdict(), "clean", "{anomaly}");
        }
    }
}

#[test]
fn unseen_values_of_unknown_outcome_prove_nothing() {
    let unknown = event(0, "invoke", "[[:append :x 1] [:append :y 1]]")
        + &event(0, "info", "[[:append :x 1] [:append :y 1]]");
    assert_eq!(found(&(unknown.clone() + &ok(1, "[[:r :x nil] [:r :y nil]]"))).0, [""; 0]);
    // A transaction of unknown outcome has committed if another one has read some of its effects.
    assert_eq!(found(&(unknown + &ok(1, "[[:r :x [1]] [:r :y nil]]"))).0, ["G-single"]);
    let nothing = ask(&ok(0, "[[:append :x 1]]"), Isolation::Serializable).unwrap();
    assert_eq!((nothing.verdict(), nothing.kept()), ("nothing tested", None));
}

#[test]
fn the_example_names_the_conflicting_transactions() {
    let history = at_once(&["[[:append :x 1] [:append :y 5]]", "[[:r :x [1]] [:r :y nil]]"]);
    let text = ask(&history, Isolation::SnapshotIsolation).unwrap().to_text();
    for part in [
        "VIOLATED snapshot-isolation: G-single: ",
        "T1 read 1 in list \"x\", which T2 appended",
        "T1 read list \"y\" without 5, which T2 appended",
        "T1: read \"x\" [1], read \"y\" [], of process 1, lines 2 and 4",
        "read-committed is kept (to require only this level, use --isolation read-committed)",
    ] {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn invalid_transactions_are_refused_with_their_line() {
    let refused = |history: &str| ask(history, Isolation::Serializable).unwrap_err();
    assert!(refused(&ok(0, "7")).starts_with("2: txn has the value 7: expected a"));
    assert!(refused(&ok(0, "[[:w :x 1]]")).contains("workload rw-register"));
    let twice = ok(0, "[[:append :x 1]]") + &ok(1, "[[:append :x 1]]");
    assert!(
        refused(&twice)
            .contains("4: 1 is appended to list \"x\", as the transaction of line 1 did")
    );
}

#[test]
fn appends_of_a_transaction_keep_their_order() {
    let appends = ok(0, "[[:append :x 1] [:append :x 2] [:append :x 3]]");
    let read = |values: &str| found(&(appends.clone() + &ok(1, &format!("[[:r :x [{values}]]]"))));
    assert_eq!(read("1 2 3").0, [""; 0]);
    assert_eq!(read("2 1 3"), (vec!["G0"], None));
    for values in ["2 3", "1 3"] {
        assert!(read(values).0.contains(&"G0"), "{values}");
        assert_eq!(read(values).1, None, "not even read-uncommitted is kept");
    }
}

#[test]
fn a_missed_own_append_is_no_future_read() {
    let history = ok(0, "[[:append :x 1] [:r :x []] [:r :x [1]]]");
    assert_eq!(found(&history), (vec!["internal"], Some(Isolation::ReadCommitted)));
}

#[test]
fn histories_need_neither_functions_nor_calls() {
    let steps = ["[[:append :a 1] [:r :b []]]", "[[:append :b 1] [:r :a []]]"];
    assert_eq!(found(&at_once(&steps).replace(":f :txn,", "")).0, ["G2-item"]);
    assert_eq!(found(&(event(0, "ok", steps[0]) + &event(1, "ok", steps[1]))).0, ["G2-item"]);
    // Without calls, these two may have overlapped.
    let stale = event(0, "ok", "[[:append :a 1]]") + &event(1, "ok", "[[:r :a []]]");
    assert_eq!(ask(&stale, Isolation::StrictSerializable).unwrap().verdict(), "undecided");
    assert_eq!(ask(&stale, Isolation::Serializable).unwrap().verdict(), "clean");
    let mixed = ask(&(stale + &ok(2, "[]")), Isolation::Serializable).unwrap_err();
    assert!(mixed.starts_with("1: this returns, but was never called"), "{mixed}");
}

#[test]
fn a_return_must_repeat_the_appends_of_its_call() {
    let history = event(0, "invoke", "[[:append :x 1]]") + &event(0, "ok", "[[:r :x []]]");
    let why = ask(&history, Isolation::Serializable).unwrap_err();
    assert!(why.starts_with("2: txn returns other appends"), "{why}");
}

#[test]
fn acknowledged_appends_are_accounted_for() {
    let numbers = |history: &str, level| {
        let file = file(history);
        let (report, account) = account_transactions(file.path(), level, &|| true).unwrap();
        let account = account.unwrap();
        (report.verdict(), [account.seen, account.lost, account.not_checked()])
    };
    let (append, strict) =
        (|it| ok(0, &format!("[[:append :x {it}]]")), Isolation::StrictSerializable);
    let (none, first) = (ok(1, "[[:r :x []]]"), ok(1, "[[:r :x [1]]]"));
    assert_eq!(numbers(&(none + &append(1)), strict), ("undecided", [0, 0, 1]));
    assert_eq!(numbers(&(append(1) + &first + &append(2)), strict), ("clean", [1, 0, 1]));
    let stale = append(1) + &append(2) + &first;
    assert_eq!(numbers(&stale, strict), ("violated", [1, 1, 0]));
    assert_eq!(numbers(&stale, Isolation::Serializable), ("clean", [1, 0, 1]));
}

#[test]
fn unread_appends_of_all_lists_need_one_common_order() {
    // Each transaction misses an append of the next. The writers of one list fit into this cycle, but not of two.
    let verdict = |order: [usize; 4], lists: [&str; 4]| {
        let steps = order.map(|it| {
            format!("[[:append {it} 0] [:r {} []] [:append :{} {it}]]", (it + 1) % 4, lists[it])
        });
        let history = at_once(&steps.each_ref().map(String::as_str));
        ask(&history, Isolation::SnapshotIsolation).unwrap().verdict()
    };
    for order in [[0, 1, 2, 3], [3, 2, 1, 0], [1, 0, 2, 3]] {
        assert_eq!(verdict(order, ["x", "x", "y", "z"]), "clean");
        assert_eq!(verdict(order, ["x", "x", "y", "y"]), "violated");
    }
}

#[test]
fn a_failed_read_needs_no_nil() {
    let failed = ok(0, "[[:r :x]]").replace(":ok", ":fail");
    assert_eq!(found(&(failed + &ok(1, "[[:append :x 1] [:r :x [1]]]"))).0, [""; 0]);
}
