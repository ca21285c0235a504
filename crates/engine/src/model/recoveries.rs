//! Remembers moments of recoveries that have ended well. An exploration recovers from each state, and many of these
//! runs soon meet.

use crate::model::Words;
use highwater_types::{Findings, PROPERTIES_MAX};
use std::collections::HashMap;

/// The most moments that are remembered. Then all are forgotten, since neighbouring states share the most.
const MOMENTS_MAX: usize = 1 << 14;

/// For each property, how often it was tested.
type Tested = [u32; PROPERTIES_MAX];

/// Moments of clean recoveries, each by a digest of all that decides its future.
#[derive(Debug, Default)]
pub(crate) struct Recoveries {
    /// The checks that have followed each moment. It is never iterated, so its order does not matter.
    known: HashMap<u128, Tested>,
    /// The moments of the present recovery, with the counts of checks so far.
    passed: Vec<(u128, Tested)>,
    words: Words,
}

impl Recoveries {
    /// Notes a moment of the present recovery. Returns whether the rest of it is known to be clean; its checks are then
    /// added to `findings`.
    pub(super) fn pass(&mut self, findings: &mut Findings, identify: &dyn Fn(&mut Words)) -> bool {
        self.words.clear();
        identify(&mut self.words);
        let moment = self.words.wide_hash();
        let Some(rest) = self.known.get(&moment) else {
            self.passed.push((moment, findings.tested.map(|count| count as u32)));
            return false;
        };
        findings.tested.iter_mut().zip(rest).for_each(|(sum, &count)| *sum += u64::from(count));
        true
    }

    /// Begins a recovery. The last one may have ended by a violation, a limit or a panic.
    pub(crate) fn begin(&mut self) {
        self.passed.clear();
    }

    /// Ends a recovery that is complete and clean.
    pub(crate) fn succeed(&mut self, findings: &Findings) {
        if self.known.len() > MOMENTS_MAX {
            self.known.clear();
        }
        for (moment, before) in self.passed.drain(..) {
            let rest = |index: usize| (findings.tested[index] as u32).wrapping_sub(before[index]);
            self.known.insert(moment, std::array::from_fn(rest));
        }
    }
}
