//! `leader-writes` and `weak-reads`: what requests at weak levels promise.

use crate::checks::logs::Logs;
use crate::log_view::value_in;
use crate::{Answer, Id, Level, LogView, Request, Value};
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_invariants::{Entry, Evidence, clone_in_place};

/// The weak requests of a run: all writes, and the open reads.
#[derive(Debug, Default)]
pub(super) struct WeakRequests {
    all: Vec<Weak>,
}

clone_in_place!(WeakRequests: copied { all } cloned {});

#[derive(Clone, Copy, Hash, Debug)]
struct Weak {
    request: Request,
    level: Level,
    is_open: bool,
    /// For an open write: the nodes that have had it in their logs while they led.
    leaders: Set<Id>,
    /// For a read: the node that has taken it, and the number of entries that it had applied.
    applied: Option<(Id, usize)>,
}

impl WeakRequests {
    /// Notes a request. `log` is that of its node before the step.
    pub fn ask(&mut self, (request, level): (Request, Level), node: Id, log: &LogView) {
        let applied = log.applied().map_or(log.committed.entries(), |it| it.entries);
        let applied = request.value().is_none().then_some((node, applied));
        self.all.push(Weak { request, level, is_open: true, leaders: Set::new(), applied });
    }

    #[inline]
    pub fn has(&self, request: Request) -> bool {
        self.all.iter().any(|it| it.request == request)
    }

    /// Notes which open writes a node has after a step. `has_led` tells whether it led before that step.
    pub fn look(&mut self, node: Id, log: &LogView, has_led: bool) {
        for weak in self.all.iter_mut().filter(|it| it.is_open && (log.leads || has_led)) {
            if weak.request.value().is_some_and(|value| position(&log.entries, value).is_some()) {
                weak.leaders.insert(node);
            }
        }
    }

    /// Checks the answer to a weak request. `history` is given if reads claim to return only committed values.
    pub fn answer(
        &mut self,
        (node, request, answer): (Id, Request, &Answer),
        logs: &Logs,
        history: Option<&[Entry]>,
    ) -> Option<Evidence> {
        let index = self.all.iter().position(|it| it.request == request)?;
        let weak = self.all.swap_remove(index);
        let (kind, why) = match request {
            Request::Write(value) => {
                self.all.push(Weak { is_open: false, leaders: Set::new(), ..weak });
                answer.serves().then(|| weak.wrong_write(value, node, logs))??
            }
            Request::Read(_) => {
                answer.serves().then(|| weak.wrong_read(answer, node, logs, history))??
            }
        };
        let level = format!("{:?}", weak.level).to_uppercase();
        let words = format!("the {level} {request:?} {} at {node}, but {why}", answer.in_words());
        Some(Evidence::told(kind, words))
    }

    /// A digest for the fingerprint, under the current symmetry renaming.
    pub fn digest(&self) -> Option<u128> {
        self.all.iter().map(digest).reduce(u128::wrapping_add)
    }
}

/// The kind of a violation, and its reason.
type Wrong = (&'static str, String);

impl Weak {
    /// Another node may pass on the leader's answer, at any later time.
    fn wrong_write(self, value: Value, node: Id, logs: &Logs) -> Option<Wrong> {
        if self.leaders.is_empty() {
            return Some(("answered-before-append", "no leader has had it in its log".into()));
        }
        let is_gone = log_of(logs, node).is_some_and(|it| position(&it.entries, value).is_none());
        (self.leaders.contains(&node) && is_gone)
            .then(|| ("answered-after-loss", "its log has lost that value".into()))
    }

    fn wrong_read(
        self,
        answer: &Answer,
        node: Id,
        logs: &Logs,
        history: Option<&[Entry]>,
    ) -> Option<Wrong> {
        // A node without a log passes on the answer of another, whose log may have changed since.
        if let Some(own) = log_of(logs, node) {
            if self.level == Level::Leader && !own.leads {
                return Some(("read-at-follower", "that node does not lead".into()));
            }
            let values = || own.entries.iter().copied().filter_map(value_in);
            let Some(length) = prefix_of(answer, &own.entries) else {
                let all: Vec<_> = values().collect();
                return Some(("read-not-in-log", format!("its log has {all:?}")));
            };
            let applied = self.applied.filter(|&(taker, _)| taker == node).map_or(0, |it| it.1);
            let mut applied = own.entries.iter().take(applied).copied().filter_map(value_in);
            if let Some(missing) = applied.nth(length) {
                return Some(("read-behind-own-hw", format!("it had applied {missing} before")));
            }
        }
        let is_uncommitted = history.is_some_and(|it| prefix_of(answer, it).is_none());
        is_uncommitted.then(|| ("weak-read-not-committed", "that is not committed".into()))
    }
}

fn log_of(logs: &Logs, node: Id) -> Option<&LogView> {
    (node != Id::CONTROLLER).then(|| logs.of(node.into())).filter(|log| !log.is_absent)
}

fn position(log: &[Entry], value: Value) -> Option<usize> {
    log.iter().rposition(|&entry| value_in(entry) == Some(value))
}

/// The number of values at the beginning of a log that a read stands for; `None` if it is no such prefix.
fn prefix_of(answer: &Answer, log: &[Entry]) -> Option<usize> {
    let mut values = log.iter().copied().filter_map(value_in);
    match answer {
        Answer::Value(Some(last)) => values.position(|it| it == *last).map(|index| index + 1),
        Answer::Log(all) => values.take(all.len()).eq(all.iter().copied()).then_some(all.len()),
        _ => Some(0),
    }
}
