//! The seeds of the fuzz targets run through the same functions as in the targets, so that they stay valid. Bytes and
//! scenarios convert both ways without loss.

use crate::support::files::{files, isr_regressions, project};
use crate::support::isr::{parse, read, without_each_rule};
use highwater::invariants::InvariantId;
use highwater::isr::{Hw, IsrModel, Operation, Rules, Settings, Variant};
use highwater::model::{Kind, Operation as _};
use highwater::run::{Scenario, run};
use highwater::scenario::{Expectation, ScenarioFile};
use highwater_engine::search::Dice;
use highwater_fuzzing::{Coverage, Feature, Fuzzed, features_of, minimize, scenario_file};
use highwater_invariants::GENERAL;
use highwater_isr::Branch;
use highwater_isr::fuzz::{IsrBytes, differential, fuzz};
use highwater_isr::fuzz_input::{FUZZ_INPUT_VERSION, decode, encode, mutate};
use proptest::prelude::*;
use std::collections::BTreeSet;
use std::path::PathBuf;

const HARDENED: Rules = Rules::of(Variant::Hardened);

fn seeds() -> Vec<(PathBuf, Vec<u8>)> {
    let with_bytes = |file: PathBuf| (file.clone(), std::fs::read(file).unwrap());
    let seeds: Vec<_> = files(project("corpus/isr_ops")).into_iter().map(with_bytes).collect();
    assert!(seeds.len() > 100, "{} seeds", seeds.len());
    seeds
}

fn regressions() -> Vec<ScenarioFile<IsrModel>> {
    let scenarios = isr_regressions().into_iter().map(|file| read(&file));
    // A fuzz target checks only the general invariants.
    let is_usual = |file: &ScenarioFile<IsrModel>| match file.expectation {
        Some(Expectation::Violated { property, .. }) => GENERAL.contains(property),
        Some(Expectation::Clean) | None => true,
    };
    let scenarios: Vec<_> = scenarios.filter(is_usual).collect();
    assert!(scenarios.len() >= 45, "{} scenarios", scenarios.len());
    scenarios
}

/// The scenario after it was written to a file and read again.
fn by_file(scenario: &Scenario<IsrModel>) -> Scenario<IsrModel> {
    parse(&ScenarioFile::new(scenario.clone()).to_json()).scenario
}

/// The configuration and the operations, without names.
fn content(scenario: &Scenario<IsrModel>) -> (Settings, &[Operation]) {
    (scenario.model.settings, &scenario.operations)
}

#[test]
fn every_seed_has_the_current_version_and_its_canonical_bytes() {
    for (file, bytes) in seeds() {
        assert_eq!(
            bytes.first(),
            Some(&FUZZ_INPUT_VERSION),
            "{}: made for another version of the input shape; make new seeds with \
             `highwater corpus generate`",
            file.display()
        );
        let input = decode(&bytes).unwrap();
        assert_eq!(encode(&input).unwrap(), bytes, "{}", file.display());
        assert_eq!(input.model.settings.rules, HARDENED, "{}", file.display());
    }
}

#[test]
fn every_target_takes_every_seed_and_finds_nothing() {
    for (file, bytes) in seeds() {
        assert_eq!(fuzz(&bytes, HARDENED), Ok(Fuzzed::Ran), "{}", file.display());
        assert_eq!(differential(&bytes), Ok(Fuzzed::Ran), "{}", file.display());
        let as_file = scenario_file::fuzz(&IsrModel::default(), &bytes);
        assert_eq!(as_file, Ok(Fuzzed::Ran), "{}", file.display());
    }
}

#[test]
fn the_seeds_show_the_need_for_all_rules_but_one() {
    let seeds: Vec<_> = seeds().into_iter().map(|(_, bytes)| decode(&bytes).unwrap()).collect();
    let is_shown = |rules| {
        seeds.iter().cloned().any(|mut input| {
            input.model.settings.rules = rules;
            !input.verdict().failures.is_empty()
        })
    };
    let all = without_each_rule(Variant::Hardened).into_iter();
    let missed = all.filter(|&(_, rules)| !is_shown(rules)).map(|(name, _)| name);
    assert_eq!(missed.collect::<Vec<_>>(), ["wait-above-min-insync"]);
}

#[test]
fn seeds_convert_to_scenarios_and_back() {
    for (file, bytes) in seeds() {
        let input = decode(&bytes).unwrap();
        let scenario = by_file(&input);
        assert_eq!(content(&scenario), content(&input), "{}", file.display());
        assert_eq!(encode(&scenario).unwrap(), bytes, "{}", file.display());
        let verdict = run(&input, GENERAL);
        assert_eq!(run(&scenario, GENERAL), verdict, "{}", file.display());
        assert!(verdict.is_clean(), "{}", file.display());
    }
}

#[test]
fn regressions_become_bytes_and_scenarios_again_with_the_same_verdict() {
    for file in regressions() {
        // The format of inputs has no field for nodes that learn the high watermark from packets.
        if file.scenario.model.settings.rules.hw != Hw::Shared {
            assert!(encode(&file.scenario).unwrap_err().starts_with("at parameters.hw: "));
            continue;
        }
        let bytes = encode(&file.scenario).unwrap();
        let input = decode(&bytes).unwrap();
        assert_eq!(encode(&input).unwrap(), bytes, "{}", file.name);
        assert_eq!(input.model.settings.rules, file.scenario.model.settings.rules);
        let verdict = run(&input, GENERAL);
        let expectation = file.expectation.unwrap();
        assert_eq!(expectation.judge(&verdict), Some(true), "{}", file.to_json());
        assert_eq!(differential(&bytes), Ok(Fuzzed::Ran));
        let json = file.to_json();
        let as_file = scenario_file::fuzz(&IsrModel::default(), json.as_bytes());
        assert_eq!(as_file, Ok(Fuzzed::Ran));
    }
}

#[test]
fn the_seeds_cover_everything_in_hardened() {
    let inputs = seeds().into_iter().map(|(_, bytes)| decode(&bytes).unwrap());
    let features: BTreeSet<_> = inputs.flat_map(|input| Coverage::of(&input).features).collect();
    let answered = features.iter().filter_map(|feature| match feature {
        Feature::Answer { kind, .. } => Some(*kind),
        Feature::Branch(_) | Feature::Premise(_) => None,
    });
    let answered: BTreeSet<_> = answered.collect();
    for (number, name) in Operation::NAMES.iter().enumerate() {
        assert!(answered.contains(&Kind(number)), "{name}");
    }
    for invariant in InvariantId::GENERAL {
        let premise = Feature::Premise(invariant.index() as u8);
        assert!(features.contains(&premise), "{}", invariant.name());
    }
    let missed: Vec<_> = (0_u8..)
        .zip(Branch::WORDS)
        .filter(|&(number, _)| !features.contains(&Feature::Branch(number)))
        .map(|(_, name)| *name)
        .collect();
    assert_eq!(missed, CANNOT_BE_REACHED);
}

/// An epoch has only one leader, and nobody else sends packets in it: see `tests/isr/generator_coverage.rs`.
const CANNOT_BE_REACHED: &[&str] = &["packet rejected: not from the current leader"];

#[test]
fn a_violation_has_its_scenario() {
    let published = Rules::of(Variant::Published);
    let mut found = 0;
    for file in regressions() {
        if file.scenario.model.settings.rules != published {
            continue;
        }
        let bytes = encode(&file.scenario).unwrap();
        let bug = fuzz(&bytes, published).unwrap_err();
        assert!(!bug.contains("as expected"), "{bug}");
        // Only libFuzzer may print this, because programs look for it in the log.
        assert!(!bug.contains("Test unit written to"));
        let start = bug.find("\n{\n").unwrap();
        let end = bug.find("\n}\n").unwrap() + 3;
        let told = parse(&bug[start..end]);
        assert!(matches!(told.expectation, Some(Expectation::Violated { .. })), "{bug}");
        assert_eq!(told.judge(), Some(true), "{bug}");
        found += 1;
    }
    assert!(found > 20);
}

#[test]
fn requested_rules_override_those_of_the_input() {
    let published = Rules::of(Variant::Published);
    let scenarios = regressions().into_iter().map(|file| file.scenario);
    let violating = scenarios.filter(|scenario| scenario.model.settings.rules == published);
    let bytes = encode(&violating.clone().next().unwrap()).unwrap();
    assert!(fuzz(&bytes, published).is_err());
    assert_eq!(fuzz(&bytes, HARDENED), Ok(Fuzzed::Ran));
}

#[test]
fn invalid_inputs_are_refused_with_a_reason() {
    let short = [FUZZ_INPUT_VERSION, 1, 0, 0];
    for (bytes, why) in [
        (&[][..], "0 bytes are too few"),
        (&short, "4 bytes are too few"),
        (&[2; 64], "it disables rule 50"),
        (&[3; 64], "its version is 3"),
    ] {
        let reason = decode(bytes).unwrap_err();
        assert!(reason.starts_with(why), "{reason}");
        assert_eq!(fuzz(bytes, HARDENED), Ok(Fuzzed::NotAnInput));
        assert_eq!(differential(bytes), Ok(Fuzzed::NotAnInput));
    }
}

#[test]
fn scenarios_beyond_the_input_format_are_refused() {
    let scenario = |parameters: &str, operations: &str| {
        let json = format!(
            r#"{{"format":"highwater-scenario/2","model":"isr","parameters":{{"nodes":["a","b"],{parameters}}},"operations":[{operations}]}}"#
        );
        parse(&json).scenario
    };
    let ticks = |count: usize| vec![r#"{"op":"tick"}"#; count].join(",");
    let of_keys = |count: usize| {
        let reads =
            (0..count).map(|key| format!(r#"{{"op":"read","key":"{key}","level":"LEADER"}}"#));
        reads.collect::<Vec<_>>().join(",")
    };
    for (parameters, operations, place) in [
        (r#""ack_timeout":65"#, ticks(1), "parameters.ack_timeout"),
        (r#""replication_delay":17"#, ticks(1), "parameters.replication_delay"),
        (r#""lease_duration":65"#, ticks(1), "parameters.lease_duration"),
        (r#""seed":0"#, ticks(257), "operations"),
        (r#""seed":0"#, of_keys(17), "operations[16].key"),
        (r#""seed":0"#, r#"{"op":"drop_message","message":65}"#.into(), "operations[0].message"),
        (
            r#""seed":0"#,
            r#"{"op":"delay_message","message":0,"ticks":65}"#.into(),
            "operations[0].ticks",
        ),
    ] {
        let refused = encode(&scenario(parameters, &operations)).unwrap_err();
        assert!(refused.starts_with(&format!("at {place}: ")), "{refused}");
    }
    for (parameters, operations) in
        [(r#""ack_timeout":64,"lease_duration":-7"#, ticks(256)), (r#""seed":0"#, of_keys(16))]
    {
        assert!(encode(&scenario(parameters, &operations)).is_ok());
    }
}

#[test]
fn mutants_are_canonical_inputs() {
    let seeds = seeds();
    let mut kinds = BTreeSet::new();
    let mut lengths = BTreeSet::new();
    let mut bytes = seeds[0].1.clone();
    for seed in 0..20_000 {
        let mut dice = Dice::new(seed, 0);
        let max_size = [13, 16, 64, 1037, 4096][seed as usize % 5];
        let rules = Rules::of(Variant::ALL[seed as usize % 2]);
        let other = &seeds[seed as usize % seeds.len()].1;
        bytes = match seed % 7 {
            0 => mutate::cross(&bytes, other, max_size, rules, &mut dice),
            1 => mutate::mutant(b"no input", max_size, rules, &mut dice),
            _ => mutate::mutant(&bytes, max_size, rules, &mut dice),
        };
        assert!(bytes.len() <= max_size);
        let input = decode(&bytes).unwrap();
        assert_eq!(encode(&input).unwrap(), bytes);
        assert_eq!(input.model.settings.rules, rules);
        kinds.extend(input.operations.iter().map(Operation::kind));
        lengths.insert(input.operations.len());
    }
    assert_eq!(kinds.len(), Operation::NAMES.len());
    assert!(lengths.contains(&0) && lengths.len() > 20, "{lengths:?}");
}

#[test]
fn some_mutants_of_an_empty_input_are_whole_runs() {
    let mutant = |seed| mutate::mutant(&[], 4096, Rules::default(), &mut Dice::new(seed, 0));
    let long = (0..1000).filter(|&seed| decode(&mutant(seed)).unwrap().operations.len() >= 20);
    assert!((100..500).contains(&long.count()));
}

#[test]
fn minimizing_keeps_coverage_in_any_order() {
    let mut inputs: Vec<_> =
        seeds().into_iter().map(|(_, bytes)| decode(&bytes).unwrap()).take(60).collect();
    let before = features_of(&inputs);
    // The same inputs again, each with operations that add no coverage.
    let longer = inputs.iter().map(|input| {
        input.with([&input.operations[..], &[Operation::Tick, Operation::Tick]].concat())
    });
    inputs.extend(longer.collect::<Vec<_>>());
    let small = minimize(&inputs, &IsrBytes);
    assert!(features_of(&small).is_superset(&before));
    assert!(small.len() <= 60);
    inputs.reverse();
    let bytes =
        |inputs: &[_]| inputs.iter().map(|input| encode(input).unwrap()).collect::<Vec<_>>();
    assert_eq!(bytes(&minimize(&inputs, &IsrBytes)), bytes(&small));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_bytes_have_a_canonical_form(mut bytes in prop::collection::vec(any::<u8>(), 13..300)) {
        bytes[0] = FUZZ_INPUT_VERSION;
        let input = decode(&bytes).unwrap();
        let canonical = encode(&input).unwrap();
        let again = decode(&canonical).unwrap();
        prop_assert_eq!(content(&again), content(&input));
        prop_assert_eq!(encode(&again).unwrap(), canonical);
        let filed = by_file(&input);
        prop_assert_eq!(content(&filed), content(&input));
    }

    #[test]
    fn any_bytes_pass_the_differential_target(mut bytes in prop::collection::vec(any::<u8>(), 13..200)) {
        bytes[0] = FUZZ_INPUT_VERSION;
        prop_assert_eq!(differential(&bytes), Ok(Fuzzed::Ran));
        let input = decode(&bytes).unwrap();
        prop_assert_eq!(run(&input, GENERAL), run(&input, GENERAL));
    }

    #[test]
    fn the_parser_never_panics_and_names_places(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        prop_assert_eq!(scenario_file::fuzz(&IsrModel::default(), &bytes), Ok(Fuzzed::Ran));
    }
}
