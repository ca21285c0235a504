//! Notable facts about a run besides the checked properties.

/// A notable fact that is not a violation.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Notice {
    /// The kind of notice, as a sentence; notices of one kind are grouped.
    pub heading: &'static str,
    /// The text.
    pub words: String,
}

/// Notices for the current moment.
#[derive(Clone, Debug, Default)]
pub struct Notices {
    now: Vec<Notice>,
    revision: Option<u64>,
}

impl Notices {
    /// The current notices.
    pub fn now(&self) -> &[Notice] {
        &self.now
    }

    /// The revision of the list, which changes whenever the list does; `None` if it was never filled.
    pub fn revision(&self) -> Option<u64> {
        self.revision
    }

    /// Empties the list, to be filled again. `None` if it has this `revision` already.
    pub fn renew(&mut self, revision: u64) -> Option<&mut Vec<Notice>> {
        if self.revision == Some(revision) {
            return None;
        }
        self.revision = Some(revision);
        self.now.clear();
        Some(&mut self.now)
    }
}
