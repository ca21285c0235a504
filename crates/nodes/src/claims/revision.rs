//! The revisions of the checks. A finding may depend on each step and on each check, so its file keeps them.

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Revision {
    First = 1,
    #[default]
    Second,
}
