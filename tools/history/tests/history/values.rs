//! EDN and JSON: layouts, equal values, and errors.

use crate::checked::{operation, refused, register, verdict};
use flate2::write::GzEncoder;
use std::io::Write;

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
        ("{:a 1, :b [\\a \\newline]}", "{:b (\\u0061 \\u000A) :a 1}"),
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
    for number in ["123456789012345678901234567890", "-9223372036854775809"] {
        let large = refused(history(number, "1"));
        assert!(large.starts_with("1: ") && large.contains("write it as a string"), "{large}");
    }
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
        ("{:process}", ":process has no value in a map"),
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

#[test]
fn a_keyword_is_not_taken_for_a_string() {
    let history = |read| operation(0, "write", "[:a]", "nil") + &operation(0, "read", "nil", read);
    assert_eq!(verdict(history("[:a]")), "clean");
    assert_eq!(verdict(history("[\"a\"]")), "violated");
    assert_eq!(
        verdict("0 :invoke :write :a\n0 :ok :write\n0 :invoke :read\n0 :ok :read \"a\""),
        "violated"
    );
    assert_eq!(verdict(history("[:a]").replace("[:a]", "\"write\"")), "clean");
}

#[test]
fn names_are_printed_escaped() {
    let history = operation(0, "read", "nil", "1").replace(":process 0", r#":process "a\n\u001b""#);
    assert!(register(&history).to_text().contains(r"process a\n\u{1b},"));
    assert!(refused(history.replace(":ok", ":invoke")).contains(r"process a\n\u{1b} "));
}
