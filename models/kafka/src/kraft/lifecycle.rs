//! Brokers start, are registered, are fenced, and go down.

use crate::kraft::broker::{Known, Progress, Role, Status};
use crate::kraft::controller::Leaders;
use crate::kraft::high_watermark::Answer;
use crate::kraft::ids::{BROKERS_MAX, BrokerId};
use crate::kraft::messages::Message;
use crate::kraft::rules::Protection;
use crate::kraft::state::{KraftState, NO_OFFSET, Registration};

impl KraftState {
    pub(super) fn start(&mut self, own: BrokerId) {
        let incarnation = self.counters.incarnation;
        self.counters.incarnation += 1;
        let broker = self.broker_mut(own);
        broker.status = Status::Starting;
        broker.incarnation = incarnation;
        let broker_epoch = broker.broker_epoch;
        self.messages.insert(Message::Register { broker: own, incarnation, broker_epoch });
    }

    /// Registration requests of `own` that the controller would accept, the oldest incarnation first. Each comes with
    /// the leaders that are possible afterwards. Requests of incarnations that have stopped since are included.
    pub(super) fn registrations(
        &self,
        own: BrokerId,
    ) -> impl Iterator<Item = (Message, Leaders)> + '_ {
        let is_fenced = !self.unfenced.contains(own);
        let known = self.registrations[own.index()].incarnation;
        self.messages.iter().filter_map(move |message| match message {
            Message::Register { broker, incarnation, broker_epoch }
                if broker == own && (is_fenced || incarnation == known) =>
            {
                let leaders = if self.is_unclean(broker_epoch) {
                    self.leaders_with_unclean(own)
                } else {
                    self.leaders_with(own)
                };
                Some((message, leaders))
            }
            _ => None,
        })
    }

    /// Whether a broker that registers with this epoch may have lost its log.
    fn is_unclean(&self, broker_epoch: u8) -> bool {
        broker_epoch == 0 && self.settings.rules.has(Protection::UncleanRegistration)
    }

    pub(super) fn register(&mut self, request: Message, leader: Option<BrokerId>) {
        let Message::Register { broker, incarnation, broker_epoch } = request else { return };
        self.handle(request);
        self.counters.broker_epoch += 1;
        // This offset does not include the metadata record that this registration may write.
        let metadata_offset = self.metadata.len() as u8;
        if self.is_unclean(broker_epoch) {
            self.unfence_unclean(broker, leader);
        } else {
            self.unfence(broker, leader);
        }
        let broker_epoch = self.counters.broker_epoch;
        self.registrations[broker.index()] = Registration { broker_epoch, incarnation };
        let answer = Message::Registered { broker, incarnation, broker_epoch, metadata_offset };
        self.messages.insert(answer);
    }

    /// The answer to a broker that waits to be registered.
    pub(super) fn registered(&self, own: BrokerId) -> Option<Message> {
        let waiting = self.broker(own);
        if waiting.status != Status::Starting || waiting.is_registered {
            return None;
        }
        self.messages.iter().find(|message| {
            matches!(*message, Message::Registered { broker, incarnation, .. }
                if broker == own && incarnation == waiting.incarnation)
        })
    }

    pub(super) fn run(&mut self, answer: Message) {
        let Message::Registered { broker, broker_epoch, metadata_offset, .. } = answer else {
            return;
        };
        self.handle(answer);
        let broker = self.broker_mut(broker);
        broker.status = Status::Running;
        broker.broker_epoch = broker_epoch;
        broker.is_registered = true;
        broker.metadata_length = metadata_offset.saturating_sub(1);
        broker.known = Known::default();
    }

    pub(super) fn may_lose_log(&self, own: BrokerId) -> bool {
        let isr = self.partition().isr;
        let avoids = self.settings.rules.has(Protection::AvoidLastReplicaStanding);
        self.counters.data_loss_shutdowns < self.settings.data_loss_shutdowns
            && self.broker(own).is_up()
            && !(avoids && isr.contains(own) && isr.len() == 1)
    }

    pub(super) fn may_keep_log(&self, own: BrokerId, is_clean: bool) -> bool {
        self.counters.no_data_loss_shutdowns < self.settings.no_data_loss_shutdowns
            && self.broker(own).is_up()
            && (is_clean || self.is_kip_966())
    }

    pub(super) fn lose_log(&mut self, own: BrokerId, leader: Option<BrokerId>) {
        self.counters.data_loss_shutdowns += 1;
        self.shut_down(own, Status::OfflineDirty, leader);
        let broker = self.broker_mut(own);
        broker.broker_epoch = 0;
        broker.truncate(1);
        broker.high_watermark = 1;
        broker.epoch_start = 0;
    }

    pub(super) fn keep_log(&mut self, own: BrokerId, is_clean: bool, leader: Option<BrokerId>) {
        self.counters.no_data_loss_shutdowns += 1;
        self.shut_down(own, Status::OfflineClean, leader);
        // Before KIP-966 a broker epoch ends with the process.
        if !is_clean || !self.is_kip_966() {
            self.broker_mut(own).broker_epoch = 0;
        }
    }

    /// The common part of all shutdowns.
    fn shut_down(&mut self, own: BrokerId, status: Status, leader: Option<BrokerId>) {
        self.drop_fetches(own);
        let broker = self.broker(own);
        if broker.leads() {
            self.tell(own, broker.high_watermark..broker.end, Answer::Refused);
        }
        self.answer_waiting(own, u8::MAX, Answer::Refused);
        let broker = self.broker_mut(own);
        broker.status = status;
        broker.incarnation = 0;
        broker.is_registered = false;
        broker.role = Role::Nothing;
        broker.followers.fill(Progress::default());
        broker.proposed = None;
        self.counters.first_written[own.index()] = NO_OFFSET;
        self.fence(own, leader);
    }

    /// Breaks all connections of a broker: messages in flight are lost, and waiting fetchers retry.
    fn drop_fetches(&mut self, own: BrokerId) {
        self.broker_mut(own).fetchers = [None; BROKERS_MAX];
        for other in self.ids() {
            self.take_fetch(own, other);
            if self.take_fetch(other, own).is_some()
                && let Some(fetcher) = &mut self.broker_mut(other).fetchers[own.index()]
            {
                fetcher.is_delayed = true;
            }
        }
    }
}
