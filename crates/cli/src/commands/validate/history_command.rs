//! The command `validate history`.

use crate::commands::validate::history::{
    Account, Isolation, Keys, Logs, Model, Question, account_logs, account_objects,
    account_transactions, value,
};
use crate::lab::{Exit, Failed, Pages, interrupt, print, print_json, thread_pool};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};
use highwater_base::page::PAGE;
use highwater_base::verdict::UNDECIDED;
use serde_json::Value;
use std::path::PathBuf;
use std::time::Instant;

/// The kind of objects that clients use.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
enum Objects {
    /// `read` and `write`
    Register,
    /// `read`, `write` and `cas` from one value to another; a `cas` may fail for any reason
    CasRegister,
    /// Like cas-register, but a `cas` fails only if the value differs
    StrictCasRegister,
    /// `get`, `put` and `append` of texts, for each key
    Kv,
    /// `append` and `read` of a list
    Append,
    /// `enqueue`, `dequeue`, and `drain` of all elements; first in, first out
    Queue,
    /// `add` an element to a set and `read` all elements
    Set,
    /// `add` a whole number to a counter and `read` the sum
    Counter,
    /// `send` to logs and `poll` from them: each acknowledged value must be in the log once, at its offset, and each
    /// consumer must get all values in order
    Kafka,
    /// `txn` of appends to lists and reads, as in `[[:append x 1] [:r y nil]]`, checked against `--isolation`
    ListAppend,
    // Workloads without a model. Otherwise clap would suggest a model with a similar name.
    #[value(hide = true)]
    RwRegister,
    #[value(hide = true)]
    Bank,
    #[value(hide = true)]
    Broadcast,
}

impl Objects {
    /// The model for a linearizability check; `None` for logs and transactions, which have their own checks.
    const fn model(self) -> Option<Model> {
        Some(match self {
            Self::Register => Model::Register,
            Self::CasRegister => Model::CasRegister,
            Self::StrictCasRegister => Model::StrictCasRegister,
            Self::Kv => Model::Kv,
            Self::Append => Model::Append,
            Self::Queue => Model::Queue,
            Self::Set => Model::Set,
            Self::Counter => Model::Counter,
            Self::Kafka | Self::ListAppend | Self::RwRegister | Self::Bank | Self::Broadcast => {
                return None;
            }
        })
    }
}

/// Parses the name of an isolation level. The error for an unknown one lists all names.
fn isolation() -> impl TypedValueParser<Value = Isolation> {
    PossibleValuesParser::new(Isolation::ALL.map(Isolation::name)).map(|name| {
        let level = Isolation::ALL.into_iter().find(|level| level.name() == name);
        level.unwrap_or(Isolation::StrictSerializable)
    })
}

/// The options of `validate history`.
#[derive(Args, Debug)]
pub(in crate::commands::validate) struct History {
    /// Jepsen's `history.edn`, `history.txt` or log, or JSON with process, type, f, key and value; `-` for standard
    /// input
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Kind of object that clients use
    #[arg(long, value_enum)]
    model: Objects,

    /// Initial value of a register, e.g. 0 [default: empty]
    #[arg(long, value_name = "VALUE", value_parser = value, allow_hyphen_values = true)]
    initial: Option<Value>,

    /// Treat every value as `[key value]`, like Jepsen's independent keys (automatic if a read is invoked with `[key
    /// nil]`)
    #[arg(long, conflicts_with = "no_keys")]
    keys: bool,

    /// Never treat a value as `[key value]`
    #[arg(long)]
    no_keys: bool,

    /// Isolation level that the system promises, for `list-append` [default: strict-serializable]
    #[arg(long, value_name = "LEVEL", value_parser = isolation())]
    isolation: Option<Isolation>,

    /// Give up after this time, as in 30s or 5m; not for `kafka`
    #[arg(long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Option<std::time::Duration>,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write a page about the contradiction to this file; not for `kafka` and `list-append`
    #[arg(long, value_name = "OUT")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// A result as text and as JSON, and its verdict.
type Printed = (String, Value, &'static str);

fn with(account: Option<Account>, (mut text, mut json, verdict): Printed) -> Printed {
    if let Some(account) = account {
        account.add_to(&mut text, &mut json);
    }
    (text, json, verdict)
}

impl History {
    pub(in crate::commands::validate) fn run(&self) -> Result<Exit, Failed> {
        Pages::require_place(self.html.as_deref())?;
        // The check of logs is one pass over the file, which cannot end early with a result.
        if self.model != Objects::Kafka {
            interrupt::listen()?;
        } else if self.duration.is_some() {
            return Err(Failed::from("--for does not apply to --model kafka; leave it out"));
        }
        if self.isolation.is_some() && self.model != Objects::ListAppend {
            return Err(Failed::from("--isolation is for --model list-append"));
        }
        let (text, json, verdict) = if let Some(model) = self.model.model() {
            self.of_objects(model)?
        } else {
            self.refuse_what_is_for_objects()?;
            if self.model == Objects::Kafka { self.of_logs()? } else { self.of_transactions()? }
        };
        if self.json {
            print_json(&json)?;
        } else {
            print(&text)?;
        }
        Ok(match super::exit_of(verdict) {
            Exit::Undecided if interrupt::is_requested() => Exit::Interrupted,
            exit => exit,
        })
    }

    fn of_objects(&self, model: Model) -> Result<Printed, Failed> {
        if self.initial.is_some() && !model.is_register() {
            return Err(Failed::from(
                "only a register can have an initial value: leave out --initial",
            ));
        }
        let mut question = Question::new(model);
        question.initial = self.initial.clone().unwrap_or_default();
        question.keys = match (self.keys, self.no_keys) {
            (true, _) => Keys::Pairs,
            (_, true) => Keys::None,
            _ => Keys::Seen,
        };
        let go_on = self.go_on();
        let pool = thread_pool(self.threads)?;
        let answer = pool.install(|| account_objects(&self.file, &question, &go_on));
        let (answer, account) = answer.map_err(|error| Failed::from(error.to_string()))?;
        if let Some(out) = &self.html {
            PAGE.write(out, &answer.report.to_html())?;
        }
        Ok(with(account, (answer.to_text(), answer.to_json(), answer.report.verdict())))
    }

    /// A function that tells whether time is left.
    fn go_on(&self) -> impl Fn() -> bool + Sync + use<> {
        let end = self.duration.map(|duration| Instant::now() + duration);
        move || !interrupt::is_requested() && end.is_none_or(|end| Instant::now() < end)
    }

    fn refuse_what_is_for_objects(&self) -> Result<(), Failed> {
        let model = self.model.to_possible_value();
        let model = model.as_ref().map_or("", |model| model.get_name());
        if !matches!(self.model, Objects::Kafka | Objects::ListAppend) {
            return Err(Failed::from(format!(
                "the workload {model} is not supported; --help lists the models"
            )));
        }
        if self.html.is_some() {
            return Err(Failed::from(format!("--html does not support --model {model}")));
        }
        if self.keys || self.no_keys || self.initial.is_some() {
            let options = "--keys, --no-keys and --initial do not apply to --model";
            return Err(Failed::from(format!("{options} {model}")));
        }
        Ok(())
    }

    fn of_transactions(&self) -> Result<Printed, Failed> {
        let level = self.isolation.unwrap_or(Isolation::StrictSerializable);
        let report = account_transactions(&self.file, level, &self.go_on());
        let (report, account) = report.map_err(|error| Failed::from(error.to_string()))?;
        Ok(with(account, (report.to_text(), report.to_json(), report.verdict())))
    }

    fn of_logs(&self) -> Result<Printed, Failed> {
        let logs = account_logs(&self.file).map_err(|error| Failed::from(error.to_string()))?;
        if let Some(logs) = logs {
            return Ok((logs.to_text(), logs.to_json(), logs.verdict()));
        }
        let why = "not enough memory";
        let mut json = Logs::default().to_json();
        (json["verdict"], json["why"]) = (UNDECIDED.into(), why.into());
        Ok((format!("undecided: {why}\n"), json, UNDECIDED))
    }
}
