//! A queue of indices by waiting time. Similar times share a bucket, so little needs to be sorted: adding, finding or
//! removing an index takes a few steps, whatever the size of the queue.

/// Binary logarithm of the number of buckets between a power of two and the next. Times in a bucket differ by less than
/// half a percent.
const FINE_BITS: u32 = 8;
/// Long queues have more buckets: between two powers of two, one for every 2^`DENSITY_BITS` indices.
const DENSITY_BITS: u32 = 4;
/// Times have at most this number of bits.
const WAIT_BITS: u32 = 34;

/// Indices with their waiting times. The shortest time comes first, then the lowest index.
#[derive(Clone, Debug)]
pub(super) struct Queue {
    /// [`FINE_BITS`], or more for many indices.
    fine_bits: u32,
    /// Which buckets have an index, a bit each.
    filled: Vec<u64>,
    /// The first word of `filled` with a bit set, or an earlier word.
    lowest: usize,
    /// The first index of each filled bucket.
    first: Vec<u32>,
    /// By index: the waiting time, and the next index in the bucket.
    links: Vec<(u64, u32)>,
    /// The next index in the current bucket.
    next: u32,
    /// The word of the current bucket in `filled`, and the bits of the later buckets in this word.
    turn: (usize, u64),
}

/// Marks the end of a bucket.
const END: u32 = u32::MAX;

impl Default for Queue {
    fn default() -> Self {
        let mut queue = Self {
            fine_bits: 0,
            filled: Vec::new(),
            lowest: 0,
            first: Vec::new(),
            links: Vec::new(),
            next: END,
            turn: (0, 0),
        };
        queue.clear(0);
        queue
    }
}

/// The bucket of a waiting time. Longer times have higher buckets.
#[inline]
const fn bucket(wait: u64, fine_bits: u32) -> usize {
    // The leading bits of a floating-point number are its exponent.
    let bits = ((wait + 1) as i64 as f32).to_bits() - 1_f32.to_bits();
    (bits >> (f32::MANTISSA_DIGITS - 1 - fine_bits)) as usize
}

impl Queue {
    /// Removes everything, and makes room for indices below `count`.
    pub(super) fn clear(&mut self, count: usize) {
        let fine_bits = count.checked_ilog2().unwrap_or_default().saturating_sub(DENSITY_BITS);
        let fine_bits = fine_bits.clamp(FINE_BITS, f32::MANTISSA_DIGITS - 1);
        if self.fine_bits != fine_bits {
            let buckets = (WAIT_BITS as usize + 1) << fine_bits;
            (self.fine_bits, self.first) = (fine_bits, vec![END; buckets]);
            (self.filled, self.lowest) = (vec![0; buckets / 64], 0);
        }
        // Earlier words are empty.
        self.filled[self.lowest..].fill(0);
        self.lowest = self.filled.len();
        if self.links.len() < count {
            self.links.resize(count, (0, END));
        }
    }

    /// Adds an index, which must not be in the queue.
    #[expect(clippy::inline_always, reason = "a call takes as long as the work")]
    #[inline(always)]
    pub(super) fn push(&mut self, wait: u64, index: usize) {
        let bucket = bucket(wait, self.fine_bits);
        let filled = &mut self.filled[bucket / 64];
        let first = &mut self.first[bucket];
        let is_filled = *filled >> (bucket % 64) & 1 == 1;
        *filled |= 1 << (bucket % 64);
        self.lowest = self.lowest.min(bucket / 64);
        let mut before = END;
        let mut next = if is_filled { *first } else { END };
        while next != END && (self.links[next as usize].0, next) < (wait, index as u32) {
            before = next;
            next = self.links[next as usize].1;
        }
        self.links[index] = (wait, next);
        if before == END {
            *first = index as u32;
        } else {
            self.links[before as usize].1 = index as u32;
        }
    }

    /// Removes an index, which must be in the queue.
    #[expect(clippy::inline_always, reason = "a call takes as long as the work")]
    #[inline(always)]
    pub(super) fn remove(&mut self, index: usize) {
        let (wait, next) = self.links[index];
        let bucket = bucket(wait, self.fine_bits);
        let first = &mut self.first[bucket];
        if *first == index as u32 {
            *first = next;
            self.filled[bucket / 64] &= !(u64::from(next == END) << (bucket % 64));
            return;
        }
        let mut before = *first as usize;
        while self.links[before].1 != index as u32 {
            before = self.links[before].1 as usize;
        }
        self.links[before].1 = next;
    }

    /// Moves to the first index. Must be called after changes, before [`Self::next`].
    #[inline]
    pub(super) fn begin(&mut self) {
        while self.filled.get(self.lowest) == Some(&0) {
            self.lowest += 1;
        }
        let buckets = self.filled.get(self.lowest).copied().unwrap_or_default();
        self.next = END;
        self.turn = (self.lowest, buckets);
    }

    /// Returns the next index, which stays in the queue.
    pub(super) fn next(&mut self) -> Option<usize> {
        self.find(Some)
    }

    /// Calls `attempt` with the next indices, until it returns something. They stay in the queue.
    #[inline]
    pub(super) fn find<T>(&mut self, mut attempt: impl FnMut(usize) -> Option<T>) -> Option<T> {
        let mut next = self.next;
        let (mut word, mut buckets) = self.turn;
        loop {
            // `END` is beyond all places.
            while let Some(&(_, after)) = self.links.get(next as usize) {
                if let Some(found) = attempt(next as usize) {
                    self.next = after;
                    self.turn = (word, buckets);
                    return Some(found);
                }
                next = after;
            }
            while buckets == 0 {
                word += 1;
                buckets = *self.filled.get(word)?;
            }
            next = self.first[word * 64 + buckets.trailing_zeros() as usize];
            buckets &= buckets - 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    #[test]
    fn buckets_are_ordered_by_waiting_time() {
        let waits = (0..1_000).chain((1 << 33) - 100..1 << 33);
        assert!(waits.map(|wait| bucket(wait, FINE_BITS)).is_sorted());
        let buckets = [0, 254, 255, 256, 510, 511, 512, 513, 514].map(|wait| bucket(wait, 8));
        assert_eq!(buckets, [0, 2046, 2048, 2049, 2303, 2304, 2304, 2305, 2305]);
        for fine_bits in [8, 12] {
            assert_eq!(bucket((1 << WAIT_BITS) - 1, fine_bits), 34 << fine_bits);
        }
    }

    /// Some indices are removed after their turn, and added again with another time.
    #[test]
    fn indices_are_ordered_by_waiting_time() {
        let mut queue = Queue::default();
        let mut dice = Dice::new(4, 0);
        for count in [0, 1, 10, 500, 20_000, 30] {
            queue.clear(count);
            let scale = dice.below(31);
            let mut wait = || u64::from(dice.below(u32::MAX) >> scale);
            let mut expected: Vec<_> = (0..count).map(|index| (wait(), index)).collect();
            for &(wait, index) in &expected {
                queue.push(wait, index);
            }
            for again in 0..5 {
                expected.sort_unstable();
                queue.begin();
                let turns: Vec<_> = (0..count / 2).map_while(|_| queue.next()).collect();
                assert!(turns.iter().eq(expected[..turns.len()].iter().map(|(_, index)| index)));
                for one in expected[..turns.len()].iter_mut().skip(again % 2).step_by(2) {
                    one.0 = wait();
                    queue.remove(one.1);
                    queue.push(one.0, one.1);
                }
            }
            expected.sort_unstable();
            queue.begin();
            let all = std::iter::from_fn(|| queue.next());
            assert!(all.eq(expected.iter().map(|(_, index)| *index)));
            assert_eq!(queue.next(), None);
        }
    }
}
