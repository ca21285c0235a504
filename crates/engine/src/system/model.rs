//! A [`System`] for the engines.

use crate::machine::Declared;
use crate::model::{
    Capabilities, Checked, Facts, Identity, Model, Outcome, Parameter, Rule, Scope, Words,
};
use crate::property::{Listed, Property, PropertyGhost};
use crate::search::shrink::Shrinking;
use crate::search::{Guide, Guided, Sequences, Walk};
use crate::system::{History, System, Trail};
use highwater_base::dice::Dice;
use highwater_types::{Findings, PropertyId, Selection};
use std::borrow::Cow;
use std::fmt;
use std::hash::Hash;
use std::ops::Deref;

/// The model of a [`System`]: its configuration, and its seed.
pub struct Real<S: System> {
    config: S::Config,
    seed: u32,
}

impl<S: System> Real<S> {
    /// The system with this configuration.
    pub const fn new(config: S::Config) -> Self {
        Self { config, seed: 0 }
    }

    /// The parameters and rules.
    pub const fn config(&self) -> &S::Config {
        &self.config
    }
}

impl<S: System> Clone for Real<S> {
    fn clone(&self) -> Self {
        Self { config: self.config.clone(), seed: self.seed }
    }
}

impl<S: System> fmt::Debug for Real<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Real").field("config", &self.config).field("seed", &self.seed).finish()
    }
}

/// The parameter for the seed of real code. Files keep it.
pub fn seed_parameter<M: Clone + 'static>(seed: fn(&mut M) -> &mut u32) -> Parameter<M> {
    let parameter = Parameter::number(
        "system_seed",
        "Seed of the code's own random numbers",
        0..=u32::MAX,
        seed,
    );
    parameter.of(Scope::Files).usually(0).quiet()
}

#[derive(Debug)]
enum Input<C, O> {
    Start(C, u32),
    Apply(O),
}

#[derive(PartialEq, Debug)]
struct Output<V, O> {
    observation: V,
    possible: Vec<O>,
}

type InputOf<S> = Input<<S as System>::Config, <S as System>::Operation>;
type OutputOf<S> = Output<<S as System>::Observation, <S as System>::Operation>;

fn execute<S: System>(system: &mut Option<S>, input: &InputOf<S>) -> OutputOf<S> {
    match input {
        Input::Start(config, seed) => *system = Some(S::start(config, (*seed).into())),
        Input::Apply(operation) => system.iter_mut().for_each(|system| system.apply(operation)),
    }
    let system = system.as_ref().expect("the first input starts it");
    let mut possible = Vec::new();
    system.operations(&mut possible);
    Output { observation: system.observe(), possible }
}

/// A state of a [`System`]. It dereferences to the observation.
pub struct Observed<S: System> {
    history: History<InputOf<S>, OutputOf<S>>,
    trail: Trail<Real<S>>,
}

impl<S: System> Observed<S> {
    fn output(&self) -> &OutputOf<S> {
        self.history.output().expect("it has started")
    }

    fn step(&mut self, input: InputOf<S>) {
        self.trail.watch(|| self.history.step(input, execute::<S>, execute::<S>));
    }
}

impl<S: System> Deref for Observed<S> {
    type Target = S::Observation;

    fn deref(&self) -> &S::Observation {
        &self.output().observation
    }
}

impl<S: System> Clone for Observed<S> {
    fn clone(&self) -> Self {
        Self { history: self.history.clone(), trail: self.trail.clone() }
    }
}

impl<S: System> fmt::Debug for Observed<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl<S: System> Identity for Observed<S> {
    const IS_COMPLETE: bool = false;

    fn identify(&self, words: &mut Words) {
        format!("{:?}", self.output()).hash(words);
    }
}

impl<S: System> Model for Real<S> {
    type State = Observed<S>;
    type Operation = S::Operation;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Observed<S>> {
        let mut state =
            Observed { history: History::seeded(self.seed.into()), trail: Trail::new(self, 0) };
        state.step(Input::Start(self.config.clone(), self.seed));
        [state]
    }

    fn operations(&self, state: &Observed<S>) -> impl IntoIterator<Item = S::Operation> {
        state.output().possible.iter().cloned()
    }

    fn apply(&self, state: &mut Observed<S>, operation: &S::Operation) -> Outcome {
        if !state.output().possible.contains(operation) {
            return Outcome::Refused("it is not possible");
        }
        state.trail.push(operation);
        state.step(Input::Apply(operation.clone()));
        Outcome::Applied(())
    }

    fn name(&self) -> &'static str {
        S::Config::declared_name()
    }

    fn facts(&self) -> Facts {
        Facts { weight: S::weight, usual_length: Some(S::LENGTHS), ..Facts::of::<Self>() }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        let sequences = Sequences::drawn_with_fixed(&[], |model, options, fixed| {
            let walk = Walk::with(model, options);
            Box::new(Guided(Seeded { walk, has_fixed_seed: fixed.contains("system_seed") }))
        });
        let shrinking = Shrinking { simpler_models: with_smaller_numbers, ..Shrinking::default() };
        Capabilities::new().with(sequences).with(shrinking)
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        let own = S::Config::declared_parameters().into_iter();
        let own = own.map(|one| one.seen_through(Self::config, |it| &mut it.config));
        own.chain([seed_parameter(|it: &mut Self| &mut it.seed).of(Scope::Drawn)]).collect()
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        let own = S::Config::declared_rules().into_iter();
        own.map(|one| one.seen_through(Self::config, |it| &mut it.config)).collect()
    }
}

/// As by default, but the only simpler seed is 0.
fn with_smaller_numbers<S: System>(model: &Real<S>) -> Vec<Real<S>> {
    let mut simpler = (Shrinking::default().simpler_models)(model);
    simpler.retain(|it| it.seed == model.seed || it.seed == 0);
    simpler
}

/// The list [`System::PROPERTIES`].
#[derive(Debug)]
pub struct Own;

impl<S: System> Listed<Real<S>> for Own {
    const LIST: &'static [Property<Real<S>>] = S::PROPERTIES;
}

impl<S: System> Checked for Real<S> {
    type Ghost = PropertyGhost<Self, Own>;

    fn properties(&self) -> Vec<PropertyId> {
        Self::Ghost::properties()
    }

    fn must_be_seen(&self) -> Selection {
        Self::Ghost::must_be_seen()
    }

    fn watch(
        &self,
        state: &Observed<S>,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self::Ghost {
        PropertyGhost::watch(self, state, selection, findings)
    }

    fn apply_watched(
        &self,
        state: &mut Observed<S>,
        operation: &S::Operation,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) -> Outcome {
        let before = state.clone();
        let outcome = self.apply(state, operation);
        if !outcome.is_refused() {
            ghost.check(self, Some(&before), state, (operation, &outcome), findings);
        }
        outcome
    }

    fn identify_ghost(&self, ghost: &Self::Ghost, words: &mut Words) {
        ghost.identify(words);
    }
}

/// Walks, each with its own seed for the system, unless that is fixed.
struct Seeded<S: System> {
    walk: Walk<Real<S>>,
    has_fixed_seed: bool,
}

impl<S: System> Guide<Real<S>> for Seeded<S> {
    fn model(&self, dice: &mut Dice) -> Cow<'_, Real<S>> {
        if self.has_fixed_seed {
            return Cow::Borrowed(&self.walk.model);
        }
        Cow::Owned(Real { seed: dice.below(u32::MAX), ..self.walk.model.clone() })
    }

    fn begin<'m>(
        &'m self,
        _model: &'m Real<S>,
        dice: Dice,
    ) -> (usize, impl FnMut(&Observed<S>) -> Option<S::Operation>) {
        let mut next = self.walk.among_possible(dice);
        (0, move |state: &Observed<S>| next(&state.output().possible))
    }
}
