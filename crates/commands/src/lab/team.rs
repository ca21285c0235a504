//! Options of commands that several workers can share.

use crate::lab::{Exit, Failed, interrupt};
use crate::parallel;
use crate::team::{Hosts, Workers};
use clap::Args;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Waiting time before a message about missing processes appears.
const SOON: Duration = Duration::from_secs(2);

/// The heading of these options in help.
pub(super) const TEAM: &str = "Several machines";

/// Options for working in a team.
#[derive(Args, Clone, Debug)]
pub(super) struct TeamOptions {
    /// Run as process I of --hosts, from 0; all need the same options
    #[arg(long, help_heading = TEAM, value_name = "I", requires = "hosts")]
    process: Option<usize>,

    /// File with the address of each process, one host:port a line
    #[arg(long, help_heading = TEAM, value_name = "FILE", requires = "process")]
    hosts: Option<PathBuf>,

    /// Listen at this address, in a network that you trust: messages are neither encrypted nor authenticated
    /// [default: its address in --hosts, if loopback]
    #[arg(long, help_heading = TEAM, value_name = "ADDRESS", requires = "hosts")]
    bind: Option<SocketAddr>,

    /// Give up on a process that is silent for this time
    #[arg(long, help_heading = TEAM, value_name = "TIME", default_value = "10m", requires = "hosts",
        value_parser = crate::lab::duration)]
    patience: Duration,
}

impl TeamOptions {
    /// Whether this process prints the result for the whole team.
    pub(super) fn is_first(&self) -> bool {
        self.process.is_none_or(|process| process == 0)
    }

    /// The workers, once all processes are connected. `None` without a team.
    pub(super) fn workers(&self, threads: Option<usize>) -> Result<Option<Workers>, Failed> {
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
pub(super) fn share_threads(threads: Option<u16>) -> Result<(), Failed> {
    parallel::use_threads(threads.map_or(0, usize::from))
        .map_err(|error| Failed::from(format!("cannot start threads: {error}")))
}
