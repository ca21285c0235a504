//! When each delivered message was sent, and why it is late, if it is.

use crate::Picture;
use highwater_engine::panel::{EventKind, Look, Message};
use std::collections::HashMap;

/// The arrival of a message in an operation.
#[derive(Clone, Copy)]
pub(super) struct Delivery {
    /// The index of the message.
    pub message: usize,
    /// The indices of the steps in which it arrives, and in which it was sent.
    pub step: usize,
    pub sent: usize,
    /// The step in which it has first arrived, if it is a copy.
    pub original: Option<usize>,
    /// The step in which an equal message has first arrived on its link, if that is an earlier one.
    pub equal: Option<usize>,
    pub delay: Option<Delay>,
}

/// What has happened while a message was in flight.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delay {
    /// The sender has crashed in this step.
    SenderCrashed(usize),
    /// The receiver has crashed in this step.
    ReceiverCrashed(usize),
    /// A newer message of its link has arrived.
    Overtaken,
    /// One of its ends has ceased to lead.
    Deposed,
}

impl Delivery {
    pub(crate) const fn is_late(&self) -> bool {
        self.original.is_some() || self.delay.is_some()
    }

    /// Whether it is worth saying when it was sent: it is late, or does not arrive in the next step.
    pub(crate) const fn has_own_origin(&self) -> bool {
        self.is_late() || self.step > self.sent + 1
    }

    /// When it was sent, as in `in step 3`.
    pub(crate) fn origin_in_words(&self) -> String {
        if self.sent == 0 { "at the start".into() } else { format!("in step {}", self.sent) }
    }

    /// `None` unless it is late.
    pub(crate) fn lateness_in_words(&self, picture: &Picture) -> Option<String> {
        let message = &picture.messages[self.message];
        let why = match self.delay {
            Some(Delay::SenderCrashed(_)) => {
                format!(" by an earlier process of {}", picture.actors[message.from])
            }
            Some(Delay::ReceiverCrashed(_)) => {
                format!(", before {} restarted", picture.actors[message.to])
            }
            Some(Delay::Overtaken) => ", and overtaken".into(),
            Some(Delay::Deposed) | None => String::new(),
        };
        let what = if self.original.is_some() { "a copy" } else { "late" };
        self.is_late().then(|| format!("{what}: sent {}{why}", self.origin_in_words()))
    }
}

impl Picture {
    /// Whether a rule prevents the first violation only if it is enabled before this step.
    pub(super) fn is_harm(&self, step: usize) -> bool {
        step > 0 && self.remedies.iter().any(|it| it.step == Some(step))
    }

    /// Whether a step does the harm, or is the first violation.
    pub(super) fn is_decisive(&self, step: usize) -> bool {
        self.is_harm(step) || self.violations.first().is_some_and(|it| it.step == step)
    }

    /// The deliveries of all operations, in order.
    pub(super) fn deliveries(&self) -> Vec<Delivery> {
        let mut deliveries = Vec::new();
        // For each message, the step that has sent it, and that of its first arrival.
        let mut sent = vec![(0, None); self.messages.len()];
        // The same arrivals, by link and content.
        let mut contents = HashMap::new();
        // For each link, the latest step that has sent a message which has arrived.
        let mut newest = HashMap::new();
        // For each actor, the last step in which it has crashed, and in which it has ceased to lead.
        let mut crashed = vec![0; self.actors.len()];
        let mut deposed = crashed.clone();
        let mut moments = self.moments();
        while let Some((index, step, before, after)) =
            moments.step().filter(|it| it.1.number.is_some())
        {
            for (event, message) in step.events.iter().filter_map(|it| Some((it, it.message?))) {
                if *self.kind_of(event) == EventKind::SENT {
                    sent[message].0 = index;
                }
                if *self.kind_of(event) != EventKind::DELIVERED {
                    continue;
                }
                let (at, earlier) = sent[message];
                sent[message].1 = earlier.or(Some(index));
                let Message { from, to, digest, .. } = self.messages[message];
                let equal = digest.map(|it| *contents.entry((from, to, it)).or_insert(index));
                let equal = equal.filter(|&it| it < index);
                // Heartbeats are all equal, so a repeated message counts as a copy only in a decisive step.
                let original = equal.filter(|_| self.is_decisive(index)).or(earlier);
                let newest = newest.entry((from, to)).or_insert(0);
                *newest = at.max(*newest);
                // A model may name an actor that it does not draw.
                let since =
                    |steps: &[usize], actor| steps.get(actor).copied().filter(|&it| it > at);
                let delay = (since(&crashed, from).map(Delay::SenderCrashed))
                    .or(since(&crashed, to).map(Delay::ReceiverCrashed))
                    .or((*newest > at).then_some(Delay::Overtaken))
                    .or(since(&deposed, from).or(since(&deposed, to)).map(|_| Delay::Deposed));
                deliveries.push(Delivery {
                    message,
                    step: index,
                    sent: at,
                    original,
                    equal,
                    delay,
                });
            }
            let actors = before.actors.iter().zip(&after.actors).take(self.actors.len());
            for (actor, (old, new)) in actors.enumerate() {
                if new.looks.has(Look::Down) && !old.looks.has(Look::Down) {
                    crashed[actor] = index;
                } else if old.looks.has(Look::Leads) && !new.looks.has(Look::Leads) {
                    deposed[actor] = index;
                }
            }
        }
        deliveries
    }
}
