//! The scope of a check in JSON, where its one list of gaps is two fields.

use super::Named;
use highwater_engine::result::{Cause, Gap};
use highwater_engine::test_scope::TestScope;
use serde::{Deserialize, Serialize};

/// The fields of [`StoredScope`].
pub(in crate::report) const NOT_APPLICABLE: &str = "not_applicable";
pub(in crate::report) const TEST_SCOPE: &str = "test_scope";

/// Begins the value of a topic that could apply. Stored results have this tag, so it never changes.
const UNCHECKED: &str = "not checked: ";

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::report) struct StoredScope {
    /// The topics of the gaps.
    #[serde(skip_serializing_if = "Named::is_empty")]
    pub not_applicable: Named<String>,
    /// Without the invariants that cannot apply. The first releases have not written it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub test_scope: Option<TestScope>,
}

impl StoredScope {
    pub(in crate::report) fn of(mut scope: TestScope) -> Self {
        let mut topics: Vec<(String, String)> = Vec::new();
        for Gap { cause, topic, .. } in &scope.gaps {
            let Some((name, words)) = topic else { continue };
            if topics.iter().all(|(known, _)| known != name) {
                let tag = if *cause == Cause::NotApplicable { "" } else { UNCHECKED };
                topics.push((name.clone(), format!("{tag}{words}")));
            }
        }
        scope.gaps.retain(|it| it.cause != Cause::NotApplicable);
        let test_scope = Some(scope).filter(|it| *it != TestScope::default());
        Self { not_applicable: topics.into_iter().collect(), test_scope }
    }

    pub(in crate::report) fn scope(&self) -> TestScope {
        let mut scope = self.test_scope.clone().unwrap_or_default();
        for (name, words) in self.not_applicable.iter() {
            match words.strip_prefix(UNCHECKED) {
                None => scope.gaps.push(Cause::NotApplicable.gap(name).because(words).listed()),
                Some(how) if self.test_scope.is_none() => {
                    scope.gaps.push(Cause::NotChecked.gap(name).because(how));
                }
                Some(_) => {}
            }
        }
        scope
    }
}
