//! The faults that a protocol claims to survive.
//!
//! To add a fault, append a row to the table here, and its step to [`Step`](crate::Step). The compiler names each
//! `match` that needs it. A fault that lasts also needs an end, in `progress/driver/healing.rs`.

use highwater_base::text::expected;
use std::fmt;

/// A property of a fault. Limits, generators and proofs ask for these.
#[derive(Clone, Copy)]
pub(crate) enum Attribute {
    /// Every model has it by default. A new fault must not be usual: users' models have not claimed it.
    Usual,
    /// A search says whether it has happened.
    Reported,
    /// It hits single nodes, so it takes a [`Limit`].
    HitsNodes,
    /// [`Fault::Controller`] extends it to the controller.
    HitsController,
    /// It takes its node down.
    Stops,
    /// It can lose writes that are not synced.
    LosesUnsynced,
    /// It can make synced data unusable.
    LosesSynced,
    /// It harms a part of a disk, which a simulation does not expose.
    InsideDisk,
}

macro_rules! faults {
    ($($(#[$about:meta])* $fault:ident $name:literal [$($attribute:ident),*],)*) => {
        /// A kind of fault. Messages can always be delayed.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        #[non_exhaustive]
        pub enum Fault { $($(#[$about])* $fault,)* }

        pub(crate) const COUNT: usize = [$($name),*].len();
        const NAMED: [(Fault, &str); COUNT] = [$((Fault::$fault, $name)),*];
        /// For each fault, a bit for each of its attributes.
        const ATTRIBUTES: [u16; COUNT] = [$(0 $(| 1 << Attribute::$attribute as u16)*),*];

        /// The help of `--faults`.
        pub(crate) const HELP: &str =
            concat!("Faults to survive: ", $($name, ", ",)* "or none; limit one as in crash=1 or lose_disk=minority; \
                change the default as in +lose_disk=1 or -controller");
    };
}

// Each row has the variant, its name in `--faults`, and its attributes.
faults! {
    /// A message is lost.
    Drop "drop" [Usual],
    /// A message arrives twice.
    Duplicate "duplicate" [Usual],
    /// A message overtakes an earlier one with the same sender and receiver.
    Reorder "reorder" [Usual],
    /// A link is cut in one direction, or the nodes are partitioned. Messages that are sent over a cut link are lost.
    Cut "cut" [Usual],
    /// A node does nothing for a while. The limit counts the nodes that are paused at once.
    Pause "pause" [Usual, HitsNodes, HitsController],
    /// A node loses its memory, and keeps what it has written. The limit counts the nodes that are down or
    /// [recovering](crate::Node::is_recovering) at once.
    Crash "crash" [Usual, HitsNodes, HitsController, Stops],
    /// A node crashes, and keeps only some prefix of its unsynced writes. The limit counts nodes in the whole run.
    PowerLoss "power_loss" [Usual, HitsNodes, HitsController, Stops, LosesUnsynced],
    /// A node crashes, and gets an empty disk. The limit counts nodes in the whole run. Not a default.
    LoseDisk "lose_disk" [Reported, HitsNodes, Stops, LosesSynced],
    /// The model's pauses, crashes and power losses hit the controller too, beyond their limits. A default of every
    /// model that has a controller.
    Controller "controller" [Reported],
    /// A node loses power in the middle of an unsynced write. The limit counts nodes in the whole run. It needs
    /// [`Nodes::with_torn_writes`](crate::Nodes::with_torn_writes). Not a default.
    TornWrite "torn_write" [Reported, HitsNodes, Stops, LosesUnsynced, LosesSynced, InsideDisk],
    /// A node crashes, and then finds its data damaged. The limit counts nodes in the whole run. It needs
    /// [`Nodes::with_corruption`](crate::Nodes::with_corruption). Not a default.
    Corruption "corruption" [Reported, HitsNodes, Stops, LosesSynced, InsideDisk],
    /// One write or sync fails: see [`Io::try_save`](crate::Io::try_save). The limit counts nodes in the whole run. Not a
    /// default.
    IoError "io_error" [Reported, HitsNodes, LosesUnsynced, InsideDisk],
    /// The limits of power losses and lost disks hold at a time, not for the whole run. A node counts until it has the
    /// leader's whole log again, and is in its ISR if there is one. It needs the invariants of a log. Not a default.
    LossesInTurn "losses_in_turn" [],
    /// A node's [clock](crate::Io::now) begins anew at each restart, as a monotonic one does at a reboot. Not a default.
    ClockReset "clock_reset" [],
}

/// The number of nodes that a fault may hit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Limit {
    /// At most this number.
    AtMost(u8),
    /// Less than half: of the [voters](crate::LogView::with_voters), if views give them.
    Minority,
    /// Any number.
    All,
}

impl Limit {
    #[inline]
    pub(crate) fn among(self, nodes: usize) -> usize {
        match self {
            Self::AtMost(most) => nodes.min(most.into()),
            Self::Minority => (nodes - 1) / 2,
            Self::All => nodes,
        }
    }
}

impl Fault {
    #[inline]
    pub(crate) const fn is(self, attribute: Attribute) -> bool {
        ATTRIBUTES[self as usize] >> attribute as u16 & 1 == 1
    }

    /// All faults, in the order of the table.
    #[inline]
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        NAMED.iter().map(|it| it.0)
    }

    /// Those with an attribute.
    #[inline]
    pub(crate) fn with(attribute: Attribute) -> impl Iterator<Item = Self> {
        Self::all().filter(move |it| it.is(attribute))
    }

    pub(crate) const fn count(attribute: Attribute) -> usize {
        let mut index = 0;
        let mut count = 0;
        while index < COUNT {
            count += NAMED[index].0.is(attribute) as usize;
            index += 1;
        }
        count
    }

    pub(crate) const fn loses_data(self) -> bool {
        self.is(Attribute::LosesUnsynced) || self.is(Attribute::LosesSynced)
    }

    /// Its name in reports.
    pub(crate) const fn in_words(self) -> &'static str {
        match self {
            Self::Drop => "lost messages",
            Self::Duplicate => "duplicated messages",
            Self::Reorder => "reordered messages",
            Self::Cut => "partitions",
            Self::Pause => "pauses",
            Self::Crash => "crashes",
            Self::PowerLoss => "power losses",
            Self::Controller => "failures of the controller",
            Self::LoseDisk => "lost disks",
            Self::IoError => "I/O errors",
            Self::TornWrite => "torn writes",
            Self::Corruption => "corrupted disks",
            Self::LossesInTurn => "losses in turn",
            Self::ClockReset => "clock resets",
        }
    }

    /// Its name in `--faults`.
    pub(crate) const fn name(self) -> &'static str {
        NAMED[self as usize].1
    }
}

const NEVER: Limit = Limit::AtMost(0);

/// The limit of each fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Faults {
    limits: [Limit; COUNT],
    /// The attributes of the faults that can happen.
    attributes: u16,
}

impl Faults {
    pub(crate) const NONE: Self = Self { limits: [NEVER; COUNT], attributes: 0 };

    pub(crate) fn usual() -> Self {
        Self::new(NAMED.map(|it| if it.0.is(Attribute::Usual) { Limit::All } else { NEVER }))
    }

    fn new(limits: [Limit; COUNT]) -> Self {
        let possible = ATTRIBUTES.iter().zip(limits).filter(|it| it.1 != NEVER);
        Self { limits, attributes: possible.fold(0, |all, it| all | it.0) }
    }

    /// # Errors
    /// The fault does not hit nodes, so it can only be on or off.
    pub(crate) fn set(&mut self, fault: Fault, limit: Limit) -> Result<(), String> {
        if !fault.is(Attribute::HitsNodes) && limit != NEVER && limit != Limit::All {
            let name = fault.name();
            return Err(format!("{name} takes no limit; only faults of nodes and disks do"));
        }
        self.limits[fault as usize] = limit;
        *self = Self::new(self.limits);
        Ok(())
    }

    /// Sets whether [`Fault::Controller`] is among them. It is only if there is a fault for it to extend.
    pub(crate) fn extend_to_controller(&mut self, extends: bool) {
        let extends = extends && self.any(Attribute::HitsController);
        self.limits[Fault::Controller as usize] = if extends { Limit::All } else { NEVER };
        *self = Self::new(self.limits);
    }

    #[inline]
    pub(crate) fn has(&self, fault: Fault) -> bool {
        self.limits[fault as usize] != NEVER
    }

    pub(crate) fn has_named(&self, name: &str) -> bool {
        NAMED.iter().any(|&(fault, known)| known == name && self.has(fault))
    }

    #[inline]
    pub(crate) fn limit(&self, fault: Fault) -> Limit {
        self.limits[fault as usize]
    }

    /// Whether a fault with this attribute can happen.
    #[inline]
    pub(crate) const fn any(&self, attribute: Attribute) -> bool {
        self.attributes >> attribute as u16 & 1 == 1
    }

    /// The maximum number of nodes that `fault` may hit, in a cluster of `nodes`.
    #[inline]
    pub(crate) fn most(&self, fault: Fault, nodes: usize) -> usize {
        self.limits[fault as usize].among(nodes)
    }

    /// Reads a list such as `drop,crash,lose_disk=minority`, or `none`. A list that begins with `+` or `-` changes
    /// `self`.
    pub(crate) fn changed_by(self, text: &str) -> Result<Self, String> {
        let changes = text.trim_start().starts_with(['+', '-']);
        let mut faults = if changes { self } else { Self::NONE };
        let mut is_given = [false; COUNT];
        let parts = text.split(',').map(str::trim).map(|it| it.strip_prefix('+').unwrap_or(it));
        for part in parts.filter(|part| !["", "none"].contains(part)) {
            let removed = part.strip_prefix('-').map(|name| (name, "0"));
            let (name, limit) = removed.or(part.split_once('=')).unwrap_or((part, "all"));
            let name = name.trim().replace('-', "_");
            let Some(&(fault, _)) = NAMED.iter().find(|(_, known)| *known == name) else {
                return Err(format!(
                    "unknown fault {name:?}; {}",
                    expected(&name, NAMED.map(|(_, it)| it))
                ));
            };
            let limit = match limit.trim() {
                "all" => Limit::All,
                "minority" => Limit::Minority,
                other => Limit::AtMost(other.parse().map_err(|_| {
                    format!(
                        "{other:?} is no limit of {name}; give a number of nodes, minority or all"
                    )
                })?),
            };
            // Two remedies may add the same fault.
            if std::mem::replace(&mut is_given[fault as usize], true)
                && faults.limit(fault) != limit
            {
                return Err(format!("{name} is given twice"));
            }
            faults.set(fault, limit)?;
        }
        if !is_given[Fault::Controller as usize] {
            faults.extend_to_controller(faults.has(Fault::Controller));
        } else if faults.has(Fault::Controller) && !faults.any(Attribute::HitsController) {
            return Err("controller only extends other faults to the controller; add pause, crash or power_loss".into());
        }
        Ok(faults)
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = NAMED.iter().zip(self.limits).filter_map(|((_, name), limit)| match limit {
            NEVER => None,
            Limit::AtMost(most) => Some(format!("{name}={most}")),
            Limit::Minority => Some(format!("{name}=minority")),
            Limit::All => Some((*name).to_owned()),
        });
        let text = parts.collect::<Vec<_>>().join(",");
        f.write_str(if text.is_empty() { "none" } else { &text })
    }
}
