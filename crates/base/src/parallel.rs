//! Parallel work on the current rayon pool. Rayon's generic code is compiled only here. When it was compiled for each
//! model, it took up a seventh of a small program.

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

/// Applies `work` to each number below `count` in parallel, and returns the results in order.
pub fn map<R: Send>(count: usize, work: impl Fn(usize) -> R + Sync) -> Vec<R> {
    collect(count, &work)
}

/// Applies `work` to each item and its index in parallel, and returns the results in order.
pub fn map_mut<T: Send, R: Send>(
    items: &mut [T],
    work: impl Fn(usize, &mut T) -> R + Sync,
) -> Vec<R> {
    let items: Vec<_> = items.iter_mut().map(Mutex::new).collect();
    map(items.len(), |number| work(number, &mut open(&items[number])))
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
    map(count, |number| {
        let scratch = open(&idle).pop();
        let mut scratch = scratch.unwrap_or_else(&new);
        let result = work(&mut scratch, number);
        open(&idle).push(scratch);
        result
    })
}

/// Compiled once for each type of result.
#[inline(never)]
fn collect<R: Send>(count: usize, work: &(dyn Fn(usize) -> R + Sync)) -> Vec<R> {
    let results: Vec<_> = (0..count).map(|_| Mutex::new(None)).collect();
    for_each(count, &|number| *open(&results[number]) = Some(work(number)));
    let results =
        results.into_iter().map(|one| one.into_inner().unwrap_or_else(PoisonError::into_inner));
    results.map(|one| one.expect("each number had its turn, or there was a panic")).collect()
}

/// Runs both closures, in parallel if a thread is free.
///
/// # Panics
/// If one of the closures does.
pub fn both<A: Send, B: Send>(
    first: impl FnOnce() -> A + Send,
    second: impl FnOnce() -> B + Send,
) -> (A, B) {
    let (mut a, mut b) = (None, None);
    let (mut first, mut second) = (Some(first), Some(second));
    join(&mut || a = first.take().map(|first| first()), &mut || {
        b = second.take().map(|second| second());
    });
    (a.expect(DONE), b.expect(DONE))
}

const DONE: &str = "both are done once";

fn for_each(count: usize, work: &(dyn Fn(usize) + Sync)) {
    (0..count).into_par_iter().with_max_len(1).for_each(work);
}

fn join(first: &mut (dyn FnMut() + Send), second: &mut (dyn FnMut() + Send)) {
    rayon::join(first, second);
}

/// Locks a mutex. Ignores poisoning, since the panic is reported elsewhere.
fn open<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_in_order() {
        let squares: Vec<usize> = (0..1000).map(|number| number * number).collect();
        assert_eq!(map(1000, |number| number * number), squares);
        assert_eq!(both(|| 1, || "two"), (1, "two"));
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
