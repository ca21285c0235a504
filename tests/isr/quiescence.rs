//! A partition without new operations becomes permanently idle; a single idle moment is not enough.

use crate::support::isr::{generator, parse};
use highwater::invariants::{Event, Settled, View};
use highwater::isr::{Operation, Partition, Variant};
use highwater::run::{Phase, Scenario, run};
use highwater_engine::search::Source;
use highwater_invariants::{GENERAL, Observer};
use highwater_isr::Observed;
use highwater_ticks::kernel::Untraced;

/// Without the guard, a follower with entries that the leader lacks receives an unsuitable replay again and again, each
/// time after a pause.
const RETRIED_FOR_EVER: &str = r#"{
  "format": "highwater-scenario/2",
  "model": "isr",
  "without": ["match-before-replay"],
  "parameters": {
    "variant": "hardened", "nodes": ["a", "b", "c"], "replication_delay": 2, "ack_timeout": 1
  },
  "operations": [
    {"op": "write", "key": "k", "value": "v1", "ack": "ALL_ISR"},
    {"op": "write", "key": "k", "value": "v2", "ack": "ALL_ISR"},
    {"op": "controller_elect", "node": "b"},
    {"op": "write", "key": "k", "value": "v3", "ack": "ALL_ISR"},
    {"op": "write", "key": "k", "value": "v4", "ack": "ALL_ISR"}
  ]
}"#;

#[test]
fn an_endless_catch_up_is_found() {
    let verdict_of = |text: &str| run(&parse(text).scenario, GENERAL);
    let without = verdict_of(RETRIED_FOR_EVER);
    let found = without.failures.iter().map(|one| (one.violation.evidence.kind(), one.phase));
    assert_eq!(
        found.collect::<Vec<_>>(),
        [("never-rests", Phase::Quiescence), ("replica-stays-out", Phase::Recovery)]
    );
    assert_eq!(without.halted, None);
    // With the guard it comes to rest.
    let guarded = RETRIED_FOR_EVER.replace(r#""without": ["match-before-replay"],"#, "");
    assert!(verdict_of(&guarded).is_clean());
}

/// How the partition came to rest.
#[derive(Default)]
struct Rest(Option<Settled>);

impl Observer for Rest {
    fn observe<V: View>(&mut self, event: Event, _view: &V) {
        if let Event::Settled(settled) = event {
            self.0 = Some(settled);
        }
    }
}

/// The partition after it was left alone, unless a limit ended the run.
fn settled(variant: Variant, index: u64) -> Option<(Partition, Settled)> {
    let Scenario { model, operations, .. } = generator(variant).draw(17, index, Vec::new());
    let mut state = Partition::new(model.settings, &mut Untraced);
    for operation in operations {
        state.apply(operation, &mut Untraced);
        if state.is_halted() {
            return None;
        }
    }
    let mut rest = Rest::default();
    state.settle(&mut Observed(&mut rest));
    rest.0.map(|settled| (state, settled))
}

/// `settle` skips ticks at the end. Nothing would have happened in them.
#[test]
fn an_idle_partition_stays_idle() {
    let mut rested = 0;
    for variant in [Variant::Published, Variant::Hardened] {
        for index in 0..2_000 {
            let Some((mut state, Settled::Idle { .. })) = settled(variant, index) else { continue };
            rested += 1;
            for _ in 0..400 {
                state.apply(Operation::Tick, &mut Untraced);
                assert_eq!(state.in_flight(), 0, "{variant}, sequence {index}");
            }
        }
    }
    assert!(rested > 3_500, "{rested}");
}
