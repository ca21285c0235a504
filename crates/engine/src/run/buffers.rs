//! The memory of a run, reused by the next one.

use crate::model::Checked;
use crate::run::{Run, Verdict};
use std::fmt;

/// Buffers that the next run reuses, so that a run after many others allocates nothing.
pub struct RunBuffers<M: Checked>(Option<(M::State, M::Ghost)>);

impl<M: Checked> Default for RunBuffers<M> {
    fn default() -> Self {
        Self(None)
    }
}

impl<M: Checked> fmt::Debug for RunBuffers<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("RunBuffers").field(&self.0.is_some()).finish()
    }
}

impl<M: Checked> Run<'_, M> {
    /// Takes the buffers of an earlier run out of `buffers` and uses them. [`Run::leave`] puts them back.
    #[inline]
    #[must_use]
    pub fn within(mut self, buffers: &mut RunBuffers<M>) -> Self {
        if let Some((mut state, mut ghost)) = buffers.0.take() {
            state.clone_from(&self.state);
            ghost.clone_from(&self.ghost);
            self.state = state;
            self.ghost = ghost;
        }
        self
    }

    /// Ends the run, and leaves its buffers to the next one.
    #[inline]
    pub fn leave(self, buffers: &mut RunBuffers<M>) -> Verdict {
        let (verdict, state, ghost) = self.end();
        buffers.0 = Some((state, ghost));
        verdict
    }
}
