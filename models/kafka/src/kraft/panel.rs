//! The controller and the brokers as a panel: the controller comes first, then the brokers by id.

use crate::kraft::additions::Producers;
use crate::kraft::broker::{Broker, Role, Status};
use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::records::{Partition, Record};
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;
use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Mark, Panel};

pub(super) const LEGEND: Legend = Legend {
    group: "ISR",
    committed: "HW",
    marks: &[Mark {
        name: "HW",
        meaning: "the broker's own high watermark",
        is_usually_the_end: false,
    }],
};

/// The place of the controller's lane.
pub(super) const CONTROLLER: usize = 0;

pub(super) const fn lane(broker: BrokerId) -> usize {
    broker.index() + 1
}

pub(super) fn draw(state: &KraftState, panel: &mut Panel) {
    let now = state.partition();
    let fenced = Brokers::first(state.settings.brokers).minus(state.unfenced);
    panel.facts = vec![
        ("leader", now.leader.map_or("nobody".into(), |leader| leader.to_string())),
        ("leader epoch", now.leader_epoch.to_string()),
        ("partition epoch", now.partition_epoch.to_string()),
        ("ISR", format!("{:?}", now.isr)),
    ];
    if state.is_kip_966() {
        panel.facts.push(("ELR", format!("{:?}", now.elr)));
    }
    panel.facts.push(("fenced", format!("{fenced:?}")));
    panel.facts.push(("acknowledged", values(state.clients.acknowledged)));
    panel.facts.push(("refused", values(state.clients.refused)));
    if state.settings.rules.has_clients() {
        let Producers { unanswered, answered_by_leader, .. } = state.producers;
        let kept = now.leader.map_or(0, |leader| state.broker(leader).values());
        panel.facts.push(("read", records(state.consumers.records())));
        panel.facts.push(("acknowledged with acks=1", values(answered_by_leader)));
        panel.facts.push(("lost with acks=0", values(unanswered & !kept)));
    }
    let controller = panel.actor(CONTROLLER);
    controller.name = "controller".into();
    controller.log.write(state.metadata.iter().map(record_of_metadata).collect());
    for own in state.ids() {
        draw_broker(state, own, panel);
    }
}

fn draw_broker(state: &KraftState, own: BrokerId, panel: &mut Panel) {
    let broker = state.broker(own);
    let actor = panel.actor(lane(own));
    actor.name = format!("broker {own}");
    actor.looks = Looks::of([
        (Look::Leads, broker.leads()),
        (Look::Member, state.partition().isr.contains(own)),
        (Look::Down, !broker.is_up()),
    ]);
    actor.epoch = Some(broker.known.leader_epoch.into());
    actor.cells = vec![
        ("", belief(broker)),
        ("broker epoch", broker.broker_epoch.to_string()),
        ("metadata read", broker.metadata_length.to_string()),
    ];
    actor.marks = vec![Some(u64::from(broker.high_watermark) - 1)];
    let id = |record: &Record| u64::from(record.epoch) << 8 | u64::from(record.value);
    let tell = |record: &Record| LogEntry { epoch: record.epoch.into(), text: value(record.value) };
    actor.log.show(broker.records(), None, id, tell);
}

/// The name of a value.
pub(super) fn value(value: u8) -> String {
    format!("v{value}")
}

pub(super) fn values(bits: u8) -> String {
    let all: Vec<_> = (0..8).filter(|bit| bits & 1 << bit != 0).map(|bit| value(bit + 1)).collect();
    if all.is_empty() { "nothing".into() } else { all.join(" ") }
}

/// A record of the metadata log, without spaces, because these separate records.
fn record_of_metadata(record: &Partition) -> LogEntry {
    let set = |name: &str, brokers: Brokers| {
        let ids: Vec<_> = brokers.iter().map(|broker| broker.to_string()).collect();
        if ids.is_empty() { String::new() } else { format!("/{name}={}", ids.join(",")) }
    };
    let leader = record.leader.map_or("none".into(), |leader| leader.to_string());
    let mut text = format!("leader={leader}");
    text += &set("ISR", record.isr);
    text += &set("ELR", record.elr);
    text += &set("adding", record.adding);
    text += &set("removing", record.removing);
    LogEntry { epoch: record.leader_epoch.into(), text }
}

/// The status of a broker or, if it is running, the role that it believes it has.
fn belief(broker: &Broker) -> String {
    let epoch = broker.known.leader_epoch;
    match (broker.status, broker.role) {
        (Status::Starting, _) => "waits to be registered".into(),
        (Status::OfflineClean, _) => "with its log".into(),
        (Status::OfflineDirty, _) => "without its log".into(),
        (Status::Running, Role::Nothing) => "neither leads nor follows".into(),
        (Status::Running, Role::Follower) => match broker.known.leader {
            Some(leader) => format!("follows {leader} in epoch {epoch}"),
            None => format!("follows nobody in epoch {epoch}"),
        },
        (Status::Running, Role::Leader) => {
            let waits = match broker.known.maximal_isr.minus(broker.known.isr) {
                more if more.is_empty() => String::new(),
                more => format!(", waits for {more:?} too"),
            };
            format!("leads in epoch {epoch} with ISR {:?}{waits}", broker.known.isr)
        }
    }
}

/// Records, each with its epoch.
pub(super) fn records(records: &[Record]) -> String {
    let entries = records.iter().map(|it| format!("{}@{}", value(it.value), it.epoch));
    format!("[{}]", entries.collect::<Vec<_>>().join(" "))
}

/// A state on one line, for the explanation of a violation.
pub(super) fn in_words(_: &KraftModel, state: &KraftState) -> String {
    let partition = state.partition();
    let brokers = state.ids().map(|own| {
        let broker = state.broker(own);
        format!("; broker {own} {} and has {}", belief(broker), records(broker.records()))
    });
    let leader = partition.leader.map_or("nobody".into(), |leader| format!("broker {leader}"));
    let read = if state.settings.rules.has_clients() {
        format!(", read {}", records(state.consumers.records()))
    } else {
        String::new()
    };
    format!(
        "{leader} leads by the controller's word, ISR {:?}, ELR {:?}; committed {}, acknowledged {}{read}{}",
        partition.isr,
        partition.elr,
        records(state.committed()),
        values(state.clients.acknowledged),
        brokers.collect::<String>(),
    )
}
