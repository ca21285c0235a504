//! Converts the steps of a model to trace lines, from its events or from its pictures.

use crate::line::{Header, Line};
use crate::recorder::Recorder;
use highwater_engine::model::{Checked, Outcome};
use highwater_invariants::{KeyId, Names, NodeId, Observer, ValueId, View};

/// A model whose states can be viewed as a replicated partition, through [`View`].
pub trait Traced: Checked<State: View> {
    /// The names of nodes, keys and values.
    fn called(&self) -> &dyn Names;

    /// The model with enough operations to match any trace: any number of writes with distinct values, to `keys` keys.
    #[must_use]
    fn offering_all(&self, keys: usize) -> Self {
        let _ = keys;
        self.clone()
    }

    /// Applies an operation, and reports its events to `observer`, including the end of the step.
    fn follow(
        &self,
        state: &mut Self::State,
        operation: &Self::Operation,
        observer: &mut impl Observer,
    ) -> Outcome<Self::Answer>;

    /// Runs the quiescence and recovery phases, if the model has them.
    fn follow_to_the_end(&self, state: &mut Self::State, observer: &mut impl Observer) {
        let _ = (state, observer);
    }
}

/// Converts the steps of a model to trace lines. `nodes` has the names of the nodes.
pub trait Tracer<M: Checked> {
    /// The kinds of lines that it writes; `None` if it can write all.
    fn kinds(model: &M) -> Option<Vec<&'static str>>;

    /// The model with enough operations to match any trace with this number of keys.
    fn offering_all(model: &M, keys: usize) -> M {
        let _ = keys;
        model.clone()
    }

    /// The first line, and lines for the content of an initial state. If `nodes` is empty, the model's names are used.
    fn begin(model: &M, state: &M::State, nodes: &[String]) -> (Header, Vec<Line>);

    /// Applies an operation. Returns its outcome, and lines for its changes.
    fn follow(
        model: &M,
        state: &mut M::State,
        operation: &M::Operation,
        nodes: &[String],
    ) -> (Outcome<M::Answer>, Vec<Line>);

    /// Applies several operations, until one ends the run; returns whether one did. `write` receives each operation
    /// with its lines. Implementations can keep the last observed state between operations, which saves time.
    fn follow_all(
        model: &M,
        state: &mut M::State,
        operations: &[M::Operation],
        nodes: &[String],
        write: &mut dyn FnMut(&M::Operation, Vec<Line>),
    ) -> bool {
        operations.iter().any(|operation| {
            let (outcome, lines) = Self::follow(model, state, operation, nodes);
            write(operation, lines);
            outcome.is_halted()
        })
    }

    /// Lines for the phases after the last operation, if the model has any.
    fn follow_to_the_end(model: &M, state: &mut M::State, nodes: &[String]) -> Vec<Line> {
        let _ = (model, state, nodes);
        Vec::new()
    }
}

/// Records the events of a partition.
#[derive(Clone, Copy, Debug, Default)]
pub struct ByEvents;

/// Uses the trace's names for nodes, and the model's for all else.
struct TraceNodeNames<'a>(&'a [String], &'a dyn Names);

impl Names for TraceNodeNames<'_> {
    fn node(&self, node: NodeId) -> String {
        self.0.get(node.index()).cloned().unwrap_or_else(|| self.1.node(node))
    }

    fn key(&self, key: KeyId) -> String {
        self.1.key(key)
    }

    fn value(&self, value: ValueId) -> String {
        self.1.value(value)
    }
}

impl<M: Traced> Tracer<M> for ByEvents {
    fn kinds(_: &M) -> Option<Vec<&'static str>> {
        None
    }

    fn offering_all(model: &M, keys: usize) -> M {
        model.offering_all(keys)
    }

    fn begin(model: &M, state: &M::State, nodes: &[String]) -> (Header, Vec<Line>) {
        let names = TraceNodeNames(nodes, model.called());
        let (header, recorder) = Recorder::new(&names, state);
        (header, recorder.lines)
    }

    fn follow(
        model: &M,
        state: &mut M::State,
        operation: &M::Operation,
        nodes: &[String],
    ) -> (Outcome<M::Answer>, Vec<Line>) {
        let names = TraceNodeNames(nodes, model.called());
        let mut recorder = Recorder::from_now_on(&names, state);
        let outcome = model.follow(state, operation, &mut recorder);
        (outcome, recorder.lines)
    }

    fn follow_all(
        model: &M,
        state: &mut M::State,
        operations: &[M::Operation],
        nodes: &[String],
        write: &mut dyn FnMut(&M::Operation, Vec<Line>),
    ) -> bool {
        let names = TraceNodeNames(nodes, model.called());
        let mut recorder = Recorder::from_now_on(&names, state);
        operations.iter().any(|operation| {
            let outcome = model.follow(state, operation, &mut recorder);
            write(operation, std::mem::take(&mut recorder.lines));
            outcome.is_halted()
        })
    }

    fn follow_to_the_end(model: &M, state: &mut M::State, nodes: &[String]) -> Vec<Line> {
        let names = TraceNodeNames(nodes, model.called());
        let mut recorder = Recorder::from_now_on(&names, state);
        model.follow_to_the_end(state, &mut recorder);
        recorder.lines
    }
}
