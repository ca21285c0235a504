//! The model `isr` with a program's own properties.
//!
//! It is a type of its own, so that [`IsrModel`] pays nothing for it. Everything but the checks is forwarded.

use crate::generate::{IGNORED, WithFixed};
use crate::registration::{PROFILES, described, generator};
use crate::shrinking::shrinking;
use crate::{IsrModel, Operation, Outcome, Partition};
use highwater_engine::model::{
    self, BadOperation, BadParameter, Capabilities, Checked, Class, Facts, Fixed, Footprint,
    LaterPhase, Model, Parameter, Rule, RunFacts, Words,
};
use highwater_engine::panel::{Notices, Panel, Story};
use highwater_engine::property::{Listed, Property, PropertyGhost};
use highwater_engine::run::Scenario;
use highwater_engine::search::{Sequences, Source};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_invariants::{
    Checker, Evidence, Findings, INVARIANT_COUNT, PropertyId, Renaming, Selection, clone_in_place,
};
use highwater_registry::Registration;
use serde_json::Value;
use std::any::type_name;
use std::borrow::Borrow;
use std::fmt::Debug;
use std::marker::PhantomData;

/// Properties to add to the model `isr`; see [`IsrModel::with_properties`].
pub trait IsrProperties: Clone + Debug + Send + Sync + 'static {
    /// The properties. They are checked in the initial state and after each operation, but not between the ticks of one
    /// operation, nor during quiescence and recovery.
    ///
    /// An exploration merges states that differ only in absolute time, so a property must not depend on it.
    const PROPERTIES: &'static [Property<IsrModel>];
}

/// The model `isr` with its invariants and the properties `P`. It has the same name, options and scenario files.
#[derive(Clone, Debug)]
pub struct Extended<P> {
    isr: IsrModel,
    properties: PhantomData<P>,
}

impl IsrModel {
    /// Adds the properties `P` to the model's invariants.
    pub fn with_properties<P: IsrProperties>(self) -> Extended<P> {
        Extended { isr: self, properties: PhantomData }
    }
}

impl<P: IsrProperties> Extended<P> {
    /// The model with the variants of `isr`, for `Lab::register`.
    pub fn registration(self) -> Registration<Self> {
        described(self.isr, IsrModel::with_properties)
    }
}

impl<P> Borrow<IsrModel> for Extended<P> {
    fn borrow(&self) -> &IsrModel {
        &self.isr
    }
}

impl<P: IsrProperties> From<IsrModel> for Extended<P> {
    fn from(isr: IsrModel) -> Self {
        isr.with_properties()
    }
}

/// Forwards methods to [`IsrModel`], which has the same signatures.
macro_rules! forward {
    ($(fn $name:ident(&self $(, $argument:ident: $type:ty)*) $(-> $result:ty)?;)*) => {
        $(#[inline] fn $name(&self $(, $argument: $type)*) $(-> $result)? { self.isr.$name($($argument),*) })*
    };
    ($(fn $name:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {
        $(#[inline] fn $name($($argument: $type),*) $(-> $result)? { IsrModel::$name($($argument),*) })*
    };
}

#[deny(clippy::missing_trait_methods, reason = "a default would ignore `IsrModel`")]
impl<P: IsrProperties> Model for Extended<P> {
    type State = Partition;
    type Operation = Operation;
    type Answer = Outcome;

    const REFUSAL_CHANGES_STATE: bool = IsrModel::REFUSAL_CHANGES_STATE;

    forward! {
        fn initial(&self) -> impl IntoIterator<Item = Partition>;
        fn operations(&self, state: &Partition) -> impl IntoIterator<Item = Operation>;
        fn offer(&self, state: &Partition, offered: &mut Vec<Operation>);
        fn apply(&self, state: &mut Partition, operation: &Operation) -> model::Outcome<Outcome>;
        fn name(&self) -> &'static str;
        fn title(&self) -> String;
        fn fixed_parameters(&self) -> Fixed;
        fn start(&self, start: usize) -> Option<Partition>;
        fn is_within_bounds(&self, state: &Partition) -> bool;
        fn identify_renamed(&self, state: &Partition, renaming: &Renaming, words: &mut Words);
        fn operations_ever(&self) -> Vec<Operation>;
        fn footprint(&self, state: &Partition, operation: &Operation) -> Footprint;
        fn take_over(&self, state: &mut Partition);
        fn refuses_at_once(&self, state: &Partition, operation: &Operation) -> bool;
        fn identify(&self, state: &Partition, words: &mut Words);
        fn identify_future(&self, state: &Partition, words: &mut Words);
        fn symmetries(&self) -> Result<Vec<Renaming>, String>;
        fn write_operation(&self, operation: &Operation) -> Value;
        fn operation_in_words(&self, operation: &Operation) -> String;
        fn answer_in_words(&self, answer: &Outcome) -> String;
        fn draw(&self, state: &Partition, panel: &mut Panel);
        fn tell_start(&self, start: usize, story: &mut Story) -> Option<Partition>;
        fn tell(&self, state: &mut Partition, operation: &Operation, story: &mut Story) -> model::Outcome<Outcome>;
    }

    forward! {
        fn class(operation: &Operation) -> Class;
        fn reached(state: &Partition) -> u64;
        fn answer_in_short(answer: &Outcome) -> &'static str;
    }

    fn facts(&self) -> Facts {
        // The properties are compiled with the settings of the user's crate.
        Facts { checks_overflow: Facts::of::<Self>().checks_overflow, ..self.isr.facts() }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        let sequences = Sequences::drawn_with_fixed(PROFILES, |model: &Self, options, fixed| {
            Box::new(ExtendedGenerator(generator(&model.isr, options, fixed)))
        });
        Capabilities::new().with(sequences.ignoring(IGNORED)).with(shrinking())
    }

    fn fix_parameters(&mut self, fixed: Fixed) {
        self.isr.fix_parameters(fixed);
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        let all = self.isr.parameters().into_iter();
        all.map(|one| one.seen_through(|it: &Self| &it.isr, |it| &mut it.isr)).collect()
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        let all = self.isr.rules().into_iter();
        all.map(|one| one.seen_through(|it: &Self| &it.isr, |it| &mut it.isr)).collect()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        self.isr.complete()
    }

    fn read_operation(&mut self, json: &Value) -> Result<Operation, BadOperation> {
        self.isr.read_operation(json)
    }

    fn corrected_variants(&self) -> Vec<Self> {
        self.isr.corrected_variants().into_iter().map(IsrModel::with_properties).collect()
    }

    fn under_rules_of(&self, other: &Self) -> Self {
        self.isr.under_rules_of(&other.isr).with_properties()
    }

    fn for_exploration(&self) -> Self {
        self.isr.for_exploration().with_properties()
    }

    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
        self.isr.offering_classes(is_offered).with_properties()
    }

    fn offering_like(&self, operations: &[Operation]) -> Self {
        self.isr.offering_like(operations).with_properties()
    }

    fn in_rust(&self) -> String {
        format!("{}.with_properties::<{}>()", self.isr.in_rust(), type_name::<P>())
    }
}

/// The list `P`, numbered after the built-in invariants.
struct Added<P>(PhantomData<P>);

impl<P: IsrProperties> Listed<IsrModel> for Added<P> {
    const LIST: &'static [Property<IsrModel>] = P::PROPERTIES;
    const FIRST: usize = INVARIANT_COUNT;
}

type AddedGhost<P> = PropertyGhost<IsrModel, Added<P>>;

/// Ghost state of the invariants and of the added properties.
#[derive(Debug)]
pub struct Ghost<P> {
    checker: Checker,
    added: AddedGhost<P>,
}

clone_in_place!(Ghost<P: IsrProperties>: copied {} cloned { checker, added });

impl<P: IsrProperties> Checked for Extended<P> {
    type Ghost = Ghost<P>;

    forward! {
        fn tell_settling(&self, state: &mut Partition, story: &mut Story) -> Option<&'static str>;
        fn tell_recovery(&self, state: &mut Partition, story: &mut Story) -> Option<&'static str>;
        fn run_facts(&self) -> RunFacts;
        fn explain(&self, evidence: &Evidence) -> String;
        fn test_scope(&self, method: Method) -> TestScope;
    }

    fn properties(&self) -> Vec<PropertyId> {
        [self.isr.properties(), AddedGhost::<P>::properties()].concat()
    }

    fn usual(&self) -> Selection {
        self.isr.usual().or(Selection::of(&AddedGhost::<P>::properties()))
    }

    fn must_be_seen(&self) -> Selection {
        AddedGhost::<P>::must_be_seen()
    }

    fn watch(&self, state: &Partition, selection: Selection, findings: &mut Findings) -> Ghost<P> {
        let checker = self.isr.watch(state, selection, findings);
        Ghost { checker, added: PropertyGhost::watch(&self.isr, state, selection, findings) }
    }

    fn apply_watched(
        &self,
        state: &mut Partition,
        operation: &Operation,
        ghost: &mut Ghost<P>,
        findings: &mut Findings,
    ) -> model::Outcome<Outcome> {
        let before = AddedGhost::<P>::LOOKS_AT_STEPS.then(|| state.clone());
        let outcome = self.isr.apply_watched(state, operation, &mut ghost.checker, findings);
        // A refused operation can change the state too.
        ghost.added.check(&self.isr, before.as_ref(), state, (operation, &outcome), findings);
        outcome
    }

    fn settle(
        &self,
        state: &mut Partition,
        ghost: &mut Ghost<P>,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        self.isr.settle(state, &mut ghost.checker, findings, phase)
    }

    fn recover(
        &self,
        state: &mut Partition,
        ghost: &mut Ghost<P>,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        self.isr.recover(state, &mut ghost.checker, findings, phase)
    }

    fn take_notice(&self, state: &Partition, ghost: &Ghost<P>, notices: &mut Notices) {
        self.isr.take_notice(state, &ghost.checker, notices);
    }

    fn identify_ghost(&self, ghost: &Ghost<P>, words: &mut Words) {
        self.isr.identify_ghost(&ghost.checker, words);
        ghost.added.identify(words);
    }

    fn count(&self, state: &Partition, ghost: &Ghost<P>, counts: &mut [u64]) {
        self.isr.count(state, &ghost.checker, counts);
    }
}

/// Draws the sequences of `isr`. A second impl for [`WithFixed`] itself would make calls of its `draw` ambiguous.
struct ExtendedGenerator(WithFixed);

impl<P: IsrProperties> Source<Extended<P>> for ExtendedGenerator {
    fn draw(&self, seed: u64, index: u64, buffer: Vec<Operation>) -> Scenario<Extended<P>> {
        let Scenario { model, start, operations } = self.0.draw(seed, index, buffer);
        Scenario { model: model.with_properties(), start, operations }
    }
}
