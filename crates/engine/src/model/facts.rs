//! Facts about a model and its runs, as plain data.

use crate::model::{Class, Identity, Kind, Model, Operation};
use crate::panel::Legend;
use highwater_base::panics::caught;
use std::hint::black_box;
use std::ops::{Add, RangeInclusive};

/// Facts about a model. Begin with [`Facts::of`], and change those that differ.
#[derive(Clone, Debug)]
pub struct Facts {
    /// Names of the kinds of operations, by number.
    pub kinds: &'static [&'static str],
    /// A sentence about each kind of operation; may be empty.
    pub statements: &'static [&'static str],
    /// The relative frequency with which random searches draw operations of a kind.
    pub weight: fn(Kind) -> u32,
    /// The number of operations in a random run. By default, a search tries 5 to 40, and longer runs as long as they
    /// reach states that shorter ones do not.
    pub usual_length: Option<RangeInclusive<u32>>,
    /// The number of runs in a search without a limit. That should end within a minute on two cores.
    pub usual_runs: u64,
    /// The classes of operations that bounds of an exploration can name, by number. By default these are the kinds.
    pub classes: &'static [&'static str],
    /// A description, in one sentence, of a class that is not a kind of operations.
    pub describe_class: fn(Class) -> &'static str,
    /// The default bounds of an exploration, as in `write=2,tick`; empty for all operations, without bounds.
    pub usual_bounds: &'static str,
    /// Branches of the protocol that a good search should reach, by number.
    pub branches: &'static [&'static str],
    /// The names of the symbols in its pictures.
    pub legend: Legend,
    /// Names the part of the state that [`Model::identify`] omits although behaviour depends on it. Explorations of
    /// such a model may miss states and are never clean. Use this to reproduce a specification that makes the same
    /// omission.
    pub overlooks: Option<&'static str>,
    /// [`Model::REFUSAL_CHANGES_STATE`].
    pub refusal_changes_state: bool,
    /// [`Identity::IS_COMPLETE`] of its states.
    pub identity_is_complete: bool,
    /// Whether its actors are nodes, each of whose steps takes at most one message.
    pub has_nodes: bool,
    /// Whether a rule takes effect if it is enabled in the middle of a run.
    pub switches_rules: bool,
    /// Whether its steps are so slow that a report cannot afford thousands of them to explain a finding.
    pub has_slow_steps: bool,
    /// Returns whether arithmetic overflow panics in the model's crate, instead of wrapping around.
    pub checks_overflow: fn() -> bool,
}

impl Facts {
    /// The default facts about the model `M`.
    pub fn of<M: Model>() -> Self {
        Self::with_kinds::<M>(M::Operation::kinds())
    }

    /// The facts, given the kinds of operations, so that serde need not list them.
    pub fn with_kinds<M: Model>(kinds: &'static [&'static str]) -> Self {
        Self {
            kinds,
            statements: M::Operation::statements(),
            weight: |_| 1,
            usual_length: None,
            usual_runs: 1_000_000,
            classes: kinds,
            describe_class: |_| "",
            usual_bounds: "",
            branches: &[],
            legend: Legend::default(),
            overlooks: None,
            refusal_changes_state: M::REFUSAL_CHANGES_STATE,
            identity_is_complete: <M::State as Identity>::IS_COMPLETE,
            has_nodes: false,
            switches_rules: true,
            has_slow_steps: false,
            // This closure is compiled in the crate of the model. Unlike `+`, `Add::add` follows the setting of that
            // crate. If a panic cannot be caught, the test would end the program.
            checks_overflow: || {
                cfg!(panic = "unwind")
                    && caught(|| Add::add(black_box(u8::MAX), black_box(1))).is_err()
            },
        }
    }
}

/// Facts about the runs of a model, besides its operations.
#[derive(Clone, Copy, Debug, Default)]
pub struct RunFacts {
    /// Descriptions of quiescence and of recovery; `None` if a run ends with its last operation.
    pub later_phases: Option<[&'static str; 2]>,
    /// The names of the statistics of [`Checked::count`](crate::model::Checked::count), as JSON paths:
    /// `gone.LEADER.writes`.
    pub counted: &'static [&'static str],
}
