//! Jepsen's logs, in which operations stand between other text.

use crate::checked::{refused, register, verdict};

#[test]
fn logs_are_read_as_jepsen_writes_and_people_paste_them() {
    let log = "\
2026-01-01 12:00:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n {:name \"x\"}
2026-01-01 12:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t2
2026-01-01 12:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t2
2026-01-01 12:00:01,001{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:invoke\t:read\tnil
2026-01-01 12:00:09,001{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:info\t:read\tnil\t:timeout
";
    let nemesis = "\
INFO  jepsen.util - 0\t:invoke\t:write\t2
INFO  jepsen.util - 0\t:ok\t:write\t2
INFO  jepsen.util - :nemesis\t:info\t:start\tnil
";
    let history = "0\t:invoke\t:write\t2\n0\t:ok\t:write\t2\n:nemesis\t:info\t:start\t[:a #{:b}]\n";
    let numbered = "     1\t0 :invoke :write  2\n     2\t0 :ok :write  2\n";
    let console = "\
INFO [2017-03-30 15:28:18,315] jepsen worker 0 - jepsen.util 0  :invoke :write 2
INFO [2017-03-30 15:28:18,325] jepsen worker 0 - jepsen.util 0  :ok :write 2
";
    for text in [log, nemesis, history, numbered, console] {
        assert_eq!(verdict(format!("{text}7 :invoke :read nil\n7 :ok :read 2\n")), "clean");
        let stale = register(format!("{text}7 :invoke :read nil\n7 :ok :read nil\n"));
        assert_eq!(stale.report.verdict(), "violated", "{text}");
        assert!(stale.to_text().contains("the state after them: 2\n"), "{}", stale.to_text());
    }
}

#[test]
fn colours_of_a_terminal_change_nothing() {
    let log = "\
\u{1b}[32mINFO\u{1b}[0m \u{1b}[1;33m0\u{1b}[0m :invoke :write 2\u{1b}[0m
\u{1b}[32mINFO\u{1b}[0m \u{1b}[1;33m0\u{1b}[0m :ok :write 2\u{1b}[0m
1 :invoke :read nil
1 :ok :read \u{1b}[31m2\u{1b}[m
";
    assert_eq!(verdict(log), "clean");
    assert_eq!(verdict(log.replace("31m2", "31m3")), "violated");
}

#[test]
fn no_line_that_resembles_an_operation_is_skipped() {
    let write = "0 :invoke :write 1\n0 :ok :write 1\n";
    for name in ["c1", ":reader", "n1/3", "-1"] {
        let read =
            |found| format!("{write}INFO {name} :invoke :read nil\n{name} :ok :read {found}\n");
        assert_eq!((verdict(read(1)), verdict(read(7))), ("clean", "violated"), "{name}");
    }
    for line in ["1 :invoke read", "1 ok read 7", ":ok :read 7", "1 :ok"] {
        assert!(refused(format!("{write}{line}\n")).starts_with("3: this resembles"), "{line}");
    }
    assert!(refused(format!("{write}1 :okay :read 7")).starts_with("3: its type is"));
    let prose =
        "status :ok :valid? true\n{:process 1 :type :ok :f :read}\n:nemesis :invoke :kill [\n";
    assert_eq!(verdict(format!("{write}{prose}1 :invoke :read\n1 :ok :read 1\n")), "clean");
}

#[test]
fn only_operations_of_a_log_must_be_utf8() {
    assert_eq!(verdict(b"caf\xe9\n0 :invoke :read nil\n0 :ok :read 7\n"), "violated");
    let why = refused(b"caf\xe9\n0 :invoke :write \"\xe9\"\n");
    assert!(why.starts_with("2: this operation is not UTF-8"), "{why}");
    assert!(
        refused(b"{:process 0 :type :invoke :f :write :value \"\xe9\"}\n").contains("not UTF-8")
    );
}
