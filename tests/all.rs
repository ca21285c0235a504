//! The tests that `cargo test --release --workspace` adds to those of `main.rs`. See `README.md`.

mod manual;
mod tools;

mod checker {
    mod commands;
    mod engines;
    mod pictures;
    pub(crate) mod programs;
    mod same_verdict;
}

mod models {
    mod kafka;
    mod protocols;
}

use highwater_tests as support;
