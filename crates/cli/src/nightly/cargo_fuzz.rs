//! Runs `cargo fuzz`, and ends it when the nightly run is stopped.

use highwater_base::process_group::Group;
use highwater_fuzzing::FuzzTarget;
use std::io::{Read, Seek};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

/// The wrapper of rustc in Highwater's own fuzz crate, which leaves the simulator of nodes without coverage counters.
const WRAPPER: &str = "cover-nodes";

/// A fuzz crate that is built.
#[derive(Clone, Copy)]
pub(super) struct CargoFuzz<'p> {
    project: &'p Path,
    /// The argument that selects another Rust than the user's.
    toolchain: Option<&'static str>,
    has_nodes: bool,
}

/// How a command has ended, and its standard error. It has no status if it was stopped.
pub(super) type CommandResult = (Option<ExitStatus>, String);

impl<'p> CargoFuzz<'p> {
    /// Builds these targets, and no others. A crate that needs nightly Rust gets it, if that is installed.
    pub(super) fn build(
        project: &'p Path,
        targets: &[FuzzTarget],
        has_nodes: bool,
        proceed: &dyn Fn() -> bool,
    ) -> Result<Self, String> {
        if !project.join("Cargo.toml").is_file() {
            return Err(format!(
                "{}: no fuzz crate here; run it in the project's folder, or give --no-fuzz",
                project.display()
            ));
        }
        let hint = "it needs a C++ compiler and cargo-fuzz (cargo install cargo-fuzz --locked)";
        let build_one = |fuzz: Self, target: &FuzzTarget| {
            let (status, stderr) = run(fuzz.command("build").arg(target.name), proceed)
                .map_err(|error| format!("cargo cannot be run: {error}; {hint}"))?;
            let why =
                stderr.lines().find(|line| line.starts_with("error")).unwrap_or(stderr.trim());
            let failed = || format!("cargo fuzz build fails: {why}; {hint}");
            status.filter(ExitStatus::success).map(|_| fuzz).ok_or_else(failed)
        };
        let build =
            |toolchain| targets.iter().try_fold(Self { project, toolchain, has_nodes }, build_one);
        build(None).or_else(|why| build(Some("+nightly")).map_err(|_| why))
    }

    /// Without sanitizers, which are slow: the targets look for violations.
    pub(super) fn command(self, command: &str) -> Command {
        let mut cargo = Command::new("cargo");
        cargo.args(self.toolchain).args(["fuzz", command, "--sanitizer", "none", "--fuzz-dir"]);
        cargo.arg(self.project).env("RUSTUP_AUTO_INSTALL", "0");
        // `cargo run` sets these for this program, and they could select another toolchain.
        cargo.env_remove("CARGO").env_remove("RUSTC");
        // Workflows often force colours, which would hide the line that begins with `error`.
        cargo.env("CARGO_TERM_COLOR", "never");
        if let Some(wrapper) = self.wrapper() {
            let target = std::env::var_os("CARGO_TARGET_DIR").map(PathBuf::from);
            let target = target.unwrap_or_else(|| self.project.join("target"));
            cargo.arg("--target-dir").arg(target.join(WRAPPER)).env("RUSTC_WRAPPER", wrapper);
        }
        cargo
    }

    /// The fuzz crate's [`WRAPPER`], unless it would replace the user's.
    fn wrapper(self) -> Option<PathBuf> {
        let script = self.project.join(WRAPPER).canonicalize().ok();
        script.filter(|_| cfg!(unix) && self.has_nodes && !has_own_wrapper())
    }

    /// The beginning of the command with which a user runs a target.
    pub(super) fn typed(self) -> String {
        let toolchain = self.toolchain.map_or(String::new(), |it| format!(" {it}"));
        format!("cargo{toolchain} fuzz run --sanitizer none")
    }
}

/// Whether the environment or a configuration file of Cargo mentions a wrapper of rustc.
fn has_own_wrapper() -> bool {
    let variables = ["RUSTC_WRAPPER", "CARGO_BUILD_RUSTC_WRAPPER"].map(std::env::var_os);
    let here = std::env::current_dir().unwrap_or_default();
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo")));
    let folders = here.ancestors().map(|it| it.join(".cargo")).chain(home);
    let mut files = folders.flat_map(|it| [it.join("config.toml"), it.join("config")]);
    variables.iter().any(Option::is_some)
        || files.any(|it| std::fs::read_to_string(it).is_ok_and(|it| it.contains("rustc-wrapper")))
}

/// Runs a command for as long as `proceed` returns true. None of its processes outlives this one.
pub(super) fn run(
    command: &mut Command,
    proceed: &dyn Fn() -> bool,
) -> std::io::Result<CommandResult> {
    let mut log = tempfile::tempfile()?;
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log.try_clone()?);
    let (mut group, mut status) = (Group::start(command, None)?, None);
    while status.is_none() && proceed() {
        std::thread::sleep(Duration::from_millis(10));
        status = group.program().try_wait()?;
    }
    drop(group);
    let mut bytes = Vec::new();
    log.rewind()?;
    log.read_to_end(&mut bytes)?;
    Ok((status, String::from_utf8_lossy(&bytes).into_owned()))
}
