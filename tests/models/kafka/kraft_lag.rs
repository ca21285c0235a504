//! Lagging followers leave the ISR (`--lags`), and new members do not leave at once.

use crate::support::command::run;
use crate::support::shortest::shortest;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::Model;
use highwater_engine::explore::{Exploration, Extent};
use highwater_engine::model::without;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;

fn with_lag(preset: Preset) -> KraftModel {
    let mut model = KraftModel::of(preset).for_exploration();
    model.settings.lags = 2;
    model
}

#[test]
fn new_members_have_caught_up() {
    for preset in Preset::ALL {
        let model = with_lag(preset);
        let explored = Exploration::of(&model).run(|| true, |_| ());
        assert!(explored.extent == Extent::Exhausted && explored.is_clean(), "{preset}");
    }
    let model = with_lag(Preset::Kip966);
    assert_eq!(shortest(&model, "joins-to-stay"), None);
    assert_eq!(shortest(&without(&model, "join-at-end").unwrap(), "joins-to-stay"), Some(10));
}

#[test]
fn the_rule_needs_lag_and_a_stalled_hw() {
    let search = |model, code| run(&format!("search --model {model} --without join-at-end"), code);
    search("kraft:kip-966 --lags 2", 1).stdout(contains("found joins-to-stay"));
    search("kraft:kip-966", 2)
        .stderr(contains("no rule \"join-at-end\"").and(contains("with lags 1")));
    search("kraft:3.5 --lags 2", 2).stderr(contains("no rule \"join-at-end\""));
}
