//! Sequences of any model. They are drawn and run with the concrete type; only violations are converted to `AnyModel`.

use crate::any::AnyModel;
use crate::any::values::AnyOperation;
use highwater_engine::model::{Checked, Fixed, Model};
use highwater_engine::run::Scenario;
use highwater_engine::search::{Batch, Job, SequenceOptions, Sequences, Source};
use std::ops::Range;
use std::sync::Arc;

/// A source of sequences of any model.
struct AnySource<M: Checked>(Box<dyn Source<M> + Send>, Fixed);

impl<M: Checked> AnySource<M> {
    /// The scenario keeps the fixed parameters, for shrinking.
    fn wrap(&self, scenario: Scenario<M>) -> Scenario<AnyModel> {
        let mut scenario = AnyModel::scenario(scenario);
        scenario.model.fix_parameters(self.1.clone());
        scenario
    }
}

impl<M: Checked> Source<AnyModel> for AnySource<M> {
    fn draw(&self, seed: u64, index: u64, _: Vec<AnyOperation>) -> Scenario<AnyModel> {
        self.wrap(self.0.draw(seed, index, Vec::new()))
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<AnyModel> {
        self.wrap(self.0.draw_carefully(seed, index))
    }

    fn draw_beginning(&self, seed: u64, index: u64, length: usize) -> Scenario<AnyModel> {
        self.wrap(self.0.draw_beginning(seed, index, length))
    }

    fn is_slow(&self) -> bool {
        self.0.is_slow()
    }

    fn generation_end(&self, index: u64) -> u64 {
        self.0.generation_end(index)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch {
        self.0.run(job, range)
    }

    fn trial(&self, index: u64) -> Vec<u64> {
        self.0.trial(index)
    }
}

/// Draws sequences of `AnyModel` with the `own` sequences of the concrete model.
pub fn sequences<M: Checked>(own: Arc<Sequences<M>>) -> Sequences<AnyModel> {
    let typed = Arc::clone(&own);
    let any = Sequences::through(own.profiles, move |model: &AnyModel, options| {
        let source = own.fixing(model.fixed_parameters()).source(model.of::<M>(), options);
        Box::new(AnySource(source, model.fixed_parameters()))
    });
    any.ignoring_like(&typed)
}

/// The usual sequences of `model`, with its concrete type.
pub(crate) fn typed_sequences<M: Checked>(
    model: &AnyModel,
    sequences: &Sequences<AnyModel>,
) -> Sequences<M> {
    let source = Arc::new(sequences.source_of_usual_length(model, &SequenceOptions::default()).0);
    Sequences::through(&[], move |_, _| Box::new(Typed(Arc::clone(&source))))
        .fixing(model.fixed_parameters())
}

struct Typed(Arc<Box<dyn Source<AnyModel> + Send>>);

impl<M: Checked> Source<M> for Typed {
    fn draw(&self, seed: u64, index: u64, _buffer: Vec<M::Operation>) -> Scenario<M> {
        AnyModel::scenario_of(&self.0.draw(seed, index, Vec::new()))
    }
}
