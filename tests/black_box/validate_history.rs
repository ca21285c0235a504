//! Histories of clients are read in every supported form, and judged.

use crate::support::command::command;
use std::fs;
use tempfile::TempDir;

/// Checks this history in a file. Returns the exit code, the output and the error.
fn decide(name: &str, text: &str, model: &str) -> (i32, String, String) {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join(name);
    fs::write(&file, text).unwrap();
    let mut command = command();
    let output =
        command.args(["validate", "history", "--model", model]).arg(&file).output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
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
        let (code, out, err) = decide("history", text, "register");
        assert_eq!(code, 1, "{out}{err}");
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
        assert_eq!(decide("h", &format!("{before}{}", read("nil")), "register").0, 0);
        assert_eq!(decide("h", &format!("{before}{}{}", read("nil"), read("1")), "register").0, 0);
        assert_eq!(decide("h", &format!("{before}{}{}", read("1"), read("nil")), "register").0, 1);
    }
    // A failed write did not happen.
    let failed = format!("{write}{{:process 0, :type :fail, :f :write, :value 1}}\n{}", read("1"));
    assert_eq!(decide("h", &failed, "register").0, 1);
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
    let (code, out, _) = decide("h", text, "register");
    assert_eq!(code, 1);
    assert!(out.contains("key \"x\": read()") && out.contains("2 objects"), "{out}");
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
        let (code, out, err) = decide("h", &text, "register");
        assert_eq!(code, 2, "{out}{err}");
        assert!(err.contains(words), "{err}");
    }
    assert_eq!(decide("h", call, "set").0, 2);
}

/// A history of one log: sends that were acknowledged at these offsets, and the result of one poll.
fn of_log(sends: &[(i64, &str)], polled: &[(i64, &str)]) -> (i32, String, String) {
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
    decide("h", &text, "kafka")
}

#[test]
fn all_kinds_of_log_errors_are_found() {
    let sends = [(0, "10"), (1, "11"), (4, "12")];
    // The missing offsets may belong to markers.
    assert_eq!(of_log(&sends, &sends).0, 0);
    // The last record may be lost, or not yet polled.
    assert_eq!(of_log(&sends, &sends[..2]).0, 3);
    assert_eq!(of_log(&sends, &[]).0, 3);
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
        let (code, out, err) = of_log(&sends, polled);
        assert!(code == 1 && out.contains(words), "{out}{err}");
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
    let (code, out, err) = decide("h", text, "kafka");
    assert!(code == 1 && out.contains("refused-but-read in x: 7"), "{out}{err}");
}

#[test]
fn a_page_shows_the_impossible_operation() {
    let folder = TempDir::new().unwrap();
    let (file, page) = (folder.path().join("history.edn"), folder.path().join("page.html"));
    fs::write(&file, STALE).unwrap();
    let validate = |model: &str| {
        let mut command = command();
        command.args(["validate", "history", "--model", model, "--html"]).arg(&page).arg(&file);
        command.output().unwrap().status.code()
    };
    assert_eq!(validate("register"), Some(1));
    let html = fs::read_to_string(&page).unwrap();
    // Both the read and the write before it link to their rows.
    for part in
        ["<a class=\"bad\" href=\"#o0-1\">", "<tr id=\"o0-1\">", "href=\"#o0-0\"", "write(1)"]
    {
        assert!(html.contains(part), "{part} is not in {html}");
    }
    fs::remove_file(&page).unwrap();
    assert_eq!(validate("kafka"), Some(2));
    assert!(!page.exists());
}

#[test]
fn options_resolve_ambiguous_histories() {
    let validate = |history: &str, options: &[&str]| {
        let mut command = command();
        command.args(["validate", "history", "-"]).args(options).write_stdin(history);
        command.output().unwrap().status.code()
    };
    let read = "0 :invoke :read nil\n0 :ok :read 0\n";
    assert_eq!(validate(read, &["--model", "register"]), Some(1));
    assert_eq!(validate(read, &["--model", "register", "--initial", "0"]), Some(0));
    assert_eq!(validate(read, &["--model", "counter", "--initial", "0"]), Some(2));
    let pairs = "0 :invoke :read [:x nil]\n0 :ok :read [:x nil]\n";
    assert_eq!(validate(pairs, &["--model", "register"]), Some(0));
    assert_eq!(validate(pairs, &["--model", "register", "--no-keys"]), Some(1));
    assert_eq!(validate(read, &["--model", "register", "--keys"]), Some(2));
}

#[test]
fn a_log_from_a_pipe_may_quote_latin1() {
    let mut command = command();
    command.args(["validate", "history", "-", "--model", "register"]);
    command.write_stdin(*b"caf\xe9\n0 :invoke :read nil\n0 :ok :read 7\n").assert().code(1);
}

#[test]
fn workloads_without_a_model_are_refused_by_name() {
    for name in ["rw-register", "bank", "broadcast"] {
        let (code, _, err) = decide("h", STALE, name);
        assert!(code == 2 && err.contains(&format!("workload {name} is not supported")), "{err}");
    }
}

#[test]
fn transactions_are_checked_at_the_given_isolation_level() {
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("history.edn");
    let skew = "\
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 1]]}
";
    fs::write(&file, skew).unwrap();
    let validate = |arguments: &[&str]| {
        let mut command = command();
        command.args(["validate", "history"]).arg(&file).args(arguments).assert()
    };
    let printed = validate(&["--model", "list-append"]).code(1);
    let printed = String::from_utf8_lossy(&printed.get_output().stdout).into_owned();
    assert!(printed.starts_with("VIOLATED serializable: G2-item"), "{printed}");
    validate(&["--model", "list-append", "--isolation", "snapshot-isolation"]).code(0);
    validate(&["--model", "list-append", "--initial", "1"]).code(2);
    validate(&["--model", "kafka", "--isolation", "serializable"]).code(2);
}
