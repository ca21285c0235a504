//! Runs the fuzz targets with `cargo fuzz`, each for its share of the time.

use super::{FuzzPlan, Journal, NightlyError, Plan, corpora};
use crate::report::{Ending, NightlyFinding, Stage};
use highwater_base::files::{files_in, name_of, replace};
use highwater_base::text::{counted, shell_quoted};
use highwater_engine::model::Checked;
use highwater_fuzzing::{FuzzTarget, MODEL_VARIABLE, OUT_VARIABLE};
use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::ScopedJoinHandle;
use std::time::{Duration, Instant};

/// Maximum number of starts of libFuzzer, which exits at each finding.
const STARTS_MAX: u32 = 4;
/// Seconds after which libFuzzer calls a single input too slow.
const INPUT_SECONDS_MAX: u32 = 20;
/// Maximum size of an input that a finding quotes.
const QUOTED_BYTES_MAX: usize = 8192;

/// The texts before and after the path prefix in libFuzzer's line about a saved file.
const ARTIFACT_WRITTEN: [&str; 2] = ["artifact_prefix='", "'; Test unit written to "];

/// The result of running a fuzz target.
struct Fuzzed {
    /// The reason for a failure; `None` after a success.
    why_not: Option<String>,
    stats: Stats,
    /// Files that libFuzzer saved, each with the log of the run that found it.
    artifacts: Vec<(PathBuf, String)>,
    seconds: f64,
}

/// Builds the targets and runs them, as many at once as there are threads.
pub(super) fn run<M: Checked>(
    journal: &mut Journal<'_, M>,
    on_stage: &mut impl FnMut(&str),
) -> Result<(), NightlyError> {
    let targets = journal.plan.targets;
    let Some(plan) = journal.plan.fuzz.as_ref().filter(|_| !targets.is_empty()) else {
        let why = match targets {
            [] => "the model registers no fuzz targets",
            _ => &journal.project.no_fuzz_reason,
        };
        return journal.stage("fuzz", |_| Ok((Ending::LeftOut, why.into())));
    };
    on_stage("building the fuzz targets");
    let mut is_built = false;
    journal.stage("fuzz build", |journal| {
        let built = build(plan);
        is_built = built.is_ok();
        Ok(match built {
            Ok(()) => (Ending::Ran, "built the fuzz targets".into()),
            Err(_) if !(journal.go_on)() => (Ending::Interrupted, "stopped while building".into()),
            Err(reason) => (Ending::NotRun, reason),
        })
    })?;
    on_stage("fuzz targets");
    let mut fuzzed = if is_built { fuzz_all(journal, plan)? } else { BTreeMap::new() };
    for (index, &target) in targets.iter().enumerate() {
        let name = format!("fuzz {}", target.name);
        let Some(fuzzed) = fuzzed.remove(&index) else {
            journal.stage(&name, |_| {
                Ok((Ending::NotRun, "the fuzz targets could not be built".into()))
            })?;
            continue;
        };
        for (artifact, log) in &fuzzed.artifacts {
            note(journal, target, artifact, log, &name)?;
        }
        let (ending, did) = fuzzed.in_words(journal.ending());
        journal.stages.push(Stage { name, ending, did, seconds: fuzzed.seconds });
    }
    Ok(())
}

/// Runs the targets, as many at a time as this pool has threads. Returns the results in order, without targets that
/// never started.
fn fuzz_all<M: Checked>(
    journal: &Journal<'_, M>,
    plan: &FuzzPlan,
) -> Result<BTreeMap<usize, Fuzzed>, NightlyError> {
    let targets = journal.plan.targets;
    let workers = rayon::current_num_threads().min(targets.len());
    let next = AtomicUsize::new(0);
    let (night, go_on) = (journal.plan, journal.go_on);
    let work = || {
        let mut done = Vec::new();
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let target = targets.get(index).filter(|_| go_on());
            let Some(&target) = target else { return done };
            let share = share(night.duration, target, targets.len(), workers);
            done.push((index, fuzz(night, plan, target, share, go_on)));
        }
    };
    let done: Vec<_> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..workers).map(|_| scope.spawn(work)).collect();
        let joined = workers.into_iter().map(ScopedJoinHandle::join);
        joined.flat_map(|done| done.unwrap_or_else(|panic| resume_unwind(panic))).collect()
    });
    done.into_iter().map(|(index, fuzzed)| Ok((index, fuzzed?))).collect()
}

/// How long a target runs. Each worker fuzzes for half of the nightly run's time budget.
fn share(night: Duration, target: FuzzTarget, targets: usize, workers: usize) -> Duration {
    let fuzzing = night / 2;
    if workers >= targets {
        return fuzzing;
    }
    (fuzzing * target.quarters * workers as u32 / 4).min(fuzzing)
}

/// `cargo fuzz`, with nightly Rust. Without sanitizers, which are slow: the targets look for violations.
fn cargo_fuzz(command: &str, plan: &FuzzPlan) -> Command {
    let mut cargo = Command::new("cargo");
    cargo.args(["+nightly", "fuzz", command, "--sanitizer", "none", "--fuzz-dir"]);
    cargo.arg(&plan.project).stdin(Stdio::null());
    // `cargo run` sets these for this program, and they could select another toolchain.
    cargo.env_remove("RUSTUP_TOOLCHAIN").env_remove("CARGO").env_remove("RUSTC");
    // Workflows often force colours, which would hide the line that begins with `error`.
    cargo.env("CARGO_TERM_COLOR", "never");
    cargo
}

fn build(plan: &FuzzPlan) -> Result<(), String> {
    if !plan.project.join("Cargo.toml").is_file() {
        return Err(format!(
            "{}: no fuzz crate here; run it in the project's folder, or give --no-fuzz",
            plan.project.display()
        ));
    }
    let hint = "needs nightly Rust (rustup toolchain install nightly) and cargo-fuzz (cargo install cargo-fuzz --locked)";
    let output = cargo_fuzz("build", plan)
        .output()
        .map_err(|error| format!("cargo cannot be run: {error}; {hint}"))?;
    if output.status.success() {
        return Ok(());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    let why = said.lines().find(|line| line.starts_with("error")).unwrap_or(said.trim());
    Err(format!("cargo +nightly fuzz build fails: {why}; it {hint}"))
}

/// Statistics printed by libFuzzer.
#[derive(Default)]
struct Stats {
    executions: u64,
    edges: u64,
    /// The last execution with new coverage.
    last_new: u64,
}

/// Runs a target for `share`, starting libFuzzer again after each finding.
fn fuzz<M: Checked>(
    night: &Plan<'_, M>,
    plan: &FuzzPlan,
    target: FuzzTarget,
    share: Duration,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Fuzzed, NightlyError> {
    let started = Instant::now();
    let artifacts = absolute(&night.out.join("artifacts").join(target.name))?;
    let (mut stats, mut found, mut why_not) = (Stats::default(), Vec::new(), None);
    // Only new artifacts count, not those of earlier nights.
    let mut known = artifacts_in(&artifacts)?;
    for start in 1..=STARTS_MAX {
        let time = share.saturating_sub(started.elapsed());
        if start > 1 && (time < Duration::from_secs(1) || !go_on()) {
            break;
        }
        let output = start_target(night, plan, target, time, &artifacts)?;
        let log = String::from_utf8_lossy(&output.stderr).into_owned();
        let log_file = night.out.join(format!("fuzz-{}-{start}.log", target.name));
        replace(&log_file, log.as_bytes()).map_err(|error| NightlyError::new(log_file, error))?;
        stats.add(&log);
        let new: Vec<_> =
            artifacts_in(&artifacts)?.into_iter().filter(|file| !known.contains(file)).collect();
        known.extend(new.iter().cloned());
        let names_an_artifact = log.lines().any(is_of_an_artifact);
        let is_known_again = new.is_empty() && names_an_artifact;
        if output.status.success() || is_known_again || !go_on() {
            found.extend(new.into_iter().map(|file| (file, log.clone())));
            break;
        }
        if new.is_empty() {
            let is_why = |line: &&str| line.to_lowercase().starts_with("error");
            let why = log.lines().find(is_why).unwrap_or("see its log");
            why_not = Some(format!("ended with {}: {why}", output.status));
            break;
        }
        found.extend(new.into_iter().map(|file| (file, log.clone())));
    }
    Ok(Fuzzed { why_not, stats, artifacts: found, seconds: started.elapsed().as_secs_f64() })
}

/// Whether this line is libFuzzer's message about a saved input.
fn is_of_an_artifact(line: &str) -> bool {
    let [begins, goes_on] = ARTIFACT_WRITTEN;
    line.strip_prefix(begins).is_some_and(|rest| rest.contains(goes_on))
}

/// Runs libFuzzer once, with the corpus of earlier nights and the seeds.
fn start_target<M: Checked>(
    night: &Plan<'_, M>,
    plan: &FuzzPlan,
    target: FuzzTarget,
    time: Duration,
    artifacts: &Path,
) -> Result<Output, NightlyError> {
    let corpus = absolute(&plan.corpora.join(target.name))?;
    let seeds = night.corpus.join(target.seeds);
    let seeds = seeds.canonicalize().map_err(|error| NightlyError::new(seeds, error))?;
    let mut cargo = cargo_fuzz("run", plan);
    cargo.arg(target.name).arg(corpus).arg(seeds).arg("--");
    // 0 would be no limit.
    cargo.arg(format!("-max_total_time={}", time.as_secs().max(1)));
    cargo.arg(format!("-artifact_prefix={}/", artifacts.display()));
    cargo.arg(format!("-timeout={INPUT_SECONDS_MAX}"));
    // Each shard of a night has its own seed.
    cargo.arg(format!("-seed={}", seed_of(night.seed, night.shard.0)));
    cargo.arg("-print_final_stats=1");
    // The night shrinks the artifacts itself.
    cargo.env(OUT_VARIABLE, "");
    cargo.env(MODEL_VARIABLE, night.model.title());
    cargo.output().map_err(|error| NightlyError::new("cargo", error))
}

/// Creates the folder if it is missing, and returns its absolute path.
fn absolute(folder: &Path) -> Result<PathBuf, NightlyError> {
    let made = std::fs::create_dir_all(folder).and_then(|()| folder.canonicalize());
    made.map_err(|error| NightlyError::new(folder, error))
}

fn artifacts_in(folder: &Path) -> Result<Vec<PathBuf>, NightlyError> {
    let mut files = files_in(folder).map_err(|error| NightlyError::new(folder, error))?;
    // A slow input is only a warning of libFuzzer, not a failure.
    files.retain(|file| !name_of(file).starts_with("slow-unit"));
    Ok(files)
}

/// Records a file that libFuzzer saved: as a shrunk scenario if its operations violate a property, else unchanged.
fn note<M: Checked>(
    journal: &mut Journal<'_, M>,
    target: FuzzTarget,
    artifact: &Path,
    log: &str,
    stage: &str,
) -> Result<(), NightlyError> {
    let bytes = std::fs::read(artifact).map_err(|error| NightlyError::new(artifact, error))?;
    if target.takes_operations
        && let Ok(input) = journal.plan.codec.decode(&journal.plan.model, &bytes)
        && !corpora::note_if_violating(journal, input, stage).failures.is_empty()
    {
        return Ok(());
    }
    let explanation = match log.find("panicked at") {
        Some(start) => log[start..].split("stack backtrace:").next().unwrap_or_default(),
        None => log.lines().rev().find(|line| line.starts_with("SUMMARY")).unwrap_or("no panic"),
    };
    // Each night has another input, so the finding is named by the place of the panic, or as `timeout` or `oom`.
    let name = name_of(artifact);
    let place =
        explanation.strip_prefix("panicked at ").and_then(|it| it.split_whitespace().next());
    let place = place.and_then(|it| it.trim_end_matches(':').rsplit('/').next());
    let signature =
        format!("fuzz-{}-{}", target.name, place.or(name.split('-').next()).unwrap_or_default());
    let file = artifact.display().to_string();
    let run = format!("cargo +nightly fuzz run --sanitizer none {}", target.name);
    let mut explanation = explanation.trim().to_owned();
    if bytes.len() <= QUOTED_BYTES_MAX {
        let digits: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        explanation +=
            &format!("\n\nWithout the file:\n  echo {digits} | xxd -r -p >input\n  {run} input");
    }
    journal.findings.push(NightlyFinding {
        command: Some(format!("{run} {}", shell_quoted(&file))),
        file: Some(file),
        ..NightlyFinding::other(signature, stage, explanation)
    });
    Ok(())
}

impl Fuzzed {
    /// How the stage ended, and a summary. `ran` is the ending if nothing went wrong.
    fn in_words(&self, ran: Ending) -> (Ending, String) {
        if let Some(why_not) = &self.why_not {
            return (Ending::NotRun, why_not.clone());
        }
        let Stats { executions, edges, last_new } = self.stats;
        let rate = executions as f64 / self.seconds;
        let found = match self.artifacts.len() {
            0 => "nothing found".into(),
            found => counted(found as u64, "artifact"),
        };
        // Unseen behaviour cannot be estimated, because each input builds on earlier ones.
        let since = executions.saturating_sub(last_new);
        let did = format!(
            "{executions} executions ({rate:.0}/s, nothing new in the last {since}), {edges} edges covered, {found}"
        );
        let is_idle = executions == 0 && self.artifacts.is_empty();
        (if is_idle { Ending::NotRun } else { ran }, did)
    }
}

impl Stats {
    fn add(&mut self, log: &str) {
        let number = |text: &str| text.split_whitespace().next()?.parse::<u64>().ok();
        let executions = log
            .lines()
            .find_map(|line| number(line.strip_prefix("stat::number_of_executed_units:")?));
        // Lines such as `#1234 NEW    cov: 77`, counted from the start of this run.
        let new = log.lines().filter(|line| line.contains(" NEW ") || line.contains("\tNEW "));
        let new = new.filter_map(|line| number(line.strip_prefix('#')?)).max();
        self.last_new = new.map_or(self.last_new, |new| self.executions + new);
        // A run without statistics counts as no executions.
        self.executions += executions.unwrap_or(0);
        let edges = log.lines().filter_map(|line| number(line.split_once(" cov: ")?.1)).max();
        self.edges = self.edges.max(edges.unwrap_or(0));
    }
}

/// The seed of a shard. Never 0, which libFuzzer replaces by a random seed.
fn seed_of(night: u64, shard: u64) -> u32 {
    match (night ^ shard) as u32 {
        0 => u32::MAX,
        seed => seed,
    }
}

#[cfg(test)]
mod tests {
    use super::{FuzzTarget, is_of_an_artifact, seed_of, share};
    use std::collections::BTreeSet;
    use std::time::Duration;

    #[test]
    fn each_shard_has_a_seed_of_its_own() {
        for night in [0, 1, 7, u64::MAX] {
            let seeds: BTreeSet<_> = (1..=64).map(|shard| seed_of(night, shard)).collect();
            assert!(seeds.len() == 64 && !seeds.contains(&0));
        }
    }

    #[test]
    fn workers_fill_half_of_the_night_and_no_more() {
        let night = Duration::from_secs(80);
        let target =
            |quarters| FuzzTarget { name: "t", quarters, seeds: "t", takes_operations: false };
        let targets = [2, 1, 1].map(target);
        let seconds =
            |workers| targets.map(|target| share(night, target, targets.len(), workers).as_secs());
        // A single worker runs all three. Of two workers, one runs the long target, and the other both short ones.
        assert_eq!(seconds(1), [20, 10, 10]);
        assert_eq!(seconds(2), [40, 20, 20]);
        assert_eq!(seconds(3), [40, 40, 40]);
    }

    /// The first line is libFuzzer's own (LLVM 20, `Fuzzer::WriteUnitToFileWithPrefix`).
    #[test]
    fn quoted_messages_are_not_taken_for_libfuzzers_own() {
        let said = "artifact_prefix='/out/artifacts/counter_ops/'; Test unit written to \
                    /out/artifacts/counter_ops/crash-d5d736846b55992f257a0eaf7ddc4fea91a7fe0b";
        assert!(is_of_an_artifact(said));
        for other in ["Test unit written to ARTIFACT", "artifact_prefix='./'", "", "k0=v1"] {
            assert!(!is_of_an_artifact(other), "{other}");
        }
    }
}
