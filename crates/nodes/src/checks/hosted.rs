//! What the checks read of nodes in another process.

use crate::checks::FREE;
use crate::world::World;
use crate::world::declarations::Hosted;
use highwater_invariants::PropertyId;

impl Hosted {
    #[inline]
    pub(crate) fn features_of<'w>(&self, world: &'w World, host_index: usize) -> &'w [u64] {
        self.features
            .and_then(|of| world.hosts[host_index].process.node().map(of))
            .unwrap_or_default()
    }

    pub(crate) fn properties(&self) -> impl Iterator<Item = PropertyId> {
        let numbered = (FREE..).zip(&self.invariants);
        numbered.map(|(number, &(name, statement))| PropertyId::new(number, name, statement))
    }
}
