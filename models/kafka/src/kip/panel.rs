//! Pictures of replicas and the controller, and the actor of each step.

use crate::kip::names::{name, names};
use crate::kip::state::{KipState, NO_REPLICA, Replica};
use crate::kip::step::Step;
use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Mark, Panel, Story};
use highwater_invariants::{NodeId, View};

pub(super) const LEGEND: Legend = Legend {
    group: "ISR",
    committed: "HW",
    marks: &[Mark {
        name: "HW",
        meaning: "the replica's own high watermark",
        is_usually_the_end: false,
    }],
};

/// Shows the controller's state.
pub(super) fn draw_controller(state: &impl View, epoch: Option<i64>, panel: &mut Panel) {
    let leader = state.leader().map_or("nobody".into(), |leader| name(leader.index() as u8));
    let isr = names(state.isr().bits() as u8);
    panel.facts = vec![("leader", leader)];
    panel.facts.extend(epoch.map(|epoch| ("epoch", epoch.to_string())));
    panel.facts.push(("ISR", isr));
}

pub(super) fn draw(state: &KipState, panel: &mut Panel) {
    draw_controller(state, Some(state.quorum.epoch.into()), panel);
    for node in View::nodes(state).iter() {
        let replica = &state.replicas[node.index()];
        let looks = [
            (Look::Leads, replica.presumes_leadership(node.index())),
            (Look::Member, View::isr(state).contains(node)),
        ];
        let records: Vec<_> = state.records(node).collect();
        let actor = panel.actor(node.index());
        actor.name = name(node.index() as u8);
        actor.looks = Looks::of(looks);
        actor.cells = vec![("", belief(replica, node))];
        actor.marks = vec![Some(replica.high_watermark.into())];
        let tell =
            |&(id, epoch): &(u8, i8)| LogEntry { epoch: epoch.into(), text: format!("#{id}") };
        actor.log.show(
            &records,
            None,
            |&(id, epoch)| u64::from(id) << 8 | epoch as u64 & 0xff,
            tell,
        );
    }
}

/// Leader, epoch and ISR as the replica knows them.
fn belief(replica: &Replica, own: NodeId) -> String {
    let known = replica.known;
    match known.leader {
        _ if known.epoch < 0 => "knows no leader yet".into(),
        NO_REPLICA => format!("knows no leader, epoch {}", known.epoch),
        leader if usize::from(leader) == own.index() => {
            format!("leads in epoch {} with ISR {}", known.epoch, names(known.isr))
        }
        leader => format!("follows {} in epoch {}", name(leader), known.epoch),
    }
}

/// Adds the actor of a step that was enabled in `state`.
pub(super) fn tell(state: &KipState, step: Step, story: &mut Story) {
    match step {
        Step::ControllerShrinkIsr { .. } | Step::ControllerElectLeader { .. } => {}
        Step::BecomeLeader { epoch } => {
            story.act(state.decisions[usize::from(epoch)].leader.into());
        }
        Step::LeaderExpandIsr { leader, .. }
        | Step::LeaderShrinkIsr { leader, .. }
        | Step::LeaderWrite { leader }
        | Step::LeaderAdvanceHw { leader } => story.act(leader.into()),
        Step::BecomeFollower { replica, .. } => story.act(replica.into()),
        Step::FollowerTruncate { follower, .. } => story.act(follower.into()),
        // A single step sends the record and appends it.
        Step::FollowerFetch { follower, leader } => {
            story.transfer(leader.into(), follower.into(), "the next record");
        }
    }
}
