//! A counterexample of `isr:distributed` says what went wrong, also without the name of its rule.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::regression;
use highwater_base::test_size::sized;

/// The lanes of a stored counterexample, on lines that are wide enough for each event.
fn lanes(rule: &str) -> String {
    let (folder, file) =
        (Folder::new(), regression(&format!("isr-distributed-without-{rule}.json")));
    let text = folder.command("replay").arg(file).env("COLUMNS", "500").assert().code(0).text();
    text.split("PREVENTED BY").next().unwrap().to_owned()
}

#[test]
fn the_lanes_show_the_harm_and_its_circumstances() {
    let cases: [(_, &[_]); 6] = [
        (
            "keep-proposal",
            &["role.proposal: {", "→ None, but should not change", "should: what the same"],
        ),
        ("allow-for-drift", &["has a lease until clock", "role.lease_end: 0ns →", "but should be"]),
        ("sync-decisions", &["unsynced_writes: 0 → 1", "loses all that it has saved"]),
        ("fence-old-processes", &["late: sent in step", "by an earlier process of node-"]),
        ("distrust-restarted", &["loses [v1] from its log"]),
        ("end-epoch-on-refusal", &["has been silent since its session ended"]),
    ];
    for (rule, parts) in cases {
        let text = lanes(rule);
        assert!(parts.iter().all(|it| text.contains(it)), "{parts:?}\n{text}");
    }
}

#[test]
fn times_are_shown_only_where_they_matter() {
    for (rule, matters) in
        [("keep-proposal", false), ("wait-out-lease", true), ("allow-for-drift", true)]
    {
        let text = lanes(rule);
        assert!(text.contains("leases 1"), "{text}");
        assert_eq!(text.contains(" clock ") || text.contains("ms later"), matters, "{text}");
    }
}

#[test]
fn a_long_finding_gives_way_to_a_short_one() {
    let search = "search --model isr:distributed --without sync-decisions --nodes 3 --min-insync 2";
    let lengths = (0..sized(1, 4)).map(|seed| {
        let text = run(&format!("{search} --seed {seed}"), 1).text();
        text.lines().next().unwrap().rsplit(' ').next().unwrap().parse().unwrap()
    });
    let lengths: Vec<usize> = lengths.collect();
    assert!(lengths.iter().all(|&it| it <= 16), "{lengths:?}");
}
