//! States and the steps between them, as numbers.

use std::collections::{BTreeMap, HashMap};

/// A step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Edge {
    /// The state that it leads to.
    pub to: u32,
    /// Index of its operation among the offered ones.
    pub operation: u32,
    /// A bit mask. From the lowest bit up, it marks the fairness conditions that select this step. From the highest bit
    /// down, it marks the promises about steps whose condition is false for this step.
    pub fair: u64,
}

/// All steps that change the state, by the state in which they begin.
#[derive(Clone, Debug, Default)]
pub struct Graph {
    blocks: Vec<Block>,
    /// The enabled fairness conditions of each state, one bit each.
    enabled: Vec<u64>,
    /// The first distinct kinds of steps, by number.
    kinds: Vec<Kind>,
    /// The number of each of these kinds. Never iterated: its order is random.
    numbers: HashMap<Kind, u16>,
    /// Number of steps, including those that change nothing.
    steps: usize,
}

/// The index of an operation, and [`Edge::fair`].
type Kind = (u32, u64);

/// Stands for a kind that came after all numbers were taken.
const UNNUMBERED: u16 = u16::MAX;

/// Number of states in a block.
const BLOCK: usize = 1 << 14;

/// The steps of [`BLOCK`] states. A single list would be copied as it grows, and need twice the memory meanwhile.
#[derive(Clone, Debug, Default)]
struct Block {
    /// Index of the first step of each state, with one more element at the end.
    starts: Vec<u32>,
    edges: Vec<Packed>,
    /// The kinds without a number, by the index of their step.
    unnumbered: BTreeMap<u32, Kind>,
}

/// A step in six bytes: the next state, in two halves, and an index into `kinds`.
#[derive(Clone, Copy, Debug)]
struct Packed {
    to: [u16; 2],
    kind: u16,
}

impl Graph {
    /// Adds the next state, with its steps.
    pub fn add(&mut self, steps: impl IntoIterator<Item = Edge>) {
        let state = self.len();
        if state.is_multiple_of(BLOCK) {
            self.blocks.push(Block { starts: vec![0], ..Block::default() });
        }
        let Block { starts, edges, unnumbered } = &mut self.blocks[state / BLOCK];
        let mut enabled = 0;
        for Edge { to, operation, fair } in steps {
            self.steps += 1;
            if to as usize == state {
                continue;
            }
            enabled |= fair;
            let kind = match self.numbers.get(&(operation, fair)) {
                Some(&kind) => kind,
                None if self.kinds.len() < UNNUMBERED.into() => {
                    let kind = self.kinds.len() as u16;
                    self.kinds.push((operation, fair));
                    self.numbers.insert((operation, fair), kind);
                    kind
                }
                None => {
                    unnumbered.insert(edges.len() as u32, (operation, fair));
                    UNNUMBERED
                }
            };
            edges.push(Packed { to: [(to >> 16) as u16, to as u16], kind });
        }
        starts.push(edges.len() as u32);
        if starts.len() > BLOCK {
            edges.shrink_to_fit();
        }
        self.enabled.push(enabled);
    }

    /// Number of states.
    pub fn len(&self) -> usize {
        self.enabled.len()
    }

    /// Whether there are no states.
    pub fn is_empty(&self) -> bool {
        self.enabled.is_empty()
    }

    /// Number of steps, including those that change nothing.
    pub fn steps(&self) -> usize {
        self.steps
    }

    /// The steps from a state that change it.
    pub fn edges(&self, state: u32) -> impl Iterator<Item = Edge> {
        let block = &self.blocks[state as usize / BLOCK];
        let place = state as usize % BLOCK;
        (block.starts[place]..block.starts[place + 1]).map(move |index| {
            let Packed { to: [high, low], kind } = block.edges[index as usize];
            let kind = self.kinds.get(usize::from(kind));
            let &(operation, fair) = kind.unwrap_or_else(|| &block.unnumbered[&index]);
            Edge { to: u32::from(high) << 16 | u32::from(low), operation, fair }
        })
    }

    /// The fairness conditions with an enabled operation in a state.
    pub fn enabled(&self, state: u32) -> u64 {
        self.enabled[state as usize]
    }

    /// All states from which `ends` can be reached through `allowed` states, including `ends`.
    pub(super) fn leading_to(&self, ends: &[u32], allowed: &dyn Fn(u32) -> bool) -> Vec<bool> {
        // The predecessors of all states, in one list. For each state, `free` first has the number of its predecessors,
        // then the next free index for them.
        let all = || {
            (0..self.len() as u32).flat_map(|from| self.edges(from).map(move |it| (from, it.to)))
        };
        let allowed = || all().filter(|&(_, to)| allowed(to));
        let mut free = vec![0_u32; self.len() + 1];
        for (_, to) in allowed() {
            free[to as usize + 1] += 1;
        }
        for place in 1..free.len() {
            free[place] += free[place - 1];
        }
        let mut before = vec![0; free[self.len()] as usize];
        for (from, to) in allowed() {
            before[free[to as usize] as usize] = from;
            free[to as usize] += 1;
        }
        let mut leads = vec![false; self.len()];
        let mut todo = ends.to_vec();
        while let Some(state) = todo.pop() {
            if !std::mem::replace(&mut leads[state as usize], true) {
                let place = state as usize;
                // `free` has advanced to the end of each state's predecessors, where those of the next state begin.
                let begin = if place == 0 { 0 } else { free[place - 1] };
                todo.extend(&before[begin as usize..free[place] as usize]);
            }
        }
        leads
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_number_of_kinds_and_conditions_is_kept() {
        let edge =
            |state: u32| Edge { to: state + 1, operation: state % 7, fair: u64::from(state) << 9 };
        let mut graph = Graph::default();
        (0..70_000).for_each(|state| graph.add([edge(state), edge(state + 1)]));
        for state in 0..70_000 {
            assert!(graph.edges(state).eq([edge(state), edge(state + 1)]), "{state}");
            assert_eq!(graph.enabled(state), edge(state).fair | edge(state + 1).fair);
        }
    }
}
