//! Followers fetch from their leader.

use crate::kraft::broker::{Broker, Fetcher, Progress};
use crate::kraft::high_watermark::Answer;
use crate::kraft::ids::BrokerId;
use crate::kraft::messages::{Fetch, Fetched, Message};
use crate::kraft::rules::Protection;
use crate::kraft::settings::View;
use crate::kraft::state::KraftState;

impl Broker {
    /// Returns `epoch` and its end offset. If the log lacks that epoch, returns the closest earlier epoch and its end.
    fn end_of_epoch(&self, epoch: u8, leads: bool) -> (u8, u8) {
        let is_current = leads && self.known.leader_epoch == epoch;
        if self.end == 1 || epoch == self.last_epoch() || is_current {
            return (epoch, self.end);
        }
        let records = self.records();
        let later = records.iter().position(|record| record.epoch > epoch);
        let earlier = records.iter().map(|record| record.epoch).filter(|&other| other <= epoch);
        // The published models do not define the end of an epoch without later records, and never need it. Here, it is
        // the log end.
        (earlier.max().unwrap_or(epoch), later.map_or(self.end, |place| place as u8 + 1))
    }
}

impl KraftState {
    /// Whether a follower has everything that its leader could send, as far as both know.
    fn have_converged(&self, leader: BrokerId, follower: BrokerId) -> bool {
        let (leading, following) = (self.broker(leader), self.broker(follower));
        let known = leading.followers[follower.index()];
        let is_known = Progress { end: following.end, broker_epoch: following.broker_epoch };
        leading.end == following.end
            && leading.high_watermark == following.high_watermark
            && known == is_known
    }

    pub(super) fn may_fetch(&self, own: BrokerId, leader: BrokerId) -> bool {
        let broker = self.broker(own);
        broker.runs()
            && broker.known.leader == Some(leader)
            && broker.fetchers[leader.index()].is_some()
            && self.fetches[own.index()][leader.index()].is_none()
            && own != leader
            && !self.have_converged(leader, own)
    }

    pub(super) fn fetch(&mut self, own: BrokerId, leader: BrokerId) {
        let broker = self.broker_mut(own);
        let (broker_epoch, leader_epoch) = (broker.broker_epoch, broker.known.leader_epoch);
        let Some(fetcher) = &mut broker.fetchers[leader.index()] else { return };
        fetcher.is_delayed = false;
        let (offset, last_fetched_epoch) = (fetcher.offset, fetcher.last_fetched_epoch);
        let request = Fetch::Request { broker_epoch, leader_epoch, offset, last_fetched_epoch };
        self.fetches[own.index()][leader.index()] = Some(request);
    }

    /// Removes the message in flight between a follower's fetcher and a leader.
    pub(super) fn take_fetch(&mut self, follower: BrokerId, leader: BrokerId) -> Option<Fetch> {
        let fetch = self.fetches[follower.index()][leader.index()].take()?;
        if self.settings.view == View::None {
            self.handled.insert(Message::Fetch { follower, leader, fetch });
        }
        Some(fetch)
    }

    pub(super) fn may_answer_fetch(&self, own: BrokerId, follower: BrokerId) -> bool {
        let fetch = self.fetches[follower.index()][own.index()];
        self.broker(own).runs() && matches!(fetch, Some(Fetch::Request { .. }))
    }

    pub(super) fn answer_fetch(&mut self, own: BrokerId, follower: BrokerId) {
        let Some(Fetch::Request {
            broker_epoch,
            leader_epoch: asked_in,
            offset,
            last_fetched_epoch,
        }) = self.take_fetch(follower, own)
        else {
            return;
        };
        let progress = Progress { end: offset, broker_epoch };
        let broker = self.broker(own);
        let leader_epoch = broker.known.leader_epoch;
        let outcome = if !broker.leads() || leader_epoch != asked_in {
            match leader_epoch {
                _ if leader_epoch < asked_in => Fetched::UnknownLeaderEpoch,
                _ if leader_epoch > asked_in => Fetched::FencedLeaderEpoch,
                _ => Fetched::NotLeaderOrFollower,
            }
        } else {
            let (epoch, end) = broker.end_of_epoch(last_fetched_epoch, true);
            if epoch < last_fetched_epoch || end < offset {
                if !self.settings.rules.has(Protection::DivergingFetch) {
                    self.note_progress(own, follower, progress);
                }
                Fetched::Diverging { epoch, end }
            } else {
                self.note_progress(own, follower, progress);
                Fetched::Records(self.broker(own).get(offset))
            }
        };
        let high_watermark = self.broker(own).high_watermark;
        let response = Fetch::Response { leader_epoch, offset, high_watermark, outcome };
        self.fetches[follower.index()][own.index()] = Some(response);
    }

    /// Records a follower's log end at the leader, whose HW may then advance.
    fn note_progress(&mut self, leader: BrokerId, follower: BrokerId, progress: Progress) {
        let broker = self.broker_mut(leader);
        broker.followers[follower.index()] = progress;
        let (known, end) = (broker.known, broker.end);
        self.lag.note_end(follower, progress.end);
        if self.may_commit(known.isr) {
            let new = self.committed_end(leader, known.maximal_isr, end);
            self.advance(leader, new, Answer::Acknowledged);
        }
    }

    pub(super) fn may_take_records(&self, own: BrokerId, leader: BrokerId) -> bool {
        let fetch = self.fetches[own.index()][leader.index()];
        self.broker(own).runs() && matches!(fetch, Some(Fetch::Response { .. }))
    }

    pub(super) fn take_records(&mut self, own: BrokerId, leader: BrokerId) {
        let Some(Fetch::Response { leader_epoch, offset, high_watermark, outcome }) =
            self.take_fetch(own, leader)
        else {
            return;
        };
        let owns = self.settings.rules.has(Protection::FetcherOwns);
        let broker = self.broker_mut(own);
        let fetcher = broker.fetchers[leader.index()];
        let is_expected = broker.known.leader_epoch == leader_epoch
            && fetcher.is_some_and(|fetcher| fetcher.offset == offset);
        // Brokers used to truncate their log after a diverging answer, even if the leader had changed since
        // (KAFKA-13207).
        let is_late = !is_expected && !owns && matches!(outcome, Fetched::Diverging { .. });
        if !is_expected && !is_late {
            return;
        }
        let next = match outcome {
            Fetched::UnknownLeaderEpoch
            | Fetched::FencedLeaderEpoch
            | Fetched::NotLeaderOrFollower => {
                fetcher.map(|fetcher| Fetcher { is_delayed: true, ..fetcher })
            }
            Fetched::Diverging { epoch, end } => {
                let (own_epoch, own_end) = broker.end_of_epoch(epoch, false);
                broker.truncate(if own_epoch == epoch { own_end.min(end) } else { own_end });
                Some(broker.next_fetch())
            }
            Fetched::Records(record) => {
                if let Some(record) = record {
                    broker.append(record);
                }
                if high_watermark <= broker.end {
                    broker.high_watermark = high_watermark;
                }
                let epoch = fetcher.map_or(0, |fetcher| fetcher.last_fetched_epoch);
                let last_fetched_epoch = record.map_or(epoch, |record| record.epoch);
                Some(Fetcher { last_fetched_epoch, ..broker.next_fetch() })
            }
        };
        // A fetcher that was removed meanwhile is not restored.
        if fetcher.is_some() {
            broker.fetchers[leader.index()] = next;
        }
    }
}
