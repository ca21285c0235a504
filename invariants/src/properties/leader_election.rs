//! `leader-election`: what an election does (section 5 of the chapter).

use crate::invariant::{Finding, Invariant};
use crate::vocabulary::protocol::{Clause, ProtocolView, Reply, Request, Step};
use crate::vocabulary::{Event, Evidence, Fact, LeaderEpoch, NodeId, NodeSet, Offset};
use highwater_types::canonical::{Canonical, Sink};

/// The controller elects exactly the live followers in the ISR. An election starts the next epoch, truncates the new
/// leader's log to the HW, and removes the old leader from the ISR.
///
/// The choice of candidates and the epoch protect data. The truncation and the removal are only the chapter's rules:
/// Kafka's leaders keep their logs.
#[derive(Debug)]
pub struct LeaderElection;

/// What the current operation has asked for, and the partition before its election.
#[derive(Clone, Debug, Default)]
pub struct Election {
    /// The node that the operation names, if it may be elected.
    candidate: Option<NodeId>,
    /// Whether the leader may be fenced: it is already, or it loses entries in this operation.
    may_fence: bool,
    before: Option<Before>,
}

#[derive(Clone, Copy, Debug)]
struct Before {
    winner: NodeId,
    leader: NodeId,
    leader_epoch: LeaderEpoch,
    isr: NodeSet,
    high_watermark: Offset,
    log_end: Offset,
    /// Number of entries in the logs of all other nodes.
    other_entries: usize,
}

/// Nothing of it outlasts an operation.
impl Canonical for Election {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Invariant for LeaderElection {
    type Ghost = Election;
    const NAME: &'static str = "leader-election";
    const STATEMENT: &'static str = "exactly the live followers in the ISR can be elected, each for the next epoch \
        (protects data); the new leader truncates its log to the HW, and the old one leaves the ISR (only rules of \
        this protocol)";

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        election: &mut Election,
        step: Step,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let leader = view.elected();
        let is_fenced = view.leader().is_none();
        match step {
            Step::Requested(request) => {
                election.candidate = match request {
                    Request::Elect(node) if candidates(view).contains(node) => Some(node),
                    _ => None,
                };
                let has_unsynced =
                    || view.durable(leader).is_some_and(|it| it.len() < view.log(leader).len());
                election.may_fence =
                    is_fenced || request == Request::PowerLoss(leader) && has_unsynced();
            }
            // The controller replaces a fenced leader by itself, if need be from outside the ISR.
            Step::Electing(node) if election.candidate == Some(node) || is_fenced => {
                election.before = Some(Before::of(node, view));
            }
            Step::Electing(node) => return Err(evidence(INELIGIBLE, node, view).into()),
            Step::Event(Event::Elected { .. }) => {
                *tested += 1;
                return election.before.take().map_or(Ok(()), |before| before.check(view));
            }
            Step::Answered(Request::Elect(node), reply) => {
                let is_granted = reply != Reply::Refused;
                match election.candidate {
                    Some(_) if !is_granted || leader != node => {
                        let sentence =
                            "{node} is a live follower in the ISR, but its election failed";
                        return Err(evidence(("candidate-refused", sentence), node, view).into());
                    }
                    None if is_granted => return Err(evidence(INELIGIBLE, node, view).into()),
                    _ => {}
                }
            }
            Step::Answered(..) if is_fenced && !election.may_fence => {
                let sentence = "the leader {node} is fenced, although it has lost no entry";
                return Err(evidence(("fenced-without-loss", sentence), leader, view).into());
            }
            _ => {}
        }
        Ok(())
    }
}

const INELIGIBLE: (&str, &str) =
    ("ineligible-node-elected", "{node} was elected, but is not a live follower in the ISR {isr}");

#[inline]
fn candidates(view: &impl ProtocolView) -> NodeSet {
    let live = if view.follows(Clause::ElectFromIsr) { view.live_isr() } else { view.alive() };
    live.except(view.elected())
}

impl Before {
    fn of(winner: NodeId, view: &impl ProtocolView) -> Self {
        Self {
            winner,
            leader: view.elected(),
            leader_epoch: view.leader_epoch(),
            isr: view.isr(),
            high_watermark: view.high_watermark(),
            log_end: view.log_end_offset(winner),
            other_entries: view
                .nodes()
                .except(winner)
                .iter()
                .map(|node| view.log(node).len())
                .sum(),
        }
    }

    #[inline(never)]
    fn check(self, view: &impl ProtocolView) -> Result<(), Finding> {
        let after = Self::of(self.winner, view);
        // A leader that learns the HW from packets may know too low a one, so it must keep its log.
        let kept = if view.follows(Clause::SharedHw) {
            self.log_end.min(self.high_watermark)
        } else {
            self.log_end
        };
        let violation = if view.leader() != Some(self.winner) {
            ("winner-does-not-lead", "{node} was elected, but does not lead")
        } else if after.leader_epoch.0 != self.leader_epoch.0 + 1 {
            ("wrong-epoch", "the election of {node} did not raise the leader epoch by 1")
        } else if after.high_watermark != self.high_watermark {
            ("hw-moved", "the election of {node} moved the HW")
        } else if after.log_end > kept {
            (
                "entries-above-hw-kept",
                "the new leader {node} keeps its log through offset {end}, but the HW is {kept}",
            )
        } else if after.log_end < kept {
            (
                "log-cut-too-far",
                "the new leader {node} cut its log to offset {end}, but must keep it through {kept}",
            )
        } else if after.other_entries != self.other_entries {
            ("other-log-changed", "the election of {node} changed the log of another node")
        } else if after.isr != self.isr.except(self.leader) {
            (
                "wrong-isr",
                "after the election of {node} the ISR is {isr}; without the old leader it is {expected}",
            )
        } else {
            return Ok(());
        };
        Err(evidence(violation, self.winner, view)
            .with("end", Fact::Offset(after.log_end))
            .with("kept", Fact::Offset(kept))
            .with("expected", Fact::Nodes(self.isr.except(self.leader)))
            .into())
    }
}

#[cold]
fn evidence(
    (kind, sentence): (&'static str, &'static str),
    node: NodeId,
    view: &impl ProtocolView,
) -> Evidence {
    Evidence::new(kind, sentence)
        .with("node", Fact::Node(node))
        .with("isr", Fact::Nodes(view.isr()))
}
