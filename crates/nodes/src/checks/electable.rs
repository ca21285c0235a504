//! `electable-has-committed`. Entries lost in a crash are excused, unless the controller hears from the restarted node
//! and then makes it electable.

use crate::checks::logs::Logs;
use crate::world::{Effects, Simulator, World};
use crate::{Id, MessageName, Step};
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_invariants::distributed::lacking;
use highwater_invariants::{Entry, Evidence, NodeId, NodeSet, View};

/// The kinds and the sentences of violations.
const ELECTABLE: (&str, &str) = (
    "electable-node-lacks-committed-entry",
    "{committed} was committed at offset {@offset}, but {node} has {found} there, and the controller may elect any of {nodes}",
);

const READMITTED: (&str, &str) = (
    "readmitted-node-lacks-committed-entry",
    "{committed} was committed at offset {@offset}, and {node} has lost it in a crash; the controller has heard from it since, and yet made it electable",
);

/// The nodes that the controller may elect, and what it could know of their losses.
#[derive(Clone, Debug, Default)]
pub(super) struct Electable {
    /// The electable nodes after the controller's last step.
    named: Set<Id>,
    /// Whether the controller is up. While it is down, it elects nobody.
    is_up: bool,
    /// The nodes that have lost entries in a crash, and have not fetched them again.
    lossy_nodes: Vec<LossyNode>,
}

#[derive(Clone, Debug)]
struct LossyNode {
    node: Id,
    /// Its messages to the controller that were in flight at its crash; `None` once a newer message has arrived.
    earlier: Option<Vec<MessageName>>,
    /// Whether the controller made it electable after that newer message.
    is_readmitted: bool,
}

impl Electable {
    #[inline]
    pub(super) fn nodes(&self) -> NodeSet {
        self.named.iter().filter(|_| self.is_up).map(NodeId::from).collect()
    }

    /// Records which nodes have lost entries, and whether the controller has heard from them since. `logs` are those
    /// after the step.
    #[inline]
    pub(super) fn note(&mut self, world: &World, step: &Step, effects: &Effects, logs: &Logs) {
        if logs.commits.lost().len() == 0 {
            return self.lossy_nodes.clear();
        }
        let has_lost = |id: Id| logs.commits.lost().any(|(node, ..)| node == id.into());
        let crashed = step.node().filter(|_| step.is_crash() || effects.has_stopped);
        self.lossy_nodes.retain(|it| has_lost(it.node) && Some(it.node) != crashed);
        if let Some(node) = step
            .node()
            .filter(|&id| has_lost(id) && self.lossy_nodes.iter().all(|it| it.node != id))
        {
            let wire = &world.shared.wire;
            let earlier = wire.messages().filter(|it| (it.from, it.to) == (node, Id::CONTROLLER));
            let earlier = Some(earlier.map(|it| wire.content(it).clone()).collect());
            self.lossy_nodes.push(LossyNode { node, earlier, is_readmitted: false });
        }
        if let (&Step::Deliver { from, to: Id::CONTROLLER, .. }, Some(message)) =
            (step, &effects.message)
            && let Some(lossy_node) = self.lossy_nodes.iter_mut().find(|it| it.node == from)
        {
            lossy_node.earlier.take_if(|all| !all.iter().any(|it| it.is_message(message)));
        }
    }

    /// Whether a node has lost entries, and the controller has had no newer message from it.
    pub(crate) fn is_unheard(&self, node: Id) -> bool {
        self.lossy_nodes.iter().any(|it| it.node == node && it.earlier.is_some())
    }

    /// Replaces the messages that were in flight at the crashes, for a caller that keeps track of them itself.
    pub(crate) fn set_earlier(&mut self, message: Option<&MessageName>) {
        for earlier in self.lossy_nodes.iter_mut().filter_map(|it| it.earlier.as_mut()) {
            *earlier = message.into_iter().cloned().collect();
        }
    }

    /// Asks the controller whom it may elect. Returns whether that has changed.
    pub(super) fn ask(&mut self, simulator: Simulator<'_>, world: &World) -> bool {
        let Some(ask) = simulator.electable else { return false };
        let before = (self.named, std::mem::take(&mut self.is_up));
        world.hosts[simulator.nodes].process.inspect(&mut |controller| {
            let nodes = ask(controller).expect("`with_electable` needs the type of the controller");
            self.named = nodes & Id::all(simulator.nodes).collect();
            self.is_up = true;
        });
        for lossy_node in &mut self.lossy_nodes {
            lossy_node.is_readmitted |=
                lossy_node.earlier.is_none() && (self.named - before.0).contains(&lossy_node.node);
        }
        before != (self.named, self.is_up)
    }

    /// The first electable node that lacks a committed entry without an excuse.
    #[inline]
    pub(super) fn lacking(&self, logs: &Logs, history: &[Entry]) -> Option<Evidence> {
        let readmitted = self.lossy_nodes.iter().filter(|it| it.is_readmitted);
        let readmitted: NodeSet = readmitted.map(|it| NodeId::from(it.node)).collect();
        let nodes = self.nodes();
        let has = |node, offset, entry| logs.entry(node, offset) == Some(entry);
        let has_had = |node, offset, entry| logs.has_had(node, offset, entry);
        lacking(logs, history, nodes, has_had, ELECTABLE)
            .or_else(|| lacking(logs, history, nodes.and(readmitted), has, READMITTED))
    }

    /// A digest for the fingerprint, under the current symmetry renaming; `None` if no node has lost entries.
    pub(super) fn digest(&self, is_renamed: bool) -> Option<u128> {
        let each = self.lossy_nodes.iter().map(|LossyNode { node, earlier, is_readmitted }| {
            let earlier = earlier
                .as_ref()
                .map(|all| all.iter().map(|it| it.digest(is_renamed)).fold(0, u128::wrapping_add));
            digest(&(node, earlier, is_readmitted, self.named.contains(node)))
        });
        each.reduce(u128::wrapping_add)
    }
}
