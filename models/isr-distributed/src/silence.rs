//! Notices that a broker does not hear the controller.
//!
//! A deaf broker must not keep a session: it would learn of no decision, and nobody would replace it. So after some
//! silence, it registers again in place of its heartbeats. That gets an answer, but no session. The controller is also
//! silent while it has nothing to say, and then the answer ends the silence.

use crate::config::DEAF_AFTER;
use crate::messages::Proposal;
use crate::revision::Config;

/// The times that a broker's tick has fired since a message of the controller, up to [`DEAF_AFTER`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Silence(u8);

impl Silence {
    pub const fn is_deaf(self) -> bool {
        self.0 == DEAF_AFTER
    }

    pub const fn end(&mut self) {
        self.0 = 0;
    }

    pub fn on_tick(&mut self, rules: &Config) {
        if rules.stop_when_deaf && !rules.any_silence {
            self.0 = DEAF_AFTER.min(self.0 + 1);
        }
    }

    /// Whether a proposal may go out. If not, the broker asks for an answer first.
    ///
    /// With a minimum of 1, nobody stays eligible on leaving the ISR. So a deaf leader that removed all its followers
    /// would have no successor. It misses them before it counts as deaf, so any silence holds that proposal back.
    pub fn allows(&mut self, proposal: Proposal, rules: &Config) -> bool {
        let is_held = proposal.isr.len() == 1 && rules.min_insync == 1 && self.0 > 0;
        if is_held {
            self.0 = DEAF_AFTER;
        }
        !is_held
    }
}
