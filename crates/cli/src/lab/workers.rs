//! Options of commands that several workers can share.

#[cfg(feature = "cluster")]
pub(crate) mod connect;

use clap::Args;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

/// The heading of these options in help.
pub(crate) const TEAM: &str = "Several machines";

/// Options for working in a team.
#[derive(Args, Clone, Debug)]
pub(crate) struct WorkerOptions {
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

impl WorkerOptions {
    /// Whether there are several processes.
    pub(crate) const fn has_hosts(&self) -> bool {
        self.hosts.is_some()
    }

    /// The number of this process.
    pub(crate) fn process(&self) -> usize {
        self.process.unwrap_or(0)
    }

    /// Whether this process prints the result for the whole team.
    pub(crate) fn is_first(&self) -> bool {
        self.process() == 0
    }

    /// There is never a team. Options that ask for one are an error.
    #[cfg(not(feature = "cluster"))]
    pub(crate) fn workers(
        &self,
        threads: Option<usize>,
    ) -> Result<Option<std::convert::Infallible>, crate::lab::Failed> {
        let asked = self.process.map(|_| "--hosts").or(threads.map(|_| "--workers"));
        asked.map_or(Ok(None), |option| Err(crate::lab::features::missing(option, "cluster")))
    }
}
