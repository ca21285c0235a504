//! What the checks of a run remember.

use crate::checks::{self, Checks};
use crate::progress::Unjudged;
use crate::{Node, Nodes};
use highwater_engine::property::{Listed, Property, PropertyGhost};

/// The list [`Node::PROPERTIES`]. Its numbers follow those of the built-in invariants.
pub(crate) struct Own;

impl<N: Node> Listed<Nodes<N>> for Own {
    const LIST: &'static [Property<Nodes<N>>] = N::PROPERTIES;
    const FIRST: usize = checks::FREE;
}

pub(crate) type OwnGhost<N> = PropertyGhost<Nodes<N>, Own>;

/// Ghost state of all checks.
pub struct Ghost<N: Node> {
    pub(crate) checks: Checks,
    /// What its recovery has not judged.
    pub(crate) unjudged: Unjudged,
    pub(crate) own: OwnGhost<N>,
}

impl<N: Node> std::fmt::Debug for Ghost<N> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        (&self.checks, &self.own).fmt(f)
    }
}

highwater_invariants::clone_in_place!(Ghost<N: Node>: copied {} cloned { checks, unjudged, own });
