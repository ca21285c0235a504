//! The time that each message takes. A link keeps the order of its messages.

use crate::Id;
use crate::claims::stress::{Latency, Spread};
use crate::world::InFlight;
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_ticks::kernel::MessageId;
use std::collections::BTreeMap;

/// The ticks of a message from or to a slow node. Less than two timeouts would accuse correct protocols, since a check
/// that runs once in a timeout needs two to notice a lag. With exactly two, each message would meet the same phase of it.
pub(in crate::progress) const fn slow_delay(timeout: u64) -> u64 {
    2 * timeout + timeout / 4
}

#[derive(Clone)]
pub(in crate::progress) struct Delays {
    pub latency: Latency,
    /// The greatest [`slow_delay`] so far.
    pub slow_ticks: u64,
    links: BTreeMap<(Id, Id), Link>,
    transits: BTreeMap<MessageId, Transit>,
}

#[derive(Clone, Copy, Default)]
struct Link {
    /// Its delay under [`Spread::ByLink`].
    ticks: Option<u64>,
    /// The last tick with an arrival, and the longest delay in that tick.
    last_arrival: u64,
    last_delay: u64,
}

#[derive(Clone, Copy)]
struct Transit {
    sent_at: u64,
    /// Its delay while both nodes are healthy.
    ticks: u64,
}

impl Delays {
    /// The messages in flight count as just sent.
    pub(crate) const fn new(latency: Latency) -> Self {
        Self { latency, slow_ticks: 0, links: BTreeMap::new(), transits: BTreeMap::new() }
    }

    /// The time at which a message arrives, unless an older one blocks it. A new message counts as sent `now`.
    fn arrival(&mut self, message: InFlight, now: u64, slow: Set<Id>, dice: &mut Dice) -> u64 {
        let Self { latency, links, transits, .. } = self;
        let mut draw = || 1 + u64::from(dice.below(latency.ticks.into()));
        let transit = transits.entry(message.id).or_insert_with(|| {
            let ticks = match latency.spread {
                Spread::Equal => latency.ticks.into(),
                Spread::ByLink => {
                    let link = links.entry((message.from, message.to)).or_default();
                    *link.ticks.get_or_insert_with(draw)
                }
                Spread::ByMessage => draw(),
            };
            Transit { sent_at: now, ticks }
        });
        let is_slow = slow.contains(&message.from) || slow.contains(&message.to);
        transit.sent_at + if is_slow { self.slow_ticks } else { transit.ticks }
    }

    /// Looks at the messages in flight, the oldest first. Call it before any time passes.
    pub(crate) fn schedule(
        &mut self,
        messages: impl Iterator<Item = InFlight>,
        now: u64,
        slow: Set<Id>,
        dice: &mut Dice,
    ) -> Schedule {
        let mut schedule = Schedule { due: Vec::new(), idle_ticks: u64::MAX };
        let mut blocked = Vec::new();
        for message in messages {
            let idle_ticks = self.arrival(message, now, slow, dice).saturating_sub(now + 1);
            let link = (message.from, message.to);
            if blocked.contains(&link) {
                continue;
            }
            schedule.idle_ticks = schedule.idle_ticks.min(idle_ticks);
            if idle_ticks == 0 {
                schedule.due.push(message.id);
            } else {
                blocked.push(link);
            }
        }
        schedule
    }

    pub(crate) fn note_arrival(&mut self, message: InFlight, now: u64) {
        if let Some(transit) = self.transits.remove(&message.id) {
            let link = self.links.entry((message.from, message.to)).or_default();
            if link.last_arrival < now {
                link.last_arrival = now;
                link.last_delay = now - transit.sent_at;
            }
        }
    }

    /// The longest delay among the last arrivals on a healthy link.
    pub(crate) fn last_delay(&self, from: Id, to: Id) -> u64 {
        let longest = self.latency.ticks.into();
        self.links.get(&(from, to)).map_or(longest, |link| link.last_delay.clamp(1, longest))
    }
}

pub(in crate::progress) struct Schedule {
    /// The messages of the next tick, the oldest first.
    pub due: Vec<MessageId>,
    /// The number of ticks before the next one with a message.
    pub idle_ticks: u64,
}
