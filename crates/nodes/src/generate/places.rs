//! The feedback of guided runs: the places that a state is at.
//!
//! A state is at several, one for each kind of message in flight, say. If all kinds together made a place, nearly every
//! state would be a new one.

use crate::standing::{Facts, Standing, Standings, mixed};
use crate::world::{Effects, Simulator, World};
use crate::{Answer, Id, Step};
use highwater_base::panics::caught;
use highwater_invariants::{LeaderEpoch, MAX_NODES};

/// What a place consists of.
#[derive(Clone, Copy)]
pub(super) enum Family {
    /// The abstract state.
    State,
    /// A coarser one, with a request that waits at a node.
    Request,
    /// A coarser one, with a kind of message in flight, and what has happened at its ends since it was sent.
    Message,
    /// Two nodes that know different voters.
    Voters,
    /// With clocks: a leader that would answer a read at once, and how far others have gone without it.
    Lease,
    /// A kind of step, with a kind of message that is late for its node.
    Window,
}

impl Family {
    pub const COUNT: usize = 6;
}

/// A digest, with its family in the last three bits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Place(u64);

impl Place {
    pub const fn new(family: Family, digest: u64) -> Self {
        Self(digest << 3 | family as u64)
    }

    fn of_numbers(family: Family, numbers: &[usize]) -> Self {
        Self::new(family, numbers.iter().fold(0, |word, &it| mixed(word ^ it as u64)))
    }

    pub const fn family(self) -> usize {
        (self.0 & 7) as usize
    }
}

/// What a run remembers about its messages.
#[derive(Clone, Default)]
pub(super) struct Places {
    /// By the number of a message: the epoch of its sender.
    sent: Vec<LeaderEpoch>,
    /// For each host, the first message after its last restart.
    restarted: [u64; MAX_NODES + 1],
}

impl Places {
    #[inline]
    pub fn before(&mut self, simulator: Simulator<'_>, world: &World, step: &Step) {
        if let Step::Restart { node, .. } = *step {
            self.restarted[simulator.place(node)] = world.shared.wire.next_id().0;
        }
    }

    /// Takes the messages that a scene has left in flight.
    pub fn after_scene(&mut self, world: &World, standings: &Standings) {
        let (wire, known) = (&world.shared.wire, self.sent.len());
        self.sent.resize(wire.next_id().0 as usize, LeaderEpoch::default());
        for message in wire.messages().filter(|it| it.id.0 as usize >= known) {
            self.sent[message.id.0 as usize] = standings.of(message.from).epoch;
        }
    }

    /// Visits the places of the state after a scene, some of them more than once.
    pub fn visit(
        &mut self,
        simulator: Simulator<'_>,
        (world, standings): (&World, &Standings),
        mut visit: impl FnMut(Place),
    ) {
        let (facts, wire) = (standings.facts(), &world.shared.wire);
        visit(Place::new(Family::State, facts.state()));
        let coarse = facts.coarse();
        let state = coarse.state();
        for (request, node) in world.shared.clients.taken() {
            let request = u64::from(coarse.of(node)) << 1 | u64::from(request.value().is_some());
            visit(Place::new(Family::Request, state ^ mixed(request)));
        }
        if standings.all().iter().any(|it| !it.voters.is_empty()) {
            visit_voters(standings, coarse, &mut visit);
        }
        // Real code would have to be replayed for each trial.
        if world.shared.clocks.is_some() && !simulator.replica.is_replayed {
            visit_leases(simulator, world, standings, &mut visit);
        }
        for message in wire.messages() {
            let (epoch, kind) = (self.sent[message.id.0 as usize], wire.content(message).kind());
            let has_restarted = |node: Id| message.id.0 < self.restarted[simulator.place(node)];
            let now = standings.of(message.from).epoch;
            let ends = [epoch < now, epoch > now, has_restarted(message.to)];
            let word = ends.iter().fold(u64::from(kind), |word, &it| word << 1 | u64::from(it));
            visit(Place::new(Family::Message, state ^ mixed(word)));
        }
    }
}

fn visit_voters(standings: &Standings, facts: Facts, visit: &mut dyn FnMut(Place)) {
    let nodes =
        || Id::all(standings.all().len()).map(|node| (facts.of(node).into(), standings.of(node)));
    // A node whose last entry is committed has no change under way.
    for (of_one, one) in
        nodes().filter(|(_, it)| it.entries > it.committed && !it.voters.is_empty())
    {
        let later = nodes().filter(|(_, it)| it.last > one.last).count();
        for (of_other, other) in nodes().filter(|(_, it)| it.voters != one.voters) {
            let [all, fewer, more] =
                [one.voters, one.voters - other.voters, other.voters - one.voters]
                    .map(|it| it.len());
            let is_settled = usize::from(other.entries == other.committed);
            visit(Place::of_numbers(
                Family::Voters,
                &[of_one, of_other, all, fewer, more, later, is_settled],
            ));
        }
    }
}

fn visit_leases(
    simulator: Simulator<'_>,
    world: &World,
    standings: &Standings,
    visit: &mut dyn FnMut(Place),
) {
    let Some(read) = world.shared.clients.next_read() else { return };
    for node in Id::all(simulator.nodes).filter(|&node| standings.of(node).leads) {
        let leader = standings.of(node);
        let later = |holds: &dyn Fn(&Standing) -> bool| {
            standings.all().iter().filter(|it| it.epoch > leader.epoch && holds(it)).count()
        };
        let (step, mut effects) = (Step::Read { node, read, choice: 0 }, Effects::default());
        if later(&|_| true) > 0 {
            let _ = caught(|| world.clone().apply(simulator, &step, &mut effects, None));
        }
        if effects.answers.iter().any(|(_, _, answer)| *answer != Answer::Refused) {
            let numbers = [
                simulator.nodes,
                leader.voters.len(),
                later(&|_| true),
                later(&|it| it.entries >= leader.entries),
                later(&|it| it.leads),
                later(&|it| it.committed > leader.committed),
            ];
            visit(Place::of_numbers(Family::Lease, &numbers));
        }
    }
}
