//! A cluster with its checks, without the type of its nodes. So the rest is compiled once for all protocols.

use crate::api::ghost::{Ghost, OwnGhost};
use crate::checks::Checks;
use crate::claims::Spec;
use crate::world::{Effects, World};
use crate::{Cluster, Node, Nodes, Step};
use highwater_engine::model::{Checked, Outcome, Words};
use highwater_invariants::{Findings, PropertyId, Selection};
use std::any::Any;
use std::hash::Hash;

/// A model, without the type of its nodes.
pub(super) trait ErasedModel: Send + Sync {
    fn boxed(&self) -> Box<dyn ErasedModel>;

    fn spec(&self) -> Spec<'_>;

    fn subject(&self, selection: Selection) -> Box<dyn Subject + '_>;

    fn own_properties(&self) -> Vec<PropertyId>;
}

impl<N: Node> ErasedModel for Nodes<N> {
    fn boxed(&self) -> Box<dyn ErasedModel> {
        Box::new(self.clone())
    }

    fn spec(&self) -> Spec<'_> {
        self.spec()
    }

    fn subject(&self, selection: Selection) -> Box<dyn Subject + '_> {
        Box::new(TypedSubject::new(self, selection))
    }

    fn own_properties(&self) -> Vec<PropertyId> {
        OwnGhost::<N>::properties()
    }
}

/// The ghost state of any model.
pub(super) type AnyGhost = Box<dyn Any>;

pub(super) trait Subject {
    /// Goes to an initial state; false if there is none with this number.
    fn start(&mut self, start: usize, findings: &mut Findings) -> bool;

    fn world(&mut self) -> &mut World;

    fn checks(&mut self) -> &mut Checks;

    /// Applies and checks a step.
    fn apply(&mut self, step: &Step, findings: &mut Findings) -> Outcome;

    /// Whether the user's properties see steps, or remember states. [`Subject::apply`] then checks them all.
    fn sees_every_step(&self) -> bool;

    /// Whether some properties are left to [`Subject::check_state`].
    fn has_state_properties(&self) -> bool;

    fn check_state(&mut self, findings: &mut Findings);

    /// Checks only the user's properties, in a step or else in the state. Returns a digest of all that they conclude
    /// and remember.
    fn judge_properties(&mut self, step: Option<&Step>) -> u128;

    /// Whether any of the user's properties is selected.
    fn has_properties(&self) -> bool {
        self.sees_every_step() || self.has_state_properties()
    }

    /// A copy of the ghost state, for [`Subject::restore`].
    fn ghost(&mut self) -> AnyGhost;

    fn restore(&mut self, ghost: &dyn Any);

    fn identify_ghost(&mut self, words: &mut Words);
}

struct TypedSubject<'m, N: Node> {
    model: &'m Nodes<N>,
    of_steps: Selection,
    of_states: Selection,
    run: Option<(Cluster<N>, Ghost<N>)>,
}

impl<'m, N: Node> TypedSubject<'m, N> {
    fn new(model: &'m Nodes<N>, selection: Selection) -> Self {
        let mut subject =
            Self { model, of_steps: selection, of_states: Selection::NONE, run: None };
        if !subject.sees_every_step() {
            let own = OwnGhost::<N>::properties();
            subject.of_states = selection.and(Selection::of(&own));
            subject.of_steps = own.into_iter().fold(selection, Selection::without);
        }
        subject
    }

    fn run(&mut self) -> &mut (Cluster<N>, Ghost<N>) {
        self.run.as_mut().expect("it has started")
    }
}

impl<N: Node> Subject for TypedSubject<'_, N> {
    fn start(&mut self, start: usize, findings: &mut Findings) -> bool {
        let Some(cluster) = Cluster::start(self.model, start, None) else { return false };
        let ghost = self.model.watch(&cluster, self.of_steps, findings);
        self.run = Some((cluster.without_trail(), ghost));
        true
    }

    fn world(&mut self) -> &mut World {
        &mut self.run().0.world
    }

    fn checks(&mut self) -> &mut Checks {
        &mut self.run().1.checks
    }

    fn apply(&mut self, step: &Step, findings: &mut Findings) -> Outcome {
        let model = self.model;
        let (cluster, ghost) = self.run();
        model.apply_watched(cluster, step, ghost, findings)
    }

    fn sees_every_step(&self) -> bool {
        !self.of_steps.and(OwnGhost::<N>::of_runs()).is_empty()
    }

    fn has_state_properties(&self) -> bool {
        !self.of_states.is_empty()
    }

    fn check_state(&mut self, findings: &mut Findings) {
        let model = self.model;
        let selection = self.of_states;
        OwnGhost::<N>::watch(model, &self.run().0, selection, findings);
    }

    fn judge_properties(&mut self, step: Option<&Step>) -> u128 {
        let mut findings = Findings::default();
        let mut words = Words::default();
        if let Some(step) = step {
            let model = self.model;
            let (cluster, ghost) = self.run();
            let before = cluster.clone();
            let outcome = cluster.apply(model, step, &mut Effects::default(), None);
            if !outcome.is_refused() {
                ghost.own.check(model, Some(&before), cluster, (step, &outcome), &mut findings);
            }
            ghost.own.identify(&mut words);
        } else {
            self.check_state(&mut findings);
        }
        findings.tested.hash(&mut words);
        findings.violations.len().hash(&mut words);
        words.wide_hash()
    }

    fn ghost(&mut self) -> AnyGhost {
        Box::new(self.run().1.clone())
    }

    fn restore(&mut self, ghost: &dyn Any) {
        self.run().1.clone_from(ghost.downcast_ref().expect("it is a ghost of this model"));
    }

    fn identify_ghost(&mut self, words: &mut Words) {
        self.model.identify_ghost(&self.run().1, words);
    }
}
