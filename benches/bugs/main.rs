//! Measures how soon `search` finds known bugs: `cargo bench -p highwater-benches --bench bugs -- --help`.
//!
//! `docs/reference/performance.md` describes the method. It reads processor time with `getrusage`, so it requires Unix.

mod gate;
mod peers;
mod program;
mod table;

use clap::{ArgGroup, Parser};
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;
use peers::Peer;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use table::Bug;

/// Number of first seeds that must all miss a bug for the others to be skipped.
const MISSES_MAX: usize = 3;

/// Measure how soon `search` finds known bugs. Paths start at the root of the repository.
#[derive(Parser)]
#[command(group = ArgGroup::new("gate").conflicts_with_all(["seeds", "limit", "peer"]))]
struct Options {
    /// Measure only the bugs with this text in their name
    filter: Option<String>,
    /// Search with this number of seeds, from 0
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
    /// Stop each search after this time on the clock
    #[arg(long = "for", value_name = "TIME", default_value = "60s", value_parser = humantime::parse_duration)]
    limit: Duration,
    /// Read the bugs from this file
    #[arg(long, value_name = "FILE", default_value = "benches/bugs/bugs.tsv")]
    table: PathBuf,
    /// Take the programs from this folder, named as in the table, instead of building them
    #[arg(long, value_name = "DIR")]
    programs: Option<PathBuf>,
    /// Pass these options to `search`, as in '--profile calm'
    #[arg(long, value_name = "OPTIONS", allow_hyphen_values = true)]
    search: Option<String>,
    /// Compare the runs with the records of the table, and exit with 1 if they are clearly more, or fewer
    #[arg(long, group = "gate")]
    check: bool,
    /// Measure each bug that has a record, and replace that. For a new bug, first enter an estimate
    #[arg(long, group = "gate")]
    record: bool,
    /// Derive the seeds of --check or --record from this number
    #[arg(long, value_name = "N", default_value_t = 0, requires = "gate")]
    seed: u64,
    /// Measure this instead of `search`, on the bugs that it can express
    #[arg(long, conflicts_with_all = ["programs", "search"])]
    peer: Option<Peer>,
    /// Cargo passes this.
    #[arg(long = "bench", hide = true)]
    _bench: bool,
}

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// A search for one bug with a seed. It returns `None` for a miss.
type Search = Box<dyn Fn(u64) -> Result<Option<Finding>>>;

struct Finding {
    runs: u64,
    /// Processor time of these runs.
    seconds: f64,
    /// The length after shrinking.
    steps: Option<u64>,
}

/// The medians of a bug's searches. Runs and time are `None` if the median is a miss.
struct Medians {
    runs: Option<u64>,
    seconds: Option<f64>,
    steps: Option<u64>,
    found: usize,
    tried: usize,
}

impl Options {
    /// The program that has a bug, and the arguments of its search.
    fn command_for(&self, bug: &Bug) -> Result<(PathBuf, Vec<String>)> {
        let further = self.search.iter().flat_map(|it| it.split_whitespace()).map(String::from);
        let arguments: Vec<_> = bug.arguments.iter().cloned().chain(further).collect();
        let program = match &self.programs {
            Some(folder) => folder.join(&bug.program),
            None => program::build(&bug.program)?,
        };
        Ok((program, arguments))
    }

    /// The search for a bug; `None` if the peer cannot express it.
    fn search_for(&self, bug: &Bug) -> Result<Option<Search>> {
        if let Some(peer) = self.peer {
            return Ok(peer.search(bug, self.limit));
        }
        let limit = format!("--for={}", humantime::format_duration(self.limit));
        let (program, arguments) = self.command_for(bug)?;
        Ok(Some(Box::new(move |seed| program::search(&program, &arguments, &limit, seed))))
    }

    fn measure(&self, bug: &Bug) -> Result<Option<Medians>> {
        let Some(search) = self.search_for(bug)? else { return Ok(None) };
        let (mut found, mut tried) = (Vec::new(), 0);
        for seed in 0..self.seeds {
            found.extend(search(seed)?);
            tried += 1;
            if found.is_empty() && tried == MISSES_MAX {
                break;
            }
        }
        Ok(Some(Medians {
            runs: median(found.iter().map(|it| it.runs), tried),
            seconds: median(found.iter().map(|it| it.seconds), tried),
            steps: median(found.iter().filter_map(|it| it.steps), found.len()),
            found: found.len(),
            tried,
        }))
    }

    fn print(&self, bug: &Bug, medians: &Medians) {
        let Medians { runs, seconds, steps, found, tried } = *medians;
        let number = |number: Option<u64>| number.map_or(String::new(), |it| it.to_string());
        println!(
            "| {} | {} | {} | {} | {found} of {tried}{} | {} | {} |",
            bug.name,
            runs.map_or("miss".into(), |it| it.to_string()),
            bug.runs.map_or(String::new(), |it| it.to_string()),
            seconds.map_or("miss".into(), |it| format!("{it:.3}")),
            if (tried as u64) < self.seeds { ", others skipped" } else { "" },
            number(steps),
            number(bug.steps),
        );
    }
}

/// The upper median of `count` values. Those that are not given are the greatest, and yield `None`.
fn median<T: PartialOrd>(given: impl Iterator<Item = T>, count: usize) -> Option<T> {
    let mut given: Vec<_> = given.collect();
    given.sort_by(|one, other| one.partial_cmp(other).expect("they are numbers"));
    given.into_iter().nth(count / 2)
}

fn processor_seconds(who: UsageWho) -> f64 {
    let usage = getrusage(who).expect("a process can read its own usage");
    (usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6
}

fn run(options: &Options) -> Result<ExitCode> {
    std::env::set_current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))?;
    let mut bugs = table::read(&options.table)?;
    bugs.retain(|bug| options.filter.as_ref().is_none_or(|filter| bug.name.contains(filter)));
    if options.check {
        gate::check(options, &bugs)
    } else if options.record {
        gate::record(options, &bugs)
    } else {
        measure_all(options, &bugs)
    }
}

fn measure_all(options: &Options, bugs: &[Bug]) -> Result<ExitCode> {
    rayon::ThreadPoolBuilder::new().num_threads(1).build_global()?;
    println!("| bug | runs | recorded runs | seconds | seeds that find it | steps | known steps |");
    println!("|-|-:|-:|-:|-:|-:|-:|");
    let mut missed = 0;
    let mut failed = Vec::new();
    let mut times = Vec::new();
    for bug in bugs {
        match options.measure(bug) {
            Ok(Some(medians)) => {
                options.print(bug, &medians);
                times.push(medians.seconds.unwrap_or(options.limit.as_secs_f64()));
                missed += usize::from(medians.runs.is_none());
            }
            Ok(None) => {}
            Err(why) => {
                eprintln!("error: {}: {why}", bug.name);
                failed.push(bug.name.as_str());
            }
        }
    }
    if !failed.is_empty() {
        println!("\nNOT MEASURED because of an error: {}.", failed.join(", "));
    }
    if times.is_empty() {
        return Err(format!("no bug of {} was measured", options.table.display()).into());
    }
    println!(
        "\nGeometric mean: {:.3} s. Bugs: {}. Misses, which count as {}: {missed}.",
        gate::geometric_mean(&times),
        times.len(),
        humantime::format_duration(options.limit)
    );
    Ok(if failed.is_empty() { 0 } else { 2 }.into())
}

fn main() -> ExitCode {
    run(&Options::parse()).unwrap_or_else(|why| {
        eprintln!("error: {why}");
        ExitCode::from(2)
    })
}
