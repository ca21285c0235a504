//! The model and its settings: the constants of the published models, and additions.

use crate::kraft::ids::BROKERS_MAX;
use crate::kraft::preset::Preset;
use crate::kraft::rules::{Protection, Rules};
use highwater_engine::model::BadParameter;

/// Maximum number of values that producers write, and so of records in a log.
pub const VALUES_MAX: usize = 4;
/// Maximum value of each limit, so that epochs fit into a byte.
pub(super) const LIMIT_MAX: u8 = 9;

/// The models `kraft:3.5` and `kraft:kip-966`; the settings select one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KraftModel {
    /// The constants and the rules.
    pub settings: KraftSettings,
}

impl KraftModel {
    /// A published model with all faults enabled.
    pub const fn of(preset: Preset) -> Self {
        Self { settings: KraftSettings::of(preset) }
    }
}

/// The possible leaders if no ISR member can lead and no replica is eligible (`unclean.recovery.strategy`).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Recovery {
    /// No automatic election: an administrator decides.
    #[default]
    Never,
    /// The last known leader, whatever its log contains: Kafka with eligible leader replicas.
    LastLeader,
    /// The replica with the longest log, after all last known eligible replicas have reported theirs.
    Balanced,
    /// Any running replica, without waiting for others to report their logs.
    Aggressive,
}

impl Recovery {
    /// The names of the strategies, in order.
    pub const NAMES: [&'static str; 4] = ["never", "last-leader", "balanced", "aggressive"];
    const ALL: [Self; 4] = [Self::Never, Self::LastLeader, Self::Balanced, Self::Aggressive];

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The strategy with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|strategy| strategy.name() == name)
    }

    /// Whether it needs the list of eligible replicas, which only KIP-966 has.
    pub(super) const fn needs_kip_966(self) -> bool {
        matches!(self, Self::LastLeader | Self::Balanced)
    }
}

/// Decides which states are equal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum View {
    /// The view of the published models. It omits counters, unused epochs and handled requests, although steps depend
    /// on them. So an exploration may miss states, and how many it finds depends on the order in which it visits them.
    Published,
    /// Everything that a step can read.
    #[default]
    Exact,
    /// The whole state of the published models, including every message that was ever handled.
    None,
}

impl View {
    /// The names of the views, in order.
    pub const NAMES: [&'static str; 3] = ["published", "exact", "none"];
    const ALL: [Self; 3] = [Self::Published, Self::Exact, Self::None];

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The view with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|view| view.name() == name)
    }
}

/// Constants of the published models, and the rules.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KraftSettings {
    /// The published model.
    pub preset: Preset,
    /// Number of brokers (`BrokerCount`).
    pub brokers: u8,
    /// Initial number of replicas (`InitReplicationFactor`).
    pub replication_factor: u8,
    /// Number of values that are written, once each (`Values`).
    pub values: u8,
    /// `min.insync.replicas` (`MinISR`).
    pub min_isr: u8,
    /// Initial size of the ISR; the other replicas are fenced (`InitIsrSize`).
    pub init_isr_size: u8,
    /// Maximum number of shutdowns that keep the log (`CleanShutdownLimit`, `NoDataLossShutdownLimit`).
    pub no_data_loss_shutdowns: u8,
    /// Maximum number of shutdowns that lose the log (`UncleanShutdownLimit`, `DataLossShutdownLimit`).
    pub data_loss_shutdowns: u8,
    /// Maximum number of times that the controller fences a running broker (`FenceBrokerLimit`).
    pub fencings: u8,
    /// Maximum number of proposals that remove members for another reason than lag (`LeaderShrinkIsrLimit`).
    pub leader_shrinks: u8,
    /// Maximum number of reassignments (`ReassignmentLimit`).
    pub reassignments: u8,
    /// Maximum number of proposals that remove members for lag; not in the published models.
    pub lags: u8,
    /// Election of a leader when none can lead without data loss; not in the published models.
    pub recovery: Recovery,
    /// Decides which states are equal.
    pub view: View,
    /// The enabled rules.
    pub rules: Rules,
}

impl KraftSettings {
    /// A published model with all faults enabled, for random runs.
    pub const fn of(preset: Preset) -> Self {
        Self {
            preset,
            brokers: 3,
            replication_factor: 3,
            values: 2,
            min_isr: 2,
            init_isr_size: 3,
            no_data_loss_shutdowns: 1,
            data_loss_shutdowns: 1,
            fencings: 2,
            leader_shrinks: 1,
            reassignments: 0,
            lags: 0,
            recovery: Recovery::Never,
            view: View::Exact,
            rules: Rules::of(preset),
        }
    }

    /// The same model, small enough to explore within a second.
    #[must_use]
    pub const fn small(self) -> Self {
        Self {
            brokers: 2,
            replication_factor: 2,
            values: 1,
            min_isr: 2,
            init_isr_size: 2,
            no_data_loss_shutdowns: 0,
            data_loss_shutdowns: 1,
            fencings: 0,
            leader_shrinks: 0,
            reassignments: 0,
            ..self
        }
    }

    /// Refuses constants that contradict each other.
    pub(super) fn check(&self) -> Result<(), BadParameter> {
        let Self { brokers, replication_factor, min_isr, init_isr_size, .. } = *self;
        let at_most = |name: &str, what: u8, other: &str, most: u8| {
            let reason = || format!("{what} is more than the {most} of {other}");
            if what > most { Err(BadParameter::new(name, reason())) } else { Ok(()) }
        };
        at_most("replication_factor", replication_factor, "brokers", brokers)?;
        at_most("min_isr", min_isr, "replication_factor", replication_factor)?;
        at_most("init_isr_size", init_isr_size, "replication_factor", replication_factor)?;
        at_most("min_isr", min_isr, "init_isr_size", init_isr_size)?;
        if self.recovery.needs_kip_966() && self.preset != Preset::Kip966 {
            let name = self.recovery.name();
            let reason = format!(
                "{name} needs eligible leader replicas, which {} does not have",
                self.preset
            );
            return Err(BadParameter::new("recovery", reason));
        }
        Ok(())
    }

    /// Whether the rule applies to these settings. It may be disabled.
    pub(super) fn knows(&self, protection: Protection) -> bool {
        let is_needed = match protection {
            Protection::JoinAtEnd => self.lags > 0,
            Protection::RememberAfterRecovery => self.recovery == Recovery::Balanced,
            _ => self.rules.has_clients() || !protection.is_for_clients(),
        };
        is_needed && protection.is_of(self.preset)
    }
}

const _: () = assert!(BROKERS_MAX + 2 * LIMIT_MAX as usize <= u8::MAX as usize);
