//! Applies operations and faults to log shipping with all its rules, and checks all invariants. A violation is a bug.

#![no_main]

use highwater_fuzzing::check;
use highwater_wal::{WalModel, registration};
use libfuzzer_sys::fuzz_target;
use std::sync::LazyLock;

static MODEL: LazyLock<WalModel> = LazyLock::new(|| *registration().strict());

fuzz_target!(|bytes: &[u8]| check(&*MODEL, bytes));
