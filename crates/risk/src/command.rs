//! The options of `risk`, and its steps.

use crate::analysis::{FAILURES_MAX, Failure, Failures};
use crate::cluster::{Cluster, Given};
use crate::input::Facts;
use crate::output::{self, Scenarios};
use crate::report::{Report, Requirement};
use clap::{Args, value_parser};
use highwater_cli::lab::{
    Command, Exit, Failed, Lab, Pages, print, print_json, thread_pool, width,
};
use std::path::PathBuf;

/// Show which failures lose a Kafka cluster's data, and which setting prevents that
#[derive(Args, Debug)]
#[command(after_help = "\
Reads what Kafka's tools have printed, and connects to nothing. The answers come from exploring the model `kafka`.

Failures, from mild to severe: lag, stop, cut-off, crash, then power-loss or disk-loss; `any` is any of these. Of several
brokers at once: rack-cut-off, rack-power-loss, all-power-loss. Join failures with +.

Exit code 0 for a report, 1 if --stop is not safe or a requirement is not met, 2 for bad input, 3 if --stop or a
requirement could not be checked for all partitions.

Examples:
  kafka-topics.sh --bootstrap-server B --describe | highwater risk -
  highwater risk topics.txt endpoints.txt features.txt server.properties --acks all
  highwater risk topics.txt endpoints.txt --require rack-power-loss --require any+any
  highwater risk topics.txt --stop 2
  highwater risk --replication-factor 3 --min-insync-replicas 2")]
pub struct Risk {
    /// Output of kafka-topics.sh, kafka-cluster.sh, kafka-features.sh or kafka-configs.sh, or a server.properties; `-`
    /// is standard input
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,

    #[command(flatten)]
    given: Given,

    /// Fail unless these failures lose no record, as in rack-power-loss or any+any
    #[arg(long, value_name = "FAILURES", value_delimiter = ',')]
    require: Vec<Failures>,

    /// Fail unless writes continue during these failures
    #[arg(long, value_name = "FAILURES", value_delimiter = ',')]
    require_writes: Vec<Failures>,

    /// Explore up to N failures [default: 4; 3 from five replicas, 2 from seven]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=i64::from(FAILURES_MAX)))]
    failures: Option<u8>,

    /// Print all groups of partitions, not only the worst
    #[arg(long)]
    all: bool,

    /// Save the scenarios in this folder
    #[arg(long, value_name = "DIR", default_value = "findings/risk")]
    out: PathBuf,

    /// Write the report as a page
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
}

impl Command for Risk {
    const NAME: &'static str = "risk";

    fn run(&self, _: &Lab) -> Result<Exit, Failed> {
        let mut facts = Facts::default();
        self.files.iter().try_for_each(|file| facts.read(file))?;
        let cluster = Cluster::new(&facts, &self.given)?;
        let of = |is_for_writes| {
            move |&failures: &Failures| Requirement { failures, is_for_writes, is_of_stop: false }
        };
        let requirements: Vec<_> = self
            .require
            .iter()
            .map(of(false))
            .chain(self.require_writes.iter().map(of(true)))
            .collect();
        if requirements.iter().flat_map(|it| it.failures.iter()).any(Failure::is_of_rack) {
            cluster.require_racks("a requirement on racks")?;
        }
        let is_asked = !requirements.is_empty() || !cluster.stopping.is_empty();
        let pool = thread_pool(self.threads)?;
        let report = pool.install(|| Report::new(&cluster, self.failures, requirements))?;

        let scenarios = Scenarios::save(&report, &self.out)?;
        if let Some(file) = &self.html {
            let mut pages = Pages::default();
            pages.add(file.clone(), &output::html(&report, &scenarios))?;
            pages.write()?;
        }
        if self.json {
            print_json(&output::json(&report, &scenarios))?;
        } else {
            print(&output::text(&report, &scenarios, self.all, width()))?;
        }
        Ok(if !report.is_met() {
            Exit::Violated
        } else if is_asked && !cluster.too_large.is_empty() {
            Exit::Undecided
        } else {
            Exit::Clean
        })
    }
}
