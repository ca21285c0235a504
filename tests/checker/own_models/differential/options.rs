//! Random combinations of the options of an exploration.

use super::model::{NOT_RENAMED, Table};
use highwater::invariants::Selection;
use highwater::model::Model;
use highwater_engine::explore::{
    Bounds, Checkpoint, Exploration, Explored, Extent, Limits, Reduction,
};
use highwater_engine::search::Dice;
use highwater_engine::team::{Workers, run_on};
use std::cell::Cell;
use std::path::Path;

#[derive(Clone, Copy, Debug)]
pub(super) struct Options {
    pub selection: Selection,
    /// Maximum number of writes on a path.
    pub limit: Option<u8>,
    pub keep_going: bool,
    pub symmetry: bool,
    pub reduction: bool,
    pub fingerprint_bits: u32,
    pub threads: usize,
    /// Before and after an interruption.
    pub workers: [usize; 2],
    /// The memory in bytes, if there is a disk.
    pub disk: Option<usize>,
    /// The number of chunks after which it is interrupted, and then resumed.
    pub stop_after: Option<usize>,
}

pub(super) fn on_threads<T: Send>(threads: usize, work: impl FnOnce() -> T + Send) -> T {
    highwater_cli::lab::thread_pool(Some(threads as u16)).unwrap().install(work)
}

/// The checkpoints to begin and to resume in a folder.
pub(super) fn checkpoints(folder: &Path) -> (Checkpoint, Checkpoint) {
    (Checkpoint::write(folder), Checkpoint::resume(folder))
}

impl Options {
    pub(super) fn random(table: &Table, dice: &mut Dice) -> Self {
        let reduction = dice.chance(1, 5);
        // Only a few properties let a reduction leave anything out.
        let reducible = reduction && dice.chance(4, 5);
        let property =
            |dice: &mut Dice| if reducible { dice.pick(&[0, 1, 8, 9]) } else { dice.below(18) };
        let properties = (0..dice.pick(&[1, 1, 2, 3])).map(|_| 1 << property(dice));
        let selection = Selection::from_bits(properties.fold(0, |all, one: u64| all | one));
        let disk = dice
            .chance(1, if table.deadline > 0 { 3 } else { 8 })
            .then(|| dice.pick(&[1, usize::MAX]));
        Self {
            selection,
            limit: dice.chance(1, 4).then(|| dice.pick(&[1, 2, 3])),
            keep_going: dice.chance(1, 3),
            symmetry: dice.chance(1, 2),
            reduction,
            fingerprint_bits: dice.pick(&[48, 64, 64, 77, 128]),
            threads: dice.pick(&[1, 2, 5]),
            workers: [(); 2].map(|()| dice.pick(&[1, 1, 1, 1, 2, 3])),
            disk,
            stop_after: disk
                .filter(|_| dice.chance(2, 3))
                .map(|_| dice.below(u32::from(table.deadline) + 5) as usize),
        }
    }

    /// The options that may change a result.
    pub(super) fn on_one_thread_in_memory(self) -> Self {
        Self {
            fingerprint_bits: 128,
            threads: 1,
            workers: [1; 2],
            disk: None,
            stop_after: None,
            ..self
        }
    }

    pub(super) fn merges_renamed_states(&self) -> bool {
        self.symmetry && !self.selection.contains_index(NOT_RENAMED)
    }

    /// Returns the result, and whether the exploration was resumed.
    pub(super) fn explore(self, table: &Table) -> (Explored<Table>, bool) {
        let folder = tempfile::tempdir().unwrap();
        let first = self.run(table, folder.path(), false);
        if first.extent != Extent::Interrupted || first.unsound.is_some() {
            return (first, false);
        }
        (Self { stop_after: None, ..self }.run(table, folder.path(), true), true)
    }

    fn run(self, table: &Table, folder: &Path, resumes: bool) -> Explored<Table> {
        let folder = folder.to_owned();
        let checkpoint = move |worker: usize| {
            let (write, resume) = checkpoints(&folder.join(worker.to_string()));
            self.disk.map(|_| if resumes { resume } else { write })
        };
        let proceed = move || {
            let chunks = Cell::new(0);
            move || self.stop_after.is_none_or(|most| chunks.replace(chunks.get() + 1) < most)
        };
        let workers = self.workers[usize::from(resumes)];
        if workers == 1 {
            let run = || self.of(table).run_with(checkpoint(0).as_ref(), proceed(), |_| ());
            return on_threads(self.threads, run).unwrap();
        }
        let table = table.clone();
        let all = run_on(Workers::threads(workers), move |worker| {
            let checkpoint = checkpoint(worker.index());
            self.of(&table).run_together(worker, checkpoint.as_ref(), proceed(), |_| ())
        });
        all.unwrap().swap_remove(0)
    }

    fn of(self, table: &Table) -> Exploration<'_, Table> {
        let limit = self.limit.map_or(String::new(), |limit| format!("={limit}"));
        Exploration {
            bounds: Bounds::parse(table, &format!("local,read,write{limit},tick")).unwrap(),
            selection: self.selection,
            keep_going: self.keep_going,
            fingerprint_bits: self.fingerprint_bits,
            symmetries: if self.symmetry { table.symmetries().unwrap() } else { Vec::new() },
            reduction: self.reduction.then(|| Reduction::of(table, self.selection, false).unwrap()),
            limits: Limits { memory_max: self.disk.unwrap_or(usize::MAX), ..Limits::default() },
            ..Exploration::of(table)
        }
    }
}
