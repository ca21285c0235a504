//! The options that all models of nodes have, and what they rule out.

use crate::claims::stress::STRESS;
use crate::interface::{faults, step};
use crate::{Fault, Node, Nodes, Step};
use highwater_engine::machine::Declared;
use highwater_engine::model::{Class, Kind, Model, Parameter};
use highwater_engine::system::seed_parameter;
use highwater_invariants::MAX_NODES;
use highwater_registry::options::OptionEffects;
use std::sync::Arc;

pub(super) fn effects<N: Node>() -> OptionEffects<Nodes<N>> {
    OptionEffects {
        ignores: Nodes::ignores_option,
        excludes: Nodes::excludes,
        absent_kinds: Nodes::absent_kinds,
        varied: Nodes::varied_parameters,
    }
}

impl<N: Node> Nodes<N> {
    /// The parameters of the cluster and of its protocol, without those of the checks.
    pub(crate) fn common_parameters() -> Vec<Parameter<Self>> {
        let faults = Parameter::new(
            "faults",
            faults::HELP,
            |it: &Self| it.setup.faults.to_string().into(),
            |model, value| {
                let list = value.as_str().ok_or("give a list, as in drop,crash=1")?;
                model.setup.faults = model.setup.faults.changed_by(list)?;
                model.check_faults()
            },
        );
        let copies =
            "Most equal messages in flight on a link; more are lost, if drop is among the faults";
        let mut all = vec![
            Parameter::number("nodes", "Number of nodes", 1..=MAX_NODES, |it: &mut Self| {
                &mut it.setup.nodes
            }),
            faults,
            Parameter::number("copies", copies, 1..=u8::MAX, |it: &mut Self| &mut it.setup.copies),
            seed_parameter(|it: &mut Self| &mut it.setup.seed),
        ];
        let own = N::Config::declared_parameters().into_iter();
        all.extend(
            own.map(|one| one.seen_through(Self::config, |it| Arc::make_mut(&mut it.config))),
        );
        all
    }

    /// [`OptionEffects::ignores`].
    pub(crate) fn ignores_option(&self, parameter: &str) -> Option<&'static str> {
        if parameter == STRESS {
            return self.claims.stress().lacks_fault(self.spec());
        }
        if parameter != "faults" {
            return None;
        }
        let faults = self.setup.faults;
        if faults.has(Fault::Controller) && self.setup.controller.is_none() {
            return Some("the model has no controller; leave that fault out");
        }
        if faults.has(Fault::ClockReset) && self.simulator().drift().is_none() {
            return Some("the model has no clocks; leave clock_reset out");
        }
        let mut refused = self.setup.declared.refused_faults.iter();
        refused.find(|(name, _)| faults.has_named(name)).map(|&(_, why)| why)
    }

    /// [`OptionEffects::excludes`].
    pub(crate) fn excludes(&self, class: Class) -> Option<String> {
        let setup = &self.setup;
        let kind = step::kind_of(class);
        let name = step::CLASSES[class.0];
        if kind == step::WRITE && !setup.has_writes || kind == step::READ && !setup.has_reads {
            return Some(format!("the clients of {} make no {name}", self.name()));
        }
        if kind == step::TICK && self.factories.simulation.is_none()
            || [step::WAIT, step::DRIFT].contains(&kind) && !self.simulator().declares(kind)
            || kind == step::ACT
                && setup.ids().all(|id| self.simulator().actions(id).next().is_none())
        {
            return Some(format!("{} has no such steps as {name}", self.name()));
        }
        let missing =
            step::fault_of(kind).filter(|&fault| setup.faults.most(fault, setup.nodes) == 0)?;
        Some(format!(
            "{name} is not among the faults ({}); add {} to --faults",
            setup.faults,
            missing.name()
        ))
    }

    fn absent_kinds(&self) -> Vec<&'static str> {
        let is_absent = |&kind: &usize| {
            if step::OPTIONAL.contains(&kind) {
                return !self.simulator().declares(Kind(kind));
            }
            self.excludes(step::class_of(Kind(kind))).is_some()
        };
        (0..step::KINDS).filter(is_absent).map(|kind| Step::NAMES[kind]).collect()
    }
}
