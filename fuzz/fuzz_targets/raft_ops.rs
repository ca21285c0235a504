//! Applies operations and faults to Raft with all its rules, and checks all invariants. A violation is a bug.

#![no_main]

use highwater_fuzz::{protocol_target, run_model};
use highwater_fuzzing::variant;
use highwater_others::raft::{RaftModel, registration};
use std::sync::LazyLock;

static MODEL: LazyLock<RaftModel> = LazyLock::new(|| *variant(registration().strict()));

protocol_target!(|bytes| run_model(&*MODEL, bytes));
