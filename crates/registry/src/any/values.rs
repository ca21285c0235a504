//! States, operations, answers and ghost states of any model. Each contains a value of the concrete type.

use highwater_engine::model::{
    BadOperation, Checked, Class, Identity, Kind, Model, Operation, Outcome, Words,
};
use serde_json::Value;
use std::any::Any;
use std::fmt;
use std::sync::Arc;

/// The panic message for a value of another model.
const FOREIGN: &str = "a value belongs to another model";

/// Returns the value with its concrete type.
pub(super) fn downcast<T: 'static>(value: &dyn Any) -> &T {
    value.downcast_ref().expect(FOREIGN)
}

fn downcast_mut<T: 'static>(value: &mut dyn Any) -> &mut T {
    value.downcast_mut().expect(FOREIGN)
}

/// A state of any model.
pub struct AnyState(Box<dyn StateObject>);

trait StateObject: Any + Send + Sync {
    fn copied(&self) -> Box<dyn StateObject>;
    fn copy_from(&mut self, other: &dyn StateObject);
    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn identify(&self, words: &mut Words);
    fn equals(&self, other: &dyn StateObject) -> Option<bool>;
    fn reached(&self) -> u64;
}

struct StateOf<M: Model>(M::State);

impl<M: Model> StateObject for StateOf<M> {
    fn copied(&self) -> Box<dyn StateObject> {
        Box::new(Self(self.0.clone()))
    }

    fn copy_from(&mut self, other: &dyn StateObject) {
        self.0.clone_from(&downcast::<Self>(other).0);
    }

    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }

    fn identify(&self, words: &mut Words) {
        self.0.identify(words);
    }

    fn equals(&self, other: &dyn StateObject) -> Option<bool> {
        self.0.equals(&downcast::<Self>(other).0)
    }

    fn reached(&self) -> u64 {
        M::reached(&self.0)
    }
}

impl AnyState {
    pub(super) fn new<M: Model>(state: M::State) -> Self {
        Self(Box::new(StateOf::<M>(state)))
    }

    pub(super) fn of<M: Model>(&self) -> &M::State {
        &downcast::<StateOf<M>>(&*self.0).0
    }

    pub(super) fn of_mut<M: Model>(&mut self) -> &mut M::State {
        &mut downcast_mut::<StateOf<M>>(&mut *self.0).0
    }

    pub(super) fn reached(&self) -> u64 {
        self.0.reached()
    }
}

impl Clone for AnyState {
    fn clone(&self) -> Self {
        Self(self.0.copied())
    }

    fn clone_from(&mut self, other: &Self) {
        self.0.copy_from(&*other.0);
    }
}

impl fmt::Debug for AnyState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.debug(f)
    }
}

impl Identity for AnyState {
    fn identify(&self, words: &mut Words) {
        self.0.identify(words);
    }

    fn equals(&self, other: &Self) -> Option<bool> {
        self.0.equals(&*other.0)
    }
}

/// An operation of any model.
#[derive(Clone)]
pub struct AnyOperation(Arc<dyn OperationObject>);

trait OperationObject: Any + Send + Sync {
    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn is(&self, other: &dyn OperationObject) -> bool;
    fn kind(&self) -> Kind;
    fn kind_name(&self) -> &'static str;
    fn class(&self) -> Class;
    fn to_json(&self) -> Value;
    fn in_words(&self) -> String;
}

struct OperationOf<M: Model>(M::Operation);

impl<M: Model> OperationObject for OperationOf<M> {
    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }

    fn is(&self, other: &dyn OperationObject) -> bool {
        self.0 == downcast::<Self>(other).0
    }

    fn kind(&self) -> Kind {
        self.0.kind()
    }

    fn kind_name(&self) -> &'static str {
        self.0.kind_name()
    }

    fn class(&self) -> Class {
        M::class(&self.0)
    }

    fn to_json(&self) -> Value {
        self.0.to_json()
    }

    fn in_words(&self) -> String {
        self.0.in_words()
    }
}

impl AnyOperation {
    pub(super) fn new<M: Model>(operation: M::Operation) -> Self {
        Self(Arc::new(OperationOf::<M>(operation)))
    }

    pub(super) fn of<M: Model>(&self) -> &M::Operation {
        &downcast::<OperationOf<M>>(&*self.0).0
    }

    pub(super) fn class(&self) -> Class {
        self.0.class()
    }
}

impl PartialEq for AnyOperation {
    fn eq(&self, other: &Self) -> bool {
        self.0.is(&*other.0)
    }
}

impl fmt::Debug for AnyOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.debug(f)
    }
}

/// The kinds of operations depend on the concrete model, so the list here is empty. [`Model::facts`] returns them.
impl Operation for AnyOperation {
    fn kinds() -> &'static [&'static str] {
        &[]
    }

    fn kind(&self) -> Kind {
        self.0.kind()
    }

    fn kind_name(&self) -> &'static str {
        self.0.kind_name()
    }

    fn to_json(&self) -> Value {
        self.0.to_json()
    }

    fn from_json(_: &Value) -> Result<Self, BadOperation> {
        Err(BadOperation::new("", "an operation is read by its model"))
    }

    fn in_words(&self) -> String {
        self.0.in_words()
    }
}

/// The answer of an operation of any model.
pub struct AnyAnswer(Box<dyn AnswerObject>);

trait AnswerObject: Any {
    fn copied(&self) -> Box<dyn AnswerObject>;
    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn is(&self, other: &dyn AnswerObject) -> bool;
    fn in_short(&self) -> &'static str;
    fn is_unit(&self) -> bool;
}

struct AnswerOf<M: Model>(M::Answer);

impl<M: Model> AnswerObject for AnswerOf<M> {
    fn copied(&self) -> Box<dyn AnswerObject> {
        Box::new(Self(self.0.clone()))
    }

    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }

    fn is(&self, other: &dyn AnswerObject) -> bool {
        self.0 == downcast::<Self>(other).0
    }

    fn in_short(&self) -> &'static str {
        M::answer_in_short(&self.0)
    }

    fn is_unit(&self) -> bool {
        is_unit(&self.0)
    }
}

/// Whether an answer is `()`, or an [`AnyAnswer`] that contains it.
pub(crate) fn is_unit(answer: &dyn Any) -> bool {
    answer.is::<()>() || answer.downcast_ref::<AnyAnswer>().is_some_and(|any| any.0.is_unit())
}

impl AnyAnswer {
    pub(super) fn new<M: Model>(answer: M::Answer) -> Self {
        Self(Box::new(AnswerOf::<M>(answer)))
    }

    pub(super) fn of<M: Model>(&self) -> &M::Answer {
        &downcast::<AnswerOf<M>>(&*self.0).0
    }

    pub(super) fn in_short(&self) -> &'static str {
        self.0.in_short()
    }
}

impl Clone for AnyAnswer {
    fn clone(&self) -> Self {
        Self(self.0.copied())
    }
}

impl PartialEq for AnyAnswer {
    fn eq(&self, other: &Self) -> bool {
        self.0.is(&*other.0)
    }
}

impl fmt::Debug for AnyAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.debug(f)
    }
}

/// Ghost state of any model.
pub struct AnyGhost(Box<dyn GhostObject>);

trait GhostObject: Any + Send + Sync {
    fn copied(&self) -> Box<dyn GhostObject>;
    fn copy_from(&mut self, other: &dyn GhostObject);
    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

struct GhostOf<M: Checked>(M::Ghost);

impl<M: Checked> GhostObject for GhostOf<M> {
    fn copied(&self) -> Box<dyn GhostObject> {
        Box::new(Self(self.0.clone()))
    }

    fn copy_from(&mut self, other: &dyn GhostObject) {
        self.0.clone_from(&downcast::<Self>(other).0);
    }

    fn debug(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl AnyGhost {
    pub(super) fn new<M: Checked>(ghost: M::Ghost) -> Self {
        Self(Box::new(GhostOf::<M>(ghost)))
    }

    pub(super) fn of<M: Checked>(&self) -> &M::Ghost {
        &downcast::<GhostOf<M>>(&*self.0).0
    }

    pub(super) fn of_mut<M: Checked>(&mut self) -> &mut M::Ghost {
        &mut downcast_mut::<GhostOf<M>>(&mut *self.0).0
    }
}

impl Clone for AnyGhost {
    fn clone(&self) -> Self {
        Self(self.0.copied())
    }

    fn clone_from(&mut self, other: &Self) {
        self.0.copy_from(&*other.0);
    }
}

impl fmt::Debug for AnyGhost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.debug(f)
    }
}

/// Operations with their concrete type.
pub(super) fn typed<M: Model>(operations: &[AnyOperation]) -> Vec<M::Operation> {
    operations.iter().map(|one| one.of::<M>().clone()).collect()
}

/// Operations as [`AnyOperation`].
pub(super) fn untyped<M: Model>(operations: Vec<M::Operation>) -> Vec<AnyOperation> {
    operations.into_iter().map(AnyOperation::new::<M>).collect()
}

/// An outcome with an answer of any type.
pub(super) fn answered<M: Model>(outcome: Outcome<M::Answer>) -> Outcome<AnyAnswer> {
    match outcome {
        Outcome::Applied(answer) => Outcome::Applied(AnyAnswer::new::<M>(answer)),
        Outcome::Refused(why) => Outcome::Refused(why),
        Outcome::Halted(limit) => Outcome::Halted(limit),
    }
}
