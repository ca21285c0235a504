//! Counts what became of acknowledged records.

use serde_json::{Value, json};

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
        let Self { seen, lost, reasons } = self;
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
        other.reasons.iter().for_each(|(reason, records)| self.skip(reason, *records));
    }
}
