//! Acknowledged writes that no replica has any more are reported and counted, but are no violation.

use crate::support::command::{Printed, run};
use crate::support::files::regression;
use crate::support::isr::{generator, read, scenario, search};
use highwater::invariants::{
    AckLevel, Entry, Event, InvariantId, Ledger, NodeId, Offset, Selection, View,
};
use highwater::isr::{IsrModel, Partition, Variant};
use highwater::model::Checked;
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater_engine::run::Run;
use highwater_engine::search::{Source, Tally};
use highwater_invariants::ledger::Promises;
use highwater_invariants::{GENERAL, ISR_PROTOCOL, Observer};
use highwater_isr::{Generator, Observed, Profile};
use highwater_render::NoticePicture;
use highwater_ticks::kernel::Untraced;

/// A run at its end.
fn finished(scenario: &Scenario<IsrModel>, selection: Selection) -> Run<'_, IsrModel> {
    let mut run = Run::of(scenario, selection);
    for operation in &scenario.operations {
        run.apply(operation);
        if run.is_halted() {
            break;
        }
    }
    run.finish();
    run
}

/// Entries that no replica has any more: first those acknowledged by all, then those accepted by the leader alone.
fn gone(ledger: &Ledger) -> Vec<(AckLevel, Offset, Entry)> {
    let of_level = |ack| {
        let gone = ledger.promises(ack).into_iter().flat_map(Promises::gone);
        gone.map(move |(offset, entry)| (ack, offset, entry))
    };
    [AckLevel::AllIsr, AckLevel::Leader].into_iter().flat_map(of_level).collect()
}

/// Every node loses its unsynced tail, the leader last.
const LOSE_EVERYTHING: &str = r#"
    {"op": "write", "key": "k", "value": "v", "ack": "ALL_ISR"},
    {"op": "write", "key": "k", "value": "w", "ack": "LEADER"},
    {"op": "crash", "node": "b", "lose_unfsynced": true},
    {"op": "crash", "node": "c", "lose_unfsynced": true},
    {"op": "crash", "node": "a", "lose_unfsynced": true},
    {"op": "restart", "node": "a"}, {"op": "restart", "node": "b"}, {"op": "restart", "node": "c"}"#;

fn heading_words_and_step(notice: &NoticePicture) -> (&str, &str, usize) {
    (&notice.heading, &notice.words, notice.step)
}

#[test]
fn losing_every_copy_is_reported_and_no_violation() {
    let picture = Picture::of(&scenario("hardened", LOSE_EVERYTHING));
    assert_eq!(picture.verdict, "clean");
    let notices = picture.notices.iter().map(heading_words_and_step);
    // Two steps follow the last operation: quiescence, and then recovery.
    assert_eq!(
        notices.collect::<Vec<_>>(),
        [
            (
                "GONE: every copy of what was acknowledged here is lost",
                "k=v of epoch 1 at offset 1",
                5
            ),
            (
                "GONE: accepted by the leader alone, which promises nothing, and lost",
                "k=w of epoch 1 at offset 2",
                5
            ),
            ("AND THEN", "the partition refuses to serve, although faults have stopped", 10),
        ]
    );
    let (text, page) = (picture.text(100), picture.html());
    for notice in &picture.notices {
        let in_words = format!("\n{}\n  {}", notice.heading, notice.words);
        assert!(text.contains(&in_words), "{text}");
        assert!(page.contains(&format!(r#""words":"{}""#, notice.words)));
    }
    assert!(text.ends_with("\nclean: no invariant is violated\n"), "{text}");
}

#[test]
fn one_synced_copy_prevents_losses() {
    let synced = LOSE_EVERYTHING.replacen(
        r#"{"op": "crash", "node": "b""#,
        r#"{"op": "run_until_idle"}, {"op": "fsync", "node": "b"}, {"op": "crash", "node": "b""#,
        1,
    );
    let file = scenario("hardened", &synced);
    let run = finished(&file.scenario, GENERAL);
    let ledger = run.ghost().ledger();
    assert_eq!((gone(ledger), ledger.served_at_last()), (Vec::new(), Some(true)));
    assert!(run.verdict().is_clean());
    assert!(Picture::of(&file).notices.is_empty());
}

/// All that was accepted, as a client would note it.
#[derive(Default)]
struct Accepted(Vec<(AckLevel, Offset, Entry)>);

impl Observer for Accepted {
    fn observe<V: View>(&mut self, event: Event, _view: &V) {
        if let Event::WriteAnswered { ack, accepted: true, offset, entry, .. } = event {
            self.0.push((ack, offset, entry));
        }
    }
}

/// Whether any node has the entry anywhere.
fn exists(state: &Partition, offset: Offset, entry: Entry) -> bool {
    let has = |log: &[Entry]| log.get(offset.entries() - 1) == Some(&entry);
    (0..View::nodes(state).len()).map(NodeId::new).any(|node| {
        let disk = state.durable(node).filter(|_| !state.alive().contains(node));
        has(state.log(node)) || disk.is_some_and(has)
    })
}

/// The answers to a client, and the final partition.
fn observed(scenario: &Scenario<IsrModel>) -> (Accepted, Partition) {
    let (mut accepted, settings) = (Accepted::default(), scenario.model.settings);
    let mut state = Partition::new(settings, &mut Untraced);
    for &operation in &scenario.operations {
        state.apply(operation, &mut Observed(&mut accepted));
        if state.is_halted() {
            return (accepted, state);
        }
    }
    state.settle(&mut Observed(&mut accepted));
    if !state.is_halted() {
        state.recover(&mut Observed(&mut accepted));
    }
    (accepted, state)
}

#[test]
fn reported_losses_agree_with_a_full_search() {
    let (mut lost, mut kept) = (0, 0);
    for variant in [Variant::Published, Variant::Hardened] {
        let generator = generator(variant);
        for index in 0..3_000 {
            let scenario = Source::draw(&generator, 11, index, Vec::new());
            let (Accepted(accepted), state) = observed(&scenario);
            let mut expected = accepted.clone();
            expected.retain(|&(_, offset, entry)| !exists(&state, offset, entry));
            expected.sort_by_key(|&(ack, ..)| ack != AckLevel::AllIsr);
            let said = gone(finished(&scenario, GENERAL).ghost().ledger());
            assert_eq!(said, expected, "{variant}, sequence {index}");
            lost += expected.len();
            kept += accepted.len() - expected.len();
        }
    }
    assert!(lost > 1_000 && kept > 1_000, "{lost} lost, {kept} kept: that says little");
}

fn tally(seed: u64, range: std::ops::Range<u64>, selection: Selection) -> Tally {
    let source = Generator { profile: Some(Profile::PowerLoss), ..generator(Variant::Hardened) };
    search(&source, seed, range, selection).tally
}

/// The number of sequences that lost a write, and of those in which the partition then refused to serve.
fn sequences(tally: &Tally, level: &str) -> [u64; 2] {
    ["sequences", "refusing_sequences"].map(|what| {
        let name = format!("gone.{level}.{what}");
        let place =
            IsrModel::default().run_facts().counted.iter().position(|counted| *counted == name);
        tally.counted[place.expect("it is counted")]
    })
}

#[test]
fn hardened_refuses_service_after_a_loss() {
    let tally = tally(3, 0..8_000, GENERAL);
    let [lost, refusing] = sequences(&tally, "ALL_ISR");
    assert!(lost > 100, "{lost}");
    assert_eq!(refusing, lost);
    let [lost, refusing] = sequences(&tally, "LEADER");
    assert!(lost > refusing);
    assert_eq!(tally.violated.iter().sum::<u64>(), 0);
}

#[test]
fn counts_of_losses_add_up_over_shards() {
    let whole = tally(5, 0..3_000, GENERAL);
    let mut sum = tally(5, 0..1_000, GENERAL);
    sum.add(&tally(5, 1_000..3_000, GENERAL));
    assert_eq!(sum, whole);
    // The counts are the same if only one invariant is checked, and is violated early.
    let one = tally(5, 0..3_000, Selection::only(InvariantId::AckedByLeader));
    assert!(one.violated[InvariantId::AckedByLeader.index()] > 100);
    assert_eq!(one.counted, whole.counted);
}

#[test]
fn a_planned_election_can_lose_a_leader_write() {
    let file = read(&regression("hardened-acked-by-leader-planned-election.json"));
    assert_eq!(file.kinds(), ["write", "controller_elect"]);
    assert_eq!(Picture::of(&file).expectation_met, Some(true));
    // With only the general invariants, nothing is reported as violated or as not checked.
    let usual = Picture::checking(&file, GENERAL.or(ISR_PROTOCOL));
    assert_eq!((usual.verdict.as_str(), usual.not_checked.len()), ("clean", 0));
    // The last copy goes when the new leader's snapshot arrives: after the last operation.
    let notices: Vec<_> = usual.notices.iter().map(heading_words_and_step).collect();
    assert_eq!(
        notices,
        [
            (
                "GONE: accepted by the leader alone, which promises nothing, and lost",
                "k0=v1 of epoch 1 at offset 1",
                3
            ),
            ("AND THEN", "the partition serves on without it", 4),
        ]
    );
}

#[test]
fn optional_properties_must_be_named() {
    assert!(!GENERAL.contains(InvariantId::AckedByLeader));
    assert_eq!(InvariantId::GENERAL.len(), 14);
    let search = "search --variant hardened --sequences 2000 --json";
    let json = run(search, 0).json();
    assert!(json["coverage"]["invariants"]["acked-by-leader"].is_null());
    assert!(json["coverage"]["gone"]["LEADER"]["writes"].as_u64().unwrap() > 0);
    let json = run(&format!("{search} --invariant acked-by-leader"), 1).json();
    assert_eq!(json["findings"][0]["invariant"], "acked-by-leader");
    assert!(json["coverage"]["invariants"]["acked-by-leader"]["tested"].as_u64().unwrap() > 0);
    let list = run("list invariants --model isr", 0).text();
    let optional: Vec<_> = list.lines().filter(|line| line.contains("[optional:")).collect();
    assert_eq!(optional.len(), 1);
    assert!(optional[0].starts_with("acked-by-leader "));
}

#[test]
fn losses_are_not_part_of_the_identity_by_default() {
    let Scenario { model, operations, .. } = scenario("hardened", LOSE_EVERYTHING).scenario;
    let fingerprint = |selection| {
        let mut run = Run::new(&model, 0, selection);
        for operation in &operations {
            run.apply(operation);
        }
        run.fingerprint()
    };
    let acked = Selection::only(InvariantId::AckedDurability);
    assert_ne!(fingerprint(acked), fingerprint(acked.with(InvariantId::AckedByLeader)));
}
