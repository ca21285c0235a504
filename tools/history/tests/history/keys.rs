//! Independent keys, in pairs and in tags.

use crate::checked::{answer, operation, refused, register, verdict};
use highwater_history::{Keys, Model, Question};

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
    assert_eq!(verdict(operation(0, "read", "[1 nil]", "[1 nil]")), "undecided");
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
