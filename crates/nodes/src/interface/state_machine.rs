//! Applied states of any type, and the function that says what they must be.

use crate::Value;
use std::any::{Any, type_name};
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

pub(crate) trait State: Any + Debug + Send + Sync + RefUnwindSafe {
    fn equals(&self, other: &dyn Any) -> bool;
}

impl<S: Any + Eq + Debug + Send + Sync + RefUnwindSafe> State for S {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

/// A node's state after some entries.
#[derive(Clone, Debug)]
pub(crate) struct Applied {
    pub entries: usize,
    pub state: Arc<dyn State>,
}

impl Applied {
    pub(crate) fn new(entries: usize, state: impl State) -> Self {
        Self { entries, state: Arc::new(state) }
    }
}

impl PartialEq for Applied {
    fn eq(&self, other: &Self) -> bool {
        self.entries == other.entries && self.state.equals(&*other.state)
    }
}

impl Eq for Applied {}

/// The function of [`Nodes::with_state_machine`](crate::Nodes::with_state_machine).
pub(crate) trait StateMachine: Debug + Send + Sync + RefUnwindSafe {
    /// The text of the state after these values, unless it equals `state`.
    fn other_than(&self, state: &dyn Any, values: &[Value]) -> Option<String>;
}

impl<S: Eq + Debug + 'static> StateMachine for fn(&[Value]) -> S {
    fn other_than(&self, state: &dyn Any, values: &[Value]) -> Option<String> {
        let Some(state) = state.downcast_ref::<S>() else {
            panic!("`with_applied` needs the type of `with_state_machine`, {}", type_name::<S>())
        };
        let expected = self(values);
        (expected != *state).then(|| format!("{expected:?}"))
    }
}
