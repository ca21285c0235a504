//! Connects nodes in another process to the simulator.

use crate::interface::faults::Attribute;
use crate::world::declarations::{Draw, Hosted};
use crate::world::setup::Role;
use crate::{Fault, Io, Node, Nodes};
use highwater_engine::vocabulary::events::OUTPUT;

impl Hosted {
    /// Applies the description to a model that is otherwise complete.
    pub fn describe<N: Node>(self, model: &mut Nodes<N>) {
        let setup = &mut model.setup;
        let roles = [&mut setup.replica].into_iter().chain(&mut setup.controller);
        for (role, (actions, chooses)) in roles.zip(self.roles) {
            *role = Role { actions, chooses, is_replayed: !self.reports_state, ..*role };
        }
        if let Some(log) = &mut setup.log {
            log.epoch = self.epoch.unwrap_or(log.epoch);
            log.is_zero_ambiguous = self.is_zero_ambiguous;
        }
        model.search.lengths = self.lengths.clone().unwrap_or(N::LENGTHS);
        model.search.seeds = self.seeds;
        setup.is_hosted = true;
        // The leak is bounded, because a process runs only one program.
        setup.declared = Box::leak(Box::new(self));
    }

    /// The model with one of [`Hosted::draws`].
    ///
    /// # Errors
    /// The entry names no parameter, or a value that its parameter cannot have.
    pub fn drawn<N: Node>(model: &Nodes<N>, draw: &Draw) -> Result<Nodes<N>, String> {
        let mut model = model.clone();
        let parameters = Nodes::common_parameters();
        for (name, value) in draw {
            let parameter = parameters.iter().find(|it| it.name() == name);
            let parameter = parameter.ok_or_else(|| format!("there is no parameter {name:?}"))?;
            parameter.set(&mut model, value).map_err(|why| format!("{name}: {why}"))?;
        }
        Ok(model)
    }

    /// Reports that the node has checked one of [`Hosted::invariants`], and how it is violated, if it is.
    pub fn check<N: Node>(io: &mut Io<'_, N>, name: &str, violation: Option<&str>) {
        let invariant = io.context.setup.declared.properties().find(|it| it.name() == name);
        io.context.effects.checks.extend(invariant.map(|it| (it, violation.map(str::to_owned))));
    }

    /// Attaches what the node has printed to this step in reports.
    pub fn print<N: Node>(io: &mut Io<'_, N>, lines: &[Box<str>]) {
        let actor = Some(io.context.setup.host_index(io.id()));
        if let Some(story) = &mut io.context.story {
            for line in lines {
                story.happen(&OUTPUT, actor, [(&**line).into()]);
            }
        }
    }

    /// The number of the node's writes that a power loss can still take.
    pub fn unsynced<N: Node>(io: &Io<'_, N>) -> usize {
        io.disk.unsynced()
    }

    /// The content of the node's disk.
    pub fn disk<'i, N: Node>(io: &'i Io<'_, N>) -> Option<&'i N::Disk> {
        io.disk.read()
    }

    /// In a restart, an incarnation number from 1. It exceeds that of every earlier process of the node that has sent a
    /// message.
    pub fn restart<N: Node>(io: &Io<'_, N>) -> Option<u64> {
        io.context.effects.is_restart.then(|| io.context.shared.wire.next_id().0 + 1)
    }

    /// Counts a start of the node, and returns the number of its earlier ones; 0 if this run does not count them.
    #[doc(hidden)]
    pub fn restarts<N: Node>(io: &mut Io<'_, N>) -> u16 {
        if io.context.setup.counts_restarts { io.nonce() } else { 0 }
    }

    /// Whether this run ends with steady writes, or with a liveness test of [`Nodes::responsive`].
    pub fn ends_under_load<N: Node>(io: &Io<'_, N>) -> bool {
        io.context.setup.ends_under_load
    }

    /// Whether this step is one of a warm start, a recovery or a liveness test.
    pub fn is_driven<N: Node>(io: &Io<'_, N>) -> bool {
        io.context.effects.is_driven
    }

    /// Whether a report shows this step.
    pub fn is_told<N: Node>(io: &Io<'_, N>) -> bool {
        io.context.story.is_some()
    }

    /// The names that [`Hosted::untested_faults`] can have.
    pub fn reported_faults() -> Vec<&'static str> {
        Fault::with(Attribute::Reported).map(Fault::name).collect()
    }

    /// Makes the present faults the model's defaults. `list` is the text by which the program has changed them.
    pub fn declare_faults<N: Node>(model: &mut Nodes<N>, list: &str) {
        let is_whole = !list.is_empty() && !list.trim_start().starts_with(['+', '-']);
        model.claims.states_controller_fault = is_whole || list.contains(Fault::Controller.name());
        model.claims.declared_faults = model.setup.faults;
    }

    /// Whether the messages of a link can arrive in any order.
    #[doc(hidden)]
    pub fn reorders<N: Node>(io: &Io<'_, N>) -> bool {
        !io.context.setup.is_fifo()
    }

    /// The seed of the run.
    pub fn seed<N: Node>(io: &Io<'_, N>) -> u32 {
        io.context.setup.seed
    }

    /// The hidden inputs of a step: the node's clock in microseconds, the step's choice, and the number of the disk
    /// operation that fails, or 0.
    pub fn circumstances<N: Node>(io: &Io<'_, N>) -> (Option<u64>, u8, u8) {
        let local = io.context.shared.local(io.id());
        (local.clock, io.context.choice, local.failing)
    }
}
