//! Rebuilds states from their paths.
//!
//! Following each path from its initial state takes time that is quadratic in the depth. So a deep exploration keeps
//! the states of a recent level, its *anchor*, and follows paths from there.

use crate::explore::checkpoint::Result;
use crate::explore::expand::{AnyNode, Expanded};
use crate::explore::expander::{Expand, Task, Work};
use crate::explore::frontier::Frontier;
use crate::explore::tree::Tree;
use std::ops::Range;

/// The first level that can be an anchor. Most explorations end before it, and keep no states.
const DEPTH_MIN: usize = 64;
/// Minimum number of levels from one anchor to the next.
const DISTANCE_MIN: usize = 8;
/// Maximum number of states of an anchor.
const STATES_MAX: usize = 1 << 14;
/// Number of states of an anchor that a thread rebuilds at a time.
const PIECE: usize = 256;

/// All states of a level; none while paths are followed from the initial states.
#[derive(Default)]
pub(super) struct Anchor {
    level: usize,
    states: Vec<AnyNode>,
}

/// Some states of a level, and a task for them; see [`Work`].
pub(super) struct Job {
    pub(super) level: usize,
    pub(super) states: Range<usize>,
    pub(super) piece: usize,
    pub(super) pieces: Range<usize>,
    pub(super) task: Task,
    pub(super) may_stop: bool,
}

impl Job {
    /// Rebuilds the states, and does the task.
    pub(super) fn run(
        self,
        expander: &dyn Expand,
        tree: &Tree,
        anchor: &Anchor,
    ) -> Result<Vec<Expanded>> {
        let Self { level, states, piece, pieces, task, may_stop } = self;
        let anchor = Some(anchor).filter(|anchor| (1..level).contains(&anchor.level));
        let part = tree.part(anchor.map_or(0, |it| it.level)..=level, states.clone())?;
        let (levels, before, anchor) = (&*part.levels, part.before, anchor.map(|it| &*it.states));
        Ok(expander.expand(&Work { levels, anchor, before, states, piece, pieces, task, may_stop }))
    }
}

impl Frontier<'_> {
    /// Makes a complete level the anchor, if it is deep and narrow enough. Every worker keeps all its states.
    pub(super) fn move_anchor(&mut self, level: usize) -> Result<()> {
        let width = self.tree.len_of(level);
        if level < DEPTH_MIN.max(self.anchor.level + DISTANCE_MIN) || width > STATES_MAX {
            return Ok(());
        }
        let (states, pieces) = (0..width, 0..width.div_ceil(PIECE));
        let job = Job { level, states, piece: PIECE, pieces, task: Task::Keep, may_stop: false };
        let pieces = job.run(self.plan.expander, &self.tree, &self.anchor)?;
        let states: Vec<_> = pieces.into_iter().flat_map(|piece| piece.kept).collect();
        // Otherwise the model is not deterministic, which the next expansion reports.
        if states.len() == width {
            self.anchor = Anchor { level, states };
        }
        Ok(())
    }
}
