//! Counts what became of acknowledged records in a real system.

use crate::text::printable;
use crate::verdict::UNDECIDED;
use serde_json::{Value, json};

/// Maximum number of records that an account names.
const NAMES_MAX: usize = 5;

/// What became of the acknowledged records of a history. Each is seen again, lost, or not checked.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Account {
    /// Number of records that a read returned, and that are not lost.
    pub seen: usize,
    /// Number of records that a read must have returned, but did not.
    pub lost: usize,
    /// The other records: each reason why they were not checked, with their number.
    pub reasons: Vec<(&'static str, usize)>,
    /// The first records that were not checked, in words.
    names: Vec<String>,
}

impl Account {
    /// Number of acknowledged records.
    pub fn acknowledged(&self) -> usize {
        self.seen + self.lost + self.not_checked()
    }

    /// Number of records that are neither seen again nor lost.
    pub fn not_checked(&self) -> usize {
        self.reasons.iter().map(|(_, records)| records).sum()
    }

    /// The three numbers and the reasons, in one line without a line feed.
    pub fn to_text(&self) -> String {
        format!("acknowledged records: {}", self.numbers())
    }

    /// The three numbers and the reasons, without a label.
    #[doc(hidden)]
    pub fn numbers(&self) -> String {
        let Self { seen, lost, reasons, .. } = self;
        let reasons = match reasons[..] {
            [] => String::new(),
            [(reason, _)] => format!(" ({reason})"),
            _ => {
                let all = reasons.iter().map(|(reason, records)| format!("{records}: {reason}"));
                format!(" ({})", all.collect::<Vec<_>>().join("; "))
            }
        };
        let open = self.not_checked();
        format!("{seen} seen again, {lost} lost, {open} not checked{reasons}")
    }

    /// The account as JSON.
    pub fn to_json(&self) -> Value {
        let reasons = self.reasons.iter();
        let reasons =
            reasons.map(|(reason, records)| json!({"reason": reason, "records": records}));
        json!({
            "acknowledged": self.acknowledged(),
            "seen": self.seen,
            "lost": self.lost,
            "not_checked": self.not_checked(),
            "reasons": reasons.collect::<Vec<_>>(),
        })
    }

    /// Adds the account to a report: before the last line of its text, and as a field of its JSON.
    #[doc(hidden)]
    pub fn add_to(&self, text: &mut String, json: &mut Value) {
        let last = text.trim_end().rfind('\n').map_or(0, |end| end + 1);
        text.insert_str(last, &(self.to_text() + "\n"));
        json["records"] = self.to_json();
        if json["verdict"] == UNDECIDED {
            text.insert_str(last, &self.names_line());
            json["first_not_checked"] = self.names.clone().into();
        }
    }

    /// A line that names the first records that were not checked; empty if there are none.
    #[doc(hidden)]
    pub fn names_line(&self) -> String {
        if self.names.is_empty() {
            return String::new();
        }
        let more = match self.not_checked().saturating_sub(self.names.len()) {
            0 => String::new(),
            more => format!("; and {more} more"),
        };
        format!("not checked: {}{more}\n", printable(&self.names.join("; ")))
    }

    /// The first records that were not checked, in words.
    #[doc(hidden)]
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Counts one record that was not checked, and names it if it is among the first.
    #[doc(hidden)]
    pub fn skip_one(&mut self, reason: &'static str, name: impl FnOnce() -> String) {
        self.skip(reason, 1);
        if self.names.len() < NAMES_MAX {
            self.names.push(name());
        }
    }

    /// Counts records that were not checked.
    #[doc(hidden)]
    pub fn skip(&mut self, reason: &'static str, records: usize) {
        match self.reasons.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, known)) => *known += records,
            None if records > 0 => self.reasons.push((reason, records)),
            None => {}
        }
    }

    /// Adds the records of another account.
    pub fn add(&mut self, other: &Self) {
        self.seen += other.seen;
        self.lost += other.lost;
        self.names.extend(other.names.iter().take(NAMES_MAX - self.names.len()).cloned());
        other.reasons.iter().for_each(|(reason, records)| self.skip(reason, *records));
    }
}

/// The first few of these names, and the number of the others.
#[doc(hidden)]
pub fn first_few(names: &[String]) -> String {
    let (first, others) = names.split_at(names.len().min(NAMES_MAX));
    let more =
        if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    printable(&first.join(", ")) + &more
}

/// Joins texts, of which only the first three of each cause are shown. Each comes with its cause and the name of its
/// place, such as a log; the other places of a cause are named in one line.
#[doc(hidden)]
pub fn by_cause(all: impl IntoIterator<Item = (String, String, String)>) -> String {
    const SHOWN_MAX: usize = 3;
    let mut causes: Vec<(String, usize, Vec<String>)> = Vec::new();
    let mut shown = String::new();
    for (cause, place, text) in all {
        let known = causes.iter().position(|(other, ..)| *other == cause).unwrap_or_else(|| {
            causes.push((cause, 0, Vec::new()));
            causes.len() - 1
        });
        let (_, times, others) = &mut causes[known];
        *times += 1;
        if *times <= SHOWN_MAX {
            shown.push_str(&text);
        } else if others.last() != Some(&place) {
            others.push(place);
        }
    }
    for (cause, _, others) in causes.iter().filter(|(.., others)| !others.is_empty()) {
        shown.push_str(&format!("{cause} also in {} (--json lists all)\n", first_few(others)));
    }
    shown
}
