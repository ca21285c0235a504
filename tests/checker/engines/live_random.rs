//! Random search for lassos: each must be valid, and some must be found where there are many.

use crate::support::command::{command, limited};
use crate::support::example;
use crate::support::random_graph::Random;
use highwater::scenario::ScenarioFile;
use highwater_engine::live::{Hunt, Lasso, hunt};
use highwater_engine::search::Walk;
use predicates::prelude::*;
use predicates::str::contains;
use std::path::Path;

#[test]
fn random_lassos_agree_with_a_plain_search() {
    let (mut broken, mut found) = ([0; 5], [0; 5]);
    for seed in 0..2_000 {
        let model = Random::new(seed);
        let source = Walk::new(model.clone(), 0..=8);
        let hunted = hunt(&model, &source, Hunt { seed, sequences: 32 }, &|_| true, &|_| true);
        for (promise, kept) in hunted.promises.iter().enumerate() {
            let is_broken = model.is_broken(promise);
            broken[promise] += usize::from(is_broken);
            if kept.verdict != "broken" {
                continue;
            }
            assert!(
                is_broken,
                "promise {promise} of {model:?} is kept, and not broken by {kept:?}"
            );
            found[promise] += 1;
            let file = kept.scenario.as_bytes();
            let file = ScenarioFile::parse(&model, Path::new("lasso.json"), file).unwrap();
            let stem = file.cycle_from.unwrap() - 1;
            let (stem, cycle) = file.scenario.operations.split_at(stem);
            let (stem, cycle) = (stem.to_vec(), cycle.to_vec());
            model.follow(promise, &Lasso { thing: 0, start: file.scenario.start, stem, cycle });
        }
    }
    // The search extends each run by fair steps, one condition after the other, so it does not find every violation. It
    // finds the smallest share for the last promise, which single steps break.
    let least = [2, 2, 2, 2, 4].into_iter().zip(broken).map(|(part, broken)| broken / part);
    assert!(found.iter().zip(least).all(|(&found, least)| found > least), "{found:?} {broken:?}");
}

fn run(name: &str, arguments: &[&str], code: i32) -> assert_cmd::assert::Assert {
    limited(example::program(name)).args(arguments).assert().code(code)
}

#[test]
fn random_sequences_find_the_same_liveness_violations() {
    run("dining_philosophers", &["live", "--sequences", "50"], 0)
        .stdout(contains("not broken: ").and(contains("50 sequences")));
    run("dining_philosophers", &["live", "--sequences", "50", "--fair", "none"], 1);
    run("lagging_replicas", &["live", "--sequences", "50"], 1).stdout(contains("∞"));
    run("lagging_replicas", &["live", "--sequences", "50", "--fair", "nobody"], 2)
        .stderr(contains("--fair: unknown condition \"nobody\""));
    run("lagging_replicas", &["live", "--sequences", "50", "--max-states", "9"], 2)
        .stderr(contains("cannot be used with"));
}

/// Each of these rules only provides progress. The same lasso is found on any number of threads.
#[test]
fn random_sequences_show_the_need_for_progress_rules() {
    let isr = |arguments: &[&str], code| {
        let mut command = command();
        let run = command.args(["live", "--variant", "hardened", "--sequences", "2000"]);
        let run = run.args(arguments).assert().code(code);
        String::from_utf8(run.get_output().stdout.clone()).unwrap()
    };
    assert!(!isr(&[], 0).contains("not tested"));
    for (rule, promise) in [
        ("retry-catch-up", "replicas-come-back"),
        ("match-before-replay", "replicas-come-back"),
        ("replace-fenced-leader", "lossy-leader-is-replaced"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let out = folder.path().to_str().unwrap();
        let on_one = isr(&["--without", rule, "--threads", "1", "--out", out], 1);
        assert!(on_one.contains(&format!("BROKEN {promise}")), "{on_one}");
        assert_eq!(on_one, isr(&["--without", rule, "--threads", "3"], 1));
        let file = folder.path().join(format!("{promise}.json"));
        let mut replay = command();
        replay.arg("replay").arg(file).assert().code(0).stdout(contains("they can repeat forever"));
    }
}
