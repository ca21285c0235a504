//! Traces of runs of the `kip` models.

use crate::kip::async_isr::AsyncIsrModel;
use crate::kip::model::KipModel;
use crate::kip::names::ReplicaNames;
use highwater_engine::model::{Model, Outcome};
use highwater_invariants::{Event, Names, Observer};
use highwater_trace::Traced;

macro_rules! traced {
    ($($model:ty),*) => {
        $(impl Traced for $model {
            fn called(&self) -> &dyn Names {
                &ReplicaNames
            }

            fn follow(
                &self,
                state: &mut Self::State,
                step: &Self::Operation,
                observer: &mut impl Observer,
            ) -> Outcome {
                let outcome = self.apply(state, step);
                if !outcome.is_refused() {
                    observer.observe(Event::OperationEnded, state);
                }
                outcome
            }
        })*
    };
}

traced!(KipModel, AsyncIsrModel);
