//! [`Nodes`] as a model: its steps, parameters and pictures.

mod annotations;
mod checked;
mod liveness;
mod options;
mod parameters;
mod picture;
mod recovery;
mod scope;
mod shrinking;
mod warm_start;

use crate::claims::stress::STRESS;
use crate::generate::fuzz::StepBytes;
use crate::interface::step::{self, KINDS};
use crate::shrink::follow::follow;
use crate::world::Effects;
use crate::{Cluster, Fault, MessageName, Node, Nodes, Step, any_network, generate};
use highwater_base::text::expected;
use highwater_engine::bytes::Codec;
use highwater_engine::collections::Set;
use highwater_engine::machine::Declared;
use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Class, Facts, Fixed, Kind, Model, Operation, Outcome,
    Parameter, Rule, Scope, Words, check_parameters,
};
use highwater_engine::panel::{Panel, Story};
use highwater_engine::run::ExactNames;
use highwater_engine::symmetry::{self, Symmetry};
use highwater_invariants::Renaming;
use highwater_registry::proof::Prover;
use highwater_registry::similar::SimilarRuns;
use serde_json::Value;
use std::sync::Arc;

impl<N: Node> Model for Nodes<N> {
    type State = Cluster<N>;
    type Operation = Step;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Cluster<N>> {
        (0..).map_while(|start| self.start(start))
    }

    fn start(&self, start: usize) -> Option<Cluster<N>> {
        Cluster::start(self, start, None)
    }

    fn operations(&self, cluster: &Cluster<N>) -> impl IntoIterator<Item = Step> {
        let mut steps = Vec::new();
        self.offer(cluster, &mut steps);
        steps
    }

    fn offer(&self, cluster: &Cluster<N>, steps: &mut Vec<Step>) {
        cluster.offer(self, steps);
    }

    fn apply(&self, cluster: &mut Cluster<N>, step: &Step) -> Outcome {
        cluster.note_network_read(step);
        cluster.apply(self, step, &mut Effects::default(), None)
    }

    fn name(&self) -> &'static str {
        self.setup.name
    }

    fn facts(&self) -> Facts {
        let setup = &self.setup;
        Facts {
            weight: step::weight,
            usual_length: Some(generate::lengths(self)),
            usual_runs: generate::usual_runs(self),
            classes: &step::CLASSES,
            usual_bounds: N::BOUNDS,
            legend: if setup.declared.counts_from_zero {
                picture::LEGEND_FROM_ZERO
            } else {
                picture::LEGEND
            },
            identity_is_complete: !setup.replica.is_replayed && self.simulator().drift().is_none(),
            has_nodes: true,
            switches_rules: !setup.declared.keeps_rules,
            has_slow_steps: setup.is_hosted,
            ..Facts::of::<Self>()
        }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new()
            .with(generate::sequences())
            .with(Box::new(StepBytes) as Box<dyn Codec<Self>>)
            .with(shrinking::shrinking())
            .with(annotations::annotations(self))
            .with(options::effects())
            .with(ExactNames::<Self>(|model, cluster, step| {
                cluster.with_network().resolved(&model.setup, step)
            }))
            .with(SimilarRuns {
                near: generate::near,
                followed: |model, given, index| Some(follow(model, given, index)),
            })
            .with(Prover {
                explore: any_network::explore,
                is_nightly: self.search.is_proved_nightly,
            })
    }

    /// Only real code has a seed that a search draws, and only a model with such a claim has a stress.
    fn parameters(&self) -> Vec<Parameter<Self>> {
        let is_real = self.search.seeds > 0;
        let scoped = |one: Parameter<Self>| {
            if is_real && one.name() == "system_seed" { one.of(Scope::Drawn) } else { one }
        };
        let stress = parameters::stress(&self.claims);
        let recovery = self.setup.has_writes.then(parameters::recovery_revision);
        let checks = self.setup.log.map(|_| parameters::checks_revision());
        let fencing = self.claims.declares_fencing.map(|_| parameters::further_epochs());
        let restarts = N::counts_restarts().then(parameters::restarts);
        let usual = Self::common_parameters().into_iter().map(scoped);
        usual.chain(stress).chain(recovery).chain(checks).chain(fencing).chain(restarts).collect()
    }

    fn fix_parameters(&mut self, fixed: Fixed) {
        self.fixed = fixed;
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        check_parameters(self)?;
        self.declare_choices();
        if let Some(claim) = self.claims.stress().lacks(self.spec()) {
            let why = format!("that needs {}", claim.in_words(&self.setup));
            return Err(BadParameter::new(STRESS, why));
        }
        if self.setup.faults.has(Fault::LossesInTurn) && self.setup.log.is_none() {
            let why =
                "losses_in_turn needs the logs, which show a repair; check the invariants of a log";
            return Err(BadParameter::new("faults", why));
        }
        let is_rule = |name: &str| self.rules().iter().any(|rule| rule.name() == name);
        if let Some(&name) = N::WORKAROUNDS.iter().find(|name| !is_rule(name)) {
            let expected = expected(name, self.rules().iter().map(Rule::name));
            return Err(BadParameter::new(
                name,
                format!("`WORKAROUNDS` has the unknown rule {name:?}; {expected}"),
            ));
        }
        N::check_config(&self.config, self.setup.nodes)
    }

    fn rules(&self) -> Vec<Rule<Self>> {
        let own = N::Config::declared_rules().into_iter();
        let own = own
            .map(|it| if N::WORKAROUNDS.contains(&it.name()) { it.workaround(true) } else { it });
        own.map(|one| one.seen_through(Self::config, |it| Arc::make_mut(&mut it.config))).collect()
    }

    #[inline]
    fn class(step: &Step) -> Class {
        step::class_of(step.kind())
    }

    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
        let mut model = self.clone();
        model.setup.offered =
            (0..KINDS).map(|kind| u32::from(is_offered(step::class_of(Kind(kind)))) << kind).sum();
        model
    }

    fn offering_like(&self, steps: &[Step]) -> Self {
        self.offering_classes(&|class| steps.iter().any(|step| Self::class(step) == class))
    }

    fn read_operation(&mut self, json: &Value) -> Result<Step, BadOperation> {
        let mut step = Step::from_json(json)?;
        let mut named = Set::from_iter(step.node());
        let from = step.message_mut().map(|(from, ..)| from);
        match step {
            Step::Cut { from, .. } => _ = named.insert(from),
            Step::Partition { nodes } | Step::Drift { slow: nodes } => named = nodes,
            _ => named.extend(from),
        }
        match named.iter().find(|&id| !self.setup.has(id)) {
            Some(id) => Err(BadOperation::new(
                "",
                format!("there is no {id}; the nodes are {:?}", self.setup.all()),
            )),
            None => Ok(step),
        }
    }

    fn for_exploration(&self) -> Self {
        let mut model = self.clone();
        N::for_exploration(Arc::make_mut(&mut model.config));
        model
    }

    fn identify(&self, cluster: &Cluster<N>, words: &mut Words) {
        cluster.with_network().identify(&self.setup, words);
    }

    fn identify_future(&self, cluster: &Cluster<N>, words: &mut Words) {
        cluster.with_network().identify_in_order(words);
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        let setup = &self.setup;
        if !self.search.renames_nodes && setup.renamed_values == 0 {
            let why = "does not declare a symmetry; call `Nodes::symmetric`";
            return Err(format!("{} {why}", self.name()));
        }
        let symmetry = Symmetry::nodes(setup.nodes).and_values(setup.renamed_values);
        let mut renamings = symmetry.renamings(self.name())?;
        let unchanged = Renaming::identity(setup.nodes).numbers()[0];
        renamings
            .retain(|renaming| self.search.renames_nodes || renaming.numbers()[0] == unchanged);
        Ok(renamings)
    }

    fn identify_renamed(&self, cluster: &Cluster<N>, renaming: &Renaming, words: &mut Words) {
        symmetry::renamed(renaming, || cluster.with_network().identify_renamed(&self.setup, words));
    }

    fn operation_in_words(&self, step: &Step) -> String {
        let mut step = step.clone();
        if let Some((_, _, message)) = step.message_mut() {
            *message = MessageName::of_text(self.setup.message_in_words(message));
        }
        match (&step, &self.setup.storage.files) {
            (Step::UnevenPowerLoss { node, first, second }, Some(([one, other], _))) => format!(
                "power loss at {node}: of its unsynced writes, the {one} keeps {first}, and the {other} {second}"
            ),
            _ => step.in_words(),
        }
    }

    fn draw(&self, cluster: &Cluster<N>, panel: &mut Panel) {
        picture::draw(self.simulator(), cluster.with_network(), panel);
    }

    fn tell_start(&self, start: usize, story: &mut Story) -> Option<Cluster<N>> {
        Cluster::start(self, start, Some(story))
    }

    fn tell(&self, cluster: &mut Cluster<N>, step: &Step, story: &mut Story) -> Outcome {
        cluster.note_network_read(step);
        cluster.apply(self, step, &mut Effects::default(), Some(story))
    }
}
