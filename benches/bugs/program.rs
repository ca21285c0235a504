//! Builds a program and runs its `search`. It knows only the command line, so the program may be of another commit.

use crate::{Finding, Result, processor_seconds};
use nix::sys::resource::UsageWho;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

/// The runs in the first round of a search.
const FIRST_ROUND: u64 = 512;

/// Builds `highwater`, or a file or a folder of `examples`, and returns the executable.
pub(crate) fn build(name: &str) -> Result<PathBuf> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args([
        "build",
        "--quiet",
        "--locked",
        "--release",
        "--message-format=json-render-diagnostics",
    ]);
    let manifest = format!("examples/{name}/Cargo.toml");
    if Path::new(&manifest).exists() {
        // The folder and the flags of `.ci/checks/real-code`, so that these workspaces share what they can.
        cargo.args(["--manifest-path", &manifest, "--target-dir", "target/real-code"]);
        cargo.env("RUSTFLAGS", "--cfg tokio_unstable");
    } else if Path::new(&format!("examples/{name}/go.mod")).exists() {
        // The table passes the result to `highwater` by `--program=`.
        if !Command::new(format!("examples/{name}/build")).arg("target/go").status()?.success() {
            return Err(format!("go cannot build {name}").into());
        }
        cargo.args(["--bin", "highwater"]);
    } else if name == "highwater" {
        cargo.args(["--bin", name]);
    } else {
        cargo.args(["--example", name]);
    }
    let output = cargo.stderr(Stdio::inherit()).output()?;
    let messages = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
    let built = messages
        .map_while(std::result::Result::ok)
        .filter_map(|it| it["executable"].as_str().map(PathBuf::from));
    Ok(built
        .last()
        .filter(|_| output.status.success())
        .ok_or(format!("cargo cannot build {name}"))?)
}

/// The runs to the first violation, without the time that shrinking takes.
pub(crate) fn runs(
    program: &Path,
    arguments: &[String],
    limit: &str,
    seed: u64,
) -> Result<Option<u64>> {
    let mut arguments = arguments.to_vec();
    arguments.retain(|it| !it.starts_with("--shrink-for="));
    arguments.push("--shrink-for=1ms".into());
    Ok(search(program, &arguments, limit, seed)?.map(|it| it.runs))
}

/// A search reports only one kind of violation of its last round, which may not be the first. That can multiply a small
/// count, so the runs before it are searched again.
pub(crate) fn search(
    program: &Path,
    arguments: &[String],
    limit: &str,
    seed: u64,
) -> Result<Option<Finding>> {
    let within = |limit: &str| search_once(program, &[arguments, &[limit.into()]].concat(), seed);
    let Some(mut first) = within(limit)? else { return Ok(None) };
    while (2..=FIRST_ROUND).contains(&first.runs)
        && let Some(earlier) = within(&format!("--sequences={}", first.runs - 1))?
    {
        first = Finding { steps: first.steps, ..earlier };
    }
    Ok(Some(first))
}

fn search_once(program: &Path, arguments: &[String], seed: u64) -> Result<Option<Finding>> {
    let out = tempfile::tempdir()?;
    let mut command = Command::new(program);
    // With a shell in between, the processor time of the nodes would not count.
    let arguments = arguments.iter().map(|it| it.replace("--program=", "--program=exec "));
    command.arg("search").args(arguments).args(["--seed", &seed.to_string()]);
    command.args(["--threads", "1", "--json", "--out"]).arg(out.path());
    let (started, before) = (Instant::now(), processor_seconds(UsageWho::RUSAGE_CHILDREN));
    let output = command.output().map_err(|why| format!("{}: {why}", program.display()))?;
    // The search reports its time on the clock, which includes the time of other processes.
    let share =
        (processor_seconds(UsageWho::RUSAGE_CHILDREN) - before) / started.elapsed().as_secs_f64();
    match output.status.code() {
        // A search of a few runs may be undecided.
        Some(0 | 3) => Ok(None),
        Some(1) => {
            let finding = finding_in(&serde_json::from_slice(&output.stdout)?, share);
            Ok(Some(finding.ok_or("the JSON of the search has no finding")?))
        }
        _ => {
            let errors = String::from_utf8_lossy(&output.stderr);
            Err(format!("seed {seed}: {}\n{}", output.status, errors.trim_end()).into())
        }
    }
}

fn finding_in(result: &Value, processor_share: f64) -> Option<Finding> {
    let firsts = result["groups"].as_array()?.iter().filter_map(|it| it["first_sequence"].as_u64());
    let scenarios = result["findings"].as_array()?.iter().map(|it| &it["scenario"]["operations"]);
    let runs = firsts.min()? + 1;
    // The search goes on to the end of its round.
    let share = processor_share * runs as f64 / result["sequences"].as_f64()?;
    Some(Finding {
        runs,
        seconds: result["timing"]["seconds"].as_f64()? * share,
        steps: scenarios.filter_map(|it| Some(it.as_array()?.len() as u64)).min(),
    })
}
