//! Measures the coverage of a fuzz input without a fuzzer, so that a corpus can be evaluated on stable Rust.

use highwater_engine::model::{Checked, Kind, Operation};
use highwater_engine::run::{Run, Scenario, careful_if_it_panics};
use highwater_engine::search::Answered;
use std::collections::BTreeSet;

/// Behaviour that an input covers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Feature {
    /// An operation of kind `kind` got this answer, right after an operation of kind `after`.
    Answer {
        /// Kind of the operation before; `None` at the start.
        after: Option<Kind>,
        /// Kind.
        kind: Kind,
        /// Answer.
        answered: Answered,
    },
    /// A branch of the protocol was reached; by number.
    Branch(u8),
    /// The premise of a property was satisfied; by number.
    Premise(u8),
}

/// The coverage of an input, and its verdict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Coverage {
    /// The covered features.
    pub features: BTreeSet<Feature>,
    /// Whether all properties were fully checked, and hold.
    pub is_clean: bool,
    /// Whether a property is violated. An input that is neither clean nor violated is undecided.
    pub is_violated: bool,
}

/// The joint coverage of these inputs.
pub fn features_of<M: Checked>(inputs: &[Scenario<M>]) -> BTreeSet<Feature> {
    inputs.iter().flat_map(|input| Coverage::of(input).features).collect()
}

impl Coverage {
    /// Runs an input and records its coverage.
    pub fn of<M: Checked>(input: &Scenario<M>) -> Self {
        careful_if_it_panics(|is_careful| Self::of_run(input, is_careful))
    }

    fn of_run<M: Checked>(input: &Scenario<M>, is_careful: bool) -> Self {
        let mut run = Run::of(input, input.model.usual());
        run.watch_for_panics(is_careful);
        let mut features = BTreeSet::new();
        let mut after = None;
        for operation in &input.operations {
            let answered = Answered::of::<M>(&run.apply(operation));
            let kind = operation.kind();
            features.insert(Feature::Answer { after, kind, answered });
            after = Some(kind);
            if run.is_halted() {
                break;
            }
        }
        let branches = M::reached(run.state());
        let reached = (0..64_u8).filter(|branch| branches & 1 << branch != 0);
        features.extend(reached.map(Feature::Branch));
        run.finish();
        let verdict = run.verdict();
        let tested = (0..).zip(verdict.tested).filter(|&(_, times)| times > 0);
        features.extend(tested.map(|(property, _)| Feature::Premise(property)));
        let (is_clean, is_violated) = (verdict.is_clean(), !verdict.failures.is_empty());
        Self { features, is_clean, is_violated }
    }
}
