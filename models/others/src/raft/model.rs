//! A Raft group as a [`Model`] that engines drive.

use crate::raft::prelude::*;

/// A Raft group and its clients.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RaftModel {
    /// The group's configuration.
    pub settings: Settings,
    /// Number of keys that clients write and read.
    pub keys: u8,
}

impl Default for RaftModel {
    fn default() -> Self {
        Self { settings: Settings::DEFAULTS, keys: 1 }
    }
}

impl RaftModel {
    /// Creates the group without a trace: events before the first operation are not recorded.
    fn begin(&self, _trace: RaftTrace) -> RaftGroup {
        RaftGroup::new(self.settings, Timeouts::Never, RaftTrace::default())
    }
}

impl Model for RaftModel {
    type State = RaftGroup;
    type Operation = Op;
    type Answer = Answered;

    group_model!("raft", "raft::RaftModel", panel);

    fn facts(&self) -> Facts {
        Facts {
            weight: |kind| Op::ROWS[kind.0].0,
            usual_length: Some(5..=40),
            usual_bounds: "write=1,time_out=2,crash=1,restart,tick",
            legend: panel::LEGEND,
            ..Facts::of::<Self>()
        }
    }

    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new().with(Shrinking::<Self> {
            complexity: operation::complexity,
            simpler_operations: |_, operation, simpler| operation::simplify(*operation, simpler),
            parts: |model| model.settings.nodes,
            without_part: operation::smaller_cluster,
            renamed: |model, operations| (*model, operation::renumbered(operations)),
            ..Shrinking::default()
        })
    }

    fn offer(&self, state: &RaftGroup, offered: &mut Vec<Op>) {
        apply::offer(self, state, offered);
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        let mut all = parameters! { Self, Rules in settings.rules;
            "nodes" = settings.nodes in 3..=MAX_NODE_IDS, "Number of nodes";
            "heartbeat_interval" = settings.heartbeat_interval_ticks in 1..=100,
                "Ticks between a leader's heartbeats", in_units_of("ticks");
            "network_delay" = settings.network_delay_ticks in 1..=100,
                "Ticks until a message arrives", in_units_of("ticks"), called("message delay");
            "keys" = keys in 1..=8, "Number of keys that clients write and read", of(Scope::Offers);
        };
        all.insert(4, append_entries_max());
        all
    }

    /// Sends heartbeats at every tick, so that states do not differ in when the next one is due.
    fn for_exploration(&self) -> Self {
        let settings = Settings { heartbeat_interval_ticks: 1, ..self.settings };
        Self { settings, ..*self }
    }

    /// Accepts only existing nodes and links.
    fn read_operation(&mut self, json: &Value) -> Result<Op, BadOperation> {
        only_known(only_links(Op::from_json(json)?)?, self.settings.nodes)
    }
}

fn append_entries_max() -> Parameter<RaftModel> {
    Parameter::new(
        "append_entries_max",
        "Maximum number of entries in an append; `all` for no limit, as in the reference",
        |it: &RaftModel| match it.settings.append_entries_max {
            Index::MAX => "all".into(),
            limit => limit.into(),
        },
        |it: &mut RaftModel, value| {
            it.settings.append_entries_max = match (value.as_str(), value.as_u64()) {
                (Some("all"), _) => Index::MAX,
                (_, Some(limit @ 1..=1_000)) => limit as Index,
                _ => return Err(format!("{value} is neither `all` nor a number from 1 to 1000")),
            };
            Ok(())
        },
    )
    .called("entries in an append")
}

const VARIANTS: &[(&str, &str)] = &[
    ("published", "exactly the reference simulator's protocol"),
    (
        "hardened",
        "with every rule of `list rules`: no known violation, even with short appends or links cut in one direction",
    ),
];

/// The model `raft` with its variants, profiles and golden runs.
#[inline]
pub fn registration() -> Registration<RaftModel> {
    // Short appends make every rule necessary.
    let settings = Settings {
        append_entries_max: 1,
        rules: Rules::of(Variant::Hardened),
        ..Settings::DEFAULTS
    };
    Registration::new(RaftModel::default())
        .with_description("a Raft group: elected leader, log replicated to a majority (models/others/src/raft/PROTOCOL.md)")
        .with_strict_variant(RaftModel { settings, ..RaftModel::default() })
        .variants(VARIANTS)
        .drawn_by(sequences())
        .with_reference::<GoldenRaft>()
}

const PROFILES: &[Profile] = profiles! {
    "calm", "clients and elections, no faults",
        crash = 0, isolate = 0, cut_link = 0, drop_message = 0, duplicate_message = 0, delay_message = 0,
        reorder_message = 0, time_out = 4;
    "crashes", "leaders crash, and return after others have led",
        isolate = 0, cut_link = 0, drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0,
        time_out = 8, crash = 6, restart = 20, write = 8, read = 4;
    "partitions", "leaders are cut off, and return after others have led",
        crash = 0, drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0,
        isolate = 6, heal = 10, cut_link = 1, time_out = 6;
    "old-messages", "lost, late, duplicate and reordered messages",
        crash = 0, cut_link = 0, drop_message = 2, duplicate_message = 1, delay_message = 2, reorder_message = 1,
        isolate = 1, time_out = 4;
    "one-way-links", "nodes can only send, or only receive",
        crash = 0, isolate = 0, drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0,
        cut_link = 10, heal_link = 1, wait = 8, write = 8, read = 0, time_out = 2;
    "short-reigns", "leaders are replaced before they have committed anything",
        isolate = 0, cut_link = 0, drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0,
        time_out = 20, crash = 4, restart = 20, write = 1, read = 0;
    "chaos", "everything at once";
};

/// Random walks with the requested profile. By default, walks use each profile in turn.
pub const fn sequences() -> Sequences<RaftModel> {
    Sequences::drawn_by(PROFILES, |model, options| {
        let profiles = options.profile.map_or(PROFILES.to_vec(), |profile| vec![profile]);
        RoundRobin::walks(profiles.into_iter().map(|profile| (*model, Some(profile))), options)
    })
}
