//! The verdict of an exploration, and what it has left open.

mod gaps;
mod json;
mod text;

pub(super) use json::{add_gaps, counterexample_json};
pub(crate) use text::UNBOUNDED;

use crate::report::Finding;
use highwater_engine::explore::{Exploration, Explored, Extent};
use highwater_engine::model::{Checked, Class, Parameter};
use highwater_engine::result::Verdict;
use highwater_engine::scenario::ScenarioFile;
use highwater_engine::test_scope::{Method, TestScope};
use highwater_registry::options::OptionEffects;
use highwater_types::{PropertyId, Selection};

/// A finished exploration.
#[derive(Debug)]
pub struct ExploreReport<'e, M: Checked> {
    exploration: &'e Exploration<'e, M>,
    explored: &'e Explored<M>,
    findings: Vec<Finding<M>>,
    properties: Vec<PropertyId>,
    scope: TestScope,
    /// Whether the user stopped it, and not a time limit.
    was_stopped: bool,
}

impl<'e, M: Checked> ExploreReport<'e, M> {
    /// The report of an exploration.
    pub fn of(
        exploration: &'e Exploration<'e, M>,
        explored: &'e Explored<M>,
        was_stopped: bool,
    ) -> Self {
        let findings = explored.counterexamples.iter();
        let finding = |one: &highwater_engine::explore::Counterexample<M>| {
            Finding::of(ScenarioFile::new(one.scenario.clone()), &one.failure)
        };
        let properties = exploration.model.properties();
        Self {
            exploration,
            explored,
            findings: findings.map(finding).collect(),
            properties,
            scope: exploration.model.test_scope(Method::Exploration),
            was_stopped,
        }
    }

    /// The counterexamples, to be saved.
    pub fn findings(&self) -> &[Finding<M>] {
        &self.findings
    }

    /// The verdict, in one word.
    pub fn verdict(&self) -> &'static str {
        match self.result().verdict() {
            Verdict::Clean => "exhausted",
            Verdict::Undecided if self.explored.extent != Extent::Exhausted => "budget reached",
            verdict => verdict.word(),
        }
    }

    /// Whether all states were checked, and no problem was found.
    pub fn is_clean(&self) -> bool {
        self.result().verdict() == Verdict::Clean
    }

    /// The part of the state that the model deliberately omits from its identity.
    fn overlooks(&self) -> Option<&'static str> {
        self.exploration.model.facts().overlooks
    }

    /// Reachability properties that no state satisfies, after a complete exploration.
    fn never_seen(&self) -> Vec<&'static str> {
        let counts = &self.explored.counts;
        let all_was_seen = self.explored.distinct() > 0 && counts.halted + counts.beyond == 0;
        if self.explored.extent != Extent::Exhausted || !all_was_seen {
            return Vec::new();
        }
        self.not_seen()
    }

    /// Reachability properties that were not satisfied.
    fn not_seen(&self) -> Vec<&'static str> {
        self.names(self.must_be_seen(), |property| !self.was_tested(property))
    }

    /// Reachability properties that were satisfied.
    fn seen(&self) -> Vec<&'static str> {
        self.names(self.must_be_seen(), |property| self.was_tested(property))
    }

    fn must_be_seen(&self) -> Selection {
        self.exploration.model.must_be_seen().and(self.explored.checked)
    }

    fn was_tested(&self, property: PropertyId) -> bool {
        self.explored.counts.tested[property.index()] > 0
    }

    fn names(
        &self,
        selection: Selection,
        is_meant: impl Fn(PropertyId) -> bool,
    ) -> Vec<&'static str> {
        let selected = selection.among(&self.properties).filter(|&one| is_meant(one));
        selected.map(|property| PropertyId::name(&property)).collect()
    }

    /// Classes of operations that the bounds allow, but that were never applied.
    fn never_applied(&self) -> Vec<&'static str> {
        let applied = |class: Class| {
            self.explored.counts.applied.get(class.0).is_some_and(|&times| times > 0)
        };
        let classes = self
            .exploration
            .model
            .facts()
            .classes
            .iter()
            .enumerate()
            .map(|(class, name)| (Class(class), *name));
        let offered = classes.filter(|&(class, _)| self.exploration.bounds.offers(class));
        offered.filter(|&(class, _)| !applied(class)).map(|(_, name)| name).collect()
    }

    /// Classes of operations that the model has, and that the bounds do not allow.
    fn left_out(&self) -> Vec<&'static str> {
        let Exploration { model, bounds, .. } = self.exploration;
        let classes = (0..).map(Class).zip(model.facts().classes);
        let OptionEffects { excludes, .. } = OptionEffects::usual(*model);
        let left_out =
            classes.filter(|&(it, _)| !bounds.offers(it) && excludes(model, it).is_none());
        left_out.map(|(_, name)| *name).collect()
    }

    /// Checked properties whose premise never occurred, without reachability properties.
    fn not_tested(&self) -> Vec<&'static str> {
        let must_be_seen = self.exploration.model.must_be_seen();
        let is_open = |one| !self.was_tested(one) && !must_be_seen.contains(one);
        self.names(self.explored.checked, is_open)
    }

    /// Default properties that were not checked.
    fn not_checked(&self) -> Vec<&'static str> {
        let usual = self.exploration.model.usual_of_states();
        self.names(usual, |property| !self.explored.checked.contains(property))
    }

    /// The selected checks, and parts of them, that only the skipped second phase makes.
    fn skipped(&self) -> Vec<&'static str> {
        let Exploration { model, second_phase, .. } = *self.exploration;
        if second_phase || model.run_facts().later_phases.is_none() {
            return Vec::new();
        }
        let checked = self.names(self.explored.checked, |_| true);
        let all = [
            (PropertyId::Quiescence, true, "quiescence"),
            (
                PropertyId::Recovery,
                true,
                "recovery (progress, and committed entries that every node loses)",
            ),
            (
                PropertyId::AckedDurability,
                model.facts().has_nodes,
                "a part of acked-durability (acked-on-no-node: acknowledged writes that every node loses)",
            ),
        ];
        let skipped =
            all.into_iter().filter(|&(it, applies, _)| applies && checked.contains(&it.name()));
        skipped.map(|it| it.2).collect()
    }

    fn undecided(&self) -> Vec<&'static str> {
        self.names(self.explored.counts.undecided, |_| true)
    }

    /// Number of audited states, if all were visited and the audit has passed.
    fn audited(&self) -> Option<u64> {
        let Explored { extent, unsound, .. } = self.explored;
        let is_audited =
            *extent == Extent::Exhausted && unsound.is_none() && self.overlooks().is_none();
        is_audited.then(|| self.explored.audited())
    }
}

/// The parameters of a model in words, without those that are omitted.
pub(super) fn configuration_of<M: Checked>(model: &M, is_omitted: &dyn Fn(&str) -> bool) -> String {
    let is_told = |one: &Parameter<M>| one.is_told(model) && !is_omitted(one.name());
    let words = |one: Parameter<M>| format!("{} {}", one.heading(), one.in_words(model));
    model.parameters().into_iter().filter(is_told).map(words).collect::<Vec<_>>().join(", ")
}
