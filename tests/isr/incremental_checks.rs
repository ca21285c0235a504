//! Checking only changes finds the same as checking everything.

use crate::support::isr::without_each_rule;
use highwater::invariants::{Entry, Event, LeaderEpoch, NodeId, NodeSet, Offset, View};
use highwater::isr::{Partition, Rules, Variant};
use highwater::run::Scenario;
use highwater_engine::search::Source;
use highwater_invariants::{Checker, Findings, GENERAL, Observer, Table};
use highwater_isr::{Generator, Observed};
use highwater_ticks::kernel::Untraced;

/// The view without revision numbers, so that a checker cannot skip unchanged parts.
struct LookAtEverything<'v, V>(&'v V);

impl<V: View> View for LookAtEverything<'_, V> {
    fn nodes(&self) -> NodeSet {
        self.0.nodes()
    }
    fn alive(&self) -> NodeSet {
        self.0.alive()
    }
    fn leader(&self) -> Option<NodeId> {
        self.0.leader()
    }
    fn leader_epoch(&self) -> LeaderEpoch {
        self.0.leader_epoch()
    }
    fn isr(&self) -> NodeSet {
        self.0.isr()
    }
    fn min_insync_replicas(&self) -> usize {
        self.0.min_insync_replicas()
    }
    fn high_watermark(&self) -> Offset {
        self.0.high_watermark()
    }
    fn log(&self, node: NodeId) -> &[Entry] {
        self.0.log(node)
    }
    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.0.applied_high_watermark(node)
    }
    fn durable(&self, node: NodeId) -> Option<&[Entry]> {
        self.0.durable(node)
    }
    fn data(&self, node: NodeId) -> Option<&Table> {
        self.0.data(node)
    }
    fn committed_data(&self, node: NodeId) -> Option<&Table> {
        self.0.committed_data(node)
    }
}

struct Both {
    incremental: (Checker, Findings),
    full: (Checker, Findings),
}

impl Observer for Both {
    fn observe<V: View>(&mut self, event: Event, view: &V) {
        let Self { incremental: (checker, findings), full: (full, all) } = self;
        checker.observe(event, view, findings);
        full.observe(event, &LookAtEverything(view), all);
        assert_eq!(findings.violations, all.violations, "after {event:?}");
    }
}

/// Runs sequences with both checkers. Returns the number of violations.
fn violations_of(rules: Rules, sequences: u64) -> usize {
    let source = Generator { rules, ..Generator::default() };
    let mut violations = 0;
    for index in 0..sequences {
        let Scenario { model, operations, .. } = source.draw(11, index, Vec::new());
        let mut state = Partition::new(model.settings, &mut Untraced);
        let mut both = Both {
            incremental: (Checker::new(GENERAL, &state), Findings::default()),
            full: (Checker::new(GENERAL, &LookAtEverything(&state)), Findings::default()),
        };
        for operation in operations {
            state.apply(operation, &mut Observed(&mut both));
            both.observe(Event::OperationEnded, &state);
            if state.is_halted() {
                break;
            }
        }
        if !state.is_halted() {
            state.settle(&mut Observed(&mut both));
            state.recover(&mut Observed(&mut both));
        }
        violations += both.full.1.violations.len();
    }
    violations
}

#[test]
fn incremental_and_full_checking_agree_after_every_event_of_published() {
    assert!(violations_of(Rules::of(Variant::Published), 5_000) > 1_000);
}

#[test]
fn incremental_and_full_checks_agree() {
    assert_eq!(violations_of(Rules::of(Variant::Hardened), 2_000), 0);
    let all = without_each_rule(Variant::Hardened).into_iter();
    assert!(all.map(|(_, rules)| violations_of(rules, 500)).sum::<usize>() > 500);
}
