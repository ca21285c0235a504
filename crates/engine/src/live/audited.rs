//! The [audit](crate::audit) of a state graph.

use crate::audit::{Arrival, Audited, Effect, Sample, audit};
use crate::explore::Used;
use crate::live::promise::{Liveness, condition_bits};
use crate::live::steps::{Steps, Taken};
use crate::live::store::{StateStore, identity_of};
use crate::model::{Model, Words};
use highwater_base::parallel;
use std::convert::Infallible;
use std::fmt;

impl<M: Liveness> Steps<'_, M> {
    /// Audits the states that were found with this number of steps. Returns the first broken requirement.
    pub(super) fn audit(&self, store: &StateStore<'_, M>, steps: usize) -> Option<String> {
        if self.model.facts().overlooks.is_some() {
            return None;
        }
        let starts = store.levels();
        let widths: Vec<_> = starts.windows(2).map(|pair| (pair[1] - pair[0]) as u64).collect();
        let sample = Sample::of(&widths, steps as u64);
        let origins = |level: usize, states: &[usize]| {
            let origins = states.iter().map(|state| store.origin(starts[level] + state));
            let within_level = |(parent, choice): (Option<usize>, u32)| {
                (parent.map_or(0, |parent| parent - starts[level - 1]), choice)
            };
            Ok::<_, Infallible>(origins.map(within_level).collect())
        };
        let flaws = parallel::map(sample.batches(), |number| {
            let Ok(batch) = sample.batch(number, 1, origins);
            audit(self, &batch)
        });
        flaws.into_iter().flatten().next()
    }

    fn arrival(&self, state: &M::State, fair: u64) -> Option<Arrival> {
        let arrival = || Arrival {
            of_state: condition_bits(self.model, state),
            of_step: fair,
            continues: true,
        };
        self.model.is_within_bounds(state).then(arrival)
    }
}

impl<M: Liveness> Audited for Steps<'_, M> {
    type Model = M;
    type Node = (<M as Model>::State, Used);

    fn model(&self) -> &M {
        self.model
    }

    fn state((state, _): &Self::Node) -> &M::State {
        state
    }

    fn initial(&self) -> Vec<(Self::Node, Arrival)> {
        let beyond = Arrival { of_state: 0, of_step: 0, continues: false };
        let observed = |state| {
            let arrival = self.arrival(&state, 0).unwrap_or(beyond);
            ((state, Used::default()), arrival)
        };
        self.model.initial().into_iter().map(observed).collect()
    }

    fn allows(&self, (_, used): &Self::Node, operation: &M::Operation) -> bool {
        self.bounds.allow(M::class(operation), used)
    }

    fn apply(
        &self,
        before: &Self::Node,
        node: &mut Self::Node,
        operation: &M::Operation,
    ) -> Effect {
        match self.take(&before.0, node, operation) {
            None => Effect::Refused,
            Some(Taken { is_halted: true, .. }) => Effect::Limited,
            Some(Taken { fair, .. }) => {
                self.arrival(&node.0, fair).map_or(Effect::Limited, Effect::Arrived)
            }
        }
    }

    fn identity(&self, (state, used): &Self::Node, words: &mut Words) -> u128 {
        identity_of(self.model, state, used, words)
    }

    fn describe((state, _): &Self::Node, text: &mut dyn fmt::Write) -> fmt::Result {
        write!(text, "{state:?}")
    }

    fn cause_of_merges(&self) -> &'static str {
        "`Hash` (or `identify_future`) leaves out something that matters"
    }
}
