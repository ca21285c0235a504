//! Runs work on all workers of this process.

use crate::workers::health::Health;
use crate::workers::transport::{Worker, Workers};
use crate::workers::{Lost, Team};
use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, mpsc};
use timely_communication::{Allocator, initialize_from};

/// Runs `work` as each worker of this process. Returns the results in order.
///
/// # Errors
/// The error of the first worker that failed; the others are abandoned.
pub fn run_on<T, E>(
    workers: Workers,
    work: impl Fn(&mut dyn Team) -> Result<T, E> + Send + Sync + 'static,
) -> Result<Vec<T>, E>
where
    T: Send + 'static,
    E: From<Lost> + Send + 'static,
{
    let work = move |worker: &mut dyn Team| match work(worker) {
        Ok(result) => Ok(Box::new(result) as Thing),
        Err(error) => Err(Box::new(error) as Thing),
    };
    match run_all(workers, Box::new(work)) {
        Ok(results) => Ok(results.into_iter().map(known).collect()),
        Err(Failed::Work(error)) => Err(known(error)),
        Err(Failed::Lost(lost)) => Err(lost.into()),
    }
}

/// A value whose type only the caller knows. With it, workers are compiled once for all kinds of work.
type Thing = Box<dyn Any + Send>;

type Work = Box<dyn Fn(&mut dyn Team) -> Result<Thing, Thing> + Send + Sync>;

fn known<T: 'static>(thing: Thing) -> T {
    *thing.downcast().unwrap_or_else(|_| unreachable!("the work gives nothing else"))
}

/// The reason for a missing result.
enum Failed {
    /// The error of a worker.
    Work(Thing),
    Lost(Lost),
}

/// Inline, so that the caller compiles the generic code of `timely`: commands do that without slow optimizations.
#[inline]
fn run_all(workers: Workers, work: Work) -> Result<Vec<Thing>, Failed> {
    let Workers { threads, timeout, ref addresses, ref connections, .. } = workers;
    let sockets =
        connections.iter().flatten().filter_map(|connection| connection.try_clone().ok()).collect();
    let health = Arc::new(Health::new(addresses.clone(), sockets));
    let (builders, guard) = workers.communication(&health).map_err(Failed::Lost)?;
    let (sender, ended) = mpsc::channel();
    let shared = Arc::clone(&health);
    let run = move |allocator: Allocator| {
        let mut local = Worker::new(allocator, Arc::clone(&shared), threads, timeout);
        let index = local.index();
        let result = catch_unwind(AssertUnwindSafe(|| work(&mut local)));
        let is_done = matches!(result, Ok(Ok(_)));
        if is_done {
            local.leave();
        }
        // After a failure, the caller no longer receives results.
        let _ = sender.send((index, result));
        if !is_done {
            shared.fail(Lost("another worker of this process has failed".into()));
            // If this thread ended, its closed channels would look to other processes like the end of the work.
            loop {
                std::thread::park();
            }
        }
    };
    let guards = initialize_from(builders, guard, run)
        .map_err(|error| Failed::Lost(Lost(format!("cannot start workers: {error}"))))?;
    // Dropping the guards would wait for threads that may never end. Workers report their results themselves.
    std::mem::forget(guards);
    let mut results: Vec<_> = Vec::with_capacity(threads);
    for (index, result) in ended.iter().take(threads) {
        let result = result.unwrap_or_else(|panic| resume_unwind(panic));
        results.push((index, result.map_err(Failed::Work)?));
    }
    results.sort_by_key(|&(index, _)| index);
    Ok(results.into_iter().map(|(_, result)| result).collect())
}
