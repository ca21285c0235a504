//! The published variant behaves as the reference simulator does: every outcome, every state after
//! every operation, every trace event.

use crate::support::golden::{assert_all_pass, conformance, reference};
use highwater_isr::GoldenGroup;
use highwater_ticks::golden::{Conformance, GoldenFile};
use std::io::Write;

#[test]
fn all_300_golden_runs_pass() {
    assert_all_pass::<GoldenGroup>("isr", 300);
}

/// The result for a golden line, and for a copy with one change.
fn with_one_change(name: &str, from: &str, to: &str) -> Conformance {
    let golden = GoldenFile::read(&reference("isr")).unwrap();
    let mut lines = golden.lines().map(|(_, line)| line);
    let line = lines.find(|line| line.contains(&format!("\"name\":\"{name}\""))).unwrap();
    assert!(line.contains(from), "the line holds what is to be changed");
    let mut file = tempfile::NamedTempFile::new().unwrap();
    writeln!(file, "{}\n{line}", line.replacen(from, to, 1)).unwrap();
    conformance::<GoldenGroup>(file.path())
}

#[test]
fn the_first_difference_from_a_golden_run_is_named() {
    let changes = [
        ("\"offset\":1},\"state\"", "\"offset\":7},\"state\"", "outcome.offset"),
        ("\"durable_offset\":0", "\"durable_offset\":1", "durable_offset"),
        ("\"sequence\":9,", "\"sequence\":10,", "trace[9].sequence"),
        ("\"kind\":\"message_sent\"", "\"kind\":\"message_lost\"", ".kind"),
    ];
    for (from, to, field) in changes {
        let conformance = with_one_change("s1-0005", from, to);
        assert_eq!((conformance.passed, conformance.failed), (1, 1));
        let run = conformance.first_difference.unwrap();
        assert_eq!((run.line, run.name.as_str()), (1, "s1-0005"));
        assert!(run.difference.field.ends_with(field), "{:?}", run.difference);
    }
}

#[test]
fn a_trace_that_is_too_long_or_too_short_fails() {
    let last = "\"kind\":\"isr_group_created\"";
    let conformance = with_one_change("s1-0005", last, "\"kind\":\"isr_group_made\"");
    assert_eq!(conformance.first_difference.unwrap().difference.field, "trace[1].kind");

    let extra = "\"trace\":[";
    let conformance = with_one_change("s1-0097", extra, "\"trace\":[{\"sequence\":0}");
    assert_eq!(conformance.failed, 1, "a refused configuration records nothing");
}
