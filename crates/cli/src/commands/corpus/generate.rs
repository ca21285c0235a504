//! `corpus generate`: fuzz inputs from the sequence generator of `search`.

use super::inputs;
use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::print;
use crate::lab::{Exit, Failed, parse};
use clap::Args;
use highwater_base::text::{printable, typed};
use highwater_base::{parallel, sort};
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::search::{SequenceOptions, Source};
use highwater_fuzzing::{Codec, Coverage, Feature, as_input, features_of, minimize};
use highwater_registry::Registration;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Number of sequences that run in parallel before their coverage is merged in order.
const BATCH: u64 = 4096;

/// Number of runs of nodes that are also kept whole.
const LONG_RUNS: usize = 48;

/// Generate random inputs, and keep a small set with the same coverage
#[derive(Args, Debug)]
#[command(after_help = "\
The result depends only on the model with its options, the seed and the number of sequences. Only clean runs are kept.
Nodes also get some long runs. Most models store no configuration in an input: give the same options to the other
subcommands.

Exit code 0, or 2 for bad input or if no run is clean.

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
        let (codec, pool) = (&*registered.codec, thread_pool(None)?);
        let interesting =
            pool.install(|| self.interesting(&source, self.sequences, &model, codec))?;
        let mut minimized = pool.install(|| minimize(&interesting, codec));
        if model.facts().has_nodes {
            // Minimized runs have a few steps, so the mutator could continue from no deep state.
            let (source, _) =
                registered.sequences.source_of_usual_length(&model, &SequenceOptions::default());
            let long = pool
                .install(|| self.interesting(&source, self.sequences.min(BATCH), &model, codec));
            // With a bug, it may be that only short runs are clean.
            let mut long = long.unwrap_or_default();
            long.retain(|it| minimized.iter().all(|kept| kept.operations != it.operations));
            sort::by_key(&mut long, |it| Reverse(it.operations.len()));
            minimized.extend(long.into_iter().take(LONG_RUNS));
        }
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

    /// Clean inputs that add coverage to those before them. Each is a sequence as a fuzz target of `model` reads it.
    fn interesting<M: Checked>(
        &self,
        source: &impl Source<M>,
        sequences: u64,
        model: &M,
        codec: &dyn Codec<M>,
    ) -> Result<Vec<Scenario<M>>, Failed> {
        let mut covered: BTreeSet<Feature> = BTreeSet::new();
        let (mut interesting, mut first_reason) = (Vec::new(), None);
        for start in (0..sequences).step_by(BATCH as usize) {
            let end = sequences.min(start + BATCH);
            let batch = parallel::map((end - start) as usize, |number| {
                let drawn = source.draw_carefully(self.seed, start + number as u64);
                let (_, input) = as_input(&drawn, model, codec)?;
                match Coverage::of(&input) {
                    Coverage { is_clean: true, features, .. } => Ok((features, input)),
                    Coverage { is_violated: true, .. } => {
                        Err(format!("it violates an invariant; see `{} search`", typed()))
                    }
                    Coverage { .. } => Err("it is undecided".to_owned()),
                }
            });
            for one in batch {
                match one {
                    Ok((features, _)) if features.is_subset(&covered) => {}
                    Ok((features, input)) => {
                        covered.extend(features);
                        interesting.push(input);
                    }
                    Err(reason) => drop(first_reason.get_or_insert(reason)),
                }
            }
        }
        match first_reason {
            Some(reason) if interesting.is_empty() => Err(Failed::from(format!(
                "{}: no sequence gives a clean input; the first: {}",
                model.title(),
                printable(&reason)
            ))),
            _ => Ok(interesting),
        }
    }
}
