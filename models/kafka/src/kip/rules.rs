//! The differences between the specifications.

use std::fmt;

/// How a follower finds the offset at which it truncates its log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Truncation {
    /// On becoming follower: to its own high watermark.
    ToHighWatermark,
    /// On becoming follower: to the offset at which the epoch of its last record ends in the leader's log (KIP-101).
    ByEpoch,
    /// On becoming follower: after the last record that both logs share (KIP-279).
    ByRecord,
    /// After a fetch shows that the logs diverge: the leader's is shorter, or has another epoch at the follower's last
    /// offset (KIP-320 as first tried).
    OnFetch,
}

/// The condition under which a leader trusts a follower.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Fencing {
    /// The follower follows this leader.
    None,
    /// The follower follows this leader, and its record has the same epoch as the leader's (KIP-320 as first tried).
    RecordEpoch,
    /// The follower follows this leader, in the leader's own epoch (KIP-320).
    LeaderEpoch,
}

/// The rules of a specification, possibly with some disabled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Rules {
    /// The specification.
    pub preset: Preset,
    /// A bit for each disabled rule of [`Rules::NAMES`].
    off: u8,
    /// The position at which a follower truncates its log.
    pub truncation: Truncation,
    /// Whether a follower truncates only after the new leader has learned that it leads.
    pub fence_truncation: bool,
    /// The condition for answering a fetch.
    pub fetch: Fencing,
    /// The condition for each ISR member when the high watermark advances.
    pub high_watermark: Fencing,
    /// The condition for a follower when the ISR changes.
    pub isr: Fencing,
    /// Whether the ISR grows only once the high watermark has reached the leader's own epoch.
    pub expand_in_current_epoch: bool,
}

/// A published specification.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Preset {
    /// `KafkaTruncateToHighWatermark`.
    TruncateToHw,
    /// `Kip101`.
    Kip101,
    /// `Kip279`.
    Kip279,
    /// `Kip320FirstTry`.
    Kip320FirstTry,
    /// `Kip320`.
    Kip320,
}

impl Preset {
    /// All specifications, in chronological order.
    pub const ALL: [Self; 5] =
        [Self::TruncateToHw, Self::Kip101, Self::Kip279, Self::Kip320FirstTry, Self::Kip320];

    /// The model's name on the command line.
    pub const fn command_line_name(self) -> &'static str {
        match self {
            Self::TruncateToHw => "kip:truncate-to-hw",
            Self::Kip101 => "kip:101",
            Self::Kip279 => "kip:279",
            Self::Kip320FirstTry => "kip:320-first-try",
            Self::Kip320 => "kip:320",
        }
    }

    /// The specification with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|preset| preset.command_line_name() == name)
    }

    /// The name of the published module.
    pub const fn module(self) -> &'static str {
        match self {
            Self::TruncateToHw => "KafkaTruncateToHighWatermark",
            Self::Kip101 => "Kip101",
            Self::Kip279 => "Kip279",
            Self::Kip320FirstTry => "Kip320FirstTry",
            Self::Kip320 => "Kip320",
        }
    }

    /// The change that it introduced, in a sentence.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::TruncateToHw => "a new follower truncates its log to its own high watermark",
            Self::Kip101 => {
                "a new follower asks the leader where the follower's last epoch ends, and truncates its log there"
            }
            Self::Kip279 => {
                "a new follower truncates its log after the last record that the leader also has"
            }
            Self::Kip320FirstTry => {
                "fetches, HW advances and ISR changes need the same record epoch on leader and follower"
            }
            Self::Kip320 => {
                "truncation, fetches, HW advances and ISR changes need the same leader epoch on leader and follower"
            }
        }
    }

    /// Its rules.
    pub const fn rules(self) -> Rules {
        let before = Rules {
            preset: self,
            off: 0,
            truncation: Truncation::ToHighWatermark,
            fence_truncation: false,
            fetch: Fencing::None,
            high_watermark: Fencing::None,
            isr: Fencing::None,
            expand_in_current_epoch: false,
        };
        match self {
            Self::TruncateToHw => before,
            Self::Kip101 => Rules { truncation: Truncation::ByEpoch, ..before },
            Self::Kip279 => Rules { truncation: Truncation::ByRecord, ..before },
            Self::Kip320FirstTry => Rules {
                truncation: Truncation::OnFetch,
                fetch: Fencing::RecordEpoch,
                high_watermark: Fencing::RecordEpoch,
                isr: Fencing::RecordEpoch,
                expand_in_current_epoch: true,
                ..before
            },
            Self::Kip320 => Rules {
                truncation: Truncation::ByRecord,
                fence_truncation: true,
                fetch: Fencing::LeaderEpoch,
                high_watermark: Fencing::LeaderEpoch,
                isr: Fencing::LeaderEpoch,
                expand_in_current_epoch: true,
                ..before
            },
        }
    }
}

impl Rules {
    /// Names of the rules that can be disabled separately.
    pub const NAMES: [&'static str; 6] = [
        "truncation",
        "fence-truncation",
        "fence-fetch",
        "fence-high-watermark",
        "fence-isr",
        "expand-in-current-epoch",
    ];

    /// The statement of each rule.
    pub const STATEMENTS: [&'static str; 6] = [
        "where a follower truncates its log depends on the leader's log, not on the follower's high watermark",
        "a follower truncates its log only after the new leader has learned that it leads",
        "leader and follower compare epochs before a fetch is answered",
        "leader and followers compare epochs before the high watermark advances",
        "leader and follower compare epochs before the ISR changes",
        "the ISR grows only after the high watermark has reached the start of the leader's epoch",
    ];

    /// Disables one rule of the specification.
    ///
    /// # Errors
    /// If the rule is unknown, or the specification does not have it.
    pub(crate) fn without_own(self, name: &str) -> Result<Self, String> {
        let preset = self.preset;
        let own: Vec<_> = preset.rules().of_preset().collect();
        let has = match own.as_slice() {
            [] => "it has none that can be disabled".into(),
            own => format!("it has {}", own.join(", ")),
        };
        if !Self::NAMES.contains(&name) {
            return Err(format!("unknown rule {name:?} of {preset}; {has}"));
        }
        let less = self.switched_off(name).filter(|_| own.contains(&name));
        less.ok_or_else(|| format!("{preset} has no rule {name}; {has}"))
    }

    /// Disables one rule of the specification; `None` if it has no such rule.
    #[must_use]
    pub fn without(self, name: &str) -> Option<Self> {
        self.without_own(name).ok()
    }

    /// Disables a rule, whether the specification has it or not.
    fn switched_off(mut self, name: &str) -> Option<Self> {
        let number = Self::NAMES.iter().position(|&known| known == name)?;
        match number {
            0 => self.truncation = Truncation::ToHighWatermark,
            1 => self.fence_truncation = false,
            2 => self.fetch = Fencing::None,
            3 => self.high_watermark = Fencing::None,
            4 => self.isr = Fencing::None,
            5 => self.expand_in_current_epoch = false,
            other => unreachable!("there is no rule number {other}"),
        }
        self.off |= 1 << number;
        Some(self)
    }

    /// The names of the disabled rules.
    pub fn off(self) -> impl Iterator<Item = &'static str> {
        let numbered = Self::NAMES.into_iter().enumerate();
        numbered.filter(move |(number, _)| self.off & 1 << number != 0).map(|(_, name)| name)
    }

    /// The names of the rules that the specification has.
    pub(crate) fn of_preset(self) -> impl Iterator<Item = &'static str> {
        let is_rule = move |name: &&str| {
            let without = self.switched_off(name);
            without.is_some_and(|less| Self { off: self.off, ..less } != self)
        };
        Self::NAMES.into_iter().filter(is_rule)
    }
}

impl fmt::Display for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.preset)?;
        self.off().try_for_each(|name| write!(f, " without {name}"))
    }
}

impl fmt::Display for Preset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.command_line_name())
    }
}
