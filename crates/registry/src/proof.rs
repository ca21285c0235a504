//! The question and the answer of `explore --any-network`. The crate of nodes has the algorithm.

use highwater_engine::model::{Capability, Checked, Fixed};
use highwater_engine::search::shrink::Case;
use highwater_types::Selection;

/// The ability to prove properties for any network.
#[derive(Debug)]
pub struct Prover<M: Checked> {
    /// Runs a task on the current rayon pool, or says why it cannot.
    pub explore: fn(&M, &Task<'_>) -> Result<Ladder<M>, String>,
    /// Whether `nightly` does that too.
    pub is_nightly: bool,
}

impl<M: Checked> Capability<M> for Prover<M> {}

/// Runs a task with the model's [`Prover`].
///
/// # Errors
/// The reason why the model cannot be proved.
pub fn prove<M: Checked>(model: &M, task: &Task<'_>) -> Result<Ladder<M>, String> {
    let Some(prover) = Prover::of(model) else {
        return Err(format!(
            "--any-network: {} is one state machine, not nodes that exchange messages; choose another --model, or \
             leave the option out",
            model.name()
        ));
    };
    (prover.explore)(model, task)
}

/// What to prove, and within which limits.
#[derive(Clone)]
#[non_exhaustive]
pub struct Task<'t> {
    /// The checked properties.
    pub selection: Selection,
    /// The bounds of the only rung; `None` for a ladder.
    pub operations: Option<&'t str>,
    /// The parameters that all rungs keep.
    pub fixed: Fixed,
    /// Whether the ladder goes on beyond its default rungs.
    pub climbs_on: bool,
    /// The most states of one rung, and the most boxes.
    pub states_max: u64,
    /// The most bytes of the process.
    pub memory_max: u64,
    /// Returns false to end all rungs.
    pub proceed: &'t (dyn Fn() -> bool + Sync),
    /// Receives a line about the progress.
    pub progress: &'t (dyn Fn(String) + Sync),
}

impl Task<'_> {
    /// The default ladder, without limits.
    pub fn new(selection: Selection) -> Self {
        Self {
            selection,
            operations: None,
            fixed: Fixed::NONE,
            climbs_on: false,
            states_max: u64::MAX,
            memory_max: u64::MAX,
            proceed: &|| true,
            progress: &drop,
        }
    }
}

/// How a rung has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub enum End {
    /// No state violates an invariant, and the audit has passed.
    Proved,
    /// The simulator has confirmed a violation.
    Violated,
    /// The audit has found the model faulty.
    Flawed,
    /// It proves nothing.
    #[default]
    CutShort,
}

/// What a user can give a rung more of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Resource {
    /// [`Task::proceed`] has ended the rung.
    Time,
    /// It has reached [`Task::memory_max`].
    Memory,
    /// It has reached [`Task::states_max`].
    States,
}

/// The result for one configuration and its bounds.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Rung {
    /// The configuration, as in `2 brokers, min-insync 1`.
    pub cluster: String,
    /// The bounds, as in `1 write`.
    pub bounds: Vec<String>,
    /// The further options that explore this rung alone.
    pub options: String,
    /// How it has ended.
    pub end: End,
    /// The limit or the flaw that has ended it.
    pub reason: String,
    /// What it has run out of, if it was cut short for that.
    pub lacks: Option<Resource>,
    /// What keeps changing, if its states seem to be endless.
    pub growth: Option<String>,
    /// Whether it is proved, and no other proved rung includes it.
    pub is_largest: bool,
    /// Number of states that the exact search has visited.
    pub states: u64,
    /// Number of boxes, each of which stands for many states. A small rung needs none.
    pub boxes: u64,
    /// The properties whose premise has held.
    pub tested: Selection,
    /// The parameters and rules that differ from the model's defaults, and that `cluster` does not name.
    pub settings: Vec<String>,
    /// Those of [`Ladder::situations`] that a run within the bounds has reached.
    pub reached: Vec<&'static str>,
    /// Whether no request succeeds, although the bounds have some, and the model claims to serve them.
    pub is_idle: bool,
    /// Each kind of requests within the bounds, as in `LOCAL read`, and whether one has succeeded.
    pub requests: Vec<(&'static str, bool)>,
    /// The fields outside a node's `Hash` that have too many values for a complete audit.
    pub unaudited: Vec<String>,
}

impl Default for Rung {
    fn default() -> Self {
        Self {
            cluster: String::new(),
            bounds: Vec::new(),
            options: String::new(),
            end: End::default(),
            reason: String::new(),
            lacks: None,
            growth: None,
            is_largest: false,
            states: 0,
            boxes: 0,
            tested: Selection::NONE,
            settings: Vec::new(),
            reached: Vec::new(),
            is_idle: false,
            requests: Vec::new(),
            unaudited: Vec::new(),
        }
    }
}

/// All results.
#[derive(Debug)]
#[non_exhaustive]
pub struct Ladder<M: Checked> {
    /// The rungs, cheapest first.
    pub rungs: Vec<Rung>,
    /// What the words in the bounds mean.
    pub terms: Vec<String>,
    /// What no rung covers.
    pub left_out: Vec<String>,
    /// The situations that a search of the model counts, without those of recovery.
    pub situations: Vec<&'static str>,
    /// Whether the model has nothing to prove but its assertions, which makes `no-panic` a default.
    pub only_assertions: bool,
    /// The violation in the last rung, not shrunk.
    pub counterexample: Option<Case<M>>,
}

impl<M: Checked> Default for Ladder<M> {
    fn default() -> Self {
        let (rungs, terms, left_out, situations, only_assertions) = Default::default();
        Self { rungs, terms, left_out, situations, only_assertions, counterexample: None }
    }
}
