//! The laws of `responsive`, on a family of protocols with drawn timers.

mod commands;
mod family;
mod gray;
mod latency;
mod long_timers;
mod members;
mod punctuality;
mod silent_leader;
mod slow_followers;

use crate::support::campaign::campaign;
use family::Quirk::{self, *};
use family::{Design, Replica};
use highwater::model::{Checked, Model};
use highwater::nodes::{Node, Nodes};
use highwater::run::Scenario;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Source};
use highwater_engine::watch::{Sightings, UndecidedRun};
use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

const CORRECT: [Quirk; 5] = [Plain, GroupCommit, TwoRecords, Clocked, ProbesBackwards];

const OUTAGE: &str = "recover,follower-down,change,writes-12,wait-4";

const LONG_LOAD: &str = "not_judged.steady clients that outlast the longest timer";

/// Each with a case that shows it.
const BROKEN: [(Quirk, &str); 7] = [
    (Debounce, "steady-writes"),
    (StarvesBeat, "steady-writes"),
    (KeepsAtEnd, "steady-writes"),
    (JoinsAtEnd, "recover,follower-down,steady-writes"),
    (KeepsDead, "recover,leader-down,lone-write"),
    (FeedsOnlyIsr, "recover,follower-down,busy"),
    (FeedsAfterWrite, "recover,follower-down,change,writes-2,wait-4,heal,idle"),
];

fn with_short_timers(quirk: Quirk, dice: &mut Dice) -> Design {
    let beat = dice.within(&(3..=6)) as u16;
    let session = beat * dice.within(&(3..=6)) as u16;
    let lag = beat * dice.within(&(4..=8)) as u16;
    Design { quirk: quirk as usize, beat, session, lag, idle: 0 }
}

/// With an idle timer, with Kafka's ratios, or on a longer scale.
fn with_long_timers(quirk: Quirk, dice: &mut Dice) -> Design {
    let mut design = with_short_timers(quirk, dice);
    let factor = match dice.below(3) {
        0 => return Design { idle: dice.pick(&[100, 200, 1000, 30_000]), ..design },
        1 => {
            design.session = 18 * design.beat;
            design.lag = 60 * design.beat;
            dice.pick(&[1, 100])
        }
        _ => dice.pick(&[10, 100, 1000]),
    };
    design.beat *= factor;
    design.session *= factor;
    design.lag *= factor;
    design
}

/// By the manual, a load allows timers of at most 341 ticks.
fn allows_load(design: &Design) -> bool {
    design.lag.max(design.session).max(design.idle) <= 341
}

fn with_case(design: Design, case: &str) -> Nodes<Replica> {
    with_stress(design.model().responsive(), case)
}

fn with_stress<N: Node>(mut model: Nodes<N>, case: &str) -> Nodes<N> {
    let stress = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
    stress.set_text(&mut model, case).unwrap();
    model
}

/// The kind of the violation in a run without operations; or else `clean` or `undecided`.
fn result<N: Node>(model: Nodes<N>) -> &'static str {
    let verdict = Scenario::new(model, Vec::new()).verdict();
    assert_eq!(verdict.halted, None);
    match verdict.failures.first() {
        Some(failure) => failure.violation.evidence.kind(),
        None if verdict.undecided.is_empty() => "clean",
        None => "undecided",
    }
}

/// The counters of a search, with the number of `violated` and `undecided` runs.
struct Counts(BTreeMap<&'static str, u64>);

impl Counts {
    fn of<N: Node>(model: &Nodes<N>, seed: u64, runs: Range<u64>) -> Self {
        Self::of_lengths(model, seed, runs, 0..=60)
    }

    fn of_lengths<N: Node>(
        model: &Nodes<N>,
        seed: u64,
        runs: Range<u64>,
        operations: RangeInclusive<u32>,
    ) -> Self {
        let options = SequenceOptions { operations, ..SequenceOptions::default() };
        let source = Sequences::usual(model).source(model, &options);
        let campaign = Campaign { seed, range: runs, ..campaign(&source, 0, model.usual()) };
        let tally = campaign.run(|| true, |_| ()).tally;
        let names = model.run_facts().counted.iter().copied();
        let mut counts: BTreeMap<_, _> = names.zip(tally.counted).collect();
        counts.insert("violated", tally.violated.iter().sum());
        counts.insert("undecided", tally.undecided.iter().sum());
        Self(counts)
    }

    fn sum(&self, prefix: &str) -> u64 {
        self.0.iter().filter(|(name, _)| name.starts_with(prefix)).map(|(_, count)| count).sum()
    }

    /// The cases that were not judged, without the loads that the timers of this design are too long for.
    fn unjudged_despite_timers(&self, design: &Design) -> u64 {
        let excused = if allows_load(design) { 0 } else { self.sum(LONG_LOAD) };
        self.sum("not_judged") - excused
    }
}

#[test]
fn a_correct_protocol_is_clean_with_any_timers_and_each_case_is_counted_once() {
    let mut held = 0;
    let mut unjudged = 0;
    for seed in seeds(sized(15, 200)) {
        let dice = &mut Dice::new(seed, 0);
        let quirk = dice.pick(&CORRECT);
        let first = u64::from(dice.below(16));
        for design in [with_short_timers(quirk, dice), with_long_timers(quirk, dice)] {
            let counts =
                Counts::of(&with_case(design.clone(), "responsive"), seed, first..first + 3);
            let context = format!("seed {seed}: {quirk:?} in {design:?}");
            assert_eq!(["violated", "undecided"].map(|it| counts.sum(it)), [0, 0], "{context}");
            assert_eq!(counts.sum("claims") + counts.sum("not_judged"), 3, "{context}");
            held += counts.sum("claims");
            unjudged += counts.unjudged_despite_timers(&design);
        }
    }
    assert!(held > 4 * unjudged, "{held} cases held, and {unjudged} were not judged");
}

/// The only member of the ISR is cut off, so the controller elects it again in each session.
#[test]
fn endless_elections_beside_a_long_timer_are_exempted() {
    let design = Design { quirk: TwoRecords as usize, beat: 4, session: 16, lag: 20, idle: 30_000 };
    let counts = Counts::of(&with_case(design, "responsive"), 195, 2..4);
    assert_eq!(["violated", "undecided", "not_judged"].map(|it| counts.sum(it)), [0, 0, 2]);
}

#[test]
fn a_further_claim_takes_no_tests_from_another() {
    for seed in seeds(sized(1, 20)) {
        let model = || with_short_timers(GroupCommit, &mut Dice::new(seed, 0)).model();
        let all =
            Counts::of(&model().responsive().serving_under_load().failing_over(), seed, 0..72);
        for (claim, alone) in [
            ("claims.responsive", model().responsive()),
            ("claims.load", model().serving_under_load()),
            ("claims.failover", model().failing_over()),
        ] {
            let tested = Counts::of(&alone, seed, 0..72).sum(claim);
            assert!(tested > 0, "seed {seed}: {claim}");
            assert_eq!(all.sum(claim), tested, "seed {seed}: {claim}");
        }
    }
}

#[test]
fn a_whole_cluster_must_survive_the_loss_of_one_node() {
    for seed in seeds(sized(6, 300)) {
        let dice = &mut Dice::new(seed, 0);
        let fault = dice.pick(&["down", "paused", "cut-off"]);
        let case = format!("recover,leader-{fault},{}", dice.pick(&["lone-write", "busy"]));
        let results =
            [Plain, KeepsDead].map(|it| result(with_case(with_short_timers(it, dice), &case)));
        assert_eq!(results, ["clean", "retries-never-succeed"], "seed {seed}");
    }
}

#[test]
fn a_stall_takes_few_more_steps_than_a_success() {
    let case = "recover,follower-down,change,writes-200,heal,steady-writes";
    for seed in seeds(sized(2, 100)) {
        let within = |quirk, steps| {
            let design = with_short_timers(quirk, &mut Dice::new(seed, 0));
            let model = with_case(design, case).with_recovery_budget(steps, 512);
            Scenario::new(model, Vec::new()).verdict()
        };
        let mut budgets = (1..100).map(|it| 500 * it);
        let enough = budgets.find(|&it| within(Plain, it).halted.is_none()).unwrap();
        assert_eq!(within(FeedsOnlyIsr, 3 * enough).failures.len(), 1, "seed {seed}");
    }
}

#[test]
fn a_search_names_its_first_undecided_run() {
    let design = Design { quirk: Plain as usize, beat: 4, session: 16, lag: 16, idle: 0 };
    for (steps, is_enough) in [(50, false), (100_000, true)] {
        let model = design.clone().model().with_recovery_budget(steps, 512);
        let source = Sequences::usual(&model).source(&model, &SequenceOptions::default());
        let campaign = campaign(&source, 32, model.usual());
        let replayed = campaign.range.clone().find_map(|sequence| {
            let verdict = source.draw(campaign.seed, sequence, Vec::new()).verdict();
            let limit = verdict.halted.map(String::from);
            (!verdict.undecided.is_empty()).then_some(UndecidedRun { sequence, limit })
        });
        assert_eq!(replayed.is_none(), is_enough);
        let sightings = Sightings::default();
        sightings.run(&campaign, || true, |_| ());
        assert_eq!(sightings.first_undecided(), replayed);
    }
}

#[test]
fn a_repair_that_no_log_shows_gets_its_time() {
    for clients in ["idle", "lone-write", "steady-writes"] {
        let design =
            Design { quirk: ProbesBackwards as usize, beat: 4, session: 16, lag: 16, idle: 0 };
        let case = format!("{OUTAGE},writes-250,heal,{clients}");
        assert_eq!(result(with_case(design, &case)), "clean", "{clients}");
    }
}

#[test]
fn a_search_draws_a_long_outage_and_a_catch_up_without_writes() {
    for seed in seeds(sized(1, 50)) {
        for quirk in [FeedsShortGaps, FeedsAfterWrite] {
            let design = Design { quirk: quirk as usize, beat: 4, session: 16, lag: 16, idle: 0 };
            let counts = Counts::of(&design.model().responsive(), seed, 0..256);
            assert!(counts.sum("violated") > 0, "seed {seed}: {quirk:?}");
        }
    }
}

#[test]
fn a_declaration_ends_a_false_alarm_and_gives_up_nothing_else() {
    let model = |quirk, case: &str| {
        with_case(Design { quirk: quirk as usize, beat: 4, session: 16, lag: 16, idle: 0 }, case)
    };
    let counting = model(CountsLag, "recover,follower-down,lone-write");
    assert_eq!(result(counting.clone()), "request-not-answered");
    assert_eq!(result(counting.with_longest_timeout(30 * 16)), "clean");

    let excepted = |model: Nodes<Replica>| result(model.except("hw-without-writes", "no readers"));
    assert_eq!(result(model(Piggyback, "lone-write")), "hw-not-learned");
    assert_eq!(excepted(model(Piggyback, "lone-write")), "clean");
    let returning = format!("{OUTAGE},heal,idle");
    assert_eq!(excepted(model(FeedsAfterWrite, &returning)), "healthy-replica-lags");
}
