//! The properties of the protocol: Raft's five safety guarantees, and those that clients observe.

use crate::raft::prelude::*;

properties! {
    RaftModel, showing in_words, usual: |model: &RaftModel, name: &str| match name {
        "leader-reads-are-fresh" => false,
        "majorities-go-on" => model.settings.rules.variant() == Variant::Hardened,
        _ => true,
    };
    /// A guarantee that operations can break.
    pub enum Promise in |group: &RaftGroup| group.promises.news;
    "election-safety" = OneLeader, "at most one leader is elected in a term";
    "leader-append-only" = LeaderAppends, "a leader never removes or changes entries of its own log";
    "log-matching", "two logs that have an entry with the same index and term are equal up to there",
        if |_, group| logs(group).filter(|&log| log != EntryId::START).count() > 1 => log_matching;
    "leader-completeness", "an entry committed in a term is in the log of every leader of a later term",
        if |_, group| led_since(group, group.promises.committed_in + 1).next().is_some() => leader_completeness;
    "state-machine-safety" = AppliedOnce, "no two nodes apply different entries at one index";
    "acknowledged-writes-stay",
        "an acknowledged write is in the log of every leader of its term or a later one",
        if has_leader_since_acknowledged => acknowledged_writes_stay;
    "linearizable-reads" = ReadFresh,
        "a LINEARIZABLE read returns the last write that a client knew of when the read began, or a later one";
    "durable-votes" = VoteStays, "a node votes only once per term, even after crashes";
    "stale-terms-change-nothing" = StaleChangesNothing,
        "a message of an older term than its receiver's changes nothing";
    "recovery" = Recovers, "once faults have stopped, a leader is elected and all logs become equal";
    "leader-reads-are-fresh" = LeaderReadFresh,
        "a LEADER read returns the last write that a client knew of, or a later one (not promised)";
    "majorities-go-on" = MajorityCommits,
        "while a majority is up and its links are intact, writes are committed (not promised by `published`)";
}

fn logs(group: &RaftGroup) -> impl Iterator<Item = EntryId> {
    group.members.iter().map(|member| member.log)
}

/// The logs of the leaders of `term` and later terms.
fn led_since(group: &RaftGroup, term: Term) -> impl Iterator<Item = EntryId> {
    let leaders = group.members.iter().filter(move |it| it.leads() && it.term >= term);
    leaders.map(|leader| leader.log)
}

fn leader_completeness(_: &RaftModel, group: &RaftGroup) -> bool {
    let (history, promises) = (&group.history, &group.promises);
    led_since(group, promises.committed_in + 1)
        .all(|log| history.begins_with(log, promises.committed))
}

fn has_leader_since_acknowledged(_: &RaftModel, group: &RaftGroup) -> bool {
    let acknowledged = group.promises.acknowledged;
    acknowledged != EntryId::START
        && led_since(group, group.history.get(acknowledged).term).next().is_some()
}

fn acknowledged_writes_stay(_: &RaftModel, group: &RaftGroup) -> bool {
    let (history, acknowledged) = (&group.history, group.promises.acknowledged);
    led_since(group, history.get(acknowledged).term)
        .all(|log| history.begins_with(log, acknowledged))
}

/// An entry's id identifies its whole prefix, so comparing the last entry that two logs should share is enough.
fn log_matching(_: &RaftModel, group: &RaftGroup) -> bool {
    let history = &group.history;
    let matches = |one: EntryId, other: EntryId| {
        let common = history.last_index(one).min(history.last_index(other));
        let (one, other) = (history.through(one, common), history.through(other, common));
        // Find the last index with equal terms: both logs must have the same entry there.
        let mut pairs = history.backwards(one).zip(history.backwards(other));
        let same_term = pairs.find(|((_, one), (_, other))| one.term == other.term);
        same_term.is_none_or(|((one, _), (other, _))| one == other)
    };
    logs(group).enumerate().all(|(place, one)| {
        logs(group).skip(place + 1).all(|other| one == other || matches(one, other))
    })
}
