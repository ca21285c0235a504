//! The requirements of a trace for a run of a model.

use crate::comparable::{ComparableLine, Pairs};
use crate::concurrent::Lanes;
use crate::file::Trace;
use crate::line::Line;
use crate::position::{Miss, Position};
use crate::traced::Tracer;
use highwater_engine::model::Checked;
use serde_json::Value;
use std::collections::BTreeSet;
use std::rc::Rc;

/// The lines of a trace that a run must produce too: all except those that the model never writes.
pub(super) struct Requirements {
    /// The lines, each with its index in the trace.
    pub lines: Vec<(usize, ComparableLine)>,
    /// The lines by node, unless the trace orders all of them.
    lanes: Option<Lanes>,
    /// The number of different keys.
    pub keys: usize,
    /// The invariants that were checked when the trace was recorded.
    pub invariants: Vec<String>,
    kinds: BTreeSet<&'static str>,
    /// Operations named by the trace: the line's index in `lines`, its index in the trace, and the operation.
    steps: Vec<(usize, usize, Value)>,
}

/// The operations that a trace names, each with the index of its line, in order.
pub(super) type Named<O> = Vec<(usize, O)>;

/// Events that every trace reports.
const ALWAYS: [&str; 4] = ["append", "truncate", "elect", "crash"];

/// Lines that no operation of a model produces: they belong to the phases after the operations.
const NEVER: [&str; 3] = ["rest", "faults_stop", "recovered"];

impl Requirements {
    /// The requirements of `trace` for `model`. Operations named by the trace are used only if this model recorded the
    /// trace.
    pub(crate) fn of<M: Checked, S: Tracer<M>>(model: &M, trace: &Trace) -> Self {
        Self::of_kinds(model.name(), S::kinds(model).as_deref(), trace)
    }

    /// Like [`of`](Self::of), for the model `name`, which writes the `known` kinds of lines, or all if `None`.
    fn of_kinds(name: &str, known: Option<&[&str]>, trace: &Trace) -> Self {
        let is_own = trace.header.model.as_deref() == Some(name);
        let is_named = |line: &Line| is_own && matches!(line, Line::Step { operation: Some(_) });
        let lines = trace.lines.iter().map(|(_, line)| line);
        // Lines after the last named step belong to the phases after the operations.
        let last = lines.clone().rposition(is_named).map_or(trace.lines.len(), |last| last + 1);
        let mut kinds: BTreeSet<_> =
            lines.clone().take(last).map(Line::kind).chain(ALWAYS).collect();
        if !lines.clone().any(is_named) {
            kinds.remove("step");
        }
        kinds
            .retain(|kind| !NEVER.contains(kind) && known.is_none_or(|known| known.contains(kind)));
        let told = lines.enumerate().take(last).filter(|(_, line)| kinds.contains(line.kind()));
        let mut steps = Vec::new();
        let lines = told.enumerate().map(|(here, (place, line))| {
            if let Line::Step { operation: Some(operation) } = line {
                steps.push((here, place, operation.clone()));
            }
            (place, ComparableLine::of(line.clone()))
        });
        let lines: Vec<_> = lines.collect();
        let is_apart = !trace.is_in_order(name);
        let lanes = is_apart.then(|| Lanes::of(&trace.header.nodes, &lines));
        let invariants = trace.header.invariants.clone();
        let keys = trace.lines.iter().filter_map(|(_, line)| match line {
            Line::Append { key, .. } | Line::Write { key, .. } | Line::Read { key, .. } => {
                Some(key.as_str())
            }
            _ => None,
        });
        let keys = keys.collect::<BTreeSet<_>>().len();
        Self { lines, lanes, keys, invariants, kinds, steps }
    }

    /// Whether every step names its operation, so that no search is needed.
    pub(crate) fn names_all_steps(&self) -> bool {
        let is_step = |(_, said): &&(usize, ComparableLine)| matches!(said.line, Line::Step { .. });
        !self.steps.is_empty() && self.lines.iter().filter(is_step).count() == self.steps.len()
    }

    /// Removes lines of kinds that the trace does not report.
    pub(crate) fn of_interest(&self, lines: Vec<Line>) -> Vec<Line> {
        lines.into_iter().filter(|line| self.kinds.contains(line.kind())).collect()
    }

    /// The index of the next line that ends a step; `None` if there is none.
    pub(crate) fn next_step(&self, place: usize) -> Option<usize> {
        let is_step = |(_, said): &(usize, ComparableLine)| matches!(said.line, Line::Step { .. });
        self.lines[place..].iter().position(is_step).map(|next| place + next)
    }

    /// The operations that steps name, each with the index of its line in `lines`, in order.
    ///
    /// # Errors
    /// If the model lacks an operation: the index of its line in the trace, and the reason.
    pub(crate) fn steps<M: Checked>(
        &self,
        model: &mut M,
    ) -> Result<Named<M::Operation>, (usize, String)> {
        let mut steps = Vec::new();
        for (here, place, operation) in &self.steps {
            let operation = model.read_operation(operation);
            steps.push((*here, operation.map_err(|why| (*place, why.to_string()))?));
        }
        Ok(steps)
    }

    /// The position in the trace after a step that produced these lines [of interest](Self::of_interest). Names are
    /// compared by `pairs`, which learns new ones.
    ///
    /// # Errors
    /// If the trace differs.
    pub(crate) fn after(
        &self,
        from: &Position,
        lines: Vec<Line>,
        pairs: &mut Rc<Pairs>,
    ) -> Result<Position, Miss> {
        if let Some(lanes) = &self.lanes {
            return lanes.after(&self.lines, from, lines, pairs);
        }
        let after = from.next + lines.len();
        let mut lines: Vec<_> = lines.into_iter().map(ComparableLine::of).collect();
        for (_, told) in self.lines.get(from.next..after).ok_or(Miss::ALL)? {
            // Within a step, only changes of the same node are ordered.
            let next = lines.iter().position(|said| said.line.node() == told.line.node());
            if !lines.remove(next.ok_or(Miss::ALL)?).is(told, pairs) {
                return Err(Miss::ALL);
            }
        }
        Ok(Position { next: after, ahead: 0, lanes: Vec::new() })
    }
}
