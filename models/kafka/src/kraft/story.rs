//! The actor of a step, and the messages that it sends and receives.

use crate::kraft::messages::{Decision, Fetch, Fetched, Message};
use crate::kraft::panel::{CONTROLLER, lane, value};
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use highwater_engine::model::{Model, Outcome};
use highwater_engine::panel::Story;
use std::collections::BTreeMap;
use xxhash_rust::xxh3::xxh3_64;

/// All messages in flight, by id.
fn in_flight(state: &KraftState) -> BTreeMap<u64, Message> {
    let fetches = state.ids().flat_map(|follower| {
        let fetches = state.fetches[follower.index()].iter().zip(state.ids());
        fetches.filter_map(move |(fetch, leader)| {
            fetch.map(|fetch| Message::Fetch { follower, leader, fetch })
        })
    });
    let all = state.messages.iter().chain(fetches);
    all.map(|message| (xxh3_64(&message.word().to_le_bytes()), message)).collect()
}

/// Takes a step, and reports its actor and its messages.
pub(super) fn tell(
    model: &KraftModel,
    state: &mut KraftState,
    step: Step,
    story: &mut Story,
) -> Outcome {
    let before = in_flight(state);
    let outcome = model.apply(state, &step);
    if outcome.is_refused() {
        return outcome;
    }
    let after = in_flight(state);
    let gone = before.iter().filter(|(id, _)| !after.contains_key(id));
    let new = after.iter().filter(|(id, _)| !before.contains_key(id));
    let mut is_told = false;
    for (&id, &message) in gone {
        match step {
            // Messages of a broken connection are lost, not delivered.
            Step::DataLossShutdown { .. } | Step::NoDataLossShutdown { .. } => {
                let (_, to, words) = describe(message);
                let called = format!("\"{words}\"").into();
                story.lose(id, called, lane_name(to), "the connection is broken");
            }
            _ => story.deliver(id),
        }
        is_told = true;
    }
    for (&id, &message) in new {
        let (from, to, words) = describe(message);
        story.send(id, from, to, words);
        is_told = true;
    }
    if !is_told {
        story.act(actor(step));
    }
    outcome
}

fn lane_name(place: usize) -> String {
    if place == CONTROLLER { "the controller".into() } else { format!("broker {place}") }
}

/// The actor of a step.
const fn actor(step: Step) -> usize {
    match (step, step.broker()) {
        (
            Step::ReceiveBrokerRegRequest { .. }
            | Step::UnfenceBroker { .. }
            | Step::FenceBroker { .. }
            | Step::ReceiveAlterPartitionRequest { .. },
            _,
        )
        | (_, None) => CONTROLLER,
        (_, Some(broker)) => lane(broker),
    }
}

/// Sender, receiver and text of a message.
fn describe(message: Message) -> (usize, usize, String) {
    match message {
        Message::Register { broker, incarnation, .. } => {
            (lane(broker), CONTROLLER, format!("register me, incarnation {incarnation}"))
        }
        Message::Registered { broker, broker_epoch, .. } => {
            (CONTROLLER, lane(broker), format!("registered, broker epoch {broker_epoch}"))
        }
        Message::Alter(request) => {
            let words = format!(
                "AlterPartition: ISR {:?}, partition epoch {}",
                request.isr, request.partition_epoch
            );
            (lane(request.source), CONTROLLER, words)
        }
        Message::Altered { request, decision } => {
            let words = match decision {
                Decision::Accepted { isr, partition_epoch, .. } => {
                    format!("accepted: ISR {isr:?}, partition epoch {partition_epoch}")
                }
                Decision::FencedLeaderEpoch => "refused: fenced leader epoch".into(),
                Decision::IneligibleReplica => "refused: ineligible replica".into(),
            };
            (CONTROLLER, lane(request.source), words)
        }
        Message::Fetch { follower, leader, fetch } => match fetch {
            Fetch::Request { offset, leader_epoch, .. } => (
                lane(follower),
                lane(leader),
                format!("fetch from offset {offset}, leader epoch {leader_epoch}"),
            ),
            Fetch::Response { high_watermark, outcome, .. } => {
                (lane(leader), lane(follower), fetched(outcome, high_watermark))
            }
        },
    }
}

fn fetched(outcome: Fetched, high_watermark: u8) -> String {
    let through = high_watermark - 1;
    match outcome {
        Fetched::Records(Some(record)) => {
            format!("{} of epoch {}; HW {through}", value(record.value), record.epoch)
        }
        Fetched::Records(None) => format!("no record; HW {through}"),
        Fetched::Diverging { epoch, end } => {
            format!("our logs differ: epoch {epoch} ends at offset {}", end - 1)
        }
        Fetched::UnknownLeaderEpoch => "unknown leader epoch".into(),
        Fetched::FencedLeaderEpoch => "fenced leader epoch".into(),
        Fetched::NotLeaderOrFollower => "not leader or follower".into(),
    }
}
