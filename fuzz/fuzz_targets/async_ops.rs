//! Applies operations and faults to an asynchronous primary with all its rules, and checks all invariants. A violation
//! is a bug.

#![no_main]

use highwater_async_primary::{AsyncPrimaryModel, registration};
use highwater_fuzzing::check;
use libfuzzer_sys::fuzz_target;
use std::sync::LazyLock;

static MODEL: LazyLock<AsyncPrimaryModel> = LazyLock::new(|| *registration().strict());

fuzz_target!(|bytes: &[u8]| check(&*MODEL, bytes));
