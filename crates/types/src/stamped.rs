//! Avoids copying and encoding values that have not changed.

use std::cell::Cell;
use std::fmt;
use std::ops::{Deref, DerefMut};
use std::sync::atomic::{AtomicU64, Ordering};

/// A wrapper that skips copying a value if the destination is known to be equal.
///
/// An engine tries each operation on a scratch copy of a state, then overwrites the copy with the original again. An
/// operation changes few parts of the state, so most parts need not be copied again. A copy gets the same unique stamp
/// as its original, and mutable access removes the stamp. So values with the same stamp are equal.
///
/// The digest of the value is cached too, so that encoding a state costs only as much as its changes.
pub struct Stamped<T> {
    value: T,
    digest: Digest,
    /// 0 if there is none. Atomic, because several threads may copy a value at once. If each thread gives the original
    /// a new stamp, the original keeps the last stamp. Copies with an earlier stamp then count as different from the
    /// original.
    stamp: AtomicU64,
}

/// A unique number, never 0.
#[inline]
fn fresh() -> u64 {
    /// Each thread takes 2^32 numbers at a time.
    static BLOCKS: AtomicU64 = AtomicU64::new(1);
    thread_local! {
        static NEXT: Cell<u64> = const { Cell::new(0) };
    }
    NEXT.with(|next| {
        let is_used_up = next.get() as u32 == 0;
        let stamp =
            if is_used_up { BLOCKS.fetch_add(1, Ordering::Relaxed) << 32 | 1 } else { next.get() };
        next.set(stamp + 1);
        stamp
    })
}

impl<T> Stamped<T> {
    /// A value without a stamp.
    #[inline]
    pub const fn new(value: T) -> Self {
        Self { value, digest: Digest::unknown(), stamp: AtomicU64::new(0) }
    }

    /// The digest of the value. `compute` computes it, then it is cached.
    #[inline]
    pub fn digest(&self, compute: impl FnOnce(&T) -> u128) -> u128 {
        self.digest.get().unwrap_or_else(|| self.digest.set(compute(&self.value)))
    }

    #[inline]
    fn stamp(&self) -> u64 {
        match self.stamp.load(Ordering::Relaxed) {
            0 => {
                let stamp = fresh();
                self.stamp.store(stamp, Ordering::Relaxed);
                stamp
            }
            stamp => stamp,
        }
    }
}

impl<T: Default> Default for Stamped<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> Deref for Stamped<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T> DerefMut for Stamped<T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut T {
        *self.stamp.get_mut() = 0;
        self.digest.forget();
        &mut self.value
    }
}

impl<T: Clone> Clone for Stamped<T> {
    #[inline]
    fn clone(&self) -> Self {
        Self { stamp: self.stamp().into(), value: self.value.clone(), digest: self.digest.clone() }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        let stamp = other.stamp();
        if *self.stamp.get_mut() != stamp {
            self.value.clone_from(&other.value);
            *self.stamp.get_mut() = stamp;
            self.digest = other.digest.clone();
        } else if let (None, Some(digest)) = (other.digest.get(), self.digest.get()) {
            // Cache the digest in the original too, for its later copies.
            other.digest.set(digest);
        }
    }
}

/// A digest of 127 bits, or none. Several threads may compute it at once, with the same result.
struct Digest {
    high: AtomicU64,
    /// Its lowest bit is set if the digest is complete.
    low: AtomicU64,
}

impl Digest {
    const fn unknown() -> Self {
        Self { high: AtomicU64::new(0), low: AtomicU64::new(0) }
    }

    #[inline]
    fn forget(&mut self) {
        *self.low.get_mut() = 0;
    }

    #[inline]
    fn get(&self) -> Option<u128> {
        let low = self.low.load(Ordering::Acquire);
        let high = || self.high.load(Ordering::Relaxed);
        (low != 0).then(|| u128::from(high()) << 64 | u128::from(low))
    }

    #[inline]
    fn set(&self, digest: u128) -> u128 {
        let digest = digest | 1;
        self.high.store((digest >> 64) as u64, Ordering::Relaxed);
        self.low.store(digest as u64, Ordering::Release);
        digest
    }
}

impl Clone for Digest {
    #[inline]
    fn clone(&self) -> Self {
        // The lower half is written last and read first, so the upper half is complete.
        let low = self.low.load(Ordering::Acquire);
        Self { high: self.high.load(Ordering::Relaxed).into(), low: low.into() }
    }
}

/// Omits the stamp, which differs from run to run.
impl<T: fmt::Debug> fmt::Debug for Stamped<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A value that counts how often it is copied over another.
    #[derive(Clone, PartialEq, Debug)]
    struct Counting(u32);

    thread_local! {
        static COPIED: Cell<u32> = const { Cell::new(0) };
    }

    #[derive(PartialEq, Debug)]
    struct Value(Counting);

    impl Clone for Value {
        fn clone(&self) -> Self {
            COPIED.set(COPIED.get() + 1);
            Self(self.0.clone())
        }
    }

    #[test]
    fn only_changed_values_are_copied() {
        let mut original = Stamped::new(Value(Counting(1)));
        let mut copy = original.clone();
        assert_eq!(COPIED.get(), 1);
        copy.clone_from(&original);
        assert_eq!(COPIED.get(), 1, "it is the same");
        copy.0.0 = 2;
        copy.clone_from(&original);
        assert_eq!((copy.0.0, COPIED.get()), (1, 2));
        original.0.0 = 3;
        copy.clone_from(&original);
        assert_eq!((copy.0.0, COPIED.get()), (3, 3));
        // Values that were changed separately have different stamps, even if they are equal.
        (original.0.0, copy.0.0) = (4, 4);
        copy.clone_from(&original);
        assert_eq!(COPIED.get(), 4);
    }

    #[test]
    fn copies_share_their_digest() {
        let known = |value: &Stamped<u32>| value.digest(|_| panic!("it is known"));
        let mut original = Stamped::new(4);
        let mut copy = original.clone();
        assert_eq!(copy.digest(|&value| u128::MAX - u128::from(value) - 1), u128::MAX - 4);
        assert_eq!(known(&copy), u128::MAX - 4, "the last bit is always there");
        copy.clone_from(&original);
        assert_eq!(known(&original), known(&copy), "what is known of a copy is known of both");
        assert_eq!(known(&original.clone()), known(&copy));
        *copy = 5;
        assert_eq!(copy.digest(|&value| value.into()), 5);
        copy.clone_from(&original);
        assert_eq!(known(&copy), u128::MAX - 4);
        *original = 6;
        copy.clone_from(&original);
        assert_eq!(copy.digest(|&value| value.into()), 7);
    }

    #[test]
    fn stamps_are_unique_across_threads() {
        let fresh = || (0..1_000).map(|_| fresh()).collect::<Vec<_>>();
        let threads: Vec<_> = (0..8).map(|_| std::thread::spawn(fresh)).collect();
        let mut all: Vec<_> =
            threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 8_000);
    }
}
