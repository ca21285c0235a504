//! Applies steps and faults to the nodes of `isr:fetch`, and checks all invariants. A violation with all rules is a bug.

#![no_main]

use highwater_fuzz::from_environment;
use highwater_isr_fetch::{Broker, model};
use highwater_nodes::Nodes;
use libfuzzer_sys::fuzz_mutator;
use std::sync::LazyLock;

static MODEL: LazyLock<Nodes<Broker>> = LazyLock::new(|| from_environment(model()));

highwater_fuzz::protocol_target!(
    init: {
        LazyLock::force(&MODEL);
        highwater_fuzz::plant("corpus/isr_fetch_ops", None);
    },
    |bytes| highwater_fuzz::run_model(&*MODEL, bytes)
);

fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    MODEL.mutate(data, size, max_size, seed)
});
