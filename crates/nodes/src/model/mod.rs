//! [`Nodes`] as a model: its steps, parameters and pictures.

mod checked;
mod liveness;
mod picture;
mod recovery;
mod scope;

use crate::api::faults;
use crate::progress::plan::{Revision, STRESS, Stress};
use crate::shrink::simplify;
use crate::step::{self, KINDS};
use crate::world::Effects;
use crate::world::epochs::EpochAccess;
use crate::{Cluster, Fault, MessageName, Node, Nodes, Step, generate};
use highwater_base::text::expected;
use highwater_engine::collections::Set;
use highwater_engine::machine::Declared;
use highwater_engine::model::{
    BadOperation, BadParameter, Class, Facts, Fixed, Kind, Model, Operation, Outcome, Parameter,
    Rule, Scope, Words, check_parameters,
};
use highwater_engine::panel::{Legend, Panel, Story};
use highwater_engine::symmetry::{self, Symmetry};
use highwater_engine::system::seed_parameter;
use highwater_invariants::{MAX_NODES, PropertyId, Renaming};
use serde_json::Value;
use std::ops::RangeInclusive;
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

    fn weight(kind: Kind) -> u32 {
        step::weight(kind)
    }

    fn usual_length(&self) -> Option<RangeInclusive<u32>> {
        Some(generate::lengths(&self.setup))
    }

    fn parameters() -> Vec<Parameter<Self>> {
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

    /// Only real code has a seed that a search draws, and only a model with such a claim has a stress.
    fn own_parameters(&self) -> Vec<Parameter<Self>> {
        let is_real = self.setup.seeds > 0;
        let scoped = |one: Parameter<Self>| {
            if is_real && one.name() == "system_seed" { one.of(Scope::Drawn) } else { one }
        };
        let stress = Stress::parameter(&self.setup);
        let revision = self.setup.has_writes.then(Revision::parameter);
        let fencing = self.setup.declares_fencing.map(|_| EpochAccess::parameter());
        let restarts = N::counts_restarts().then(crate::Hosted::restarts_parameter);
        let usual = Self::parameters().into_iter().map(scoped);
        usual.chain(stress).chain(revision).chain(fencing).chain(restarts).collect()
    }

    fn fix_parameters(&mut self, fixed: Fixed) {
        self.fixed = fixed;
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        check_parameters(self)?;
        if let Some(claim) = self.setup.stress.lacks(&self.setup) {
            let why = self.setup.translated(format!("that needs {}", claim.in_words()));
            return Err(BadParameter::new(STRESS, why));
        }
        if self.setup.faults.has(Fault::LossesInTurn) && self.setup.log.is_none() {
            let why =
                "losses_in_turn needs the logs, which show a repair; check the invariants of a log";
            return Err(BadParameter::new("faults", why));
        }
        let is_rule = |name: &str| Self::rules().iter().any(|rule| rule.name() == name);
        if let Some(&name) = N::WORKAROUNDS.iter().find(|name| !is_rule(name)) {
            let expected = expected(name, Self::rules().iter().map(Rule::name));
            return Err(BadParameter::new(
                name,
                format!("`WORKAROUNDS` has the unknown rule {name:?}; {expected}"),
            ));
        }
        N::check_config(&self.config, self.setup.nodes)
    }

    fn rules() -> Vec<Rule<Self>> {
        let own = N::Config::declared_rules().into_iter();
        let own = own
            .map(|it| if N::WORKAROUNDS.contains(&it.name()) { it.workaround(true) } else { it });
        own.map(|one| one.seen_through(Self::config, |it| Arc::make_mut(&mut it.config))).collect()
    }

    fn classes() -> &'static [&'static str] {
        &step::CLASSES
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

    fn usual_bounds() -> &'static str {
        N::BOUNDS
    }

    fn excludes(&self, class: Class) -> Option<String> {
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

    fn for_liveness(&self) -> Option<(Self, &'static str)> {
        let mut model = self.for_exploration();
        // Timers fire without a budget, so each further copy of a retransmitted message multiplies the states.
        model.setup.copies = 1;
        Some((model, liveness::BOUNDS))
    }

    fn identify(&self, cluster: &Cluster<N>, words: &mut Words) {
        cluster.with_network().identify(&self.setup, words);
    }

    fn identify_future(&self, cluster: &Cluster<N>, words: &mut Words) {
        cluster.with_network().identify_in_order(words);
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        let setup = &self.setup;
        if !setup.renames_nodes && setup.renamed_values == 0 {
            let why =
                setup.translated("does not declare a symmetry; call `Nodes::symmetric`".into());
            return Err(format!("{} {why}", self.name()));
        }
        let symmetry = Symmetry::nodes(setup.nodes).and_values(setup.renamed_values);
        let mut renamings = symmetry.renamings(self.name())?;
        let unchanged = Renaming::identity(setup.nodes).numbers()[0];
        renamings.retain(|renaming| setup.renames_nodes || renaming.numbers()[0] == unchanged);
        Ok(renamings)
    }

    fn identify_renamed(&self, cluster: &Cluster<N>, renaming: &Renaming, words: &mut Words) {
        symmetry::renamed(renaming, || cluster.with_network().identify_renamed(&self.setup, words));
    }

    fn complexity(&self, steps: &[Step]) -> u64 {
        self.setup.nodes as u64
            + self.changed_options().len() as u64
            + self.setup.stress.complexity()
            + steps.iter().map(simplify::complexity).sum::<u64>()
    }

    fn simpler_operations(step: &Step, simpler: &mut Vec<Step>) {
        simplify::simpler(step, simpler);
    }

    fn merged(first: &Step, second: &Step) -> Option<Step> {
        let (Step::Wait { ticks }, Step::Wait { ticks: more }) = (first, second) else {
            return None;
        };
        Some(Step::Wait { ticks: ticks.checked_add(*more)? })
    }

    /// Never goes below the smallest size that the user allows: with fewer nodes, most protocols fail trivially.
    fn simpler(&self, simpler: &mut Vec<Self>) {
        for stress in self.setup.stress.simpler(&self.setup) {
            let mut model = self.clone();
            model.setup.stress = stress;
            simpler.push(model);
        }
        let is_valid = |it: &Self| N::check_config(&it.config, it.setup.nodes).is_ok();
        simpler.extend(self.nearer_to_defaults().into_iter().filter(is_valid));
        for nodes in self.fewest_nodes().unwrap_or(usize::MAX)..self.setup.nodes {
            let mut model = self.clone();
            model.setup.nodes = nodes;
            simpler.push(model);
        }
    }

    fn parts(&self) -> usize {
        simplify::READS_MAX + self.setup.fewest.map_or(0, |_| self.setup.nodes.pow(2))
    }

    /// Shrinking removes a read, or two nodes at once, because removing one may leave the majority as it is.
    fn without_part(&self, steps: &[Step], part: usize) -> Option<(Self, Vec<Step>)> {
        let Some(pair) = part.checked_sub(simplify::READS_MAX) else {
            return Some((self.clone(), simplify::without_read(steps, part)?));
        };
        let mut model = self.clone();
        let pair = [pair / self.setup.nodes, pair % self.setup.nodes];
        let steps = simplify::without_nodes(&mut model.setup, steps, pair)?;
        N::check_config(&self.config, model.setup.nodes).ok()?;
        Some((model, steps))
    }

    fn resolved(&self, cluster: &Cluster<N>, step: &Step) -> Option<Step> {
        cluster.with_network().resolved(&self.setup, step)
    }

    fn operation_in_words(&self, step: &Step) -> String {
        let mut step = step.clone();
        if let Some((_, _, message)) = step.message_mut() {
            *message = MessageName::of_text(self.setup.message_in_words(message));
        }
        match (&step, &self.setup.storage.files) {
            (Step::UnevenPowerLoss { .. }, Some(([first, second], _))) => {
                step.in_words().replace("first file", first).replace("second file", second)
            }
            _ => step.in_words(),
        }
    }

    fn facts(&self) -> Facts {
        let identity_is_complete =
            !self.setup.replica.is_replayed && self.simulator().drift().is_none();
        let legend = if self.setup.declared.counts_from_zero {
            picture::LEGEND_FROM_ZERO
        } else {
            picture::LEGEND
        };
        Facts { legend, identity_is_complete, ..Facts::of::<Self>() }
    }

    fn renamed(&self, steps: &[Step]) -> (Self, Vec<Step>) {
        let renumbered = simplify::renumbered(self.simulator(), steps);
        (self.clone(), renumbered.unwrap_or_else(|| steps.to_vec()))
    }

    fn written_out_recovery_after(
        &self,
        start: usize,
        steps: &[Step],
        awaited: Option<PropertyId>,
    ) -> Vec<Step> {
        self.steps_of_recovery(start, steps, awaited)
    }

    fn legend() -> Legend {
        picture::LEGEND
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
