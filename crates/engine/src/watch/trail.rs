//! The operations of a run so far, in case its next step never ends.

use super::watchdog::{self, Report, Watch};
use crate::model::Model;
use crate::run::Scenario;
use crate::scenario::plain_json;
use crate::system::History;
use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

static ARE_ALL_TRAILED: AtomicBool = AtomicBool::new(false);

thread_local! {
    /// Overrides [`ARE_ALL_TRAILED`].
    static IS_TRAILED: Cell<Option<bool>> = const { Cell::new(None) };
}

/// Decides whether all further runs get a trail, except those of searches. That makes them slower, so it is not for
/// exploration. Returns the earlier choice.
pub fn trail_all_runs(are_trailed: bool) -> bool {
    ARE_ALL_TRAILED.swap(are_trailed, Relaxed)
}

/// Whether a run that begins on this thread gets a trail, even if it is not of real code.
#[inline]
pub fn is_trailed() -> bool {
    IS_TRAILED.get().unwrap_or_else(|| ARE_ALL_TRAILED.load(Relaxed))
}

/// Decides whether the runs of this thread get a trail. Returns the earlier choice.
pub(super) fn set_trailed(is_trailed: Option<bool>) -> Option<bool> {
    IS_TRAILED.replace(is_trailed)
}

/// The operations of a run so far, for the report.
#[derive(Debug)]
pub struct Trail<M: Model> {
    model: Arc<M>,
    start: usize,
    operations: History<M::Operation, ()>,
}

impl<M: Model> Clone for Trail<M> {
    fn clone(&self) -> Self {
        Self {
            model: Arc::clone(&self.model),
            start: self.start,
            operations: self.operations.clone(),
        }
    }
}

impl<M: Model> Trail<M> {
    /// A run before its first operation.
    #[inline(never)]
    pub fn new(model: &M, start: usize) -> Self {
        Self { model: Arc::new(model.clone()), start, operations: History::default() }
    }

    /// Adds an operation.
    pub fn push(&mut self, operation: &M::Operation) {
        self.operations.record(operation.clone(), ());
    }

    /// Executes the last operation, or the start, under watch.
    pub fn watch<T>(&self, step: impl FnOnce() -> T) -> T {
        let _watch = self.begin("");
        step()
    }

    /// Watches the last operation, or something that follows it, until the result is dropped. `what` begins the report,
    /// as in `the recovery check after `.
    #[inline(never)]
    pub(crate) fn begin(&self, what: &'static str) -> Watch {
        watchdog::begin(Box::new((self.clone(), what)), false)
    }
}

impl<M: Model> Report for (Trail<M>, &'static str) {
    fn place_and_run(&self) -> (String, Option<String>) {
        let (Trail { model, start, operations }, what) = self;
        let mut operations: Vec<_> = operations.inputs().cloned().collect();
        operations.reverse();
        let words =
            |last| format!("operation {}, `{}`,", operations.len(), model.operation_in_words(last));
        let step = operations.last().map_or("the start".into(), words);
        let scenario = Scenario { model: M::clone(model), start: *start, operations };
        (format!("{what}{step} of {}", model.title()), Some(plain_json(&scenario)))
    }
}
