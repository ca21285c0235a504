//! The command `search`: runs many generated sequences in parallel, and shrinks violations.

mod calibrate;
mod campaign;
mod conclusion;
#[cfg(feature = "cluster")]
mod distributed;
mod findings;
mod progress;
mod rescue;
mod run;
mod sequences;
mod sighted;

use crate::lab::certify::CertifyOptions;
use crate::lab::help::{BOUNDS, OUTPUT, WHAT};
use crate::lab::options::{InvariantOptions, ModelArguments, thread_pool};
use crate::lab::parse::Covered;
use crate::lab::workers::WorkerOptions;
use crate::lab::{Exit, Failed, Lab, parse};
use clap::Args;
use highwater_engine::model::Checked;
use highwater_engine::search::{Stop, lineage_of, next_stop};
use highwater_registry::Registration;
pub(crate) use progress::of_ablation;
use run::SearchRun;
pub(crate) use run::not_reproduced;
use sequences::SourceWithLengths;
pub(crate) use sequences::{LengthOption, SequenceArguments};
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// Search random runs for violations, and shrink what is found
#[derive(Args, Debug)]
#[command(after_help = "\
Stops once it has met a violation. It shrinks the gravest one, shows it, and writes it as a scenario file. With
--keep-going it runs to the end and reports every kind of violation. The result depends on the seed, not on threads or time (unless --for or
--shrink-for ends it). A clean search is not a proof, but prints an estimate of what it missed; `explore` covers all
states within bounds. An invariant that no sequence exercised is reported as NOT TESTED.

Exit code 0 if nothing was found, 1 if an invariant is violated, 2 for bad input, 3 if the search was
undecided (no invariant is checked, or none was tested, a limit has ended a run or kept a claim from being judged, or
--require-coverage is not met), 4 if the model is not deterministic, 130 if interrupted before anything was found.

Examples:
  highwater search
  highwater search --keep-going --for 60s
  highwater search --certify
  highwater search --html pages
  highwater search --seed 7 --sequences 1000000 --threads 2
  highwater search --keep-going --shard 1/8 --json > shard-1.json
  highwater search --keep-going --for 8h --hosts hosts.txt --process 0")]
pub(crate) struct Search {
    #[command(flatten)]
    invariants: InvariantOptions,

    /// Stop after this time, as in 90s, 10m, 2h
    #[arg(long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Option<Duration>,

    /// Stop after N sequences [default: as many as usually end within a minute, or no limit with --for]
    #[arg(long, value_name = "N", allow_negative_numbers = true)]
    sequences: Option<u64>,

    /// Stop when the estimated coverage of behaviours reaches this share, as in 99%
    #[arg(long, help_heading = BOUNDS, value_name = "SHARE", value_parser = parse::covered, conflicts_with = "shard")]
    until_covered: Option<Covered>,

    /// Seed of all sequences, or `random`
    #[arg(long, default_value = "0", value_name = "N", value_parser = parse::seed, allow_negative_numbers = true)]
    seed: u64,

    /// Continue after the first violation, and report each kind of violation
    #[arg(long)]
    keep_going: bool,

    /// Write pages for findings and coverage into this folder
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    drawn: SequenceArguments,

    /// Run only part I of N, as in 2/8; see `report merge`
    #[arg(long, help_heading = WHAT, value_name = "I/N", value_parser = parse::shard)]
    shard: Option<(u64, u64)>,

    /// Test the accuracy of the coverage estimate on N short searches
    #[arg(long, help_heading = WHAT, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=100_000))]
    calibrate: Option<u64>,

    /// Run everything twice, and check that equal states behave alike
    #[arg(long, help_heading = WHAT)]
    check_determinism: bool,

    #[command(flatten)]
    certify: CertifyOptions,

    /// Stop after N kinds of violations
    #[arg(long, help_heading = BOUNDS, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    max_findings: Option<u32>,

    /// Stop shrinking after this time, and report the best so far
    #[arg(long, help_heading = BOUNDS, value_name = "TIME", value_parser = crate::lab::duration)]
    shrink_for: Option<Duration>,

    /// Number of threads [default: all cores]
    #[arg(long, help_heading = BOUNDS, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write findings into this folder
    #[arg(long, help_heading = OUTPUT, default_value = "findings", value_name = "DIR")]
    out: PathBuf,

    /// Print all gaps, and how often each operation was applied and each invariant tested
    #[arg(long, help_heading = OUTPUT, conflicts_with_all = ["json", "calibrate"])]
    show_coverage: bool,

    /// Be undecided if a checked invariant, a claim or a claimed fault is NOT TESTED
    #[arg(long, help_heading = OUTPUT)]
    require_coverage: bool,

    #[command(flatten)]
    team: WorkerOptions,
}

impl Search {
    /// Runs the search, or calibrates it.
    pub(crate) fn of(&self, lab: &Lab, given: &ModelArguments) -> Result<Exit, Failed> {
        match self.calibrate {
            Some(searches) => self.calibrate_all(searches, lab, given),
            None => self.run(given.registered(lab)?, given),
        }
    }

    /// The generator of sequences for `model`.
    pub(crate) fn source<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
    ) -> Result<SourceWithLengths<M>, Failed> {
        Ok(self.drawn.length.source(registered, model, self.drawn.of(registered, model)?))
    }

    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let model = given.configure(registered.model.clone())?;
        let (source, lengths) =
            thread_pool(self.threads)?.install(|| self.source(registered, &model))?;
        let options = self.drawn.of(registered, &model)?;
        SearchRun {
            source_of: &|model| self.drawn.length.source(registered, model, options.clone()).0,
            search: self,
            typed: &given.typed,
            source: Arc::new(source),
            lengths,
            sighted: Arc::new(sighted::UnshrunkRuns::new(self)),
            selection: self.invariants.selection(&model, model.usual())?,
            model,
        }
        .run()
    }

    fn range(&self, model: &impl Checked) -> Result<Range<u64>, Failed> {
        let sequences = self.sequences_of(model).unwrap_or(u64::MAX);
        let (shard, shards) = self.shard.unwrap_or((1, 1));
        let part = |number: u64| {
            let end = (u128::from(sequences) * u128::from(number) / u128::from(shards)) as u64;
            if sequences == u64::MAX && number < shards {
                return lineage_of(end);
            }
            // A search can stop early only at certain sequence numbers, so each shard must end at such a number.
            let is_inside = number < shards && self.stop() != Stop::AtEnd;
            if is_inside { next_stop(end).min(sequences) } else { end }
        };
        let range = part(shard - 1)..part(shard);
        if range.is_empty() {
            let which = match self.shard {
                None => String::new(),
                Some(_) => format!("shard {shard} of {shards} of "),
            };
            return Err(Failed::from(format!(
                "--sequences: nothing to run in {which}{sequences} sequences; give more"
            )));
        }
        Ok(range)
    }

    /// The number of sequences; `None` if only another option ends the search.
    fn sequences_of(&self, model: &impl Checked) -> Option<u64> {
        let is_limited = self.duration.is_some() || self.until_covered.is_some();
        self.sequences.or_else(|| (!is_limited).then(|| model.facts().usual_runs))
    }

    fn keeps_going(&self) -> bool {
        self.keep_going || self.max_findings.is_some()
    }

    fn stop(&self) -> Stop {
        let stop = match self.max_findings {
            Some(kinds) => Stop::AtKinds(kinds as usize),
            None if self.keep_going => Stop::AtEnd,
            None => Stop::AtFirstViolation,
        };
        match &self.until_covered {
            Some(covered) => stop.or_when_covered(covered.unseen_of_billion),
            None => stop,
        }
    }
}
