//! Every kind of violation of nodes, and how a proof treats it. A new kind must get its place here, or
//! in `invariants/kinds.txt` if it is of that crate.

use std::collections::BTreeSet;
use std::fs::{read_dir, read_to_string};
use std::path::{Path, PathBuf};

/// The checks report these at a step, from what [`view`](super::super::view) has. A proof runs the same checks.
const OF_STEPS: &str = "
    answered-after-loss answered-before-append applied-hw-decreased committed-twice committed-write-refused
    electable-node-lacks-committed-entry epoch-decreased-in-log no-leader read-not-in-log-order read-not-linearizable
    read-of-unwritten-value readmitted-node-lacks-committed-entry reads-disagree refused-write-took-effect
    accepted-above-hw accepted-without-isr-member accepted-without-quorum acked-not-in-history committed-without-quorum
    epoch-and-offset-name-two-entries stale-message-acts-later
    stale-epoch-obeyed uncommitted-entry-applied unwritten-value-committed value-read-twice weak-read-not-committed
    writes-out-of-order wrong-applied-state";

/// The checks report these after recovery. A proof finds them by [`losses`](super::super::losses), and the verdict of
/// `--no-second-phase` names them as left out.
const OF_LOSSES: &str = "committed-entry-lost";

/// These violate `recovery`. Both verdicts name them as left out, as "progress".
const OF_PROGRESS: &str = "
    answered-write-never-committed voters-stay-different
    committed-entry-never-applied healthy-replica-lags healthy-replica-leaves-isr healthy-replica-stays-out
    hw-not-learned isr-shrinks-under-load logs-stay-different no-answer-under-load no-catch-up-without-writes
    no-hw-without-writes no-live-leader no-read-answered no-write-accepted node-never-recovers
    not-served-after-follower-dies not-served-after-leader-dies not-served-while-down replica-stays-out
    request-forgotten request-not-answered retries-never-succeed slow-replica-delays-reads slow-replica-delays-writes
    write-fails-under-load write-hangs-under-load";

fn in_project(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

/// The code of a module and of those inside it, without tests.
fn code(module: &Path) -> String {
    let own = read_to_string(module.with_extension("rs")).unwrap_or_default();
    let own = own.split("mod tests {").next().unwrap().to_owned();
    own + &modules(module).iter().map(|it| code(it)).collect::<String>()
}

fn modules(folder: &Path) -> BTreeSet<PathBuf> {
    let all =
        read_dir(folder).into_iter().flatten().map(|it| it.unwrap().path().with_extension(""));
    all.filter(|it| !it.ends_with("tests")).collect()
}

fn invariant_of(module: &Path) -> String {
    module.file_name().unwrap().to_str().unwrap().replace('_', "-")
}

/// Asserts that the code of these modules has exactly the `listed` kinds.
fn assert_listed<'l>(modules: &BTreeSet<PathBuf>, listed: impl Iterator<Item = &'l str>) {
    let code: String = modules.iter().map(|it| code(it)).collect();
    let is_word = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_lowercase());
    let is_kind = |text: &&str| {
        text.contains('-') && text.split('-').all(is_word) && crate::checks::named(text).is_none()
    };
    let found: BTreeSet<_> = code.split('"').filter(is_kind).collect();
    let listed = listed.collect();
    assert_eq!(found.symmetric_difference(&listed).collect::<Vec<_>>(), [&""; 0]);
}

#[test]
fn every_kind_of_nodes_is_checked_or_left_out() {
    let own = ["crates/nodes/src/checks", "crates/nodes/src/progress/judge"].map(in_project);
    let listed = [OF_STEPS, OF_LOSSES, OF_PROGRESS].into_iter().flat_map(str::split_whitespace);
    assert_listed(&own.into(), listed);
}

#[test]
fn every_shared_kind_is_checked_or_left_out() {
    let mut all = modules(&in_project("invariants/src/properties"));
    // Nodes have their own check of linearizability.
    all.retain(|module| {
        crate::checks::named(&invariant_of(module)).is_some()
            && !module.ends_with("client_linearizability")
    });
    all.insert(in_project("invariants/src/distributed"));
    let listed = read_to_string(in_project("invariants/kinds.txt")).unwrap();
    assert_listed(&all, listed.lines().filter(|it| !it.is_empty() && !it.starts_with('#')));
}

/// `Checks::missing` and the report of `explore` rely on this list.
#[test]
fn only_three_invariants_wait_for_the_second_phase() {
    let waits = |module: &&PathBuf| {
        ["Event::Recovery", "Event::Settled", "served_at_last"]
            .iter()
            .any(|it| code(module).contains(it))
    };
    let all = modules(&in_project("invariants/src/properties"));
    let waiting: Vec<_> = all.iter().filter(waits).map(|it| invariant_of(it)).collect();
    assert_eq!(waiting, ["acked-durability", "quiescence", "recovery"]);
}
