//! A compact encoding of states for other workers: fingerprints and paths. It is much shorter than a state, and a
//! worker can rebuild the state from it.

use crate::explore::counts::Counts;
use crate::explore::expand::{Expanded, Successor};
use crate::explore::fingerprint::Fingerprint;
use crate::explore::levels::Choice;
use crate::explore::table::SEGMENT_BITS;
use rayon::prelude::*;

/// Successors for one worker: 14 bytes each, or 22 if fingerprints have more than 64 bits.
#[derive(Clone, Debug, Default)]
pub(super) struct SuccessorParcel {
    successors: Vec<u8>,
    again: Vec<u8>,
}

impl SuccessorParcel {
    pub(super) fn add(&mut self, one: &Successor, bits: u32) {
        self.successors.extend(one.parent.to_le_bytes());
        self.successors.extend(one.choice.to_le_bytes());
        write(one.fingerprint, bits, &mut self.successors);
    }

    /// Adds the fingerprint of a visited state, to be looked up again.
    pub(super) fn add_again(&mut self, one: Fingerprint, bits: u32) {
        write(one, bits, &mut self.again);
    }

    pub(super) fn parcel(self) -> Vec<u8> {
        let length = (self.successors.len() as u64).to_le_bytes();
        [&length, &*self.successors, &*self.again].concat()
    }
}

/// Converts the parcel of another worker into the form of a local expansion. `counts` are empty counters.
pub(super) fn expanded(parcel: &[u8], bits: u32, counts: &Counts) -> Expanded {
    let mut expanded = Expanded::new(0, counts.clone());
    let Some((length, rest)) = parcel.split_first_chunk::<8>() else { return expanded };
    let (successors, again) = rest.split_at(u64::from_le_bytes(*length) as usize);
    for one in successors.chunks_exact(6 + width(bits)) {
        let one = Successor {
            parent: u32::from_le_bytes([one[0], one[1], one[2], one[3]]),
            choice: Choice::from_le_bytes([one[4], one[5]]),
            fingerprint: read(&one[6..], bits),
        };
        expanded.successors[one.fingerprint.part(SEGMENT_BITS)].push(one);
    }
    expanded.again = fingerprints(again, bits);
    expanded
}

/// Reads a parcel of fingerprints only.
pub(super) fn fingerprints(parcel: &[u8], bits: u32) -> Vec<Fingerprint> {
    parcel.chunks_exact(width(bits)).map(|one| read(one, bits)).collect()
}

pub(super) fn write(fingerprint: Fingerprint, bits: u32, parcel: &mut Vec<u8>) {
    let (high, low) = fingerprint.words();
    parcel.extend(high.to_le_bytes());
    if bits > 64 {
        parcel.extend(low.to_le_bytes());
    }
}

fn read(parcel: &[u8], bits: u32) -> Fingerprint {
    let word = |at: usize| parcel[at..].first_chunk().map_or(0, |word| u64::from_le_bytes(*word));
    Fingerprint::from_words(word(0), if bits > 64 { word(8) } else { 0 }, bits)
}

/// Bytes of a fingerprint.
const fn width(bits: u32) -> usize {
    if bits > 64 { 16 } else { 8 }
}

/// Encodes new states by their paths, in three bytes each: the parent's index, as a delta from the previous state's
/// parent, and the operation.
#[derive(Debug, Default)]
pub(super) struct NewStates(Vec<u8>);

/// Marks a distance between parents that does not fit into a byte.
const FAR: u8 = u8::MAX;

impl NewStates {
    /// Encodes new states. `children` has the number of new states of each parent, and `choices` their operations.
    pub(super) fn of(children: &[u16], choices: impl Iterator<Item = Choice>) -> Self {
        let (mut bytes, mut choices, mut between) = (Vec::new(), choices, 0_u32);
        for &number in children {
            for choice in choices.by_ref().take(number.into()) {
                match u8::try_from(between) {
                    Ok(near) if near < FAR => bytes.push(near),
                    _ => {
                        bytes.push(FAR);
                        bytes.extend(between.to_le_bytes());
                    }
                }
                bytes.extend(choice.to_le_bytes());
                between = 0;
            }
            between += 1;
        }
        Self(bytes)
    }

    pub(super) fn parcel(self) -> Vec<u8> {
        self.0
    }

    /// Merges all workers' new states in order, each as parent number and operation. Every worker does this
    /// for all states, on all its threads.
    pub(super) fn read_all(parcels: &[Vec<u8>]) -> Vec<(u32, Choice)> {
        let mut states =
            highwater_base::parallel::map(parcels.len(), |worker| Self::read(&parcels[worker]))
                .concat();
        states.par_sort();
        states
    }

    fn read(mut parcel: &[u8]) -> Vec<(u32, Choice)> {
        let (mut states, mut parent) = (Vec::with_capacity(parcel.len() / 3), 0);
        while let Some((&near, rest)) = parcel.split_first() {
            parcel = rest;
            parent += u32::from(near);
            if near == FAR
                && let Some((far, rest)) = parcel.split_first_chunk()
            {
                parent = parent - u32::from(FAR) + u32::from_le_bytes(*far);
                parcel = rest;
            }
            let Some((choice, rest)) = parcel.split_first_chunk() else { break };
            states.push((parent, Choice::from_le_bytes(*choice)));
            parcel = rest;
        }
        states
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parcels_preserve_parents_at_any_distance() {
        for gap in [0, 1, 254, 255, 256, 70_000] {
            let mut children = vec![2];
            children.resize(gap + 1, 0);
            children.extend([0, 1, 3]);
            let bytes = NewStates::of(&children, 0..6).parcel();
            let states = NewStates::read_all(&[bytes]);
            let far = gap as u32 + 2;
            assert_eq!(
                states,
                [(0, 0), (0, 1), (far, 2), (far + 1, 3), (far + 1, 4), (far + 1, 5)]
            );
        }
    }
}
