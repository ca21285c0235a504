//! The invariants of the protocol's rules accept each variant, and notice a partition that behaves otherwise than it
//! claims. `.ci/mutants protocol` changes the protocol's code instead.

use crate::support::isr::{generator, search, without_each_rule};
use highwater::invariants::{AckLevel, Event, KeyId};
use highwater::isr::{Guard, Hw, Partition, Reads, Rules, Settings, Variant};
use highwater_base::test_size::sized;
use highwater_engine::search::Source;
use highwater_invariants::vocabulary::protocol::{Reply, Request, Step, Transfer};
use highwater_invariants::{Checker, Findings, ISR_PROTOCOL, Observer, Watch};
use highwater_isr::{Generator, Recorder, ShownPayload};
use highwater_ticks::kernel::{KernelEvent, KernelTrace, Tick, Untraced};

const HARDENED: Rules = Rules::of(Variant::Hardened);

#[test]
fn a_rule_that_is_disabled_on_purpose_is_not_demanded() {
    for variant in Variant::ALL {
        for (guard, rules) in without_each_rule(variant) {
            let generator = Generator { rules, ..Generator::default() };
            let results = search(&generator, 1, 0..sized(300, 3000), ISR_PROTOCOL);
            assert!(results.groups.is_empty(), "{variant} without {guard}: {:?}", results.groups);
        }
    }
}

/// Shows the invariants other settings than the partition has, and other steps than it takes.
struct Impostor<'w> {
    watch: Watch<'w>,
    claimed: Settings,
    report: fn(Step) -> Option<Step>,
}

impl KernelTrace<ShownPayload> for Impostor<'_> {
    const TRACING: bool = false;
    fn kernel(&mut self, _: Tick, _: KernelEvent<ShownPayload>) {}
}

impl Recorder for Impostor<'_> {
    fn observe(&mut self, event: Event, partition: &Partition) {
        self.observe_step(Step::Event(event), partition);
    }

    fn observe_step(&mut self, step: Step, partition: &Partition) {
        let mut shown = partition.clone();
        shown.settings = self.claimed;
        if let Some(step) = (self.report)(step) {
            self.watch.observe_step(step, &shown);
        }
    }
}

/// Asserts that some run has the violation `invariant/kind`, if the partition `deviate`s from its claimed settings.
fn assert_noticed(
    violation: &str,
    deviate: impl Fn(&mut Settings),
    report: fn(Step) -> Option<Step>,
) {
    let is_noticed = (0..5000).any(|index| {
        let scenario = generator(Variant::Hardened).draw(2, index, Vec::new());
        let (claimed, mut actual) = (scenario.model.settings, scenario.model.settings);
        deviate(&mut actual);
        let mut state = Partition::new(actual, &mut Untraced);
        let (checker, findings) =
            (&mut Checker::new(ISR_PROTOCOL, &state), &mut Findings::default());
        let mut impostor = Impostor { watch: Watch { checker, findings }, claimed, report };
        for operation in scenario.operations {
            state.apply(operation, &mut impostor);
        }
        let mut found = findings.violations.iter();
        found.any(|it| format!("{}/{}", it.property.name(), it.evidence.kind()) == violation)
    });
    assert!(is_noticed, "{violation}");
}

#[test]
fn a_setting_that_is_off_by_one_is_noticed() {
    let noticed = |violation, deviate: fn(&mut Settings)| assert_noticed(violation, deviate, Some);
    noticed("isr-membership/lagging-member", |it| it.replica_lag_timeout_ticks += 1);
    noticed("isr-membership/member-removed-early", |it| it.replica_lag_timeout_ticks -= 1);
    noticed("write-progress/refused-at-admission", |it| it.min_insync_replicas += 1);
    noticed("write-progress/hw-lags-behind-isr", |it| it.min_insync_replicas += 1);
    noticed("write-progress/waits-past-timeout", |it| it.ack_timeout_ticks += 1);
    noticed("write-progress/failed-without-reason", |it| it.ack_timeout_ticks -= 1);
    noticed("write-progress/committed-entry-not-applied", |it| it.rules.hw = Hw::KnownPerNode);
    noticed("read-levels/served-below-min-insync", |it| it.min_insync_replicas -= 1);
    noticed("read-levels/served-without-lease", |it| {
        (it.lease_duration_ticks, it.min_insync_replicas) = (9, 1);
    });
    noticed("read-levels/refused-without-reason", |it| it.lease_duration_ticks -= 1);
    noticed("read-levels/served-before-commit", |it| it.rules.reads = Reads::BelowHw);
    noticed("leader-election/entries-above-hw-kept", |it| it.rules.hw = Hw::KnownPerNode);
    noticed("follower-catch-up/sent-beyond-retention", |it| it.log_retention_entries += 1);
    noticed("follower-catch-up/needless-snapshot", |it| it.log_retention_entries = 1);
}

#[test]
fn a_rule_that_is_claimed_and_missing_is_noticed() {
    for (violation, guard) in [
        ("isr-membership/member-not-caught-up", Guard::RejoinCaughtUp),
        ("write-progress/waits-below-min-insync", Guard::WaitAboveMinInsync),
        ("write-progress/waits-without-leader", Guard::FenceWaitingWrites),
        ("read-levels/misdirected-read-served", Guard::LeaseOwner),
        ("leader-election/ineligible-node-elected", Guard::ElectFromIsr),
        ("follower-catch-up/not-sent", Guard::MatchBeforeReplay),
    ] {
        assert_noticed(violation, |it| it.rules = HARDENED.without(guard), Some);
    }
}

#[test]
fn a_wrong_answer_or_packet_is_noticed() {
    let noticed = |violation, report| assert_noticed(violation, |_| (), report);
    for violation in
        ["write-progress/refused-by-serving-leader", "leader-election/candidate-refused"]
    {
        noticed(violation, |step| match step {
            Step::Answered(request, _) => Some(Step::Answered(request, Reply::Refused)),
            _ => Some(step),
        });
    }
    noticed("read-levels/wrong-answer", |step| match step {
        Step::Answered(Request::Read(_, level, node), reply) => {
            Some(Step::Answered(Request::Read(KeyId(0), level, node), reply))
        }
        _ => Some(step),
    });
    noticed("write-progress/committed-write-waits", |step| match step {
        Step::Event(Event::WriteAnswered { ack: AckLevel::AllIsr, .. }) => None,
        _ => Some(step),
    });
    noticed("leader-election/fenced-without-loss", |step| match step {
        Step::Requested(Request::PowerLoss(_)) => None,
        _ => Some(step),
    });
    noticed("follower-catch-up/packet-not-taken", |step| match step {
        Step::Delivered(it) => Some(Step::Delivered(Transfer { end: it.end.next(), ..it })),
        _ => Some(step),
    });
}
