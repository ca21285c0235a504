//! Builds and runs other model checkers, and reads their output.

use crate::Subject;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

/// A program that visits all states of a subject.
pub(crate) struct Program {
    pub name: &'static str,
    pub threads: usize,
    command: (PathBuf, Vec<String>),
}

/// The result of a run.
#[derive(Clone, Copy)]
pub(crate) struct Ran {
    pub seconds: f64,
    /// The peak memory.
    pub bytes: u64,
}

/// Compiler options that Spin and rumur recommend.
const GCC: [&str; 5] = ["-O3", "-march=native", "-mcx16", "-std=gnu11", "-w"];

impl Program {
    /// Builds the programs of all available tools for a subject. Adds the tools' versions and options to `how`.
    pub(crate) fn all(subject: &Subject, how: &mut BTreeMap<&'static str, String>) -> Vec<Self> {
        let here = std::env::current_exe().expect("this program has a name");
        let own = |name, threads: usize| {
            let arguments = vec![name, subject.name].into_iter().map(str::to_owned);
            let arguments = arguments.chain([threads.to_string()]).collect();
            Self { name, threads, command: (here.clone(), arguments) }
        };
        how.insert("highwater", format!("this one, {}", env!("CARGO_PKG_VERSION")));
        let mut programs = vec![own("highwater", 1), own("highwater", 2)];
        if subject.file == "two_phase_commit" {
            programs.push(own("highwater, examples/two_phase_commit.rs", 2));
            programs.push(own("stateright", 2));
            how.insert("stateright", "0.31, breadth-first, in its own idiom".into());
        }
        match build_spin(subject) {
            Ok(spin) => {
                programs.extend(spin);
                let flags = "-DSAFETY -DNOREDUCE, -DBFS or -DBFS_PAR if breadth-first";
                how.insert("spin", format!("{}, {} {flags}", version("spin", "-V"), GCC.join(" ")));
            }
            Err(why) => _ = how.insert("spin", format!("left out: {why}")),
        }
        match build_rumur(subject) {
            Ok(rumur) => {
                programs.push(rumur);
                let flags = "--symmetry-reduction off";
                let version = version("rumur", "--version");
                how.insert("rumur", format!("{version}, {flags}, {}", GCC.join(" ")));
            }
            Err(why) => _ = how.insert("rumur", format!("left out: {why}")),
        }
        programs
    }

    /// Runs the program once.
    pub(crate) fn run(&self, subject: &Subject) -> Ran {
        let mut command = Command::new(&self.command.0);
        // A file, because a full pipe would block the tool.
        let (said, out) = (room().join("out"), File::create(room().join("out")).expect("a file"));
        command.args(&self.command.1).stdout(out).stderr(Stdio::null());
        command.current_dir(room());
        let started = Instant::now();
        let mut child = command.spawn().expect("it starts");
        let status = PathBuf::from(format!("/proc/{}/status", child.id()));
        let mut bytes = 0;
        while child.try_wait().expect("it can be waited for").is_none() {
            bytes = bytes.max(peak_memory(&status));
            std::thread::sleep(Duration::from_millis(2));
        }
        let mut seconds = started.elapsed().as_secs_f64();
        let text = std::fs::read_to_string(said).expect("it has ended");
        let said = |before: &str| number_before(&text, before);
        let states = said(" states,").unwrap_or_else(|| panic!("{}: {text}", self.name));
        // Spin also counts the state before the first step of its process.
        assert!([0, 1].contains(&(states as u64 - subject.states)), "{}: {text}", self.name);
        // Prefer the tool's own numbers: Spin's processes share memory, and some tools report time without startup.
        let shared = said("\ttotal shared memory usage").or(said("\ttotal actual memory usage"));
        bytes = shared.map_or(bytes, |megabytes| (megabytes * 1024.0 * 1024.0) as u64);
        seconds = said(" seconds alone").unwrap_or(seconds);
        Ran { seconds, bytes }
    }
}

/// The number in front of `words` in a text.
fn number_before(text: &str, words: &str) -> Option<f64> {
    let before = text.split(words).next().filter(|before| before.len() < text.len())?;
    before.split_whitespace().next_back()?.parse().ok()
}

/// Peak resident memory of a process, in bytes; 0 once it has ended.
fn peak_memory(status: &Path) -> u64 {
    let status = std::fs::read_to_string(status).unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kilobytes = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kilobytes.unwrap_or(0) * 1024
}

/// The folder for builds.
fn room() -> PathBuf {
    let room = std::env::temp_dir().join("highwater-versus");
    std::fs::create_dir_all(&room).expect("a folder can be made");
    room
}

fn source(subject: &Subject, extension: &str) -> PathBuf {
    let file = format!("versus/{}.{extension}", subject.file);
    Path::new(env!("CARGO_MANIFEST_DIR")).join(file)
}

/// Runs a tool, which must succeed.
fn call(command: &mut Command) -> Result<Output, String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.current_dir(room()).output();
    let output = output.map_err(|error| format!("{program} cannot be started: {error}"))?;
    if !output.status.success() {
        return Err(format!("{program} failed: {}", String::from_utf8_lossy(&output.stderr)));
    }
    Ok(output)
}

fn version(tool: &str, option: &str) -> String {
    let output = call(Command::new(tool).arg(option));
    output.map_or_else(|why| why, |output| String::from_utf8_lossy(&output.stdout).trim().into())
}

fn build_spin(subject: &Subject) -> Result<Vec<Program>, String> {
    let (bound, number) = subject.bound;
    let define = format!("-D{bound}={number}");
    call(Command::new("spin").args(["-a", &define]).arg(source(subject, "pml")))?;
    let ways = [
        ("spin, depth-first", 1, "-DDEPTH", "-w25"),
        ("spin, breadth-first", 1, "-DBFS", "-w25"),
        ("spin, breadth-first", 2, "-DBFS_PAR", "-u2"),
    ];
    let build = |(name, threads, way, option): (&'static str, usize, &str, &str)| {
        let program = room().join(format!("spin-{}-{number}{way}", subject.file));
        let flags = ["-DSAFETY", "-DNOREDUCE", "-DMEMLIM=16000", way, &define, "pan.c", "-o"];
        call(Command::new("gcc").args(GCC).args(flags).arg(&program))?;
        let options = ["-m1000000", option].map(str::to_owned).to_vec();
        Ok(Program { name, threads, command: (program, options) })
    };
    ways.into_iter().map(build).collect()
}

fn build_rumur(subject: &Subject) -> Result<Program, String> {
    let (bound, number) = subject.bound;
    let model = std::fs::read_to_string(source(subject, "m")).map_err(|error| error.to_string())?;
    let model = model.replace(&format!(": {bound};"), &format!(": {number};"));
    std::fs::write(room().join("model.m"), model).map_err(|error| error.to_string())?;
    let flags = ["--symmetry-reduction", "off", "--deadlock-detection", "off", "--threads", "2"];
    call(Command::new("rumur").args(flags).args(["--output", "model.c", "model.m"]))?;
    let program = room().join(format!("rumur-{}-{number}", subject.file));
    let libraries = ["-lpthread", "-latomic"];
    call(Command::new("gcc").args(GCC).args(["model.c", "-o"]).arg(&program).args(libraries))?;
    Ok(Program { name: "rumur", threads: 2, command: (program, Vec::new()) })
}
