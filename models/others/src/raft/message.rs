//! The messages between nodes.

use crate::raft::prelude::*;
use smallvec::SmallVec;

/// The number of a LINEARIZABLE read, from 1.
pub(crate) type ReadContext = u32;

/// The content of a message. Each has its sender's term.
#[allow(missing_docs, reason = "what fields are, the messages say")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Message {
    /// A candidate with this log asks for a vote.
    RequestVote { term: Term, log: EntryId },
    /// The answer to a `RequestVote`.
    Vote { term: Term, is_granted: bool },
    /// A pre-vote: after its election timeout, a node asks which peers would vote for it in the next term.
    Ask { term: Term, log: EntryId },
    /// The answer to a pre-vote; `asked` is the term of the node that asked.
    Answer { asked: Term, term: Term, is_yes: bool },
    /// A leader sends entries, or a heartbeat without entries.
    Append(Append),
    /// The answer to an `Append`.
    Appended(Appended),
}

/// A request to append a part of the leader's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Append {
    /// The leader's term.
    pub term: Term,
    /// The index before the first sent entry.
    pub previous: Index,
    /// The leader's log through the last sent entry. The entries after `previous` are sent.
    pub log: EntryId,
    /// The leader's commit index.
    pub commit_index: Index,
    /// The read for which the receiver confirms the leader.
    pub read: Option<ReadContext>,
}

/// The answer to an [`Append`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Appended {
    /// The receiver's term.
    pub term: Term,
    /// Whether the receiver accepted the entries.
    pub is_accepted: bool,
    /// The last index known to match the leader's log; 0 if refused.
    pub match_index: Index,
    /// If refused: the index to resend from.
    pub conflict_index: Index,
    /// The read of the [`Append`].
    pub read: Option<ReadContext>,
}

impl Message {
    /// The term in which it was sent.
    pub fn term(&self) -> Term {
        match *self {
            // A pre-vote's answer is stale only if both of its terms are.
            Self::Answer { asked, term, .. } => asked.max(term),
            Self::RequestVote { term, .. }
            | Self::Ask { term, .. }
            | Self::Vote { term, .. }
            | Self::Append(Append { term, .. })
            | Self::Appended(Appended { term, .. }) => term,
        }
    }

    /// The complete content, for traces.
    pub fn shown(self, history: &History) -> ShownMessage {
        let (known, sent) = match self {
            Self::RequestVote { log, .. } | Self::Ask { log, .. } => (log, SmallVec::new()),
            Self::Append(Append { log, previous, .. }) => {
                (history.through(log, previous), history.beyond(log, previous))
            }
            Self::Vote { .. } | Self::Answer { .. } | Self::Appended(_) => Default::default(),
        };
        let entries = sent.into_iter().map(|entry| history.get(entry)).collect();
        ShownMessage { message: self, known: history.get(known), entries }
    }
}

/// A message with its complete content, for traces.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownMessage {
    message: Message,
    /// The last entry of a candidate's log, or the entry before the sent ones.
    known: Entry,
    /// The sent entries.
    entries: Vec<Entry>,
}

impl Carried for ShownMessage {
    fn details(&self, sender: NodeId, names: &dyn TraceNames) -> Value {
        let (sender, known) = (names.node(sender), self.known);
        let question = |kind: &str, term: Term| {
            object! { names:
                type = kind, term, candidate_id = sender, last_log_index = known.index, last_log_term = known.term,
            }
        };
        match self.message {
            Message::RequestVote { term, .. } => question("request_vote", term),
            Message::Ask { term, .. } => question("pre_vote", term),
            Message::Vote { term, is_granted } => {
                object! { names: type = "request_vote_response", term, granted = is_granted }
            }
            Message::Answer { asked, term, is_yes } => object! { names:
                type = "pre_vote_response", asked, term, granted = is_yes,
            },
            Message::Append(Append { term, previous, commit_index, read, .. }) => object! { names:
                type = "append_entries", term, leader_id = sender, prev_log_index = previous,
                prev_log_term = known.term,
                entries = self.entries.iter().map(|it| it.to_json(it.index, names)).collect::<Value>(),
                leader_commit = commit_index, read_context = read,
            },
            Message::Appended(answer) => object! { names:
                type = "append_entries_response", term = answer.term, success = answer.is_accepted,
                match_index = answer.match_index, conflict_index = answer.conflict_index, read_context = answer.read,
            },
        }
    }

    fn in_words(&self, names: &dyn TraceNames) -> String {
        let (last_index, last_term) = (self.known.index, self.known.term);
        match self.message {
            Message::RequestVote { term, .. } => {
                format!("a request for votes in term {term}, log through {last_index}@{last_term}")
            }
            Message::Vote { term, is_granted: true } => format!("a vote in term {term}"),
            Message::Vote { term, is_granted: false } => format!("no vote in term {term}"),
            Message::Ask { term, .. } => {
                format!("the question who would vote for it after term {term}")
            }
            Message::Answer { term, is_yes: true, .. } => format!("yes in term {term}"),
            Message::Answer { term, is_yes: false, .. } => format!("no in term {term}"),
            Message::Append(Append { term, previous, commit_index: commit, .. }) => {
                let sent =
                    joined(self.entries.iter().map(|it| it.with_term(names)), ", ", "a heartbeat");
                format!("{sent} after index {previous} in term {term}, committed through {commit}")
            }
            Message::Appended(Appended { term, is_accepted: true, match_index, .. }) => {
                format!("acceptance through index {match_index} in term {term}")
            }
            Message::Appended(Appended { term, conflict_index, .. }) => {
                format!("refusal in term {term}, send from index {conflict_index}")
            }
        }
    }
}
