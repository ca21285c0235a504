//! One process of the program: its pipes, and its limits of time and memory.

use crate::arguments::{HIDDEN_VARIABLE, Source};
use crate::experiment::Experiment;
use crate::failure::excerpt;
use crate::hello::PROTOCOL;
use highwater_base::parallel::lock;
use highwater_base::process_group::Group;
use highwater_engine::system::step_limit;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::collections::VecDeque;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{ChildStderr, ChildStdin, ChildStdout, Stdio};
use std::sync::{Arc, Mutex, Weak};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};

const LINE_MAX: u64 = 16 << 20;
const MEMORY_VARIABLE: &str = "HIGHWATER_PROGRAM_MIB";
const MEMORY_MIB: u64 = 4096;
/// If it is set, the program's standard error is passed on.
const STDERR_VARIABLE: &str = "HIGHWATER_STDERR";
/// Number of bytes of standard error that are kept.
const ERRORS_MAX: usize = 2000;
const LOOKS_PER_SECOND: u32 = 4;
/// The time in which a process may exit by itself, and so save its coverage or its profile.
const EXIT_TIME: Duration = Duration::from_secs(5);

/// Why there is no answer.
#[derive(Clone)]
pub(crate) enum Silence {
    Died(String),
    Limit(String),
    /// Either of these during an [`Experiment`], with the program's own words for that.
    Experiment(String),
}

pub(crate) struct Child {
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    watched: Arc<Mutex<Watched>>,
    errors: Arc<Mutex<VecDeque<u8>>>,
    listener: JoinHandle<()>,
    /// Its last answer.
    pub line: String,
    scratch: tempfile::TempDir,
}

struct Watched {
    /// The process, or the limit for which it was killed.
    group: Result<Group, Silence>,
    /// How often the watchdog has polled while the current answer was pending.
    waiting: Option<u64>,
}

impl Child {
    /// Starts a process, and reads its answer to `hello`. One that only [rebuilds](crate::program::Program::is_rebuilding)
    /// nodes is not asked for what their states hide, which is slow to find.
    pub(crate) fn start(source: &Source, only_rebuilds: bool) -> Result<Self, String> {
        // Nodes that use real files sync them thousands of times a second.
        let scratch = tempfile::TempDir::with_prefix_in("highwater-", "/dev/shm")
            .or_else(|_| tempfile::TempDir::with_prefix("highwater-"))
            .map_err(|why| format!("cannot make a temporary folder: {why}"))?;
        let mut command = source.command(scratch.path())?;
        if only_rebuilds {
            command.env_remove(HIDDEN_VARIABLE);
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut group = Group::start(&mut command, Some(scratch.path()))
            .map_err(|why| format!("cannot start {}: {why}", command.get_program().display()))?;
        let process = group.program();
        let pipes = process.stdin.take().zip(process.stdout.take()).zip(process.stderr.take());
        let ((input, output), stderr) = pipes.expect("all three are pipes");
        let (watched, errors) =
            (Arc::new(Mutex::new(Watched { group: Ok(group), waiting: None })), Arc::default());
        let (weak, kept) = (Arc::downgrade(&watched), Arc::clone(&errors));
        let folder = scratch.path().to_owned();
        spawn(move || watch(&weak, &folder));
        let listener = spawn(move || listen(stderr, &kept));
        let hello = json!({"op": "hello", "protocol": PROTOCOL, "scratch": scratch.path().to_string_lossy()});
        let (output, line) = (BufReader::new(output), String::new());
        let mut child = Self { input, output, watched, errors, listener, line, scratch };
        child.send(&format!("{hello}\n"));
        match child.receive() {
            Ok(()) => Ok(child),
            Err(Silence::Died(why) | Silence::Limit(why) | Silence::Experiment(why)) => {
                Err(format!("the program does not answer hello: it {why}{}", child.last_errors()))
            }
        }
    }

    /// Closes the input of each, and gives them all a moment before their groups are killed.
    pub(crate) fn close_all(children: impl Iterator<Item = Self>) {
        let mut closed = Vec::new();
        for Self { input, mut output, watched, listener, scratch, .. } in children {
            drop(input);
            // A profiler may print more than a pipe holds.
            spawn(move || std::io::copy(&mut output, &mut std::io::sink()));
            closed.push((watched, listener, scratch));
        }
        let deadline = Instant::now() + EXIT_TIME;
        let wait_until = |is_done: &dyn Fn() -> bool| {
            while !is_done() && Instant::now() < deadline {
                sleep(Duration::from_millis(1));
            }
        };
        for (watched, listener, _scratch) in closed {
            wait_until(&|| match &mut lock(&watched).group {
                Ok(group) => !matches!(group.program().try_wait(), Ok(None)),
                Err(_) => true,
            });
            drop(watched);
            if std::env::var_os(STDERR_VARIABLE).is_some() {
                wait_until(&|| listener.is_finished());
            }
        }
    }

    /// Writes to the program. A write error is reported by the next [`Child::receive`].
    pub(crate) fn send(&mut self, lines: &str) {
        lock(&self.watched).waiting = Some(0);
        let _ = self.input.write_all(lines.as_bytes());
    }

    /// Reads the next answer into `line`.
    pub(crate) fn receive(&mut self) -> Result<(), Silence> {
        let mut bytes = std::mem::take(&mut self.line).into_bytes();
        bytes.clear();
        lock(&self.watched).waiting = Some(0);
        let _ = self.output.by_ref().take(LINE_MAX).read_until(b'\n', &mut bytes);
        lock(&self.watched).waiting = None;
        match bytes.last() {
            Some(b'\n') => {}
            _ if bytes.len() as u64 == LINE_MAX => {
                return Err(Silence::Limit("gives an answer beyond the limit of 16 MiB".into()));
            }
            _ => return Err(self.cause_of_end()),
        }
        self.line = String::from_utf8(bytes)
            .unwrap_or_else(|it| String::from_utf8_lossy(it.as_bytes()).into());
        Ok(())
    }

    fn cause_of_end(&self) -> Silence {
        if let Some(experiment) = Experiment::in_progress(self.scratch.path()) {
            return Silence::Experiment(experiment.error);
        }
        // The exit status and the rest of standard error arrive shortly after standard output closes.
        for left in (0..1000).rev() {
            match &mut lock(&self.watched).group {
                Err(limit) => return limit.clone(),
                Ok(group) => {
                    if let Ok(Some(status)) = group.program().try_wait()
                        && (self.listener.is_finished() || left == 0)
                    {
                        return Silence::Died(format!("has ended ({status})"));
                    }
                }
            }
            sleep(Duration::from_millis(2));
        }
        Silence::Died("has closed its standard output".into())
    }

    /// Parses the last answer. `step` is the request, for error messages.
    pub(crate) fn parse<T: DeserializeOwned>(&self, step: &str) -> Result<T, String> {
        if !self.line.trim_start().starts_with('{') {
            return Err(self.complaint(
                step,
                "it is not a JSON object; print only to standard error",
                0,
            ));
        }
        serde_json::from_str(&self.line).map_err(|why| {
            let again = serde_path_to_error::deserialize::<_, T>(
                &mut serde_json::Deserializer::from_str(&self.line),
            );
            let words = again.err().map_or(why.to_string(), |it| it.to_string());
            // A library has written this JSON, so the path and the excerpt say more than a column.
            let column = format!(" at line {} column {}", why.line(), why.column());
            let words = if why.is_data() { words.trim_end_matches(&column) } else { &words };
            self.complaint(step, words, why.column())
        })
    }

    /// Describes what is wrong with its last answer, at byte `place`.
    pub(crate) fn complaint(&self, step: &str, why: &str, place: usize) -> String {
        // Standard error may not have been read to its end yet.
        sleep(Duration::from_millis(100));
        let (step, answer) = (excerpt(step, 0), excerpt(&self.line, place));
        format!(
            "the program's answer breaks {PROTOCOL}: {why}\n  step:   {step}\n  answer: {answer}{}",
            self.last_errors()
        )
    }

    fn last_errors(&self) -> String {
        let text = String::from_utf8_lossy(lock(&self.errors).make_contiguous()).into_owned();
        let last = text.lines().skip(text.lines().count().saturating_sub(12));
        let last: String = last.map(|line| format!("\n  {line}")).collect();
        if last.is_empty() { last } else { format!("\nIts standard error ends with:{last}") }
    }
}

fn listen(mut stderr: ChildStderr, kept: &Mutex<VecDeque<u8>>) {
    let (mut buffer, is_shown) = ([0; 8192], std::env::var_os(STDERR_VARIABLE).is_some());
    while let Ok(length @ 1..) = stderr.read(&mut buffer) {
        if is_shown {
            let _ = std::io::stderr().write_all(&buffer[..length]);
        }
        let mut kept = lock(kept);
        kept.extend(&buffer[..length]);
        let surplus = kept.len().saturating_sub(ERRORS_MAX);
        kept.drain(..surplus);
    }
}

/// Kills the process at a limit. It counts polls instead of seconds, so that a suspended machine causes no timeout.
fn watch(watched: &Weak<Mutex<Watched>>, scratch: &Path) {
    let (seconds, too_slow) = step_limit();
    let mib = std::env::var(MEMORY_VARIABLE)
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or(MEMORY_MIB);
    let (mut experiment, mut its_looks) = (None, 0);
    loop {
        sleep(Duration::from_secs(1) / LOOKS_PER_SECOND);
        let Some(watched) = watched.upgrade() else { return };
        let Watched { group, waiting } = &mut *lock(&watched);
        *waiting = waiting.map(|looks| looks + 1);
        let earlier = std::mem::replace(&mut experiment, Experiment::in_progress(scratch));
        its_looks = if earlier.is_some() && earlier == experiment { its_looks + 1 } else { 0 };
        let looks = |seconds: u64| seconds.saturating_mul(LOOKS_PER_SECOND.into());
        // Killing the process removes its folder.
        let silence = |why| match &experiment {
            Some(Experiment { error, .. }) => Silence::Experiment(error.clone()),
            None => Silence::Limit(why),
        };
        if group.is_err() {
            return;
        } else if *waiting > Some(looks(seconds))
            || its_looks > looks(Experiment::seconds_max(seconds))
        {
            *group = Err(silence(too_slow.clone()));
        } else if group.as_ref().is_ok_and(|it| it.memory() >> 20 > mib) {
            *group = Err(silence(format!(
                "takes more than {mib} MiB of memory. If it needs that, raise {MEMORY_VARIABLE}"
            )));
        }
    }
}
