//! The properties of the protocol, including some that it does not promise.

use crate::wal::prelude::*;

properties! {
    WalModel, showing in_words, usual: |_, name: &str| {
        !matches!(name, "leader-writes-survive" | "any-standby-will-do" | "standbys-are-fresh")
    };
    "accepted-on-primary",
        "if only synchronous standbys are promoted, the primary has every accepted QUORUM write and all earlier writes",
        if has_accepted => accepted_on_primary;
    "accepted-on-standbys",
        "every accepted QUORUM write and all earlier writes are on the disk of every synchronous standby",
        if |model, state| has_accepted(model, state) && !state.synchronous.is_empty() => accepted_on_standbys;
    "one-history-per-timeline", "of two nodes on one timeline, one has a prefix of the other's log",
        if |_, state| state.nodes.iter().filter(|node| node.log != EntryId::START).count() > 1 => one_history_per_timeline;
    "disk-has-a-prefix", "the log on a node's disk is a prefix of its log in memory",
        if |_, state| state.nodes.iter().any(|node| node.durable != EntryId::START)
            => |_, state| state.nodes.iter().all(|it| state.history.begins_with(it.log, it.durable));
    "all-become-equal", "when all nodes are up and connected and no message is in flight, all logs are equal",
        if |_, state| state.is_healthy() && state.primary_log() != EntryId::START
            => |_, state| state.nodes.iter().all(|node| node.log == state.primary_log());
    "quorum-is-available", "with all nodes up and connected, a QUORUM write is accepted",
        if |model, state| state.promises.was_refused_while_healthy || has_accepted(model, state)
            => |_, state| !state.promises.was_refused_while_healthy;
    "leader-writes-survive", "a promotion loses no accepted LEADER write (not promised)",
        if has_promoted => |_, state| !state.promises.lost_leader_write;
    "any-standby-will-do",
        "every promoted standby has all accepted QUORUM writes (not promised for asynchronous ones)",
        if has_promoted => |_, state| !state.promises.lost_quorum_write;
    "standbys-are-fresh", "a read at a standby returns the primary's latest data (not promised)",
        if |_, state| state.promises.has_read => |_, state| !state.promises.has_stale_read;
}

/// All accepted writes, up to the last accepted QUORUM write. Promoting an asynchronous standby is allowed to lose
/// writes, so writes lost that way are omitted.
fn quorum_writes(state: &WalGroup) -> impl Iterator<Item = &Accepted> {
    state.promises.accepted.iter().filter(|write| write.is_quorum)
}

fn has_accepted(_: &WalModel, state: &WalGroup) -> bool {
    quorum_writes(state).next().is_some()
}

fn has_promoted(_: &WalModel, state: &WalGroup) -> bool {
    state.timeline.0 > 1
}

fn accepted_on_primary(_: &WalModel, state: &WalGroup) -> bool {
    quorum_writes(state).all(|write| write.is_in(&state.history, state.primary_log()))
}

fn accepted_on_standbys(_: &WalModel, state: &WalGroup) -> bool {
    let mut standbys = state.synchronous.iter().filter(|&node| node != state.primary);
    standbys.all(|standby| {
        let durable = state.nodes[standby].durable;
        quorum_writes(state).all(|write| write.is_in(&state.history, durable))
    })
}

fn one_history_per_timeline(_: &WalModel, state: &WalGroup) -> bool {
    let (history, nodes) = (&state.history, &state.nodes);
    nodes.iter().enumerate().all(|(place, one)| {
        let mut others = nodes.iter().skip(place + 1).filter(|it| it.timeline == one.timeline);
        others.all(|other| {
            history.begins_with(one.log, other.log) || history.begins_with(other.log, one.log)
        })
    })
}
