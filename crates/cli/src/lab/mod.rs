//! What all commands share: the registry of models, options, output and exit codes.

pub(crate) mod any;
pub(crate) mod certify;
pub(crate) mod deadline;
pub(crate) mod dispatch;
pub(crate) mod exit;
pub(crate) mod features;
pub(crate) mod fit;
pub(crate) mod help;
pub mod interrupt;
pub(crate) mod memory;
pub(crate) mod options;
pub(crate) mod output;
pub(crate) mod pages;
pub(crate) mod parse;
pub(crate) mod registry;
pub(crate) mod regressions;
pub(crate) mod rules;
pub(crate) mod start;
pub(crate) mod typed;
pub(crate) mod workers;

pub use exit::{Exit, Failed};
pub use highwater_registry::Registration;
pub use options::thread_pool;
pub use output::{print, print_json, width};
pub use pages::Pages;
pub use parse::duration;
pub use registry::{Command, Lab, System};
