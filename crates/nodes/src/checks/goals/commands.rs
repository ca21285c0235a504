//! Whether each command of an operator has had an effect in a run. One that never has any tests nothing.

use crate::Step;
use crate::world::World;
use crate::world::setup::Setup;
use highwater_engine::symmetry::digest;

/// Maximum number of commands that are counted.
const COUNTED_MAX: usize = 64;

/// A bit for each of [`Setup::commands`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Commands {
    given: u64,
    with_effect: u64,
}

/// The names of the commands that are counted.
pub(super) fn counted(setup: &Setup) -> impl Iterator<Item = &'static str> {
    setup.commands().take(COUNTED_MAX)
}

impl Commands {
    /// What can be seen of the node of a command, unless this run has shown its effect already.
    #[inline]
    pub(crate) fn look(self, setup: &Setup, world: &World, step: &Step) -> Option<u128> {
        let Step::Act { node, .. } = *step else { return None };
        (bits_of(setup, step) & !self.with_effect != 0).then(|| {
            let host = &world.hosts[setup.host_index(node)];
            // The digest of a program's instance changes with every step.
            let state = if setup.is_hosted { digest(&host.fields()) } else { host.state_digest() };
            digest(&(state, world.shared.wire.next_id().0))
        })
    }

    /// Notes a command that has been applied, with the [look](Self::look) before it.
    pub(crate) fn note(&mut self, setup: &Setup, world: &World, step: &Step, before: u128) {
        let bits = bits_of(setup, step);
        self.given |= bits;
        // A simulation shows the effect only at its next tick.
        if world.simulation.is_some() || self.look(setup, world, step) != Some(before) {
            self.with_effect |= bits;
        }
    }

    /// For each command whether it was given, and then whether it had an effect: in the lowest bit.
    pub(super) fn bits(self, setup: &Setup) -> impl Iterator<Item = u64> {
        let number = counted(setup).count();
        [self.given, self.with_effect]
            .into_iter()
            .flat_map(move |it| (0..number).map(move |bit| it >> bit))
    }
}

fn bits_of(setup: &Setup, step: &Step) -> u64 {
    let Step::Act { action, .. } = step else { return 0 };
    counted(setup).enumerate().filter(|(_, name)| name == action).map(|(bit, _)| 1 << bit).sum()
}
