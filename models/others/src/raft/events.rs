//! Events of a group, with the names and fields of PROTOCOL.md section 10.

use crate::raft::prelude::*;

/// Why a node has become a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// A candidate has a higher term.
    HigherTermRequestVote,
    /// A voter has a higher term.
    HigherTermVoteResponse,
    /// Another node leads.
    AppendEntriesAuthority,
    /// A follower has a higher term.
    HigherTermAppendResponse,
    /// No quorum has answered the leader within an election timeout.
    NoQuorum,
}

impl Detail for Write {
    fn to_json(&self, names: &dyn TraceNames) -> Value {
        names.write_called(self.key, self.value).into()
    }

    fn put(&self, _name: &str, names: &dyn TraceNames, details: &mut Map<String, Value>) {
        self.key.put("key", names, details);
        self.value.put("value", names, details);
    }
}

details! {
    Reason: it, _names => it;
    Role: it, _names => it.name();
}

events! {
    /// An event of the protocol.
    pub enum Event(names) {
        NetworkCreated "network_created" { seed: u64 };
        GroupCreated "raft_group_created"
            { nodes: Vec<NodeId>, election_timeout_range: (u64, u64), heartbeat_interval: u64, seed: u64 };
        DeadlineReset "raft_election_deadline_reset" { node: NodeId, deadline: Tick, timeout: u64 };
        ElectionStarted "raft_election_started"
            { candidate: NodeId, term: Term, last_log_index: Index, last_log_term: Term }
            => candidate "stands for election in term {}"(term)
                { labels: &["stands, term {0}", "t{0}?"], tone: Tone::Notable };
        VoteDecided "raft_vote_decided"
            { voter: NodeId, candidate: NodeId, term: Term, granted: bool, up_to_date: bool }
            if (*granted) => voter "votes for {} in term {}"(candidate, term)
                { labels: &["votes for {0}", "votes"], follows: DELIVERY }
            => voter "does not vote for {} in term {}"(candidate, term) { labels: &["no vote"], follows: DELIVERY };
        BecameFollower "raft_became_follower"
            { node: NodeId, old_role: Role, old_term: Term, term: Term, reason: Reason }
            if (*old_role == Role::Leader) => node "leads no more, in term {}"(term) {
                labels: &["leads no more"],
                tone: Tone::Notable,
                turns: &[(Look::Leads, false)],
                follows: DELIVERY,
            };
        LeaderElected "raft_leader_elected" { leader: NodeId, term: Term, no_op_index: Index }
            => leader "leads in term {}"(term)
                { labels: &["leads, term {0}", "t{0}"], tone: Tone::Notable, turns: &[(Look::Leads, true)] };
        AppendAccepted "raft_append_accepted"
            { follower: NodeId, leader: NodeId, term: Term, match_index: Index, commit_index: Index };
        CommitAdvanced "raft_commit_advanced" { leader: NodeId, term: Term, commit_index: Index }
            => leader "commits through index {}"(commit_index) { labels: &["commits {0}"] };
        EntryApplied "raft_entry_applied" { node: NodeId, index: Index, term: Term, write: Option<Write> }
            as {
                node, index, term, key = write.map(|write| names.key(write.key)),
                value = write.map(|write| names.value(write.value)),
            }
            => node "applies index {}: {}"(index, write.map_or("a no-op".into(), |write| names.write_called(write.key, write.value)))
                { labels: &["applies {0}"] };
        ClientEntryAppended "raft_client_entry_appended" { leader: NodeId, term: Term, index: Index, write: Write }
            => leader "appends index {}, term {}"(index, term) { appends: true };
        ClientWriteResult "raft_client_write_result" { leader: NodeId, term: Term, index: Index, accepted: bool };
        ReadIndexStarted "raft_read_index_started" { leader: NodeId, term: Term, context: ReadContext };
        ReadIndexCompleted "raft_read_index_completed" { leader: NodeId, term: Term, context: ReadContext };
        ClientRead "raft_client_read"
            { leader: NodeId, level: ReadLevel, key: KeyId, value: Option<ValueId>, commit_index: Index }
            => leader "answers a read of {}: {}"(key, value) { labels: &["read: {1}"] };
        MessageIgnored "raft_message_ignored" { message_id: MessageId }
            as { message_id, reason = "endpoint_not_alive" }
            => "message {} is ignored: one of its ends is down"(message_id);
        NodeFsynced "raft_node_fsynced" { node: NodeId, durable_index: Index, current_term: Term };
        NodeCrashed "raft_node_crashed"
            { node: NodeId, current_term: Term, log_length: Index, lost_unfsynced: bool }
            => node "crashes" like CRASHES { turns: &[(Look::Down, true), (Look::Leads, false)], follows: &[] };
        NodeRestarted "raft_node_restarted" { node: NodeId, current_term: Term, log_length: Index }
            => node "restarts" like RESTARTS { follows: &[] };
        NodeIsolated "raft_node_isolated" { node: NodeId } => node "is cut off" like IS_CUT_OFF;
        NodeHealed "raft_node_healed" { node: NodeId } => node "is reachable again" like IS_REACHABLE;
    }
}
