//! Writes of unknown outcome do not limit the checker: their number and keys do not change the verdict.

use crate::support::files::regression;
use crate::support::isr::read;
use highwater::invariants::{AckLevel, InvariantId, KeyId, ValueId};
use highwater::isr::{IsrModel, Operation, Rules, Settings, Variant};
use highwater::run::{Scenario, run};
use highwater_invariants::GENERAL;

/// Writes that are acknowledged after the leader's own append.
fn leader_writes(key: u16, number: usize) -> impl Iterator<Item = Operation> {
    (0..number).map(move |write| Operation::Write {
        key: KeyId(key),
        value: ValueId::from_index(100 + write).unwrap(),
        ack: AckLevel::Leader,
    })
}

#[test]
fn other_keys_hide_no_violation() {
    let file = regression("published-client-linearizability-read-not-linearizable.json");
    let scenario = read(&file).scenario;
    for before in [0, 1_000] {
        let operations = leader_writes(1, before).chain(scenario.operations.iter().copied());
        let verdict = run(&scenario.with(operations.collect()), GENERAL);
        let failure = verdict.failure_of(InvariantId::ClientLinearizability).unwrap();
        assert_eq!(failure.operation, before + 4);
        assert_eq!(failure.violation.evidence.kind(), "read-not-linearizable");
    }
}

#[test]
fn a_thousand_open_writes_can_be_clean() {
    let settings = Settings { rules: Rules::of(Variant::Hardened), ..Settings::SMALL };
    let scenario = Scenario::new(IsrModel::of(settings), leader_writes(0, 1_000).collect());
    let verdict = run(&scenario, GENERAL);
    assert!(verdict.is_clean(), "{verdict:?}");
    assert_eq!(verdict.operations, 1_000);
}
