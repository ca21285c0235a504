//! `corpus generate`: fuzz inputs from the sequence generator of `search`.

use super::inputs;
use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::print;
use crate::lab::{Exit, Failed, parse};
use clap::Args;
use highwater_base::parallel;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::search::{SequenceOptions, Source};
use highwater_fuzzing::{Coverage, Feature, features_of, minimize};
use highwater_registry::Registration;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Number of sequences that run in parallel before their coverage is merged in order.
const BATCH: u64 = 4096;

/// Generate random inputs, and keep a small set with the same coverage
#[derive(Args, Debug)]
#[command(after_help = "\
The result depends only on the model with its options, the seed and the number of sequences.

Exit code 0, or 2 for bad input.

Examples:
  highwater corpus generate corpus/TARGET --seed 1 --sequences 100000")]
pub(super) struct Generate {
    /// Write inputs into this folder, each named by its digest
    #[arg(value_name = "DIR")]
    folder: PathBuf,

    /// Seed of all sequences, or `random`
    #[arg(long, default_value = "0", value_name = "N", value_parser = parse::seed)]
    seed: u64,

    /// Number of sequences to run
    #[arg(long, default_value = "100000", value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    sequences: u64,
}

impl Generate {
    pub(super) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let model = given.configure(registered.strict.clone())?;
        require_writable(&self.folder)?;
        let source = registered.sequences.source(&model, &SequenceOptions::default());
        let minimized =
            thread_pool(None)?.install(|| minimize(&self.interesting(&source), &*registered.codec));
        inputs::save_all(registered, &minimized, &self.folder)?;
        let operations: usize = minimized.iter().map(|input| input.operations.len()).sum();
        print(&format!(
            "{} inputs with {operations} operations in {}, from {} sequences of seed {}: {} features\n",
            minimized.len(),
            self.folder.display(),
            self.sequences,
            self.seed,
            features_of(&minimized).len()
        ))?;
        Ok(Exit::Clean)
    }

    /// Clean sequences that add coverage to those before them.
    fn interesting<M: Checked>(&self, source: &impl Source<M>) -> Vec<Scenario<M>> {
        let mut covered: BTreeSet<Feature> = BTreeSet::new();
        let mut interesting = Vec::new();
        for start in (0..self.sequences).step_by(BATCH as usize) {
            let end = self.sequences.min(start + BATCH);
            let batch = parallel::map((end - start) as usize, |number| {
                let input = source.draw(self.seed, start + number as u64, Vec::new());
                (Coverage::of(&input), input)
            });
            for (coverage, input) in batch {
                if coverage.is_clean && !coverage.features.is_subset(&covered) {
                    covered.extend(coverage.features);
                    interesting.push(input);
                }
            }
        }
        interesting
    }
}
