//! For tests: a partition under manual control, and a run that reports its events to checkers.

mod partition;

pub(crate) use partition::{Look, Partition, look};

use crate::vocabulary::{
    Entry, Event, Fact, KeyId, LeaderEpoch, NodeId, NodeSet, Numbered, ValueId,
};
use crate::{Checker, Findings, InvariantId, Selection};

pub(crate) const fn node(index: usize) -> NodeId {
    NodeId::new(index)
}

pub(crate) fn nodes<const N: usize>(indexes: [usize; N]) -> NodeSet {
    indexes.into_iter().map(node).collect()
}

pub(crate) const fn value(index: usize) -> ValueId {
    match ValueId::from_index(index) {
        Some(value) => value,
        None => panic!("values are used up"),
    }
}

pub(crate) const fn entry(epoch: u32, key: u16, value_index: usize) -> Entry {
    Entry::new(LeaderEpoch(epoch), KeyId(key), value(value_index))
}

/// A partition with two checkers, one with revision numbers and one without. Their results must be equal.
#[derive(Clone)]
pub(crate) struct Run {
    pub partition: Partition,
    checker: Checker,
    findings: Findings,
    diligent: Checker,
    found_diligently: Findings,
}

impl Run {
    /// A run that checks one invariant of `partition`.
    pub(crate) fn new(invariant: InvariantId, partition: Partition) -> Self {
        Self::of(Selection::only(invariant), partition)
    }

    pub(crate) fn of(selection: Selection, partition: Partition) -> Self {
        let new_checker =
            |has_revisions| Checker::new(selection, &Look { partition: &partition, has_revisions });
        let checker = new_checker(true);
        let diligent = new_checker(false);
        let findings = Findings::default();
        let found_diligently = Findings::default();
        Self { partition, checker, findings, diligent, found_diligently }
    }

    /// Reports an event that has just happened.
    #[track_caller]
    pub(crate) fn tell(&mut self, event: Event) {
        let look = |has_revisions| Look { partition: &self.partition, has_revisions };
        self.checker.observe(event, &look(true), &mut self.findings);
        self.diligent.observe(event, &look(false), &mut self.found_diligently);
        let diligently = &self.found_diligently.violations;
        assert_eq!(&self.findings.violations, diligently, "revisions hid a change");
    }

    /// Ends an operation, so that the whole state is checked.
    #[track_caller]
    pub(crate) fn check(&mut self) {
        self.tell(Event::OperationEnded);
    }

    /// Advances the high watermark, and reports it.
    #[track_caller]
    pub(crate) fn commit(&mut self, high_watermark: u32) {
        let from = self.partition.high_watermark;
        self.partition.commit(high_watermark);
        self.tell(Event::HighWatermarkAdvanced { from });
    }

    /// The checker with revision numbers.
    pub(crate) fn checker(&self) -> &Checker {
        &self.checker
    }

    /// The results so far.
    pub(crate) fn findings(&self) -> &Findings {
        &self.findings
    }

    /// How often premises were satisfied.
    pub(crate) fn tested(&self) -> u64 {
        self.findings.tested.iter().sum()
    }

    /// Asserts that both checkers have tested the same properties.
    #[track_caller]
    pub(crate) fn assert_tested_alike(&self) {
        let is_tested = |findings: &Findings| findings.tested.map(|count| count > 0);
        assert_eq!(is_tested(&self.findings), is_tested(&self.found_diligently));
    }

    /// Asserts that the run has violated its invariant once, with this kind and explanation.
    #[track_caller]
    pub(crate) fn assert_violated(&self, kind: &str, words: &str) {
        let [violation] = &self.findings.violations[..] else {
            panic!("one violation was expected, not {:?}", self.findings.violations);
        };
        let evidence = &violation.evidence;
        assert_eq!((evidence.kind(), evidence.in_words(&Numbered).as_str()), (kind, words));
        assert_eq!(evidence.labels_without_fact(), [""; 0]);
        assert!(self.tested() > 0, "what is violated has been tested");
    }

    /// Asserts that the invariant was tested, and holds.
    #[track_caller]
    pub(crate) fn assert_holds(&self) {
        self.assert_not_violated();
        assert!(self.tested() > 0, "the premise never came up");
    }

    /// Asserts that the premise was never satisfied.
    #[track_caller]
    pub(crate) fn assert_untested(&self) {
        self.assert_not_violated();
        assert_eq!(self.tested(), 0, "the premise came up");
    }

    #[track_caller]
    fn assert_not_violated(&self) {
        assert_eq!(self.findings.violations, []);
        assert!(self.findings.undecided.is_empty());
    }
}

/// Random numbers, the same in every run (Knuth's MMIX generator).
pub(crate) struct Dice(pub u64);

impl Dice {
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        let Self(state) = self;
        *state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        ((*state >> 33) as usize) % bound
    }

    pub(crate) fn one_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }
}

#[test]
fn facts_are_worded_with_the_names_of_the_user() {
    let words = |fact: Fact| fact.in_words(&Numbered);
    assert_eq!(words(Fact::Nodes(nodes([2, 0]))), "{node-1, node-3}");
    assert_eq!(words(Fact::Entry(Some(entry(3, 1, 7)))), "k1=v7 of epoch 3");
    assert_eq!(words(Fact::Entry(None)), "nothing");
    assert_eq!(words(Fact::Value(None)), "nothing");
    assert_eq!(words(Fact::LeaderEpoch(LeaderEpoch(4))), "4");
}
