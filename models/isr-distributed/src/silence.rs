//! Notices that a broker does not hear the controller.
//!
//! A deaf broker must not keep a session: it would learn of no decision, and nobody would replace it. So after some
//! silence, it registers again in place of its heartbeats. That gets an answer, but no session. The controller is also
//! silent while it has nothing to say, and then the answer ends the silence.

use crate::config::{DEAF_AFTER, Settings};
use crate::messages::Proposal;
use std::hash::{Hash, Hasher};

/// The times that a broker's tick has fired since a message of the controller, up to [`DEAF_AFTER`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Silence(u8);

/// The flags in a node's hash guide a search. A silence sets one only once it has begun.
impl Hash for Silence {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        usize::from(self.0).hash(hasher);
        if self.0 > 0 {
            true.hash(hasher);
        }
    }
}

impl Silence {
    pub(crate) const fn is_deaf(self) -> bool {
        self.0 == DEAF_AFTER
    }

    pub(crate) const fn end(&mut self) {
        self.0 = 0;
    }

    pub(crate) fn on_tick(&mut self, rules: &Settings) {
        if rules.stop_when_deaf && !rules.any_silence.0 {
            self.0 = DEAF_AFTER.min(self.0 + 1);
        }
    }

    /// Whether a proposal may go out. If not, the broker asks for an answer first.
    ///
    /// With a minimum of 1, nobody stays eligible on leaving the ISR. So a deaf leader that removed all its followers
    /// would have no successor. It misses them before it counts as deaf, so any silence holds that proposal back.
    pub(crate) fn allows(&mut self, proposal: Proposal, rules: &Settings) -> bool {
        let is_held = proposal.isr.len() == 1 && rules.min_insync == 1 && self.0 > 0;
        if is_held {
            self.0 = DEAF_AFTER;
        }
        !is_held
    }
}
