//! Finds the paths to states, and rebuilds the states from them.
//!
//! Following each path from its initial state takes time that is quadratic in the depth. So a deep exploration keeps
//! the states of a recent level, its *anchor*, and follows paths from there.

use crate::explore::checkpoint;
use crate::explore::edges::TreeEdge;
use crate::explore::error::Result;
use crate::explore::expand::{AnyNode, Expanded};
use crate::explore::expander::{Expand, Task, Work};
use crate::explore::frontier::Frontier;
use crate::explore::paths::{Choice, Paths, Position};
use crate::explore::tree::Tree;
use crate::explore::wire::{read_all, read_number, write_number};
use highwater_base::parallel;
use std::ops::Range;
use std::sync::Arc;

/// The first level that can be an anchor. Most explorations end before it, and keep no states.
const DEPTH_MIN: usize = 64;
/// Minimum number of levels from one anchor to the next.
const DISTANCE_MIN: usize = 8;
/// Maximum number of states of an anchor.
const STATES_MAX: usize = 1 << 14;
/// Number of states of an anchor that a thread rebuilds at a time.
const PIECE: usize = 256;
/// Number of pieces whose paths are read from the tree together, because they need the same blocks of it.
const READ_TOGETHER: usize = 4;

/// All states of a level; none while paths are followed from the initial states.
#[derive(Default)]
pub(super) struct Anchor {
    level: usize,
    states: Vec<AnyNode>,
}

/// Pieces of a level, and a task for their states.
pub(super) struct Job<'e> {
    expander: &'e dyn Expand,
    pieces: Vec<Paths>,
    anchor: Option<Arc<Anchor>>,
    task: Task,
}

impl Job<'_> {
    pub(super) const fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// Rebuilds the states, and does the task. If it `may_stop`, a request to stop ends it early.
    pub(super) fn run(self, may_stop: bool) -> Vec<Expanded> {
        let Self { expander, pieces, anchor, task } = self;
        let anchor = anchor.as_ref().map(|anchor| anchor.states.as_slice());
        let mut expanded = expander.expand(&Work { pieces: &pieces, anchor, task, may_stop });
        assert_eq!(expanded.len(), pieces.len(), "each piece has a result");
        expanded.iter_mut().zip(pieces).for_each(|(piece, paths)| piece.paths = paths);
        expanded
    }
}

impl<'e> Frontier<'e> {
    /// Whether each worker has only a part of the tree.
    pub(super) const fn is_divided(&self) -> bool {
        self.workers.size > 1 && matches!(self.tree, Tree::Memory(..))
    }

    /// This worker's share of a task for some `states` of a level, which are cut into pieces of `piece` states.
    pub(super) fn job(
        &self,
        level: usize,
        states: Range<usize>,
        piece: usize,
        task: Task,
    ) -> Result<Job<'e>> {
        let anchor = (1..=level).contains(&self.anchor.level).then(|| Arc::clone(&self.anchor));
        let base = anchor.as_ref().map(|anchor| anchor.level);
        let share = self.workers.share_of(states.len().div_ceil(piece));
        let start_of = |number: usize| states.end.min(states.start + number * piece);
        let pieces = if self.is_divided() && base != Some(level) && !states.is_empty() {
            self.local_paths.deal(&self.workers, &states, piece)?
        } else {
            let tree = &self.tree;
            let read = parallel::map(share.len().div_ceil(READ_TOGETHER), |group| {
                let first = share.start + group * READ_TOGETHER;
                let states = start_of(first)..start_of(share.end.min(first + READ_TOGETHER));
                tree.paths(base.unwrap_or(0)..=level, states, piece)
            });
            let read: checkpoint::Result<Vec<_>> = read.into_iter().collect();
            read?.into_iter().flatten().collect()
        };
        // A missing path would leave a state unchecked.
        let expected = share.map(|number| start_of(number)..start_of(number + 1));
        assert!(
            pieces.iter().map(|paths| paths.states.clone()).eq(expected),
            "the pieces are exactly this worker's share of the states"
        );
        Ok(Job { expander: self.plan.expander, pieces, anchor, task })
    }

    /// Makes a complete level the anchor, if it is deep and narrow enough. Every worker keeps all its states.
    pub(super) fn move_anchor(&mut self, level: usize) -> Result<()> {
        let width = self.tree.len_of(level);
        if level < DEPTH_MIN.max(self.anchor.level + DISTANCE_MIN) || width > STATES_MAX {
            return Ok(());
        }
        let mut job = self.job(level, 0..width, PIECE, Task::Keep)?;
        job.pieces = read_all(&self.workers.broadcast(&job.pieces, Paths::write)?, Paths::read);
        let states: Vec<_> = job.run(false).into_iter().flat_map(|piece| piece.kept).collect();
        // Otherwise the model is not deterministic, which the next expansion reports.
        if self.workers.agree(states.len() == width)? {
            self.anchor = Arc::new(Anchor { level, states });
        }
        Ok(())
    }

    /// The edges to some states of a level, which are in ascending order. All workers must ask together.
    pub(super) fn edges_to(&self, level: usize, states: &[usize]) -> Result<Vec<TreeEdge>> {
        if !self.is_divided() {
            return Ok(self.tree.edges_to(level, states)?);
        }
        let questions =
            self.workers.broadcast(states, |&state, parcel| write_number(parcel, state))?;
        let answer = |question: Vec<u8>| {
            let mut answer = Vec::new();
            for edge in self.tree.edges_to(level, &read_all(&[question], read_number))? {
                for number in [edge.state, edge.parent, edge.choice.into()] {
                    write_number(&mut answer, number);
                }
            }
            Ok(answer)
        };
        let answers = questions.into_iter().map(answer).collect::<Result<_>>()?;
        let mut edges = read_all(&self.workers.exchange(answers)?, |rest| {
            let [state, parent, choice] = [(); 3].map(|()| read_number(rest));
            TreeEdge { state, parent, choice: choice as Choice }
        });
        edges.sort_unstable();
        Ok(edges)
    }

    /// The path from an initial state to a violation. All workers must ask together.
    pub(super) fn path_to(&self, place: Position) -> Result<Vec<Choice>> {
        let mut path = Vec::from_iter(place.choice);
        let mut state = place.state;
        for level in (0..=place.level).rev() {
            let edge = self.edges_to(level, &[state])?[0];
            path.push(edge.choice);
            state = edge.parent;
        }
        path.reverse();
        Ok(path)
    }
}
