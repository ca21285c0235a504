//! The actions of the published models, by their names.

use crate::kraft::ids::{BrokerId, Brokers, IsClean, Leader};
use highwater_engine::operations;

operations! {
    /// An atomic step, and how often random runs take it in proportion to others: faults are rare.
    ///
    /// `leader` is the leader after the step, in the controller's view; null if there is none. If several messages
    /// could be handled, `request` or `answer` says which one is: 0 is the one with the lowest epoch.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum Step: u32 {
        /// a broker that is down starts, and asks the controller to register it
        BrokerStart "broker {broker} starts and asks to be registered" { broker: BrokerId } = 4,
        /// the controller registers a broker under a new broker epoch, and unfences it
        ReceiveBrokerRegRequest "the controller registers broker {broker}, request #{request}; {leader} leads then" {
            broker: BrokerId,
            request: u8,
            leader: Leader,
        } = 8,
        /// a broker learns that it is registered, and runs
        ReceiveBrokerRegResponse "broker {broker} learns that it is registered, and runs" { broker: BrokerId } = 8,
        /// the heartbeat of a fenced broker arrives, and the controller unfences it
        UnfenceBroker "the controller unfences broker {broker}; {leader} leads then" {
            broker: BrokerId,
            leader: Leader,
        } = 4,
        /// the heartbeats of a broker fail to arrive, and the controller fences it
        FenceBroker "the controller fences broker {broker}; {leader} leads then" {
            broker: BrokerId,
            leader: Leader,
        } = 1,
        /// a broker reads the metadata log up to a record that concerns it
        ReceiveMetadataUpdate "broker {broker} reads the metadata log up to record {offset}" {
            broker: BrokerId,
            offset: u8,
        } = 8,
        /// a leader proposes an ISR to the controller: all replicas that have caught up, without `removed`
        SendAlterPartitionRequest "broker {broker} proposes an ISR of all that keep up, and removes {removed}" {
            broker: BrokerId,
            removed: Brokers,
        } = 4,
        /// the controller decides on a proposed ISR
        ReceiveAlterPartitionRequest "the controller decides on request #{request} of broker {broker}; {leader} leads then" {
            broker: BrokerId,
            request: u8,
            leader: Leader,
        } = 8,
        /// a leader receives the answer to its proposed ISR
        ReceiveAlterPartitionResponse "broker {broker} receives answer #{answer} to its request" {
            broker: BrokerId,
            answer: u8,
        } = 8,
        /// a follower sends a fetch to its leader
        SendFetchRequest "broker {broker} sends a fetch to broker {leader}" { broker: BrokerId, leader: BrokerId } = 8,
        /// a broker answers a fetch
        ReceiveFetchRequest "broker {broker} answers the fetch of broker {follower}" {
            broker: BrokerId,
            follower: BrokerId,
        } = 8,
        /// a follower receives the answer to its fetch
        ReceiveFetchResponse "broker {broker} receives the answer to its fetch from broker {leader}" {
            broker: BrokerId,
            leader: BrokerId,
        } = 8,
        /// a producer writes to a leader
        WriteRecordToLeader "a producer writes value {value} to broker {broker}" { broker: BrokerId, value: u8 } = 4,
        /// a broker goes down and loses its log
        DataLossShutdown "broker {broker} goes down and loses its log; {leader} leads then" {
            broker: BrokerId,
            leader: Leader,
        } = 1,
        /// a broker goes down and keeps its log; after an unclean shutdown it no longer knows its broker epoch
        NoDataLossShutdown "broker {broker} goes down {clean} and keeps its log; {leader} leads then" {
            broker: BrokerId,
            clean: IsClean,
            leader: Leader,
        } = 1,
        /// an administrator reassigns the partition to other replicas
        PerformPartitionReassignment "replicas to add: {adding}; to remove: {removing}; {leader} leads then" {
            adding: Brokers,
            removing: Brokers,
            leader: Leader,
        } = 1,
        /// a consumer reads all records that a broker offers
        ConsumerRead "a consumer reads at broker {broker}" { broker: BrokerId } = 4,
        /// a consumer asks a leader where the log ends
        ListOffsets "a consumer asks broker {broker} where the log ends" { broker: BrokerId } = 4,
        /// a follower takes over the leader's HW before it truncates its diverging log
        TakeHighWatermark "broker {broker} takes over the HW of broker {leader}, but has not truncated its log yet" {
            broker: BrokerId,
            leader: BrokerId,
        } = 8,
        /// a producer writes to a leader, and does not wait for followers
        WriteWithoutFollowers "a producer writes value {value} to broker {broker} with acks={acks}" {
            broker: BrokerId,
            value: u8,
            acks: u8,
        } = 2,
        /// the controller elects a leader that may lack records, because no other replica can lead
        UncleanRecovery "nobody can lead without losing records: the controller elects broker {leader}" {
            leader: BrokerId,
        } = 8,
    }
}

impl Step {
    /// The broker that the step concerns, if it concerns a single one.
    pub(super) const fn broker(self) -> Option<BrokerId> {
        match self {
            Self::BrokerStart { broker }
            | Self::ReceiveBrokerRegRequest { broker, .. }
            | Self::ReceiveBrokerRegResponse { broker }
            | Self::UnfenceBroker { broker, .. }
            | Self::FenceBroker { broker, .. }
            | Self::ReceiveMetadataUpdate { broker, .. }
            | Self::SendAlterPartitionRequest { broker, .. }
            | Self::ReceiveAlterPartitionRequest { broker, .. }
            | Self::ReceiveAlterPartitionResponse { broker, .. }
            | Self::SendFetchRequest { broker, .. }
            | Self::ReceiveFetchRequest { broker, .. }
            | Self::ReceiveFetchResponse { broker, .. }
            | Self::WriteRecordToLeader { broker, .. }
            | Self::DataLossShutdown { broker, .. }
            | Self::NoDataLossShutdown { broker, .. }
            | Self::ConsumerRead { broker }
            | Self::ListOffsets { broker }
            | Self::TakeHighWatermark { broker, .. }
            | Self::WriteWithoutFollowers { broker, .. } => Some(broker),
            Self::PerformPartitionReassignment { .. } | Self::UncleanRecovery { .. } => None,
        }
    }
}
