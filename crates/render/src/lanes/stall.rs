//! Draws the diagnosis that nodes give of a failed recovery.

use super::{BOLD, Lanes, RED};
use crate::Step;
use highwater_engine::panel::EventKind;
use highwater_engine::vocabulary::events::{
    STALL_EFFECT, STALL_FIELDS, STALL_HEADING, STALL_OMITTED, STALL_REPEATED, STALL_VIOLATES,
    STALL_WAITS,
};

impl Lanes<'_> {
    pub(super) fn stall(&mut self, step: &Step) {
        let picture = self.picture;
        let mut at = String::new();
        let mut events = step.events.iter().peekable();
        while let Some(event) = events.next() {
            let kind = picture.kind_of(event);
            let mut words = picture.words_of(event).into_owned();
            at = event.tick.map_or(at, |tick| format!("@{tick}"));
            if let Some(message) = event.message.map(|it| &picture.messages[it]) {
                let [from, to] = [message.from, message.to].map(|it| &picture.actors[it]);
                words = format!("{from} → {to}: {}", message.words);
            }
            match event.actor {
                _ if *kind == EventKind::SENT || words.is_empty() => {}
                _ if *kind == STALL_OMITTED => self.across("∞", "", &words),
                _ if *kind == STALL_VIOLATES => self.across("✗", RED, &words),
                _ if *kind == STALL_WAITS => self.across("", RED, &words),
                _ if *kind == STALL_HEADING => {
                    self.text.push('\n');
                    self.across("", BOLD, &words);
                }
                _ if *kind == STALL_FIELDS => self.across("·", "", &words),
                // The roles at that time are not those at the end.
                Some(actor) if *kind == STALL_EFFECT => {
                    self.remark("", actor, ("", words), |_| "│");
                }
                _ => match events.next_if(|it| *picture.kind_of(it) == STALL_REPEATED) {
                    Some(effect) => {
                        self.across("∞", "", &format!("{words} ─ {}", picture.words_of(effect)));
                    }
                    None => self.across(&at, BOLD, &words),
                },
            }
        }
    }
}
