//! The state of an actor as text.

use crate::{ActorState, Picture};
use highwater_base::debug_text;
use highwater_engine::panel::Look;

/// Number of entries shown of a long log. They are the last ones, because logs differ at the end.
const ENTRIES_SHOWN: usize = 4;
const ENTRIES_MAX: u64 = 6;

const LOOKS: [(Look, &str); 3] =
    [(Look::Down, "down"), (Look::CutOff, "cut off"), (Look::Slow, "slow")];

impl Picture {
    /// An actor's log and further facts.
    pub(super) fn actor_in_words(&self, actor: &ActorState) -> String {
        self.changes_in_words(&ActorState::default(), actor)
    }

    /// Those of an actor's log and further facts that have changed.
    pub(super) fn changes_in_words(&self, before: &ActorState, actor: &ActorState) -> String {
        let mut words = Vec::new();
        if (before.log, &before.marks) != (actor.log, &actor.marks) {
            words.push(self.log_in_words(actor));
        }
        let is_new = |&(look, _): &(Look, _)| actor.looks.has(look) && !before.looks.has(look);
        words.extend(LOOKS.into_iter().filter(is_new).map(|(_, word)| word.to_owned()));
        for (place, cell @ (name, value)) in actor.cells.iter().enumerate() {
            let old = before.cells.get(place);
            match old.and_then(|(_, old)| debug_text::changes(old, value)) {
                _ if old == Some(cell) => {}
                Some(changes) if name.is_empty() => words.extend(changes),
                _ => words.push(format!("{name} {value}").trim().to_owned()),
            }
        }
        words.join(", ")
    }

    /// Formats a log, such as `[a@1 b@2] HW 1`.
    fn log_in_words(&self, actor: &ActorState) -> String {
        let end = self.log_end(actor.log);
        let shown = if end > ENTRIES_MAX { ENTRIES_SHOWN } else { end as usize };
        let last = self.backwards(actor.log).take(shown);
        let mut entries: Vec<_> = last.map(|it| self.entry_in_words(it)).collect();
        entries.reverse();
        let mut words = if end > ENTRIES_MAX {
            format!("[… {}] end {end}", entries.join(" "))
        } else {
            format!("[{}]", entries.join(" "))
        };
        let marks = self.legend.marks.iter().zip(&actor.marks);
        let marks = marks.filter_map(|(mark, at)| {
            let at = at.filter(|&at| !mark.is_usually_the_end || at != end)?;
            Some(format!("{} {at}", mark.name))
        });
        let marks = marks.collect::<Vec<_>>().join(", ");
        if !marks.is_empty() {
            words.push_str(&format!(" {marks}"));
        }
        words
    }
}
