//! Makes any model available to the commands: a [`Registration`] has its metadata and optional capabilities, and
//! [`any::AnyModel`] erases its type.

pub mod any;
pub mod options;
pub mod plan;
pub mod proof;
pub mod similar;

use crate::any::{AnyCodec, AnyModel};
use crate::plan::{Plan, Playable, Unplayable, by_operations};
use highwater_engine::bytes::usual_codec;
use highwater_engine::explore::{Bounds, Checkpoint};
use highwater_engine::live::{self, Ended, Hunt, Hunted, LiveReport, Liveness};
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_fuzzing::{Codec, FuzzTarget};
use highwater_ticks::golden::{Conformance, GoldenFile, Reference, conform};
use highwater_trace::{
    ByEvents, ByPictures, Fit, FitLimits, Trace, Traced, Tracer, fit_within, record, written,
};
use highwater_types::Selection;
use std::path::Path;
use std::sync::Arc;

/// Compares a model with golden runs.
pub type Conform = fn(&Path, &GoldenFile, &(dyn Fn() + Sync)) -> Result<Conformance, ScenarioError>;

/// Returns the names of the fairness conditions.
type FairnessNames<M> = dyn Fn(&M) -> Vec<String> + Send + Sync;

/// Returns the default configuration and bounds of liveness checks.
type ForLiveness<M> = dyn Fn(&M) -> Option<(M, &'static str)> + Send + Sync;

/// Writes the trace of a run.
type RecordTrace<M> = dyn Fn(&Scenario<M>, Selection) -> String + Send + Sync;

/// Searches for a run that produces a trace.
type FitTrace<M> = dyn Fn(&M, &Trace, FitLimits) -> Result<Fit, String> + Send + Sync;

/// Checks all liveness properties, under the selected fairness conditions, until told to stop.
type ExhaustiveCheck<M> = dyn Fn(
        Option<&Checkpoint>,
        &M,
        &Bounds,
        &dyn Fn(&str) -> bool,
        &dyn Fn(usize) -> bool,
    ) -> Result<LiveReport, Ended>
    + Send
    + Sync;

/// Searches at random for violated liveness properties, under the selected fairness conditions, until told to stop.
type RandomCheck<M> = dyn Fn(
        &M,
        &Sequences<M>,
        Hunt,
        &(dyn Fn(&str) -> bool + Sync),
        &(dyn Fn(u64) -> bool + Sync),
    ) -> Hunted
    + Send
    + Sync;

/// Translates a scenario into actions on a real system.
type MakePlan<M> = dyn Fn(&Scenario<M>) -> Result<Plan, Unplayable> + Send + Sync;

/// The liveness checks of a model.
pub struct LivenessChecks<M: Checked> {
    /// [`Liveness::for_liveness`].
    pub usual: Box<ForLiveness<M>>,
    /// Returns the names of the fairness conditions.
    pub fairness: Box<FairnessNames<M>>,
    /// Checks all liveness properties.
    pub report: Box<ExhaustiveCheck<M>>,
    /// Searches for a violation at random.
    pub hunt: Box<RandomCheck<M>>,
}

/// Writes traces of a model, and checks traces against it.
pub struct Tracing<M: Checked> {
    /// Writes the trace of a run in which these properties are checked.
    pub record: Box<RecordTrace<M>>,
    /// Searches for a run that produces a trace, within limits.
    pub fit: Box<FitTrace<M>>,
}

impl<M: Checked> Tracing<M> {
    fn by<S: Tracer<M> + Default>(_: S) -> Self {
        Self {
            record: Box::new(|scenario, selection| {
                let (header, lines) = record(S::default(), scenario, selection);
                written(&header, &lines)
            }),
            fit: Box::new(|model, trace, limits| fit_within(S::default(), model, trace, limits)),
        }
    }
}

/// The tracing of a model that reports no events. It is not generic, so all models share one trace checker.
#[inline(never)]
fn by_pictures() -> Tracing<AnyModel> {
    Tracing::by(ByPictures)
}

/// A model with metadata for commands.
pub struct Registration<M: Checked> {
    /// The model that `search` checks.
    pub model: M,
    /// The model in its strictest variant, which should have no violation.
    pub strict: M,
    /// The model's description, in one sentence.
    pub statement: String,
    /// The name of a group of models with the same options.
    pub family: &'static str,
    /// Named sets of rules, each with a description.
    pub variants: &'static [(&'static str, &'static str)],
    /// Draws sequences of operations.
    pub sequences: Sequences<M>,
    /// Converts scenarios to fuzz inputs and back.
    pub codec: Box<dyn Codec<M>>,
    /// The model's targets in the fuzz crate.
    pub targets: &'static [FuzzTarget],
    /// The liveness checks, for a model with liveness properties.
    pub living: Option<LivenessChecks<M>>,
    /// Writes and checks the model's traces.
    pub tracing: Option<Tracing<M>>,
    /// Translates scenarios into actions on a real system.
    pub plan: Option<Box<MakePlan<M>>>,
    /// The format of the model's golden runs, and the comparison with them.
    pub golden: Option<(&'static str, Conform)>,
}

impl<M: Checked> Registration<M> {
    /// A model with default metadata.
    pub fn new(model: M) -> Self {
        Self {
            strict: model.clone(),
            statement: String::new(),
            family: "",
            variants: &[],
            sequences: Sequences::usual(&model),
            codec: usual_codec(&model),
            targets: &[],
            living: None,
            tracing: None,
            plan: None,
            golden: None,
            model,
        }
    }

    /// Sets the description, in one sentence.
    #[must_use]
    pub fn with_description(self, statement: impl Into<String>) -> Self {
        Self { statement: statement.into(), ..self }
    }

    /// Sets the name of the group of models that share its options, as in `the models paxos:...`.
    #[doc(hidden)]
    #[must_use]
    pub fn with_family(self, family: &'static str) -> Self {
        Self { family, ..self }
    }

    /// Sets the strictest variant, which `ablate` and `nightly` check.
    #[must_use]
    pub fn with_strict_variant(self, strict: M) -> Self {
        Self { strict, ..self }
    }

    /// The model in its strictest variant, which should have no violation.
    #[doc(hidden)]
    pub const fn strict(&self) -> &M {
        &self.strict
    }

    /// Sets the named sets of rules, each with a description in one sentence.
    #[doc(hidden)]
    #[must_use]
    pub fn variants(self, variants: &'static [(&'static str, &'static str)]) -> Self {
        Self { variants, ..self }
    }

    /// Sets how operation sequences are generated. The default is random walks.
    #[doc(hidden)]
    #[must_use]
    pub fn drawn_by(self, sequences: Sequences<M>) -> Self {
        Self { sequences, ..self }
    }

    /// Sets the fuzz targets, and the encoding of their inputs. By default an input is a list of choices among the
    /// offered operations.
    #[doc(hidden)]
    #[must_use]
    pub fn fuzzed(self, codec: impl Codec<M> + 'static, targets: &'static [FuzzTarget]) -> Self {
        Self { codec: Box::new(codec), targets, ..self }
    }

    /// Enables `live`, for a model with liveness properties.
    #[must_use]
    pub fn with_liveness(self) -> Self
    where
        M: Liveness,
    {
        let checks = LivenessChecks {
            usual: Box::new(M::for_liveness),
            fairness: Box::new(|model: &M| live::names_of(&model.fairness())),
            report: Box::new(live::report_with::<M>),
            hunt: Box::new(|model: &M, sequences: &Sequences<M>, hunt, is_fair, proceed| {
                let (source, _) =
                    sequences.source_of_usual_length(model, &SequenceOptions::default());
                live::hunt_with_fixed(model, &*source, sequences.fixed(), hunt, is_fair, proceed)
            }),
        };
        Self { living: Some(checks), ..self }
    }

    /// Enables traces that include answers to clients, and that all general invariants can check.
    #[doc(hidden)]
    #[must_use]
    pub fn traced(self) -> Self
    where
        M: Traced,
    {
        Self { tracing: Some(Tracing::by(ByEvents)), ..self }
    }

    /// Enables `play` to wait for the operations that a real system does by itself.
    #[must_use]
    pub fn playable(self) -> Self
    where
        M: Playable,
    {
        Self { plan: Some(Box::new(M::plan)), ..self }
    }

    /// Enables `conform`, for a model that imitates a reference with golden runs.
    #[doc(hidden)]
    #[must_use]
    pub fn with_reference<R: Reference>(self) -> Self {
        Self { golden: Some((R::FORMAT, conform::<R>)), ..self }
    }

    /// The corpus folder for fuzz inputs that encode operations.
    #[doc(hidden)]
    pub fn inputs(&self) -> &'static str {
        let target = self.targets.iter().find(|target| target.takes_operations);
        target.map_or("inputs", |target| target.seeds)
    }

    /// Erases the type of the model, as commands need it.
    #[doc(hidden)]
    pub fn into_any(self) -> Registration<AnyModel> {
        let Self { model, strict, sequences, codec, living, tracing, plan, .. } = self;
        let living =
            living.map(|LivenessChecks { usual, fairness, report, hunt }| LivenessChecks::<
                AnyModel,
            > {
                usual: Box::new(move |model| {
                    usual(model.of::<M>()).map(|(model, bounds)| (AnyModel::new(model), bounds))
                }),
                fairness: Box::new(move |model| fairness(model.of::<M>())),
                report: Box::new(move |checkpoint, model, bounds, is_fair, proceed| {
                    report(checkpoint, model.of::<M>(), bounds, is_fair, proceed)
                }),
                hunt: Box::new(move |model, sequences, options, is_fair, proceed| {
                    hunt(
                        model.of::<M>(),
                        &any::typed_sequences(model, sequences),
                        options,
                        is_fair,
                        proceed,
                    )
                }),
            });
        // All models show states; only some report events.
        let tracing = tracing.map_or_else(by_pictures, |tracing| {
            let Tracing { record, fit } = tracing;
            Tracing {
                record: Box::new(move |scenario, selection| {
                    record(&AnyModel::scenario_of::<M>(scenario), selection)
                }),
                fit: Box::new(move |model, trace, limits| fit(model.of::<M>(), trace, limits)),
            }
        });
        Registration {
            model: AnyModel::new(model),
            strict: AnyModel::new(strict),
            statement: self.statement,
            family: self.family,
            variants: self.variants,
            sequences: any::sequences(Arc::new(sequences)),
            codec: Box::new(AnyCodec(codec)),
            targets: self.targets,
            living,
            tracing: Some(tracing),
            plan: plan.map(|plan| {
                Box::new(move |scenario: &Scenario<AnyModel>| {
                    plan(&AnyModel::scenario_of::<M>(scenario))
                }) as Box<MakePlan<AnyModel>>
            }),
            golden: self.golden,
        }
    }
}

impl Registration<AnyModel> {
    /// Writes and checks the model's traces.
    #[doc(hidden)]
    pub fn tracing(&self) -> &Tracing<AnyModel> {
        self.tracing.as_ref().unwrap_or_else(|| unreachable!("into_any always sets tracing"))
    }

    /// Translates a scenario into actions on a real system.
    ///
    /// # Errors
    /// An operation cannot be played.
    pub fn plan(&self, scenario: &Scenario<AnyModel>) -> Result<Plan, Unplayable> {
        match &self.plan {
            Some(plan) => plan(scenario),
            None => Ok(by_operations(scenario)),
        }
    }
}
