//! Properties that keep data during a run.

use crate::model::{Model, Words};
use crate::property::Transition;
use crate::symmetry;
use highwater_types::Renaming;
use std::fmt::Debug;
use std::hash::Hash;

/// Observes a run, keeps data about it, and decides a property.
///
/// These data are part of a state's identity: equal states with different data count as different. So store only what
/// the decision needs.
pub trait Monitor<M: Model>: Clone + Hash + Debug + Send + Sync + 'static {
    /// The data before the first operation.
    fn start(model: &M, state: &M::State) -> Self;

    /// Judges an applied operation, and updates the data.
    fn watch(&mut self, model: &M, step: &Transition<'_, M>) -> Judgement;

    /// The data after a renaming from [`Model::symmetries`]: `Some(self.clone())` if they contain no names other than
    /// those of [`symmetry`]. `None` means that they cannot be renamed, so `explore --symmetry` refuses this monitor. That is the default, unless the
    /// type has no data.
    fn renamed(&self, renaming: &Renaming) -> Option<Self> {
        let _ = renaming;
        (size_of::<Self>() == 0).then(|| self.clone())
    }
}

/// The judgement of a [`Monitor`] about a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Judgement {
    /// The step could not violate the property.
    Untested,
    /// The step could have violated the property, and did not.
    Holds,
    /// The property is violated; the text says why.
    Violated(String),
}

/// A monitor of any type.
pub(super) trait DynMonitor<M: Model>: Debug + Send + Sync {
    fn watch(&mut self, model: &M, step: &Transition<'_, M>) -> Judgement;
    fn boxed(&self) -> Box<dyn DynMonitor<M>>;
    fn identify(&self, words: &mut Words);
    /// Writes nothing and returns false if the monitor cannot be renamed.
    fn identify_renamed(&self, renaming: &Renaming, words: &mut Words) -> bool;
}

impl<M: Model, W: Monitor<M>> DynMonitor<M> for W {
    fn watch(&mut self, model: &M, step: &Transition<'_, M>) -> Judgement {
        Monitor::watch(self, model, step)
    }

    fn boxed(&self) -> Box<dyn DynMonitor<M>> {
        Box::new(self.clone())
    }

    fn identify(&self, words: &mut Words) {
        self.hash(words);
    }

    fn identify_renamed(&self, renaming: &Renaming, words: &mut Words) -> bool {
        let renamed = self.renamed(renaming);
        renamed.map(|renamed| symmetry::renamed(renaming, || renamed.hash(words))).is_some()
    }
}
