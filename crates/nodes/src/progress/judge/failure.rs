//! The ways in which healthy nodes can fail their clients.

use crate::progress::driver::{RequestKind, Sent};
use crate::{Id, Request};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Failure {
    Unanswered(Sent),
    /// A request from before the nodes had settled has no answer.
    Forgotten(Request, Id),
    /// No request of this kind succeeds.
    Refused(RequestKind),
    Lags(Id),
    StaysOut(Id),
    LeavesIsr(Id),
    /// It does not learn the HW.
    HwNotLearned(Id),
    Delayed(Delay),
}

/// A client waits too long beside a slow follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Delay {
    pub kind: RequestKind,
    /// `None` after a refusal.
    pub request: Option<Request>,
    /// The longest wait in the baseline run, and the bound that follows from it.
    pub usual: u64,
    pub bound: u64,
}

impl Failure {
    /// The request that has no answer.
    pub(crate) const fn request(self) -> Option<Request> {
        match self {
            Self::Unanswered(Sent { request, .. }) | Self::Forgotten(request, _) => Some(request),
            Self::Delayed(delay) => delay.request,
            _ => None,
        }
    }

    pub(crate) const fn node(self) -> Option<Id> {
        match self {
            Self::Unanswered(Sent { node, .. })
            | Self::Forgotten(_, node)
            | Self::Lags(node)
            | Self::StaysOut(node)
            | Self::LeavesIsr(node)
            | Self::HwNotLearned(node) => Some(node),
            Self::Refused(_) | Self::Delayed(_) => None,
        }
    }

    /// The kind of its violation, and its sentence.
    pub(crate) fn in_words(self) -> (&'static str, String) {
        match self {
            Self::Unanswered(Sent { request, kind, node, .. }) => (
                "request-not-answered",
                format!("{node} does not answer the {}{request:?}", kind.level_in_words()),
            ),
            Self::Forgotten(request, node) => {
                ("request-forgotten", format!("{node} never answers the earlier {request:?}"))
            }
            Self::Refused(kind) => {
                ("retries-never-succeed", format!("every {kind} is refused or fails"))
            }
            Self::Lags(node) => {
                ("healthy-replica-lags", format!("{node} does not get the committed entries"))
            }
            Self::StaysOut(node) => {
                ("healthy-replica-stays-out", format!("{node} does not join the ISR"))
            }
            Self::LeavesIsr(node) => {
                ("healthy-replica-leaves-isr", format!("{node} leaves the ISR"))
            }
            Self::Delayed(Delay { kind, bound, .. }) => (
                if kind.is_read {
                    "slow-replica-delays-reads"
                } else {
                    "slow-replica-delays-writes"
                },
                format!("a {kind} takes more than {bound} ticks"),
            ),
            Self::HwNotLearned(node) => ("hw-not-learned", format!("{node} does not learn the HW")),
        }
    }
}
