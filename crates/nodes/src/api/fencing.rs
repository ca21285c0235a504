//! The further epochs of a protocol with a controller.

use crate::claims::epochs::EpochAccess;
use crate::interface::log_view::epoch_of;
use crate::{Assigning, Assignment, Id, LogNode, Node, Nodes};
use highwater_invariants::distributed::{self, Decision, Known};

/// The epochs beside the leader epoch that a message carries, or that a node knows.
///
/// The *controller epoch* numbers the controller's decisions; Kafka calls it the partition epoch. A *broker epoch*
/// numbers the processes of one broker. A proposal made in controller epoch 7, which adds a broker's third process to
/// the ISR, carries both:
///
/// ```
/// use highwater::nodes::{Epochs, Id};
///
/// let proposal = Epochs::new().with_controller(7).with_broker(Id::new(2), 3);
/// assert_ne!(proposal, Epochs::new().with_controller(7));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Epochs(pub(crate) distributed::Epochs);

impl Epochs {
    /// No epochs.
    #[inline]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the controller epoch.
    ///
    /// # Panics
    /// If the epoch is negative, or 2³² or more.
    #[must_use]
    #[inline]
    pub fn with_controller(mut self, epoch: impl TryInto<u32>) -> Self {
        self.0.controller = Some(epoch_of(epoch).0);
        self
    }

    /// Sets the epoch of a broker.
    ///
    /// # Panics
    /// For the controller, and if the epoch is negative, or 2³² or more.
    #[must_use]
    #[inline]
    pub fn with_broker(self, broker: Id, epoch: impl TryInto<u32>) -> Self {
        self.with_brokers([(broker, epoch)])
    }

    /// Sets the epochs of several brokers.
    ///
    /// # Panics
    /// As [`Epochs::with_broker`].
    #[must_use]
    #[inline]
    pub fn with_brokers<E: TryInto<u32>>(mut self, all: impl IntoIterator<Item = (Id, E)>) -> Self {
        all.into_iter().for_each(|(broker, epoch)| {
            assert!(broker != Id::CONTROLLER, "the controller is no broker; use `with_controller`");
            self.0.set_broker(broker.into(), epoch_of(epoch).0);
        });
        self
    }
}

/// A replica or a controller that compares further [`Epochs`], for [`Nodes::with_fencing`].
pub trait Fencing: Node {
    /// The latest epochs that the node knows. A controller shows an epoch once it may tell others of it.
    fn known_epochs(&self) -> Epochs;

    /// The epochs of a message to a node of this type. If the node knows a later value of any, it must ignore the
    /// message. So leave out an epoch that is there only to inform.
    fn epochs_of(from: Id, message: &Self::Message) -> Epochs;

    /// The assignment that a replica has been told for its controller epoch, if it keeps that. The controller is not
    /// asked, because it is [`Assigning`].
    fn metadata(&self) -> Option<Assignment> {
        None
    }
}

impl<N: Node> Nodes<N> {
    /// Includes [`Nodes::with_assignment`], and extends `stale-epoch-rejection` to the further [`Epochs`]:
    ///
    /// * A message of an earlier epoch changes no log, HW, epoch, ISR or leader. Only the controller may begin a new
    ///   controller epoch when it refuses one.
    /// * The controller's epoch never decreases. A replica's view of it decreases only if the replica restarts.
    /// * A controller epoch names one assignment, at all nodes.
    ///
    /// # Panics
    /// Unless it follows [`Nodes::with_controller`].
    #[must_use]
    #[track_caller]
    pub fn with_fencing<C>(mut self) -> Self
    where
        N: LogNode + Fencing,
        C: Assigning + Fencing,
    {
        assert!(self.setup.controller.is_some(), "call `with_controller` before `with_fencing`");
        self.claims.fencing = Some(&const { EpochAccess::of::<N, C>() });
        self.claims.declares_fencing = self.claims.fencing;
        self.with_assignment::<C>()
    }
}

impl EpochAccess {
    const fn of<N: Fencing, C: Assigning + Fencing>() -> Self {
        fn known(node: &impl Fencing, assignment: Option<Assignment>) -> Known {
            let decision = assignment.map(|it| Decision(it.epoch, it.leader, it.isr));
            Known { epochs: node.known_epochs().0, decision }
        }
        Self {
            known: [
                |node| node.downcast_ref::<N>().map(|it| known(it, it.metadata())),
                |node| node.downcast_ref::<C>().map(|it| known(it, Some(it.assignment()))),
            ],
            carried: [
                |from, message| Some(N::epochs_of(from, message.get()?).0),
                |from, message| Some(C::epochs_of(from, message.get()?).0),
            ],
        }
    }
}
