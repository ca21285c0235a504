//! A cluster of any protocol that takes the operations of golden runs.

use highwater_ticks::golden::{Golden, Reference};
use serde_json::{Value, json};
use std::fmt::Debug;

/// A run of any protocol that can be copied.
pub(super) trait Running: highwater_ticks::golden::Running + Debug + Send + Sync {
    fn copy(&self) -> Box<dyn Running>;
}

impl<R: highwater_ticks::golden::Running + Clone + Debug + Send + Sync + 'static> Running for R {
    fn copy(&self) -> Box<dyn Running> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Running> {
    fn clone(&self) -> Self {
        (**self).copy()
    }
}

pub(super) fn start<R: Reference + Clone + Debug + Send + Sync + 'static>(
    configuration: &Value,
) -> Option<Box<dyn Running>> {
    // A golden run without operations.
    let begun = json!({"format": R::FORMAT, "name": "", "config": configuration, "ops": [], "steps": [], "trace": []});
    let begun: Golden = serde_json::from_value(begun).ok()?;
    Some(Box::new(R::start(&begun).ok()?))
}
