//! What a model leaves out.

use highwater::model::Checked;
pub use highwater_engine::test_scope::Method;

/// The keys and the values of the JSON field `not_applicable`, without their tags.
pub fn topics(model: &impl Checked, method: Method) -> Vec<(String, String)> {
    model.test_scope(method).gaps.into_iter().filter_map(|it| it.topic).collect()
}

/// The invariants, and the parts of them, that a model does not check.
pub fn unchecked(model: &impl Checked) -> Vec<String> {
    topics(model, Method::Replay).into_iter().map(|(name, _)| name).collect()
}
