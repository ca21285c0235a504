//! Applies steps and faults to the nodes of `isr:fetch`, and checks all invariants. A violation with all rules is a bug.

#![no_main]

use highwater_engine::model::without;
use highwater_fuzzing::MODEL_VARIABLE;
use highwater_isr_fetch::{Broker, model};
use highwater_nodes::{Nodes, mutate};
use libfuzzer_sys::fuzz_mutator;
use std::sync::LazyLock;

static MODEL: LazyLock<Nodes<Broker>> = LazyLock::new(|| {
    from_environment().unwrap_or_else(|error| {
        eprintln!("{MODEL_VARIABLE}: {error}");
        std::process::exit(2);
    })
});

/// The model with the title that `nightly` passes, as in `isr:fetch without keep-hw`.
fn from_environment() -> Result<Nodes<Broker>, String> {
    let Ok(title) = std::env::var(MODEL_VARIABLE) else { return Ok(model()) };
    let mut parts = title.split(" without ");
    if parts.next() != Some("isr:fetch") {
        return Err(format!("{title:?} is unknown; expected \"isr:fetch without RULE\""));
    }
    parts.try_fold(model(), |model, rule| without(&model, rule)).map_err(|error| error.to_string())
}

highwater_fuzz::protocol_target!(
    init: {
        LazyLock::force(&MODEL);
        highwater_fuzz::plant("corpus/isr_fetch_ops", None);
    },
    |bytes| highwater_fuzz::run_model(&*MODEL, bytes)
);

fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    mutate(data, size, max_size, seed)
});
