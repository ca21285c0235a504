//! Calls between nodes.

use crate::{Service, locked};
use highwater_nodes::Id;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::{fmt, mem};
use tokio::sync::oneshot;

/// A node's links to the others. Clones are the same links.
pub struct Links<S: Service>(Arc<Mutex<State<S::Call, S::Reply>>>);

struct State<C, R> {
    last: CallId,
    sent: Sent<C, R>,
    waiting: BTreeMap<u64, oneshot::Sender<R>>,
}

/// A reply to a node's earlier life must not answer a call of this one.
#[derive(Clone, Copy)]
pub(crate) struct CallId {
    life: u64,
    pub number: u64,
}

/// Messages, each after its receiver.
type Sent<C, R> = Vec<(Id, Envelope<C, R>)>;

/// A call or its reply, as a message.
#[derive(Clone)]
pub struct Envelope<C, R> {
    pub(crate) call: CallId,
    pub(crate) content: Content<C, R>,
}

#[derive(Clone)]
pub(crate) enum Content<C, R> {
    Call(C),
    Reply(R),
}

impl<C: fmt::Debug, R: fmt::Debug> fmt::Debug for Envelope<C, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.content {
            Content::Call(call) => write!(f, "{call:?} #{}", self.call.number),
            Content::Reply(reply) => write!(f, "reply {reply:?} #{}", self.call.number),
        }
    }
}

impl<S: Service> Clone for Links<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S: Service> fmt::Debug for Links<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Links").finish_non_exhaustive()
    }
}

impl<S: Service> Links<S> {
    pub(crate) fn new(life: u64) -> Self {
        let last = CallId { life, number: 0 };
        Self(Arc::new(Mutex::new(State { last, sent: Vec::new(), waiting: BTreeMap::new() })))
    }

    /// Calls [`Service::serve`] at another node, and waits for the reply. The call and the reply are each a message that
    /// a step delivers, drops or duplicates. If one is lost, this waits forever, so use a timeout as on a real network.
    ///
    /// As an `async fn` does, it sends nothing until it is polled.
    pub fn call(&self, to: Id, call: S::Call) -> impl Future<Output = S::Reply> + Send + use<S> {
        let links = self.clone();
        async move {
            match links.expect_reply(links.post(to, call)).await {
                Ok(reply) => reply,
                Err(_) => std::future::pending().await,
            }
        }
    }

    /// Sends a call, and ignores its reply.
    pub fn send(&self, to: Id, call: S::Call) {
        self.post(to, call);
    }

    fn post(&self, to: Id, call: S::Call) -> u64 {
        let state = &mut *locked(&self.0);
        state.last.number += 1;
        state.sent.push((to, Envelope { call: state.last, content: Content::Call(call) }));
        state.last.number
    }

    fn expect_reply(&self, number: u64) -> oneshot::Receiver<S::Reply> {
        let ((reply, replied), state) = (oneshot::channel(), &mut *locked(&self.0));
        state.waiting.retain(|_, caller| !caller.is_closed());
        state.waiting.insert(number, reply);
        replied
    }

    pub(crate) fn reply(&self, to: Id, call: CallId, reply: S::Reply) {
        locked(&self.0).sent.push((to, Envelope { call, content: Content::Reply(reply) }));
    }

    /// Hands a reply to its caller, if that still waits.
    pub(crate) fn complete(&self, call: CallId, reply: S::Reply) {
        let state = &mut *locked(&self.0);
        if call.life == state.last.life
            && let Some(caller) = state.waiting.remove(&call.number)
        {
            let _ = caller.send(reply);
        }
    }

    pub(crate) fn take_sent(&self) -> Sent<S::Call, S::Reply> {
        mem::take(&mut locked(&self.0).sent)
    }
}
