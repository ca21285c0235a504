//! A library may run a node's code under conditions of its own making. What happens then is not the node's fault.

use std::path::Path;
use std::time::SystemTime;

/// An experiment that a process has announced in its folder. Unlike an answer, a file outlasts the process.
#[derive(PartialEq, Eq)]
pub(crate) struct Experiment {
    /// The message if the process hangs or ends in it.
    pub error: String,
    began: SystemTime,
}

impl Experiment {
    pub(crate) fn in_progress(scratch: &Path) -> Option<Self> {
        let file = scratch.join("highwater-experiment");
        let bytes = std::fs::read(&file).ok()?;
        let error = String::from_utf8_lossy(&bytes).lines().next()?.to_owned();
        let began = file.metadata().ok()?.modified().ok()?;
        (!error.is_empty()).then_some(Self { error, began })
    }

    /// Its time limit, given that of an answer, which may need many experiments.
    pub(crate) fn seconds_max(of_answer: u64) -> u64 {
        (of_answer / 6).max(10)
    }
}
