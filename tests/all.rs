//! The tests that `cargo test --release --workspace` adds to those of `main.rs`. See `README.md`.

mod black_box;
mod commands;
mod engines;
mod kafka;
mod manual;
mod pictures;
mod programs;
mod protocols;
mod risk;
mod same_verdict;

use highwater_tests as support;
