//! Two writes of the same value in one epoch are two entries, so replacing one by the other is detected.

use crate::support::isr::scenario;
use highwater::invariants::{Entry, InvariantId, NodeId, Selection, View};
use highwater::model::Words;
use highwater::picture::Picture;
use highwater_engine::run::Run;
use highwater_invariants::Canonical;

/// The leader loses an entry that its followers have. It continues in the same epoch, and writes the same key and value
/// at the same offset again.
const REWRITE: &str = r#"
    {"op": "write", "key": "k", "value": "v", "ack": "LEADER"},
    {"op": "run_until_idle"},
    {"op": "crash", "node": "a", "lose_unfsynced": true},
    {"op": "restart", "node": "a"},
    {"op": "write", "key": "k", "value": "v", "ack": "LEADER"}"#;

#[test]
fn a_rewrite_by_an_equal_value_is_a_violation() {
    let scenario = scenario("published", REWRITE);
    let picture = Picture::checking(&scenario, Selection::only(InvariantId::EpochOrder));
    let [violation] = picture.violations.as_slice() else { panic!("{:?}", picture.violations) };
    assert_eq!(
        (violation.kind.as_str(), violation.operation),
        ("epoch-and-offset-name-two-entries", 5)
    );
    assert_eq!(
        violation.evidence,
        "a has k=v of epoch 1 (write 2) at offset 1, where the same epoch already wrote k=v of epoch 1 (write 1)"
    );
    // Followers keep the entry that the leader has replaced.
    let picture =
        Picture::checking(&scenario, Selection::only(InvariantId::CommittedPrefixAgreement));
    let kinds: Vec<_> = picture.violations.iter().map(|one| one.kind.as_str()).collect();
    assert_eq!(kinds, ["leader-lacks-committed-entry"]);
}

/// The fingerprints of the states after each operation.
fn fingerprints(operations: &str) -> Vec<u64> {
    let scenario = scenario("published", operations).scenario;
    let mut run = Run::of(&scenario, Selection::NONE);
    let operations = scenario.operations.iter();
    let after = operations.map(|operation| {
        run.apply(operation);
        run.fingerprint()
    });
    after.collect()
}

#[test]
fn numbers_of_writes_are_not_part_of_the_identity() {
    let write = |value, ack| {
        format!(r#"{{"op": "write", "key": "k", "value": "{value}", "ack": "{ack}"}}"#)
    };
    // A write that is refused at admission uses up a number and changes nothing else.
    let alone = r#"{"op": "crash", "node": "b"}, {"op": "crash", "node": "c"}"#;
    let (kept, refused) = (write("v", "LEADER"), write("v", "ALL_ISR"));
    let without = fingerprints(&format!("{alone}, {kept}, {kept}"));
    let with_refused = fingerprints(&format!("{alone}, {refused}, {kept}, {kept}"));
    assert_eq!(without[1], with_refused[2]);
    assert_eq!(without[2..], with_refused[3..]);
    // Logs on two nodes can look equal and have different entries. These two runs differ only in whether the leader
    // wrote its entry again.
    let kept_by_all = REWRITE.replacen(
        r#"{"op": "crash", "node": "a", "lose_unfsynced": true},
    {"op": "restart", "node": "a"},
    {"op": "write", "key": "k", "value": "v", "ack": "LEADER"}"#,
        r#"{"op": "tick"}"#,
        1,
    );
    let logs = |operations: &str| {
        let scenario = scenario("published", operations).scenario;
        let mut run = Run::of(&scenario, Selection::NONE);
        for operation in &scenario.operations {
            run.apply(operation);
        }
        let logs = [0, 1].map(|node| run.state().log(NodeId::new(node)));
        let mut words = Words::default();
        for log in logs {
            log.encode(&mut words);
        }
        let look = |entry: &Entry| (entry.leader_epoch(), entry.key(), entry.value());
        (logs.map(|log| log.iter().map(look).collect::<Vec<_>>()), words.hash())
    };
    let (rewritten, kept) = (logs(REWRITE), logs(&kept_by_all));
    assert_eq!(rewritten.0, kept.0);
    assert_ne!(rewritten.1, kept.1);
}
