//! The input of a guided run. It names the RNGs that draw the steps, so it takes a few bytes whatever the messages are.

use highwater_base::dice::Dice;

/// The steps that one RNG draws.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Segment {
    /// The sequence that drew them first.
    pub sequence: u64,
    /// Number of steps of the run at the end of this segment.
    pub until: u32,
    /// Whether it ends during a lease. The next segment must then be long enough for an election and a commit.
    pub is_in_lease: bool,
}

/// A guided run: it repeats a prefix from the corpus, and then draws a new segment.
#[derive(Clone, Debug)]
pub(super) struct Script {
    pub seed: u64,
    pub prefix: Vec<Segment>,
    pub sequence: u64,
}

impl Script {
    /// The sequence whose model and initial state this one has.
    pub(super) fn ancestor(&self) -> u64 {
        self.author(0)
    }

    /// The RNG of the segment with this index.
    pub(super) fn rng(&self, segment: usize) -> Dice {
        // The seed is inverted, because the plain seed draws the model.
        Dice::new(!self.seed, self.author(segment))
    }

    /// The least number of scenes in the new segment.
    pub(crate) fn new_scenes(&self) -> u32 {
        let is_in_lease = self.prefix.last().is_some_and(|it| it.is_in_lease);
        (2 + (self.sequence % 4) as u32) * if is_in_lease { 2 } else { 1 }
    }

    fn author(&self, segment: usize) -> u64 {
        self.prefix.get(segment).map_or(self.sequence, |it| it.sequence)
    }
}
