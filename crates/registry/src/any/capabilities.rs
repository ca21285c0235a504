//! The capabilities of a model as those of its [`AnyModel`]. Each function converts its arguments and its result.

use crate::any::values::{AnyOperation, typed, untyped};
use crate::any::{AnyCodec, AnyModel, sequences};
use crate::options::OptionEffects;
use crate::proof::{Ladder, Prover};
use crate::similar::SimilarRuns;
use highwater_engine::bytes::Codec;
use highwater_engine::explore::{Expander, Expanding};
use highwater_engine::model::{Capabilities, Capability, Checked};
use highwater_engine::run::{Continuing, ExactNames, can_violate, resolved};
use highwater_engine::search::Sequences;
use highwater_engine::search::shrink::{Case, Shrinking};
use highwater_render::Annotations;
use std::sync::Arc;

/// # Panics
/// If the model has a capability that is not listed here.
pub(super) fn erased<M: Checked>(mut own: Capabilities<M>) -> Capabilities<AnyModel> {
    // Even the defaults of these need the concrete type.
    own.take::<Shrinking<M>>();
    own.take::<SimilarRuns<M>>();
    let mut all = Capabilities::new()
        .with(shrinking::<M>())
        .with(similar_runs::<M>())
        .with(expanding::<M>())
        .with(continuing::<M>());
    if let Some(own) = own.take::<Sequences<M>>() {
        all = all.with(sequences(Arc::new(own)));
    }
    if let Some(own) = own.take::<Box<dyn Codec<M>>>() {
        all = all.with(Box::new(AnyCodec(own)) as Box<dyn Codec<AnyModel>>);
    }
    if own.take::<ExactNames<M>>().is_some() {
        all = all.with(exact_names::<M>());
    }
    if own.take::<OptionEffects<M>>().is_some() {
        all = all.with(option_effects::<M>());
    }
    if let Some(own) = own.take::<Annotations<M>>() {
        all = all.with(annotations(&own));
    }
    if let Some(own) = own.take::<Prover<M>>() {
        all = all.with(prover(&own));
    }
    assert!(own.is_empty(), "`AnyModel` does not forward a capability of its model");
    all
}

/// A capability that [`erased`] has seen in the concrete model.
fn registered<M: Checked, C: Capability<M>>(model: &AnyModel) -> C {
    C::of(model.of::<M>()).expect("all configurations of a model have the same capabilities")
}

/// Shrinking keeps the parameters that the user has fixed.
fn shrinking<M: Checked>() -> Shrinking<AnyModel> {
    fn own<M: Checked>(model: &AnyModel) -> Shrinking<M> {
        Shrinking::usual(model.of())
    }
    Shrinking {
        complexity: |model, operations| {
            (own::<M>(model).complexity)(model.of(), &typed::<M>(operations))
        },
        simpler_operations: |model, operation, simpler| {
            let mut all = Vec::new();
            (own::<M>(model).simpler_operations)(model.of(), operation.of::<M>(), &mut all);
            simpler.extend(untyped::<M>(all));
        },
        merged: |model, first, second| {
            (own::<M>(model).merged)(model.of(), first.of::<M>(), second.of::<M>())
                .map(AnyOperation::new::<M>)
        },
        simpler_models: |model| {
            let all = (own::<M>(model).simpler_models)(model.of());
            all.into_iter().filter_map(|it| model.keeping_fixed(AnyModel::new(it))).collect()
        },
        parts: |model| (own::<M>(model).parts)(model.of()),
        without_part: |model, operations, part| {
            let (smaller, left) =
                (own::<M>(model).without_part)(model.of(), &typed::<M>(operations), part)?;
            Some((model.keeping_fixed(AnyModel::new(smaller))?, untyped::<M>(left)))
        },
        renamed: |model, operations| {
            let (other, renamed) = (own::<M>(model).renamed)(model.of(), &typed::<M>(operations));
            match model.keeping_fixed(AnyModel::new(other)) {
                Some(other) => (other, untyped::<M>(renamed)),
                None => (model.clone(), operations.to_vec()),
            }
        },
        written_out_recovery: |scenario, awaited| {
            let write_out = own::<M>(&scenario.model).written_out_recovery;
            untyped::<M>(write_out(&AnyModel::scenario_of(scenario), awaited))
        },
        unfolded: |scenario, violated| {
            let unfold = own::<M>(&scenario.model).unfolded;
            unfold(&AnyModel::scenario_of(scenario), violated).map(untyped::<M>)
        },
        rescheduled: |scenario, target, proceed| {
            let reschedule = own::<M>(&scenario.model).rescheduled;
            reschedule(&AnyModel::scenario_of(scenario), target, proceed).map(untyped::<M>)
        },
        has_quick_trials: |model| (own::<M>(model).has_quick_trials)(model.of()),
    }
}

fn similar_runs<M: Checked>() -> SimilarRuns<AnyModel> {
    SimilarRuns {
        near: |model, (start, given), index| {
            let near = SimilarRuns::<M>::usual(model.of()).near;
            untyped::<M>(near(model.of(), (start, &typed::<M>(given)), index))
        },
        followed: |model, (start, given), index| {
            let follow = SimilarRuns::<M>::usual(model.of()).followed;
            let (operations, missed) = follow(model.of(), (start, &typed::<M>(given)), index)?;
            Some((untyped::<M>(operations), missed))
        },
    }
}

fn expanding<M: Checked>() -> Expanding<AnyModel> {
    Expanding::<AnyModel>(|exploration| {
        let reduction = exploration.reduction.as_ref().map(|it| it.with_operations(typed::<M>));
        Box::new(Expander::new(exploration.model.of::<M>(), exploration, reduction))
    })
}

fn continuing<M: Checked>() -> Continuing<AnyModel> {
    Continuing::<AnyModel>(|model, state, ghost, property| {
        can_violate(model.of::<M>(), state.of::<M>(), ghost.of::<M>(), property)
    })
}

fn exact_names<M: Checked>() -> ExactNames<AnyModel> {
    ExactNames::<AnyModel>(|model, state, operation| {
        resolved(model.of::<M>(), state.of::<M>(), operation.of::<M>()).map(AnyOperation::new::<M>)
    })
}

fn option_effects<M: Checked>() -> OptionEffects<AnyModel> {
    fn own<M: Checked>(model: &AnyModel) -> OptionEffects<M> {
        registered::<M, _>(model)
    }
    OptionEffects {
        ignores: |model, parameter| (own::<M>(model).ignores)(model.of(), parameter),
        excludes: |model, class| (own::<M>(model).excludes)(model.of(), class),
        absent_kinds: |model| (own::<M>(model).absent_kinds)(model.of()),
        varied: |model, fixed| (own::<M>(model).varied)(model.of(), fixed),
    }
}

fn annotations<M: Checked>(typed_ones: &Annotations<M>) -> Annotations<AnyModel> {
    fn own<M: Checked>(model: &AnyModel) -> Annotations<M> {
        registered::<M, _>(model)
    }
    Annotations {
        actor_states: |model, state| (own::<M>(model).actor_states)(model.of(), state.of::<M>()),
        tell_stall: |model, state, story| {
            (own::<M>(model).tell_stall)(model.of(), state.of::<M>(), story);
        },
        with_wrong_clocks: |model, operations| {
            let all = (own::<M>(model).with_wrong_clocks)(model.of(), &typed::<M>(operations));
            all.into_iter().map(AnyModel::new).collect()
        },
        remarks: |model, ghost| (own::<M>(model).remarks)(model.of(), ghost.of::<M>()),
        advice: |model, evidence| (own::<M>(model).advice)(model.of(), evidence),
        needless_headings: |model| (own::<M>(model).needless_headings)(model.of()),
        counts_from_zero: typed_ones.counts_from_zero,
    }
}

fn prover<M: Checked>(own: &Prover<M>) -> Prover<AnyModel> {
    Prover {
        explore: |model, task| {
            let Ladder { rungs, terms, left_out, situations, only_assertions, counterexample } =
                (registered::<M, Prover<M>>(model).explore)(model.of(), task)?;
            let counterexample = counterexample.map(|Case { scenario, failure }| {
                let mut scenario = AnyModel::scenario(scenario);
                scenario.model.1 = task.fixed.clone();
                Case { scenario, failure }
            });
            Ok(Ladder { rungs, terms, left_out, situations, only_assertions, counterexample })
        },
        is_nightly: own.is_nightly,
    }
}
