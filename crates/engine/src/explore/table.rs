//! The set of visited states: a compact, sorted table of fingerprints.
//!
//! The first bits of a fingerprint select a segment, the next bits select its home slot, and only the rest is stored:
//! with 10^7 states, 6 of 8 bytes. Each segment grows by itself, so the whole table never exists twice. Lookups use a
//! shared reference, and an insertion owns its segment, so slots need not be atomic; the borrow checker proves that
//! lookups and insertions never overlap.
//!
//! A table has 16 parts. Each is one segment at first, and 16 in a large table.
//!
//! A slot can be anywhere in memory, and loading it takes longer than all other work on a successor. So it is
//! prefetched a few fingerprints ahead.

mod marks;
mod segment;
mod shape;

pub(super) use marks::Marks;

use crate::explore::fingerprint::Fingerprint;
use crate::explore::routed::Routed;
use highwater_base::parallel;
use segment::{Number, Segment};
use shape::Size;
use std::ops::Range;

/// Number of fingerprint bits that select a part. Parts are marked, and read from disk, by one thread each.
pub(crate) const PART_BITS: u32 = 4;
/// Number of parts.
pub(super) const PARTS: usize = 1 << PART_BITS;

/// Number of fingerprints from which a table is large.
const LARGE: usize = 1 << 24;
/// Number of fingerprint bits that select a segment of a large table. Each can have a thread that inserts.
const SEGMENT_BITS_MAX: u32 = 8;

/// Number of fingerprints between the prefetch of a slot and its use.
const AHEAD: usize = 12;
/// Minimum number of fingerprints that are worth a thread.
const LANE_MIN: usize = 256;

/// A set of fingerprints.
#[derive(Debug)]
pub struct Table {
    bits: u32,
    /// Number of fingerprint bits that select a segment.
    segment_bits: u32,
    segments: Segments,
}

/// Fingerprints in ascending order.
pub(crate) type Sorted<'t> = Box<dyn Iterator<Item = Fingerprint> + Send + 't>;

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
        let of_segment = (bits.min(64) - PART_BITS, bits.saturating_sub(64));
        let segments = if bits <= 64 {
            Segments::Narrow(empty(of_segment))
        } else {
            Segments::Wide(empty(of_segment))
        };
        Self { bits, segment_bits: PART_BITS, segments }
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
        let share = more.div_ceil(1 << self.segment_bits) * 5 / 4 + 16;
        with_segments!(&self.segments, all => {
            // A segment is copied while it grows, and a few segments can grow at the same time.
            let twice = all.iter().map(Segment::bytes).max().unwrap_or_default() * 2;
            all.iter().map(|one| one.bytes_with(share)).sum::<usize>() + twice
        })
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
            for (number, &one) in fingerprints.iter().enumerate() {
                if let Some(&later) = fingerprints.get(number + AHEAD) {
                    let (segment, rest) = split(later, self.segment_bits);
                    all[segment].prefetch(rest);
                }
                let (segment, rest) = split(one, self.segment_bits);
                visit(one, segment, all[segment].slot_of(rest));
            }
        });
    }

    /// The segments of a part.
    const fn segments_of(&self, part: usize) -> Range<usize> {
        let more = self.segment_bits - PART_BITS;
        part << more..(part + 1) << more
    }

    /// Empty marks for a part (see [`Fingerprint::part`]), valid until the next insertion.
    pub(crate) fn no_marks(&self, part: usize) -> Marks {
        let part = self.segments_of(part);
        with_segments!(&self.segments, all => Marks::none(all[part].iter().map(Segment::slots)))
    }

    /// Marks each of `fingerprints` that the table contains. All must belong to the part of `marks`.
    pub fn mark(&self, fingerprints: &[Fingerprint], marks: &mut Marks) {
        self.look_up(fingerprints, |_, segment, slot| {
            if let Some(slot) = slot {
                marks.set(segment, slot);
            }
        });
    }

    /// Whether each fingerprint is marked. `marks` has one element for each part.
    pub(crate) fn are_marked(&self, fingerprints: &[Fingerprint], marks: &[Marks]) -> Vec<bool> {
        let mut are_marked = Vec::with_capacity(fingerprints.len());
        self.look_up(fingerprints, |one, segment, slot| {
            let marks = &marks[one.part(PART_BITS)];
            are_marked.push(slot.is_some_and(|slot| marks.is_set(segment, slot)));
        });
        are_marked
    }

    /// Inserts a fingerprint. Returns whether it is new.
    pub fn insert(&mut self, fingerprint: Fingerprint) -> bool {
        let (segment, rest) = split(fingerprint, self.segment_bits);
        with_segments!(&mut self.segments, all => all[segment].insert(rest))
    }

    /// Inserts the fingerprints of all lists in order, on all threads. Returns for each whether it is new.
    pub(super) fn insert_in_order(&mut self, lists: &[Vec<Fingerprint>]) -> Vec<Vec<bool>> {
        // A lane is some neighbouring segments, for one thread. There are a few for each, to keep all of them busy.
        let number: usize = lists.iter().map(Vec::len).sum();
        let wanted = (4 * parallel::threads()).min(number / LANE_MIN).next_power_of_two();
        let segment_bits = self.segment_bits;
        let lane_bits = wanted.ilog2().min(segment_bits);
        let lane_of = |one: Fingerprint| one.part(segment_bits) >> (segment_bits - lane_bits);
        let routed = Routed::new(lists, 1 << lane_bits, lane_of);
        let replies = with_segments!(&mut self.segments, all => {
            let mut lanes: Vec<_> = all.chunks_mut(1 << (segment_bits - lane_bits)).collect();
            parallel::map_mut(&mut lanes, |lane, segments| insert(segments, segment_bits, &routed.of(lane)))
        });
        if segment_bits < SEGMENT_BITS_MAX && self.len() >= LARGE {
            self.refine();
        }
        routed.answers(&replies)
    }

    /// Splits each part into its final number of segments.
    fn refine(&mut self) {
        let more = SEGMENT_BITS_MAX - self.segment_bits;
        self.segment_bits = SEGMENT_BITS_MAX;
        with_segments!(&mut self.segments, all => {
            *all = parallel::map_mut(all, |_, part| part.split(more)).into_iter().flatten().collect();
        });
    }

    /// All fingerprints of a part, in ascending order.
    pub(crate) fn sorted_of(&self, part: usize) -> Sorted<'_> {
        self.sorted_where(part, |_, _| true)
    }

    /// All unmarked fingerprints, in ascending order.
    pub(crate) fn sorted_without<'t>(
        &'t self,
        marks: &'t [Marks],
    ) -> impl Iterator<Item = Fingerprint> + 't {
        let of_part = |(part, marks): (usize, &'t Marks)| {
            self.sorted_where(part, move |segment, slot| !marks.is_set(segment, slot))
        };
        marks.iter().enumerate().flat_map(of_part)
    }

    fn sorted_where<'t>(
        &'t self,
        part: usize,
        is_selected: impl Fn(usize, usize) -> bool + Copy + Send + 't,
    ) -> Sorted<'t> {
        let Self { bits, segment_bits, .. } = *self;
        with_segments!(&self.segments, all => Box::new(self.segments_of(part).flat_map(move |segment| {
            let first = (segment as u64) << (64 - segment_bits);
            let whole = move |(word, rest)| Fingerprint::from_words(first | word >> segment_bits, rest, bits);
            all[segment].iter_of(move |slot| is_selected(segment, slot)).map(whole)
        })))
    }
}

fn empty<N: Number>(bits: (u32, u32)) -> Vec<Segment<N>> {
    (0..PARTS).map(|_| Segment::new(Size::SMALLEST, bits)).collect()
}

/// The segment that the first `bits` bits of a fingerprint select, and the fingerprint without them.
#[inline]
const fn split(fingerprint: Fingerprint, bits: u32) -> (usize, (u64, u64)) {
    let (high, low) = fingerprint.words();
    (fingerprint.part(bits), (high << bits, low))
}

/// Inserts fingerprints into the segments of their lane, in order. Returns for each whether it is new.
fn insert<N: Number>(lane: &mut [Segment<N>], bits: u32, list: &[Fingerprint]) -> Vec<bool> {
    let (mut answers, last) = (vec![false; list.len()], lane.len() - 1);
    for (number, (answer, &one)) in answers.iter_mut().zip(list).enumerate() {
        if let Some(&later) = list.get(number + AHEAD) {
            let (segment, rest) = split(later, bits);
            lane[segment & last].prefetch(rest);
        }
        let (segment, rest) = split(one, bits);
        *answer = lane[segment & last].insert(rest);
    }
    answers
}

#[cfg(test)]
mod tests;
