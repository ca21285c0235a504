//! The names that a refused step may have meant.

use crate::world::{Simulator, World};
use crate::{Action, Id, MessageName, Step};
use highwater_base::debug_text;
use highwater_base::text::{cut, expected};
use indexmap::IndexSet;

/// The most names of messages in a hint.
const NAMES_MAX: usize = 8;
/// The most characters of one name.
const NAME_MAX: usize = 60;

impl World {
    /// The timers, actions or messages that a step could name, if it names another one.
    pub(super) fn valid_names(&self, simulator: Simulator<'_>, step: &Step) -> Option<String> {
        let node = step.node().filter(|&node| simulator.has(node))?;
        match step {
            Step::Timeout { timer, .. } => {
                let timers = &self.hosts[simulator.host_index(node)].timers;
                other_names(timer.as_str(), timers.set.iter().map(|it| it.name))
            }
            Step::Act { action, .. } => {
                other_names(action, simulator.actions(node).map(Action::name))
            }
            Step::Deliver { from, message, .. }
            | Step::Drop { from, message, .. }
            | Step::Duplicate { from, message, .. } => self.other_messages(*from, node, message),
            _ => None,
        }
    }

    fn other_messages(&self, from: Id, to: Id, message: &MessageName) -> Option<String> {
        let wire = &self.shared.wire;
        let on_link = wire.between(from, to).map(|it| name_of(wire.content(it)));
        let on_link: IndexSet<_> = on_link.collect();
        if on_link.is_empty() || wire.find(from, to, message, false).is_some() {
            return None;
        }
        let hint = expected(&name_of(message), on_link.iter().take(NAMES_MAX).map(String::as_str));
        Some(if on_link.len() > NAMES_MAX { format!("{hint}, …") } else { hint })
    }
}

fn other_names<'n>(name: &str, valid: impl Iterator<Item = &'n str>) -> Option<String> {
    let valid: Vec<_> = valid.collect();
    (!valid.is_empty() && !valid.contains(&name)).then(|| expected(name, valid))
}

/// The beginning of a message's text, which is enough to name it in a scenario.
fn name_of(message: &MessageName) -> String {
    cut(debug_text::name(&debug_text::beginning_of(message, 4 * NAME_MAX)), NAME_MAX)
}
