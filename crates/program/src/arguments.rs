//! Takes `--program` and `--kafka` from the command line. The other options are known only once the program runs.

use highwater_base::text::shell_quoted;
use highwater_cli::lab::Lab;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

/// If it is set, a program may report what the states of its nodes hide.
pub(crate) const HIDDEN_VARIABLE: &str = "HIGHWATER_HIDDEN";

/// The commands that work on a model. `play` has a `--kafka` of its own.
const COMMANDS: [&str; 11] = [
    "search", "explore", "live", "replay", "shrink", "ui", "ablate", "list", "report", "nightly",
    "corpus",
];

/// A lab whose help lists `--program` and `--kafka`.
#[doc(hidden)]
pub fn lab() -> Lab {
    Lab::new()
        .early_option(
            &COMMANDS,
            ["program", "COMMAND", "Check the nodes that this command runs, in any language"],
        )
        .early_option(
            &COMMANDS,
            ["kafka", "DIR", "Check the code of the Apache Kafka in this folder; needs a JDK"],
        )
}

/// Options that cannot be obeyed, with the reason.
const REFUSED: [(&str, &str); 5] = [
    (
        "--checkpoint",
        "a checkpoint cannot tell whether the program has changed; leave the option out",
    ),
    ("--resume", "a checkpoint cannot tell whether the program has changed; explore anew"),
    (
        "--hosts",
        "the processes cannot tell whether they have the same program; use --threads or --shard",
    ),
    ("--rust-test", "the nodes are not written in Rust; use `replay --regression`"),
    ("--symmetry", "the nodes of a program cannot be renamed; leave the option out"),
];

/// The variable that stands for the value of `--program`.
const PLACEHOLDER: &str = "PROGRAM";

/// Where the nodes come from.
pub(crate) enum Source {
    /// A command of the shell.
    Program(OsString),
    /// The folder of Apache Kafka.
    Kafka(PathBuf),
}

impl Source {
    /// The beginning of the commands that are suggested in the terminal. If the placeholder works there, it is used, so
    /// that a public log of CI need not show the command.
    pub(crate) fn typed(&self) -> String {
        match self {
            Self::Program(line) if std::env::var_os(PLACEHOLDER).as_ref() != Some(line) => {
                format!("highwater --program {}", shell_quoted(&line.to_string_lossy()))
            }
            _ => self.published(),
        }
    }

    /// The same for files. A command of the shell may contain a password.
    pub(crate) fn published(&self) -> String {
        match self {
            Self::Program(_) => format!("highwater --program \"${PLACEHOLDER}\""),
            Self::Kafka(folder) => {
                format!("highwater --kafka {}", shell_quoted(&folder.to_string_lossy()))
            }
        }
    }

    pub(crate) fn command(&self, scratch: &Path) -> Result<Command, String> {
        match self {
            Self::Kafka(folder) => highwater_kafka_driver::nodes(folder, scratch),
            Self::Program(line) => {
                let [shell, option] = if cfg!(windows) { ["cmd", "/C"] } else { ["/bin/sh", "-c"] };
                let mut command = Command::new(shell);
                // Otherwise each Python process has its own order of sets.
                command.arg(option).arg(line).env("PYTHONHASHSEED", "0");
                // Tells a library to guard the standard output at once.
                command.env("HIGHWATER_NODE", "1");
                // Code that runs before `hello` needs the folder too.
                command.env("HIGHWATER_SCRATCH", scratch);
                // Earlier releases refuse a hello with `notes` or `reports_hidden`, and programs may refuse a request with
                // a new field.
                command.env("HIGHWATER_NOTES", "1").env(HIDDEN_VARIABLE, "1");
                Ok(command)
            }
        }
    }
}

pub(crate) struct Invocation {
    pub source: Source,
    /// The rest of the command line.
    pub arguments: Vec<OsString>,
}

impl Invocation {
    /// `None` if the command line is for the built-in models.
    pub(crate) fn parse(all: Vec<OsString>) -> Result<Option<Self>, String> {
        let (mut words, mut arguments, mut sources) =
            (all.into_iter().peekable(), Vec::new(), Vec::new());
        while let Some(word) = words.next_if(|it| it != "--") {
            let (option @ ("--program" | "--kafka"), value) = split(&word) else {
                arguments.push(word);
                continue;
            };
            let value =
                value.map(OsString::from).or_else(|| words.next()).filter(|it| !it.is_empty());
            sources.push(match (option, value) {
                ("--program", Some(command)) => Ok(Source::Program(command)),
                ("--program", None) => {
                    Err("--program needs a command, as in --program 'python3 replica.py'; if a report says \"$PROGRAM\", put yours there")
                }
                (_, Some(folder)) => Ok(Source::Kafka(folder.into())),
                (_, None) => {
                    Err("--kafka needs the folder of an unpacked Apache Kafka, or of its jars")
                }
            });
        }
        let takes_model = arguments.get(1).is_some_and(|it| COMMANDS.iter().any(|name| it == name));
        let Some(source) = sources.pop().filter(|_| takes_model).transpose()? else {
            return Ok(None);
        };
        if !sources.is_empty() {
            return Err("give only one --program or --kafka".into());
        }
        if let Some((option, why)) =
            REFUSED.iter().find(|(option, _)| arguments.iter().any(|it| split(it).0 == *option))
        {
            return Err(format!("{option}: {why}"));
        }
        if matches!(source, Source::Kafka(_)) && words.next().is_some() {
            if ["replay", "shrink"].iter().any(|it| arguments[1] == *it) {
                return Err(
                    "a scenario file has its own settings of Kafka; change them there".into()
                );
            }
            let settings: Vec<_> = words.by_ref().collect();
            arguments.extend(["--settings".into(), settings.join(" ".as_ref())]);
        }
        arguments.extend(words);
        Ok(Some(Self { source, arguments }))
    }
}

/// The folder of `--out`, if the command is `nightly`.
pub(crate) fn out_of_night(arguments: &[OsString]) -> Option<PathBuf> {
    let asks_for_help = arguments.iter().any(|it| it == "--help" || it == "-h");
    (arguments.get(1)? == "nightly" && !asks_for_help).then_some(())?;
    let place = arguments.iter().position(|it| split(it).0 == "--out")?;
    split(&arguments[place]).1.map(PathBuf::from).or_else(|| Some(arguments.get(place + 1)?.into()))
}

/// An option, and the value after its `=`.
fn split(word: &OsString) -> (&str, Option<&str>) {
    let word = word.to_str().unwrap_or_default();
    word.split_once('=').map_or((word, None), |(option, value)| (option, Some(value)))
}
