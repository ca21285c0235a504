//! Lists the saved scenarios that a change of a protocol has made stale, and finds them again.

use crate::support::command::{Folder, Printed};
use crate::support::files::{project, regression};
use highwater::model::{Checked, Scope};
use highwater::run::run;
use highwater::scenario::{Expectation, ScenarioFile};
use highwater_base::files::name_of;
use highwater_engine::model::rules_off;
use std::path::{Path, PathBuf};

/// A scenario that does not end as it expects.
pub(super) struct Stale {
    file: PathBuf,
    difference: String,
    /// The options of a search for a run that can take its place.
    search: Option<Vec<String>>,
}

impl Stale {
    /// `None` if the scenario ends as it expects. `usual` is its model without any options.
    pub(super) fn of<M: Checked>(
        file: &Path,
        content: &ScenarioFile<M>,
        usual: &M,
    ) -> Option<Self> {
        let Some(expected) = content.expectation else {
            panic!("{} expects nothing", file.display())
        };
        if content.judge() == Some(true) {
            return None;
        }
        let verdict = run(&content.scenario, content.usual());
        let found = match verdict.failures.first() {
            Some(failure) => Expectation::of(failure).in_words(),
            None => verdict.in_a_word().into(),
        };
        let difference = format!("expected {}; got {found}", expected.in_words());
        // Any violation can show the need for a rule, but the other files show a certain run.
        let is_of_rule = name_of(file).contains("-without-");
        let search = if is_of_rule { search_for(content, usual) } else { None };
        Some(Self { file: file.into(), difference, search })
    }

    /// Replaces the file by a new finding. Returns whether there is one.
    fn find_again(&self) -> bool {
        let Some(options) = &self.search else { return false };
        let folder = Folder::new();
        let mut search = folder.command("search --json --sequences 200000");
        let result = search.args(options).assert().code(&[0, 1][..]).json();
        let Some(found) = result["findings"][0]["file"].as_str() else { return false };
        std::fs::copy(folder.path(found), &self.file).unwrap();
        true
    }
}

fn search_for<M: Checked>(content: &ScenarioFile<M>, usual: &M) -> Option<Vec<String>> {
    let model = &content.scenario.model;
    let Expectation::Violated { property, .. } = content.expectation? else { return None };
    let rules = rules_off(model);
    if rules.is_empty() {
        return None;
    }
    let mut options = vec![
        format!("--model={}", model.name()),
        format!("--without={}", rules.join(",")),
        format!("--invariant={}", property.name()),
    ];
    for parameter in model.parameters() {
        if parameter.scope() == Scope::Model && parameter.get(model) != parameter.get(usual) {
            options.push(format!("--{}={}", parameter.option(), parameter.as_typed(model)));
        }
    }
    Some(options)
}

/// Fails with a list of all stale scenarios. With `HIGHWATER_UPDATE`, it first tries to find them again.
#[track_caller]
pub(super) fn require_none(mut stale: Vec<Stale>) {
    if std::env::var_os("HIGHWATER_UPDATE").is_some() {
        stale.retain(|it| !it.find_again());
        for one in &mut stale {
            one.search = None;
        }
    }
    assert!(stale.is_empty(), "{}", list(&stale));
}

fn list(stale: &[Stale]) -> String {
    let mut text = format!("stale scenarios: {}\n", stale.len());
    let remedies = [
        (
            true,
            "If the property tests pass, find these again:\n\
             HIGHWATER_UPDATE=1 cargo test --release --test main every_regression",
        ),
        (false, "Edit these; `cargo run --release -- replay FILE` shows their steps:"),
    ];
    for (is_searched, remedy) in remedies {
        let group: Vec<_> = stale.iter().filter(|it| it.search.is_some() == is_searched).collect();
        if !group.is_empty() {
            text += &format!("\n{remedy}\n");
        }
        for Stale { file, difference, .. } in group {
            let file = file.strip_prefix(project("")).unwrap_or(file);
            text += &format!("  {}: {difference}\n", file.display());
        }
    }
    text
}

#[test]
fn stale_findings_are_listed_and_found_again() {
    fn check<M: Checked>(model: &M, name: &str) {
        let mut content = ScenarioFile::read(model, &regression(name)).unwrap();
        content.scenario.operations.clear();
        let folder = Folder::new();
        let file = folder.write(name, content.to_json());
        let stale = [Stale::of(&file, &content, model).unwrap()];
        let text = list(&stale);
        assert!(
            [name, "got clean", "HIGHWATER_UPDATE"].iter().all(|it| text.contains(it)),
            "{text}"
        );

        assert!(stale[0].find_again());
        let found = ScenarioFile::read(model, &file).unwrap();
        assert!(Stale::of(&file, &found, model).is_none());
        assert_eq!(found.scenario.model.title(), content.scenario.model.title());
    }
    check(&highwater::isr::IsrModel::default(), "hardened-without-read-committed.json");
    check(&highwater::isr_distributed::model(), "isr-distributed-without-read-below-hw.json");
}
