//! The *style* of a run: its habits, and the choices that it leaves out or favours (swarm testing: Groce and others,
//! ISSTA 2012).

use super::grammar::{Grammar, Part};
use crate::generate::rng::weighted;
use crate::interface::shape::mixed;
use crate::interface::step::KINDS;
use highwater_base::dice::Dice;
use highwater_engine::model::Kind;
use smallvec::SmallVec;

/// Each choice gets one of a run's factors on its weight. Long chains of one event need the uneven ones.
const FACTORS: Part<[u8; 8]> =
    &[([1; 8], 2), ([0, 1, 1, 1, 2, 2, 2, 4], 1), ([0, 0, 0, 1, 1, 1, 4, 8], 1)];

/// A choice for a part of the grammar.
pub(super) trait Choice: Copy {
    /// A number that no other choice has.
    fn key(self) -> u32;
}

/// Implements [`Choice`] for enums without fields.
macro_rules! choices {
    ($first:ty $(, $other:ty)*) => {
        impl super::style::Choice for $first {
            fn key(self) -> u32 {
                const PART: usize = [stringify!($first) $(, stringify!($other))*].len();
                (PART as u32) << 8 | self as u32
            }
        }
        choices!($($other),*);
    };
    () => {};
}
pub(super) use choices;

impl Choice for Kind {
    fn key(self) -> u32 {
        self.0 as u32
    }
}

/// A chance of one in this number; of none for 0.
#[derive(Clone, Copy)]
pub(super) struct OneIn(u32);

impl OneIn {
    /// Draws an event that is `times` as likely.
    #[inline]
    pub(super) fn happens(self, times: u32, rng: &mut Dice) -> bool {
        self.0 > 0 && times > 0 && rng.chance(times, self.0)
    }
}

pub(super) struct Style {
    factors: [u8; 8],
    /// Decides which choice gets which factor.
    salt: u32,
    /// That a message straggles, and that a delivered one leaves a copy which does.
    pub straggling: OneIn,
    pub copying: OneIn,
    /// That a straggler arrives after a step of its receiver.
    pub arriving: OneIn,
    /// Number of later messages for which it waits at least. It does harm only when its ends have moved on.
    pub straggler_age: u32,
    pub striking: OneIn,
    /// That a client sends a request after a step.
    pub requesting: OneIn,
    /// That a leader gets a read when another has committed more.
    pub probing: OneIn,
    /// Whether messages arrive in the order in which they were sent, unless they are held.
    pub is_in_order: bool,
    /// Number of timers, writes and commands after which a goal is given up.
    pub patience: u32,
}

impl Style {
    pub(super) fn draw(grammar: &Grammar, rng: &mut Dice) -> Self {
        Self {
            factors: draw(FACTORS, rng),
            salt: rng.below(u32::MAX),
            straggling: OneIn(draw(grammar.stragglers, rng)),
            copying: OneIn(draw(grammar.copies, rng)),
            arriving: OneIn(draw(grammar.arrivals, rng)),
            straggler_age: rng.pick(&[0, 20]),
            striking: OneIn(draw(grammar.strikes, rng)),
            requesting: OneIn(draw(grammar.requests, rng)),
            probing: OneIn(draw(&[(0, 1), (1, 12), (2, 5)], rng)),
            is_in_order: rng.chance(1, 7),
            patience: draw(&[(4, 6), (8, 4), (16, 1)], rng),
        }
    }

    /// Whether this style favours a kind of messages or of steps, as one style in four does.
    pub(super) fn favours(&self, kind: u32) -> bool {
        mixed(u64::from(kind ^ self.salt)) >> 62 == 0
    }

    /// One of the possible choices. If the style leaves them all out, it is ignored.
    pub(super) fn choose<T: Choice>(
        &self,
        part: &[(T, u32)],
        is_possible: impl Fn(T) -> bool,
        rng: &mut Dice,
    ) -> Option<T> {
        let plain: SmallVec<_, KINDS> =
            part.iter().map(|&(it, weight)| weight * u32::from(is_possible(it))).collect();
        let styled: SmallVec<_, KINDS> =
            part.iter().zip(&plain).map(|(it, weight)| weight * self.factor(it.0.key())).collect();
        Some(part[weighted(rng, &styled).or_else(|| weighted(rng, &plain))?].0)
    }

    /// A choice has the same factor wherever it occurs.
    fn factor(&self, key: u32) -> u32 {
        self.factors[(mixed(u64::from(self.salt) << 32 | u64::from(key)) >> 61) as usize].into()
    }
}

/// Draws by the weights alone.
pub(super) fn draw<T: Copy>(part: &[(T, u32)], rng: &mut Dice) -> T {
    let weights: SmallVec<_, 8> = part.iter().map(|it| it.1).collect();
    part[weighted(rng, &weights).expect("some weight is positive")].0
}
