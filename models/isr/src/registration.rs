//! Registers the partition in a lab.

use crate::fuzz::IsrBytes;
use crate::generate::{IGNORED, WithFixed};
use crate::{Generator, GoldenGroup, IsrModel, Rules, Settings, generate};
use highwater_engine::model::{Checked, Fixed};
use highwater_engine::search::{Profile, SequenceOptions, Sequences};
use highwater_fuzzing::FuzzTarget;
use highwater_registry::Registration;
use highwater_ticks::{VARIANTS, Variant, profiles};

/// In the order of [`generate::Profile::ALL`].
pub(super) const PROFILES: &[Profile] = profiles! {
    "calm", "clients, slow followers and syncs: no node fails, no link is cut";
    "partitions", "nodes are cut off and come back";
    "elections", "leaders change often";
    "power-loss", "nodes crash and lose what they had not synced";
    "chaos", "everything at once";
};

/// The targets of the crate `fuzz/`.
pub(crate) const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "isr_ops", quarters: 2, seeds: "isr_ops", takes_operations: true },
    FuzzTarget { name: "differential", quarters: 1, seeds: "isr_ops", takes_operations: false },
    FuzzTarget {
        name: "scenario_file",
        quarters: 1,
        seeds: "regressions",
        takes_operations: false,
    },
];

/// The generator for the options of a search.
pub(super) fn generator(model: &IsrModel, options: &SequenceOptions, fixed: &Fixed) -> WithFixed {
    let position = PROFILES.iter().position(|&profile| Some(profile) == options.profile);
    let generator = Generator {
        profile: position.map(|position| generate::Profile::ALL[position]),
        overrides: options.weights.clone(),
        rules: model.settings.rules,
        operations: options.operations.clone(),
        ..Generator::default()
    };
    WithFixed::new(generator, model, fixed)
}

/// Registers `model` as an `M`, with its description and variants.
pub(super) fn described<M: Checked>(model: IsrModel, wrap: fn(IsrModel) -> M) -> Registration<M> {
    let hardened = model.with(Settings { rules: Rules::of(Variant::Hardened), ..model.settings });
    Registration::new(wrap(model))
        .with_description(
            "one Kafka-style partition: leader, followers, controller (models/isr/src/PROTOCOL.md)",
        )
        .with_strict_variant(wrap(hardened))
        .variants(VARIANTS)
}

/// The model `isr`, with its variants, profiles and fuzz targets.
#[inline]
pub fn registration() -> Registration<IsrModel> {
    let sequences = Sequences::drawn_with_fixed(PROFILES, |model, options, fixed| {
        Box::new(generator(model, options, fixed))
    });
    described(IsrModel::default(), |model| model)
        .drawn_by(sequences.ignoring(IGNORED))
        .fuzzed(IsrBytes, TARGETS)
        .with_reference::<GoldenGroup>()
        .traced()
        .with_liveness()
        .playable()
}
