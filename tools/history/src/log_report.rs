//! The result of checking logs with producers and consumers.

use highwater_base::account::{Account, by_cause};
use highwater_base::text::printable;
use highwater_base::verdict::Evidence;
use serde_json::{Value, json};

/// The kinds of errors in a log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Wrong {
    /// An acknowledged value was never polled, although later ones were.
    Lost,
    /// One value is at two offsets.
    Duplicated,
    /// Two values are at one offset.
    Replaced,
    /// The offsets of a poll, or of a producer's sends, do not ascend.
    Reordered,
    /// A polled value was never sent, or was not yet sent or committed.
    Phantom,
    /// A value was polled although its send was refused.
    Refused,
    /// A consumer skipped a value that another one polled.
    Skipped,
    /// A consumer polled a value again, or went back to an earlier one.
    WentBack,
}

impl Wrong {
    /// The name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Duplicated => "duplicated",
            Self::Replaced => "replaced",
            Self::Reordered => "reordered",
            Self::Phantom => "phantom",
            Self::Refused => "refused-but-read",
            Self::Skipped => "skipped",
            Self::WentBack => "went-back",
        }
    }
}

/// An error in a log. Errors of the same kind are reported together.
#[derive(Clone, PartialEq, Debug)]
pub struct WrongLog {
    /// The kind of error.
    pub what: Wrong,
    /// The log.
    pub log: String,
    /// The first affected offset.
    pub offset: i64,
    /// The last affected offset.
    pub last_offset: i64,
    /// Number of occurrences.
    pub times: usize,
    /// The error as text, with an example.
    pub words: String,
}

/// The result for all logs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Logs {
    /// The errors, by log and offset.
    pub wrong: Vec<WrongLog>,
    /// Number of acknowledged sends. It includes the unpolled sends of a transaction that polls prove committed.
    pub acknowledged: usize,
    /// Number of polled values.
    pub polled: usize,
}

/// The result for all logs, with an account of the acknowledged records.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct AccountedLogs {
    /// The errors, and the numbers of sends and polled values.
    pub logs: Logs,
    /// What became of the acknowledged records.
    pub account: Account,
}

impl AccountedLogs {
    /// `violated`, `nothing tested` if nothing was polled, `undecided` if an acknowledged record was not, or `clean`.
    pub fn verdict(&self) -> &'static str {
        let mut evidence = self.logs.evidence();
        evidence.is_incomplete |= evidence.seen > 0 && self.account.not_checked() > 0;
        evidence.verdict()
    }

    /// The result as text.
    pub fn to_text(&self) -> String {
        let names = self.account.names_line();
        let advice = self.advice().map_or(String::new(), |advice| format!("{names}{advice}\n"));
        self.logs.text(&format!("{}\n{advice}", self.account.to_text()), self.verdict())
    }

    /// The result as JSON.
    pub fn to_json(&self) -> Value {
        let mut json = self.logs.to_json();
        (json["verdict"], json["why"]) = (self.verdict().into(), self.advice().into());
        json["records"] = self.account.to_json();
        if self.advice().is_some() {
            json["first_not_checked"] = self.account.names().into();
        }
        json
    }

    fn advice(&self) -> Option<&'static str> {
        (self.logs.wrong.is_empty() && self.account.not_checked() > 0).then_some(
            "to decide, end the history with a new send to every log, and poll each from its beginning to its end",
        )
    }
}

impl Logs {
    /// `violated`, `nothing tested` if nothing was polled, `undecided` if fewer values were polled than acknowledged,
    /// or `clean`. Polled values of unacknowledged sends can hide unpolled ones here; [`AccountedLogs::verdict`] checks
    /// each record.
    pub fn verdict(&self) -> &'static str {
        self.evidence().verdict()
    }

    fn evidence(&self) -> Evidence {
        Evidence {
            is_violated: !self.wrong.is_empty(),
            is_incomplete: (1..self.acknowledged).contains(&self.polled),
            seen: self.polled,
        }
    }

    /// The result as text.
    pub fn to_text(&self) -> String {
        self.text("", self.verdict())
    }

    /// The errors, then the lines `between`, then the summary.
    fn text(&self, between: &str, verdict: &str) -> String {
        let wrong = self.wrong.iter().map(|it| {
            let what = it.what.name();
            let text = printable(&format!("VIOLATED {what} in {}: {}", it.log, it.words)) + "\n";
            (what.to_owned(), format!("log {}", it.log), text)
        });
        let (acknowledged, polled) = (self.acknowledged, self.polled);
        by_cause(wrong)
            + between
            + &format!("{verdict}: {acknowledged} acknowledged sends, {polled} values polled\n")
    }

    /// The result as JSON.
    pub fn to_json(&self) -> Value {
        let wrong = self.wrong.iter().map(|it| {
            json!({
                "what": it.what.name(),
                "log": it.log,
                "offset": it.offset,
                "last_offset": it.last_offset,
                "times": it.times,
                "words": it.words,
            })
        });
        json!({
            "format": "highwater-validate-logs/1",
            "verdict": self.verdict(),
            "acknowledged": self.acknowledged,
            "polled": self.polled,
            "wrong": wrong.collect::<Vec<_>>(),
        })
    }
}
