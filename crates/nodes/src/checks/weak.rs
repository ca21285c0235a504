//! `leader-writes` and `weak-reads`: what requests at weak levels promise.

use crate::checks::logs::Logs;
use crate::interface::log_view::value_in;
use crate::{Answer, Id, Level, LogView, Request, Value};
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_invariants::distributed::weak_reads::{self, Flaw};
use highwater_invariants::{Entry, Evidence, ReadLevel, View, clone_in_place};

/// The weak requests of a run: all writes, and the open reads.
#[derive(Debug, Default)]
pub(super) struct WeakRequests {
    all: Vec<Weak>,
    sources: Vec<Source>,
}

clone_in_place!(WeakRequests: copied { all } cloned { sources });

/// A log that a leader has had while a `LEADER` read was open. Another node may pass on an answer from it.
#[derive(Clone, Hash, Debug)]
struct Source {
    request: Request,
    node: Id,
    values: Vec<Value>,
    /// The number of values that it had applied.
    applied: usize,
}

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
    pub(super) fn ask(&mut self, (request, level): (Request, Level), node: Id, log: &LogView) {
        let applied = request.value().is_none().then_some((node, applied_entries(log)));
        self.all.push(Weak { request, level, is_open: true, leaders: Set::new(), applied });
    }

    #[inline]
    pub(super) fn has(&self, request: Request) -> bool {
        self.all.iter().any(|it| it.request == request)
    }

    pub(super) fn level(&self, request: Request) -> Option<Level> {
        self.all.iter().find(|it| it.request == request).map(|it| it.level)
    }

    /// Notes which open writes a node has after a step. `has_led` tells whether it led before that step.
    pub(crate) fn read_view(&mut self, node: Id, log: &LogView, has_led: bool) {
        for weak in self.all.iter_mut().filter(|it| it.is_open && (log.leads || has_led)) {
            if weak.request.value().is_some_and(|value| position(&log.entries, value).is_some()) {
                weak.leaders.insert(node);
            }
        }
    }

    /// Notes the logs of the leaders after a step, for the `LEADER` reads that are still open.
    pub(crate) fn note_sources(&mut self, logs: &Logs) {
        for weak in self.all.iter().filter(|it| it.level == Level::Leader && it.applied.is_some()) {
            for leader in logs.alive().iter().filter(|&it| logs.of(it).leads) {
                let request = weak.request;
                let node = Id::new(leader.index());
                let log = logs.of(leader);
                let applied = values_among(log, applied_entries(log));
                let mut known =
                    self.sources.iter_mut().filter(|it| (it.request, it.node) == (request, node));
                // A log that has only grown needs no second entry.
                let values = || values_of(&log.entries);
                match known.rfind(|it| values().take(it.values.len()).eq(it.values.iter().copied()))
                {
                    Some(source) => {
                        source.values.extend(values().skip(source.values.len()));
                        source.applied = applied.min(source.applied);
                    }
                    None => self.sources.push(Source {
                        request,
                        node,
                        values: values().collect(),
                        applied,
                    }),
                }
            }
        }
    }

    /// Checks the answer to a weak request. `history` is given if reads claim to return only committed values.
    pub(super) fn answer(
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
                let is_relayed = self.sources.iter().any(|source| {
                    let prefix = || prefix_of(answer, source.values.iter().copied());
                    source.request == request
                        && source.node != node
                        && weak_reads::flaw(ReadLevel::Leader, true, prefix(), source.applied)
                            .is_none()
                });
                self.sources.retain(|it| it.request != request);
                // A node without a log passes on the answer of another, whose log may have changed since.
                let own = log_of(logs, node).filter(|_| !is_relayed);
                answer.serves().then(|| weak.wrong_read(answer, node, own, history))??
            }
        };
        let level = format!("{:?}", weak.level).to_uppercase();
        let words = format!("the {level} {request:?} {} at {node}, but {why}", answer.in_words());
        Some(Evidence::told(kind, words))
    }

    /// A digest for the fingerprint, under the current symmetry renaming.
    pub(super) fn digest(&self) -> Option<u128> {
        self.all
            .iter()
            .map(digest)
            .chain(self.sources.iter().map(digest))
            .reduce(u128::wrapping_add)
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

    /// `own` is the log of the node, if the answer must come from it.
    fn wrong_read(
        self,
        answer: &Answer,
        node: Id,
        own: Option<&LogView>,
        history: Option<&[Entry]>,
    ) -> Option<Wrong> {
        if let Some(own) = own {
            let level =
                if self.level == Level::Leader { ReadLevel::Leader } else { ReadLevel::Local };
            let applied = self.applied.filter(|&(taker, _)| taker == node).map_or(0, |it| it.1);
            let prefix = prefix_of(answer, values_of(&own.entries));
            if let Some(flaw) =
                weak_reads::flaw(level, own.leads, prefix, values_among(own, applied))
            {
                let values: Vec<_> = values_of(&own.entries).collect();
                let why = match flaw {
                    Flaw::AtFollower => {
                        "that node does not lead, and no leader can have given it that answer"
                            .into()
                    }
                    Flaw::NotInLog => format!("its log has {values:?}"),
                    Flaw::Behind => {
                        format!("it had applied {} before", values[prefix.unwrap_or_default()])
                    }
                };
                return Some((flaw.kind(), why));
            }
        }
        let is_uncommitted = history.is_some_and(|it| prefix_of(answer, values_of(it)).is_none());
        is_uncommitted.then(|| ("weak-read-not-committed", "that is not committed".into()))
    }
}

fn log_of(logs: &Logs, node: Id) -> Option<&LogView> {
    (node != Id::CONTROLLER).then(|| logs.of(node.into())).filter(|log| !log.is_absent)
}

fn applied_entries(log: &LogView) -> usize {
    log.applied().map_or(log.committed.entries(), |it| it.entries)
}

fn values_of(log: &[Entry]) -> impl Iterator<Item = Value> {
    log.iter().copied().filter_map(value_in)
}

/// The number of values among the first entries of a log.
fn values_among(log: &LogView, entries: usize) -> usize {
    values_of(&log.entries[..entries.min(log.entries.len())]).count()
}

fn position(log: &[Entry], value: Value) -> Option<usize> {
    log.iter().rposition(|&entry| value_in(entry) == Some(value))
}

/// The number of values at the beginning of a log that a read stands for; `None` if it is no such prefix.
fn prefix_of(answer: &Answer, mut values: impl Iterator<Item = Value>) -> Option<usize> {
    match answer {
        Answer::Value(Some(last)) => values.position(|it| it == *last).map(|index| index + 1),
        Answer::Log(all) => values.take(all.len()).eq(all.iter().copied()).then_some(all.len()),
        _ => Some(0),
    }
}
