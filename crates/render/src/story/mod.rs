//! The story of a violation: the few steps that matter, each with its effects. Terminals, pages and issues all show it.

mod effects;
mod placement;
mod selection;

pub use placement::{story_after, story_first, with_story};

use crate::Picture;
use crate::deliveries::Delivery;
use crate::wrap::wrap;
use effects::Effect;
use highwater_base::text::{cut, harmless};
use highwater_base::{debug_text, sort};
use highwater_engine::model::notable_answer;
use serde::Serialize;
use std::cmp::Reverse;

/// Number of effects that a line names.
const EFFECTS_MAX: usize = 3;
/// Number of characters of an event, of each effect, and of a message's name.
const EVENT_MAX: usize = 80;
const EFFECT_MAX: usize = 100;
const NAME_MAX: usize = 32;
/// Number of rows of a line, and of the violation, in the terminal.
const ROWS_MAX: usize = 3;

/// The steps that have led to the first violation of a run.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Story {
    /// In the order of the run. The last one is the violation.
    lines: Vec<Line>,
    /// Whether no step with an effect is left out.
    is_whole: bool,
}

#[derive(Clone, Debug, Serialize)]
struct Line {
    /// The index of the step.
    step: usize,
    /// What happens, without the content of a message.
    event: String,
    effects: Vec<String>,
    /// Whether a rule prevents the violation only if it is enabled before this step.
    is_harm: bool,
}

/// A step that may enter the story.
struct Candidate {
    step: usize,
    /// Each with its relevance to the violation.
    effects: Vec<(Effect, u32)>,
    /// The message that is the step's only input.
    delivery: Option<Delivery>,
    score: u32,
}

/// The name of a message. A model's own summary of it usually begins with that.
fn name_of(message: &str) -> &str {
    let name = debug_text::name(message);
    match name.split_once(' ') {
        Some((first, _)) if first.starts_with(char::is_uppercase) => {
            first.trim_end_matches([':', ','])
        }
        _ => name,
    }
}

impl Picture {
    /// The picture, with the story of its first violation. Call it again after a change of the violations.
    #[doc(hidden)]
    #[must_use]
    pub fn with_story(self) -> Self {
        Self { story: self.new_story(), ..self }
    }

    fn new_story(&self) -> Option<Story> {
        let candidates = selection::candidates(self, self.violations.first()?);
        let all = candidates.len();
        let chosen = selection::choose(self, candidates);
        let lines = chosen.iter().map(|it| self.line(it, &chosen)).collect();
        Some(Story { lines, is_whole: chosen.len() == all })
    }

    fn is_harm(&self, step: usize) -> bool {
        step > 0 && self.remedies.iter().any(|it| it.step == Some(step))
    }

    fn line(&self, candidate: &Candidate, chosen: &[Candidate]) -> Line {
        let step = &self.steps[candidate.step];
        let mut best: Vec<_> = candidate.effects.iter().enumerate().collect();
        sort::by_key(&mut best, |&(_, &(_, relevance))| Reverse(relevance));
        best.truncate(EFFECTS_MAX);
        sort::by_key(&mut best, |&(order, _)| order);
        let mut effects: Vec<_> =
            notable_answer(&step.answer).into_iter().map(Into::into).collect();
        effects.extend(best.into_iter().map(|(_, (effect, _))| effect.words.clone()));
        // The content of a message stands where it is sent, if the story has that step.
        let deliveries = chosen.iter().filter_map(|it| it.delivery);
        for delivery in deliveries.filter(|it| it.sent == candidate.step && it.step > it.sent + 1) {
            let words = format!("sends {}", self.messages[delivery.message].words);
            if !effects.contains(&words) {
                effects.push(words);
            }
        }
        let arrival = candidate.delivery.and_then(|it| {
            let has_origin =
                it.step > it.sent + 1 && chosen.iter().any(|other| other.step == it.sent);
            self.arrival_in_words(it, has_origin)
        });
        Line {
            step: candidate.step,
            event: arrival.unwrap_or_else(|| cut(&step.words, EVENT_MAX)),
            effects: effects.iter().map(|it: &String| cut(it, EFFECT_MAX)).collect(),
            is_harm: self.is_harm(candidate.step),
        }
    }

    /// A delivery without the content of its message. It says when that was sent, if it is late or if `has_origin`.
    fn arrival_in_words(&self, delivery: Delivery, has_origin: bool) -> Option<String> {
        let message = &self.messages[delivery.message];
        let (from, to) = (self.actors.get(message.from)?, self.actors.get(message.to)?);
        let origin = has_origin.then(|| format!("sent {}", delivery.origin_in_words()));
        let remark = delivery.lateness_in_words(self).or(origin);
        let remark = remark.map_or(String::new(), |it| format!(" ({it})"));
        Some(format!(
            "{to} receives {} from {from}{remark}",
            cut(name_of(&message.words), NAME_MAX)
        ))
    }

    /// The violation and its story, `width` columns wide; empty if nothing is violated.
    pub(super) fn story_in_words(&self, width: usize) -> String {
        let (Some(story), Some(violation)) = (&self.story, self.violations.first()) else {
            return String::new();
        };
        let mut text = String::from("How it happened:\n");
        let digits = violation.step.to_string().len() + 2;
        let room = width.max(40) - digits - 2;
        let mut add = |label: &str, words: &str, most: usize| {
            let words = harmless(words);
            let rows = wrap(&words, room);
            for (index, row) in rows.iter().take(most).enumerate() {
                let label = if index == 0 { label } else { "" };
                let is_cut = index + 1 == most && rows.len() > most;
                let row = if is_cut { cut(&format!("{row} …"), room) } else { row.to_string() };
                text.push_str(&format!("{label:>digits$}  {row}\n"));
            }
        };
        for line in &story.lines {
            let number = self.steps[line.step].number;
            let mut words = line.event.clone();
            if line.is_harm {
                words.push_str(" [wrong step]");
            }
            if !line.effects.is_empty() {
                words.push_str(&format!(": {}", line.effects.join("; ")));
            }
            add(&number.map_or("·".into(), |it| it.to_string()), &words, ROWS_MAX);
        }
        if let Some(summary) = self.stall_summary(violation) {
            add("", &format!("Then {summary}"), 2 * ROWS_MAX);
        }
        let evidence = violation.evidence.lines().next().unwrap_or_default();
        add("✗", &format!("{}: {evidence}", violation.invariant), ROWS_MAX);
        text
    }
}
