//! A goal of the explorer names fields and roles. One that is not understood is an error.

use crate::support::files::project;
use highwater::invariants::Selection;
use highwater::isr::IsrModel;
use highwater::isr_distributed;
use highwater::kip::{KipModel, Preset};
use highwater::model::Checked;
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater_base::dice::Dice;
use highwater_engine::panel::Look;
use highwater_engine::walk::{Goal, conditions, fields_after, going_on, look_ahead, offers};

fn new<M: Checked>(model: M) -> ScenarioFile<M> {
    ScenarioFile::new(Scenario::new(model, Vec::new()))
}

/// The tour of the explorer, three steps before its end.
fn tour() -> ScenarioFile<KipModel> {
    let file = project("corpus/regressions/kip-101-strong-isr.json");
    let file = ScenarioFile::read(&KipModel::of(Preset::Kip101), &file).unwrap();
    going_on(&file, Some(8), &[]).unwrap()
}

fn path<M: Checked>(file: &ScenarioFile<M>, goal: &str) -> Result<Option<Vec<usize>>, String> {
    let goal = Goal::parse(goal)?;
    let ahead = look_ahead(&file.scenario, Selection::NONE, Some(&goal), 20_000, &|| true)?;
    Ok(ahead.found.map(|it| it.take))
}

/// The actors that lead at the end of the path to a goal.
fn leaders<M: Checked>(file: &ScenarioFile<M>, goal: &str) -> Vec<String> {
    let there = going_on(file, None, &path(file, goal).unwrap().unwrap()).unwrap();
    let picture = Picture::so_far(&there, Selection::NONE);
    let mut moments = picture.moments();
    let (.., end) = moments.at(there.scenario.operations.len()).unwrap();
    let all = picture.actors.iter().zip(&end.actors);
    all.filter(|(_, it)| it.looks.has(Look::Leads)).map(|(name, _)| name.clone()).collect()
}

#[test]
fn a_role_is_that_of_the_named_node() {
    let nodes = new(isr_distributed::model());
    assert!(leaders(&nodes, "node-2 leads").contains(&"node-2".into()));
    assert_eq!(leaders(&nodes, "node-1 leads, node-2 leads"), ["node-1", "node-2"]);
    let two = going_on(&nodes, None, &path(&nodes, "node-3 leads").unwrap().unwrap()).unwrap();
    assert_eq!(leaders(&two, "node-3 leads, not node-1 leads"), ["node-3"]);
    let isr = new(IsrModel::default());
    assert_eq!(leaders(&isr, "node-2 leads, HW >= 1, not node-1 down"), ["node-2"]);
}

#[test]
fn equivalent_goals_have_one_path() {
    let expected = path(&tour(), "r2 leads, r2 HW < 1").unwrap().unwrap();
    assert_eq!(expected.len(), 1);
    for hw in ["not r2 HW >= 1", "NOT R2 hw>0", "r2 HW == 0", "r2 HW = 00", "not r2 HW != 0"] {
        assert_eq!(path(&tour(), &format!("r2 leads, {hw}")), Ok(Some(expected.clone())), "{hw}");
    }
    assert_eq!(path(&tour(), "r2 HW >= 99"), Ok(None));
}

#[test]
fn an_entry_is_matched_whole() {
    let isr = new(IsrModel::default());
    assert_eq!(path(&isr, "node-1 has k0=v1").unwrap().map(|it| it.len()), Some(1));
    assert_eq!(path(&isr, "node-1 has v1"), Ok(None));
}

#[test]
fn a_goal_that_is_not_understood_is_an_error() {
    for (goal, reason) in [
        (" , ", "no condition"),
        ("r2 laeds", "did you mean `r2 leads`"),
        ("not r2 laeds", "did you mean `r2 leads`"),
        ("r2 leads, not r9 down", "`r9 down`"),
        ("leads", "`leads`"),
        ("not", "names no field"),
        ("r2", "needs a role or a field"),
        ("r2 HW", "is a number"),
        ("r2 HW = two", "is a number"),
        ("r2 HW >= two", "\"two\", which is not a number"),
        ("r2 HW => 1", "unknown sign `=>`"),
        ("r2 HW >=", "one value"),
        ("r2 leads = true", "is a role"),
        ("leader > 1", "is not a number"),
        ("leader = r2 and r2 leads", "one value"),
        ("r1 leads or r2 leads", "separate conditions by commas"),
        ("leader = \"r2", "quotation"),
    ] {
        let error = path(&tour(), goal).expect_err(goal);
        assert!(error.contains(reason), "{goal}: {error}");
    }
}

#[test]
fn every_suggestion_matches_its_state() {
    fn walk<M: Checked>(mut file: ScenarioFile<M>) {
        let mut dice = Dice::new(0, 0);
        for _ in 0..12 {
            let all = conditions(&fields_after(&file.scenario));
            assert!(all.len() > 10, "{all:?}");
            assert_eq!(path(&file, &all.join(", ")), Ok(Some(Vec::new())), "{all:?}");
            let offered = offers(&file.scenario, Selection::NONE).unwrap().len();
            file = going_on(&file, None, &[dice.below(offered as u32) as usize]).unwrap();
        }
    }
    walk(new(IsrModel::default()));
    walk(new(isr_distributed::model()));
    walk(new(KipModel::of(Preset::Kip101)));
}
