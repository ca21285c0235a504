//! Applies steps and faults to the nodes of `isr:distributed`, and checks all invariants. An input also chooses its
//! configuration and its test of progress. A violation is a bug.

#![no_main]

use highwater_fuzz::from_environment;
use highwater_isr_distributed::{Broker, registration};
use highwater_nodes::Nodes;
use libfuzzer_sys::fuzz_mutator;
use std::sync::LazyLock;

static MODEL: LazyLock<Nodes<Broker>> = LazyLock::new(|| from_environment(registration().model));

highwater_fuzz::protocol_target!(
    init: {
        LazyLock::force(&MODEL);
        highwater_fuzz::plant("corpus/isr_distributed_ops", None);
    },
    |bytes| highwater_fuzz::run_model(&*MODEL, bytes)
);

fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    MODEL.mutate(data, size, max_size, seed)
});
