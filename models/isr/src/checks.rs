//! Checks, liveness properties, notices and traces of the partition.

use crate::branch::Branch;
use crate::{Guard, IsrModel, Observed, Offers, Operation, Outcome, Partition};
use highwater_engine::live::{Fairness, Liveness, Promise, eventually_always, leads_to, weakly};
use highwater_engine::model;
use highwater_engine::model::{Checked, LaterPhase, RunFacts, Words, rules_off};
use highwater_engine::panel::{Notices, Story};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_invariants::{
    Canonical, Checker, Event, Evidence, Findings, GENERAL, INVARIANTS, ISR_PROTOCOL, InvariantId,
    Names, Observer, PropertyId, Selection, View, Watch,
};
use highwater_ticks::losses;
use highwater_trace::Traced;

// `Extended` forwards each of these methods.
impl Checked for IsrModel {
    type Ghost = Checker;

    fn test_scope(&self, method: Method) -> TestScope {
        // An election changes leader and epoch together, so the check of the epoch rejects such a packet first.
        let is_shadowed =
            method == Method::Search && !rules_off(self).contains(&Guard::EpochCheck.name());
        let name = Branch::WORDS[Branch::NonCurrentLeaderRejected as usize];
        let unreachable = is_shadowed.then(|| name.into()).into_iter().collect();
        TestScope { unreachable, ..TestScope::default() }
    }

    fn properties(&self) -> Vec<PropertyId> {
        self.usual().with(InvariantId::AckedByLeader).among(&INVARIANTS).collect()
    }

    fn usual(&self) -> Selection {
        GENERAL.or(ISR_PROTOCOL)
    }

    fn watch(&self, state: &Partition, selection: Selection, _findings: &mut Findings) -> Checker {
        // The invariants of the protocol must see a run from its start. Otherwise they stay untested.
        let is_new = state.now().0 == 0 && state.controller.revision == 0;
        let late = Selection::from_bits(selection.bits() & !ISR_PROTOCOL.bits());
        Checker::new(if is_new { selection } else { late }, state)
    }

    fn apply_watched(
        &self,
        state: &mut Partition,
        operation: &Operation,
        checker: &mut Checker,
        findings: &mut Findings,
    ) -> model::Outcome<Outcome> {
        self.follow(state, operation, &mut Watch { checker, findings })
    }

    fn settle(
        &self,
        state: &mut Partition,
        checker: &mut Checker,
        findings: &mut Findings,
        _phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        state.settle(&mut Observed(&mut Watch { checker, findings }));
        state.limit()
    }

    fn recover(
        &self,
        state: &mut Partition,
        checker: &mut Checker,
        findings: &mut Findings,
        _phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        state.recover(&mut Observed(&mut Watch { checker, findings }));
        state.limit()
    }

    fn tell_settling(&self, state: &mut Partition, story: &mut Story) -> Option<&'static str> {
        self.traced(story, |trace| state.settle(trace));
        state.limit()
    }

    fn tell_recovery(&self, state: &mut Partition, story: &mut Story) -> Option<&'static str> {
        self.traced(story, |trace| state.recover(trace));
        state.limit()
    }

    fn run_facts(&self) -> RunFacts {
        let later_phases = [
            "the partition runs without new operations until it is idle",
            "faults stop, and writes go on until all replicas are in sync, or time is up",
        ];
        RunFacts { later_phases: Some(later_phases), counted: losses::COUNTED }
    }

    fn explain(&self, evidence: &Evidence) -> String {
        evidence.in_words(self.names())
    }

    fn take_notice(&self, _state: &Partition, checker: &Checker, notices: &mut Notices) {
        losses::report(checker.ledger(), self.names(), notices);
    }

    fn identify_ghost(&self, checker: &Checker, words: &mut Words) {
        checker.encode(words);
    }

    fn count(&self, _state: &Partition, checker: &Checker, counts: &mut [u64]) {
        losses::count(checker.ledger(), counts);
    }
}

impl Traced for IsrModel {
    fn called(&self) -> &dyn Names {
        self.names()
    }

    fn offering_all(&self, keys: usize) -> Self {
        let keys = keys.try_into().unwrap_or(u16::MAX).max(1);
        self.clone().offering(Offers { keys, values: None, left_out: 0, ..self.offers })
    }

    #[inline]
    fn follow(
        &self,
        state: &mut Partition,
        operation: &Operation,
        observer: &mut impl Observer,
    ) -> model::Outcome<Outcome> {
        let outcome = state.apply(*operation, &mut Observed(observer));
        observer.observe(Event::OperationEnded, state);
        outcome.of_run(state)
    }

    fn follow_to_the_end(&self, state: &mut Partition, observer: &mut impl Observer) {
        state.settle(&mut Observed(observer));
        if state.limit().is_none() {
            state.recover(&mut Observed(observer));
        }
    }
}

/// These promises hold if time continues without further faults. Writes may continue.
impl Liveness for IsrModel {
    const PROMISES: &'static [Promise<Self>] = &[
        leads_to(
            "writes-are-answered",
            |_, state: &Partition| state.pending_writes() > 0,
            |_, state: &Partition| state.pending_writes() == 0,
        ),
        eventually_always("replicas-come-back", |_, state: &Partition| all_have_rejoined(state)),
        // The promise is also kept if the leader is up and no node can replace it.
        leads_to(
            "lossy-leader-is-replaced",
            |_, state: &Partition| state.leader_is_fenced,
            |_, state: &Partition| {
                let leader_is_up = state.alive().contains(state.current_leader());
                !state.leader_is_fenced || leader_is_up && state.replacement_candidate().is_none()
            },
        ),
        // No message is in flight to a follower whose log equals the leader's.
        eventually_always("it-comes-to-rest", |_, state: &Partition| {
            let mut receivers = state.network.messages().map(|(_, message)| message.destination);
            !receivers.any(|receiver| state.equal_to_leader.contains(receiver))
        }),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![
            weakly("tick", |operation| matches!(operation, Operation::Tick)),
            weakly("restart", |operation| matches!(operation, Operation::Restart { .. })),
        ]
    }
}

/// Whether the ISR has all followers that are up, reachable and not slow. Also true while no leader serves.
fn all_have_rejoined(state: &Partition) -> bool {
    let leader = state.current_leader();
    let reached = |&peer: &_| !state.is_cut(leader, peer) && !state.is_cut(peer, leader);
    let followers = state.peers(leader).and(state.alive()).without(state.slow);
    !state.leader_serves() || followers.iter().filter(reached).all(|it| state.isr().contains(it))
}
