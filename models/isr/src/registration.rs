//! Registers the partition in a lab.

use crate::fuzz::IsrBytes;
use crate::{Generator, GoldenGroup, IsrModel, Rules, Settings, generate};
use highwater_engine::search::{Profile, Sequences};
use highwater_fuzzing::FuzzTarget;
use highwater_registry::Registration;
use highwater_sim::{VARIANTS, Variant, profiles};

/// In the order of [`generate::Profile::ALL`].
const PROFILES: &[Profile] = profiles! {
    "calm", "clients, slow followers and syncs: no node fails, no link is cut";
    "partitions", "nodes are cut off and come back";
    "elections", "leaders change often";
    "power-loss", "nodes crash and lose what they had not synced";
    "chaos", "everything at once";
};

/// The targets of the crate `fuzz/`.
pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "isr_ops", quarters: 2, seeds: "isr_ops", takes_operations: true },
    FuzzTarget { name: "differential", quarters: 1, seeds: "isr_ops", takes_operations: false },
    FuzzTarget {
        name: "scenario_file",
        quarters: 1,
        seeds: "regressions",
        takes_operations: false,
    },
];

/// The model `isr`, with its variants, profiles and fuzz targets.
#[inline]
pub fn guest() -> Registration<IsrModel> {
    let hardened = Settings { rules: Rules::of(Variant::Hardened), ..Settings::DEFAULTS };
    let sequences = Sequences::drawn_by(PROFILES, |model: &IsrModel, options| {
        let place = PROFILES.iter().position(|&profile| Some(profile) == options.profile);
        Box::new(Generator {
            profile: place.map(|place| generate::Profile::ALL[place]),
            overrides: options.weights.clone(),
            rules: model.settings.rules,
            operations: options.operations.clone(),
            ..Generator::default()
        })
    });
    Registration::new(IsrModel::default())
        .with_description(
            "one Kafka-style partition: leader, followers, controller (models/isr/src/PROTOCOL.md)",
        )
        .with_strict_variant(IsrModel::of(hardened))
        .variants(VARIANTS)
        .drawn_by(sequences)
        .fuzzed(IsrBytes, TARGETS)
        .with_reference::<GoldenGroup>()
        .traced()
        .lively()
        .playable()
}
