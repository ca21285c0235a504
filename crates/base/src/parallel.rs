//! Parallel work on the current rayon pool.

use crate::stop::Limits;
use rayon::prelude::*;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Starts the global thread pool; 0 means one thread per core.
///
/// # Errors
/// If it was started before, or cannot be started.
pub fn use_threads(threads: usize) -> Result<(), rayon::ThreadPoolBuildError> {
    rayon::ThreadPoolBuilder::new().num_threads(threads).build_global()
}

/// The number of threads.
pub fn threads() -> usize {
    rayon::current_num_threads()
}

/// Returns the result of `work`, which runs on a pool of one new thread; `None` if that cannot be started.
pub fn alone<T: Send>(work: &(dyn Fn() -> T + Sync)) -> Option<T> {
    rayon::ThreadPoolBuilder::new().num_threads(1).build().ok().map(|pool| pool.install(work))
}

/// Calls `work` with each number below `count`, in parallel. It is not generic, so rayon's code is compiled only once.
#[inline(never)]
fn for_each(count: usize, work: &(dyn Fn(usize) + Sync)) {
    let limits = Limits::present();
    (0..count).into_par_iter().with_max_len(1).for_each(|number| limits.during(|| work(number)));
}

/// Applies `work` to each number below `count` in parallel, and returns the results in order.
pub fn map<R: Send>(count: usize, work: impl Fn(usize) -> R + Sync) -> Vec<R> {
    map_dyn(count, &work)
}

/// Compiled once for each type of result, instead of once for each model.
#[inline(never)]
fn map_dyn<R: Send>(count: usize, work: &(dyn Fn(usize) -> R + Sync)) -> Vec<R> {
    let mut slots = Vec::with_capacity(count);
    while slots.len() < count {
        slots.push(Mutex::new(None));
    }
    for_each(count, &|number| {
        let result = work(number);
        *lock(&slots[number]) = Some(result);
    });
    let mut results = Vec::with_capacity(count);
    for slot in &slots {
        results.push(lock(slot).take().expect("each number has a result"));
    }
    results
}

/// Applies `work` to each item and its index in parallel, and returns the results in order.
pub fn map_mut<T: Send, R: Send>(
    items: &mut [T],
    work: impl Fn(usize, &mut T) -> R + Sync,
) -> Vec<R> {
    let items: Vec<_> = items.iter_mut().map(Mutex::new).collect();
    map(items.len(), |index| work(index, &mut lock(&items[index])))
}

/// Like [`map`], but `work` also receives a scratch value. `new` creates these values, and later calls reuse them.
///
/// # Panics
/// If `work` does.
pub fn map_with<T: Send, R: Send>(
    count: usize,
    new: impl Fn() -> T + Sync,
    work: impl Fn(&mut T, usize) -> R + Sync,
) -> Vec<R> {
    let idle = Mutex::new(Vec::new());
    let results = map(count, |number| {
        let scratch = lock(&idle).pop();
        let mut scratch = scratch.unwrap_or_else(&new);
        let result = work(&mut scratch, number);
        lock(&idle).push(scratch);
        result
    });
    // On many threads, freeing them one after the other would take long.
    let scratches = lock(&idle).len();
    for_each(scratches, &|_| {
        let scratch = lock(&idle).pop();
        drop(scratch);
    });
    results
}

/// Locks a mutex. Ignores poisoning, since the panic is reported elsewhere.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_in_order() {
        let squares: Vec<usize> = (0..1000).map(|number| number * number).collect();
        assert_eq!(map(1000, |number| number * number), squares);
    }

    #[test]
    fn scratch_values_are_reused() {
        let counts =
            map_with(1000, || 0, |count: &mut usize, _| std::mem::replace(count, *count + 1));
        assert!(counts.iter().filter(|&&count| count == 0).count() <= rayon::current_num_threads());
    }

    #[test]
    fn a_panic_reaches_the_caller() {
        let asked = std::panic::catch_unwind(|| map(10, |number| assert!(number < 7)));
        assert!(asked.is_err());
    }
}
