//! The hot loop does not allocate: applying an operation and checking every invariant costs no allocation, as long as
//! logs and queues fit into the memory of earlier runs.
#![allow(unsafe_code, reason = "a global allocator is unsafe to implement")]

use crate::support::isr::search;
use highwater::invariants::{KeyId, NodeId, ValueId};
use highwater::isr::{AckLevel, IsrModel, Operation, ReadLevel, Rules, Variant};
use highwater::kip::{KipModel, Preset};
use highwater::model::{Checked, Model};
use highwater_engine::explore::{Bounds, Exploration, Progress};
use highwater_engine::run::{Run, RunBuffers};
use highwater_invariants::GENERAL;
use highwater_isr::Generator;
use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::sync::atomic::{AtomicU64, Ordering};

thread_local! {
    /// Allocations of this thread only, so that other tests do not count.
    static ALLOCATIONS: Cell<u64> = const { Cell::new(0) };
}

struct Counting;

/// SAFETY: every call is handed to the system's allocator as it came; counting touches no memory
/// that it manages.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        ALLOCATIONS.with(|count| count.set(count.get() + 1));
        // SAFETY: the caller's contract is the system allocator's.
        unsafe { System.alloc(layout) }
    }
    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        // SAFETY: the caller's contract is the system allocator's.
        unsafe { System.dealloc(pointer, layout) }
    }
    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        ALLOCATIONS.with(|count| count.set(count.get() + 1));
        // SAFETY: the caller's contract is the system allocator's.
        unsafe { System.realloc(pointer, layout, size) }
    }
}

#[global_allocator]
static ALLOCATOR: Counting = Counting;

fn allocations(of: impl FnOnce()) -> u64 {
    let before = ALLOCATIONS.with(Cell::get);
    of();
    ALLOCATIONS.with(Cell::get) - before
}

fn write(value: usize, ack: AckLevel) -> Operation {
    Operation::Write { key: KeyId(0), value: ValueId::from_index(value).unwrap(), ack }
}

#[test]
fn the_counter_counts() {
    assert_eq!(allocations(|| drop(std::hint::black_box(Box::new(1)))), 1);
}

#[test]
fn checked_writes_allocate_nothing() {
    let (model, mut room) = (IsrModel::default(), RunBuffers::default());
    let levels = [AckLevel::AllIsr, AckLevel::Leader];
    let read = Operation::Read { key: KeyId(0), level: ReadLevel::Linearizable, node: None };
    let mut run = || {
        let mut run = Run::new(&model, 0, GENERAL).within(&mut room);
        let count = allocations(|| {
            for value in 0..16 {
                run.apply(&write(value, levels[value % 2]));
                run.apply(&read);
            }
        });
        run.leave(&mut room);
        count
    };
    assert!(run() > 0, "the first run takes room");
    assert_eq!(run(), 0);
}

#[test]
fn ten_thousand_faults_and_ticks_allocate_nothing() {
    let model = IsrModel::default();
    let mut run = Run::new(&model, 0, GENERAL);
    let node = NodeId::new(1);
    let round = [
        Operation::Tick,
        Operation::Fsync { node },
        Operation::SetReplicaSlow { node, slow: true },
        Operation::SetReplicaSlow { node, slow: false },
        Operation::Crash { node, lose_unfsynced: true },
        Operation::Restart { node },
        Operation::Isolate { node },
        Operation::Heal { node },
        Operation::LeaseRead { node: NodeId::new(0), key: KeyId(0) },
        Operation::RunUntilIdle,
    ];
    for value in 0..4 {
        run.apply(&write(value, AckLevel::AllIsr));
    }
    // The first round may allocate memory that later ones use again.
    for operation in &round {
        run.apply(operation);
    }
    let count = allocations(|| {
        for _ in 0..1_000 {
            for operation in &round {
                run.apply(operation);
            }
        }
    });
    assert_eq!(count, 0);
}

#[test]
fn allocations_do_not_grow_with_operations() {
    let source = Generator { operations: 20..=20, ..Generator::default() };
    let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap();
    let count = pool.install(|| allocations(|| drop(search(&source, 0, 0..2_000, GENERAL))));
    // Only message storms, snapshots, and long logs of partitions that do not recover allocate memory.
    assert!(count < 8 * 2_000, "{count} allocations for 2,000 sequences of 20 operations");
}

/// Allocations for each operation that an exploration applies.
fn allocations_of_exploring<M: Checked>(model: &M, bounds: &str) -> f64 {
    let bounds = Bounds::parse(model, bounds).unwrap();
    let exploration = Exploration { bounds, second_phase: false, ..Exploration::of(model) };
    let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap();
    // An interrupted exploration is not audited; the audit keeps real states.
    let generated = AtomicU64::new(0);
    let go_on = || generated.load(Ordering::Relaxed) <= 40_000;
    let note = |done: Progress| generated.store(done.generated, Ordering::Relaxed);
    let count = pool.install(|| allocations(|| drop(exploration.run(go_on, note))));
    let generated = generated.into_inner();
    assert!(generated > 40_000);
    count as f64 / generated as f64
}

#[test]
fn exploring_allocates_for_many_operations_at_a_time() {
    let kip = allocations_of_exploring(
        &KipModel::of(Preset::Kip320),
        &KipModel::of(Preset::Kip320).facts().classes.join(","),
    );
    assert!(kip < 0.5, "{kip} allocations a transition");
    let mut model = IsrModel::default().for_exploration();
    model.settings.rules = Rules::of(Variant::Hardened);
    let bounds = "submit=2,controller_elect=1,crash_losing=1,restart,tick";
    let isr = allocations_of_exploring(&model, bounds);
    assert!(isr < 0.5, "{isr} allocations a transition");
}
