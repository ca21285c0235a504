//! Requirements of engines: every enabled operation is offered, and a state's identity contains no absolute time.

use crate::support::isr::generator;
use highwater::invariants::{
    AckLevel, Event, InvariantId, KeyId, NodeId, ReadLevel, Selection, ValueId, View,
};
use highwater::isr::{IsrModel, Operation, Partition, Rules, Settings, Variant};
use highwater::model::{Checked, Identity, Model, Outcome, Words};
use highwater::panel::Story;
use highwater::run::Scenario;
use highwater_engine::model::LaterPhase;
use highwater_engine::search::Source;
use highwater_invariants::{Checker, Findings, GENERAL, Table};
use highwater_isr::Offers;
use std::collections::BTreeSet;

const OFFERS: Offers = Offers { keys: 2, values: Some(2), left_out: 0, ..Offers::FRESH };

/// How many sequences [`sequences`] draws.
const SEQUENCES: usize = 60;

/// Some generated sequences.
fn sequences(variant: Variant) -> impl Iterator<Item = Scenario<IsrModel>> {
    let source = generator(variant);
    (0..SEQUENCES).map(move |index| Source::draw(&source, 13, index as u64, Vec::new()))
}

/// States that generated sequences reach.
fn states(variant: Variant) -> Vec<Partition> {
    let states = sequences(variant).map(|Scenario { model, operations, .. }| {
        let mut state = initial(&model);
        for operation in operations.iter().take(15) {
            model.apply(&mut state, operation);
        }
        state
    });
    states.filter(|state| !state.is_halted()).collect()
}

fn initial(model: &IsrModel) -> Partition {
    model.start(0).expect("a partition starts somewhere")
}

/// The model of a state.
fn model_of(state: &Partition) -> IsrModel {
    IsrModel::of(state.settings).offering(OFFERS)
}

fn apply(state: &mut Partition, operation: Operation) -> Outcome<highwater::isr::Outcome> {
    model_of(state).apply(state, &operation)
}

/// A state's fingerprint, without the memory of the checker.
fn fingerprint(state: &Partition) -> u64 {
    let mut words = Words::default();
    state.identify(&mut words);
    words.hash()
}

/// All operations of PROTOCOL.md with the keys, values and delays of `OFFERS`, whatever the state is. Some are always
/// refused.
fn all_operations(state: &Partition) -> Vec<Operation> {
    let keys = [KeyId(0), KeyId(1)];
    let nodes: Vec<NodeId> = View::nodes(state).iter().collect();
    let mut all = vec![Operation::Tick, Operation::RunUntilIdle];
    for key in keys {
        for value in [0, 1].map(|value| ValueId::from_index(value).unwrap()) {
            for ack in [AckLevel::None, AckLevel::Leader, AckLevel::AllIsr, AckLevel::Quorum] {
                all.push(Operation::Write { key, value, ack });
                all.push(Operation::Submit { key, value, ack });
            }
        }
        for level in [ReadLevel::Leader, ReadLevel::Linearizable] {
            all.push(Operation::Read { key, level, node: None });
        }
        for &node in &nodes {
            for level in [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable] {
                all.push(Operation::Read { key, level, node: Some(node) });
            }
            all.push(Operation::LeaseRead { node, key });
        }
    }
    for &node in &nodes {
        for yes in [false, true] {
            all.push(Operation::SetReplicaSlow { node, slow: yes });
            all.push(Operation::Crash { node, lose_unfsynced: yes });
        }
        all.extend([Operation::Fsync { node }, Operation::Restart { node }]);
        all.extend([Operation::Isolate { node }, Operation::Heal { node }]);
        all.push(Operation::ControllerElect { node });
        for &peer in &nodes {
            all.extend([Operation::CutLink { node, peer }, Operation::HealLink { node, peer }]);
        }
    }
    // One more message than there is.
    for message in 0..=state.in_flight() {
        all.push(Operation::DropMessage { message });
        all.push(Operation::DuplicateMessage { message });
        all.push(Operation::DelayMessage { message, ticks: 1 });
        all.push(Operation::ReorderMessage { message });
    }
    all
}

#[test]
fn every_enabled_operation_is_offered_once() {
    let name = |operation: &Operation| format!("{operation:?}");
    for state in states(Variant::Published).into_iter().chain(states(Variant::Hardened)) {
        let offered: Vec<_> = model_of(&state).operations(&state).into_iter().collect();
        let names: BTreeSet<_> = offered.iter().map(name).collect();
        assert_eq!(names.len(), offered.len(), "each once");
        let applies = |operation: &Operation| !apply(&mut state.clone(), *operation).is_refused();
        for operation in all_operations(&state).iter().filter(|operation| applies(operation)) {
            assert!(names.contains(&name(operation)), "{operation:?} is not offered");
        }
    }
}

/// Number of ticks after which writes have timed out, and lag and lease no longer matter.
const LONG: usize = 100;

/// Waits until the partition is idle. Returns whether it becomes so, according to the invariant `quiescence`.
fn comes_to_rest(state: &mut Partition) -> bool {
    let (model, mut findings) = (model_of(state), Findings::default());
    let mut checker = model.watch(state, Selection::only(InvariantId::Quiescence), &mut findings);
    model.settle(state, &mut checker, &mut findings, &mut LaterPhase::default());
    for _ in 0..LONG {
        model.apply_watched(state, &Operation::Tick, &mut checker, &mut findings);
    }
    findings.violations.is_empty()
}

#[test]
fn an_idle_partition_keeps_its_identity() {
    for mut state in states(Variant::Published) {
        if comes_to_rest(&mut state) {
            assert_eq!((state.in_flight(), state.is_halted()), (0, false));
            let before = fingerprint(&state);
            apply(&mut state, Operation::Tick);
            assert_eq!(fingerprint(&state), before);
        } else {
            assert!(state.is_halted(), "it storms");
        }
    }
}

/// All runs of `hardened` become idle. Unreachable followers are retried after each timeout, so the state repeats.
#[test]
fn an_idle_hardened_partition_repeats_its_states() {
    let states = states(Variant::Hardened);
    assert_eq!(states.len(), SEQUENCES);
    for mut state in states {
        assert!(comes_to_rest(&mut state));
        let round = state.settings.replication_delay_ticks + 1;
        let before = fingerprint(&state);
        (0..round).for_each(|_| _ = apply(&mut state, Operation::Tick));
        assert_eq!(fingerprint(&state), before);
    }
}

/// The visible state of a partition, and the answers to clients, in words.
fn visible(state: &Partition, checker: &Checker) -> String {
    let nodes = || View::nodes(state).iter();
    let of_partition = (
        (state.settings, View::leader(state), state.leader_epoch(), state.high_watermark()),
        (state.isr(), state.alive(), state.slow, state.in_flight()),
        state.lease_expiry - state.now().0 as i64,
        state.retained_offsets().collect::<Vec<_>>(),
    );
    let of_nodes: Vec<_> = nodes()
        .map(|node| {
            let peers: Vec<_> = nodes().map(|peer| state.is_cut(node, peer)).collect();
            let logs = (state.log(node), View::durable(state, node));
            (logs, state.applied_high_watermark(node), peers)
        })
        .collect();
    format!("{of_partition:?} {of_nodes:?} {:?}", checker.ledger())
}

/// Compares the visible parts of states with their fingerprints.
#[test]
fn distinguishable_states_have_different_fingerprints() {
    let (mut looks, mut fingerprints) = (BTreeSet::new(), BTreeSet::new());
    let states = states(Variant::Published);
    for state in &states {
        let (model, mut checker) = (model_of(state), Checker::new(GENERAL, state));
        checker.observe(Event::OperationEnded, state, &mut Findings::default());
        looks.insert(visible(state, &checker));
        let mut words = Words::default();
        model.identify(state, &mut words);
        model.identify_ghost(&checker, &mut words);
        fingerprints.insert(words.hash());
    }
    assert_eq!((looks.len(), fingerprints.len()), (states.len(), states.len()));
}

/// Changes each part of the state that PROTOCOL.md section 3 lists, and where possible nothing else.
#[test]
fn every_difference_changes_the_identity() {
    let [node, peer] = [1, 2].map(NodeId::new);
    let (key, value) = (KeyId(0), ValueId::from_index(0).unwrap());
    let submit = |ack| Operation::Submit { key, value, ack };
    let first = [submit(AckLevel::AllIsr)];
    let changes = [
        Operation::Fsync { node: NodeId::new(0) },
        Operation::SetReplicaSlow { node, slow: true },
        Operation::CutLink { node, peer },
        Operation::CutLink { node: peer, peer: node },
        Operation::Isolate { node },
        Operation::Isolate { node: peer },
        Operation::Crash { node, lose_unfsynced: false },
        Operation::Crash { node: peer, lose_unfsynced: false },
        Operation::Crash { node: NodeId::new(0), lose_unfsynced: false },
        Operation::ControllerElect { node },
        Operation::ControllerElect { node: peer },
        Operation::Tick,
        Operation::DropMessage { message: 0 },
        Operation::DropMessage { message: 1 },
        Operation::DuplicateMessage { message: 0 },
        Operation::DelayMessage { message: 0, ticks: 1 },
        Operation::DelayMessage { message: 1, ticks: 1 },
        Operation::DelayMessage { message: 1, ticks: 2 },
        Operation::ReorderMessage { message: 0 },
        submit(AckLevel::Leader),
        submit(AckLevel::AllIsr),
        Operation::Submit { key: KeyId(1), value, ack: AckLevel::Leader },
        Operation::Submit { key, value: ValueId::from_index(1).unwrap(), ack: AckLevel::Leader },
    ];
    for variant in [Variant::Published, Variant::Hardened] {
        let settings = Settings { rules: Rules::of(variant), ..Settings::DEFAULTS };
        let mut base = initial(&IsrModel::of(settings));
        for operation in first {
            apply(&mut base, operation);
        }
        let mut fingerprints = BTreeSet::from([fingerprint(&base)]);
        for change in changes {
            let mut other = base.clone();
            assert!(!apply(&mut other, change).is_refused(), "{change:?}");
            assert!(fingerprints.insert(fingerprint(&other)), "{change:?} shows nowhere");
        }
        assert_eq!(fingerprints.len(), 1 + changes.len());
    }
}

/// PROTOCOL.md section 3: data follow from the whole log, committed data from its applied part.
#[test]
fn data_follow_from_logs() {
    let mut synced = 0;
    for state in states(Variant::Published) {
        for node in View::nodes(&state).iter() {
            let log = state.log(node);
            let applied = state.applied_high_watermark(node).entries();
            assert_eq!(View::data(&state, node), Some(&Table::replay(log)));
            assert_eq!(state.committed_data(node), Some(&Table::replay(&log[..applied])));
            let durable = View::durable(&state, node).expect("it has a disk");
            assert_eq!(durable.len(), state.durable_offset(node).entries());
            synced += usize::from(!durable.is_empty());
        }
    }
    assert!(synced > 0);
}

/// Pictures show the run that was checked.
#[test]
fn recording_does_not_change_a_run() {
    for Scenario { model, operations, .. } in sequences(Variant::Published) {
        let mut story = Story::default();
        let mut told = model.tell_start(0, &mut story).expect("a partition starts somewhere");
        let mut plain = initial(&model);
        for operation in &operations {
            let outcome = model.tell(&mut told, operation, &mut story);
            assert_eq!(outcome, model.apply(&mut plain, operation), "{operation:?}");
            assert_eq!(fingerprint(&told), fingerprint(&plain), "{operation:?}");
            if outcome.is_halted() {
                break;
            }
        }
        let (mut checker, mut findings) =
            (Checker::new(Selection::NONE, &plain), Findings::default());
        let settled =
            model.settle(&mut plain, &mut checker, &mut findings, &mut LaterPhase::default());
        assert_eq!(model.tell_settling(&mut told, &mut story), settled);
        assert_eq!(fingerprint(&told), fingerprint(&plain));
        let recovered =
            model.recover(&mut plain, &mut checker, &mut findings, &mut LaterPhase::default());
        assert_eq!(model.tell_recovery(&mut told, &mut story), recovered);
        assert_eq!(fingerprint(&told), fingerprint(&plain));
        assert_ne!(story.take(), []);
    }
}

/// Past events without influence on the future are not part of a state.
#[test]
fn irrelevant_past_is_not_part_of_the_identity() {
    let node = NodeId::new(1);
    let (slow, not_slow) = (
        Operation::SetReplicaSlow { node, slow: true },
        Operation::SetReplicaSlow { node, slow: false },
    );
    let (cut, healed) = (
        Operation::CutLink { node, peer: NodeId::new(2) },
        Operation::HealLink { node, peer: NodeId::new(2) },
    );
    let mut at_rest = initial(&IsrModel::default());
    (0..LONG).for_each(|_| _ = apply(&mut at_rest, Operation::Tick));
    for undone in [[slow, not_slow], [cut, healed], [Operation::Tick, Operation::Tick]] {
        let mut state = at_rest.clone();
        for operation in undone {
            apply(&mut state, operation);
        }
        assert_eq!(fingerprint(&state), fingerprint(&at_rest), "{undone:?}");
    }
}
