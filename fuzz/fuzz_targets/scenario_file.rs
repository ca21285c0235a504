//! Reads any bytes as a scenario file. This must not panic, and every error must name a place.

#![no_main]

use highwater_fuzzing::scenario_file;
use highwater_isr::IsrModel;
use libfuzzer_sys::fuzz_target;

fuzz_target!(
    init: highwater_fuzz::plant("corpus/regressions", Some("json")),
    |bytes: &[u8]| -> libfuzzer_sys::Corpus {
        highwater_fuzz::conclude(scenario_file::fuzz(&IsrModel::default(), bytes))
    }
);
