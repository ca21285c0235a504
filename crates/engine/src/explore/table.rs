//! The set of visited states: a compact, sorted table of fingerprints.
//!
//! The first bits of a fingerprint select a segment, the next bits select its home slot, and only the rest is stored:
//! with 10^7 states, 6 of 8 bytes. Each segment grows by itself, so the whole table never exists twice. Lookups use a
//! shared reference, and an insertion owns its segment, so slots need not be atomic; the borrow checker proves that
//! lookups and insertions never overlap.
//!
//! A slot can be anywhere in memory, and loading it takes longer than all other work on a successor. So
//! fingerprints are inserted in batches, and all slots of a batch are prefetched first.

mod marks;
mod segment;
mod shape;

pub use marks::Marks;

use crate::explore::fingerprint::Fingerprint;
use highwater_base::parallel;
use segment::{BATCH, Number, Place, Segment, fetch};
use shape::Size;

/// Number of fingerprint bits that select a segment.
pub const SEGMENT_BITS: u32 = 4;
/// Number of segments, and so the number of threads that can insert at the same time.
pub const SEGMENTS: usize = 1 << SEGMENT_BITS;

/// A set of fingerprints.
#[derive(Debug)]
pub struct Table {
    bits: u32,
    segments: Segments,
}

/// Fingerprints in ascending order.
pub type Sorted<'t> = Box<dyn Iterator<Item = Fingerprint> + Send + 't>;

/// Slots of up to 8 bytes, or of up to 16.
#[derive(Debug)]
enum Segments {
    Narrow(Vec<Segment<u64>>),
    Wide(Vec<Segment<u128>>),
}

macro_rules! with_segments {
    ($table:expr, $segments:ident => $what:expr) => {
        match $table {
            Segments::Narrow($segments) => $what,
            Segments::Wide($segments) => $what,
        }
    };
}

impl Table {
    /// An empty table for fingerprints of `bits` bits.
    pub fn new(bits: u32) -> Self {
        let of_segment = (bits.min(64) - SEGMENT_BITS, bits.saturating_sub(64));
        let segments = if bits <= 64 {
            Segments::Narrow(empty(of_segment))
        } else {
            Segments::Wide(empty(of_segment))
        };
        Self { bits, segments }
    }

    /// Bits of a fingerprint.
    pub const fn bits(&self) -> u32 {
        self.bits
    }

    /// Number of fingerprints.
    pub fn len(&self) -> usize {
        with_segments!(&self.segments, all => all.iter().map(Segment::len).sum())
    }

    /// Whether the table is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// How full it is, from 0 to 1.
    pub fn load(&self) -> f64 {
        let homes: usize =
            with_segments!(&self.segments, all => all.iter().map(|one| one.size().homes()).sum());
        self.len() as f64 / homes as f64
    }

    /// Size in bytes.
    pub fn bytes(&self) -> usize {
        with_segments!(&self.segments, all => all.iter().map(Segment::bytes).sum())
    }

    /// Maximum size in bytes while `more` fingerprints are inserted.
    pub fn bytes_with(&self, more: usize) -> usize {
        // Fingerprints are spread evenly, but not exactly.
        let share = more.div_ceil(SEGMENTS) * 5 / 4 + 16;
        with_segments!(&self.segments, all => {
            // A segment is copied while it grows, and a few segments can grow at the same time.
            let twice = all.iter().map(Segment::bytes).max().unwrap_or_default() * 2;
            all.iter().map(|one| one.bytes_with(share)).sum::<usize>() + twice
        })
    }

    /// Whether the table contains all these fingerprints.
    pub fn contains_all(&self, fingerprints: &[Fingerprint]) -> bool {
        self.lacking(fingerprints).is_empty()
    }

    /// The fingerprints that the table does not contain.
    pub fn lacking(&self, fingerprints: &[Fingerprint]) -> Vec<Fingerprint> {
        let mut lacking = Vec::new();
        self.look_up(fingerprints, |one, _, slot| {
            if slot.is_none() {
                lacking.push(one);
            }
        });
        lacking
    }

    /// Passes each fingerprint to `visit`, with its segment, and its slot if the table contains it.
    #[inline]
    fn look_up(
        &self,
        fingerprints: &[Fingerprint],
        mut visit: impl FnMut(Fingerprint, usize, Option<usize>),
    ) {
        with_segments!(&self.segments, all => {
            let segment = |one: &Fingerprint| one.part(SEGMENT_BITS);
            let mut places = [(0, Place::default()); BATCH];
            for batch in fingerprints.chunks(BATCH) {
                for (place, one) in places.iter_mut().zip(batch) {
                    *place = (segment(one), all[segment(one)].home(in_segment(*one)));
                }
                fetch(places[..batch.len()].iter().map(|&(segment, place)| all[segment].look(place)));
                for (&one, &(segment, place)) in batch.iter().zip(&places) {
                    visit(one, segment, all[segment].find(place).ok());
                }
            }
        });
    }

    /// Empty marks for a segment, valid until the next insertion.
    pub fn no_marks(&self, segment: usize) -> Marks {
        Marks::none(with_segments!(&self.segments, all => all[segment].slots()))
    }

    /// Marks each of `fingerprints` that the table contains. All must belong to the segment of `marks`.
    pub fn mark(&self, fingerprints: &[Fingerprint], marks: &mut Marks) {
        self.look_up(fingerprints, |_, _, slot| {
            if let Some(slot) = slot {
                marks.set(slot);
            }
        });
    }

    /// Whether each fingerprint is marked. `marks` has one element for each segment.
    pub fn are_marked(&self, fingerprints: &[Fingerprint], marks: &[Marks]) -> Vec<bool> {
        let mut are_marked = Vec::with_capacity(fingerprints.len());
        self.look_up(fingerprints, |_, segment, slot| {
            are_marked.push(slot.is_some_and(|slot| marks[segment].is_set(slot)));
        });
        are_marked
    }

    /// Inserts a fingerprint. Returns whether it is new.
    pub fn insert(&mut self, fingerprint: Fingerprint) -> bool {
        let segment = fingerprint.part(SEGMENT_BITS);
        with_segments!(&mut self.segments, all => all[segment].insert(in_segment(fingerprint)))
    }

    /// Inserts `of(item)` for each item. `items` returns lists of the items that belong to a segment (see
    /// [`Fingerprint::part`]). Returns the new items by segment, without repetitions.
    pub fn insert_all<'i, T, I>(
        &mut self,
        items: impl Fn(usize) -> I + Sync,
        of: impl Fn(&T) -> Fingerprint + Sync,
    ) -> Vec<Vec<T>>
    where
        T: Copy + Send + Sync + 'i,
        I: Iterator<Item = &'i [T]>,
    {
        with_segments!(&mut self.segments, all => {
            parallel::map_mut(all, |number, segment| {
                segment.insert_new(items(number), |item| in_segment(of(item)))
            })
        })
    }

    /// All fingerprints of a segment, in ascending order.
    pub fn sorted_of(&self, segment: usize) -> Sorted<'_> {
        self.sorted_where(segment, |_| true)
    }

    /// All unmarked fingerprints, in ascending order.
    pub fn sorted_without<'t>(
        &'t self,
        marks: &'t [Marks],
    ) -> impl Iterator<Item = Fingerprint> + 't {
        let of_segment = |(segment, marks): (usize, &'t Marks)| {
            self.sorted_where(segment, move |slot| !marks.is_set(slot))
        };
        marks.iter().enumerate().flat_map(of_segment)
    }

    fn sorted_where<'t>(
        &'t self,
        segment: usize,
        is_selected: impl Fn(usize) -> bool + Send + 't,
    ) -> Sorted<'t> {
        let bits = self.bits;
        let first = (segment as u64) << (64 - SEGMENT_BITS);
        let whole =
            move |(word, rest)| Fingerprint::from_words(first | word >> SEGMENT_BITS, rest, bits);
        with_segments!(&self.segments, all => Box::new(all[segment].iter_of(is_selected).map(whole)))
    }
}

fn empty<N: Number>(bits: (u32, u32)) -> Vec<Segment<N>> {
    (0..SEGMENTS).map(|_| Segment::new(Size::SMALLEST, bits)).collect()
}

/// A fingerprint without the bits that select its segment.
#[inline]
fn in_segment(fingerprint: Fingerprint) -> (u64, u64) {
    let (high, low) = fingerprint.words();
    (high << SEGMENT_BITS, low)
}

#[cfg(test)]
mod tests;
