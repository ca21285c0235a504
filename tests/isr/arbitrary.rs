//! Operations and configurations from the crate `arbitrary`.

use arbitrary::Unstructured;
use highwater::isr::{IsrModel, Operation, Rules, Settings, Variant};
use highwater::model::{Model, Operation as _};
use highwater::run::Scenario;
use highwater_engine::search::Dice;
use highwater_isr::fuzz_input::{decode, encode};
use std::collections::BTreeSet;

/// From 0 to 299 random bytes.
fn bytes(seed: u64) -> Vec<u8> {
    let mut dice = Dice::new(seed, 0);
    (0..seed % 300).map(|_| dice.below(256) as u8).collect()
}

#[test]
fn any_bytes_give_a_valid_scenario_of_any_kind() {
    let (mut kinds, mut sizes) = (BTreeSet::new(), BTreeSet::new());
    for seed in 0..2000 {
        let (settings, operations): (Settings, [Operation; 30]) =
            Unstructured::new(&bytes(seed)).arbitrary().unwrap();
        let mut model = IsrModel::of(Settings { rules: Rules::of(Variant::Hardened), ..settings });
        model.complete().unwrap();
        let scenario =
            Scenario::new(model, operations.map(|one| one.for_nodes(settings.nodes)).to_vec());
        let verdict = scenario.verdict();
        assert!(verdict.is_clean(), "{scenario:?}: {verdict:?}");
        let stored = decode(&encode(&scenario).unwrap()).unwrap();
        assert_eq!(stored.model.settings, scenario.model.settings);
        kinds.extend(operations.map(|one| one.kind().0));
        sizes.insert((settings.nodes, settings.min_insync_replicas));
    }
    assert_eq!(kinds.len(), Operation::NAMES.len());
    assert_eq!(sizes.len(), (2..=8).sum::<usize>());
}

#[test]
fn arbitrary_scenarios_find_the_bugs_of_published() {
    let scenario =
        |seed| Unstructured::new(&bytes(seed)).arbitrary::<Scenario<IsrModel>>().unwrap();
    assert!((1..300).any(|seed| !scenario(seed).verdict().failures.is_empty()));
}
