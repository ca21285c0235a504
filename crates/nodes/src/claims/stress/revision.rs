//! The revisions of the recovery. A finding in it may depend on each step, so its file keeps its revision.

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Revision {
    /// Timers of the usual recovery may be late beside a leader too, and a load beside long timers goes on for longer.
    First = 1,
    #[default]
    Second,
}
