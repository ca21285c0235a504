//! A summary for the terminal. It fits a screen of 80 by 24.

use super::Summary;
use console::measure_text_width as columns;
use highwater_base::text::{cut, harmless, typed};
use highwater_engine::result::{Gap, Verdict, joined};
use highwater_render::paragraph;

const WIDTH: usize = 80;
/// The rows of a screen, without those of the prompt and of a command's first message.
const ROWS_MAX: usize = 22;
/// The columns at which facts and remedies begin.
const INDENT: usize = 13;
const REMEDIES: usize = 45;
/// Number of columns of a fact's row.
pub(in crate::report) const ROOM: usize = WIDTH - INDENT;
/// The start of a row that belongs to the gap above it.
const BELOW: &str = "  ";
/// Number of columns of a clause that stays in one row.
const CLAUSE_MAX: usize = 36;
/// Number of characters of a fact or a gap, unless everything is asked for.
const LETTERS_MAX: usize = 330;

impl Summary {
    /// The summary on one screen. If that is full, the notes give way, and then the least risky gaps keep only their
    /// names.
    pub(crate) fn text(&self) -> String {
        let fits = |text: &String| rows_of(text) <= ROWS_MAX;
        let gaps = self.gaps.len();
        let with_notes =
            (1..=self.notes.len()).rev().map(|notes| self.laid_out(gaps, notes, LETTERS_MAX));
        let folded = |whole| self.laid_out(whole, 0, LETTERS_MAX);
        // The first reason for an undecided verdict never gives way.
        let least = usize::from(self.verdict == Verdict::Undecided).min(gaps);
        with_notes
            .chain((least..=gaps).rev().map(folded))
            .find(fits)
            .unwrap_or_else(|| folded(least))
    }

    /// All of it, with the details.
    pub(crate) fn whole_text(&self) -> String {
        let mut text = self.laid_out(self.gaps.len(), self.notes.len(), usize::MAX);
        if !self.details.is_empty() {
            text.push('\n');
        }
        text.extend(self.details.iter().map(|it| format!("{}\n", harmless(it))));
        text
    }

    /// The text in which the first `whole` gaps have their own rows, with this number of notes.
    fn laid_out(&self, whole: usize, notes: usize, letters: usize) -> String {
        let mut text = format!("{}\n\n", harmless(&self.headline));
        text.extend(self.lead.iter().map(|it| wrapped("", it, 0)));
        for (label, words) in &self.facts {
            text += &labelled(label, &shortened(words, letters));
        }
        let (shown, folded) = self.gaps.split_at(whole);
        text.extend(shown.iter().map(|gap| in_full(gap, letters)));
        let mut labels = Vec::new();
        for label in folded.iter().map(|it| it.cause.label()) {
            if !labels.contains(&label) {
                labels.push(label);
                let gaps = folded.iter().filter(|it| it.cause.label() == label);
                text += &only_names(label, gaps.map(Gap::briefly), letters);
            }
        }
        text.extend(self.notes.iter().take(notes).map(|(label, note)| labelled(label, note)));
        let hint = if folded.is_empty() { "" } else { "--show-coverage has all remedies." };
        // A command directly follows the sentence that introduces it.
        let [beside, after] = if self.commands.is_empty() { [hint, ""] } else { ["", hint] };
        let next = format!("{} {beside}", self.next);
        if next != " " {
            text += &labelled("Next", next.trim());
        }
        text.extend(
            self.commands.iter().map(|it| format!("{BELOW}{} {}\n", typed(), harmless(it))),
        );
        text.extend((!after.is_empty()).then(|| labelled("", after)));
        text
    }
}

/// The names of gaps, up to this number of letters. Each row has the label, so that `grep` finds every gap.
fn only_names<'g>(label: &str, names: impl Iterator<Item = &'g str>, letters: usize) -> String {
    let start = format!("{label}: ");
    let mut rows: Vec<Vec<&str>> = Vec::new();
    for name in names {
        let fits = |row: &[&str]| start.len() + columns(&joined(&[row, &[name]].concat())) <= WIDTH;
        match rows.last_mut() {
            Some(row) if fits(row) => row.push(name),
            _ => rows.push(vec![name]),
        }
    }
    let mut left = Some(letters);
    let shown = rows.iter().map(|row| joined(row)).map_while(|words| {
        let room = left?;
        left = room.checked_sub(words.chars().count());
        Some(wrapped(&start, &shortened(&words, room.max(1)), INDENT))
    });
    shown.collect()
}

/// A gap with its remedy, and then its reason.
fn in_full(gap: &Gap, letters: usize) -> String {
    let start = format!("{}: ", gap.heading());
    let Some(remedy) = &gap.remedy else {
        return wrapped(&start, &shortened(&gap.words(), letters), INDENT);
    };
    let text = wrapped(&start, &shortened(&gap.subject, letters), INDENT);
    let mut text = with_remedy(text, &harmless(remedy));
    text.extend(gap.reason.iter().map(|it| below(&shortened(it, letters))));
    text
}

/// Adds a remedy to the rows of a gap: in its column if it fits there, or else in parentheses, or else below.
fn with_remedy(text: String, remedy: &str) -> String {
    let used = columns(text.lines().last().unwrap_or_default());
    let start = REMEDIES.max(used + 2);
    if start + columns(remedy) <= WIDTH {
        return format!("{}{}{remedy}\n", text.trim_end(), " ".repeat(start - used));
    }
    let enclosed = format!(" ({remedy})");
    if used + columns(&enclosed) <= WIDTH {
        return format!("{}{enclosed}\n", text.trim_end());
    }
    // An option must stay in one piece, so that it can be pasted.
    if remedy.starts_with("--") {
        return format!("{text}{BELOW}{remedy}\n");
    }
    text + &below(remedy)
}

/// At most this number of letters, and no part of a word.
fn shortened(words: &str, letters: usize) -> String {
    let short = cut(words, letters);
    match short.rsplit_once(' ') {
        Some((whole, _)) if short != words => format!("{whole} …"),
        _ => short,
    }
}

fn below(words: &str) -> String {
    wrapped(BELOW, words, BELOW.len())
}

fn labelled(label: &str, words: &str) -> String {
    wrapped(&format!("{label:<INDENT$}"), words, INDENT)
}

/// `words` after `start`, with further rows at `indent`. A short clause is not split.
fn wrapped(start: &str, words: &str, indent: usize) -> String {
    paragraph(start, unbroken_parts(&harmless(words)), indent, WIDTH)
}

/// The short clauses and parentheses of a text, and the words of the rest.
fn unbroken_parts(text: &str) -> Vec<&str> {
    let is_short = |part: &str| columns(part) <= CLAUSE_MAX;
    let mut parts = Vec::new();
    for clause in split_at_blanks(text, |before, _| before.ends_with([',', ';', '.'])) {
        if is_short(clause) {
            parts.push(clause);
            continue;
        }
        for part in split_at_blanks(clause, |before, after| {
            before.ends_with(':') && !before.contains('(') || after.starts_with('(')
        }) {
            parts.extend(if is_short(part) { vec![part] } else { part.split(' ').collect() });
        }
    }
    parts
}

/// Splits a text at each blank for which `is_break` holds. That gets the texts before and after the blank.
fn split_at_blanks(text: &str, is_break: impl Fn(&str, &str) -> bool) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    for (index, _) in text.match_indices(' ') {
        if is_break(&text[start..index], &text[index + 1..]) {
            parts.push(&text[start..index]);
            start = index + 1;
        }
    }
    parts.push(&text[start..]);
    parts
}

/// The rows that a text takes on a screen, which wraps a longer line itself.
fn rows_of(text: &str) -> usize {
    text.lines().map(|line| columns(line).div_ceil(WIDTH).max(1)).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_engine::result::{Cause, CheckResult};

    fn summary_of(gaps: Vec<Gap>) -> Summary {
        Summary::new(
            CheckResult { tested: 1, gaps, ..CheckResult::default() },
            "clean: model".into(),
        )
    }

    fn with_gaps(count: usize) -> Summary {
        let gap =
            |it| Cause::NotChecked.gap(format!("gap-{it}.")).closed_by(format!("--close {it}."));
        summary_of((0..count).map(gap).collect())
    }

    #[test]
    fn a_full_screen_names_all_gaps_and_the_first_remedies() {
        for count in 0..40 {
            let text = with_gaps(count).text();
            assert!(text.lines().count() <= ROWS_MAX && text.lines().all(|it| it.len() <= WIDTH));
            assert!((0..count).all(|it| text.contains(&format!("gap-{it}."))), "{text}");
            let remedies = (0..count).take_while(|it| text.contains(&format!("--close {it}.")));
            let remedies = remedies.count();
            assert!(remedies >= count.min(10), "{text}");
            assert_eq!(text.contains("--show-coverage"), remedies < count, "{text}");
        }
        assert!(with_gaps(40).whole_text().contains("--close 39."));
    }

    #[test]
    fn a_long_option_stays_in_one_piece() {
        let option = format!("--faults {}", "drop,".repeat(20));
        let summary = summary_of(vec![Cause::NotChecked.gap("a\u{1b}[2Jb").closed_by(&*option)]);
        assert!(summary.text().ends_with(&format!("NOT CHECKED: a\\u{{1b}}[2Jb\n  {option}\n")));
    }
}
