//! Applies operations and faults to a partition, and checks all invariants. A violation by `hardened` is a bug.

#![no_main]

use highwater_isr::{Rules, fuzz};
use libfuzzer_sys::{fuzz_crossover, fuzz_mutator};
use std::sync::LazyLock;

static RULES: LazyLock<Rules> = LazyLock::new(|| {
    fuzz::rules_from_environment().unwrap_or_else(|error| {
        eprintln!("{error}");
        std::process::exit(2);
    })
});

highwater_fuzz::protocol_target!(
    init: {
        LazyLock::force(&RULES);
        highwater_fuzz::plant("corpus/isr_ops", None);
    },
    |bytes| fuzz::fuzz(bytes, *RULES)
);

fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    highwater_fuzz::mutate(data, size, max_size, seed, *RULES)
});

fuzz_crossover!(|one: &[u8], other: &[u8], out: &mut [u8], seed: u32| {
    highwater_fuzz::cross(one, other, out, seed, *RULES)
});
