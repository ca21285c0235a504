//! The gaps that a model has before anything runs.

use super::{Label, Summary};
use crate::report::coverage::Named;
use highwater_base::account::UNCHECKED;
use highwater_engine::model::Checked;
use highwater_engine::test_scope::{Gap, TestScope};

/// The scope of a model's search, or else of its exploration; `None` if the model has no tables of faults and claims.
pub(in crate::report) fn scope_of<M: Checked>(model: &M, is_search: bool) -> Option<TestScope> {
    let mut scope = model.test_scope(is_search)?;
    // A part of an invariant is graver than any fault.
    let parts = model.not_applicable().into_iter().filter_map(|(name, why)| unchecked(name, why));
    scope.gaps.splice(..0, parts);
    Some(scope)
}

/// The scope of a result that has only the field `not_applicable`, as that of an earlier release.
pub(in crate::report) fn scope_from_reasons(reasons: &Named<String>) -> TestScope {
    let gaps = reasons.iter().filter_map(|(name, why)| unchecked(name, why)).collect();
    TestScope { gaps, ..TestScope::default() }
}

fn unchecked(name: &str, why: &str) -> Option<Gap> {
    why.strip_prefix(UNCHECKED).map(|how| Gap::new(name).because(how))
}

impl Summary {
    /// Adds these gaps, and then the invariants that cannot apply.
    pub(in crate::report) fn add_scope(&mut self, gaps: Vec<Gap>, reasons: &Named<String>) {
        for gap in gaps {
            self.gap(Label::NotChecked, gap);
        }
        for (name, why) in reasons.iter().filter(|(_, why)| !why.starts_with(UNCHECKED)) {
            self.gap(Label::NotApplicable, Gap::new(name).because(why));
        }
    }
}
