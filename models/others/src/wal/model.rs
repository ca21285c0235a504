//! Log shipping as a [`Model`] that engines drive.

use crate::wal::prelude::*;

/// Maximum timeout, delay and window, so that a scenario ends within seconds.
const NUMBER_MAX: u64 = 1_000;

/// The model `wal`: a group, and the operations that engines try on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WalModel {
    /// The configuration without the synchronous standbys.
    pub settings: Settings,
    /// Number of synchronous standbys; these are the first ones.
    pub synchronous_standbys: usize,
    /// The operations that engines try.
    pub offers: Offers,
}

impl Default for WalModel {
    fn default() -> Self {
        Self::of(Variant::Published)
    }
}

impl WalModel {
    /// Three nodes, one synchronous standby, and a window small enough to overflow soon.
    pub const fn of(variant: Variant) -> Self {
        let settings = Settings { rules: WalRules::of(variant), ..Settings::DEFAULTS };
        Self { settings, synchronous_standbys: 1, offers: Offers::ALL }
    }

    fn begin(&self, trace: WalTrace) -> WalGroup {
        let synchronous = (1..=self.synchronous_standbys).map(NodeId::new).collect();
        let settings = Settings { synchronous, ..self.settings };
        WalGroup::new(settings.limited(), Vec::new(), trace)
    }
}

impl Model for WalModel {
    type State = WalGroup;
    type Operation = Op;
    type Answer = Answer;

    group_model!("wal", "wal::WalModel", panel);
    log_model!(Op);

    fn facts(&self) -> Facts {
        Facts {
            weight: |kind| Op::ROWS[kind.0].0,
            usual_length: Some(5..=40),
            usual_bounds: "write+submit=2,promote=1,crash+crash_losing=1,restart,isolate=1,heal=1,tick",
            classes: log_classes!(Op),
            describe_class: |_| "a crash that loses unflushed records; `crash` then loses none",
            branches: WalBranch::WORDS,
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
            merged: |_, first, second| operation::merged(*first, *second),
            ..Shrinking::default()
        })
    }

    fn offer(&self, state: &WalGroup, offered: &mut Vec<Op>) {
        offers::offer(self.offers, state, offered);
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters! { Self, WalRules in settings.rules;
            "nodes" = settings.nodes in 1..=MAX_NODES, "Number of nodes; the first starts as primary";
            "synchronous_standbys" = synchronous_standbys in 0..=MAX_NODES - 1,
                "Number of synchronous standbys, for which a QUORUM write waits", called("synchronous standbys");
            "wal_retention" = settings.retention_records in 1..=NUMBER_MAX as usize,
                "Number of latest records of a timeline that the primary can resend", in_units_of("records"), called("window");
            "replication_delay" = settings.replication_delay_ticks in 1..=NUMBER_MAX,
                "Ticks until a message arrives", in_units_of("ticks"), called("message delay");
            "ack_timeout" = settings.ack_timeout_ticks in 1..=NUMBER_MAX,
                "Ticks after which a waiting write fails", in_units_of("ticks");
            "keys" = offers.keys in 1..=KEYS_MAX, "Number of keys that clients write and read", of(Scope::Offers);
            "messages" = offers.messages in 1..=1_000,
                "Faults affect only the next N messages in flight", of(Scope::Offers);
            "max_delay" = offers.delay_ticks_max in 1..=64,
                "Longest delay by `delay_message`", of(Scope::Offers), in_units_of("ticks");
        }
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        highwater_engine::model::check_parameters(self)?;
        let (synchronous, standbys) = (self.synchronous_standbys, self.settings.nodes - 1);
        if synchronous > standbys {
            let reason = format!("{synchronous} exceeds the number of standbys, {standbys}");
            return Err(BadParameter::new("synchronous_standbys", reason));
        }
        Ok(())
    }

    fn title(&self) -> String {
        format!("wal, {}", self.settings.rules.joined(" without "))
    }

    fn for_exploration(&self) -> Self {
        let settings = Settings { retention_records: 1, ack_timeout_ticks: 3, ..self.settings };
        Self { settings, offers: Offers::OF_NODES, ..*self }
    }

    fn offering_like(&self, operations: &[Op]) -> Self {
        Self { offers: offers::like(operations), ..*self }
    }

    /// Accepts only existing nodes and links.
    fn read_operation(&mut self, json: &Value) -> Result<Op, BadOperation> {
        only_links(only_known(Op::from_json(json)?, self.settings.nodes)?)
    }
}

const PROFILES: &[Profile] = profiles! {
    "nodes", "whole nodes fail, and messages arrive in order, as in the reference",
        drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0, cut_link = 0, heal_link = 0;
    "promotions", "frequent promotions, with messages of several timelines in flight",
        promote = 16, run_until_idle = 1, delay_message = 4;
    "power-loss", "nodes lose unflushed data", crash = 12, restart = 12, promote = 8;
    "network", "lost, late, duplicate and reordered messages",
        drop_message = 4, duplicate_message = 4, delay_message = 4, reorder_message = 4, cut_link = 4, heal_link = 8;
};

/// The model `wal` with its variants, profiles and golden runs.
#[inline]
pub fn registration() -> Registration<WalModel> {
    Registration::new(WalModel::default())
        .with_description("log shipping with synchronous standbys, and promotion by hand (models/others/src/wal/PROTOCOL.md)")
        .with_strict_variant(WalModel::of(Variant::Hardened))
        .variants(VARIANTS)
        .drawn_by(Sequences::walks(PROFILES))
        .with_reference::<GoldenWal>()
}
