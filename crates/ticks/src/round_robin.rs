//! Random walks through several models, in rotation.

use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_engine::search::{Profile, SequenceOptions, Sequences, Source};

/// Sources in rotation: each draws one sequence, then the next source follows.
pub struct RoundRobin<M: Model>(Vec<Box<dyn Source<M> + Send>>);

impl<M: Model> RoundRobin<M> {
    /// Random walks through these models, each with the weights of a profile.
    pub fn walks(
        of: impl IntoIterator<Item = (M, Option<Profile>)>,
        options: &SequenceOptions,
    ) -> Box<dyn Source<M> + Send> {
        let walks = of.into_iter().map(|(model, profile)| {
            Sequences::default().source(&model, &SequenceOptions { profile, ..options.clone() })
        });
        Box::new(Self(walks.collect()))
    }

    fn turn(&self, index: u64) -> &dyn Source<M> {
        &*self.0[(index % self.0.len() as u64) as usize]
    }
}

impl<M: Model> Source<M> for RoundRobin<M> {
    fn draw(&self, seed: u64, index: u64, buffer: Vec<M::Operation>) -> Scenario<M> {
        self.turn(index).draw(seed, index, buffer)
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.turn(index).draw_carefully(seed, index)
    }
}

/// Profiles of random walks, one per row: the name, the purpose, and weights that override those of the operations.
#[doc(hidden)]
#[macro_export]
macro_rules! profiles {
    ($($name:literal, $purpose:literal $(, $operation:ident = $weight:literal)*;)*) => {
        &[$(Profile {
            name: $name,
            purpose: $purpose,
            weights: &[$((stringify!($operation), $weight)),*],
        }),*]
    };
}
