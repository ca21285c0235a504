//! Applies operations and faults to log shipping with all its rules, and checks all invariants. A violation is a bug.

#![no_main]

use highwater_fuzz::{protocol_target, run_model};
use highwater_fuzzing::variant;
use highwater_others::wal::{WalModel, registration};
use std::sync::LazyLock;

static MODEL: LazyLock<WalModel> = LazyLock::new(|| *variant(registration().strict()));

protocol_target!(|bytes| run_model(&*MODEL, bytes));
