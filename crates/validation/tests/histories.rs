//! Histories in all supported formats, with their expected verdicts.

use flate2::write::GzEncoder;
use highwater_validation::history::{
    Answer, HistoryError, Keys, Model, Question, account_objects, ask, value,
};
use std::io::Write;

/// Checks a history with this content.
fn answer(content: &[u8], question: &Question) -> Result<Answer, HistoryError> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("history");
    std::fs::write(&file, content).unwrap();
    ask(&file, question, &|| true)
}

fn register(content: impl AsRef<[u8]>) -> Answer {
    answer(content.as_ref(), &Question::new(Model::Register)).unwrap()
}

fn verdict(content: impl AsRef<[u8]>) -> &'static str {
    register(content).report.verdict()
}

fn refused(content: impl AsRef<[u8]>) -> String {
    let error = answer(content.as_ref(), &Question::new(Model::Register)).unwrap_err();
    format!("{}: {}", error.line, error.reason)
}

/// A call and its return.
fn operation(process: u32, f: &str, input: &str, output: &str) -> String {
    format!(
        "{{:type :invoke, :f :{f}, :value {input}, :process {process}}}\n\
         {{:type :ok, :f :{f}, :value {output}, :process {process}}}\n"
    )
}

#[test]
fn the_read_is_named_and_not_the_write_that_it_missed() {
    let history = operation(0, "append", "1", "nil") + &operation(1, "read", "nil", "[]");
    let answer = answer(history.as_bytes(), &Question::new(Model::Append)).unwrap();
    let expected = "VIOLATED read() of process 1, which returned [] (lines 3 to 4), fits";
    assert!(answer.to_text().starts_with(expected), "{}", answer.to_text());
}

const TWO_KEYS: &str = "\
{:type :invoke, :f :write, :value [0 1], :process 0, :time 10, :index 0}
{:type :ok, :f :write, :value [0 1], :process 0, :time 20, :index 1}
{:type :invoke, :f :write, :value [1 5], :process 1, :time 30, :index 2}
{:type :ok, :f :write, :value [1 5], :process 1, :time 40, :index 3}
{:type :invoke, :f :read, :value [0 nil], :process 0, :time 50, :index 4}
{:type :ok, :f :read, :value [0 1], :process 0, :time 60, :index 5}
";

#[test]
fn jepsens_pairs_are_independent_keys() {
    assert_eq!(verdict(operation(0, "read", "[1 nil]", "[1 nil]")), "clean");
    let two = register(TWO_KEYS);
    assert_eq!((two.report.verdict(), two.report.keys.len(), two.has_pairs), ("clean", 2, true));
    assert!(two.to_text().contains("read as [key value]"), "{}", two.to_text());
    let stale = register(TWO_KEYS.replace("[0 1], :process 0, :time 60", "[0 5], :process 0"));
    assert_eq!(stale.report.verdict(), "violated");
}

#[test]
fn options_decide_whether_values_are_pairs() {
    let decide = |history: &str, keys| {
        let question = Question { keys, ..Question::new(Model::Register) };
        answer(history.as_bytes(), &question).map(|answer| answer.report.verdict())
    };
    assert_eq!(decide(TWO_KEYS, Keys::None), Ok("violated"));
    assert_eq!(decide(TWO_KEYS, Keys::Pairs), Ok("clean"));
    // A register's values can be pairs. Then reads are called without a key.
    let pairs = operation(0, "write", "[0 1]", "[0 1]") + &operation(0, "read", "nil", "[0 1]");
    assert_eq!(decide(&pairs, Keys::Seen), Ok("clean"));
    let error = decide(&pairs, Keys::Pairs).unwrap_err();
    assert_eq!(
        (error.line, error.reason.contains("null is not a [key value] pair")),
        (3, true),
        "{error}"
    );
    let mixed = TWO_KEYS.to_owned() + &operation(0, "write", "7", "7");
    let error = decide(&mixed, Keys::Seen).unwrap_err();
    assert_eq!((error.line, error.reason.contains("--no-keys")), (7, true), "{error}");
}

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
fn an_option_sets_the_initial_value_of_a_register() {
    let reads = |found: &str| operation(0, "read", "nil", found);
    let decide = |history: &str, initial: &str| {
        let question =
            Question { initial: value(initial).unwrap(), ..Question::new(Model::CasRegister) };
        answer(history.as_bytes(), &question).unwrap()
    };
    for initial in ["0", "0.0", "0N"] {
        assert_eq!(decide(&reads("0"), initial).report.verdict(), "clean");
        let swap = operation(0, "cas", "[0 1]", "[0 1]") + &reads("1");
        assert_eq!(decide(&swap, initial).report.verdict(), "clean");
    }
    // A verdict that depends on the initial value says so.
    for history in [reads("0"), operation(0, "cas", "[0 1]", "[0 1]")] {
        let unsaid = decide(&history, "nil");
        assert_eq!(unsaid.report.verdict(), "violated");
        assert!(unsaid.to_text().contains("give --initial '0'"), "{}", unsaid.to_text());
    }
    let nothing = decide(&reads("nil"), "0");
    assert!(nothing.to_text().contains("leave out --initial"), "{}", nothing.to_text());
    // No initial value explains both reads.
    let both = decide(&(reads("0") + &reads("nil") + &reads("0")), "0").to_text();
    assert!(both.starts_with("VIOLATED") && !both.contains("--initial"), "{both}");
}

#[test]
fn edn_values_are_read_everywhere() {
    let equal = [
        ("12N", "12"),
        ("1.0M", "1"),
        ("1.50M", "1.5"),
        ("1e3", "1000"),
        ("123456789012345678901234567890N", "123456789012345678901234567890"),
        ("2/4", "1/2"),
        ("##NaN", "##NaN"),
        ("#{1 2 #{}}", "#{#{} 2 1}"),
        ("#inst \"2020-01-01\"", "#inst\"2020-01-01\""),
        ("{:a 1, :b [\\a \\newline]}", "{:b (\"a\" \"\\n\") :a 1}"),
        ("#object[a.B 0x1f \"x\"]", "#object [a.B 0x1f, \"x\"]"),
        ("\"\\u0041\\\"\"", "\"A\\\"\""),
        ("#_ gone ^{:meta 1} [1]", "; a comment\n [1]"),
    ];
    for (written, read) in equal {
        let history =
            |read| operation(0, "write", written, "nil") + &operation(0, "read", "nil", read);
        assert_eq!(verdict(history(read)), "clean", "{written} {read}");
        assert_eq!(verdict(history(":another")), "violated");
    }
    // Numbers that are almost equal.
    for (written, read) in [
        ("123456789012345678901234567890N", "123456789012345678901234567891N"),
        ("0.1M", "0.1000000000000000000000001M"),
        ("9007199254740993", "9007199254740992.0"),
    ] {
        let history = operation(0, "write", written, written) + &operation(0, "read", "nil", read);
        assert_eq!(verdict(history), "violated", "{written} {read}");
    }
}

const LINES: &str = r#"{"process":0,"type":"invoke","f":"write","value":1}
{"process":0,"type":"ok","f":"write","value":1}
{"process":0,"type":"invoke","f":"read"}
{"process":0,"type":"ok","f":"read","value":1}
"#;

#[test]
fn json_is_read_in_every_layout() {
    let array = format!("[{}]", LINES.trim().replace('\n', ",\n"));
    let mut gzip = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(LINES.as_bytes()).unwrap();
    let forms = [
        array.clone().into_bytes(),
        gzip.finish().unwrap(),
        format!("\u{feff}{LINES}").into_bytes(),
        LINES.replace('{', "{ ").into_bytes(),
        LINES.replace('\n', "\r\n\r\n").into_bytes(),
        LINES.replace(",\"", ",\n  \"").into_bytes(),
    ];
    for form in forms {
        let report = register(&form).report;
        assert_eq!((report.verdict(), report.keys[0].operations), ("clean", 2));
    }
    assert!(refused(array.replace("\"ok\",", "\"ok\"")).starts_with("2: unexpected JSON"));
    assert!(refused(LINES.replace('\n', "\n\n").replace("\"ok\",", "\"ok\"")).starts_with("3: "));
}

#[test]
fn json_values_are_compared_by_meaning() {
    let history = |written: &str, read: &str| {
        format!(
            r#"{{"process":0,"type":"invoke","f":"write","value":{written}}}
{{"process":0,"type":"ok","f":"write"}}
{{"process":1,"type":"invoke","f":"read"}}
{{"process":1,"type":"ok","f":"read","value":{read}}}"#
        )
    };
    for (written, read) in [
        (r#"{"a":1,"b":2}"#, r#"{"b":2,"a":1}"#),
        (r#"[{"a":{"x":0,"y":0}}]"#, r#"[{"a":{"y":0,"x":0.0}}]"#),
        ("1", "1.0"),
        ("1.50", "15e-1"),
        ("-0.0", "0"),
        (r#""\u0041""#, r#""A""#),
    ] {
        assert_eq!(verdict(history(written, read)), "clean", "{written} {read}");
    }
    assert_eq!(verdict(history("[1,2]", "[2,1]")), "violated");
    let large = refused(history("123456789012345678901234567890", "1"));
    assert!(large.starts_with("1: ") && large.contains("write it as a string"), "{large}");
}

#[test]
fn a_write_needs_a_value() {
    let misspelt = LINES.replace("value", "val");
    assert_eq!(refused(&misspelt), "1: write is called without a `value` (null is allowed)");
    assert!(refused("0 :invoke :write\n0 :ok :write\n").starts_with("1: write is called without"));
    // The return of a write need not repeat its value, and null can be written.
    assert_eq!(
        verdict(LINES.replace("\"ok\",\"f\":\"write\",\"value\":1", "\"ok\",\"f\":\"write\"")),
        "clean"
    );
    assert_eq!(verdict(LINES.replace("\"value\":1", "\"value\":null")), "clean");
}

#[test]
fn damaged_edn_is_refused_with_its_line() {
    let call = "{:process 0, :type :invoke, :f :write, :value 1}\n";
    for (text, words) in [
        ("{:process 0", "} is missing at the end"),
        ("{:process}", "\"process\" has no value in a map"),
        ("{:process 0 :type ]}", "] closes nothing"),
        ("{:process \"0}", "a string has no closing quote"),
        ("{:process #}", "a tag is missing after #"),
        ("{:process 0 :value #_}", "closes nothing"),
        ("5", "5 is not an operation: expected a map"),
    ] {
        let why = refused(format!("{call}{text}"));
        assert!(why.starts_with("2: ") && why.contains(words), "{text}: {why}");
    }
    let deep = refused(format!("{{:value {}", "[".repeat(100_000)));
    assert!(deep.contains("collections are nested more than 128 deep"), "{deep}");
    assert!(refused("").contains("no operations found"));
    let titled = refused(format!("clients:\n{LINES}"));
    assert_eq!(titled, "2: operations begin here, after other text; remove the lines before it");
}

fn decide(model: Model, history: &str) -> String {
    answer(history.as_bytes(), &Question::new(model)).unwrap().to_text()
}

#[test]
fn acknowledged_elements_stay_in_a_set() {
    let add = |element: &str| operation(0, "add", element, element);
    let read = |found: &str| operation(1, "read", "nil", found);
    let adds = add("1") + &add("2") + &add("3");
    assert_eq!(
        decide(Model::Set, &(adds.clone() + &read("#{3 1 2}"))),
        "clean: 4 operations on 1 object\n"
    );
    assert_eq!(decide(Model::Set, &(read("nil") + &adds + &read("[1 2 3]"))).lines().count(), 1);
    for (reads, words) in [
        (read("#{1}"), "also 2, 3, known before it: no later read has them"),
        (read("#{1 3}") + &read("#{1 2 3}"), "also 2, known before it: a later read has them"),
        (read("#{1 2 3 4}"), "the same without 4: never added"),
        (read("#{1 2 3 4}") + &add("4"), "the same without 4: added later"),
        (add("4").replace(":ok", ":fail") + &read("#{1 2 3 4}"), "the same without 4: refused"),
    ] {
        let text = decide(Model::Set, &(adds.clone() + &reads));
        assert!(text.starts_with("VIOLATED read()") && text.contains(words), "{text}");
    }
}

#[test]
fn long_lists_are_shortened_in_the_middle() {
    let all: Vec<_> = (0..9_999).map(|it| it.to_string()).collect();
    let text = decide(Model::Set, &operation(0, "read", "nil", &format!("[{}]", all.join(" "))));
    assert!(
        text.len() < 1_000 && text.contains("returned [0,1,2") && text.contains(",9998]"),
        "{text}"
    );
    assert!(text.contains("without 0, 1, 2, 3, 4 and others (9999 in all): never added"), "{text}");
}

#[test]
fn a_counter_read_lies_between_certain_and_possible_sums() {
    let read = |found: &str| operation(1, "read", "nil", found);
    for step in ["1", "-3"] {
        let sum = |times: i64| (step.parse::<i64>().unwrap() * times).to_string();
        let unknown = format!("{{:type :invoke, :f :add, :value {step}, :process 7}}\n");
        let adds = operation(0, "add", step, step).repeat(2) + &unknown;
        assert!(
            decide(Model::Counter, &(adds.clone() + &read(&sum(2)) + &read(&sum(3))))
                .starts_with("clean")
        );
        let back = decide(Model::Counter, &(adds.clone() + &read(&sum(3)) + &read(&sum(2))));
        assert!(back.contains(&format!("the state after them: {}\n", sum(3))), "{back}");
        let low = decide(Model::Counter, &(adds + &read(&sum(1))));
        assert!(
            low.contains(&format!("the state after them: {} or {}\n", sum(2), sum(3))),
            "{low}"
        );
    }
    let mixed = operation(0, "add", "2", "2") + &operation(0, "add", "3", "3");
    assert!(decide(Model::Counter, &(mixed.clone() + &read("5"))).starts_with("clean"));
    assert!(decide(Model::Counter, &(mixed + &read("4"))).starts_with("VIOLATED"));
}

#[test]
fn many_writes_at_once_are_decided() {
    let calls =
        (0..300).map(|it| format!("{{:process {it}, :type :invoke, :f :write, :value {it}}}\n"));
    let returns =
        (0..300).map(|it| format!("{{:process {it}, :type :ok, :f :write, :value {it}}}\n"));
    let writes: String = calls.chain(returns).collect();
    let read = |found: &str| operation(0, "read", "nil", found);
    assert_eq!(verdict(writes.clone() + &read("3") + &read("3")), "clean");
    assert_eq!(verdict(writes + &read("3") + &read("4")), "violated");
}

#[test]
fn a_queue_of_many_elements_needs_no_copies() {
    let elements = || 0..5_000;
    let enqueue = elements().map(|it| operation(it % 5, "enqueue", &it.to_string(), "nil"));
    let dequeue = elements().map(|it| operation(it % 5, "dequeue", "nil", &it.to_string()));
    let all: String = enqueue.chain(dequeue).collect();
    assert_eq!(decide(Model::Queue, &all), "clean: 10000 operations on 1 object\n");
    assert!(
        decide(Model::Queue, &all.replace(":dequeue, :value 77,", ":dequeue, :value 78,"))
            .starts_with("VIOLATED")
    );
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

#[test]
fn only_the_tag_makes_a_tuple() {
    for value in ["{:tuple [1 2]}", "[#jepsen.independent/tuple [1 2]]"] {
        let history = operation(0, "write", value, value) + &operation(0, "read", "nil", "nil");
        assert_eq!(verdict(history), "violated", "{value}");
    }
    let log = "0 :invoke :write #a/tuple [1 2]\n0 :ok :write\n0 :invoke :write #a/tuple [3 4]\n";
    assert_eq!(register(log).report.keys.len(), 2);
}

#[test]
fn returns_of_the_wrong_shape_or_key_are_refused() {
    for tag in ["", "#jepsen.independent/tuple "] {
        let why = refused(operation(0, "read", &format!("{tag}[1 nil]"), &format!("{tag}[2 5]")));
        assert!(
            why.starts_with("2: read returns for key 2, but line 1 calls it for key 1"),
            "{why}"
        );
    }
    let keyed = operation(0, "write", "1, :key 1", "1") + &operation(0, "read", "nil", "nil");
    assert!(refused(keyed).starts_with("3: read has no key"));
    assert!(refused("0 :invoke :read\n0 :ok :read\n").starts_with("2: read returns without"));
    let list = answer(operation(0, "read", "nil", "7").as_bytes(), &Question::new(Model::Append));
    assert_eq!(list.unwrap_err().reason, "read returns 7: expected a list");
    assert!(refused(operation(0, "read", "nil", "1, :value nil")).contains("\"value\" twice"));
    let keys = format!("{}:a 1}}{}", "{".repeat(40), " 1}".repeat(39));
    assert!(refused(operation(0, "write", &keys, "nil")).contains("nested as keys"));
}

#[test]
fn a_keyword_is_not_taken_for_a_string() {
    let history = |read| operation(0, "write", "[:a]", "nil") + &operation(0, "read", "nil", read);
    assert_eq!(verdict(history("[:a]")), "clean");
    assert!(refused(history("[\"a\"]")).starts_with("4: values have both the keyword :a"));
    assert!(
        refused("0 :invoke :write \"a\"\n0 :ok :write :a\n").starts_with("2: values have both")
    );
    assert_eq!(verdict(history("[:a]").replace("[:a]", "\"write\"")), "clean");
}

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
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, history).unwrap();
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
fn the_read_of_a_failed_write_names_it() {
    let text = register("0 :invoke :write 6\n0 :fail :write 6\n1 :invoke :read\n1 :ok :read 6\n")
        .to_text();
    assert!(text.contains("6, if the write in line 1") && !text.contains("--initial"), "{text}");
}

#[test]
fn names_are_printed_escaped() {
    let history = operation(0, "read", "nil", "1").replace(":process 0", r#":process "a\n\u001b""#);
    assert!(register(&history).to_text().contains(r"process a\n\u{1b},"));
    assert!(refused(history.replace(":ok", ":invoke")).contains(r"process a\n\u{1b} "));
}
