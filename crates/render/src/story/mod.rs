//! The story of a violation: the few steps that matter, each with its effects. Terminals, pages and issues all show it.

mod effects;
mod placement;
mod selection;
mod sentences;

pub use placement::{story_after, story_first, with_story};

use crate::Picture;
use crate::deliveries::Delivery;
use crate::wrap::wrap;
use effects::Effect;
use highwater_base::sort;
use highwater_base::text::{cut, harmless};
use highwater_engine::model::notable_answer;
use highwater_engine::vocabulary::BEFORE_STATE;
use serde::Serialize;
use std::cmp::Reverse;

/// Number of effects that a line names.
const EFFECTS_MAX: usize = 3;
/// Number of characters of the evidence, and of a stall's summary, in the terminal.
const EVIDENCE_MAX: usize = 600;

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
struct Candidate<'p> {
    step: usize,
    /// Each with its relevance to the violation.
    effects: Vec<(Effect<'p>, u32)>,
    /// The message that is the step's only input.
    delivery: Option<Delivery>,
    score: u32,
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

    fn line(&self, candidate: &Candidate<'_>, chosen: &[Candidate<'_>]) -> Line {
        let step = &self.steps[candidate.step];
        let mut best: Vec<_> = candidate.effects.iter().enumerate().collect();
        sort::by_key(&mut best, |&(_, &(_, relevance))| Reverse(relevance));
        best.truncate(EFFECTS_MAX);
        sort::by_key(&mut best, |&(order, _)| order);
        let answer = notable_answer(&step.answer).map(|it| cut(it, sentences::TEXT_MAX));
        let mut effects = Vec::from_iter(answer);
        effects.extend(best.into_iter().map(|(_, (effect, _))| self.effect_in_words(effect)));
        let deliveries = chosen.iter().filter_map(|it| it.delivery);
        for delivery in deliveries.filter(|it| it.sent == candidate.step && it.has_own_origin()) {
            let words = self.sending_in_words(delivery.message);
            if !effects.contains(&words) {
                effects.push(words);
            }
        }
        if self.remedies.first().is_some_and(|it| it.step == Some(candidate.step)) {
            effects.extend(self.harm_in_words());
        }
        let stall = self.stall.iter().filter(|_| candidate.step + 1 == self.steps.len());
        let refusals = stall.flat_map(|it| &it.refusals).take(EFFECTS_MAX);
        effects.extend(refusals.map(sentences::refusal_in_words));
        let event = match candidate.delivery {
            Some(delivery) => {
                self.arrival_in_words(delivery, &|step| chosen.iter().any(|it| it.step == step))
            }
            None => self.operation_in_words(step),
        };
        Line { step: candidate.step, event, effects, is_harm: self.is_harm(candidate.step) }
    }

    /// The violation and its story, `width` columns wide; empty if nothing is violated.
    pub(super) fn story_in_words(&self, width: usize) -> String {
        let (Some(story), Some(violation)) = (&self.story, self.violations.first()) else {
            return String::new();
        };
        let mut text = String::from("How it happened:\n");
        let digits = violation.step.to_string().len() + 2;
        let room = width.max(40) - digits - 2;
        let mut add = |label: &str, words: &str| {
            for (index, row) in wrap(&harmless(words), room).iter().enumerate() {
                let label = if index == 0 { label } else { "" };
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
            add(&number.map_or("·".into(), |it| it.to_string()), &words);
        }
        if let Some(summary) = self.stall_summary(violation) {
            add("", &format!("Then {}", cut(summary, EVIDENCE_MAX)));
        }
        let evidence = violation.evidence.lines().next().unwrap_or_default();
        let evidence = evidence.split(BEFORE_STATE).next().unwrap_or_default();
        add("✗", &format!("{}: {}", violation.invariant, cut(evidence, EVIDENCE_MAX)));
        text
    }
}
