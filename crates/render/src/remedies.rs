//! Finds rules that would have prevented a violation, the step where they matter, and their effect there.

use crate::{Annotations, Picture, RemedyPicture, State, remarks};
use highwater_base::{sort, stop};
use highwater_engine::model::{Capability, Checked, notable_answer};
use highwater_engine::panel::{Difference, EventKind};
use highwater_engine::run::{NO_PANIC, Phase, Remedy, Verdict, caught, remedies};
use highwater_engine::scenario::ScenarioFile;

/// Number of changes named by a remedy.
const CHANGES_MAX: usize = 3;

/// The effects of a step: its events, and the changes of facts and of the table.
#[derive(Default)]
struct Effects {
    events: Vec<String>,
    facts: Vec<String>,
    changes: Vec<String>,
}

fn without(all: &[String], others: &[String]) -> Vec<String> {
    all.iter().filter(|words| !others.contains(words)).cloned().collect()
}

/// The changes in one sentence, without repeated verbs: `set a to 1, b to 2`.
fn listed(changes: &[String]) -> String {
    let mut last = "";
    let shown = changes.iter().take(CHANGES_MAX).map(|change| {
        let (verb, rest) = change.split_once(' ').unwrap_or(("", change));
        if std::mem::replace(&mut last, verb) == verb { rest } else { change }
    });
    let shown = shown.collect::<Vec<_>>().join(", ");
    if changes.len() > CHANGES_MAX { shown + ", …" } else { shown }
}

impl Picture {
    /// Adds the rules that would have prevented the first violation, and for nodes the [`remarks`].
    pub(super) fn explained<M: Checked>(
        mut self,
        file: &ScenarioFile<M>,
        verdict: &Verdict,
    ) -> Self {
        if stop::attempt_with_overtime(|| self.explain(file, verdict)).is_none() {
            let why = match stop::failure() {
                Some(_) => "the program has failed",
                None => "time ran out; `replay` finds out",
            };
            self.not_checked.push(format!("whether a rule prevents it ({why})"));
        }
        self
    }

    fn explain<M: Checked>(&mut self, file: &ScenarioFile<M>, verdict: &Verdict) {
        let (first, scenario) = (self.violations.first().map(|it| &*it.invariant), &file.scenario);
        let failure = verdict.failures.iter().find(|one| Some(one.property().name()) == first);
        let mut found = failure.map_or(Vec::new(), |failure| remedies(scenario, failure));
        sort::by_key(&mut found, |remedy| remedy.harm.unwrap_or(usize::MAX));
        self.remedies = found.iter().map(|one| self.remedy(file, one)).collect();
        if let Some(annotations) = &Annotations::of(&scenario.model) {
            let mut all = self.late_messages();
            let harm = caught(|| remarks::harm(scenario, annotations, found.first()?));
            let (fields, remarks) = harm.ok().flatten().unwrap_or_default();
            self.wrong_fields = fields;
            all.extend(remarks);
            if let Some(failure) = failure.filter(|_| found.is_empty()) {
                // The step that panics would do so again.
                let panics = failure.property() == NO_PANIC && failure.phase == Phase::Operations;
                let steps = failure.operation.saturating_sub(panics.into());
                all.extend(
                    caught(|| self.fields(scenario, annotations, steps))
                        .ok()
                        .flatten()
                        .unwrap_or_default(),
                );
            }
            self.add_remarks(
                all,
                failure.is_some_and(|it| remarks::is_timeless(scenario, annotations, it)),
            );
        }
    }

    fn remedy<M: Checked>(&self, file: &ScenarioFile<M>, remedy: &Remedy<M>) -> RemedyPicture {
        let named = |&(name, says): &(&str, &str)| (name.to_owned(), says.to_owned());
        let mut rules: Vec<_> = remedy.rules.iter().map(named).collect();
        if rules.is_empty() {
            rules.push((remedy.model.title(), String::new()));
        }
        let instead = remedy.harm.filter(|&harm| harm > 0).map_or(Vec::new(), |harm| {
            let first = file.scenario.operations[..harm].to_vec();
            let first = ScenarioFile::new(file.scenario.with(first));
            let other = caught(|| Self::switching_rules(&first, harm, &remedy.model));
            other.map_or(Vec::new(), |other| other.instead_of(harm, self))
        });
        RemedyPicture { rules, step: remedy.harm, instead }
    }

    /// Describes how a step differs from the same step of `other`. Lists the events that only this run has. If there
    /// are none, lists the events that only `other` has. If the events are the same, compares the states in this way.
    fn instead_of(&self, step: usize, other: &Self) -> Vec<String> {
        let (here, there) = (self.effects_at(step), other.effects_at(step));
        let happens = |words: Vec<String>| {
            words.iter().map(|words| format!("then: {words}")).collect::<Vec<_>>()
        };
        let happens_not = |words: Vec<String>| {
            words.iter().map(|words| format!("then this would not happen: {words}")).collect()
        };
        let sets = |how: &str, words: Vec<String>| {
            let would = || format!("then operation {step} {how} {}", listed(&words));
            (!words.is_empty()).then(would).into_iter().collect()
        };
        // Events come first, because facts and changes follow from them.
        let all = [
            happens(without(&here.events, &there.events)),
            happens_not(without(&there.events, &here.events)),
            happens(without(&here.facts, &there.facts)),
            happens_not(without(&there.facts, &here.facts)),
            sets("would", without(&here.changes, &there.changes)),
            sets("would not", without(&there.changes, &here.changes)),
        ];
        all.into_iter().find(|words| !words.is_empty()).unwrap_or_default()
    }

    /// The effects of a step.
    fn effects_at(&self, step: usize) -> Effects {
        let mut moments = self.moments();
        let Some((_, step, before, after)) = moments.at(step) else { return Effects::default() };
        let events = step.events.iter().filter(|event| *self.kind_of(event) != EventKind::STEP);
        let events = events.map(|event| {
            let actor = event.actor.map_or("", |actor| &self.actors[actor]);
            format!("{actor} {}", self.words_of(event)).trim().to_owned()
        });
        let answer = notable_answer(&step.answer).map(str::to_owned);
        Effects {
            events: answer.into_iter().chain(events).collect(),
            facts: self.changed_facts(before, after),
            changes: step.differences.iter().map(Difference::as_done).collect(),
        }
    }

    /// The changed facts between two states, as text.
    fn changed_facts(&self, before: &State, after: &State) -> Vec<String> {
        let actors = self.actors.iter().zip(&after.actors).enumerate();
        let changed = actors.filter(|(place, (_, actor))| before.actors.get(*place) != Some(actor));
        let mut changed_facts: Vec<_> = changed
            .map(|(_, (name, actor))| format!("{name} has {}", self.actor_in_words(actor)))
            .collect();
        let whole = after.in_words(self.legend.committed);
        if !whole.is_empty() && before.in_words(self.legend.committed) != whole {
            changed_facts.push(whole);
        }
        changed_facts
    }
}
