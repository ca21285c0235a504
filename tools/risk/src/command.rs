//! The options of `risk`, and its steps.

use crate::analysis::{FAILURES_MAX, Failure, Failures, Harm, KNOWN_LOSSES, SUMMARIZED};
use crate::cluster::{Cluster, Given};
use crate::input::Facts;
use crate::output::{self, Output};
use crate::progress::Progress;
use crate::report::{Group, Report, effort};
use crate::requirement::{Answers, Requirement};
use clap::builder::PossibleValuesParser;
use clap::{Args, value_parser};
use highwater_base::sort;
use highwater_base::text::printable;
use highwater_cli::lab::{Command, Exit, Failed, Lab, Pages, print, print_json, thread_pool};
use std::path::PathBuf;

/// Show which failures lose a Kafka cluster's data, and which setting prevents that
#[derive(Args, Debug)]
#[command(after_help = "\
Reads what Kafka's tools have printed, and connects to nothing. The answers come from exploring the model `kafka`.

Failures, from mild to severe: lag, stop, cut-off, crash, then power-loss or disk-loss. `unreachable` is a leader that
its followers cannot reach, and `any` is any of these. Of several brokers at once:
rack-cut-off, rack-power-loss, all-power-loss. Join failures with +.

Exit code 0 for a report, 1 if --stop is not safe or a requirement is not met, 2 for bad input, 3 if --stop or a
requirement could not be checked, or a known loss of Kafka leaves it undecided.

Examples:
  kafka-topics.sh --bootstrap-server B --describe | highwater risk -
  highwater risk topics.txt endpoints.txt features.txt server.properties --acks all
  highwater risk topics.txt endpoints.txt --require rack-power-loss --require any
  highwater risk topics.txt --require any+any --accept-loss forgotten-expansion,leader-again
  highwater risk topics.txt quorum.txt --stop 2 --exempt 'scratch-*'
  highwater risk --replication-factor 3 --min-insync-replicas 2")]
pub struct Risk {
    /// Output of kafka-topics.sh, kafka-cluster.sh, kafka-features.sh, kafka-configs.sh, kafka-metadata-quorum.sh or
    /// kcat -L, or a server.properties; `-` is standard input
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

    /// Accept the risk of these known losses of Kafka, and leave them out of all answers
    #[arg(long, value_name = "NAMES", value_delimiter = ',',
        value_parser = PossibleValuesParser::new(KNOWN_LOSSES.map(|it| it.name)))]
    accept_loss: Vec<String>,

    /// Explore up to N failures [default: 4; 3 from five replicas, 2 from seven]
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=i64::from(FAILURES_MAX)))]
    failures: Option<u8>,

    /// Print all groups of partitions and all things to do, with their commands
    #[arg(long)]
    all: bool,

    /// Save the scenarios in this folder, in place of those of the last run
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
        Pages::require_place(self.html.as_deref())?;
        let mut facts = Facts::default();
        self.files.iter().try_for_each(|file| facts.read(file))?;
        let mut cluster = Cluster::new(&facts, &self.given)?;
        let of = |harm| move |&failures: &Failures| Requirement { failures, harm };
        let of_writes = self.require_writes.iter().map(of(Harm::Outage));
        let requirements: Vec<_> =
            self.require.iter().map(of(Harm::Loss)).chain(of_writes).collect();
        if requirements.iter().flat_map(|it| it.failures.iter()).any(Failure::is_of_rack) {
            cluster.require_racks("a requirement on racks")?;
        }
        cluster.requirements.all = requirements;
        cluster.accepted.clone_from(&self.accept_loss);
        thread_pool(self.threads)?.install(|| self.answer(&cluster, &cluster.requirements.all))
    }
}

/// The number of groups that the text shows without `--all`.
const GROUPS_SHOWN: usize = 5;

/// The [effort] up to which `--json` and `--html` explore in full.
const EFFORT_MAX: usize = 100;

impl Risk {
    fn answer(&self, cluster: &Cluster, requirements: &[Requirement]) -> Result<Exit, Failed> {
        let required = requirements.iter().map(|it| it.failures.len()).max().unwrap_or_default();
        let progress = Progress::new();
        // The verdicts need few failures, so they come first.
        let answers =
            Answers::new(&Report::new(cluster, Some(0), required, &progress)?, requirements);
        if !self.json {
            progress.bar.suspend(|| print(&output::verdicts(cluster, &answers)))?;
        }

        let is_whole = self.all || self.json || self.html.is_some() || cluster.is_imagined;
        // Each further failure takes some twenty times as long, so only the worst groups get more.
        let is_summary = !self.all && !cluster.is_imagined && self.failures.is_none();
        let is_summary =
            is_summary && (!is_whole || effort(cluster.partitions.iter()) > EFFORT_MAX);
        let bound = if is_summary { Some(SUMMARIZED) } else { self.failures };
        let mut report = Report::new(cluster, bound, required, &progress)?;
        let fails = |group: &Group<'_>| {
            requirements.iter().any(|it| group.analysis.suffers(it.harm, it.failures))
        };
        sort::by_key(&mut report.groups, |group| !fails(group));
        let mut shown = report.groups.len();
        if !self.all && !cluster.is_imagined {
            shown = report
                .groups
                .iter()
                .take(GROUPS_SHOWN)
                .filter(|it| !it.is_usual || fails(it))
                .count();
        }
        if is_summary {
            let deep = if is_whole { report.affordable(EFFORT_MAX).max(shown) } else { shown };
            shown = report.deepen(deep, &progress)?.min(GROUPS_SHOWN);
        }
        report.find_remedies(if is_whole { report.groups.len() } else { shown }, &progress);
        progress.bar.finish_and_clear();

        let output = Output::save(&report, &answers, &self.out, is_whole).map_err(|error| {
            format!(
                "{}: {error}; choose another folder with --out",
                printable(&self.out.to_string_lossy())
            )
        })?;
        if let Some(file) = &self.html {
            let mut pages = Pages::default();
            pages.add(file.clone(), &output::html(&output))?;
            pages.write()?;
        }
        if self.json {
            print_json(&output::json(&output))?;
        } else {
            print(&output::text(&output, shown, self.all))?;
        }
        Ok(match answers.are_met() {
            Some(true) => Exit::Clean,
            Some(false) => Exit::Violated,
            None => Exit::Undecided,
        })
    }
}
