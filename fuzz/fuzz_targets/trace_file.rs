//! Reads any bytes as a trace, and checks its invariants. This must not panic.

#![no_main]

use highwater_engine::run::NO_PANIC;
use highwater_trace::Trace;
use libfuzzer_sys::fuzz_target;

fuzz_target!(init: highwater_fuzz::plant("fuzz/seeds/trace_file", None), |bytes: &[u8]| {
    let file = highwater_fuzz::file_with(bytes);
    if let Ok(scenario) = Trace::read(file.path()).and_then(Trace::into_scenario) {
        // A run reports a panic as a failure.
        let failures = scenario.verdict().failures;
        assert!(failures.iter().all(|failure| failure.property() != NO_PANIC), "{failures:?}");
    }
});
