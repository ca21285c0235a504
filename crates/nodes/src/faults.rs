//! The faults that a protocol claims to survive.

use highwater_base::text::expected;
use std::fmt;

/// A kind of fault. Messages can always be delayed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Fault {
    /// A message is lost.
    Drop,
    /// A message arrives twice.
    Duplicate,
    /// A message overtakes an earlier one with the same sender and receiver.
    Reorder,
    /// A link is cut in one direction, or the nodes are partitioned. Messages that are sent over a cut link are lost.
    Cut,
    /// A node does nothing for a while. The limit counts the nodes that are paused at once.
    Pause,
    /// A node loses its memory, and keeps what it has written. The limit counts the nodes that are down or
    /// [recovering](crate::Node::is_recovering) at once.
    Crash,
    /// A node crashes, and keeps only some prefix of its unsynced writes. The limit counts nodes in the whole run.
    PowerLoss,
    /// A node crashes, and gets an empty disk. The limit counts nodes in the whole run. Not a default.
    LoseDisk,
    /// The model's pauses, crashes and power losses hit the controller too, beyond their limits. Not a default.
    Controller,
    /// A node loses power in the middle of an unsynced write. The limit counts nodes in the whole run. It needs
    /// [`Nodes::with_torn_writes`](crate::Nodes::with_torn_writes). Not a default.
    TornWrite,
    /// A node crashes, and then finds its data damaged. The limit counts nodes in the whole run. It needs
    /// [`Nodes::with_corruption`](crate::Nodes::with_corruption). Not a default.
    Corruption,
    /// One write or sync fails: see [`Io::try_save`](crate::Io::try_save). The limit counts nodes in the whole run. Not a
    /// default.
    IoError,
    /// The limits of power losses and lost disks hold at a time, not for the whole run. A node counts until it has the
    /// leader's whole log again, and is in its ISR if there is one. It needs the invariants of a log. Not a default.
    LossesInTurn,
    /// A node's [clock](crate::Io::now) begins anew at each restart, as a monotonic one does at a reboot. Not a default.
    ClockReset,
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

const NAMED: [(Fault, &str); 14] = [
    (Fault::Drop, "drop"),
    (Fault::Duplicate, "duplicate"),
    (Fault::Reorder, "reorder"),
    (Fault::Cut, "cut"),
    (Fault::Pause, "pause"),
    (Fault::Crash, "crash"),
    (Fault::PowerLoss, "power_loss"),
    (Fault::LoseDisk, "lose_disk"),
    (Fault::Controller, "controller"),
    (Fault::TornWrite, "torn_write"),
    (Fault::Corruption, "corruption"),
    (Fault::IoError, "io_error"),
    (Fault::LossesInTurn, "losses_in_turn"),
    (Fault::ClockReset, "clock_reset"),
];

impl Fault {
    /// The faults that harm a part of a disk.
    pub(crate) const OF_DISKS: [Self; 3] = [Self::TornWrite, Self::Corruption, Self::IoError];

    /// Its name in `--faults`.
    pub(crate) const fn name(self) -> &'static str {
        NAMED[self as usize].1
    }
}

const NEVER: Limit = Limit::AtMost(0);

/// The limit of each fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Faults([Limit; NAMED.len()]);

impl Faults {
    pub const NONE: Self = Self([NEVER; NAMED.len()]);

    pub const USUAL: Self = {
        let mut limits = [Limit::All; NAMED.len()];
        limits[Fault::LoseDisk as usize] = NEVER;
        limits[Fault::Controller as usize] = NEVER;
        limits[Fault::TornWrite as usize] = NEVER;
        limits[Fault::Corruption as usize] = NEVER;
        limits[Fault::IoError as usize] = NEVER;
        limits[Fault::LossesInTurn as usize] = NEVER;
        limits[Fault::ClockReset as usize] = NEVER;
        Self(limits)
    };

    /// # Errors
    /// The fault does not hit nodes, so it can only be on or off.
    pub fn set(&mut self, fault: Fault, limit: Limit) -> Result<(), String> {
        let counts =
            matches!(fault, Fault::Pause | Fault::Crash | Fault::PowerLoss | Fault::LoseDisk)
                || Fault::OF_DISKS.contains(&fault);
        if !counts && limit != NEVER && limit != Limit::All {
            let name = fault.name();
            return Err(format!("{name} takes no limit; only faults of nodes and disks do"));
        }
        self.0[fault as usize] = limit;
        Ok(())
    }

    #[inline]
    pub fn has(&self, fault: Fault) -> bool {
        self.0[fault as usize] != NEVER
    }

    pub fn has_named(&self, name: &str) -> bool {
        NAMED.iter().any(|&(fault, known)| known == name && self.has(fault))
    }

    #[inline]
    pub fn limit(&self, fault: Fault) -> Limit {
        self.0[fault as usize]
    }

    /// Whether a write can be lost before it is synced.
    #[inline]
    pub fn lose_writes(&self) -> bool {
        self.has(Fault::PowerLoss) || self.has(Fault::TornWrite) || self.has(Fault::IoError)
    }

    /// The maximum number of nodes that `fault` may hit, in a cluster of `nodes`.
    #[inline]
    pub fn most(&self, fault: Fault, nodes: usize) -> usize {
        self.0[fault as usize].among(nodes)
    }

    /// Reads a list such as `drop,crash,lose_disk=minority`, or `none`.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (mut faults, mut is_given) = (Self::NONE, [false; NAMED.len()]);
        for part in text.split(',').map(str::trim).filter(|part| !["", "none"].contains(part)) {
            let (name, limit) = part.split_once('=').unwrap_or((part, "all"));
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
            if std::mem::replace(&mut is_given[fault as usize], true) {
                return Err(format!("{name} is given twice"));
            }
            faults.set(fault, limit)?;
        }
        if faults.has(Fault::Controller)
            && ![Fault::Pause, Fault::Crash, Fault::PowerLoss].iter().any(|&it| faults.has(it))
        {
            return Err("controller only extends other faults to the controller; add pause, crash or power_loss".into());
        }
        Ok(faults)
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = NAMED.iter().zip(self.0).filter_map(|((_, name), limit)| match limit {
            NEVER => None,
            Limit::AtMost(most) => Some(format!("{name}={most}")),
            Limit::Minority => Some(format!("{name}=minority")),
            Limit::All => Some((*name).to_owned()),
        });
        let text = parts.collect::<Vec<_>>().join(",");
        f.write_str(if text.is_empty() { "none" } else { &text })
    }
}
