//! Writes that are acknowledged while no log has them. The invariants need an entry, so each gets a stand-in. Reports
//! must not name its offset or its epoch.

use super::logs::Logs;
use crate::Value;
use crate::interface::log_view::{entry, value_id, value_in};
use highwater_invariants::{Entry, Evidence, Fact, Findings, Offset, View};

#[derive(Clone, Debug, Default)]
pub(crate) struct Unlogged {
    stand_ins: Option<Box<[Entry]>>,
    /// Whether this step has added one.
    has_grown: bool,
}

impl Unlogged {
    /// An entry that would follow the committed ones.
    #[cold]
    pub(super) fn stand_in(&mut self, value: Value, logs: &Logs) -> (Offset, Entry) {
        let stand_in = entry(logs.leader_epoch(), Some(value));
        let earlier = self.stand_ins.iter().flatten().copied();
        self.stand_ins = Some(earlier.chain([stand_in]).collect());
        self.has_grown = true;
        (logs.high_watermark().next(), stand_in)
    }

    /// The value of an entry, if it is a stand-in.
    pub(super) fn value_of(&self, entry: Entry) -> Option<Value> {
        value_in(entry).filter(|_| self.stand_ins.iter().flatten().any(|&it| it == entry))
    }

    /// Replaces the evidence that is about a stand-in of this step.
    #[inline]
    pub(super) fn reword(&mut self, findings: &mut Findings) {
        if !self.has_grown {
            return;
        }
        self.has_grown = false;
        for violation in &mut findings.violations {
            let evidence = &mut violation.evidence;
            if let Some(&("entry", Fact::Entry(Some(entry)))) = evidence.facts().first()
                && let Some(value) = self.value_of(entry)
            {
                *evidence =
                    Evidence::new(evidence.kind(), "{value} was acknowledged, but is in no log")
                        .with("value", Fact::Value(Some(value_id(value))));
            }
        }
    }
}
