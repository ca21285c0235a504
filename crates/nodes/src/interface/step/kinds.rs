//! The table of the kinds of steps.

use crate::interface::faults::Attribute;
use crate::{Fault, Id, Step};
use highwater_engine::model::{Class, Kind, Operation};
use std::ops::Range;

pub(crate) const KINDS: usize = Step::NAMES.len();

#[derive(Clone, Copy)]
struct Row {
    weight: u32,
    fault: Option<Fault>,
    /// The kind whose bound it shares in an exploration.
    counts_as: Option<Kind>,
}

const fn weighing(weight: u32) -> Row {
    Row { weight, fault: None, counts_as: None }
}

impl Row {
    const fn fault(self, fault: Fault) -> Self {
        Self { fault: Some(fault), ..self }
    }

    const fn counting_as(self, kind: Kind) -> Self {
        Self { counts_as: Some(kind), ..self }
    }
}

macro_rules! kinds {
    ($($name:ident: $row:expr,)*) => {
        $(pub(crate) const $name: Kind = kind_named(stringify!($name));)*

        static ROWS: [Row; KINDS] = {
            let mut rows = [$($row),*];
            $(rows[$name.0] = $row;)*
            rows
        };
    };
}

// A row for each variant of `Step`.
kinds! {
    DELIVER: weighing(160),
    TIMEOUT: weighing(16),
    TICK: weighing(64),
    WRITE: weighing(8),
    READ: weighing(6),
    ACT: weighing(3),
    DROP: weighing(4).fault(Fault::Drop),
    DUPLICATE: weighing(2).fault(Fault::Duplicate),
    CUT: weighing(1).fault(Fault::Cut),
    PARTITION: weighing(2).fault(Fault::Cut),
    PAUSE: weighing(1).fault(Fault::Pause),
    CRASH: weighing(1).fault(Fault::Crash),
    POWER_LOSS: weighing(1).fault(Fault::PowerLoss),
    LOSE_DISK: weighing(1).fault(Fault::LoseDisk),
    HEAL: weighing(6),
    RESUME: weighing(6),
    RESTART: weighing(12),
    WAIT: weighing(2),
    DRIFT: weighing(2),
    TORN_WRITE: weighing(8).fault(Fault::TornWrite),
    CORRUPTION: weighing(1).fault(Fault::Corruption),
    IO_ERROR: weighing(2).fault(Fault::IoError),
    UNEVEN_POWER_LOSS: weighing(8).fault(Fault::PowerLoss).counting_as(POWER_LOSS),
    LEADER_WRITE: weighing(4).counting_as(WRITE),
    LEADER_READ: weighing(2).counting_as(READ),
    LOCAL_READ: weighing(2).counting_as(READ),
    WARM_START: weighing(0).counting_as(TIMEOUT),
}

/// The kind with this name in [`Step::NAMES`], in any case. A constant with another name does not compile.
pub(crate) const fn kind_named(name: &str) -> Kind {
    let mut number = 0;
    while !Step::NAMES[number].eq_ignore_ascii_case(name) {
        number += 1;
    }
    Kind(number)
}

/// The kinds that need a declaration. Without it, they affect neither random runs nor the meaning of fuzz inputs.
pub(crate) const OPTIONAL: Range<usize> = WAIT.0..KINDS;

/// Number of kinds that a state can offer: all but the warm start.
pub(crate) const OFFERED_KINDS: usize = WARM_START.0;

pub(crate) fn all_kinds() -> impl Iterator<Item = Kind> {
    (0..KINDS).map(Kind)
}

/// How often a search draws a kind, unless a profile has another weight.
pub(crate) const fn weight(kind: Kind) -> u32 {
    ROWS[kind.0].weight
}

/// The fault that a model must declare to get steps of this kind.
#[inline]
pub(crate) const fn fault_of(kind: Kind) -> Option<Fault> {
    ROWS[kind.0].fault
}

/// Whether steps of this kind are faults with this attribute.
#[inline]
pub(crate) const fn is_fault(kind: Kind, attribute: Attribute) -> bool {
    matches!(fault_of(kind), Some(fault) if fault.is(attribute))
}

/// Whether it is a request at a weak level.
#[inline]
pub(crate) const fn is_weak(kind: Kind) -> bool {
    matches!(ROWS[kind.0].counts_as, Some(WRITE | READ))
}

/// The class of each kind, and the number of classes.
static CLASSIFIED: ([Class; KINDS], usize) = {
    let mut classes = [Class(0); KINDS];
    let mut count = 0;
    let mut kind = 0;
    while kind < KINDS {
        (classes[kind], count) = match ROWS[kind].counts_as {
            Some(earlier) => (classes[earlier.0], count),
            None => (Class(count), count + 1),
        };
        kind += 1;
    }
    (classes, count)
};

/// The names in the bounds of an exploration.
pub(crate) const CLASSES: [&str; CLASSIFIED.1] = {
    let mut names = [""; CLASSIFIED.1];
    let mut class = 0;
    while class < names.len() {
        names[class] = Step::NAMES[kind_of(Class(class)).0];
        class += 1;
    }
    names
};

/// The bound against which a kind counts.
#[inline]
pub(crate) const fn class_of(kind: Kind) -> Class {
    CLASSIFIED.0[kind.0]
}

/// The kind that gives a class its name.
pub(crate) const fn kind_of(class: Class) -> Kind {
    let mut kind = class.0;
    while class_of(Kind(kind)).0 != class.0 {
        kind += 1;
    }
    Kind(kind)
}

/// The classes of faults, each with its fault.
pub(crate) fn fault_classes() -> impl Iterator<Item = (Class, Fault)> {
    (0..CLASSES.len()).map(Class).filter_map(|class| Some((class, fault_of(kind_of(class))?)))
}

impl Step {
    /// Whether it is a pause, a crash or a power loss of the controller.
    #[inline]
    pub(crate) fn hits_controller(&self) -> bool {
        is_fault(self.kind(), Attribute::HitsController) && self.node() == Some(Id::CONTROLLER)
    }
}
