//! `risk` agrees with the published specifications, explored in every order of messages. These have no flushing: a
//! shutdown keeps the log or loses it.

use crate::support::shortest::shortest;
use crate::tools::risk::Folder;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::Model;
use highwater_base::test_size::{is_full, sized};
use highwater_engine::model::without;
use highwater_kafka::kraft::Recovery;

/// Compares all sets of up to two fencings, crashes and lost logs on two brokers. Returns those that lose a record.
fn losing_sets(model: &KraftModel, options: &str) -> Vec<String> {
    let kinds = ["cut-off", "crash", "disk-loss"];
    let pairs = (0..3).flat_map(|one| (one..3).map(move |two| vec![one, two]));
    let mut losing = Vec::new();
    // Two failures that lose nothing take longest, because all states are visited.
    let pairs = pairs.filter(|pair| is_full() || pair[0] > 0 && pair[1] == 2);
    for set in (0..3).map(|one| vec![one]).chain(pairs) {
        let count = |kind| set.iter().filter(|&&it| it == kind).count() as u8;
        let mut model = *model;
        let settings = &mut model.settings;
        (settings.fencings, settings.no_data_loss_shutdowns) = (count(0), count(1));
        settings.data_loss_shutdowns = count(2);
        let loses = shortest(&model, "acknowledged-on-leader").is_some();
        let name = set.iter().map(|&kind| kinds[kind]).collect::<Vec<_>>().join("+");
        let options =
            format!("--replication-factor 2 --min-insync-replicas 2 {options} --require {name}");
        Folder::new().risk(&options, loses.into());
        losing.extend(loses.then_some(name));
    }
    losing
}

#[test]
fn losses_with_eligible_replicas_match_kip_966() {
    let mut model = KraftModel::of(Preset::Kip966).for_exploration();
    model.settings.recovery = Recovery::LastLeader;
    assert_eq!(losing_sets(&model, ""), ["crash+disk-loss", "disk-loss+disk-loss"]);
    model.settings.recovery = Recovery::Aggressive;
    assert_eq!(losing_sets(&model, "--unclean-elections on").len(), sized(2, 3));
}

#[test]
fn losses_without_eligible_replicas_match_kafka_3_5() {
    let model = KraftModel::of(Preset::V35).for_exploration();
    let model = without(&model, "avoid-last-replica-standing").unwrap();
    assert_eq!(losing_sets(&model, "--kafka-version 3.5").len(), sized(2, 3));
}
