//! What a search without a finding has tested, and what it has not, in a few lines.

use crate::report::coverage::{Coverage, Named, SITUATIONS, not_applicable_text};
use highwater_base::text::counted;
use serde_json::Value;

/// Width at which lists are wrapped.
const WIDTH: usize = 120;

/// Number of unreached branches or situations that are named.
const MISSED_MAX: usize = 6;

/// The summary of `coverage`. `asked_for` lists the selected invariants; an empty list means all.
pub(super) fn summary(coverage: &Coverage, asked_for: &Value) -> String {
    let tested = coverage.tested();
    let mut text =
        list(&format!("{} tested", counted(tested.len() as u64, "invariant")), &tested, ",");
    let mut claims = Vec::new();
    for (name, &count) in coverage.claims().iter() {
        if count > 0 {
            claims.push(format!("{name} in {}", counted(count, "sequence")));
        }
    }
    text += &list("service tested", &claims.iter().map(String::as_str).collect::<Vec<_>>(), ",");
    text += &coverage.undecided_text();
    let mut untested = coverage.untested_of(asked_for);
    untested.extend(coverage.unmet_claims(|_| true));
    text += &list("NOT TESTED", &untested.iter().map(String::as_str).collect::<Vec<_>>(), ",");
    text += &not_applicable_text(&coverage.not_applicable);
    for (what, &count) in coverage.not_judged().iter() {
        if count > 0 {
            text += &format!("NOT JUDGED in {}: {what}\n", counted(count, "sequence"));
            text.extend(coverage.remedies.get(what).map(|remedy| format!("  {remedy}\n")));
        }
    }
    let unused = coverage.operations.names_where(|counts| counts.applied == 0 && !counts.absent);
    text += &list("never applied", &unused, ",");
    if coverage.has_situations() {
        text += &reached(&coverage.situations(), SITUATIONS);
    } else {
        text += &reached(&coverage.branches, "branches of the protocol");
    }
    if let Some(halted @ 1..) = coverage.halted_sequences {
        text += &format!("{} ended early by a limit of the model\n", counted(halted, "sequence"));
    }
    text + &lost_writes(coverage)
}

/// How many of these branches or situations were reached, and the first that were not.
fn reached(counts: &Named<u64>, what: &str) -> String {
    let all = counts.len();
    let mut missed = counts.names_where(|&count| count == 0);
    if all > 0 && missed.is_empty() {
        return format!("all {all} {what} reached\n");
    }
    let heading = format!("{} of {all} {what} reached; never", all - missed.len());
    let more = format!("and {} more", missed.len().saturating_sub(MISSED_MAX));
    if missed.len() > MISSED_MAX {
        missed.truncate(MISSED_MAX);
        missed.push(&more);
    }
    list(&heading, &missed, ";")
}

/// `heading` and `items`, wrapped between items; nothing if there are none.
fn list(heading: &str, items: &[&str], separator: &str) -> String {
    if items.is_empty() {
        return String::new();
    }
    let (mut text, mut line_start) = (format!("{heading}:"), 0);
    for (number, item) in (1..).zip(items) {
        if text.len() - line_start + item.len() + 2 > WIDTH {
            line_start = text.len() + 1;
            text += "\n ";
        }
        text += &format!(" {item}{}", if number < items.len() { separator } else { "\n" });
    }
    text
}

/// Explains the accepted writes that no replica had at the end of a sequence.
fn lost_writes(coverage: &Coverage) -> String {
    let strong = coverage.lost_writes("ALL_ISR");
    let weak = coverage.lost_writes("LEADER");
    let mut text = String::new();
    if strong.writes > 0 {
        text += &format!(
            "{} lost every copy, as when all replicas lose power before they sync. The protocol does not\n  \
             sync before it acknowledges, so only serving without them is a violation; service stopped in {} of {}\n",
            counted(strong.writes, "accepted ALL_ISR write"),
            strong.refusing_sequences,
            counted(strong.sequences, "such sequence"),
        );
    }
    if weak.writes > 0 {
        let writes = counted(weak.writes, "accepted LEADER write");
        text += &format!("{writes} lost every copy, which that level allows\n");
    }
    text
}
