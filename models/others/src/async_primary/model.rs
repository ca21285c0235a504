//! A primary and its replicas as a [`Model`] that engines drive.

use crate::async_primary::prelude::*;

/// The model `async`: a group, and the operations that engines try on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AsyncPrimaryModel {
    /// The group's configuration.
    pub settings: Settings,
    /// The operations that engines try; scenarios may use any.
    pub offers: Offers,
}

impl Default for AsyncPrimaryModel {
    fn default() -> Self {
        Self::of(Settings::DEFAULTS)
    }
}

impl AsyncPrimaryModel {
    /// A model with this configuration and all operations.
    pub const fn of(settings: Settings) -> Self {
        Self { settings, offers: Offers { messages: u8::MAX as u16, ..Offers::ALL } }
    }

    fn begin(&self, trace: AsyncPrimaryTrace) -> State {
        State::new(self.settings, trace)
    }
}

impl Model for AsyncPrimaryModel {
    type State = State;
    type Operation = Op;
    type Answer = Answer;

    group_model!("async", "async_primary::AsyncPrimaryModel", panel);

    fn facts(&self) -> Facts {
        Facts {
            weight: |kind| Op::ROWS[kind.0].0,
            usual_length: Some(5..=40),
            usual_bounds: "write=2,promote=1,crash_losing=1,restart,isolate=1,heal=1,tick,run_until_idle",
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
            renamed: |model, operations| (*model, renamed(operations, 1)),
            ..Shrinking::default()
        })
    }

    fn offer(&self, state: &State, offered: &mut Vec<Op>) {
        let (Hosts { all, up, .. }, Offers { keys, left_out, .. }) = (&state.hosts, self.offers);
        offer! { offered, unless left_out;
            Write { key in 0..keys as u8 } if up.contains(state.primary);
            Tick {};
            RunUntilIdle {};
        }
        for (node, is_up) in all.iter().map(|node| (node, up.contains(node))) {
            offer! { offered, unless left_out;
                Restart { node } if !is_up;
                Read { node, key in 0..keys as u8 } if is_up;
                Fsync { node } if is_up;
                Crash { node } if is_up;
                CrashLosing { node } if is_up;
                Isolate { node } if is_up;
                Heal { node } if is_up;
                Promote { node } if is_up && node != state.primary;
            }
        }
        for node in all.iter().filter(|_| self.offers.has_faults_of_network()) {
            let in_flight = state.in_flight_to(node).min(self.offers.messages.into()) as u8;
            for message in 0..in_flight {
                offer! { offered, unless left_out;
                    DropMessage { node, message };
                    DuplicateMessage { node, message };
                    DelayMessage { node, message, ticks in 1..=self.offers.delay_ticks_max as u8 };
                    ReorderMessage { node, message } if message + 1 < in_flight;
                }
            }
            offer!(offered, unless left_out, links of node in state.hosts);
        }
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        parameters! { Self, Rules in settings.rules;
            "nodes" = settings.nodes in 1..=MAX_NODES, "Number of nodes, including the primary", of(Scope::Drawn);
            "backlog_size" = settings.backlog_entries in 1..=1000,
                "Number of latest writes that the primary can resend", of(Scope::Drawn), called("backlog");
            "replication_delay" = settings.delay_ticks in 1..=1000,
                "Ticks until a message arrives", of(Scope::Drawn), in_units_of("ticks"), called("message delay");
            "keys" = offers.keys in 1..=16, "Number of keys that clients write and read", of(Scope::Offers);
            "max_delay" = offers.delay_ticks_max in 1..=16,
                "Longest delay by `delay_message`", of(Scope::Offers), in_units_of("ticks");
        }
    }

    fn title(&self) -> String {
        format!("async {}", self.settings.rules.joined(" without "))
    }

    /// Small parameters, one key, and no faults of single messages.
    fn for_exploration(&self) -> Self {
        let settings = Settings { nodes: 3, backlog_entries: 1, delay_ticks: 1, ..self.settings };
        Self { settings, offers: Offers { messages: self.offers.messages, ..Offers::OF_NODES } }
    }

    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
        Self { offers: self.offers.of_kinds::<Op>(is_offered), ..*self }
    }

    fn offering_like(&self, operations: &[Op]) -> Self {
        let offers = Offers { keys: 1, delay_ticks_max: 1, left_out: 0, ..self.offers };
        Self { offers: offers.with_room_for(operations), ..*self }
    }

    /// All nodes are interchangeable: no step depends on a node's id.
    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Ok(Renaming::all(self.settings.nodes))
    }

    fn identify_renamed(&self, state: &State, renaming: &Renaming, words: &mut Words) {
        state.identify_renamed(renaming, words);
    }

    /// Accepts only existing replicas.
    fn read_operation(&mut self, json: &Value) -> Result<Op, BadOperation> {
        only_known(Op::from_json(json)?, self.settings.nodes)
    }
}

const VARIANTS: &[(&str, &str)] = &[
    ("published", "exactly the reference simulator's protocol, including its bugs"),
    ("hardened", "with every rule of `list rules --model async`: no known violation"),
];

/// The model `async` with its variants, profiles and golden runs.
#[inline]
pub fn registration() -> Registration<AsyncPrimaryModel> {
    let hardened = Settings { rules: Rules::of(Variant::Hardened), ..Settings::DEFAULTS };
    Registration::new(AsyncPrimaryModel::default())
        .with_description("a primary that acknowledges at once, and replicas that follow it (models/others/src/async_primary/PROTOCOL.md)")
        .with_strict_variant(AsyncPrimaryModel::of(hardened))
        .variants(VARIANTS)
        .drawn_by(sequences())
        .with_reference::<GoldenAsyncPrimary>()
}

/// Number of nodes, backlog size and message delay of successive walks.
const SIZES: [(usize, usize, u64); 8] =
    [(3, 2, 1), (2, 1, 1), (3, 1, 2), (2, 8, 1), (3, 3, 1), (4, 2, 1), (2, 2, 3), (3, 8, 2)];

const PROFILES: &[Profile] = profiles! {
    "calm", "writes, reads, and late or lost messages",
        crash = 0, crash_losing = 0, promote = 0, isolate = 1, fsync = 0, read = 6;
    "power-loss", "crashes that lose unsynced data",
        crash_losing = 8, fsync = 6, restart = 12, promote = 1;
    "promotions", "frequent promotions", promote = 8, isolate = 4, heal = 6, crash = 3;
    "failback", "old primaries return with the data on their disks, and lead again",
        promote = 8, fsync = 6, crash_losing = 6, restart = 12, isolate = 4, heal = 1, crash = 0, read = 0,
        drop_message = 0, duplicate_message = 0, delay_message = 0, reorder_message = 0, cut_link = 0, heal_link = 0;
    "bad-network", "lost, late, duplicate and reordered messages",
        drop_message = 6, duplicate_message = 6, delay_message = 8, reorder_message = 8, cut_link = 3, heal_link = 4;
};

/// Random walks with the requested profile. By default, walks use no profile first, then each profile in turn.
#[inline]
fn sequences() -> Sequences<AsyncPrimaryModel> {
    Sequences::drawn_with_fixed(PROFILES, |model, options, fixed| {
        let mut profiles = vec![options.profile];
        if options.profile.is_none() {
            profiles.extend(PROFILES.iter().copied().map(Some));
        }
        let walks = profiles.into_iter().flat_map(|profile| {
            SIZES.map(|(nodes, backlog_entries, delay_ticks)| {
                let mut settings = model.settings;
                if !fixed.contains("nodes") {
                    settings.nodes = nodes;
                }
                if !fixed.contains("backlog_size") {
                    settings.backlog_entries = backlog_entries;
                }
                if !fixed.contains("replication_delay") {
                    settings.delay_ticks = delay_ticks;
                }
                (AsyncPrimaryModel { settings, ..*model }, profile)
            })
        });
        RoundRobin::walks(walks, options)
    })
}
