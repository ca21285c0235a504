//! Reads any bytes as a trace, and checks its invariants, also as a file for each node. This must not panic.

#![no_main]

use highwater_engine::run::NO_PANIC;
use highwater_trace::{TraceFile, across};
use libfuzzer_sys::fuzz_target;

fuzz_target!(init: highwater_fuzz::plant("fuzz/seeds/trace_file", None), |bytes: &[u8]| {
    let file = highwater_fuzz::file_with(bytes);
    let Ok(TraceFile { trace, .. }) = TraceFile::read(file.path()) else { return };
    let files = trace.header.nodes.iter().map(|node| {
        let mut own = trace.clone();
        own.lines.retain(|(_, line)| line.node().is_none_or(|it| it == node));
        own
    });
    _ = across(&files.collect::<Vec<_>>());
    if let Ok(scenario) = trace.into_scenario() {
        // A run reports a panic as a failure.
        let failures = scenario.verdict().failures;
        assert!(failures.iter().all(|failure| failure.property() != NO_PANIC), "{failures:?}");
    }
});
