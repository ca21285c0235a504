//! Log shipping under every engine: identity of states, clean explorations, and the purpose of each rule.

use crate::support::command::{highwater, run};
use crate::support::files::project;
use crate::support::identity::identity;
use highwater::model::{Model, Outcome};
use highwater::wal::WalModel;
use highwater_base::test_size::sized;
use highwater_others::wal::{Offers, WalGroup, WalVariant};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use std::collections::HashMap;

/// The answer of each offered operation, and the state after it.
fn future(model: &WalModel, state: &WalGroup) -> Vec<(String, Vec<u64>, WalGroup)> {
    let offered = model.operations(state).into_iter();
    let done = offered.map(|operation| {
        let mut next = state.clone();
        let outcome = model.apply(&mut next, &operation);
        (format!("{operation:?} {outcome:?}"), identity(model, &next), next)
    });
    done.collect()
}

/// States with equal identities must have equal futures. Each state is compared with the first one of the same
/// identity, which had another path, time and message numbers.
#[test]
fn equal_identities_have_equal_futures() {
    for variant in WalVariant::ALL {
        let offers = Offers { left_out: 0, ..Offers::OF_NODES };
        let model = WalModel { offers, ..WalModel::of(variant).for_exploration() };
        let start = model.start(0).unwrap();
        let mut known = HashMap::from([(identity(&model, &start), start.clone())]);
        let (mut level, mut at_other_times) = (vec![start], 0);
        for _ in 0..4 {
            let mut next_level = Vec::new();
            for (_, identity, state) in level.iter().flat_map(|state| future(&model, state)) {
                let Some(first) = known.get(&identity) else {
                    known.insert(identity, state.clone());
                    next_level.push(state);
                    continue;
                };
                if first.now() == state.now() {
                    continue;
                }
                at_other_times += 1;
                let same = |state| {
                    future(&model, state).into_iter().map(|(told, identity, _)| (told, identity))
                };
                assert!(same(first).eq(same(&state)), "{first:?}\n{state:?}");
            }
            level = next_level;
        }
        assert!(at_other_times > 100, "{at_other_times} of {}", known.len());
    }
}

#[test]
fn nothing_within_bounds_violates_hardened() {
    let explore = ["explore", "--model", "wal", "--variant", "hardened"];
    highwater(&explore, 0).stdout(contains("exhausted: clean"));
    let bounds = sized(
        "write=1,promote=2,drop_message=1,heal=1,crash=1,restart=1,tick",
        "write=2,promote=2,drop_message=1,heal=1,crash=1,restart=1,tick",
    );
    let of_network = [&explore[..], &["--operations", bounds]].concat();
    highwater(&of_network, 0).stdout(contains("exhausted: clean"));
}

#[test]
fn only_hardened_is_clean_in_every_profile() {
    for profile in ["nodes", "promotions", "power-loss", "network"] {
        let sequences = sized(4000, 20_000);
        let search = format!("search --model wal --sequences {sequences} --profile {profile}");
        run(&format!("{search} --variant hardened"), 0).stdout(contains("clean"));
        run(&search, 1).stdout(contains("VIOLATED"));
    }
}

#[test]
fn every_rule_is_needed() {
    highwater(&["ablate", "--model", "wal", "--sequences", sized("6000", "1000000")], 0)
        .stdout(contains("12 of 12 rules caught"));
}

/// An entry that was accepted and then abandoned comes back, and one accepted after it is lost.
#[test]
fn a_returning_primary_meets_another_history() {
    let file = "wal-published-accepted-on-primary.json";
    let file = format!("{}/corpus/regressions/{file}", project(".").display());
    highwater(&["replay", &file], 0).stdout(
        contains("node-3 is promoted")
            .and(contains("is sent a full copy"))
            .and(contains("VIOLATED accepted-on-primary")),
    );
    highwater(&["replay", "--mermaid", &file], 0).stdout(contains("node-2"));
}

#[test]
fn impossible_parameters_are_refused_with_a_reason() {
    for (arguments, words) in [
        (&["--synchronous-standbys", "3"][..], "3 exceeds the number of standbys, 2"),
        (&["--nodes", "9"], "1 to 8"),
        (&["--ack-timeout", "0"], "1 to 1000"),
        (&["--without", "match-timeline"], "no rule \"match-timeline\""),
    ] {
        highwater(&[&["search", "--model", "wal"], arguments].concat(), 2).stderr(contains(words));
    }
    let model = WalModel::default();
    for (operation, words) in [
        (r#"{"op":"promote","node":"node-4"}"#, "there is no node 4: nodes are numbered 1 to 3"),
        (r#"{"op":"promote","node":"node-01"}"#, "not one of node-1 to node-8"),
        (r#"{"op":"cut_link","node":"node-1","peer":"node-1"}"#, "no link to itself"),
        (r#"{"op":"write","key":"k0","ack":"ALL_ISR"}"#, "unknown variant `ALL_ISR`"),
    ] {
        let json = serde_json::from_str(operation).unwrap();
        let refused = model.clone().read_operation(&json).unwrap_err();
        assert!(refused.reason.contains(words), "{refused:?}");
    }
}

#[test]
fn an_operation_that_is_refused_changes_nothing() {
    let model = WalModel::default();
    let start = model.start(0).unwrap();
    let operations: Vec<_> = model.operations(&start).into_iter().collect();
    let mut refused = 0;
    for (_, before, state) in future(&model, &start) {
        for operation in &operations {
            let mut next = state.clone();
            if let Outcome::Refused(_) = model.apply(&mut next, operation) {
                refused += 1;
                assert_eq!(identity(&model, &next), before, "{operation:?}");
            }
        }
    }
    assert!(refused > 10, "{refused}");
}
