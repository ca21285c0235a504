//! Histories of producers and consumers. Each error in a log must be found, and reported once.

use highwater_validation::history::{Logs, ask_logs};

fn logs(history: &str) -> Logs {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("history.edn");
    std::fs::write(&file, history).unwrap();
    ask_logs(&file).unwrap().unwrap()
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

fn names(logs: &Logs) -> Vec<&'static str> {
    logs.wrong.iter().map(|wrong| wrong.what.name()).collect()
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
        assert!(skipped.wrong[0].words.contains("without 2, which was polled in line 8"));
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
    assert!(two.wrong[0].words.starts_with("acknowledged records at offsets 3 to 5 are gone; "));
    assert!(two.wrong[1].words.starts_with("9 was acknowledged at offset 9 in line 20; "));
    // Many small ranges are reported together.
    let many = logs(&polled(&|offset| offset % 2 == 1));
    assert_eq!(names(&many), ["lost"]);
    assert!(
        many.wrong[0].words.contains("at 9 offsets from 1 to 17 are gone"),
        "{}",
        many.to_text()
    );
}

#[test]
fn sends_without_acknowledgement_have_no_offset() {
    let sends = send(-1, "1") + &send(-1, "2");
    assert_eq!(logs(&(sends + &poll(0, "[0 1] [1 2]"))).verdict(), "clean");
}
