//! Configuration of the sequences to draw.

use crate::lab::help::WHAT;
use crate::lab::{Failed, parse};
use clap::Args;
use highwater_base::text::expected;
use highwater_engine::model::{Checked, Kind};
use highwater_engine::search::{Profile, SequenceOptions, Source};
use highwater_registry::Registration;
use std::ops::RangeInclusive;

/// A source of sequences, and their lengths.
pub(crate) type SourceWithLengths<M> = (Box<dyn Source<M> + Send>, RangeInclusive<u32>);

#[derive(Args, Debug)]
pub(crate) struct LengthOption {
    /// Number of operations in a sequence [default: the model's, or 5..40 and longer runs while they reach new states]
    #[arg(long = "ops", help_heading = WHAT, value_name = "MIN..MAX", value_parser = parse::range)]
    pub(super) operations: Option<RangeInclusive<u32>>,
}

impl LengthOption {
    /// The sequences of `model` with these options, but with the length that the user or the model gives.
    pub(crate) fn source<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
        options: SequenceOptions,
    ) -> SourceWithLengths<M> {
        let Some(operations) = self.operations.clone() else {
            return registered.sequences.source_of_usual_length(model, &options);
        };
        let options = SequenceOptions { operations, ..options };
        let mut model = model.clone();
        model.fix_parameters(model.fixed_parameters().with_lengths());
        (registered.sequences.source(&model, &options), options.operations)
    }
}

#[derive(Args, Debug)]
pub(crate) struct SequenceArguments {
    #[command(flatten)]
    pub(super) length: LengthOption,

    /// Mix of operations; see `list profiles` [default: random per sequence]
    #[arg(long, help_heading = WHAT, value_name = "NAME")]
    pub(super) profile: Option<String>,

    /// Weights of operations, as in write=9,read=0
    #[arg(long, help_heading = WHAT, value_name = "LIST", value_delimiter = ',', value_parser = parse::weight)]
    pub(super) weights: Vec<(String, u32)>,
}

impl SequenceArguments {
    /// The command-line options, validated for this model.
    pub(crate) fn of<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
    ) -> Result<SequenceOptions, Failed> {
        let operations = self.length.operations.clone().or_else(|| model.facts().usual_length);
        Ok(SequenceOptions {
            operations: operations.unwrap_or(SequenceOptions::default().operations),
            profile: self.profile_of(registered)?,
            weights: self.weights_of(model.facts().kinds)?,
        })
    }

    fn profile_of<M: Checked>(
        &self,
        registered: &Registration<M>,
    ) -> Result<Option<Profile>, Failed> {
        let Some(name) = &self.profile else { return Ok(None) };
        let profiles = registered.sequences.profiles;
        let known = profiles.iter().find(|profile| profile.name == name);
        known.copied().map(Some).ok_or_else(|| {
            let expected = expected(name, profiles.iter().map(|profile| profile.name));
            let model = registered.model.name();
            Failed::from(format!("--profile: {model} has no profile {name:?}; {expected}"))
        })
    }

    /// The weights from `--weights`, each with its kind of operation.
    fn weights_of(&self, kinds: &[&str]) -> Result<Vec<(Kind, u32)>, Failed> {
        let mut weights: Vec<(Kind, u32)> = Vec::new();
        for (name, weight) in &self.weights {
            let kind = kinds.iter().position(|known| known == name).map(Kind).ok_or_else(|| {
                let expected = expected(name, kinds.iter().copied());
                Failed::from(format!("--weights: unknown operation {name:?}; {expected}"))
            })?;
            if weights.iter().any(|&(other, _)| other == kind) {
                return Err(Failed::from(format!("--weights: {name} is given twice")));
            }
            weights.push((kind, *weight));
        }
        if weights.len() == kinds.len() && weights.iter().all(|&(_, weight)| weight == 0) {
            return Err(Failed::from("--weights: all weights are 0"));
        }
        Ok(weights)
    }
}
