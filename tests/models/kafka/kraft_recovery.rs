//! Losses under each strategy for electing a leader when none can lead without data loss (`--recovery`).

use crate::support::command::run;
use crate::support::shortest::shortest;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::Model;
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Exploration, Extent, Limits};
use highwater_engine::model::without;
use highwater_kafka::kraft::Recovery;
use predicates::str::contains;

/// Two brokers, with the maximum numbers of shutdowns that keep the log and that lose it.
fn recovering(recovery: Recovery, [with_logs, without_logs]: [u8; 2]) -> KraftModel {
    let mut model = KraftModel::of(Preset::Kip966).for_exploration();
    model.settings.recovery = recovery;
    model.settings.no_data_loss_shutdowns = with_logs;
    model.settings.data_loss_shutdowns = without_logs;
    model
}

#[test]
fn only_balanced_recovery_loses_nothing() {
    let shortest = |recovery, downs| shortest(&recovering(recovery, downs), "leader-completeness");
    assert_eq!(shortest(Recovery::LastLeader, [1, 1]), Some(14));
    assert_eq!(shortest(Recovery::Aggressive, [1, 1]), Some(12));
    // If no log is lost, no record is.
    if is_full() {
        assert_eq!(shortest(Recovery::LastLeader, [2, 0]), None);
    }
    for downs in [[1, 1], [2, 0]].into_iter().take(sized(1, 2)) {
        let balanced = recovering(Recovery::Balanced, downs);
        // The other strategies have lost a record at this depth.
        let limits = Limits { depth_max: sized(14, usize::MAX), ..Limits::default() };
        let explored = Exploration { limits, ..Exploration::of(&balanced) }.run(|| true, |_| ());
        assert_eq!(
            (explored.extent, explored.is_clean()),
            sized((Extent::Depth, false), (Extent::Exhausted, true)),
            "{downs:?}"
        );
        let recoveries = balanced.facts().classes.iter().position(|&one| one == "unclean_recovery");
        assert!(explored.counts.applied[recoveries.unwrap()] > 0);
    }
}

/// Without the rule, a broker is elected, loses its log, and is elected again, although another one has all records.
#[test]
fn eligible_replicas_are_kept_after_a_recovery() {
    let model = recovering(Recovery::Balanced, [2, 1]);
    let forgetful = without(&model, "remember-after-recovery").unwrap();
    if is_full() {
        assert_eq!(shortest(&forgetful, "leader-completeness"), Some(20));
    }
    assert_eq!(shortest(&forgetful, "min-isr-recovery-quorum"), Some(12));
    let ablate = "ablate --model kraft:kip-966 --recovery balanced --no-data-loss-shutdowns 2";
    let sequences = sized(6000, 1_000_000);
    run(&format!("{ablate} --sequences {sequences} --rule remember-after-recovery"), 0)
        .stdout(contains("1 of 1 rules caught"));
}

#[test]
fn an_unsupported_recovery_strategy_is_refused() {
    for strategy in ["balanced", "last-leader"] {
        run(&format!("explore --model kraft:3.5 --recovery {strategy}"), 2)
            .stderr(contains("needs eligible leader replicas, which kraft:3.5 does not have"));
    }
    run("explore --model kraft:kip-966 --recovery fast", 2)
        .stderr(contains("never, last-leader, balanced, aggressive"));
}
