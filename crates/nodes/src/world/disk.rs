//! A disk with synced and unsynced writes.

use highwater_invariants::clone_in_place;
use std::any::type_name;
use std::fmt::Debug;

/// A node's disk. Each write replaces its whole content.
#[derive(Hash, Debug)]
pub struct Disk<D> {
    synced: Option<D>,
    /// The content after each unsynced write.
    unsynced: Vec<D>,
}

clone_in_place!(Disk<D: Clone>: copied {} cloned { synced, unsynced });

/// The data that a node loses when it stops, besides its memory.
#[derive(Clone, Copy, Debug)]
pub enum Loss {
    /// No writes.
    Nothing,
    /// The unsynced writes after this number.
    Unsynced(usize),
    /// The whole disk.
    Everything,
}

#[allow(missing_docs, reason = "it is public only for the crate for tokio")]
impl<D> Disk<D> {
    pub const EMPTY: Self = Self { synced: None, unsynced: Vec::new() };

    pub fn read(&self) -> Option<&D> {
        self.unsynced.last().or(self.synced.as_ref())
    }

    pub fn write(&mut self, content: D) {
        self.unsynced.push(content);
    }

    pub fn sync(&mut self) {
        if let Some(last) = self.unsynced.pop() {
            self.synced = Some(last);
            self.unsynced.clear();
        }
    }

    /// Takes back the latest unsynced writes, up to this number, and returns them in their order.
    pub fn take_latest(&mut self, writes: usize) -> Vec<D> {
        self.unsynced.split_off(self.unsynced.len().saturating_sub(writes))
    }

    /// Number of unsynced writes.
    pub const fn unsynced(&self) -> usize {
        self.unsynced.len()
    }

    /// The content after this number of unsynced writes.
    pub(crate) fn after(&self, writes: usize) -> Option<&D> {
        writes.checked_sub(1).map_or(self.synced.as_ref(), |index| self.unsynced.get(index))
    }

    /// A disk with a durable content, followed by unsynced ones.
    pub(crate) fn with_contents(mut contents: Vec<D>) -> Self {
        Self { synced: Some(contents.remove(0)), unsynced: contents }
    }

    /// Forgets unsynced writes that change nothing.
    pub(crate) fn dedup(&mut self, is_same: fn(&D, &D) -> bool) {
        self.unsynced.dedup_by(|one, other| is_same(one, other));
        if self.after(0).zip(self.after(1)).is_some_and(|(old, new)| is_same(old, new)) {
            self.unsynced.remove(0);
        }
    }

    pub(crate) fn in_words(&self) -> String
    where
        D: Debug,
    {
        self.read().map_or("empty".into(), fields_of)
    }

    pub fn lose(&mut self, loss: Loss) {
        match loss {
            // The writes stay in the operating system's cache, where a later power loss can still take them.
            Loss::Nothing => {}
            Loss::Unsynced(keep) => {
                self.unsynced.truncate(keep);
                self.sync();
            }
            Loss::Everything => *self = Self::EMPTY,
        }
    }
}

/// The text of a struct without the name of its type, which is the same in every step.
pub(crate) fn fields_of<T: Debug>(value: &T) -> String {
    let text = format!("{value:?}");
    let path = type_name::<T>();
    let name = path.split('<').next().and_then(|path| path.rsplit("::").next()).unwrap_or(path);
    let inside = |open, close| text.strip_prefix(name)?.strip_prefix(open)?.strip_suffix(close);
    inside(" { ", " }").or_else(|| inside("(", ")")).unwrap_or(&text).to_owned()
}
