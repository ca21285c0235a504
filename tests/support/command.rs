//! Runs programs as a user would, with a time limit.

use crate::files::project;
use assert_cmd::Command;
use assert_cmd::assert::Assert;
use serde_json::Value;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Time limit of a command. On a busy machine the commands of tests take a tenth of it.
pub const LIMIT: Duration = Duration::from_secs(600);

/// The options of a `nightly` that this number of sequences ends. Its deadline is beyond [`LIMIT`].
pub fn night_of(sequences: u64) -> String {
    format!("--for 9h --sequences {sequences}")
}

/// The exit codes for clean, violated and undecided.
pub const ANY_VERDICT: &[i32] = &[0, 1, 3];

/// The exit codes for clean and undecided: a short nightly run may not test every invariant.
pub const NO_VIOLATION: &[i32] = &[0, 3];

/// The option of `nightly` for tests whose result needs shrunk findings. The default is too short on a busy machine.
pub const SHRINK_ALL: &str = "--shrink-for=9h";

/// The file of the program `highwater`.
pub fn executable() -> PathBuf {
    static BUILT: LazyLock<PathBuf> = LazyLock::new(|| built("highwater"));
    BUILT.clone()
}

/// Brings a program of the workspace up to date, and returns its file. Cargo does that only for its own package's tests.
pub(crate) fn built(name: &str) -> PathBuf {
    let tests = std::env::current_exe().unwrap();
    // A test is below `PROFILE/build`.
    let inner = tests.ancestors().find(|it| it.ends_with("build"));
    let folder = inner.and_then(Path::parent).expect("cargo's layout of tests is known");
    let profile = folder.file_name().filter(|&it| it != "debug").unwrap_or("dev".as_ref());
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--workspace", "--bin", name, "--profile"]).arg(profile);
    cargo.arg("--message-format=json-render-diagnostics");
    // It may have to wait for another build.
    let built = cargo.timeout(6 * LIMIT).current_dir(project(".")).assert().success();
    serde_json::Deserializer::from_slice(&built.get_output().stdout)
        .into_iter::<Value>()
        .find_map(|message| message.unwrap()["executable"].as_str().map(PathBuf::from))
        .expect("cargo names the program")
}

/// `highwater`, which is killed after the limit: then it has no exit code.
pub fn command() -> Command {
    limited(executable())
}

/// Another program, with the same limit.
pub fn limited(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.timeout(LIMIT);
    command
}

/// Runs `highwater` in a folder of its own, and makes sure that it ends with this code.
pub fn highwater(arguments: &[&str], code: i32) -> Assert {
    Folder::new().command("").args(arguments).assert().code(code)
}

/// The same with the words of a line as arguments.
pub fn run(line: &str, code: i32) -> Assert {
    Folder::new().run(line, code)
}

/// A temporary folder in which `highwater` runs.
pub struct Folder(TempDir);

impl Folder {
    pub fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Writes a file, and returns its path.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
        std::fs::write(self.path(name), content).unwrap();
        self.path(name)
    }

    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    /// `highwater` with the words of a line as arguments. Add absolute paths with `arg`: they may contain blanks.
    pub fn command(&self, line: &str) -> Command {
        let mut command = command();
        command.current_dir(&self.0).args(line.split_whitespace());
        command
    }

    /// Runs that command, and makes sure that it ends with this code.
    pub fn run(&self, line: &str, code: i32) -> Assert {
        self.command(line).assert().code(code)
    }
}

/// The output of a command that has ended.
pub trait Printed {
    /// Standard output.
    fn text(&self) -> String;

    /// Standard output with single blanks between its words, so that wrapping does not matter.
    fn words(&self) -> String {
        self.text().split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Standard output, parsed.
    fn json(&self) -> Value {
        serde_json::from_str(&self.text()).unwrap()
    }

    /// Standard error.
    fn errors(&self) -> String;
}

impl Printed for Assert {
    fn text(&self) -> String {
        String::from_utf8(self.get_output().stdout.clone()).unwrap()
    }

    fn errors(&self) -> String {
        String::from_utf8(self.get_output().stderr.clone()).unwrap()
    }
}

/// Waits for a condition that another process brings about.
pub fn until(what: &str, mut is_so: impl FnMut() -> bool) {
    let started = Instant::now();
    while !is_so() {
        assert!(started.elapsed() < LIMIT, "{what}: not after {LIMIT:?}");
        std::thread::sleep(Duration::from_millis(1));
    }
}
