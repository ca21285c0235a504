//! Shared utilities: files, text, graphs, threads, randomness. They are independent of models, engines and commands.

pub mod account;
pub mod debug_text;
pub mod dice;
pub mod files;
pub mod graph;
pub mod input;
pub mod memory;
pub mod own_files;
pub mod page;
pub mod panics;
pub mod parallel;
pub mod process_group;
pub mod sort;
pub mod stop;
#[doc(hidden)]
pub mod test_size;
pub mod text;
#[doc(hidden)]
pub mod verdict;
