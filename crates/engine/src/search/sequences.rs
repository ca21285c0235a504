//! Draws sequences of a model.

use crate::model::{Checked, Kind, Model, Operation};
use crate::run::Scenario;
use crate::search::{Batch, Job, Source, Walk};
use std::fmt;
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

/// A mix of operations with a certain goal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Profile {
    /// Its name.
    pub name: &'static str,
    /// The goal of the profile, as a sentence.
    pub purpose: &'static str,
    /// Weights of kinds of operations, by name, which replace those of the model; for random walks.
    pub weights: &'static [(&'static str, u32)],
}

/// Length and mix of operations of sequences.
#[derive(Clone, PartialEq, Debug)]
pub struct SequenceOptions {
    /// Number of operations in a sequence.
    pub operations: RangeInclusive<u32>,
    /// The profile; `None` lets the model choose.
    pub profile: Option<Profile>,
    /// Weights of kinds of operations, which replace those of the model.
    pub weights: Vec<(Kind, u32)>,
}

impl Default for SequenceOptions {
    fn default() -> Self {
        Self { operations: 5..=40, profile: None, weights: Vec::new() }
    }
}

/// Makes a source of sequences of a model.
type Draw<M> = fn(&M, &SequenceOptions) -> Box<dyn Source<M> + Send>;
type DrawOf<M> = dyn Fn(&M, &SequenceOptions) -> Box<dyn Source<M> + Send> + Send + Sync;

enum Drawn<M: Model> {
    By(Draw<M>),
    /// With the sequences of another model.
    Through(Arc<DrawOf<M>>),
}

/// The sequences of a model, with their profiles.
pub struct Sequences<M: Model> {
    /// The available profiles.
    pub profiles: &'static [Profile],
    draw: Drawn<M>,
}

impl<M: Model> fmt::Debug for Sequences<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sequences").field("profiles", &self.profiles).finish_non_exhaustive()
    }
}

impl<M: Model> Default for Sequences<M> {
    /// Random walks: each operation is enabled when it is drawn.
    fn default() -> Self {
        Self::walks(&[])
    }
}

impl<M: Model> Sequences<M> {
    /// Random walks with the weights of a profile.
    pub const fn walks(profiles: &'static [Profile]) -> Self {
        Self::drawn_by(profiles, |model, wishes| {
            let mut walk = Walk::new(model.clone(), wishes.operations.clone());
            let kinds = M::Operation::kinds();
            let weights = wishes.profile.map_or(&[][..], |profile| profile.weights);
            for (name, weight) in weights {
                if let Some(kind) = kinds.iter().position(|kind| kind == name) {
                    walk.weights[kind] = *weight;
                }
            }
            for &(kind, weight) in &wishes.weights {
                walk.weights[kind.0] = weight;
            }
            Box::new(walk)
        })
    }

    /// The first name in the profiles' weights that is not an operation of the model, if there is one.
    pub fn unknown_weight(&self) -> Option<&'static str> {
        self.unknown_among(M::Operation::kinds())
    }

    /// Like [`Sequences::unknown_weight`], for these kinds of operations.
    pub fn unknown_among(&self, kinds: &[&str]) -> Option<&'static str> {
        let mut weighed = self.profiles.iter().flat_map(|profile| profile.weights);
        weighed.find(|(name, _)| !kinds.contains(name)).map(|(name, _)| *name)
    }

    /// Sequences that the function `draw` draws.
    pub const fn drawn_by(profiles: &'static [Profile], draw: Draw<M>) -> Self {
        Self { profiles, draw: Drawn::By(draw) }
    }

    /// Sequences that the closure `draw` draws, such as those of another model.
    pub fn through(
        profiles: &'static [Profile],
        draw: impl Fn(&M, &SequenceOptions) -> Box<dyn Source<M> + Send> + Send + Sync + 'static,
    ) -> Self {
        Self { profiles, draw: Drawn::Through(Arc::new(draw)) }
    }

    /// A source of sequences of `model`.
    pub fn source(&self, model: &M, wishes: &SequenceOptions) -> Box<dyn Source<M> + Send> {
        match &self.draw {
            Drawn::By(draw) => draw(model, wishes),
            Drawn::Through(draw) => draw(model, wishes),
        }
    }
}

impl<M: Model, S: Source<M> + Send + ?Sized> Source<M> for Box<S> {
    fn draw(&self, seed: u64, index: u64, room: Vec<M::Operation>) -> Scenario<M> {
        (**self).draw(seed, index, room)
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        (**self).draw_carefully(seed, index)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        (**self).run(job, range)
    }
}
