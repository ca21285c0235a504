//! The further configurations that a model supports.

use crate::api::varying::Varied;
use crate::world::declarations::Draw;
use crate::world::setup::{COPIES, Setup};
use crate::{Hosted, Node, Nodes};
use highwater_engine::model::{Fixed, Model, Parameter, rules_off};
use highwater_invariants::MAX_NODES;
use std::sync::Arc;

/// A number of nodes, and a change of the parameters.
pub(crate) type Configuration<N> = (usize, fn(&mut <N as Node>::Config));

impl<N: Node> Nodes<N> {
    /// Names further configurations in which the protocol must work, each by its number of nodes and a change of its
    /// parameters, as in `&[(2, |_| ()), (2, |it| it.min_insync = 1)]`. Half of the runs of a search have one
    /// of them, and `explore --any-network` proves the smaller ones. A parameter that is given on the command line
    /// stays as it is.
    ///
    /// # Panics
    /// Unless each has 1 to 8 nodes, and leaves the rules alone.
    #[must_use]
    #[track_caller]
    pub fn with_configurations(mut self, all: &'static [Configuration<N>]) -> Self {
        for (nodes, change) in all {
            let mut changed = self.clone();
            change(Arc::make_mut(&mut changed.config));
            assert!(
                rules_off(&changed) == rules_off(&self),
                "a configuration cannot change a rule; make that field a number"
            );
            assert!(
                (1..=MAX_NODES).contains(nodes),
                "{nodes} nodes are out of range 1 to {MAX_NODES}"
            );
        }
        self.configurations = all;
        self
    }

    /// The model as it is declared, but with this number of nodes.
    pub(crate) fn at_defaults(&self) -> Self {
        let setup = Setup {
            faults: self.claims.declared_faults,
            copies: COPIES,
            seed: 0,
            ..self.setup.clone()
        };
        Self { config: self.declared_config.clone(), setup, ..self.clone() }
    }

    /// The model in each of [`Nodes::with_configurations`] that can keep the fixed parameters.
    pub(crate) fn configured(&self, fixed: &Fixed) -> Vec<Self> {
        let mut kept = Self::common_parameters();
        kept.retain(|it| fixed.contains(it.name()));
        let each = self.configurations.iter().filter_map(|&(nodes, change)| {
            let mut model = self.clone();
            model.setup.nodes = nodes;
            change(Arc::make_mut(&mut model.config));
            model = model.under_rules_of(self);
            kept.iter().try_for_each(|it| it.set(&mut model, &it.get(self))).ok()?;
            let obeys = kept.iter().all(|it| model.ignores_option(it.name()).is_none());
            (obeys && model.complete().is_ok()).then_some(model)
        });
        each.collect()
    }

    /// The model with each of a program's [draws](Hosted::draws) that changes no fixed parameter.
    pub(crate) fn drawn(&self, fixed: &Fixed) -> Vec<Self> {
        self.free_draws(fixed).filter_map(|draw| Hosted::drawn(self, draw).ok()).collect()
    }

    fn free_draws(&self, fixed: &Fixed) -> impl Iterator<Item = &Draw> {
        let draws = self.setup.declared.draws.iter();
        draws.filter(|draw| !draw.keys().any(|name| fixed.contains(name)))
    }

    /// The parameters that differ in some runs of a search, by a configuration, a draw or declared values.
    pub(crate) fn varied_parameters(&self, fixed: &Fixed) -> Vec<&'static str> {
        let mut models = self.configured(fixed);
        models.push(self.clone());
        let by_values = Varied::of(self, fixed).changed(&models);
        let mut all = Self::common_parameters();
        all.retain(|parameter| {
            let usual = parameter.get(self);
            let mut of_draws = self.free_draws(fixed).filter_map(|draw| draw.get(parameter.name()));
            by_values.contains(&parameter.name())
                || models.iter().any(|other| parameter.get(other) != usual)
                || of_draws.any(|value| *value != usual)
        });
        all.iter().map(Parameter::name).collect()
    }
}
