//! The nodes behind the table's states. They take most of its memory, and are needed only for a new step. So the boxes
//! forget those that they have not used lately, and make them again by the steps that first led there.

use super::Table;
use crate::any_network::ids::{NodeStateId, TransitionId};
use crate::any_network::isolated;
use crate::world::{Effects, Host};
use highwater_invariants::Stamped;

/// How to make a node again.
#[derive(Clone, Copy)]
pub(super) enum Recipe {
    Step(TransitionId),
    /// Sync the disk of this state.
    Sync(NodeStateId),
}

impl Table<'_> {
    /// The node of a state, with its disk and its timers.
    #[inline]
    pub(in crate::any_network) fn host(&self, state: NodeStateId) -> &Stamped<Host> {
        self.hosts.get(state).map_or_else(|| self.remake(state), |host| host)
    }

    #[inline(never)]
    fn remake(&self, mut state: NodeStateId) -> &Stamped<Host> {
        let mut forgotten = Vec::new();
        let mut host = loop {
            if let Some(host) = self.hosts.get(state) {
                break host;
            }
            let recipe = self.state(state).recipe.expect("a node without a recipe is kept");
            forgotten.push((state, recipe));
            state = match recipe {
                Recipe::Step(step) => self.transitions[step].from,
                Recipe::Sync(from) => from,
            };
        };
        let host_index = self.state(state).host_index;
        let world = &mut self.world.clone();
        for (next, recipe) in forgotten.into_iter().rev() {
            isolated::load(world, self.view(state), host);
            match recipe {
                Recipe::Step(step) => {
                    let step = (self.view(state), &self.step_of(self.transitions[step]));
                    let effects = &mut Effects::default();
                    let _ = isolated::apply(self.unlimited_spec(), world, step, effects);
                }
                Recipe::Sync(_) => world.hosts[host_index].process.sync(),
            }
            let (made, own) = (&world.hosts[host_index], self.state(next));
            // This ends only the boxes. The exact search then reports the flaw.
            let known = self.numbers.get(&(made.state_digest(), own.view, 0));
            assert_eq!(known, Some(&own.first_of_hash), "a step is deterministic");
            (state, host) = (next, self.hosts.put_back(next, Box::new(made.clone())));
        }
        host
    }

    #[cfg(test)]
    pub(in crate::any_network) fn forgotten_hosts(&self) -> usize {
        self.states.ids().filter(|&it| self.hosts.get(it).is_none()).count()
    }

    /// Lets the node of a new state be forgotten. One that is down is kept, because it caches its log.
    pub(super) fn release(&mut self, state: NodeStateId, recipe: Recipe) {
        if let Some(kept) = self.hosts_kept
            && self.view(state).is_up
        {
            self.states[state].recipe = Some(recipe);
            self.hosts.release(state);
            // A large table returns to more of its nodes.
            self.hosts.trim(kept.max(self.states.len() / 5));
        }
    }
}
