//! The time that healthy messages take in a liveness test.

use super::plan::{name, named};
use std::fmt;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Latency {
    pub spread: Spread,
    /// The longest delay.
    pub ticks: u16,
}

/// What draws a delay of its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Spread {
    /// Nothing: each message takes the longest delay.
    Equal,
    /// Each direction of each link.
    ByLink,
    ByMessage,
}

impl Spread {
    const NAMED: [(&'static str, Self); 3] =
        [("latency", Self::Equal), ("links", Self::ByLink), ("jitter", Self::ByMessage)];
}

impl Latency {
    pub(crate) const ONE_TICK: Self = Self { spread: Spread::Equal, ticks: 1 };

    /// `None` if the word is not meant as a latency.
    pub(crate) fn parse(word: &str) -> Option<Result<Self, String>> {
        let (spread, ticks) = word.split_once('-')?;
        let spread = named(&Spread::NAMED, spread)?;
        Some(match ticks.parse() {
            Ok(ticks @ 1..) => Ok(Self { spread, ticks }),
            _ => Err(format!("{word:?}: give 1 to 65535 ticks")),
        })
    }

    pub(crate) fn round_trip(self) -> u64 {
        2 * u64::from(self.ticks)
    }

    /// The ticks by which two round trips can differ.
    pub(crate) fn jitter(self) -> u64 {
        if self.spread == Spread::Equal { 0 } else { self.round_trip() - 2 }
    }

    pub(crate) fn complexity(self) -> u64 {
        self.spread as u64 + u64::from(self.ticks)
    }

    pub(crate) fn simpler(self) -> impl Iterator<Item = Self> {
        let shorter = [self.ticks / 2, self.ticks - 1].map(|ticks| Self { ticks, ..self });
        let steadier = [Spread::Equal, Spread::ByLink].map(|spread| Self { spread, ..self });
        steadier.into_iter().chain(shorter).filter(|it| it.ticks > 1)
    }

    pub(crate) fn in_words(self) -> String {
        let ticks = self.ticks;
        match self.spread {
            Spread::Equal => format!("each healthy message takes {ticks} ticks"),
            Spread::ByLink => format!("each healthy link takes 1 to {ticks} ticks"),
            Spread::ByMessage => format!("each healthy message takes 1 to {ticks} ticks"),
        }
    }
}

impl fmt::Display for Latency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", name(&Spread::NAMED, &self.spread), self.ticks)
    }
}
