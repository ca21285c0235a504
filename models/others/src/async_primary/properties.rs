//! The properties of a primary and its replicas, including some that the protocol does not promise.

use crate::async_primary::prelude::*;

properties! {
    AsyncPrimaryModel, showing in_words, usual: |_, name: &str| {
        !matches!(name, "acknowledged-survives" | "fresh-reads" | "no-split-brain")
    };
    /// A guarantee that operations can break.
    pub enum Promise in |state: &State| state.checks;
    "one-history", "two nodes at the same offset of the same history have the same data, in memory and on disk",
        if |_, state| any_pair_at_same_offset(state, |_, _| true) => |_, state| !any_pair_at_same_offset(state, |one, other| !state.has_same_data(one, other));
    "no-write-left-out", "every node has all writes of one history up to some offset",
        if |_, state| state.replicas.iter().any(|it| it.image.offset > Offset::ZERO)
            => |_, state| state.replicas.iter().all(|it| it.image.is_whole);
    "stale-changes-nothing" = StaleIgnored,
        "messages of another primary, generation or history than the current one change nothing";
    "never-back" = NewerKept, "within one history, a replica loses writes only in its own crash";
    "convergence" = EqualAtRest,
        "once idle, every node that the primary reaches has the primary's offset and data";
    "quiescence" = ComesToRest, "without new operations the nodes become idle";
    "acknowledged-survives" = WriteStays,
        "acknowledged writes survive crashes and promotions (not promised)";
    "fresh-reads" = ReadFresh, "every node answers reads with the primary's latest data (not promised)";
    "no-split-brain" = ReadOfHistory,
        "no node answers a read from a history that the primary has left (not promised)";
}

/// The images of all nodes, in memory and on disk.
fn images(state: &State) -> impl Iterator<Item = Image> {
    state.replicas.iter().flat_map(|replica| [replica.image, replica.durable])
}

/// Whether `predicate` holds for any two images at the same nonzero offset of the same history.
fn any_pair_at_same_offset(state: &State, predicate: impl Fn(Image, Image) -> bool) -> bool {
    images(state).enumerate().any(|(place, one)| {
        one.offset > Offset::ZERO
            && images(state).skip(place + 1).any(|other| one.is_at(other) && predicate(one, other))
    })
}
