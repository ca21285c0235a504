//! Runs the fuzz targets with `cargo fuzz`, each for its share of the time.

use super::cargo_fuzz::{self, CargoFuzz};
use super::corpora;
use super::journal::Journal;
use super::plan::{FuzzPlan, NightlyError};
use crate::report::{Ending, NightlyFinding, Stage, Symptoms};
use highwater_base::files::{files_in, name_of, save_beside};
use highwater_base::parallel;
use highwater_base::text::{counted, shell_quoted};
use highwater_engine::model::Checked;
use highwater_engine::watch::{PanicWords, step_limit};
use highwater_fuzzing::{FuzzTarget, MODEL_VARIABLE, OUT_VARIABLE};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// Maximum number of starts of libFuzzer, which exits at each finding.
const STARTS_MAX: u32 = 4;
/// Seconds after which libFuzzer calls a single input too slow.
const INPUT_SECONDS_MAX: u32 = 20;
/// Maximum size of an input that a finding quotes.
const QUOTED_BYTES_MAX: usize = 8192;

/// The texts before and after the path prefix in libFuzzer's line about a saved file.
const ARTIFACT_WRITTEN: [&str; 2] = ["artifact_prefix='", "'; Test unit written to "];

/// The fuzz stage of a nightly run.
struct Fuzzing<'j, M: Checked> {
    journal: &'j Journal<'j, M>,
    plan: &'j FuzzPlan,
    cargo: CargoFuzz<'j>,
}

/// Builds the targets and runs them, as many at once as there are threads.
pub(super) fn run<M: Checked>(journal: &Journal<'_, M>, on_stage: &mut dyn FnMut(&str)) {
    let targets = journal.plan.targets;
    let Some(plan) = journal.plan.fuzz.as_ref().filter(|_| !targets.is_empty()) else {
        let why = match targets {
            [] => "the model registers no fuzz targets",
            _ => &journal.plan.no_fuzz_reason,
        };
        return journal.stage("fuzz", || (Ending::LeftOut, why.into()));
    };
    on_stage("building the fuzz targets");
    let mut cargo = None;
    let has_nodes = journal.plan.model.facts().has_nodes;
    let build = || CargoFuzz::build(&plan.project, targets, has_nodes, journal.proceed);
    journal.stage("fuzz build", || match build() {
        Ok(built) => {
            cargo = Some(built);
            (Ending::Ran, "built the fuzz targets".into())
        }
        Err(_) if !(journal.proceed)() => (Ending::Interrupted, "stopped while building".into()),
        Err(reason) => (Ending::NotRun, reason),
    });
    on_stage("fuzz targets");
    journal.begin("fuzz");
    let stages: Vec<_> = targets.iter().map(|_| OnceLock::new()).collect();
    if let Some(cargo) = cargo {
        Fuzzing { journal, plan, cargo }.fuzz_all(&stages);
    }
    for (&target, stage) in targets.iter().zip(stages) {
        let not_built = || (Ending::NotRun, "the fuzz targets could not be built".into());
        match stage.into_inner() {
            Some(stage) => journal.state().stages.push(stage),
            None => journal.stage(&name(target), not_built),
        }
    }
}

fn name(target: FuzzTarget) -> String {
    format!("fuzz {}", target.name)
}

/// How long a target runs. Each worker fuzzes for half of the nightly run's time budget.
fn share(night: Duration, target: FuzzTarget, targets: usize, workers: usize) -> Duration {
    let fuzzing = night / 2;
    if workers >= targets {
        return fuzzing;
    }
    (fuzzing * target.quarters * workers as u32 / 4).min(fuzzing)
}

/// How long a target may run beyond its share. libFuzzer times only inputs, but a mutator or `init` can block too.
fn overtime() -> Duration {
    Duration::from_secs(step_limit().0.saturating_mul(2))
}

/// Statistics printed by libFuzzer.
#[derive(Default)]
struct Stats {
    executions: u64,
    edges: u64,
    /// The last execution with new coverage.
    last_new: u64,
}

impl<M: Checked> Fuzzing<'_, M> {
    /// Runs the targets, as many at a time as this pool has threads. A target that never starts gets no stage.
    fn fuzz_all(&self, stages: &[OnceLock<Stage>]) {
        let (Journal { plan: night, proceed, .. }, next) = (self.journal, AtomicUsize::new(0));
        let workers = parallel::threads().min(night.targets.len());
        let work = || {
            while let index = next.fetch_add(1, Ordering::Relaxed)
                && let Some(&target) = night.targets.get(index).filter(|_| proceed())
            {
                let started = Instant::now();
                let fuzzed =
                    self.fuzz(target, share(night.duration, target, night.targets.len(), workers));
                let (ending, did) =
                    fuzzed.unwrap_or_else(|error| (Ending::NotRun, error.to_string()));
                let seconds = started.elapsed().as_secs_f64();
                let _ =
                    stages[index].set(Stage { seconds, ..Stage::new(&name(target), ending, did) });
            }
        };
        parallel::map(workers, |_| work());
    }

    /// Runs a target for `share`, starting libFuzzer again after each finding.
    fn fuzz(&self, target: FuzzTarget, share: Duration) -> Result<(Ending, String), NightlyError> {
        let (journal, started) = (self.journal, Instant::now());
        let artifacts = absolute(&journal.plan.out.join("artifacts").join(target.name))?;
        let earlier = artifacts_in(&artifacts)?;
        let (mut stats, mut known) = (Stats::default(), Vec::<PathBuf>::new());
        for start in 1..=STARTS_MAX {
            let time = share.saturating_sub(started.elapsed());
            if start > 1 && (time < Duration::from_secs(1) || !(journal.proceed)()) {
                break;
            }
            let (status, log) = self.start(target, time, &artifacts)?;
            let (out, seed) = (&journal.plan.out, journal.plan.seed);
            let stem = format!("fuzz-{}-{seed}-{start}", target.name);
            let log_file = save_beside(out, &stem, ".log", log.as_bytes())
                .inspect_err(|error| journal.cannot_write(out, error));
            stats.add(&log);
            let mut new = artifacts_in(&artifacts)?;
            // The artifact of an earlier nightly run counts only if its input has failed again.
            new.retain(|file| !earlier.contains(file) || names_artifact(&log, file));
            new.retain(|file| !known.contains(file));
            new.iter().try_for_each(|artifact| self.note(target, artifact, &log))?;
            if status.is_none() && (journal.proceed)() {
                let why = format!(
                    "has not ended {} s after its time, and was stopped{}. If it is only slow, raise \
                     HIGHWATER_STEP_SECONDS",
                    overtime().as_secs(),
                    log_file.map_or(String::new(), |file| format!(": see {}", file.display()))
                );
                return Ok((Ending::NotRun, why));
            }
            let is_known_again = new.is_empty() && log.lines().any(is_of_an_artifact);
            let failure = status.filter(|status| !status.success() && !is_known_again);
            if let Some(status) = failure.filter(|_| new.is_empty()) {
                let is_why = |line: &&str| line.to_lowercase().starts_with("error");
                let why = log.lines().find(is_why).unwrap_or("see its log");
                return Ok((Ending::NotRun, format!("ended with {status}: {why}")));
            }
            known.extend(new);
            if failure.is_none() {
                break;
            }
        }
        let found = known.len();
        let is_idle = stats.executions == 0 && found == 0 && (journal.proceed)();
        let ending = if is_idle { Ending::NotRun } else { journal.ending() };
        Ok((ending, stats.in_words(started.elapsed(), found)))
    }

    /// Runs libFuzzer once, with the corpus of earlier nightly runs and the seeds.
    fn start(
        &self,
        target: FuzzTarget,
        time: Duration,
        artifacts: &Path,
    ) -> Result<cargo_fuzz::CommandResult, NightlyError> {
        let night = self.journal.plan;
        let corpus = absolute(&self.plan.corpora.join(target.name))?;
        let seeds = night.corpus.join(target.seeds);
        let seeds = seeds.canonicalize().map_err(|error| NightlyError::new(seeds, error))?;
        let mut cargo = self.cargo.command("run");
        cargo.arg(target.name).arg(corpus).arg(seeds).arg("--");
        // 0 would be no limit.
        cargo.arg(format!("-max_total_time={}", time.as_secs().max(1)));
        cargo.arg(format!("-artifact_prefix={}/", artifacts.display()));
        cargo.arg(format!("-timeout={INPUT_SECONDS_MAX}"));
        // Each shard of a nightly run has its own seed.
        cargo.arg(format!("-seed={}", seed_of(night.seed, night.shard.0)));
        cargo.arg("-print_final_stats=1");
        // The nightly run shrinks the artifacts itself.
        cargo.env(OUT_VARIABLE, "");
        cargo.env(MODEL_VARIABLE, night.model.title());
        let started = Instant::now();
        let limit = time.saturating_add(overtime());
        let proceed = || started.elapsed() < limit && (self.journal.proceed)();
        cargo_fuzz::run(&mut cargo, &proceed).map_err(|error| NightlyError::new("cargo", error))
    }

    /// Records a file that libFuzzer saved: as a scenario if its operations violate a property, else unchanged.
    fn note(&self, target: FuzzTarget, artifact: &Path, log: &str) -> Result<(), NightlyError> {
        let (journal, stage) = (self.journal, &name(target));
        let bytes = std::fs::read(artifact).map_err(|error| NightlyError::new(artifact, error))?;
        if target.takes_operations
            && let Ok(input) = journal.plan.codec.decode(&journal.plan.model, &bytes)
            && !corpora::note_if_violating(journal, input, stage).failures.is_empty()
        {
            return Ok(());
        }
        let (explanation, signature, symptoms) = crash_in(log, target, artifact);
        let (file, mut explanation) =
            (artifact.display().to_string(), explanation.trim().to_owned());
        let run = format!("{} {}", self.cargo.typed(), target.name);
        if bytes.len() <= QUOTED_BYTES_MAX {
            let digits: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
            explanation += &format!(
                "\n\nWithout the file:\n  echo {digits} | xxd -r -p >input\n  {run} input"
            );
        }
        let finding = NightlyFinding {
            command: Some(format!("{run} {}", shell_quoted(&file))),
            file: Some(file),
            ..NightlyFinding::other(signature, stage, explanation)
        };
        journal.note_with(finding, symptoms);
        Ok(())
    }
}

/// What a log says about a crash, with its signature and its symptoms. Each night has another input, so the crash is
/// named by the place of the panic, or as `timeout` or `oom`.
fn crash_in<'l>(log: &'l str, target: FuzzTarget, artifact: &Path) -> (&'l str, String, Symptoms) {
    let explanation = match log.find("panicked at") {
        Some(start) => log[start..].split("stack backtrace:").next().unwrap_or_default(),
        None => log.lines().rev().find(|line| line.starts_with("SUMMARY")).unwrap_or("no panic"),
    };
    let panic =
        explanation.strip_prefix("panicked at ").and_then(|it| it.split_once(char::is_whitespace));
    let panic = panic.map(|(place, message)| PanicWords {
        place: place.trim_end_matches(':').rsplit('/').next(),
        message: message.lines().next().unwrap_or_default(),
    });
    let name = name_of(artifact);
    let site = panic.and_then(|it| it.place).or(name.split('-').next()).unwrap_or_default();
    let signature = format!("fuzz-{}-{site}", target.name);
    let panics = panic.into_iter().map(|it| format!("{} {}", target.name, it.gist())).collect();
    (explanation, signature.clone(), Symptoms { panics, ..Symptoms::named(&signature) })
}

/// Whether this line is libFuzzer's message about a saved input.
fn is_of_an_artifact(line: &str) -> bool {
    let [prefix, middle] = ARTIFACT_WRITTEN;
    line.strip_prefix(prefix).is_some_and(|rest| rest.contains(middle))
}

/// Whether libFuzzer says in this log that it has saved `file`.
fn names_artifact(log: &str, file: &Path) -> bool {
    let name = name_of(file);
    log.lines().any(|line| is_of_an_artifact(line) && line.ends_with(&*name))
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

impl Stats {
    fn in_words(&self, time: Duration, artifacts: usize) -> String {
        let Self { executions, edges, last_new } = self;
        let rate = *executions as f64 / time.as_secs_f64();
        let found = match artifacts {
            0 => "nothing found".into(),
            found => counted(found as u64, "artifact"),
        };
        // Unseen behaviour cannot be estimated, because each input builds on earlier ones.
        let since = executions.saturating_sub(*last_new);
        format!(
            "{executions} executions ({rate:.0}/s, nothing new in the last {since}), {edges} edges covered, {found}"
        )
    }

    fn add(&mut self, log: &str) {
        let number = |text: &str| text.split_whitespace().next()?.parse::<u64>().ok();
        let executions = log
            .lines()
            .find_map(|line| number(line.strip_prefix("stat::number_of_executed_units:")?));
        // Lines such as `#1234 NEW    cov: 77`, counted from the start of this run.
        let new = log.lines().filter(|line| line.contains(" NEW ") || line.contains("\tNEW "));
        let new = new.filter_map(|line| number(line.strip_prefix('#')?)).max();
        self.last_new = new.map_or(self.last_new, |new| self.executions + new);
        // A run that was stopped prints no statistics.
        self.executions += executions.or(new).unwrap_or(0);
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
        let stderr = "artifact_prefix='/out/artifacts/counter_ops/'; Test unit written to \
                    /out/artifacts/counter_ops/crash-d5d736846b55992f257a0eaf7ddc4fea91a7fe0b";
        assert!(is_of_an_artifact(stderr));
        for other in ["Test unit written to ARTIFACT", "artifact_prefix='./'", "", "k0=v1"] {
            assert!(!is_of_an_artifact(other), "{other}");
        }
    }
}
