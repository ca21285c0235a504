//! The history of a partition: its leaders and its ISR.

use highwater_base::sort;
use serde_json::{Value, json};
use std::time::{Duration, UNIX_EPOCH};

/// The state of a partition between two changes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Moment {
    /// The offset in the controller's log.
    pub offset: i64,
    /// The time of the change, in milliseconds since 1970.
    pub timestamp_ms: i64,
    /// The leader; `None` if there is none.
    pub leader: Option<i32>,
    /// The leader epoch.
    pub leader_epoch: i32,
    /// The in-sync replicas.
    pub isr: Vec<i32>,
    /// The eligible leader replicas (KIP-966).
    pub eligible: Vec<i32>,
}

/// The history of a partition, from the first known state.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Life {
    /// Each change, in order.
    pub moments: Vec<Moment>,
}

impl Moment {
    /// The role of a broker, as a symbol of [`Life::LEGEND`].
    pub(crate) fn part_of(&self, broker: i32) -> char {
        match () {
            () if self.leader == Some(broker) => '★',
            () if self.isr.contains(&broker) => '┃',
            () if self.eligible.contains(&broker) => '┊',
            () => '·',
        }
    }
}

impl Life {
    pub(crate) const LEGEND: &str = "★ leads, ┃ in the ISR, ┊ eligible, · none of these";

    /// The last leader, even if there is none at the end.
    pub(super) fn last_leader(&self) -> Option<i32> {
        self.moments.iter().rev().find_map(|moment| moment.leader)
    }

    /// All brokers that ever had a role in the partition.
    pub(crate) fn brokers(&self) -> Vec<i32> {
        let all = self.moments.iter();
        let all = all.flat_map(|it| it.isr.iter().chain(&it.leader).chain(&it.eligible));
        let mut brokers: Vec<_> = all.copied().collect();
        sort::ascending(&mut brokers);
        brokers.dedup();
        brokers
    }

    /// The history as lanes, one for each broker.
    pub(crate) fn to_text(&self) -> String {
        let brokers = self.brokers();
        let heads: String = brokers.iter().map(|broker| format!("{broker:>4}")).collect();
        let mut text = format!("{:20}{heads}  epoch\n", "since");
        let mut last = String::new();
        for moment in &self.moments {
            let lane = |broker: &i32| format!("{:>4}", moment.part_of(*broker));
            let lanes: String = brokers.iter().map(lane).collect();
            let nobody = if moment.leader.is_none() { "  nobody leads" } else { "" };
            let row = format!("{lanes}  {}{nobody}\n", moment.leader_epoch);
            // Other changes, such as of disks or replicas, would only repeat the row.
            if row != last {
                text.push_str(&format!("{:20}{row}", in_words(moment.timestamp_ms)));
                last = row;
            }
        }
        text + Self::LEGEND + "\n"
    }

    pub(crate) fn to_json(&self) -> Value {
        let moments = self.moments.iter().map(|moment| {
            json!({
                "offset": moment.offset,
                "since": in_words(moment.timestamp_ms),
                "leader": moment.leader,
                "leader_epoch": moment.leader_epoch,
                "isr": moment.isr,
                "eligible": moment.eligible,
            })
        });
        moments.collect()
    }
}

/// Formats a time, as in `2026-01-01T12:00:00Z`; as a number if it is before 1970 or after 9999.
pub(crate) fn in_words(timestamp_ms: i64) -> String {
    const YEAR_10000_MS: u64 = 253_402_300_800_000;
    match u64::try_from(timestamp_ms) {
        Ok(since) if since < YEAR_10000_MS => {
            humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(since)).to_string()
        }
        _ => timestamp_ms.to_string(),
    }
}
