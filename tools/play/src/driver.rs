//! The driver: a program that controls the system. Requests and answers are JSON, one object a line.

use highwater_base::process_group::Group;
use highwater_base::text::printable;
use serde_json::{Map, Value, json};
use std::fmt;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

/// Maximum length of an answer, in bytes.
const ANSWER_BYTES_MAX: u64 = 16 << 20;
/// Number of log lines in the error of a failed driver.
const LINES_SHOWN: usize = 10;
const BYTES_SHOWN: u64 = 4000;
/// Interval between checks for Ctrl-C.
const GLANCE: Duration = Duration::from_millis(100);
/// Time limit for the driver to exit after its standard input is closed.
const FAREWELL: Duration = Duration::from_secs(5);

/// Why there is no answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DriverError {
    /// The user has interrupted the run.
    Interrupted,
    /// The driver cannot be started.
    NotStarted(String),
    /// The driver or the system has failed: the reason, with the last lines of the log.
    Failed(String),
}

impl fmt::Display for DriverError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Interrupted => "stopped",
            Self::NotStarted(why) | Self::Failed(why) => why,
        })
    }
}

/// The error for a file or folder of a run that cannot be written.
pub(super) fn unwritable(place: &Path, error: &std::io::Error) -> DriverError {
    DriverError::NotStarted(format!("{}: {error}", place.display()))
}

/// Output of a driver.
enum Output {
    Line(Vec<u8>),
    /// The driver has closed its standard output.
    End,
}

/// A running driver.
pub(super) struct Driver<'g> {
    /// Kills the driver's processes when dropped.
    _group: Group,
    requests: Option<ChildStdin>,
    answers: Receiver<Output>,
    log: PathBuf,
    go_on: &'g dyn Fn() -> bool,
}

impl<'g> Driver<'g> {
    /// Starts the driver; its standard error goes to `log`.
    pub(super) fn start(
        mut command: Command,
        log: PathBuf,
        go_on: &'g dyn Fn() -> bool,
    ) -> Result<Self, DriverError> {
        let file = File::create(&log).map_err(|error| unwritable(&log, &error))?;
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(file);
        let mut group = Group::start(&mut command, None).map_err(|error| {
            let program = Path::new(command.get_program()).display();
            DriverError::NotStarted(format!("the driver {program} cannot be started: {error}"))
        })?;
        let requests = group.program().stdin.take();
        let (say, answers) = channel();
        if let Some(output) = group.program().stdout.take() {
            std::thread::spawn(move || listen(output, |heard| say.send(heard).is_ok()));
        }
        Ok(Self { _group: group, requests, answers, log, go_on })
    }

    /// Sends a request, and waits for the answer.
    pub(super) fn ask(
        &mut self,
        request: &Value,
        limit: Duration,
    ) -> Result<Map<String, Value>, DriverError> {
        let what = request["do"].as_str().unwrap_or_default();
        let line = format!("{request}\n");
        // Write errors are ignored: a driver that has exited may have left an answer with the reason.
        let _ = self.requests.as_mut().map(|to| to.write_all(line.as_bytes()));
        let end = Instant::now() + limit;
        let line = loop {
            if !(self.go_on)() {
                return Err(DriverError::Interrupted);
            }
            let left = end.saturating_duration_since(Instant::now());
            match self.answers.recv_timeout(left.min(GLANCE)) {
                Ok(Output::Line(line)) => break line,
                Ok(Output::End) | Err(RecvTimeoutError::Disconnected) => {
                    return Err(self.failed(&format!("it ended without an answer to `{what}`")));
                }
                Err(RecvTimeoutError::Timeout) if left.is_zero() => {
                    let limit = limit.as_secs_f64();
                    let why = format!("it did not answer `{what}` within {limit} s (--limit)");
                    return Err(self.failed(&why));
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
        };
        let text = String::from_utf8_lossy(&line);
        let answer: Result<Map<String, Value>, _> = serde_json::from_str(&text);
        let Ok(answer) = answer else {
            let start: String = text.trim_end().chars().take(200).collect();
            return Err(self.failed(&format!(
                "its answer to `{what}` is not a JSON object: {}",
                printable(&start)
            )));
        };
        match answer.get("error") {
            Some(Value::String(why)) => Err(self.failed(&format!("it gave up at `{what}`: {why}"))),
            Some(other) => Err(self.failed(&format!("it gave up at `{what}`: {other}"))),
            None => Ok(answer),
        }
    }

    /// The error of a failed driver, with its last output.
    pub(super) fn failed(&self, why: &str) -> DriverError {
        let log = self.log.display();
        let last = last_lines(&self.log);
        DriverError::Failed(if last.is_empty() {
            format!("the driver failed: {why}")
        } else {
            format!("the driver failed: {why}\nits last lines, of {log}:\n{last}")
        })
    }

    /// Stops the system and the driver. Returns the driver's last answer.
    pub(super) fn stop(mut self, limit: Duration) -> Result<Map<String, Value>, DriverError> {
        let answer = self.ask(&json!({"do": "stop"}), limit)?;
        self.requests = None;
        let end = Instant::now() + FAREWELL;
        // Further output is ignored until the driver exits.
        while let Ok(Output::Line(_)) =
            self.answers.recv_timeout(end.saturating_duration_since(Instant::now()))
        {}
        Ok(answer)
    }
}

/// Passes on the driver's output line by line, while the receiver accepts it.
fn listen(output: ChildStdout, mut say: impl FnMut(Output) -> bool) {
    let mut output = BufReader::new(output);
    loop {
        let mut line = Vec::new();
        let read = output.by_ref().take(ANSWER_BYTES_MAX).read_until(b'\n', &mut line);
        if !matches!(read, Ok(1..)) {
            say(Output::End);
            return;
        }
        if !say(Output::Line(line)) {
            return;
        }
    }
}

/// The end of a file, indented.
fn last_lines(file: &Path) -> String {
    let read = || {
        let mut file = File::open(file)?;
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(length.saturating_sub(BYTES_SHOWN)))?;
        let mut end = Vec::new();
        file.take(BYTES_SHOWN).read_to_end(&mut end)?;
        Ok::<_, std::io::Error>(end)
    };
    let end = read().unwrap_or_default();
    let end = String::from_utf8_lossy(&end);
    let lines: Vec<_> = end.lines().filter(|line| !line.trim().is_empty()).collect();
    let shown = &lines[lines.len().saturating_sub(LINES_SHOWN)..];
    shown
        .iter()
        .map(|line| format!("  {}\n", printable(line.trim())))
        .collect::<String>()
        .trim_end()
        .into()
}
