//! Sources of election timeouts (PROTOCOL.md section 3).

use crate::raft::prelude::*;

/// A source of election timeouts, shared by all nodes.
#[derive(Clone, Debug)]
pub enum Timeouts {
    /// No timeouts: operations start elections.
    Never,
    /// Given timeouts, in reverse order.
    Given(Vec<u64>),
    /// Drawn uniformly from a range.
    Drawn {
        /// Minimum and maximum, inclusive.
        ticks: (u64, u64),
        /// The state of the random generator.
        seed: u64,
    },
    /// Staggered timeouts: in each term a different node times out first, and the next node waits long enough for that
    /// election to finish. A group without further operations thus elects a leader within a few terms.
    InTurn {
        /// Number of nodes.
        nodes: usize,
        /// The shortest timeout.
        least_ticks: u64,
    },
}

impl Timeouts {
    /// The next timeout of a node in this term; 0 if the given ones are used up.
    pub fn draw(&mut self, node: NodeId, term: Term) -> u64 {
        match self {
            Self::Never => u64::MAX,
            Self::Given(ticks) => ticks.pop().unwrap_or(0),
            Self::Drawn { ticks: (low, high), seed } => {
                // SplitMix64, because it is short and works with any seed.
                *seed = seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
                let mixed = (*seed ^ *seed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
                let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
                *low + (mixed ^ mixed >> 31) % (*high - *low).saturating_add(1)
            }
            Self::InTurn { nodes, least_ticks } => {
                let turn = (node.index() + term as usize) % *nodes;
                *least_ticks * (turn as u64 + 1)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId::new(0);

    #[test]
    fn all_timeouts_of_a_range_are_drawn_and_no_others() {
        let mut timeouts = Timeouts::Drawn { ticks: (8, 14), seed: 7 };
        let drawn: std::collections::BTreeSet<_> =
            (0..200).map(|_| timeouts.draw(NODE, 0)).collect();
        assert!(drawn.into_iter().eq(8..=14));
        assert_eq!(Timeouts::Drawn { ticks: (9, 9), seed: 1 }.draw(NODE, 0), 9);
    }

    #[test]
    fn each_node_is_the_first_in_some_term() {
        let mut timeouts = Timeouts::InTurn { nodes: 3, least_ticks: 5 };
        for term in 0..3 {
            let turns = [0, 1, 2].map(|node| timeouts.draw(NodeId::new(node), term));
            assert_eq!(turns.iter().position(|&ticks| ticks == 5), Some((3 - term as usize) % 3));
        }
    }
}
