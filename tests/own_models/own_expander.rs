//! A program can implement `Expand` with `expand` alone, as the trait was first released.

use highwater::explore::{Expand, Expanded, Expander, Exploration, Work};
use highwater::invariants::{Findings, PropertyId, Selection};
use highwater::model::{Checked, Model, Outcome, Words};
use highwater::report::ExploreReport;
use highwater::run::NO_PANIC;

/// A switch that is turned on and off.
#[derive(Clone, Debug)]
struct Switch {
    has_own_expander: bool,
}

impl Model for Switch {
    type State = bool;
    type Operation = ();
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = bool> {
        [false]
    }

    fn operations(&self, _: &bool) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, is_on: &mut bool, (): &()) -> Outcome {
        *is_on = !*is_on;
        Outcome::Applied(())
    }
}

impl Checked for Switch {
    type Ghost = ();

    fn properties(&self) -> Vec<PropertyId> {
        vec![NO_PANIC]
    }

    fn watch(&self, _: &bool, _: Selection, _: &mut Findings) {}

    fn apply_watched(&self, is_on: &mut bool, (): &(), (): &mut (), _: &mut Findings) -> Outcome {
        self.apply(is_on, &())
    }

    fn identify_ghost(&self, (): &(), _: &mut Words) {}

    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, Self>) -> Box<dyn Expand + 'e> {
        let expander = Expander::of(exploration);
        if self.has_own_expander { Box::new(Wrapper(expander)) } else { Box::new(expander) }
    }
}

struct Wrapper<'e>(Expander<'e, Switch>);

impl Expand for Wrapper<'_> {
    fn expand(&self, work: &Work<'_>) -> Vec<Expanded> {
        self.0.expand(work)
    }
}

#[test]
fn a_verdict_without_an_audit_says_so() {
    for (has_own_expander, audited, line) in [
        (false, Some(2), "audited for determinism and state identity: every state"),
        (true, None, "NOT CHECKED: determinism and state identity (the expander has no audit)"),
    ] {
        let model = Switch { has_own_expander };
        let exploration = Exploration::of(&model);
        let explored = exploration.run(|| true, |_| ());
        let report = ExploreReport::of(&exploration, &explored, false);
        assert_eq!((report.verdict(), explored.distinct()), ("exhausted", 2));
        assert_eq!(report.json()["audited"].as_u64(), audited);
        let text = report.text();
        assert!(text.lines().any(|one| one.ends_with(line)), "{text}");
    }
}
