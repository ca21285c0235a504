//! A leader that applies a metadata record of its own partition epoch forgets a pending ISR change (`--equal-epoch`).

use crate::support::files::regression;
use crate::support::shortest::shortest;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::Checked;
use highwater::plan::Playable;
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;

fn saved_loss() -> Scenario<KraftModel> {
    let file = regression("kraft-kip-966-equal-epoch.json");
    ScenarioFile::read(&KraftModel::of(Preset::Kip966), &file).unwrap().scenario
}

#[test]
fn the_saved_loss_is_a_shortest_one() {
    let loss = saved_loss();
    assert_eq!(loss.operations.len(), 15);
    assert_eq!(shortest(&loss.model, "acknowledged-on-leader"), Some(15));
}

#[test]
fn skipping_the_record_prevents_the_loss() {
    let mut loss = saved_loss();
    assert_ne!(run(&loss, loss.model.usual()).failures.len(), 0);
    loss.model.settings.rules = loss.model.settings.rules.with_equal_epoch_applied(false);
    assert_eq!(run(&loss, loss.model.usual()).failures, []);
}

#[test]
fn play_refuses_the_late_record_and_names_the_script() {
    let refusal = KraftModel::plan(&saved_loss()).unwrap_err();
    assert_eq!(refusal.operation, 8);
    assert!(refusal.why.contains("examples/kafka/lost_record.py"), "{}", refusal.why);
}
