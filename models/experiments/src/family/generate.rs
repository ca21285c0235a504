//! Random client requests and faults that every protocol understands.

use highwater_base::dice::Dice;
use highwater_invariants::ReadLevel;

/// A kind of fault.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Trouble {
    /// A node crashes, and keeps its data.
    Crash,
    /// A node crashes, and loses its unsynced data.
    PowerLoss,
    /// A node is isolated from all others, and later reconnected.
    CutOff,
    /// An operator makes another node the leader. In protocols with elections, time passes instead, so that the nodes
    /// can elect one.
    FailOver,
}

impl Trouble {
    /// All kinds of faults.
    pub const ALL: [Self; 4] = [Self::Crash, Self::PowerLoss, Self::CutOff, Self::FailOver];

    /// The name in reports.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Crash => "crashes",
            Self::PowerLoss => "power loss",
            Self::CutOff => "nodes cut off",
            Self::FailOver => "fail-overs",
        }
    }
}

/// The read levels. Reads of the first level name a node.
pub(crate) const LEVELS: [ReadLevel; 3] =
    [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable];

/// A step of a generated run. Nodes are given by their index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ask {
    /// A client writes a new value.
    Write {
        /// The key.
        key: usize,
    },
    /// A client reads at one of the three levels.
    Read {
        /// The key.
        key: usize,
        /// The index of the level: LOCAL, LEADER or LINEARIZABLE.
        level: usize,
        /// The node, for local reads.
        node: usize,
    },
    /// Time advances by one tick.
    Tick,
    /// A fault begins at a node.
    Begin(Trouble, usize),
    /// The fault ends: a stopped node restarts, an isolated one is reconnected.
    End(Trouble, usize),
}

/// Number of keys.
pub(super) const KEYS: usize = 2;

/// Draws `asks` steps for `nodes` nodes, with faults of these kinds.
pub(super) fn draw(dice: &mut Dice, troubles: &[Trouble], nodes: usize, asks: usize) -> Vec<Ask> {
    let one = |_| {
        let node = dice.below(nodes as u32) as usize;
        let key = dice.below(KEYS as u32) as usize;
        match dice.below(20) {
            0..=6 => Ask::Write { key },
            7..=11 => Ask::Read { key, level: dice.below(LEVELS.len() as u32) as usize, node },
            12..=14 => Ask::Tick,
            _ if troubles.is_empty() => Ask::Tick,
            15..=17 => Ask::Begin(dice.pick(troubles), node),
            _ => Ask::End(dice.pick(troubles), node),
        }
    };
    (0..asks).map(one).collect()
}
