//! The command line for any model, and its reports. [`lab::Lab`] turns models into a program.

mod check;
mod commands;
pub mod lab;
mod nightly;
mod regression;
pub mod report;
#[cfg(feature = "proptest")]
pub mod strategy;

#[cfg(feature = "play")]
pub use commands::validate;
