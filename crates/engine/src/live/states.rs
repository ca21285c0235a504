//! All states of a model, and all steps between them.

use crate::explore::{Bounds, CheckpointError, Used};
use crate::live::fair::{Fairness, Strength};
use crate::live::found::{Found, Way};
use crate::live::graph::{Edge, Graph};
use crate::live::journal::{self, Journal};
use crate::live::lasso::Asked;
use crate::live::promise::{Lively, exceptions, question, questions, speaks_of_steps};
use crate::live::seen::{Next, Piece, Seen};
use crate::model::Outcome;
use crate::panics::caught;
use crate::parallel;
use crate::property::Transition;
use crate::stop;
use std::collections::{BTreeMap, BTreeSet};

/// All reachable states of a model, and all steps between them.
#[derive(Debug)]
pub struct StateGraph<M: Lively> {
    /// The steps.
    pub graph: Graph,
    /// The initial states.
    pub(super) initial: Vec<u32>,
    /// Index of each initial state in [`Model::initial`](crate::model::Model::initial).
    pub(super) places: BTreeMap<u32, usize>,
    /// Conditions of each state, two bits for each object of each promise: see [`questions`].
    pub(super) so: Vec<u64>,
    /// States beyond the model's bounds or limits, whose future is unknown.
    pub(super) cut: BTreeSet<u32>,
    /// The fairness conditions.
    pub fairness: Vec<Fairness<M>>,
}

/// Why not all states were visited.
#[derive(Debug, thiserror::Error)]
pub enum Ended {
    /// It was interrupted after this number of states.
    #[error("stopped after {0} states were found, and there may be more")]
    Early(usize),
    /// The checkpoint folder cannot be used.
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
}

/// Number of states of the first block that are recomputed and compared if another build saved them. In each later
/// block, [`PIECE`] states are compared.
const FIRST_STATES: usize = 4096;
/// Number of states that a thread expands at a time.
const PIECE: usize = 256;
/// Number of pieces that are expanded before new states get numbers.
const PIECES: usize = 64;

impl<M: Lively> StateGraph<M> {
    /// Visits all states that are reachable within `bounds`, on the current rayon pool. `go_on` receives the number of
    /// states found, and returns whether to continue. The numbering of states does not depend on threads.
    ///
    /// # Errors
    /// It was interrupted.
    ///
    /// # Panics
    /// If there are more than 64 fairness conditions. If any promise is about steps, each object of each promise lowers
    /// this limit by two.
    pub fn new(
        model: &M,
        bounds: &Bounds,
        fairness: Vec<Fairness<M>>,
        go_on: &dyn Fn(usize) -> bool,
    ) -> Result<Self, Ended> {
        Self::visit(model, bounds, fairness, None, go_on)
    }

    /// Visits all states, saves them in a journal, and starts with those already saved.
    pub(super) fn visit(
        model: &M,
        bounds: &Bounds,
        fairness: Vec<Fairness<M>>,
        mut journal: Option<&mut Journal>,
        go_on: &dyn Fn(usize) -> bool,
    ) -> Result<Self, Ended> {
        assert!(fairness.len() <= 64, "at most 64 fairness conditions are supported");
        assert!(
            !speaks_of_steps::<M>() || fairness.len() + 2 * question::<M>(M::PROMISES.len()) <= 64,
            "too many fairness conditions for a model with liveness properties about steps"
        );
        let mut states = Self {
            graph: Graph::default(),
            initial: Vec::new(),
            places: BTreeMap::new(),
            so: Vec::new(),
            cut: BTreeSet::new(),
            fairness,
        };
        let mut found = Found::new(model, bounds);
        for (place, state) in model.initial().into_iter().enumerate() {
            states.places.entry(found.begin(&state, place)).or_insert(place);
        }
        states.initial = states.places.keys().copied().collect();
        if let Some(journal) = &journal {
            let (mut way, mut difference) = (Way::default(), None);
            journal.read(|content| {
                let Some(piece) = Piece::read(content) else { return false };
                if journal.is_of_another_program() && difference.is_none() {
                    difference = states.difference(model, bounds, &found, &piece, &mut way);
                }
                states.add(&piece, &mut found);
                true
            })?;
            if let Some(difference) = difference {
                return Err(journal.changed(&difference).into());
            }
        }
        while states.graph.len() < found.len() {
            if !go_on(found.len()) {
                return Err(Ended::Early(found.len()));
            }
            let first = states.graph.len();
            let end = found.len().min(first + PIECE * PIECES);
            let pieces = (end - first).div_ceil(PIECE);
            let pieces = parallel::map_with(pieces, Way::default, |way, piece| {
                let start = first + piece * PIECE;
                let all = (start..end.min(start + PIECE)).take_while(|_| !stop::is_requested());
                look_at(model, bounds, &states.fairness, &found, all, way)
            });
            if pieces.iter().map(|piece| piece.states.len()).sum::<usize>() < end - first {
                return Err(Ended::Early(found.len()));
            }
            for piece in &pieces {
                states.add(piece, &mut found);
            }
            if let Some(journal) = &mut journal {
                let mut content = Vec::new();
                for piece in &pieces {
                    piece.write(&mut content);
                }
                journal::add(journal, &content)?;
            }
        }
        Ok(states)
    }

    /// Computes the next saved states again. Returns a description of the first difference, if there is one.
    fn difference(
        &self,
        model: &M,
        bounds: &Bounds,
        found: &Found<'_, M>,
        seen: &Piece,
        way: &mut Way<M>,
    ) -> Option<String> {
        let first = self.graph.len();
        let most = if first == 0 { FIRST_STATES } else { PIECE };
        let states = seen.states.len().min(most);
        let again =
            caught(|| look_at(model, bounds, &self.fairness, found, first..first + states, way));
        let again = again.unwrap_or_default();
        let other = (0..states).find(|&state| again.of(state) != seen.of(state))?;
        let number = first + other;
        Some(format!("state number {number} or its successors have changed"))
    }

    /// Adds the next states, and numbers their successors.
    fn add(&mut self, piece: &Piece, found: &mut Found<'_, M>) {
        let mut begin = 0;
        for &Seen { so, is_cut, steps: end } in &piece.states {
            let number = self.graph.len() as u32;
            self.so.push(so);
            if is_cut {
                self.cut.insert(number);
            }
            let steps = piece.steps[begin..end].iter().map(|next| {
                let &Next { to, operation, fair, is_halted } = next;
                let to = found.step(to, number, operation);
                if is_halted {
                    self.cut.insert(to);
                }
                Edge { to, operation, fair }
            });
            self.graph.add(steps);
            begin = end;
        }
    }

    /// Number of states beyond the model's bounds or limits.
    pub fn cut(&self) -> usize {
        self.cut.len()
    }

    pub(super) fn asked(&self) -> Asked {
        let of = |strength| {
            let all = self.fairness.iter().enumerate().filter(|(_, one)| one.strength == strength);
            all.fold(0, |bits, (number, _)| bits | 1 << number)
        };
        Asked { weak: of(Strength::Weak), strong: of(Strength::Strong) }
    }
}

/// Observes the states with these numbers, and their steps.
fn look_at<M: Lively>(
    model: &M,
    bounds: &Bounds,
    fairness: &[Fairness<M>],
    found: &Found<'_, M>,
    states: impl Iterator<Item = usize>,
    way: &mut Way<M>,
) -> Piece {
    let mut piece = Piece::default();
    for number in states {
        let (state, used) = found.make_again(number as u32, way);
        let is_cut = !model.is_within_bounds(&state);
        if !is_cut {
            take_steps(model, bounds, fairness, found, (&state, &used), &mut piece.steps);
        }
        piece.states.push(Seen { so: questions(model, &state), is_cut, steps: piece.steps.len() });
    }
    piece
}

/// Takes every enabled step of a state.
fn take_steps<M: Lively>(
    model: &M,
    bounds: &Bounds,
    fairness: &[Fairness<M>],
    found: &Found<'_, M>,
    (state, used): (&M::State, &Used),
    steps: &mut Vec<Next>,
) {
    for (place, operation) in model.operations(state).into_iter().enumerate() {
        let class = M::class(&operation);
        if !bounds.allow(class, used) {
            continue;
        }
        let (mut next, mut used) = (state.clone(), *used);
        let outcome = model.apply(&mut next, &operation);
        // A refused operation uses up no bound, but it is a step if refusals may change the state.
        if !outcome.is_refused() {
            bounds.count(class, &mut used);
        } else if !M::REFUSAL_CHANGES_STATE {
            continue;
        }
        let meant = fairness.iter().enumerate().filter(|(_, one)| (one.is_meant)(&operation));
        let mut fair = meant.fold(0, |bits, (number, _)| bits | 1 << number);
        if let (true, Outcome::Applied(answer)) = (speaks_of_steps::<M>(), &outcome) {
            let step = Transition { before: state, operation: &operation, answer, after: &next };
            fair |= exceptions(model, &step).reverse_bits();
        }
        steps.push(Next {
            to: found.identity_of(&next, &used),
            operation: place as u32,
            fair,
            is_halted: outcome.is_halted(),
        });
    }
}
