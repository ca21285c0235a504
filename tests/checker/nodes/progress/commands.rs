//! An operator's command during the outage of a liveness test.

use super::super::commanded_raft::compacting;
use super::{result, with_stress};
use highwater::model::Model;
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};

#[test]
fn a_command_in_an_outage_shows_a_stall() {
    let stalls = |rule: Option<&str>, command: &str| {
        let model = rule.map_or_else(compacting, |it| without(&compacting(), it).unwrap());
        let is_stall = |wait: &u8| {
            let case = format!(
                "recover,follower-cut-off,writes-4,{command}heal,wait-{wait},follower-cut-off,wait-30,heal,lone-write"
            );
            result(with_stress(model.clone(), &case)) != "clean"
        };
        (1..=6).filter(is_stall).count()
    };
    assert!(stalls(Some("answer-old-snapshots"), "command-0,") > 0);
    assert_eq!(stalls(Some("answer-old-snapshots"), ""), 0);
    assert_eq!(stalls(None, "command-0,"), 0);
}

#[test]
fn each_drawn_command_is_followed_by_a_heal() {
    let model = with_stress(compacting(), "responsive");
    let options = SequenceOptions { operations: 1..=1, ..SequenceOptions::default() };
    let source = Sequences::usual(&model).source(&model, &options);
    let stress = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
    let cases = (0..200).map(|run| stress.get(&source.draw(0, run, Vec::new()).model).to_string());
    let cases: Vec<_> = cases.filter(|it| it.contains("command-")).collect();
    assert!(cases.len() >= 20, "{cases:?}");
    assert!(cases.iter().all(|it| it.rsplit(',').nth(1) == Some("heal")), "{cases:?}");
}
