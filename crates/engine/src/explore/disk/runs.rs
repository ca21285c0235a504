//! All runs of a folder. Together they contain each fingerprint on disk exactly once.

use crate::explore::checkpoint::{CheckpointError, Result};
use crate::explore::disk::blocks::Block;
use crate::explore::disk::merge::merge;
use crate::explore::disk::run::{Kind, RunWriter, SortedRun};
use crate::explore::disk::wanted::Wanted;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::table::{Marks, PARTS, Table};
use highwater_base::parallel;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// This many runs of similar size are merged into one. So there are few runs, and a fingerprint is rewritten only after
/// the total size of the runs has grown by this factor.
const MERGED_AT_ONCE: usize = 8;

/// The saved description of a run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct RunEntry {
    number: u32,
    /// How often its fingerprints were merged.
    merges: u32,
    index: Block,
}

#[derive(Debug)]
struct Run {
    sorted: SortedRun,
    number: u32,
    merges: u32,
    /// Whether the saved description lists this run. If so, the run's file must not be deleted yet.
    is_saved: bool,
}

/// The runs of a folder.
#[derive(Debug)]
pub(in crate::explore) struct Runs {
    folder: PathBuf,
    kind: Kind,
    runs: Vec<Run>,
    /// Merged runs that the saved description still names.
    merged: Vec<PathBuf>,
    next: u32,
}

fn name(number: u32) -> String {
    format!("run-{number:05}")
}

/// The number of the run with this file name; `None` for another file, such as `run-notes.txt`.
fn number_of(file: &str) -> Option<u32> {
    file.strip_prefix("run-")?.parse().ok().filter(|&number| name(number) == file)
}

impl Runs {
    /// Opens the named runs, and deletes files written later.
    pub(super) fn open(folder: &Path, kind: Kind, named: &[RunEntry]) -> Result<Self> {
        let files = highwater_base::files::files_in(folder);
        for file in files.map_err(|error| CheckpointError::read_failed(folder, &error))? {
            let number = number_of(&highwater_base::files::name_of(&file));
            if number.is_some_and(|number| named.iter().all(|one| one.number != number)) {
                std::fs::remove_file(&file)
                    .map_err(|error| CheckpointError::write_failed(&file, &error))?;
            }
        }
        let open = |one: &RunEntry| {
            let sorted = SortedRun::open(folder.join(name(one.number)), kind, one.index)?;
            Ok(Run { sorted, number: one.number, merges: one.merges, is_saved: true })
        };
        let runs = named.iter().map(open).collect::<Result<Vec<_>>>()?;
        let next = named.iter().map(|one| one.number + 1).max().unwrap_or(0);
        Ok(Self { folder: folder.to_owned(), kind, runs, merged: Vec::new(), next })
    }

    pub(in crate::explore) const fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Number of fingerprints.
    pub(in crate::explore) fn len(&self) -> u64 {
        self.runs.iter().map(|run| run.sorted.len).sum()
    }

    /// Bytes in memory, and on disk.
    pub(in crate::explore) fn bytes(&self) -> (usize, u64) {
        let all = self.runs.iter().map(|run| run.sorted.bytes());
        all.fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1))
    }

    /// Marks fingerprints of `table` that are in a run. If only some are `wanted`, the others may stay unmarked.
    pub(in crate::explore) fn mark(
        &self,
        table: &Table,
        wanted: Option<&Wanted>,
    ) -> Result<Vec<Marks>> {
        let of_part = |part| {
            let mut marks = table.no_marks(part);
            let mut content = Vec::new();
            let mut fingerprints = Vec::new();
            for Run { sorted, .. } in &self.runs {
                for (piece, next) in sorted.pieces_of(part) {
                    if wanted.is_none_or(|wanted| wanted.any_in(piece.first, next)) {
                        sorted.read(piece, &mut content, &mut fingerprints)?;
                        table.mark(&fingerprints, &mut marks);
                    }
                }
            }
            Ok(marks)
        };
        parallel::map(PARTS, of_part).into_iter().collect()
    }

    /// Writes the unmarked fingerprints of `table`, so that all of them are on disk.
    pub(in crate::explore) fn add(&mut self, table: &Table, marks: &[Marks]) -> Result<()> {
        let mut writer = self.writer()?;
        for fingerprint in table.sorted_without(marks) {
            writer.1.push(fingerprint)?;
        }
        self.push(writer, 0)?;
        while let Some(merges) = self.too_many() {
            self.merge(merges)?;
        }
        Ok(())
    }

    fn writer(&mut self) -> Result<(u32, RunWriter)> {
        let number = self.next;
        self.next += 1;
        Ok((number, RunWriter::create(self.folder.join(name(number)), self.kind)?))
    }

    fn push(&mut self, (number, writer): (u32, RunWriter), merges: u32) -> Result<()> {
        let sorted = writer.finish()?;
        self.runs.push(Run { sorted, number, merges, is_saved: false });
        Ok(())
    }

    /// A value of `merges` that at least [`MERGED_AT_ONCE`] runs have. These runs can be merged into one.
    fn too_many(&self) -> Option<u32> {
        let number = |merges| self.runs.iter().filter(|run| run.merges == merges).count();
        self.runs.iter().map(|run| run.merges).find(|&merges| number(merges) >= MERGED_AT_ONCE)
    }

    fn merge(&mut self, merges: u32) -> Result<()> {
        let mut writer = self.writer()?;
        for part in 0..PARTS {
            let merged = self.runs.iter().filter(|run| run.merges == merges);
            let lists = merged.map(|run| run.sorted.sorted(part));
            merge(lists.collect(), |fingerprint| writer.1.push(fingerprint))?;
        }
        self.push(writer, merges + 1)?;
        for run in self.runs.extract_if(.., |run| run.merges == merges) {
            let path = run.sorted.path().to_owned();
            if run.is_saved {
                self.merged.push(path);
            } else {
                remove(&path)?;
            }
        }
        Ok(())
    }

    /// For each run, its fingerprints in a part, in ascending order.
    pub(in crate::explore) fn sorted(
        &self,
        part: usize,
    ) -> impl Iterator<Item = impl Iterator<Item = Result<Fingerprint>>> {
        self.runs.iter().map(move |run| run.sorted.sorted(part))
    }

    /// The descriptions of all runs, to be saved.
    pub(super) fn named(&self) -> Vec<RunEntry> {
        let named = |run: &Run| RunEntry {
            number: run.number,
            merges: run.merges,
            index: run.sorted.index,
        };
        self.runs.iter().map(named).collect()
    }

    /// Deletes the files of merged runs, once no saved description names them.
    pub(super) fn mark_saved(&mut self) -> Result<()> {
        self.runs.iter_mut().for_each(|run| run.is_saved = true);
        self.merged.drain(..).try_for_each(|file| remove(&file))
    }
}

fn remove(file: &Path) -> Result<()> {
    std::fs::remove_file(file).map_err(|error| CheckpointError::write_failed(file, &error))
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;
    use std::collections::BTreeSet;

    fn all(runs: &Runs) -> Vec<Fingerprint> {
        let mut all = Vec::new();
        for part in 0..PARTS {
            let each = |one| {
                all.push(one);
                Ok(())
            };
            merge(runs.sorted(part).collect(), each).unwrap();
        }
        all
    }

    /// Runs stay correct after merging, reopening and a kill.
    #[test]
    fn runs_store_each_fingerprint_once() {
        for bits in [64, 128] {
            let folder = tempfile::tempdir().unwrap();
            let kind = Kind { bits, digest: 3 };
            let mut runs = Runs::open(folder.path(), kind, &[]).unwrap();
            let mut dice = Dice::new(4, 0);
            let mut known = BTreeSet::new();
            for round in 0..70 {
                let mut table = Table::new(bits);
                // Some are on disk already.
                let mut old = BTreeSet::new();
                for _ in 0..200 {
                    let high = u64::from(dice.below(5_000)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                    let one = Fingerprint::from_words(high, 7 << 60, bits);
                    table.insert(one);
                    old.extend(known.contains(&one).then_some(one));
                }
                let marks = runs.mark(&table, None).unwrap();
                let in_table: Vec<_> = (0..PARTS).flat_map(|one| table.sorted_of(one)).collect();
                let are_marked = table.are_marked(&in_table, &marks);
                let marked = in_table.iter().zip(are_marked).filter(|(_, is_marked)| *is_marked);
                assert!(marked.map(|(one, _)| one).eq(&old), "round {round}");
                let wanted = Wanted::new(old.iter().take(3).copied());
                let some = runs.mark(&table, Some(&wanted)).unwrap();
                let looked_for: Vec<_> = old.iter().take(3).copied().collect();
                assert!(table.are_marked(&looked_for, &some).iter().all(|&is_marked| is_marked));
                runs.add(&table, &marks).unwrap();
                known.extend(in_table);
                assert_eq!(runs.len(), known.len() as u64, "each once");
                if round % 10 == 9 {
                    let named = runs.named();
                    runs.mark_saved().unwrap();
                    runs.add(&Table::new(bits), &[]).unwrap();
                    drop(runs);
                    runs = Runs::open(folder.path(), kind, &named).unwrap();
                    let files = std::fs::read_dir(folder.path()).unwrap().count();
                    assert_eq!((files, runs.runs.len()), (named.len(), named.len()));
                    assert!(files <= 2 * MERGED_AT_ONCE, "{files}");
                }
            }
            assert!(runs.runs.iter().any(|run| run.merges == 2), "merged, and merged again");
            assert!(all(&runs).into_iter().eq(known), "in ascending order");
        }
    }
}
