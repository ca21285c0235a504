//! The steps of the controller, leaders and followers.

use crate::kip::names::Replica;
use highwater_engine::operations;

operations! {
    /// An atomic step. Replicas by number, epochs from 0.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum Step {
        /// the controller removes a replica from the ISR; if it leads, it is deposed
        ControllerShrinkIsr "the controller removes {replica} from the ISR" { replica: u8 as Replica },
        /// the controller makes an ISR member the leader
        ControllerElectLeader "the controller elects {replica}" { replica: u8 as Replica },
        /// a replica learns that it was elected
        BecomeLeader "the leader of epoch {epoch} learns that it leads" { epoch: u8 },
        /// a leader adds a replica to the ISR
        LeaderExpandIsr "{leader} adds {replica} to the ISR" {
            leader: u8 as Replica,
            replica: u8 as Replica,
        },
        /// a leader removes a replica from the ISR
        LeaderShrinkIsr "{leader} removes {replica} from the ISR" {
            leader: u8 as Replica,
            replica: u8 as Replica,
        },
        /// a leader, perhaps a deposed one, appends a record
        LeaderWrite "{leader} appends a record" { leader: u8 as Replica },
        /// a leader, perhaps a deposed one, advances its high watermark by one
        LeaderAdvanceHw "{leader} advances its HW" { leader: u8 as Replica },
        /// a replica learns that another one leads, and truncates its log
        BecomeFollower "{replica} follows the leader of epoch {epoch}" {
            replica: u8 as Replica,
            epoch: u8,
        },
        /// a follower fetches the next record
        FollowerFetch "{follower} fetches from {leader}" {
            follower: u8 as Replica,
            leader: u8 as Replica,
        },
        /// a follower truncates its log, because a fetch showed that it diverges
        FollowerTruncate "{follower} truncates its log to match {leader}" {
            follower: u8 as Replica,
            leader: u8 as Replica,
        },
    }
}
