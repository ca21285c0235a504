//! Sequence *i* of seed *s* is the same on every machine and in every version, since findings are named by both.

use highwater::isr::Operation;
use highwater::model::{Kind, Operation as _};
use highwater::scenario::ScenarioFile;
use highwater_engine::search::Source;
use highwater_isr::{Generator, Profile, registration};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

/// A digest of the first sequences of a seed: of their configurations and operations, as in scenario files.
fn digest(source: &Generator, seed: u64) -> u64 {
    let in_words = |index| {
        let scenario = Source::draw(source, seed, index, Vec::new());
        let file = ScenarioFile::new(scenario).to_value();
        format!("{} {}\n", file["parameters"], file["operations"])
    };
    xxh3_64((0..200).map(in_words).collect::<String>().as_bytes())
}

/// `highwater search` runs seed 0, whose result is in the README; these digests pin other sequences. Changing the
/// generator changes the meaning of old seeds.
#[test]
fn seeds_keep_their_sequences() {
    let of = |profile| Generator { profile, ..Generator::default() };
    let drawn = [(None, 0), (None, 1)].into_iter();
    let drawn = drawn.chain(Profile::ALL.into_iter().map(|profile| (Some(profile), 0)));
    let digests: Vec<_> = drawn.map(|(profile, seed)| digest(&of(profile), seed)).collect();
    assert_eq!(digests, PINNED);
    let weights =
        Generator { overrides: vec![(Kind(0), 0), (Kind(4), 100)], ..Generator::default() };
    let long = Generator { operations: 60..=90, ..Generator::default() };
    assert_eq!([digest(&weights, 0), digest(&long, 0)], PINNED_OVERRIDES);
}

const PINNED: [u64; 7] = [
    11_271_970_451_449_101_278,
    16_932_735_124_069_483_896,
    5_421_611_544_951_584_947,
    6_017_810_819_551_303_472,
    2_932_829_981_131_171_223,
    17_800_948_015_611_828_771,
    9_116_799_765_210_954_727,
];
const PINNED_OVERRIDES: [u64; 2] = [9_588_942_600_999_466_711, 9_464_369_175_272_222_297];

/// The kinds of operations that sequences of a profile have.
fn kinds(profile: Profile) -> BTreeSet<&'static str> {
    let source = Generator { profile: Some(profile), ..Generator::default() };
    let mut kinds = BTreeSet::new();
    for index in 0..300 {
        let operations = source.draw(9, index, Vec::new()).operations;
        assert!((5..=40).contains(&operations.len()));
        kinds.extend(operations.iter().map(Operation::kind_name));
    }
    kinds
}

/// Compares the drawn operations with the purpose of each profile.
#[test]
fn profiles_draw_their_own_operations() {
    let all: BTreeSet<_> = Operation::NAMES.iter().copied().collect();
    assert_eq!(kinds(Profile::Chaos), all);
    let faults =
        ["crash", "restart", "isolate", "heal", "controller_elect", "cut_link", "heal_link"];
    assert!(faults.iter().all(|kind| !kinds(Profile::Calm).contains(kind)));
    let failing = kinds(Profile::PowerLoss);
    assert!(failing.contains("crash") && !failing.contains("isolate"));
    assert!(kinds(Profile::Partitions).contains("isolate"));
    assert!(!kinds(Profile::Partitions).contains("crash"));
    let searches = registration().sequences.profiles.iter().map(|profile| profile.name);
    let in_words = Profile::ALL.map(|profile| format!("{profile:?}"));
    let in_words = in_words.map(|name| name.replace("PowerLoss", "Power-loss").to_lowercase());
    assert_eq!(searches.collect::<Vec<_>>(), in_words, "searches have them in the same order");
}

/// How many of a hundred long sequences have a write.
fn that_write(overrides: &[(Kind, u32)]) -> usize {
    let overrides = overrides.to_vec();
    let source = Generator { overrides, operations: 200..=200, ..Generator::default() };
    let writes = |index: &u64| {
        let operations = source.draw(2, *index, Vec::new()).operations;
        operations.iter().any(|it| matches!(it.kind_name(), "write" | "submit"))
    };
    (0..100).filter(writes).count()
}

#[test]
fn every_sequence_writes_unless_writes_have_a_weight_of_zero() {
    assert_eq!(that_write(&[]), 100);
    assert_eq!(that_write(&[(Kind(0), 0), (Kind(1), 0)]), 0);
}
