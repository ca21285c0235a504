//! Kernel events in words.

use crate::kernel::{DropReason, KernelEvent, Network};
use highwater_engine::panel::{EventKind, Look, Mark, Panel, Story, Tone, event_kinds};
use highwater_invariants::{NodeId, NodeSet};

/// Events that are shown merged with the same node's next event: here, a message's arrival is merged with its effect.
pub const DELIVERY: &[&str] = &["message_delivered"];
/// Events of cut and healed links, which are shown merged with the next event of the same node.
pub const LINKS: &[&str] = &["partition_added", "partition_healed"];

/// The event of a crash.
pub const CRASHES: EventKind = EventKind {
    labels: &["✖ crash"],
    tone: Tone::Bad,
    turns: &[(Look::Down, true), (Look::CutOff, false)],
    follows: LINKS,
    ..EventKind::new("", "")
};
/// The event of a restart.
pub const RESTARTS: EventKind = EventKind {
    labels: &["▲ restart", "▲ up"],
    tone: Tone::Good,
    turns: &[(Look::Down, false)],
    follows: LINKS,
    ..EventKind::new("", "")
};
/// The event of an isolation.
pub const IS_CUT_OFF: EventKind = EventKind {
    labels: &["╳ cut off", "╳ cut"],
    tone: Tone::Notable,
    turns: &[(Look::CutOff, true)],
    follows: LINKS,
    ..EventKind::new("", "")
};
/// The event of a reconnection.
pub const IS_REACHABLE: EventKind = EventKind {
    labels: &["○ reachable", "○ back"],
    tone: Tone::Good,
    turns: &[(Look::CutOff, false)],
    follows: LINKS,
    ..EventKind::new("", "")
};

event_kinds! {
    LINK_CUT = "partition_added", "the link {} {} is cut"
        { labels: &["╳ cut: {1}"], follows: &["partition_added"] };
    LINK_HEALED = "partition_healed", "the link {} {} is healed"
        { labels: &["○ healed: {1}"], follows: &["partition_healed"] };
}

/// Describes messages and links.
pub(super) fn tell_kernel<P>(
    event: &KernelEvent<P>,
    in_words: impl FnOnce(&P) -> String,
    name: impl Fn(NodeId) -> String,
    story: &mut Story,
) {
    match event {
        KernelEvent::MessageSent { id, source, destination, payload } => {
            story.send(id.0, source.index(), destination.index(), in_words(payload));
        }
        KernelEvent::MessageDelivered { id, .. } => story.deliver(id.0),
        KernelEvent::MessageDropped { id, destination, reason, .. } => {
            let why = match reason {
                DropReason::Partition => "the link was cut when it was sent",
                DropReason::PartitionAtDelivery => "the link was cut when it would arrive",
                DropReason::Fault => "the network lost it",
            };
            story.lose(id.0, id.0.into(), name(*destination), why);
        }
        KernelEvent::MessageDuplicated { id, .. } => story.duplicate(id.0),
        KernelEvent::MessageMoved { id, due } => story.postpone(id.0, due.0),
        KernelEvent::EventScheduled { .. } | KernelEvent::EventStarted { .. } => {}
        KernelEvent::PartitionAdded { source, destination, bidirectional }
        | KernelEvent::PartitionHealed { source, destination, bidirectional } => {
            let direction = if *bidirectional { "to and from" } else { "to" };
            let is_cut = matches!(event, KernelEvent::PartitionAdded { .. });
            let kind = if is_cut { &LINK_CUT } else { &LINK_HEALED };
            story.happen(kind, Some(source.index()), [direction.into(), name(*destination).into()]);
        }
    }
}

/// Draws the cut links between `nodes`.
pub fn draw_links<P: Copy>(network: &Network<P>, nodes: NodeSet, panel: &mut Panel) {
    panel.cut_links.clear();
    for node in nodes.iter() {
        let cut = network.cut_from(node).iter();
        panel.cut_links.extend(cut.map(|peer| (node.index(), peer.index())));
    }
}

/// The mark of the durable part of a log.
pub const SYNCED: Mark = Mark {
    name: "synced",
    meaning: "the last offset that survives a power loss",
    is_usually_the_end: true,
};
