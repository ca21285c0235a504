//! The states of single nodes, and their steps. Each step runs once, apart from all other nodes, and is then looked up.

mod hosts;

use super::budget::Budget;
use super::collisions::{self, Collisions, Identity};
use super::ids::{
    Choices, InputId, Interner, LabelId, List, NodeStateId, OutboxId, TransitionId, Tried, ViewId,
};
use super::isolated;
use super::recent::Recent;
use super::sets::{Inbox, Inboxes, Outbox, PerHost};
use super::stop::{ENDLESS, Meter, Stop};
use super::view::{Label, View};
use crate::claims::{Claims, Spec};
use crate::interface::faults::Attribute;
use crate::interface::step::{self, OUTCOMES_MAX};
use crate::world::clients::Clients;
use crate::world::setup::Setup;
use crate::world::{Effects, Host, SUCCESSES_MAX, Simulator, World};
use crate::{Fault, Id, Limit, Step};
use foldhash::HashMap;
use highwater_engine::model::{Class, Kind, Operation, Outcome};
use highwater_engine::watch::watched;
use highwater_invariants::Stamped;
use hosts::Recipe;
use smallvec::SmallVec;

/// After so many new states or messages in a row, each without a bounded step, they count as endless.
pub(super) const DEPTH_MAX: u32 = 1000;

/// A state of one node. [`Table::host`] has the node itself.
pub(super) struct NodeState {
    pub host_index: usize,
    pub view: ViewId,
    pub origin: Origin,
    /// The first state with its hash and its view.
    first_of_hash: NodeStateId,
    /// The digest of its `Debug` text.
    text: u64,
    /// `None` if its node is always kept.
    recipe: Option<Recipe>,
    /// The most writes and syncs of one of its steps.
    pub disk_operations: usize,
}

/// The steps of a state. They are looked up all the time, so they are kept apart from its [`NodeState`].
pub(super) struct Row {
    /// The inputs in which its timers fire.
    pub timeouts: SmallVec<InputId, 4>,
    /// The inputs that it has got, in ascending order, each with its transitions.
    pub tried: Vec<Tried>,
}

/// The transition that has first led to a state or a message, and the number of unbounded ones in a row up to there.
#[derive(Clone, Copy, Default)]
pub(super) struct Origin {
    pub transition: TransitionId,
    pub depth: u32,
}

/// A step of a node, with its first choice.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Input {
    pub step: Step,
    /// Whether it delivers a message to the controller that its sender has sent before it lost entries.
    pub is_outdated: bool,
    /// The digest of its message, which `Step` does not hash.
    digest: u128,
}

/// What an input does to a node, with one choice.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub from: NodeStateId,
    pub input: InputId,
    pub to: NodeStateId,
    pub sent: OutboxId,
    pub label: LabelId,
    pub choice: u8,
    pub kind: u8,
    pub is_decision: bool,
    /// Whether it is unbounded, changes no view and answers nobody.
    pub is_invisible: bool,
}

impl Transition {
    pub(super) const fn class(self) -> Class {
        step::class_of(Kind(self.kind as usize))
    }

    /// Whether it changes nothing and sends nothing.
    #[inline]
    pub(super) fn is_idle(self) -> bool {
        self.to == self.from && self.sent == OutboxId::EMPTY
    }

    pub(super) fn is_weak(self) -> bool {
        step::is_weak(Kind(self.kind as usize))
    }
}

pub(super) struct Table<'m> {
    pub simulator: Simulator<'m>,
    claims: &'m Claims,
    pub budget: &'m Budget,
    pub meter: Meter<'m>,
    /// Whether a property sees every step and the whole of each node, so that no step is invisible.
    pub sees_every_step: bool,
    pub states: List<NodeStateId, NodeState>,
    pub rows: List<NodeStateId, Row>,
    hosts: Recent<NodeStateId, Box<Stamped<Host>>>,
    /// If this is `Some`, only about so many nodes are kept of those that can be made again.
    pub hosts_kept: Option<usize>,
    /// The states by their hashes, views, and identities as collisions.
    numbers: HashMap<(u128, ViewId, u128), NodeStateId>,
    pub collisions: Collisions,
    /// For each state, the same with a synced disk, once that is known.
    pub synced: List<NodeStateId, Option<NodeStateId>>,
    pub views: Interner<ViewId, View>,
    pub inputs: PerHost<Interner<InputId, Input>>,
    pub origins: PerHost<List<InputId, Origin>>,
    pub inboxes: Inboxes,
    pub outboxes: Interner<OutboxId, Outbox>,
    pub labels: Interner<LabelId, Label>,
    pub transitions: List<TransitionId, Transition>,
    /// An I/O error is offered for each of so many next writes and syncs.
    pub io_error_depth: u8,
    /// What a [probe](super::probe) has seen growing, in words.
    pub growth: Option<String>,
    /// The effort that the exploration gets if a probe sees that; `None` for no probes.
    pub endless_effort: Option<u64>,
    /// The setup without limits of faults, which depend on other nodes.
    unlimited: Setup,
    /// Where steps run. It has the result of the last one.
    pub world: World,
}

impl<'m> Table<'m> {
    pub(super) fn new(
        Spec { simulator, claims }: Spec<'m>,
        budget: &'m Budget,
        meter: Meter<'m>,
        sees_every_step: bool,
        world: World,
    ) -> Self {
        let mut unlimited = Setup { most_lossy: |_| None, ..simulator.setup.clone() };
        let faults = Fault::with(Attribute::HitsNodes);
        let limits = faults.filter(|&it| simulator.faults.has(it)).map(|it| (it, Limit::All));
        for (fault, limit) in limits.chain([(Fault::LossesInTurn, Limit::AtMost(0))]) {
            unlimited.faults.set(fault, limit).expect("each fault can be on or off");
        }
        let mut outboxes = Interner::default();
        assert_eq!(OutboxId::EMPTY, outboxes.intern(Outbox::default()));
        Self {
            simulator,
            claims,
            budget,
            meter,
            sees_every_step,
            states: List::default(),
            rows: List::default(),
            hosts: Recent::default(),
            hosts_kept: None,
            numbers: HashMap::default(),
            views: Interner::default(),
            inputs: PerHost::default(),
            origins: PerHost::default(),
            inboxes: Inboxes::new(),
            outboxes,
            labels: Interner::default(),
            transitions: List::default(),
            io_error_depth: SUCCESSES_MAX + 1,
            collisions: Collisions::default(),
            synced: List::default(),
            growth: None,
            endless_effort: None,
            unlimited,
            world,
        }
    }

    pub(super) const fn spec(&self) -> Spec<'m> {
        Spec { simulator: self.simulator, claims: self.claims }
    }

    fn unlimited_spec(&self) -> Spec<'_> {
        Spec {
            simulator: Simulator { setup: &self.unlimited, ..self.simulator },
            claims: self.claims,
        }
    }

    pub(super) fn state(&self, state: NodeStateId) -> &NodeState {
        &self.states[state]
    }

    pub(super) fn view(&self, state: NodeStateId) -> &View {
        &self.views[self.state(state).view]
    }

    pub(crate) fn input_of(&self, transition: Transition) -> &Input {
        &self.inputs[self.state(transition.from).host_index][transition.input]
    }

    pub(super) fn step_of(&self, transition: Transition) -> Step {
        with_choice(&self.input_of(transition).step, transition.choice)
    }

    /// The number of a step among the inputs of its node.
    pub(super) fn input(&mut self, step: &Step, is_outdated: bool, origin: Origin) -> InputId {
        let mut step = with_choice(step, 0);
        let host_index = self.simulator.host_index(step.node().expect("an input has a node"));
        let digest = step.message_mut().map_or(0, |(.., message)| {
            // The hash of a program's message is that of its text.
            if self.simulator.is_hosted {
                message.digest(false)
            } else {
                self.collisions.of_message(message, is_outdated)
            }
        });
        let number = self.inputs[host_index].intern(Input { step, is_outdated, digest });
        if number == self.origins[host_index].next_id() {
            self.origins[host_index].push(origin);
        }
        number
    }

    /// The controller's inbox after a node has lost entries.
    pub(super) fn outdated(&mut self, inbox: Inbox, node: Id) -> Inbox {
        let mut inputs = self.inboxes.inputs(inbox);
        for input in &mut inputs {
            let step = &self.inputs[self.simulator.nodes][*input].step;
            if matches!(*step, Step::Deliver { from, .. } if from == node) {
                *input = self.input(&step.clone(), true, Origin::default());
            }
        }
        self.inboxes.of(inputs)
    }

    /// Whether an inbox has all messages of another. The simulator marks no message as outdated, so it may have the mark.
    pub(crate) fn has_messages(&self, host_index: usize, all: Inbox, some: Inbox) -> bool {
        let inputs =
            |inbox| self.inboxes.inputs(inbox).into_iter().map(|it| &self.inputs[host_index][it]);
        let has = |own: &Input| {
            inputs(all).any(|it| it.step == own.step && it.is_outdated >= own.is_outdated)
        };
        self.inboxes.includes(all, some) || inputs(some).all(has)
    }

    /// The states of all nodes in a world, and its messages.
    pub(crate) fn intern_world(&mut self, world: &World) -> (PerHost<NodeStateId>, Outbox) {
        self.world.clone_from(world);
        let mut states = PerHost::default();
        for (node, state) in self.simulator.setup.ids().zip(&mut states) {
            *state = self.intern(View::of(self.simulator, world, node), Origin::default());
        }
        (states, self.outbox(Origin::default()))
    }

    /// The number of another table's state.
    pub(super) fn import(&mut self, source: &Table<'_>, state: NodeStateId) -> NodeStateId {
        self.world.hosts[source.state(state).host_index].clone_from(source.host(state));
        self.intern(source.view(state).clone(), Origin::default())
    }

    /// The number of a node's state in [`Table::world`].
    fn intern(&mut self, view: View, origin: Origin) -> NodeStateId {
        let node = view.node;
        let host_index = self.simulator.host_index(view.node);
        let host = &self.world.hosts[host_index];
        let view = self.views.intern(view);
        let new = self.states.next_id();
        let hash = host.state_digest();
        let first_of_hash = *self.numbers.entry((hash, view, 0)).or_insert(new);
        let mut number = first_of_hash;
        // The hash of a program's node is that of its text.
        let text = if self.simulator.is_hosted { 0 } else { collisions::text_digest(host) };
        if self.states.get(number).is_some_and(|it| it.text != text) {
            let known = self.host(number).clone();
            if let Some(own) = self.collisions.split((number, &known), (host, text)) {
                number = *self.numbers.entry((hash, view, own)).or_insert(new);
            }
        }
        if number == new {
            let host = host.clone();
            let timeouts = (0..host.timers.set.len()).map(|timer| {
                self.input(
                    &self.world.timeout(&self.simulator, node, timer),
                    false,
                    Origin::default(),
                )
            });
            let timeouts = timeouts.collect();
            self.synced.push((host.process.unsynced() == 0).then_some(new));
            self.rows.push(Row { timeouts, tried: Vec::new() });
            self.hosts.push(Some(Box::new(host)));
            self.states.push(NodeState {
                host_index,
                view,
                origin,
                first_of_hash,
                text,
                recipe: None,
                disk_operations: 0,
            });
        }
        number
    }

    /// The same state with a synced disk.
    #[inline]
    pub(super) fn synced(&mut self, state: NodeStateId) -> NodeStateId {
        self.synced[state].unwrap_or_else(|| {
            let new = self.states.next_id();
            let synced = self.sync(state, None);
            if synced == new {
                self.release(synced, Recipe::Sync(state));
            }
            *self.synced[state].insert(synced)
        })
    }

    /// Syncs the disk of a state, or of its collision.
    pub(super) fn sync(
        &mut self,
        state: NodeStateId,
        collision: Option<&Stamped<Host>>,
    ) -> NodeStateId {
        self.load(state, collision);
        let NodeState { host_index, origin, .. } = *self.state(state);
        self.world.hosts[host_index].process.sync();
        self.intern(self.view(state).clone(), origin)
    }

    /// The messages in flight in [`Table::world`].
    fn outbox(&mut self, origin: Origin) -> Outbox {
        let mut outbox = Outbox::default();
        for message in self.world.shared.wire.messages().collect::<Vec<_>>() {
            let input = self.input(&self.world.delivery(message), false, origin);
            let inbox = &mut outbox[self.simulator.host_index(message.to)];
            let one = self.inboxes.of([input]);
            *inbox = self.inboxes.union(*inbox, one);
        }
        outbox
    }

    /// Puts a node into [`Table::world`]. `collision` replaces its state by one with the same identity.
    fn load(&mut self, state: NodeStateId, collision: Option<&Stamped<Host>>) {
        // This makes a forgotten node again, so that only its field is borrowed below.
        self.host(state);
        let own = self.hosts.get(state).expect("it has just been used");
        let view = &self.views[self.states[state].view];
        isolated::load(&mut self.world, view, collision.unwrap_or(own));
    }

    /// The inputs of a class that a node can get after this number of such requests.
    pub(super) fn offers(
        &mut self,
        state: NodeStateId,
        class: Class,
        requests: u16,
    ) -> Vec<InputId> {
        self.load(state, None);
        let Clients { writes, reads, .. } = &mut self.world.shared.clients;
        *writes = requests;
        *reads = requests;
        let simulator = Simulator { setup: &self.unlimited, ..self.simulator };
        let mut steps = Vec::new();
        for kind in step::all_kinds().filter(|&it| step::class_of(it) == class) {
            if self.budget.offers_kind(kind) {
                // To count its choices, this may run a handler.
                let offer = || self.world.offer_kind(simulator, kind, &mut steps);
                watched(|| "a request or a fault".into(), offer);
            }
        }
        steps.retain(|step| step.node() == Some(self.view(state).node));
        if let Some(&Step::IoError { node, .. }) = steps.first() {
            steps.extend(
                (steps.len() as u8..self.io_error_depth).map(|after| Step::IoError { node, after }),
            );
        }
        steps.iter().map(|step| self.input(step, false, Origin::default())).collect()
    }

    /// The transitions of an input, one for each choice.
    #[inline]
    pub(super) fn step(&mut self, state: NodeStateId, input: InputId) -> Result<Choices, Stop> {
        let row = &self.rows[state].tried;
        match row.binary_search_by_key(&input, |it| it.input()) {
            Ok(index) => Ok(row[index].choices()),
            Err(_) => self.add_step(state, input),
        }
    }

    /// The transitions of a state that are known so far.
    pub(crate) fn transitions_of(&self, state: NodeStateId) -> Vec<TransitionId> {
        self.rows[state].tried.iter().flat_map(|it| it.choices().iter()).collect()
    }

    #[inline(never)]
    fn add_step(&mut self, state: NodeStateId, input: InputId) -> Result<Choices, Stop> {
        let first = self.transitions.next_id();
        let mut tried = 0;
        let mut choices = 1;
        while tried < choices
            && let new = self.states.next_id()
            && let Some((transition, outcomes)) = self.run((state, None), input, tried as u8)?
        {
            let recipe = Recipe::Step(self.transitions.next_id());
            self.transitions.push(transition);
            if transition.to == new {
                self.release(new, recipe);
            }
            tried += 1;
            choices = choices.max(outcomes).min(OUTCOMES_MAX);
            let NodeState { origin, host_index, .. } = *self.state(transition.to);
            if origin.depth.max(self.origins[host_index][input].depth) > DEPTH_MAX {
                return Err(Stop::Limit(ENDLESS));
            }
        }
        let row = &mut self.rows[state].tried;
        let all = Choices::new(first, self.transitions.next_id());
        // Rows are many and short, so doubling would waste much.
        if row.len() == row.capacity() {
            row.reserve_exact(4 + row.len() / 4);
        }
        row.insert(row.partition_point(|it| it.input() < input), Tried::new(input, &all)?);
        Ok(all)
    }

    /// Runs a node's code. Returns the transition and the number of its choices, unless the step is refused.
    pub(super) fn run(
        &mut self,
        (from, collision): (NodeStateId, Option<&Stamped<Host>>),
        input: InputId,
        choice: u8,
    ) -> Result<Option<(Transition, usize)>, Stop> {
        self.meter.spend(Meter::REAL_STEP)?;
        self.meter.hosted_steps += u64::from(self.simulator.is_hosted);
        if self.simulator.keeps_instances() {
            self.meter.check()?;
        }
        self.load(from, collision);
        let NodeState { host_index, origin, view: view_before, .. } = *self.state(from);
        let Input { ref step, is_outdated, .. } = self.inputs[host_index][input];
        let step = with_choice(step, choice);
        let mut effects = Effects { given_answers: Some(Vec::new()), ..Effects::default() };
        let simulator = Simulator { setup: &self.unlimited, ..self.simulator };
        let spec = Spec { simulator, claims: self.claims };
        let before = &self.views[view_before];
        let applied = isolated::apply(spec, &mut self.world, (before, &step), &mut effects);
        let class = step::class_of(step.kind());
        let outcomes = effects.outcomes;
        let mut transition = Transition {
            from,
            input,
            to: from,
            sent: OutboxId::EMPTY,
            label: LabelId::PANIC,
            choice,
            kind: step.kind().0 as u8,
            is_decision: false,
            is_invisible: false,
        };
        let (view, of_epochs) = match applied {
            Ok((Outcome::Applied(()), view, of_epochs)) => (view, of_epochs),
            Ok((Outcome::Refused(_), ..)) => return Ok(None),
            Ok((Outcome::Halted(limit), ..)) => return Err(Stop::Limit(limit)),
            Err(_) => return Ok(Some((transition, outcomes))),
        };
        let most = &mut self.states[from].disk_operations;
        *most = effects.disk_operations.max(*most);
        let may_decide = view.node == Id::CONTROLLER && view.is_up && self.view(from).is_up;
        let has_decided = effects.has_saved || view.assignment != self.view(from).assignment;
        let is_free = self.budget.is_free(class);
        let number = self.transitions.next_id();
        let cause = self.origins[host_index][input];
        let after = |origin: Origin, counts| Origin {
            transition: number,
            depth: if counts { origin.depth + 1 } else { 0 },
        };
        transition.to = self.intern(view, after(origin, is_free));
        let is_changed = transition.to != from;
        transition.is_decision = may_decide
            && self.state(transition.to).first_of_hash != self.state(from).first_of_hash
            && (has_decided || self.simulator.assignment.is_none());
        let sent = self.outbox(after(cause, is_free && !is_changed));
        transition.sent = self.outboxes.intern(sent);
        let view = self.state(transition.to).view;
        let label = Label::of(self.simulator, (&step, is_outdated), (effects, of_epochs), view);
        let is_seen = self.sees_every_step
            || matches!(self.collisions.identity, Identity::EachText)
            || view != view_before
            || !label.is_plain();
        transition.is_invisible = is_free && !is_seen && !transition.is_decision;
        transition.label = self.labels.intern(label);
        Ok(Some((transition, outcomes)))
    }
}

fn with_choice(step: &Step, choice: u8) -> Step {
    let mut step = step.clone();
    if let Some(chosen) = step.choice_mut() {
        *chosen = choice;
    }
    step
}
