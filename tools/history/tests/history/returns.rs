//! The value of a write comes from its return, if its call has none.

use crate::checked::{answer, operation, verdict};
use highwater_history::{Model, Question};

/// The model, its write and its read, and the result of that read after a write of `_`.
const MODELS: [(Model, &str, &str, &str); 7] = [
    (Model::Register, "write", "read", "_"),
    (Model::Kv, "put", "get", "_"),
    (Model::Kv, "append", "get", "_"),
    (Model::Append, "append", "read", "[_]"),
    (Model::Queue, "enqueue", "dequeue", "_"),
    (Model::Set, "add", "read", "[_]"),
    (Model::Counter, "add", "read", "_"),
];

fn verdict_of(model: Model, history: &str) -> &'static str {
    answer(history.as_bytes(), &Question::new(model)).unwrap().report.verdict()
}

#[test]
fn the_return_of_a_write_fills_in_its_call() {
    for (model, write, read, result) in MODELS {
        for called in ["nil", "5"] {
            for (found, expected) in [("5", "clean"), ("4", "violated")] {
                let history = operation(0, write, called, "5")
                    + &operation(1, read, "nil", &result.replace('_', found));
                assert_eq!(verdict_of(model, &history), expected, "{model:?}\n{history}");
            }
        }
    }
    let lost = operation(0, "write", "nil", "5") + &operation(1, "read", "nil", "nil");
    assert_eq!(verdict(lost), "violated");
    for (called, returned) in [("nil", "true"), ("nil", ":ok")] {
        let history =
            operation(0, "write", called, returned) + &operation(1, "read", "nil", returned);
        assert_eq!(verdict(history), "clean");
    }
}

#[test]
fn a_return_that_contradicts_its_call_is_refused() {
    let all = MODELS.map(|(model, write, ..)| (model, write, "4", "5"));
    let others = [
        (Model::Register, "write", "false", "true"),
        (Model::CasRegister, "cas", "[1 3]", "[1 2]"),
    ];
    for (model, write, called, returned) in all.into_iter().chain(others) {
        let history = operation(0, write, called, returned);
        let error = answer(history.as_bytes(), &Question::new(model)).unwrap_err();
        assert!(error.line == 2 && error.reason.contains("but was called with"), "{error}");
    }
}

#[test]
fn a_mere_acknowledgement_keeps_the_value_of_the_call() {
    let json = |kind: &str, f: &str, value: &str| {
        format!("{{\"process\":0,\"type\":\"{kind}\",\"f\":\"{f}\"{value}}}\n")
    };
    for (model, write, read, result) in MODELS {
        for (found, expected) in [("4", "clean"), ("5", "violated")] {
            let found = result.replace('_', found);
            for returned in ["", "nil", "true", ":ok", "\"OK\""] {
                let edn = operation(0, write, "4", returned).replace(":value ,", "")
                    + &operation(1, read, "nil", &found);
                assert_eq!(verdict_of(model, &edn), expected, "{model:?}\n{edn}");
            }
            for returned in ["", ",\"value\":null", ",\"value\":true"] {
                let history = json("invoke", write, ",\"value\":4")
                    + &json("ok", write, returned)
                    + &json("invoke", read, "")
                    + &json("ok", read, &format!(",\"value\":{found}"));
                assert_eq!(verdict_of(model, &history), expected, "{model:?}\n{history}");
            }
        }
    }
}

#[test]
fn a_cas_takes_a_pair_from_its_return() {
    for (called, returned) in [("nil", "[1 2]"), ("[1 2]", "nil"), ("[1 2]", "2")] {
        for (found, expected) in [("2", "clean"), ("3", "violated")] {
            let history = operation(0, "write", "1", "1")
                + &operation(0, "cas", called, returned)
                + &operation(1, "read", "nil", found);
            assert_eq!(verdict_of(Model::CasRegister, &history), expected, "{history}");
        }
    }
}

#[test]
fn the_return_fills_in_the_call_for_each_key() {
    for tag in ["", "#jepsen.independent/tuple "] {
        let pair = |value| format!("{tag}[:x {value}]");
        for (called, returned) in [("nil", "5"), ("5", "nil")] {
            let write = operation(0, "write", &pair(called), &pair(returned));
            let read = |found| operation(1, "read", &pair("nil"), &pair(found));
            assert_eq!(verdict(write.clone() + &read("5")), "clean");
            assert_eq!(verdict(write + &read("nil")), "violated");
        }
    }
}

#[test]
fn a_write_of_unknown_outcome_keeps_its_call() {
    let write = operation(0, "write", "4", "5").replace(":ok", ":info");
    assert_eq!(verdict(write.clone() + &operation(1, "read", "nil", "4")), "clean");
    assert_eq!(verdict(write + &operation(1, "read", "nil", "5")), "violated");
}
