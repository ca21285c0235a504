//! What a search without a finding has tested, and what it has not, in a few lines.

use crate::report::coverage::{
    ABSENT, CLAIMS, NOT_APPLICABLE, NOT_JUDGED, SITUATIONS, fields, has_situations,
    not_applicable_text, not_covered_of, unmet_claims,
};
use highwater_base::text::counted;
use serde_json::Value;

/// Width at which lists are wrapped.
const WIDTH: usize = 120;

/// Number of unreached branches or situations that are named.
const MISSED_MAX: usize = 6;

/// The summary of `coverage`. `asked_for` lists the selected invariants; an empty list means all.
pub(super) fn summary(coverage: &Value, asked_for: &Value) -> String {
    let named = |part: &str, is_meant: fn(&Value) -> bool| -> Vec<&str> {
        fields(&coverage[part])
            .filter(|(_, it)| is_meant(it))
            .map(|(name, _)| name.as_str())
            .collect()
    };
    let tested = named("invariants", |counts| counts["tested"] != 0);
    let mut text =
        list(&format!("{} tested", counted(tested.len() as u64, "invariant")), &tested, ",");
    let claims = fields(&coverage[CLAIMS]).filter_map(|(name, count)| {
        Some(format!("{name} in {}", counted(count.as_u64().filter(|&it| it > 0)?, "sequence")))
    });
    let claims: Vec<_> = claims.collect();
    text += &list("service tested", &claims.iter().map(String::as_str).collect::<Vec<_>>(), ",");
    let mut untested = not_covered_of(coverage, asked_for);
    untested.extend(unmet_claims(coverage, |_| true));
    text += &list("NOT TESTED", &untested.iter().map(String::as_str).collect::<Vec<_>>(), ",");
    text += &not_applicable_text(&coverage[NOT_APPLICABLE]);
    for (what, count) in fields(&coverage[NOT_JUDGED]).filter(|(_, count)| **count != 0) {
        text += &format!(
            "NOT JUDGED in {}: {what}\n",
            counted(count.as_u64().unwrap_or(0), "sequence")
        );
    }
    text += &list(
        "never applied",
        &named("operations", |counts| counts["applied"] == 0 && counts[ABSENT] != true),
        ",",
    );
    let (part, what) = if has_situations(coverage) {
        (SITUATIONS, SITUATIONS)
    } else {
        ("branches", "branches of the protocol")
    };
    let (all, missed) = (fields(&coverage[part]).count(), named(part, |count| *count == 0));
    if all > 0 && missed.is_empty() {
        text += &format!("all {all} {what} reached\n");
    }
    let (shown, rest) = missed.split_at(missed.len().min(MISSED_MAX));
    let more = format!("and {} more", rest.len());
    let shown: Vec<_> = shown.iter().copied().chain((!rest.is_empty()).then_some(&*more)).collect();
    text += &list(&format!("{} of {all} {what} reached; never", all - missed.len()), &shown, ";");
    if let Some(halted @ 1..) = coverage["halted_sequences"].as_u64() {
        text += &format!("{} ended early by a limit of the model\n", counted(halted, "sequence"));
    }
    text + &lost_writes(&coverage["gone"])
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
fn lost_writes(gone: &Value) -> String {
    let count = |level: &str, field: &str| gone[level][field].as_u64().unwrap_or(0);
    let mut text = String::new();
    if count("ALL_ISR", "writes") > 0 {
        text += &format!(
            "{} lost every copy, as when all replicas lose power before they sync. The protocol does not\n  \
             sync before it acknowledges, so only serving without them is a violation; service stopped in {} of {}\n",
            counted(count("ALL_ISR", "writes"), "accepted ALL_ISR write"),
            count("ALL_ISR", "refusing_sequences"),
            counted(count("ALL_ISR", "sequences"), "such sequence"),
        );
    }
    if count("LEADER", "writes") > 0 {
        let writes = counted(count("LEADER", "writes"), "accepted LEADER write");
        text += &format!("{writes} lost every copy, which that level allows\n");
    }
    text
}
