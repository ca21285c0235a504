//! An operation counts either as refused or as applied. The model's answer decides.

use crate::support::command::{Printed, highwater};
use highwater::isr::{IsrError, Outcome};
use highwater::model::{self, Model};
use highwater::run::Scenario;
use highwater_engine::search::Source;
use highwater_isr::Generator;
use highwater_ticks::kernel::Untraced;
use serde_json::{Value, json};

#[test]
fn unused_classes_are_reported() {
    let explore = |operations: &str, more: &[&str]| {
        let fixed = ["explore", "--variant", "hardened", "--json", "--operations", operations];
        highwater(&[&fixed[..], more].concat(), 3).json()["never_applied"].clone()
    };
    // With depth 0 nothing is applied, so all offered operations are named, in the order of their classes.
    let nothing = ["--max-depth", "0"];
    assert_eq!(
        explore("crash_losing=1,crash=1,tick", &nothing),
        json!(["tick", "crash", "crash_losing"])
    );
    assert_eq!(explore("crash_losing=1", &nothing), json!(["crash_losing"]));
    // The first step can be `crash_losing`, but not `restart`.
    assert_eq!(explore("crash_losing=1,restart", &["--max-depth", "1"]), json!(["restart"]));
}

#[test]
fn outcomes_follow_from_the_partition() {
    let (mut refused, mut halted, mut applied) = (0, 0, 0);
    for index in 0..20_000 {
        let scenario = Source::draw(&Generator::default(), 21, index, Vec::new());
        let Scenario { model, operations, .. } = scenario;
        let mut state = model.start(0).expect("a partition starts somewhere");
        let mut partition = state.clone();
        for operation in operations {
            let answer = partition.apply(operation, &mut Untraced);
            let outcome = model.apply(&mut state, &operation);
            if let Some(limit) = partition.limit() {
                assert_eq!(outcome, model::Outcome::Halted(limit));
                halted += 1;
                break;
            }
            if let Outcome::Refused(error) = answer {
                let limits = [IsrError::DidNotBecomeIdle, IsrError::OverMessageBudget];
                assert!(!limits.contains(&error), "{error:?}");
                assert_eq!(outcome, model::Outcome::Refused(answer.in_short()));
                refused += 1;
            } else {
                assert_eq!(outcome, model::Outcome::Applied(answer));
                applied += 1;
            }
        }
    }
    assert!(refused > 1_000 && halted > 5 && applied > 1_000, "{refused} {halted} {applied}");
}

/// An exploration does not try these operations.
#[test]
fn operations_that_are_refused_at_once_change_nothing() {
    let mut refused = 0;
    for index in 0..500 {
        let Scenario { model, operations, .. } = Generator::default().draw(5, index, Vec::new());
        let mut state = model.start(0).unwrap();
        for operation in &operations {
            let before = model.refuses_at_once(&state, operation).then(|| format!("{state:?}"));
            let outcome = model.apply(&mut state, operation);
            if outcome.is_halted() {
                break;
            }
            if let Some(before) = before {
                assert!(outcome.is_refused(), "{operation:?}");
                assert_eq!(format!("{state:?}"), before);
                refused += 1;
            }
        }
    }
    assert!(refused > 500, "{refused}");
}

#[test]
fn search_and_exploration_count_the_same_refusals() {
    // If the protocol refuses a write at admission, that is an answer, so the operation counts as applied.
    let search =
        highwater(&["search", "--keep-going", "--sequences", "2000", "--json", "--seed", "3"], 1)
            .json();
    for (name, counts) in search["coverage"]["operations"].as_object().unwrap() {
        let number = |field: &str| counts[field].as_u64().unwrap();
        assert_eq!(number("generated"), number("applied") + number("refused"), "{name}");
        let sum = |field: &str| {
            counts[field]
                .as_object()
                .unwrap()
                .values()
                .map(|one| one.as_u64().unwrap())
                .sum::<u64>()
        };
        assert_eq!(sum("refusals"), number("refused"), "{name}");
        assert_eq!(sum("answers"), number("generated"), "{name}");
        let answers = counts["answers"].as_object().unwrap().iter();
        let refusals = answers.filter_map(|(answer, count)| {
            answer.strip_prefix("refused: ").map(|why| (why.to_owned(), count.clone()))
        });
        assert_eq!(counts["refusals"], Value::Object(refusals.collect()), "{name}");
    }
    let write = &search["coverage"]["operations"]["write"];
    let at_admission =
        &write["answers"]["write refused at admission: ISR below min.insync.replicas"];
    assert!(at_admission.as_u64().unwrap() > 0);
    assert_eq!(write["refusals"].get("ISR below min.insync.replicas"), None);
}
