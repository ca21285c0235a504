//! A model's functions for its type of disk: how it is damaged, and how it is divided into files.

use crate::world::disk::{Disk, Loss, fields_of};
use highwater_base::debug_text::{brief, changes};
use std::any::Any;
use std::fmt::{self, Debug};
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// Each function takes a replica's [`Disk`].
#[derive(Clone, Default)]
pub(crate) struct Storage {
    pub torn_writes: Option<Arc<dyn Damage>>,
    pub corruption: Option<Arc<dyn Damage>>,
    pub files: Option<([&'static str; 2], Arc<dyn Files>)>,
}

impl Debug for Storage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Storage").finish_non_exhaustive()
    }
}

const OF_REPLICA: &str = "only replicas have the declared files, not the controller";

pub(crate) trait Damage: Send + Sync + RefUnwindSafe {
    /// Number of ways to damage a disk that keeps this number of its unsynced writes.
    fn ways(&self, disk: &dyn Any, keep: usize) -> usize;

    /// Damages the disk in one of those ways, and describes the damage in `words`.
    fn apply(&self, disk: &mut dyn Any, keep: usize, way: usize, words: Option<&mut String>);
}

pub(crate) enum DamageFunction<D> {
    Torn(fn(Option<&D>, &D) -> Vec<D>),
    Corrupt(fn(&D) -> Vec<D>),
}

impl<D> DamageFunction<D> {
    /// The intact content, and the damaged ones.
    fn of<'d>(&self, disk: &'d Disk<D>, keep: usize) -> Option<(&'d D, Vec<D>)> {
        match self {
            Self::Torn(tear) => disk.after(keep + 1).map(|new| (new, tear(disk.after(keep), new))),
            Self::Corrupt(corrupt) => disk.read().map(|old| (old, corrupt(old))),
        }
    }
}

impl<D: Debug + 'static> Damage for DamageFunction<D> {
    fn ways(&self, disk: &dyn Any, keep: usize) -> usize {
        self.of(disk.downcast_ref().expect(OF_REPLICA), keep).map_or(0, |(_, all)| all.len())
    }

    fn apply(&self, disk: &mut dyn Any, keep: usize, way: usize, words: Option<&mut String>) {
        let disk: &mut Disk<D> = disk.downcast_mut().expect(OF_REPLICA);
        let (intact, mut all) = self.of(disk, keep).expect("there are ways");
        let damaged = all.swap_remove(way);
        if let Some(words) = words {
            let text = fields_of(&damaged);
            *words =
                changes(&fields_of(intact), &text).map_or_else(|| brief(&text), |it| it.join(", "));
        }
        disk.write(damaged);
        disk.sync();
    }
}

/// Two files, with the numbers 0 and 1.
pub(crate) trait Files: Send + Sync + RefUnwindSafe {
    /// Makes this number of the unsynced writes durable in one file, and discards its later ones.
    fn settle(&self, disk: &mut dyn Any, file: usize, keep: usize);

    /// For each prefix of the unsynced writes: the length of the shortest prefix that leaves the same second file.
    fn versions(&self, disk: &dyn Any) -> Vec<usize>;

    /// Keeps these numbers of the unsynced writes in the two files.
    fn lose(&self, disk: &mut dyn Any, keep: [usize; 2]);
}

/// The function that finds the second file in a disk's content.
impl<D: Clone + Default + 'static, F: Clone + PartialEq> Files for fn(&mut D) -> &mut F {
    fn settle(&self, disk: &mut dyn Any, file: usize, keep: usize) {
        let disk: &mut Disk<D> = disk.downcast_mut().expect(OF_REPLICA);
        if disk.unsynced() == 0 {
            return;
        }
        let mut all = contents(disk);
        let mut kept = all[keep.min(disk.unsynced())].clone();
        for content in &mut all {
            if file == 0 {
                let mut old = std::mem::replace(content, kept.clone());
                std::mem::swap(self(content), self(&mut old));
            } else {
                self(content).clone_from(self(&mut kept));
            }
        }
        all.dedup_by(|one, other| file == 0 && self(one) == self(other));
        *disk = Disk::with_contents(all);
    }

    fn versions(&self, disk: &dyn Any) -> Vec<usize> {
        let mut all = contents::<D>(disk.downcast_ref().expect(OF_REPLICA));
        let files: Vec<_> = all.iter_mut().map(self).collect();
        files.iter().map(|file| files.iter().take_while(|&other| other != file).count()).collect()
    }

    fn lose(&self, disk: &mut dyn Any, [first, second]: [usize; 2]) {
        self.settle(disk, 1, second);
        disk.downcast_mut::<Disk<D>>().expect(OF_REPLICA).lose(Loss::Unsynced(first));
    }
}

/// The durable content, and the one after each unsynced write.
fn contents<D: Clone + Default>(disk: &Disk<D>) -> Vec<D> {
    (0..=disk.unsynced()).map(|writes| disk.after(writes).cloned().unwrap_or_default()).collect()
}
