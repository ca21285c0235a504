//! The mistakes and combinations of users give no wrong verdict, on the command line and in their tests.

use assert_cmd::Command;
use highwater::prelude::*;
use highwater_base::test_size::sized;
use highwater_engine::run::caught;
use own_models::mistakes::{Counter, Tasks, Token};
use own_models::register::Register;
use serde_json::{Value, json};
use std::time::Duration;

/// Runs the program in `program/`. Checks its exit code and that it prints these texts, and returns its output.
#[track_caller]
pub(crate) fn expect(arguments: &str, code: i32, texts: &[&str]) -> String {
    expect_with(&[], arguments, code, texts)
}

/// The same, with these environment variables.
#[track_caller]
pub(crate) fn expect_with(
    variables: &[(&str, &str)],
    arguments: &str,
    code: i32,
    texts: &[&str],
) -> String {
    let folder = tempfile::tempdir().unwrap();
    let mut command = Command::new(highwater_tests::example::program("user-program"));
    command.timeout(Duration::from_secs(600)).current_dir(&folder).args(arguments.split(' '));
    let output = command.envs(variables.iter().copied()).output().unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{arguments}: {printed}");
    for text in texts {
        assert!(printed.contains(text), "{arguments}: no {text:?} in {printed}");
    }
    printed
}

#[test]
fn a_sound_model_is_clean_and_reports_its_audit() {
    let printed =
        expect("explore --at 1100", 0, &["state identity: every state\n", "exhausted: clean"]);
    assert!(!printed.contains("overflow") && !printed.contains("never end"), "{printed}");
    expect("explore --at 300 --width 20", 0, &["133182 states visited", " from every depth\n"]);
    expect("live --at 1100", 0, &["kept: ends-without-a-flag", "1102 states"]);
}

#[test]
fn an_incomplete_hash_is_found_at_any_depth() {
    for mistake in ["hash-omits", "hash-omits-early", "hash-and-eq-omit"] {
        let sizes = ["--at 3", "--at 1100", "--at 20000", "--at 300 --width 20"];
        for size in &sizes[..sized(2, 4)] {
            for command in ["explore", "live"] {
                expect(
                    &format!("{command} --mistake {mistake} {size}"),
                    4,
                    &["leaves out something that matters"],
                );
            }
        }
    }
    expect("explore --mistake eq-omits --at 1100", 4, &["equal by `Eq`, but differ by `Hash`"]);
}

#[test]
fn an_audit_has_one_result_on_any_threads_and_workers() {
    let flaw = |options| {
        let printed = expect(
            &format!(
                "explore --json --mistake hash-omits --at {} --width 20 {options}",
                sized(100, 300)
            ),
            4,
            &[],
        );
        serde_json::from_str::<Value>(&printed).unwrap()["flaw"].as_str().unwrap().to_owned()
    };
    let expected = flaw("--threads 1");
    for options in ["--threads 5", "--workers 3", "--disk states --memory 100KiB"] {
        assert_eq!(flaw(options), expected, "{options}");
    }
}

/// Each is a choice between two results, in one state. It passes the audit once in 2^31 runs.
#[test]
fn a_random_step_is_never_exhausted() {
    for mistake in ["random-step", "random-offer", "random-state"] {
        for command in ["explore", "live"] {
            for _ in 0..10 {
                expect(&format!("{command} --mistake {mistake} --at 200"), 4, &["`HashMap`"]);
            }
        }
    }
}

#[test]
fn a_refusal_that_changes_the_state_is_named() {
    for command in ["explore", "live", "explore --width 20"] {
        let arguments = format!("{command} --mistake dirty-refusal --at 300");
        expect(
            &arguments,
            4,
            &["\"mistake\" is refused, but changes the state State { count: 300,"],
        );
    }
}

#[test]
fn an_overflow_and_a_full_list_name_the_users_line() {
    let line = "at tests/checker/own_models/program/mistakes.rs, line";
    expect("explore --mistake overflow", 1, &["attempt to add with overflow", line]);
    expect("live --mistake overflow", 4, &["attempt to add with overflow", line]);
    expect("explore --mistake full-list", 1, &["a List of 1 has no room", line]);
}

/// A search looks for a shorter run near a long one.
#[test]
fn a_panic_after_many_steps_is_a_finding() {
    expect(
        "search --mistake full-list --at 30 --ops 60..60",
        1,
        &["VIOLATED no-panic at operation 31"],
    );
}

#[test]
fn an_unbounded_model_gets_a_hint() {
    expect(
        "explore --mistake unbounded --max-depth 4000 --show-coverage",
        3,
        &["if the states never end", " 1 … 1 "],
    );
    expect("live --mistake unbounded --max-states 4000", 3, &["if the states never end"]);
}

#[test]
fn a_monitor_counts_only_where_its_premise_holds() {
    expect("explore --keep-going", 0, &["NOT TESTED: never-due"]);
    expect("explore --width 99 --at 2", 1, &["VIOLATED never-due at operation 2"]);
}

#[test]
fn symmetry_renames_a_monitor_or_refuses_it() {
    let violated = ["VIOLATED renamed at operation 3", "another node releases: [true]"];
    expect("explore --model token --invariant renamed", 1, &violated);
    expect("explore --model token --invariant renamed --symmetry", 1, &violated);
    expect(
        "explore --model token --symmetry",
        2,
        &["the monitor of not-renamed", "Monitor::renamed"],
    );
}

#[test]
fn a_false_symmetry_is_no_proof() {
    for property in ["wrongly-renamed", "only-0-passes"] {
        expect(&format!("explore --model token --invariant {property}"), 1, &[]);
        expect(
            &format!("explore --model token --invariant {property} --symmetry"),
            4,
            &["not symmetric"],
        );
    }
}

#[test]
fn sixty_four_fairness_conditions_are_allowed() {
    expect("live --model tasks --tasks 17", 0, &["kept: all-finish", "131072 states"]);
    expect("live --model tasks --tasks 64", 0, &["kept: all-finish"]);
    expect("live --model tasks --tasks 65", 4, &["65 fairness conditions, but the maximum is 64"]);
}

#[test]
fn a_number_without_a_range_has_that_of_its_type() {
    expect("explore --model tasks --tasks 256", 2, &["256 is out of range 0 to 255"]);
}

/// The first read does the harm: it returns a value that only a minority has. Enabled before the last operation, the
/// rule only makes the stale read take longer.
#[test]
fn a_rule_that_only_delays_a_violation_is_too_late() {
    let printed = expect("search --model register --without write-back", 1, &["at operation 13"]);
    let returns = printed.lines().position(|line| line.trim() == "returned 1").unwrap();
    let number = |line: &str| line.split_whitespace().next()?.parse::<usize>().ok();
    let harm = printed.lines().take(returns).filter_map(number).last().unwrap();
    assert!(
        harm < 13
            && printed.contains(&format!("BY write-back, if enabled before operation {harm}\n")),
        "{printed}"
    );
}

#[test]
fn searches_try_runs_as_long_as_the_model_needs() {
    let search = "search --model register --without sync-before-ack";
    expect(search, 1, &["PREVENTED BY sync-before-ack"]);
    expect(
        &format!("{search} --ops 5..15 --sequences 9999"),
        0,
        &[" 5 to 15 operations in a sequence\n"],
    );
    expect(
        "search --at 1100 --mistake hash-omits --sequences 9999",
        1,
        &["at operation 1102", "lengths 5 to 1280, "],
    );
    expect("search --sequences 9999", 0, &[" 5 to 40 operations in a sequence\n"]);
    expect(
        "search --mistake own-length --sequences 9999",
        0,
        &[" 7 to 9 operations in a sequence\n"],
    );
}

#[test]
fn long_runs_are_the_same_on_any_threads_and_shards() {
    let coverage = |options| {
        let printed = expect(
            &format!("search --model register --keep-going --sequences 1000 --json {options}"),
            0,
            &[],
        );
        serde_json::from_str::<Value>(&printed).unwrap()
    };
    let whole = coverage("--threads 1");
    assert_eq!(whole["options"]["ops_lengthened"], json!(true));
    assert_eq!(whole["coverage"], coverage("--threads 3")["coverage"]);
    let of_shards = ["--shard 1/3", "--shard 2/3", "--shard 3/3"]
        .map(|one| coverage(one)["operations"].as_u64());
    assert_eq!(of_shards.into_iter().sum::<Option<u64>>(), whole["operations"].as_u64());
}

#[test]
fn ablation_takes_long_runs_and_names_the_lengths() {
    expect("ablate --model register", 0, &["2 of 2 rules caught"]);
    let missed = ["sync-before-ack NOT CAUGHT", "nothing found in 100 sequences, lengths 1 to 9"];
    expect("ablate --model register --ops 1..9 --sequences 100", 1, &missed);
}

#[test]
fn a_search_that_applies_nothing_is_undecided() {
    expect("search --mistake stuck --sequences 100", 3, &["every operation was refused"]);
}

#[test]
fn the_guides_test_finds_shrinks_and_saves() {
    let folder = tempfile::tempdir().unwrap();
    let sound = Register { write_back: true, sync_before_ack: true };
    Lab::from(sound.clone()).check_search(10_000, &folder);
    assert_eq!(folder.path().read_dir().unwrap().count(), 0);
    let broken = Lab::from(Register { sync_before_ack: false, ..sound });
    let failure = caught(|| broken.check_search(100_000, &folder)).unwrap_err();
    assert!(
        failure.contains("VIOLATED no-stale-read") && failure.contains("saved as"),
        "{failure}"
    );
    broken.check_folder(&folder);
}

model! {
    /// Has no initial state.
    struct Unborn;
}

impl StateMachine for Unborn {
    type State = ();
    type Operation = ();

    const PROPERTIES: &'static [Property<Self>] = &[always("false", |_, ()| false)];

    fn initial_states(&self) -> impl IntoIterator<Item = ()> {
        []
    }

    fn next_operations(&self, (): &(), _: &mut Vec<()>) {}

    fn step(&self, (): &mut (), (): &()) -> Result<(), &'static str> {
        Ok(())
    }
}

#[test]
fn tests_of_broken_models_fail() {
    let folder = tempfile::tempdir().unwrap();
    let fails = |test: &dyn Fn(), text| assert!(caught(test).unwrap_err().contains(text), "{text}");
    let counter = |mistake| Counter { mistake, ..Counter::default() };
    let search = |lab: Lab| lab.check_search(1000, &folder);
    fails(&|| search(Lab::from(counter("none"))), "NOT TESTED: never-due");
    fails(&|| search(Lab::from(Tasks { tasks: 3 })), "no property to check");
    fails(&|| search(Lab::from(Token)), "VIOLATED");
    fails(&|| search(Lab::new().model(Unborn)), "no initial state");
    fails(&|| highwater::strategy::check(&Unborn, 1..=20), "no initial state");
    fails(&|| drop(highwater::strategy::scenarios(Unborn, 1..=20)), "no initial state");
    fails(&|| search(Lab::new()), "there is no model");
    for (mistake, text) in [
        ("stuck", "no operation was applied"),
        ("random-step", "not deterministic"),
        ("hash-omits", "VIOLATED no-flag-at-the-end"),
    ] {
        fails(&|| search(Lab::from(counter(mistake))), text);
        fails(&|| highwater::strategy::check(&counter(mistake), 1..=20), text);
    }
}

#[test]
fn a_property_test_obeys_the_seed_of_proptest() {
    const NAME: &str = "user_mistakes::a_property_test_obeys_the_seed_of_proptest";
    let seed = std::env::var("PROPTEST_RNG_SEED").ok();
    let model = Counter { mistake: "hash-omits", ..Counter::default() };
    let report = caught(|| highwater::strategy::check(&model, 1..=20)).unwrap_err();
    let found = format!("\"seed\":{},", seed.as_deref().unwrap_or("0"));
    assert!(report.replace(' ', "").contains(&found), "{report}");
    // proptest reads its variables once in a process.
    if seed.is_none() {
        let mut again = Command::new(std::env::current_exe().unwrap());
        again
            .timeout(Duration::from_secs(600))
            .env("PROPTEST_RNG_SEED", "7")
            .args(["--exact", NAME]);
        again.assert().success().stdout(predicates::str::contains(" 1 passed"));
    }
}
