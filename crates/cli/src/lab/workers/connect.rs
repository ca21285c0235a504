//! Connects the workers.

use super::WorkerOptions;
use crate::lab::{Exit, Failed, interrupt};
use highwater_base::parallel;
use highwater_engine::team::{Hosts, Workers};
use std::time::{Duration, Instant};

/// Waiting time before a message about missing processes appears.
const SOON: Duration = Duration::from_secs(2);

impl WorkerOptions {
    /// The workers, once all processes are connected. `None` without a team.
    pub(crate) fn workers(&self, threads: Option<usize>) -> Result<Option<Workers>, Failed> {
        let (Some(process), Some(file)) = (self.process, &self.hosts) else {
            return Ok(threads.map(Workers::threads));
        };
        let hosts = Hosts::read(process, file, self.bind);
        let hosts = hosts.map_err(|error| Failed::from(format!("--hosts: {error}")))?;
        let (started, mut told) = (Instant::now(), String::new());
        // The exit code if the waiting ended early. All other errors come from bad options.
        let mut given_up = None;
        let workers = Workers::of(&hosts, threads.unwrap_or(1), self.patience, |missing| {
            let missing = missing.join(", ");
            if started.elapsed() > SOON && told != missing {
                eprintln!("waiting for {missing}");
                told = missing;
            }
            if interrupt::is_requested() {
                given_up = Some(Exit::Interrupted);
            } else if started.elapsed() > self.patience {
                given_up = Some(Exit::Undecided);
            }
            given_up.is_none()
        });
        workers
            .map(Some)
            .map_err(|lost| Failed(lost.to_string(), given_up.unwrap_or(Exit::BadInput)))
    }
}

/// Sets the number of threads that the workers share; by default, one for each core.
pub(crate) fn share_threads(threads: Option<u16>) -> Result<(), Failed> {
    parallel::use_threads(threads.map_or(0, usize::from))
        .map_err(|error| Failed::from(format!("cannot start threads: {error}")))
}
