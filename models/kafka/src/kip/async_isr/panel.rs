//! Pictures of the leader, its followers and the controller, and the actor of each step.

use crate::kip::async_isr::state::{AsyncIsrState, LEADER};
use crate::kip::async_isr::steps::AsyncIsrStep;
use crate::kip::names::{name, names};
use crate::kip::panel::draw_controller;
use crate::kip::state::NO_REPLICA;
use highwater_engine::panel::{LogEntry, Look, Looks, Panel, Story};
use highwater_invariants::View;

pub(super) fn draw(state: &AsyncIsrState, panel: &mut Panel) {
    // The leader never changes, so there is no epoch.
    draw_controller(state, None, panel);
    let high_watermark = u64::from(state.high_watermark());
    panel.committed = Some(high_watermark);
    for replica in state.replicas() {
        let place = usize::from(replica);
        let leads = replica == LEADER;
        let in_isr = View::isr(state).iter().any(|member| member.index() == place);
        let offsets: Vec<_> = (0..state.offsets[place]).collect();
        let actor = panel.actor(place);
        actor.name = name(replica);
        actor.looks = Looks::of([(Look::Leads, leads), (Look::Member, in_isr)]);
        actor.cells = if leads { vec![("", belief(state))] } else { Vec::new() };
        actor.marks = vec![leads.then_some(high_watermark)];
        let tell = |offset: &u8| LogEntry { epoch: 0, text: format!("#{offset}") };
        actor.log.show(&offsets, None, |&offset| offset.into(), tell);
    }
}

/// The ISR as the leader knows it, and its proposal.
fn belief(state: &AsyncIsrState) -> String {
    let known = state.leader;
    let isr = members(known.isr);
    let proposed = match state.pending_version {
        NO_REPLICA => String::new(),
        _ => format!("; has proposed {}", members(state.pending_isr)),
    };
    format!("knows ISR {isr}, version {}{proposed}", known.version)
}

/// A set of replicas in words.
fn members(isr: u8) -> String {
    let members = names(isr);
    if members.is_empty() { "of nobody".into() } else { members }
}

/// Adds the actor of a step.
pub(super) fn tell(step: AsyncIsrStep, story: &mut Story) {
    match step {
        AsyncIsrStep::ControllerShrinkIsr { .. } | AsyncIsrStep::ControllerHandleRequest { .. } => {
        }
        AsyncIsrStep::LeaderRequestShrink { .. }
        | AsyncIsrStep::LeaderRequestExpand { .. }
        | AsyncIsrStep::LeaderWrite
        | AsyncIsrStep::LeaderHandleUpdate { .. } => story.act(LEADER.into()),
        AsyncIsrStep::FollowerReplicate { replica } => {
            story.transfer(LEADER.into(), replica.into(), "the next record");
        }
    }
}
