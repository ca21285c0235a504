//! The options of `risk`, and its steps.

use crate::analysis::{FAILURES_MAX, Failure, Failures};
use crate::cluster::Cluster;
use crate::input::{Durability, Facts};
use crate::output::{self, Scenarios};
use crate::report::{Report, Requirement};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use highwater_base::text::{expected, printable};
use highwater_cli::lab::{
    Command, Exit, Failed, Lab, Pages, print, print_json, thread_pool, width,
};
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Version};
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

/// The options that describe the cluster. They override the files.
#[derive(Args, Debug)]
pub(crate) struct Given {
    /// Check whether these brokers may be stopped now
    #[arg(long, value_name = "IDS", value_delimiter = ',')]
    pub(crate) stop: Vec<u32>,

    /// Check whether all brokers of this rack may be stopped now
    #[arg(long, value_name = "RACK")]
    pub(crate) stop_rack: Vec<String>,

    /// Set the producers' acks: all or 1 [default: all]
    #[arg(long, allow_negative_numbers = true)]
    pub(crate) acks: Option<Acks>,

    /// Check one topic with N replicas, without a description
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=i64::from(REPLICAS_MAX)))]
    pub(crate) replication_factor: Option<u8>,

    /// Set min.insync.replicas of all topics
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..))]
    min_insync_replicas: Option<u8>,

    /// Set unclean.leader.election.enable of all topics
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    unclean_elections: Option<bool>,

    /// Set flush.messages=1 for all topics, or unset it
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    flush: Option<bool>,

    /// Set whether the cluster has eligible leader replicas
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    pub(crate) eligible_leader_replicas: Option<bool>,

    /// Set the release of Kafka, from 2.8 to 4.4
    #[arg(long, value_name = "VERSION", value_parser = version)]
    pub(crate) kafka_version: Option<Version>,

    /// Set the racks of brokers, as in 1=a,2=a,3=b; with --replication-factor also a,a,b
    #[arg(long, value_name = "RACKS", value_delimiter = ',')]
    racks: Vec<String>,
}

fn switch() -> impl TypedValueParser<Value = bool> {
    PossibleValuesParser::new(["on", "off"]).map(|value| value == "on")
}

/// Reads a release, with or without its patch number.
fn version(text: &str) -> Result<Version, String> {
    let name = text.split('.').take(2).collect::<Vec<_>>().join(".");
    Version::from_name(&name).ok_or_else(|| expected(&name, Version::NAMES))
}

impl Given {
    pub(crate) fn durability(&self) -> Durability {
        Durability {
            min_insync_replicas: self.min_insync_replicas,
            unclean_elections: self.unclean_elections,
            flushes: self.flush,
            ..Durability::default()
        }
    }

    /// Described topics have brokers of their own, so each rack then needs its id.
    pub(crate) fn racks(&self, needs_ids: bool) -> Result<Vec<(u32, String)>, String> {
        let rack = |(text, place): (&String, u32)| {
            let (id, rack) = match text.split_once('=') {
                Some((id, rack)) => (id.trim().parse().ok(), rack.trim()),
                None => ((!needs_ids).then_some(place), text.trim()),
            };
            let wrong = || format!("--racks has `{}`, expected ID=NAME", printable(text));
            Ok((id.filter(|_| !rack.is_empty()).ok_or_else(wrong)?, rack.to_owned()))
        };
        self.racks.iter().zip(1..).map(rack).collect()
    }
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
