//! The built-in counters of a search of nodes, and the models that have each.

use super::commands;
use crate::Fault;
use crate::claims::effort::Effort;
use crate::claims::{Part, Reason, Spec};
use crate::interface::faults::Attribute;
use highwater_base::text::lasting;
use highwater_engine::test_scope::{
    COMMANDS_GIVEN, COMMANDS_WITH_EFFECT, FAULTS_HAPPENED, KindOfTests,
};
use highwater_engine::vocabulary::{Claim, counters};
use highwater_invariants::PropertyId;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// A row has a coverage goal, the JSON path of its counter, and whether it applies to a model. Reports keep their
/// order.
macro_rules! goals {
    ($($goal:ident: $counter:expr, $applies:expr;)*) => {
        #[derive(Clone, Copy)]
        pub(crate) enum Goal {
            $($goal),*
        }

        const COUNT: usize = [$(Goal::$goal),*].len();

        /// The counter of each [`Goal`].
        pub(crate) const GOALS: [&str; COUNT] = [$($counter),*];

        const APPLIES: [fn(Spec<'_>) -> bool; COUNT] = [$($applies),*];
    };
}

/// The counter of the runs that end in the middle of a change of the voters.
pub(crate) const OPEN_CHANGE: &str = "not_judged.a change of voters that had not ended";

goals! {
    // These come first, because a check is untested without them, and a report names only the first few.
    StaleControllerEpoch: "situations.a message with a stale controller epoch arrives",
        |spec| spec.claims.fencing.is_some() && spec.claims.checks(Part::ControllerEpoch);
    StaleBrokerEpoch: "situations.a message with a stale broker epoch arrives",
        |spec| spec.claims.fencing.is_some() && spec.claims.checks(Part::BrokerEpochs);
    MessageBeforeRestart: "situations.a message from before a restart arrives",
        |_| true;
    CrashWithRequest: "situations.a node crashes while a request is open",
        |_| true;
    AllDown: "situations.all nodes are down at once",
        |_| true;
    MessageOfEarlierEpoch: "situations.a message from an earlier epoch arrives",
        |spec| spec.log.is_some();
    TwoLeaders: "situations.two nodes lead at once",
        |spec| spec.log.is_some();
    RequestAtDeposedLeader: "situations.a request at a deposed leader, after a later commit",
        |spec| spec.log.is_some();
    CrashInElection: "situations.a node crashes during an election",
        |spec| spec.log.is_some();
    CrashOfLeaderWithUncommitted: "situations.a leader crashes with uncommitted entries",
        |spec| spec.log.is_some();
    Truncation: "situations.a running node truncates its log",
        |spec| spec.log.is_some();
    CommitInLaterEpoch: "situations.entries are committed in two epochs",
        |spec| spec.log.is_some();
    CatchUpBySnapshot: "situations.a node catches up by a snapshot",
        |spec| if spec.claims.state_machine.is_some() { spec.log.is_some() } else { spec.claims.sends_snapshots };
    RestartFromSnapshot: "situations.a node restarts from a snapshot",
        |spec| spec.log.is_some() && spec.claims.state_machine.is_some();
    CommitWhileVotersDiffer: "situations.a commit while nodes know different voters",
        |spec| spec.log.is_some() && spec.claims.state_machine.is_some();
    BeyondLimits: "situations.recovery is not checked: too few intact voters remain",
        |spec| spec.log.is_some() && spec.claims.state_machine.is_some();
    MinutePasses: "situations.a minute passes on the clocks",
        |spec| spec.simulator.drift().is_some();
    UnjudgedService: "not_judged.service in recovery, because a change of voters left too few intact ones",
        |_| true;
    UnjudgedCatchUp: "not_judged.the catch-up of a node that stopped over damaged data",
        |_| true;
    UnjudgedWhileDown: "not_judged.service while nodes are down, because further nodes became unfit",
        |_| true;
    WithoutRecovery: "not_judged.recovery, which most guided runs leave out to save time",
        |spec| Effort::of(&spec).skips_recovery;
    LostDisk: "claimed_faults.lose_disk",
        |spec| spec.faults.has(Fault::LoseDisk);
    ControllerFault: "claimed_faults.controller",
        |spec| spec.faults.has(Fault::Controller);
    TornWrite: "claimed_faults.torn_write",
        |spec| spec.faults.has(Fault::TornWrite);
    Corruption: "claimed_faults.corruption",
        |spec| spec.faults.has(Fault::Corruption);
    IoError: "claimed_faults.io_error",
        |spec| spec.faults.has(Fault::IoError);
    LossAfterRepair: "situations.a node loses data after another is repaired",
        |spec| spec.faults.has(Fault::LossesInTurn);
    ClockReset: "situations.a clock begins anew",
        |spec| spec.faults.has(Fault::ClockReset) && spec.simulator.drift().is_some();
    Load: Claim::Load.counter(),
        |spec| spec.claims.tests_load();
    LongLoad: "not_judged.load for longer than 1,024 ticks, although a timer needs that",
        |spec| spec.claims.tests_load();
    Failover: Claim::Failover.counter(),
        |spec| spec.claims.fails_over;
    TooFewLeft: Claim::NO_FAILOVER,
        |spec| spec.claims.fails_over;
    NotWhole: "not_judged.load or failover, because the cluster did not stay whole",
        |spec| spec.claims.serves_under_load || spec.claims.fails_over;
    IdleTimer: "not_judged.load that outlasts a long, idle timer (give --stress load)",
        |spec| spec.claims.serves_under_load && Effort::of(&spec).skips_idle_timers;
    Responsive: Claim::Responsive.counter(),
        |spec| spec.claims.is_responsive;
    EarlierRequests: Claim::EarlierRequests.counter(),
        |spec| spec.claims.answers_every_request;
    ServedInOutage: "situations.clients are served while a fault lasts",
        |spec| spec.claims.is_responsive;
    ServedOneWay: "situations.clients are served despite a one-way fault",
        |spec| spec.claims.survives_one_way_faults;
    TooFewHealthy: "not_judged.the success of requests, because the healthy nodes were too few or not electable",
        |spec| spec.claims.is_responsive;
    LongWindow: counters::LONG_WINDOW.path,
        |spec| spec.claims.is_responsive;
    Backlog: "not_judged.service while a node is paused, because too many messages waited for it",
        |spec| spec.claims.is_responsive;
    RestartedLeads: "situations.a restarted node leads",
        |spec| spec.log.is_some();
    RestartedJoins: "situations.a restarted node joins the ISR",
        |spec| spec.log.is_some() && spec.controller.is_some();
    OneWayLeader: "not_judged.the success of requests, because a node with a one-way fault may lead",
        |spec| spec.claims.survives_one_way_faults || !spec.claims.checks(Part::DeafLeaders);
    Damaged: "not_judged.a damaged node, because some node was absent",
        |spec| spec.claims.is_responsive;
    NotRecovered: counters::NOT_RECOVERED.path,
        |spec| spec.claims.is_responsive;
    Saturated: counters::SATURATED.path,
        |spec| spec.claims.is_responsive;
    ServedWithLatency: "situations.clients are served while messages take several ticks",
        |spec| spec.claims.latency > Some(1);
    NotDelayed: "situations.a slow follower delays no client",
        |spec| spec.claims.survives_slow_followers;
    SlowLeader: "not_judged.the success of requests, because a slow node may lead",
        |spec| spec.claims.survives_slow_followers;
    NotCompared: counters::NOT_COMPARED.path,
        |spec| spec.claims.survives_slow_followers;
    SuspectedStall: "not_judged.a likely stall under load; to see it, shorten the timers or state a shorter longest timeout",
        |spec| spec.claims.is_responsive || spec.claims.serves_under_load;
    ServedDespiteLink: "situations.clients are served despite a broken link",
        |spec| spec.claims.survives(Part::BrokenLinks);
    ServedDespiteDeafness: "situations.clients are served despite a deaf leader",
        |spec| spec.claims.survives(Part::DeafLeaders);
    ServedDespiteDisk: "situations.clients are served despite a hung disk",
        |spec| spec.claims.survives(Part::HungDisks);
    IdleDisk: "not_judged.a hung disk, because its node set no timer of 0 ticks",
        |spec| spec.claims.is_responsive && spec.claims.checks(Part::HungDisks);
    NoVictim: "not_judged.a gray failure, because it fitted no node that could be spared",
        |spec| spec.claims.is_responsive;
    OpenChange: OPEN_CHANGE,
        |spec| spec.log.is_some();
    JudgedLoad: "judged.loads with writes",
        |spec| spec.claims.is_responsive;
}

/// Tests of a claim that no others can stand in for: a name, the counter of those that were judged, and their limits.
const KINDS_OF_TESTS: [(&str, Goal, &[Reason]); 4] = [
    // A load of reads alone may never set the timer that is too long.
    (
        "load with writes",
        Goal::JudgedLoad,
        &[Reason::LongWindow, Reason::Saturated, Reason::SuspectedStall],
    ),
    ("load of a whole cluster", Goal::Load, &[Reason::LongLoad, Reason::IdleTimer]),
    ("load beside a slow follower", Goal::NotDelayed, &[Reason::NotCompared]),
    ("liveness test", Goal::Responsive, &[Reason::NotRecovered, Reason::Backlog]),
];

/// Whether a limit of a test is the reason, and not a fault that the model does not claim to survive.
pub(crate) fn is_limit(reason: Reason) -> bool {
    KINDS_OF_TESTS.iter().any(|(.., limits)| limits.contains(&reason))
}

/// The kinds of tests that a model's claims get.
pub(crate) fn kinds_of_tests(spec: Spec<'_>) -> Vec<KindOfTests> {
    let kinds = KINDS_OF_TESTS.iter().filter(|(_, judged, _)| APPLIES[*judged as usize](spec));
    let kinds = kinds.map(|&(name, judged, limits)| KindOfTests {
        name: name.into(),
        judged: GOALS[judged as usize].into(),
        limits: limits.iter().map(|&it| name_of(counter_of(it)).into()).collect(),
    });
    kinds.collect()
}

/// The name of a counter of skipped checks, within its group.
pub(crate) fn name_of(counter: &'static str) -> &'static str {
    counter.trim_start_matches("not_judged.")
}

/// The checks that a search skips by its own choice, or where no protocol could pass them. Each has the invariant or
/// the claim that the other runs test.
pub(crate) fn routinely_skipped() -> BTreeMap<String, String> {
    let all = [
        (Goal::WithoutRecovery, PropertyId::Recovery.name()),
        (Goal::TooFewLeft, Claim::Failover.name()),
        (Goal::TooFewHealthy, Claim::Responsive.name()),
        (Goal::OneWayLeader, Claim::Responsive.name()),
        (Goal::SlowLeader, Claim::Responsive.name()),
        (Goal::Damaged, Claim::Responsive.name()),
        (Goal::NoVictim, Claim::Responsive.name()),
    ];
    let named =
        |(skipped, tested): (Goal, &str)| (name_of(GOALS[skipped as usize]).into(), tested.into());
    all.into_iter().map(named).collect()
}

/// The bit of a coverage goal that shows how far a proof reaches. Searches do not count it.
pub(super) const LATE_TRUNCATION: usize = 63;

const _: () = assert!(COUNT <= LATE_TRUNCATION, "each situation needs a bit");

/// The coverage goal that counts each [reported](Attribute::Reported) fault.
pub(super) const REPORTED_FAULTS: [(Fault, Goal); Fault::count(Attribute::Reported)] = [
    (Fault::LoseDisk, Goal::LostDisk),
    (Fault::Controller, Goal::ControllerFault),
    (Fault::TornWrite, Goal::TornWrite),
    (Fault::Corruption, Goal::Corruption),
    (Fault::IoError, Goal::IoError),
];

impl From<Reason> for Goal {
    fn from(reason: Reason) -> Self {
        match reason {
            Reason::TooFewHealthy => Self::TooFewHealthy,
            Reason::OneWayLeader => Self::OneWayLeader,
            Reason::SlowLeader => Self::SlowLeader,
            Reason::NotCompared => Self::NotCompared,
            Reason::Damaged => Self::Damaged,
            Reason::NoVictim => Self::NoVictim,
            Reason::NotRecovered => Self::NotRecovered,
            Reason::IdleDisk => Self::IdleDisk,
            Reason::Backlog => Self::Backlog,
            Reason::Saturated => Self::Saturated,
            Reason::LongWindow => Self::LongWindow,
            Reason::SuspectedStall => Self::SuspectedStall,
            Reason::NotWhole => Self::NotWhole,
            Reason::TooFewLeft => Self::TooFewLeft,
            Reason::LongLoad => Self::LongLoad,
            Reason::IdleTimer => Self::IdleTimer,
        }
    }
}

/// The JSON path of the number of runs that were not judged for this reason.
pub(crate) fn counter_of(reason: Reason) -> &'static str {
    GOALS[Goal::from(reason) as usize]
}

/// The coverage goals that need neither clocks nor recovery.
const OF_PROOFS: u64 = ((1 << Goal::BeyondLimits as u32) - 1)
    | 1 << Goal::LossAfterRepair as u32
    | 1 << Goal::RestartedLeads as u32
    | 1 << Goal::RestartedJoins as u32;

/// The indices into [`GOALS`] that apply to a model.
fn numbers(spec: Spec<'_>) -> impl Iterator<Item = usize> {
    (0..COUNT).filter(move |&number| APPLIES[number](spec))
}

/// A bit for each of [`numbers`].
pub(crate) fn goal_bits(spec: Spec<'_>) -> u64 {
    numbers(spec).map(|number| 1 << number).sum()
}

/// The coverage goals that a proof can reach, each after its bit in [`super::Goals::take`].
pub(crate) fn goals_of_proofs(spec: Spec<'_>) -> Vec<(usize, &'static str)> {
    let built_in = numbers(spec).filter(|bit| OF_PROOFS >> bit & 1 == 1);
    let built_in = built_in.filter_map(|bit| Some((bit, GOALS[bit].split_once('.')?.1)));
    let late = spec.log.map(|_| (LATE_TRUNCATION, "a node truncates its log after two elections"));
    built_in.chain(late).chain((64..).zip(spec.declared.situations.iter().map(|it| it.1))).collect()
}

/// The counters of a model.
pub(crate) fn goals(spec: Spec<'_>) -> &'static [&'static str] {
    // The engines need static lists. A process has only a few different ones.
    type Key = (u64, usize, Vec<&'static str>);
    static LISTS: Mutex<BTreeMap<Key, &[&str]>> = Mutex::new(BTreeMap::new());
    let own = spec.declared.situations.iter();
    let key = (goal_bits(spec), own.len(), commands::counted(&spec).collect());
    let list = || {
        let own = own.map(|(_, name)| format!("situations.{name}"));
        let faults = Fault::all().map(|it| format!("{FAULTS_HAPPENED}.{}", it.in_words()));
        let commands = [COMMANDS_GIVEN, COMMANDS_WITH_EFFECT].into_iter().flat_map(|group| {
            // A dot would begin a further group.
            commands::counted(&spec).map(move |it| format!("{group}.{}", it.replace('.', "_")))
        });
        let further = own.chain(faults).chain(commands).map(lasting);
        &*numbers(spec).map(|number| GOALS[number]).chain(further).collect::<Vec<_>>().leak()
    };
    LISTS.lock().unwrap_or_else(PoisonError::into_inner).entry(key).or_insert_with(list)
}
