//! Openraft's network, on the simulated links.

use crate::{Replica, Types};
use highwater::nodes::Id;
use highwater_tokio::Links;
use openraft::error::{InstallSnapshotError, RPCError, RaftError, RemoteError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{EmptyNode, MessageSummary, Raft, RaftNetwork, RaftNetworkFactory, Vote};
use std::fmt;

#[derive(Clone)]
pub enum Call {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<u64>),
    Snapshot(InstallSnapshotRequest<Types>),
}

/// Some of openraft's replies cannot be cloned, so they are kept in parts.
#[derive(Clone)]
pub enum Reply {
    Appended,
    AppendedInPart(Option<openraft::LogId<u64>>),
    Conflict,
    HigherVote(Vote<u64>),
    Voted(VoteResponse<u64>),
    Installed(Result<Vote<u64>, InstallSnapshotError>),
}

impl Call {
    pub const fn vote(&self) -> &Vote<u64> {
        match self {
            Self::Append(call) => &call.vote,
            Self::Vote(call) => &call.vote,
            Self::Snapshot(call) => &call.vote,
        }
    }
}

/// Shorter than the derived texts, for pictures.
impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append(call) => write!(f, "Append {{ {} }}", call.summary()),
            Self::Vote(call) => {
                write!(f, "Vote {{ {}, last {} }}", call.vote, call.last_log_id.summary())
            }
            Self::Snapshot(call) => {
                write!(f, "Snapshot {{ {}, last {} }}", call.vote, call.meta.last_log_id.summary())
            }
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Appended => f.write_str("Appended"),
            Self::AppendedInPart(last) => write!(f, "AppendedInPart({})", last.summary()),
            Self::Conflict => f.write_str("Conflict"),
            Self::HigherVote(vote) => write!(f, "HigherVote({vote})"),
            Self::Voted(reply) => write!(
                f,
                "{}({})",
                if reply.vote_granted { "Granted" } else { "Denied" },
                reply.vote
            ),
            Self::Installed(Ok(vote)) => write!(f, "Installed({vote})"),
            Self::Installed(Err(error)) => write!(f, "NotInstalled({error})"),
        }
    }
}

pub async fn serve(raft: &Raft<Types>, call: Call) -> Option<Reply> {
    Some(match call {
        Call::Append(call) => match raft.append_entries(call).await.ok()? {
            AppendEntriesResponse::Success => Reply::Appended,
            AppendEntriesResponse::PartialSuccess(last) => Reply::AppendedInPart(last),
            AppendEntriesResponse::Conflict => Reply::Conflict,
            AppendEntriesResponse::HigherVote(vote) => Reply::HigherVote(vote),
        },
        Call::Vote(call) => Reply::Voted(raft.vote(call).await.ok()?),
        Call::Snapshot(call) => Reply::Installed(match raft.install_snapshot(call).await {
            Ok(reply) => Ok(reply.vote),
            Err(error) => Err(error.into_api_error()?),
        }),
    })
}

/// The links, and the node to call.
pub struct Network(pub Links<Replica>, pub Id);

type Sent<T, E = RaftError<u64>> = Result<T, RPCError<u64, EmptyNode, E>>;

impl RaftNetworkFactory<Types> for Network {
    type Network = Self;

    async fn new_client(&mut self, target: u64, _node: &EmptyNode) -> Self {
        Self(self.0.clone(), Id::new(target as usize - 1))
    }
}

/// Openraft has its own timeouts.
impl RaftNetwork<Types> for Network {
    async fn append_entries(
        &mut self,
        call: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Sent<AppendEntriesResponse<u64>> {
        Ok(match self.0.call(self.1, Call::Append(call)).await {
            Reply::Appended => AppendEntriesResponse::Success,
            Reply::AppendedInPart(last) => AppendEntriesResponse::PartialSuccess(last),
            Reply::Conflict => AppendEntriesResponse::Conflict,
            Reply::HigherVote(vote) => AppendEntriesResponse::HigherVote(vote),
            other => unreachable!("{other:?}"),
        })
    }

    async fn vote(&mut self, call: VoteRequest<u64>, _: RPCOption) -> Sent<VoteResponse<u64>> {
        let Reply::Voted(reply) = self.0.call(self.1, Call::Vote(call)).await else {
            unreachable!()
        };
        Ok(reply)
    }

    async fn install_snapshot(
        &mut self,
        call: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Sent<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
        let Reply::Installed(reply) = self.0.call(self.1, Call::Snapshot(call)).await else {
            unreachable!()
        };
        let remote =
            |error| RemoteError::new(crate::number(self.1), RaftError::APIError(error)).into();
        reply.map(|vote| InstallSnapshotResponse { vote }).map_err(remote)
    }
}
