//! The circumstances in which entries were committed.
//!
//! An answer can be late, and come from any node. So an acknowledgement is judged by the commit of its entry.

use crate::properties::min_insync_admission::{admits, shortfall};
use crate::vocabulary::{Entry, NodeId, NodeSet, Offset, View};
use std::collections::BTreeMap;
use std::ops::RangeBounds;

/// The copies that an entry needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Demand {
    /// The replicas that must all have it; empty in a protocol of majorities.
    pub isr: NodeSet,
    /// The smallest ISR, or else the size of a quorum.
    pub minimum: usize,
}

impl Demand {
    #[inline]
    pub(crate) fn is_met_by(self, copies: NodeSet) -> bool {
        shortfall(self.isr, self.minimum, copies).is_none()
    }

    /// Whether it has an ISR, with fewer members than the minimum.
    #[inline]
    pub(crate) fn has_small_isr(self) -> bool {
        !self.isr.is_empty() && !admits(self.isr, self.minimum)
    }
}

/// The first time that a node took an entry for committed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Commit {
    /// That node.
    pub node: NodeId,
    /// The entry.
    pub entry: Entry,
    /// The ISR and the minimum that were in force.
    pub demand: Demand,
    /// The nodes that had the entry.
    pub copies: NodeSet,
}

/// The commits with too few copies, by offset. All other committed entries may be acknowledged.
#[derive(Clone, Debug, Default)]
pub struct WeakCommits(pub BTreeMap<Offset, Commit>);

impl WeakCommits {
    /// The weak ones among the commits of `node` after the offset `from`. A step may change the demand and commit in
    /// either order, so it suffices to meet that `before` or that `after` it.
    pub fn among<V: View>(
        view: &V,
        node: NodeId,
        from: Offset,
        [before, after]: [Demand; 2],
    ) -> impl Iterator<Item = (Offset, Commit)> {
        let minimum = before.minimum.min(after.minimum);
        let offsets = (from.0 + 1..=view.high_watermark().0).map(Offset);
        let entries = offsets.map_while(move |offset| Some((offset, view.entry(node, offset)?)));
        entries.filter_map(move |(offset, entry)| {
            let copies = copies(view, offset, entry);
            let is_met = [after.isr, before.isr]
                .into_iter()
                .any(|isr| Demand { isr, minimum }.is_met_by(copies));
            (!is_met).then_some((
                offset,
                Commit { node, entry, demand: Demand { minimum, ..after }, copies },
            ))
        })
    }

    /// Forgets the commits at these offsets whose entries meet a leader's `demand` by now. A leader may advance its HW
    /// with a small ISR, and hold back the answer until the ISR has grown.
    pub fn review<V: View>(&mut self, view: &V, offsets: impl RangeBounds<Offset>, demand: Demand) {
        let met = self
            .0
            .range(offsets)
            .filter(|&(&offset, it)| demand.is_met_by(copies(view, offset, it.entry)));
        for offset in met.map(|(&offset, _)| offset).collect::<Vec<_>>() {
            self.0.remove(&offset);
        }
    }
}

/// The nodes that have had an entry.
#[inline]
pub(crate) fn copies<V: View>(view: &V, offset: Offset, entry: Entry) -> NodeSet {
    view.nodes().iter().filter(|&node| view.has_had(node, offset, entry)).collect()
}
