//! The command `lab`: experiments.

use crate::family::PROTOCOLS;
use crate::family::compare::compare;
use crate::family::experiments::EXPERIMENTS;
use crate::family::runner::ask;
use clap::Args;
use highwater_base::text::expected;
use highwater_cli::lab::{
    Command, Exit, Failed, Lab, Pages, interrupt, print, print_json, thread_pool,
};
use std::path::PathBuf;

/// Compare replication protocols by experiments
#[derive(Args, Debug)]
#[command(after_help = "\
Each experiment asks every protocol one question, and prints the answer, the operations, and how often the same
outcome occurs in generated runs with crashes, power losses, partitions and elections. --html shows each run step by step.

  1  When does a follower receive a write?
  2  Does an acknowledged write survive the loss of the node that acknowledged it?
  3  What happens to writes to a leader that was cut off and replaced?
  4  Does a slow follower block writes?
  5  How does a follower catch up after it was away?
  6  What does a read return right after a write?
  7  What does a replaced leader answer before it learns of its replacement?

Exit code 0 if successful, 1 if `compare` finds protocols that differ where all must agree, 2 for bad input, 130 if
interrupted.

Examples:
  highwater lab 2
  highwater lab all --json
  highwater lab 7 --protocol isr --html split-brain
  highwater lab compare --html comparison")]
pub struct Experiments {
    /// 1 to 7, `all`, or `compare` for a table of the guarantees of each protocol, by fault and read level
    #[arg(value_name = "EXPERIMENT", value_parser = which)]
    experiment: Selection,

    /// Compare only these protocols [default: all]
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = protocol_named)]
    protocol: Vec<&'static str>,

    /// Number of generated runs; for `compare`, per fault
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u64).range(1..))]
    runs: u64,

    /// Seed of the generated runs
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write a page for each run, and an index of them, into this folder
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// The selected experiments.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Selection {
    One(usize),
    All,
    Compare,
}

fn which(text: &str) -> Result<Selection, String> {
    match text {
        "all" => Ok(Selection::All),
        "compare" => Ok(Selection::Compare),
        _ => match text.parse() {
            Ok(number) if (1..=EXPERIMENTS.len()).contains(&number) => Ok(Selection::One(number)),
            _ => Err(format!(
                "expected an experiment from 1 to {}, all, or compare",
                EXPERIMENTS.len()
            )),
        },
    }
}

fn protocol_named(name: &str) -> Result<&'static str, String> {
    let mut names = PROTOCOLS.iter().map(|protocol| protocol.name);
    let known = names.clone();
    names.find(|known| *known == name.trim()).ok_or_else(|| expected(name, known))
}

impl Command for Experiments {
    const NAME: &'static str = "lab";

    fn run(&self, _: &Lab) -> Result<Exit, Failed> {
        Pages::require_folder(self.html.as_deref(), "index.html")?;
        interrupt::listen()?;
        let protocols: Vec<_> = PROTOCOLS
            .iter()
            .filter(|one| self.protocol.is_empty() || self.protocol.contains(&one.name))
            .collect();
        let pool = thread_pool(self.threads)?;
        let report = pool.install(|| match self.experiment {
            Selection::Compare => compare(&protocols, self.seed, self.runs),
            Selection::All => ask(&protocols, 1..=EXPERIMENTS.len(), self.seed, self.runs),
            Selection::One(number) => ask(&protocols, number..=number, self.seed, self.runs),
        });
        if interrupt::is_requested() {
            return Ok(Exit::Interrupted);
        }
        let pages = match &self.html {
            Some(folder) => report.pages(folder)?.write()?,
            None => Vec::new(),
        };
        if self.json {
            print_json(&report.json)?;
        } else {
            print(&report.text)?;
            if let Some(index) = pages.last() {
                print(&format!("pages: {}\n", index.display()))?;
            } else {
                print("to see the runs step by step, add --html DIR\n")?;
            }
        }
        if let Some(disagreement) = &report.disagreement {
            return Err(Failed(
                format!("protocols disagree where all must agree: {disagreement}"),
                Exit::Violated,
            ));
        }
        Ok(Exit::Clean)
    }
}
