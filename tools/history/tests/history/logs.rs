//! Histories of producers and consumers. Each error in a log must be found, and reported once.

use crate::checked::file;
use highwater_history::{AccountedLogs, account_logs};

fn logs(history: &str) -> AccountedLogs {
    ask(history).unwrap()
}

fn ask(history: &str) -> Result<AccountedLogs, String> {
    account_logs(file(history).path())
        .map(Option::unwrap)
        .map_err(|error| format!("{}: {}", error.line, error.reason))
}

/// A call and its return, in the format of Jepsen's Kafka workload.
fn operation(process: u32, f: &str, input: &str, output: &str) -> String {
    format!(
        "{{:process {process}, :type :invoke, :f :{f}, :value {input}}}\n\
         {{:process {process}, :type :ok, :f :{f}, :value {output}}}\n"
    )
}

fn send(offset: i64, value: &str) -> String {
    operation(
        9,
        "send",
        &format!("[[:send :x {value}]]"),
        &format!("[[:send :x [{offset} {value}]]]"),
    )
}

fn poll(process: u32, records: &str) -> String {
    operation(process, "poll", "[[:poll]]", &format!("[[:poll {{:x [{records}]}}]]"))
}

/// Three records, all polled by one consumer.
fn three() -> String {
    send(1, "1") + &send(2, "2") + &send(3, "3") + &poll(0, "[1 1] [2 2] [3 3]")
}

fn names(logs: &AccountedLogs) -> Vec<&'static str> {
    logs.logs.wrong.iter().map(|wrong| wrong.what.name()).collect()
}

#[test]
fn a_consumer_must_not_go_back_or_skip() {
    assert_eq!(logs(&three()).verdict(), "clean");
    let back = logs(&(three() + &poll(0, "[2 2] [3 3]")));
    assert_eq!(names(&back), ["went-back"], "{}", back.to_text());
    assert!(back.to_text().contains("after offset 3 in line 8 a consumer got 2 in line 10"));
    // Consumers can start at any offset.
    assert_eq!(logs(&(three() + &poll(1, "[2 2] [3 3]"))).verdict(), "clean");
    for skipping in [poll(1, "[1 1] [3 3]"), poll(1, "[1 1]") + &poll(1, "[3 3]")] {
        let skipped = logs(&(three() + &skipping));
        assert_eq!(names(&skipped), ["skipped"], "{}", skipped.to_text());
        assert!(skipped.logs.wrong[0].words.contains("without 2, which was polled in line 8"));
    }
    // Offsets without a record belong to control markers.
    let gap = send(1, "1") + &send(5, "5") + &poll(0, "[1 1]") + &poll(0, "[5 5]");
    assert_eq!(logs(&gap).verdict(), "clean");
}

#[test]
fn a_consumer_with_new_logs_may_start_elsewhere() {
    let again = poll(0, "[1 1] [2 2]");
    let listen = |f: &str, logs: &str| operation(0, f, logs, logs);
    for (between, expected) in [
        (listen("subscribe", "[:x]"), "clean"),
        (listen("assign", "[:y]"), "clean"),
        (listen("assign", "[:x]"), "violated"),
        (listen("assign", "[:x]").replace(":f", ":seek-to-beginning? true, :f"), "clean"),
    ] {
        assert_eq!(logs(&(three() + &between + &again)).verdict(), expected, "{between}");
    }
}

#[test]
fn polls_of_one_operation_are_contiguous_without_a_rebalance() {
    for (second, expected) in [("[3 3]", "skipped"), ("[1 1]", "went-back")] {
        let output = format!("[[:poll {{:x [[1 1]]}}] [:poll {{:x [{second}]}}]]");
        let history = |more: &str| {
            three()
                + &operation(1, "subscribe", "[:x]", "[:x]")
                + &operation(1, "poll", "[[:poll] [:poll]]", &(output.clone() + more))
        };
        assert_eq!(names(&logs(&history(""))), [expected]);
        assert_eq!(logs(&history(", :rebalance-log [{:keys [:x]}]")).verdict(), "clean");
        // Jepsen's log does not show rebalances.
        let log =
            [("{:process ", ""), (", :type", ""), (", :f", ""), (", :value", ""), ("}\n", "\n")];
        let log = log.iter().fold(history(""), |text, (from, to)| text.replace(from, to));
        assert_eq!(logs(&log).verdict(), "clean");
    }
}

/// A log whose end was lost at a power loss, and written again.
fn after_power_cut(lost: std::ops::Range<i64>, end: i64) -> String {
    let first = (0..lost.end).map(|offset| send(offset, &format!("{offset}")));
    let anew = (lost.start..end).map(|offset| send(offset, &format!("\"new-{offset}\"")));
    let records = (0..lost.start).map(|offset| format!("[{offset} {offset}] "));
    let records =
        records.chain((lost.start..end).map(|offset| format!("[{offset} \"new-{offset}\"]")));
    let polled = poll(0, &records.collect::<String>());
    first.chain(anew).collect::<String>() + &polled
}

#[test]
fn the_losses_of_a_power_cut_are_one_finding() {
    let logs = logs(&after_power_cut(361..376, 376));
    let text = logs.to_text();
    assert_eq!(text.matches("VIOLATED").count(), 1, "{text}");
    let told = "VIOLATED replaced in x: acknowledged records at offsets 361 to 375 are gone, and other records \
                replaced them; for example, offset 361 holds 361 in line 724 and \"new-361\" in line 754\n";
    assert!(text.starts_with(told), "{text}");
    let json = &logs.to_json()["wrong"][0];
    assert_eq!(
        (&json["offset"], &json["last_offset"], &json["times"]),
        (&361.into(), &375.into(), &15.into())
    );
}

#[test]
fn separate_losses_are_separate_findings() {
    let sends: String = (0..20).map(|offset| send(offset, &format!("{offset}"))).collect();
    let polled = |left_out: &dyn Fn(i64) -> bool| {
        let polled = (0..20).filter(|offset| !left_out(*offset));
        sends.clone()
            + &poll(0, &polled.map(|offset| format!("[{offset} {offset}] ")).collect::<String>())
    };
    let two = logs(&polled(&|offset| (3..6).contains(&offset) || offset == 9));
    assert_eq!(names(&two), ["lost", "lost"]);
    assert!(
        two.logs.wrong[0].words.starts_with("acknowledged records at offsets 3 to 5 are gone; ")
    );
    assert!(two.logs.wrong[1].words.starts_with("9 was acknowledged at offset 9 in line 20; "));
    // Many small ranges are reported together.
    let many = logs(&polled(&|offset| offset % 2 == 1));
    assert_eq!(names(&many), ["lost"]);
    assert!(
        many.logs.wrong[0].words.contains("at 9 offsets from 1 to 17 are gone"),
        "{}",
        many.to_text()
    );
}

#[test]
fn sends_without_acknowledgement_have_no_offset() {
    let sends = send(-1, "1") + &send(-1, "2");
    assert_eq!(logs(&(sends + &poll(0, "[0 1] [1 2]"))).verdict(), "clean");
}

/// A transaction that ends with this type.
fn txn(process: u32, kind: &str, input: &str, output: &str) -> String {
    operation(process, "txn", input, output).replace(":ok", kind)
}

#[test]
fn unpolled_acknowledged_records_leave_the_verdict_open() {
    let unknown = txn(1, ":info", "[[:send :x 7]]", "nil");
    let tail = logs(&(unknown + &send(1, "1") + &send(2, "2") + &poll(0, "[0 7] [1 1]")));
    assert_eq!((tail.verdict(), tail.logs.acknowledged, tail.logs.polled), ("undecided", 2, 2));
    let told = "1 not checked (no poll reached their offsets)\nnot checked: 2 in log x (line 6)\nto decide, ";
    assert!(tail.to_text().contains(told), "{}", tail.to_text());
    let without_offset = three() + &txn(1, ":ok", "[[:send :x 4]]", "[[:send :x 4]]");
    assert_eq!(logs(&without_offset).verdict(), "undecided");
    assert_eq!(logs(&(without_offset + &poll(0, "[4 4]"))).verdict(), "clean");
}

#[test]
fn every_verdict_accounts_for_all_acknowledged_records() {
    let numbers = |history: &str| {
        let records = logs(history).to_json()["records"].take();
        ["acknowledged", "seen", "lost", "not_checked"].map(|name| records[name].as_u64().unwrap())
    };
    assert_eq!(numbers(&three()), [3, 3, 0, 0]);
    assert_eq!(numbers(&send(0, "1")), [1, 0, 0, 1]);
    let more = three() + &send(4, "4") + &send(5, "5") + &send(6, "6");
    assert_eq!(numbers(&(more + &poll(0, "[5 5]"))), [6, 4, 1, 1]);
    // A record that was polled and then replaced is lost.
    assert_eq!(numbers(&(three() + &send(3, "4"))), [4, 2, 1, 1]);
    assert_eq!(numbers(&after_power_cut(2..5, 6)), [9, 6, 3, 0]);
}

#[test]
fn a_partly_polled_transaction_must_be_whole() {
    let torn =
        txn(1, ":info", "[[:send :y 5] [:send :x 6]]", "[[:send :y [0 5]] [:send :x [0 6]]]");
    let half = poll(2, "[0 5]").replace(":x", ":y");
    assert_eq!(logs(&(torn.clone() + &three())).verdict(), "clean");
    assert_eq!(names(&logs(&(torn.clone() + &three() + &half))), ["lost"]);
    assert_eq!(
        logs(&(torn + &half + &(send(0, "1") + &poll(0, "[0 1]")).replace(":x", ":z"))).verdict(),
        "undecided"
    );
}

#[test]
fn the_offsets_of_a_producer_ascend() {
    let polled = poll(0, "[0 2] [1 1]");
    assert_eq!(names(&logs(&(send(1, "1") + &send(0, "2") + &polled))), ["reordered"]);
    let both = txn(1, ":info", "[[:send :x 1] [:send :x 2]]", "nil");
    assert_eq!(names(&logs(&(both + &polled))), ["reordered"]);
    // A send that timed out may arrive late.
    let late = send(1, "1").replace(":ok", ":info") + &send(0, "2") + &polled;
    assert_eq!(logs(&late).verdict(), "clean");
}

#[test]
fn records_are_polled_only_after_their_commit() {
    let exchange = |process, sent: &str, polled: &str| {
        let output = format!("[[:send :{sent} [0 1]] [:poll {{:{polled} [[0 1]]}}]]");
        txn(process, ":ok", &format!("[[:send :{sent} 1] [:poll]]"), &output)
    };
    let own = logs(&exchange(0, "x", "x")).to_text();
    assert!(
        own.contains("phantom in x: 1 was polled in line 2 by the transaction that sent it"),
        "{own}"
    );
    let both = exchange(0, "x", "y") + &exchange(1, "y", "x");
    let lines: Vec<_> = both.lines().collect();
    let cycle = logs(&[0, 2, 1, 3].map(|line| lines[line]).join("\n")).to_text();
    assert!(cycle.contains("depends on a send of the polling one"), "{cycle}");
    assert_eq!(names(&logs(&(poll(0, "[0 1]") + &send(0, "1")))), ["phantom"]);
}

#[test]
fn polls_of_failed_operations_were_seen() {
    let polls = |kind: &str, records: &str| {
        txn(1, kind, "[[:poll]]", &format!("[[:poll {{:x [{records}]}}]]"))
    };
    for kind in [":fail", ":info"] {
        assert!(names(&logs(&(three() + &polls(kind, "[1 2]")))).contains(&"replaced"));
        let start = three() + &polls(":ok", "[1 1]") + &polls(kind, "[2 2]");
        assert_eq!(logs(&(start.clone() + &polls(":ok", "[2 2]"))).verdict(), "clean");
        // An aborted transaction must rewind; one of unknown outcome may have committed.
        let expected = if kind == ":fail" { "violated" } else { "clean" };
        assert_eq!(logs(&(start + &polls(":ok", "[3 3]"))).verdict(), expected);
    }
}

#[test]
fn a_value_may_appear_once_for_each_send() {
    let refused = send(1, "5").replace(":ok", ":fail");
    assert_eq!(logs(&(send(0, "5") + &refused + &poll(0, "[0 5]"))).verdict(), "clean");
    let twice = send(0, "5") + &send(1, "5") + &poll(0, "[0 5] [1 5]");
    assert_eq!(logs(&twice).verdict(), "clean");
    assert_eq!(names(&logs(&(twice + &poll(0, "[2 5]")))), ["duplicated"]);
}

#[test]
fn sends_of_the_wrong_shape_are_refused() {
    for output in [r#"[[:send :x ["0" 5]]]"#, "[[:send :x 0]]", "[[:send :y [0 5]]]", "[]", "nil"] {
        let why = ask(&operation(0, "send", "[[:send :x 5]]", output)).unwrap_err();
        assert!(why.starts_with("2: "), "{why}");
    }
    assert!(ask(&operation(0, "send", "5", "[0 5]")).unwrap_err().starts_with("1: send has"));
}

#[test]
fn names_of_logs_are_printed_escaped() {
    let text = logs(&poll(0, "[0 1]").replace(":x", r#""a\nb""#)).to_text();
    assert!(text.starts_with(r"VIOLATED phantom in a\nb: "), "{text}");
}
