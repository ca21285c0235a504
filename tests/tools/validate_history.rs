//! Histories of clients are read in every supported form, and judged.

use crate::support::command::{Folder, Printed};
use assert_cmd::assert::Assert;
use predicates::str::contains;
use std::fs;

/// Checks this history in the file `h`, and makes sure of the exit code. Options may follow the model's name.
fn decide(text: &str, model: &str, code: i32) -> Assert {
    let folder = Folder::new();
    folder.write("h", text);
    folder.run(&format!("validate history h --model {model}"), code)
}

/// A write that returned, and a read that does not see it.
const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value 1, :time 10}
{:process 0, :type :ok, :f :write, :value 1, :time 20}
{:process :nemesis, :type :info, :f :start, :value nil}
; a comment
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value nil}
";

#[test]
fn a_stale_read_is_found_in_every_form_of_history() {
    let one_vector = format!("[{}]", STALE.replace("; a comment", ""));
    let log = "\
INFO  jepsen.core - Starting
INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.util - 1\t:ok\t:read\tnil
";
    let json = r#"{"process":0,"type":"invoke","f":"write","value":1}
{"process":0,"type":"ok","f":"write","value":1}

{"process":1,"type":"invoke","f":"read","value":null}
{"process":1,"type":"ok","f":"read","value":null}
"#;
    for (text, lines) in
        [(STALE, "5 to 6"), (&one_vector, "5 to 6"), (log, "4 to 5"), (json, "4 to 5")]
    {
        let out = decide(text, "register", 1).text();
        let expected = format!(
            "VIOLATED read() of process 1, which returned null (lines {lines}), fits into no order"
        );
        assert!(out.contains(&expected), "{out}");
        assert!(out.contains("the state after them: 1"), "{out}");
    }
}

#[test]
fn concurrent_and_unknown_operations_are_flexible() {
    let write = "{:process 0, :type :invoke, :f :write, :value 1}\n";
    let read = |value: &str| {
        format!(
            "{{:process 1, :type :invoke, :f :read, :value nil}}\n{{:process 1, :type :ok, :f :read, :value {value}}}\n"
        )
    };
    let unknown = format!("{write}{{:process 0, :type :info, :f :write, :value :timed-out}}\n");
    for before in [write, &unknown] {
        decide(&format!("{before}{}", read("nil")), "register", 3);
        decide(&format!("{before}{}{}", read("nil"), read("1")), "register", 0);
        decide(&format!("{before}{}{}", read("1"), read("nil")), "register", 1);
    }
    // A failed write did not happen.
    let failed = format!("{write}{{:process 0, :type :fail, :f :write, :value 1}}\n{}", read("1"));
    decide(&failed, "register", 1);
}

#[test]
fn keys_are_checked_separately() {
    let text = "\
{:process 0, :type :invoke, :f :write, :value #jepsen.independent/tuple [:x 1]}
{:process 0, :type :ok, :f :write, :value #jepsen.independent/tuple [:x 1]}
{:process 1, :type :invoke, :f :read, :value #jepsen.independent/tuple [:y nil]}
{:process 1, :type :ok, :f :read, :value #jepsen.independent/tuple [:y nil]}
{:process 2, :type :invoke, :f :read, :value #jepsen.independent/tuple [:x nil]}
{:process 2, :type :ok, :f :read, :value #jepsen.independent/tuple [:x nil]}
";
    let out = decide(text, "register", 1).text();
    assert!(out.contains("key \"x\": read()") && out.contains("2 objects"), "{out}");
}

#[test]
fn a_queue_may_end_with_a_drain() {
    let enqueue = |it| format!("0 :invoke :enqueue nil\n0 :ok :enqueue {it}\n");
    let start = enqueue("1") + &enqueue(":a") + "1 :invoke :drain nil\n";
    for (end, code) in
        [(":ok :drain [1 :a]", 0), (":info :drain nil", 3), (":ok :drain #{1 :a}", 2)]
    {
        decide(&format!("{start}1 {end}\n"), "queue", code);
    }
    decide(&format!("{start}1 :ok :drain [1 \"a\"]\n"), "queue", 1)
        .stdout(contains("the state after them: [1, :a]"));
}

#[test]
fn invalid_histories_are_refused_with_their_line() {
    let call = "{:process 0, :type :invoke, :f :write, :value 1}\n";
    let back = "{:process 0, :type :ok, :f :write, :value 1}\n";
    let cases = [
        (format!("{call}{back}{back}"), "h:3: write of process 0 returns, but was never called"),
        (
            format!("{call}{call}"),
            "h:2: process 0 calls write, but its call in line 1 has not returned",
        ),
        (
            format!("{call}{{:process 0, :type :ok, :f :read}}"),
            "h:2: process 0 called write, but read returns",
        ),
        (format!("{call}{{:process 0"), "h:2: invalid EDN"),
        (String::new(), "h:1: no operations found"),
        ("{\"process\":1}\n".into(), "h:1: there is no field \"type\""),
        (call.replace(":invoke", ":begin"), "h:1: its type is \"begin\""),
        (call.replace(":write", ":increment"), "h:1: the model has no operation \"increment\""),
    ];
    for (text, words) in cases {
        decide(&text, "register", 2).stderr(contains(words));
    }
    decide(call, "set", 2);
}

/// A history of one log: sends that were acknowledged at these offsets, and the result of one poll.
fn of_log(sends: &[(i64, &str)], polled: &[(i64, &str)], code: i32) -> Assert {
    let mut text = String::new();
    for (offset, value) in sends {
        text.push_str(&format!(
            "{{:process 0, :type :invoke, :f :send, :value [[:send :x {value}]]}}\n\
             {{:process 0, :type :ok, :f :send, :value [[:send :x [{offset} {value}]]]}}\n"
        ));
    }
    let polled: String =
        polled.iter().map(|(offset, value)| format!("[{offset} {value}] ")).collect();
    text.push_str(&format!(
        "{{:process 1, :type :invoke, :f :poll, :value [[:poll]]}}\n\
         {{:process 1, :type :ok, :f :poll, :value [[:poll {{:x [{polled}]}}]]}}\n"
    ));
    decide(&text, "kafka", code)
}

#[test]
fn all_kinds_of_log_errors_are_found() {
    let sends = [(0, "10"), (1, "11"), (4, "12")];
    // The missing offsets may belong to markers.
    of_log(&sends, &sends, 0);
    // The last record may be lost, or not yet polled.
    of_log(&sends, &sends[..2], 3);
    of_log(&sends, &[], 3);
    let cases: [(&[(i64, &str)], &str); 5] = [
        (&[(0, "10"), (4, "12")], "lost in x: 11 was acknowledged at offset 1 in line 4"),
        (&[(0, "10"), (1, "11"), (2, "11")], "duplicated in x: 11 is at offset 1"),
        (&[(0, "10"), (1, "12")], "replaced in x: offset 1 holds 11"),
        (&[(1, "11"), (0, "10")], "reordered in x: offset 0 comes after 1 in the poll of line 8"),
        (
            &[(0, "10"), (1, "11"), (2, "99")],
            "phantom in x: 99 was polled in line 8, and nobody sent it",
        ),
    ];
    for (polled, words) in cases {
        of_log(&sends, polled, 1).stdout(contains(words));
    }
}

#[test]
fn refused_values_must_not_be_read() {
    let text = "\
{:process 0, :type :invoke, :f :send, :key :x, :value 7}
{:process 0, :type :fail, :f :send, :key :x, :value 7}
{:process 1, :type :invoke, :f :poll, :value nil}
{:process 1, :type :ok, :f :poll, :value {:x [[0 7]]}}
";
    decide(text, "kafka", 1).stdout(contains("refused-but-read in x: 7"));
}

#[test]
fn a_page_shows_the_impossible_operation() {
    let folder = Folder::new();
    folder.write("history.edn", STALE);
    folder.run("validate history --model register --html page.html history.edn", 1);
    let (page, html) = (folder.path("page.html"), folder.read("page.html"));
    // Both the read and the write before it link to their rows.
    for part in
        ["<a class=\"bad\" href=\"#o0-1\">", "<tr id=\"o0-1\">", "href=\"#o0-0\"", "write(1)"]
    {
        assert!(html.contains(part), "{part} is not in {html}");
    }
    fs::remove_file(&page).unwrap();
    folder.run("validate history --model kafka --html page.html history.edn", 2);
    assert!(!page.exists());
}

#[test]
fn options_resolve_ambiguous_histories() {
    let validate = |history: &str, options: &str, code: i32| {
        let line = format!("validate history - {options}");
        Folder::new().command(&line).write_stdin(history).assert().code(code);
    };
    let read = "0 :invoke :read nil\n0 :ok :read 0\n";
    validate(read, "--model register", 1);
    validate(read, "--model register --initial 0", 3);
    validate(read, "--model counter --initial 0", 2);
    let pairs = "0 :invoke :read [:x nil]\n0 :ok :read [:x nil]\n";
    validate(pairs, "--model register", 3);
    validate(pairs, "--model register --no-keys", 1);
    validate(read, "--model register --keys", 2);
}

#[test]
fn a_log_from_a_pipe_may_quote_latin1() {
    let folder = Folder::new();
    let mut command = folder.command("validate history - --model register");
    command.write_stdin(*b"caf\xe9\n0 :invoke :read nil\n0 :ok :read 7\n").assert().code(1);
}

#[test]
fn workloads_without_a_model_are_refused_by_name() {
    for name in ["rw-register", "bank", "broadcast"] {
        decide(STALE, name, 2).stderr(contains(format!("workload {name} is not supported")));
    }
}

#[test]
fn transactions_are_checked_at_the_given_isolation_level() {
    let skew = "\
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 1]]}
";
    let printed = decide(skew, "list-append", 1).text();
    assert!(printed.starts_with("VIOLATED serializable: G2-item"), "{printed}");
    decide(skew, "list-append --isolation snapshot-isolation", 0);
    decide(skew, "list-append --initial 1", 2);
    decide(skew, "kafka --isolation serializable", 2);
}
