//! The built-in invariants as they hold for nodes. They have the names and numbers that they have in `isr`.

use crate::log_view::value_in;
use crate::picture::with_own_epochs;
use crate::setup::{Part, Setup};
use crate::{Id, Value, step};
use highwater_invariants::distributed::weak_reads;
use highwater_invariants::{Entry, KeyId, Names, NodeId, Offset, PropertyId, Selection, ValueId};

const fn stated(invariant: PropertyId, statement: &'static str) -> PropertyId {
    PropertyId::new(invariant.index(), invariant.name(), statement)
}

const READ_BELOW_HW: PropertyId =
    stated(PropertyId::LinearizableReadBelowHw, "a read returns only committed values");

pub(super) const LINEARIZABLE: PropertyId = stated(
    PropertyId::ClientLinearizability,
    "writes and reads are linearizable; a write without an answer may take effect once, or never; a refused write \
     never does; reads follow the order of the committed log",
);

pub(super) const RECOVERY: PropertyId = stated(
    PropertyId::Recovery,
    "after faults have stopped, a read and a write succeed, and all replicas catch up and join the ISR, if there is one; \
     if claimed, also under load and while some faults last",
);

/// Reuses the index of an invariant that only `isr` has. A new index would leave fewer for users' properties.
pub(super) const COMMITTED_VALUES: PropertyId = PropertyId::new(
    PropertyId::CommittedDataReplay.index(),
    "committed-values",
    "a write is committed at most once, a refused one never, and no other value is",
);

/// Reuses an index, like [`COMMITTED_VALUES`].
pub(super) const APPLIED_STATE: PropertyId = PropertyId::new(
    PropertyId::DurablePrefix.index(),
    "applied-state",
    "a node applies only committed entries, and its state is the result of exactly those that it has applied",
);

/// Without a leader, most invariants would pass with little to check.
pub(super) const LEADER_BEFORE_COMMIT: PropertyId = PropertyId::new(
    FREE - 1,
    "leader-before-commit",
    "nothing is committed before some node has led",
);

pub(super) const ELECTABLE: PropertyId = PropertyId::new(
    PropertyId::StrongIsr.index(),
    "electable-has-committed",
    "every node that the controller may elect has every committed entry, except those that it has lost in a crash before the controller could know",
);

/// Reuses an index, like [`COMMITTED_VALUES`].
pub(super) const LEADER_WRITES: PropertyId = PropertyId::new(
    PropertyId::WeakIsr.index(),
    "leader-writes",
    "a LEADER write is in a leader's log when it is answered",
);

pub(super) const WEAK_READS: PropertyId = weak_reads::in_place_of(PropertyId::LeaderInIsr);

/// The first index of users' properties. It must not grow, or released models could run out of indices.
pub(crate) const FREE: usize = 23;

const ALL: [PropertyId; 15] = [
    stated(
        PropertyId::HwMonotonicity,
        "the HW that a node knows decreases only if the node crashes",
    ),
    stated(
        PropertyId::CommittedPrefixAgreement,
        "all nodes take the same entries for committed; the latest leader has every committed entry, and so does \
         each member of its ISR, unless it has lost that entry in a crash",
    ),
    stated(
        PropertyId::StaleEpochRejection,
        "a message of an earlier epoch than its receiver knows changes neither the receiver's log, nor its HW, nor \
         its epoch, nor the ISR, nor who leads",
    ),
    stated(
        PropertyId::MinInsyncAdmission,
        "a write is acknowledged only once it is committed, and the whole ISR of at least min.insync members has had \
         it (without an ISR: a majority); a write that is refused at once is not appended",
    ),
    READ_BELOW_HW,
    stated(
        PropertyId::AckedDurability,
        "an acknowledged write stays in the committed history and in every later leader's log",
    ),
    PropertyId::EpochOrder,
    COMMITTED_VALUES,
    APPLIED_STATE,
    LINEARIZABLE,
    RECOVERY,
    ELECTABLE,
    LEADER_BEFORE_COMMIT,
    LEADER_WRITES,
    WEAK_READS,
];

/// The built-in invariant with this name.
pub(crate) fn named(name: &str) -> Option<PropertyId> {
    ALL.into_iter().find(|invariant| invariant.name() == name)
}

/// The invariants that a model has asked for, each with the reason why it cannot apply, if there is one.
fn asked_for(setup: &Setup) -> impl Iterator<Item = (PropertyId, Option<&'static str>)> {
    let is = |one: &PropertyId, other: PropertyId| one.index() == other.index();
    let asked = ALL.into_iter().filter(move |it| {
        setup.log.is_some()
            && (setup.state_machine.is_some() || !is(it, APPLIED_STATE))
            && (setup.electable.is_some() || !is(it, ELECTABLE))
            && (setup.weak.has(step::LEADER_WRITE) || !is(it, LEADER_WRITES))
            && (setup.weak.has_reads() || !is(it, WEAK_READS))
            || setup.is_linearizable && is(it, LINEARIZABLE)
            || setup.has_writes && is(it, RECOVERY)
    });
    asked.map(move |invariant| {
        let needs_reads = is(&invariant, READ_BELOW_HW) || is(&invariant, LINEARIZABLE);
        let excepted = setup.excepted.iter().find(|(it, _)| is(it, invariant)).map(|&(_, why)| why);
        (
            invariant,
            excepted.or((needs_reads && !setup.has_reads).then_some("the protocol has no reads")),
        )
    })
}

pub(crate) fn properties(setup: &Setup) -> impl Iterator<Item = PropertyId> {
    asked_for(setup)
        .filter_map(|(invariant, why_not)| why_not.is_none().then_some(invariant))
        .chain(setup.declared.properties())
}

pub(super) fn selection(setup: &Setup) -> Selection {
    properties(setup).fold(Selection::NONE, Selection::with)
}

pub(crate) fn not_applicable(setup: &Setup) -> Vec<(&'static str, &'static str)> {
    let whole =
        asked_for(setup).filter_map(|(invariant, why_not)| Some((invariant.name(), why_not?)));
    let parts = Part::NAMES.into_iter().zip(setup.excepted_parts);
    let hides_assignment = setup.controller.is_some()
        && setup.assignment.is_none()
        && selection(setup).contains(PropertyId::StaleEpochRejection);
    let how = if setup.hosted.is_some() {
        "not checked: show its epoch, leader and ISR by `Assigning`, or the claim `assignment`"
    } else {
        "not checked: show its epoch, leader and ISR by `impl Assigning` and `.with_assignment`"
    };
    let controller = hides_assignment.then_some(("stale-epoch-rejection at the controller", how));
    whole.chain(parts.filter_map(|(name, why)| Some((name, why?)))).chain(controller).collect()
}

/// The names in evidence and notices.
pub(crate) struct Spelling<'s> {
    setup: &'s Setup,
    /// Whether to write epochs in the protocol's notation. Off for evidence, whose whole sentence is converted later.
    has_own_epochs: bool,
}

impl<'s> Spelling<'s> {
    pub const fn of_evidence(setup: &'s Setup) -> Self {
        Self { setup, has_own_epochs: false }
    }

    pub const fn of_notices(setup: &'s Setup) -> Self {
        Self { setup, has_own_epochs: true }
    }
}

impl Names for Spelling<'_> {
    fn node(&self, node: NodeId) -> String {
        Id::new(node.index()).to_string()
    }

    fn key(&self, _key: KeyId) -> String {
        "the log".into()
    }

    fn value(&self, value: ValueId) -> String {
        Value::new(value.index()).to_string()
    }

    fn place(&self, offset: Offset) -> String {
        offset.0.saturating_sub(self.setup.declared.counts_from_zero.into()).to_string()
    }

    fn entry(&self, entry: Entry) -> String {
        let value = value_in(entry).map_or("a blank entry".into(), |value| value.to_string());
        if self.setup.excepts(PropertyId::EpochOrder) {
            return value;
        }
        let words = format!("{value} of epoch {}", entry.leader_epoch());
        if self.has_own_epochs { with_own_epochs(self.setup, &words) } else { words }
    }
}
