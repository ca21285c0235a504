//! Records a run for its picture. The operations are applied to two copies of the state: one is checked, the other
//! reports events.

use crate::captions::Captions;
use crate::epoch_names::EpochNames;
use crate::logs::Logs;
use crate::parts::{Event, NoticePicture, PICTURE_FORMAT, Picture, Step, ViolationPicture};
use crate::state::{ActorState, Change, State};
use crate::{Annotations, LogId, Remarks};
use highwater_base::text::{lasting, published};
use highwater_base::{sort, stop};
use highwater_engine::model::{Aftermath, Capability, Checked, Model, Outcome, Scope};
use highwater_engine::panel::{self, EventKind, Notice, Notices, Panel, Story};
use highwater_engine::result::{self, Cause, Gap};
use highwater_engine::run::{
    self, Failure, NO_PANIC, Phase, Run, Verdict, careful_if_it_panics, caught,
};
use highwater_engine::scenario::{Expectation, ScenarioFile};
use highwater_engine::test_scope::Method;
use highwater_engine::vocabulary::events::OUTPUT;
use highwater_types::{Fact, NodeId, PropertyId, Selection};
use serde_json::value::{RawValue, to_raw_value};
use std::collections::{BTreeSet, HashMap};

/// In a longer run, only the short texts of operations are exact, and their JSON stays as in the file. Messages can grow
/// with the run, so all their full texts together would be quadratic.
const EXACT_MAX: usize = 1000;

impl Picture {
    /// The picture of a scenario, with the default properties and the one that its file expects to be violated.
    pub fn of<M: Checked>(file: &ScenarioFile<M>) -> Self {
        Self::checking(file, file.usual())
    }

    /// The picture of a scenario, with the properties of `selection`.
    pub fn checking<M: Checked>(file: &ScenarioFile<M>, selection: Selection) -> Self {
        Self::shown(file, selection, Some(Aftermath::Whole))
    }

    /// Like [`Picture::of`], but the run goes on only this far after a violation.
    #[doc(hidden)]
    pub fn with_aftermath<M: Checked>(file: &ScenarioFile<M>, aftermath: Aftermath) -> Self {
        Self::shown(file, file.usual(), Some(aftermath))
    }

    /// The picture of an unfinished run, without the phases after its operations.
    pub fn so_far<M: Checked>(file: &ScenarioFile<M>, selection: Selection) -> Self {
        Self::shown(file, selection, None)
    }

    fn shown<M: Checked>(
        file: &ScenarioFile<M>,
        selection: Selection,
        later_phases: Option<Aftermath>,
    ) -> Self {
        let draw = |later_phases| {
            let shown = Extent { later_phases, switch: None };
            let (picture, verdict) =
                careful_if_it_panics(|is_careful| record(file, selection, &shown, is_careful));
            picture.explained(file, &verdict).with_story()
        };
        match file.expectation {
            // A program that fails in the recovery after its violation has shown that all the same.
            Some(Expectation::Violated { property, .. }) => stop::fallible(|| draw(later_phases))
                .unwrap_or_else(|| draw(later_phases.map(|_| Aftermath::Until(property)))),
            Some(Expectation::Clean) | None => draw(later_phases),
        }
    }

    /// The picture of an unfinished run that follows the rules of another `model` from operation number `from` on.
    pub(super) fn switching_rules<M: Checked>(
        file: &ScenarioFile<M>,
        from: usize,
        model: &M,
    ) -> Self {
        let switch = Some((from, model));
        record(file, Selection::NONE, &Extent { later_phases: None, switch }, true).0
    }
}

/// Which part of a run is recorded, and under which rules.
struct Extent<'m, M> {
    /// How far quiescence and recovery go on after a violation; `None` for an unfinished run, which has neither.
    later_phases: Option<Aftermath>,
    /// The first operation under another model's rules, and that model; `None` if the rules never change.
    switch: Option<(usize, &'m M)>,
}

fn record<M: Checked>(
    file: &ScenarioFile<M>,
    selection: Selection,
    shown: &Extent<'_, M>,
    is_careful: bool,
) -> (Picture, Verdict) {
    let scenario = &file.scenario;
    let first = &scenario.model;
    let (mut model, mut is_inexact) = (first, false);
    let mut recorder = Recorder::default();
    let mut run = Run::of(scenario, selection);
    let aftermath = shown.later_phases.unwrap_or_default();
    run.set_aftermath(aftermath);
    run.watch_for_panics(is_careful);
    let mut traced = model.tell_start(scenario.start, &mut recorder.story);
    let beginning = Step { number: Some(0), words: "the beginning".into(), ..Step::default() };
    recorder.add(first, beginning, &run, Phase::Operations);
    for (operation, number) in scenario.operations.iter().zip(1..) {
        if run.is_halted() {
            break;
        }
        if let Some((_, other)) = shown.switch.filter(|&(from, _)| from == number) {
            model = other;
            run = run.under(model);
            if let Some(state) = &mut traced {
                model.take_over(state);
            }
        }
        let resolved = run::resolved(model, run.state(), operation);
        let exact = resolved.as_ref().filter(|_| scenario.operations.len() <= EXACT_MAX);
        is_inexact |= exact.is_some_and(|exact| exact != operation);
        let outcome = run.apply(operation);
        let panics = run.failures().iter().any(|failure| failure.property() == NO_PANIC);
        if let Some(mut state) = traced.take_if(|_| panics) {
            // Only the node's last words are kept, because the step has not happened.
            let mut story = Story::default();
            let _ = caught(|| model.tell(&mut state, operation, &mut story));
            for line in story.take().into_iter().filter(|it| *it.kind == OUTPUT) {
                recorder.story.happen(line.kind, line.actor, line.values);
            }
        } else if let Some(state) = &mut traced {
            model.tell(state, operation, &mut recorder.story);
        }
        let step = Step {
            number: Some(number),
            operation: raw(&model.write_operation(exact.unwrap_or(operation))),
            words: model.operation_in_words(resolved.as_ref().unwrap_or(operation)),
            answer: recorder.answer(model, &outcome),
            refused: outcome.is_refused(),
            ..Step::default()
        };
        recorder.add(first, step, &run, Phase::Operations);
    }
    let annotations = Annotations::of(model);
    if let Some([settling, recovery]) = shown.later_phases.and(model.run_facts().later_phases) {
        for (phase, words) in [(Phase::Quiescence, settling), (Phase::Recovery, recovery)] {
            if run.is_halted() {
                break;
            }
            if phase == Phase::Recovery {
                run.recover();
            } else {
                run.settle();
            }
            if run.is_cut_short() {
                // Its events would need the whole phase.
                traced = None;
            }
            if let (Some(state), Some(annotations)) = (&traced, &annotations)
                && is_stalled(run.failures())
            {
                let _ = caught(|| (annotations.tell_stall)(model, state, &mut recorder.story));
            } else if let Some(state) = &mut traced {
                let tell =
                    if phase == Phase::Recovery { M::tell_recovery } else { M::tell_settling };
                // The run has a violation for a panic, and the events lead up to it.
                let _ = caught(|| tell(model, state, &mut recorder.story));
            }
            let step = Step { phase: Some(phase.name()), words: words.into(), ..Step::default() };
            recorder.add(first, step, &run, phase);
        }
    }
    let remarks = annotations.map_or_default(|it| (it.remarks)(model, run.ghost()));
    let verdict = run.verdict();
    // Two equal messages can change places if they get exact names, so the run is checked again.
    let exact = (is_inexact && shown.later_phases.is_some()).then(|| scenario.resolved()).flatten();
    let exact = exact.filter(|exact| {
        run::run_with_aftermath(exact, selection, aftermath).failures == verdict.failures
    });
    let exact = exact.map(|scenario| ScenarioFile { scenario, ..file.clone() });
    (
        recorder.record(exact.as_ref().unwrap_or(file), &verdict, remarks).with_short_recovery(),
        verdict,
    )
}

/// Whether `recovery` is violated, and nothing else is in its phase.
fn is_stalled(failures: &[Failure]) -> bool {
    let mut late = failures.iter().filter(|it| it.phase == Phase::Recovery).peekable();
    late.peek().is_some() && late.all(|it| it.property().name() == PropertyId::Recovery.name())
}

/// Serializes an operation for a step.
fn raw(operation: &serde_json::Value) -> Option<Box<RawValue>> {
    to_raw_value(operation).ok()
}

/// The recording of a run so far.
#[derive(Default)]
struct Recorder {
    panel: Panel,
    story: Story,
    logs: Logs,
    /// For each actor and each entry of its log, the log that ends with this entry.
    ends: Vec<Vec<LogId>>,
    /// The epochs that actors have been in.
    epochs: BTreeSet<i64>,
    last: State,
    steps: Vec<Step>,
    kinds: Vec<EventKind>,
    notices: Notices,
    /// The current notices, each with the step and phase since which it is true.
    noticed: Vec<(Notice, usize, Phase)>,
    /// The revision of `notices` when `noticed` was updated.
    noticed_at: Option<u64>,
}

impl Recorder {
    /// The answer of an operation as text. A detailed answer from the model's events replaces the general one.
    fn answer<M: Model>(&mut self, model: &M, outcome: &Outcome<M::Answer>) -> String {
        self.story.take_answer().unwrap_or_else(|| match outcome {
            Outcome::Applied(answer) => model.answer_in_words(answer),
            Outcome::Refused(why) => format!("refused: {why}"),
            Outcome::Halted(limit) => (*limit).into(),
        })
    }

    /// Adds a step, with the changes from the previous state to the current state of `run`.
    fn add<M: Checked>(&mut self, model: &M, step: Step, run: &Run<'_, M>, phase: Phase) {
        model.draw(run.state(), &mut self.panel);
        model.take_notice(run.state(), run.ghost(), &mut self.notices);
        self.add_drawn(step, phase);
    }

    fn add_drawn(&mut self, step: Step, phase: Phase) {
        let clock = self.last.tick;
        let state = self.snapshot();
        let change = Change::between(&self.last, &state);
        let differences = self.panel.differences();
        self.epochs.extend(state.actors.iter().filter_map(|it| it.epoch));
        self.last = state;
        let events = self.events(clock);
        if self.notices.revision() != self.noticed_at {
            self.noticed_at = self.notices.revision();
            self.note(phase);
        }
        self.steps.push(Step { change, differences, events, ..step });
    }

    /// Updates the notices. An existing notice keeps the step at which it became true.
    fn note(&mut self, phase: Phase) {
        let known = std::mem::take(&mut self.noticed).into_iter();
        let known: HashMap<_, _> =
            known.map(|(notice, step, phase)| (notice, (step, phase))).collect();
        let now = (self.steps.len(), phase);
        let noticed = self.notices.now().iter().map(|notice| {
            let &(step, phase) = known.get(notice).unwrap_or(&now);
            (notice.clone(), step, phase)
        });
        self.noticed = noticed.collect();
    }

    /// The current picture of the state.
    fn snapshot(&mut self) -> State {
        let Self { panel, logs, ends, .. } = self;
        ends.resize_with(panel.actors.len(), Vec::new);
        let actors = panel.actors.iter_mut().zip(ends).map(|(actor, ends)| {
            let kept = actor.log.take_kept();
            ends.truncate(kept);
            for entry in &actor.log.entries()[ends.len()..] {
                let before = ends.last().copied().unwrap_or_default();
                ends.push(logs.with(before, entry.epoch, &entry.text));
            }
            let cells = actor.cells.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
            ActorState {
                looks: actor.looks,
                epoch: actor.epoch,
                group: actor.group.clone(),
                cells: cells.collect(),
                marks: actor.marks.clone(),
                log: ends.last().copied().unwrap_or_default(),
            }
        });
        let actors = actors.collect();
        let facts = panel.facts.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
        State {
            tick: panel.tick,
            facts: facts.collect(),
            committed: panel.committed,
            waiting: panel.waiting.clone(),
            cut_links: panel.cut_links.clone(),
            table: panel.table.clone(),
            actors,
        }
    }

    /// The events since the last step. `clock` is the time before that step.
    fn events(&mut self, mut clock: Option<u64>) -> Vec<Event> {
        let mut events: Vec<_> = Vec::new();
        for panel::Event { tick, kind, actor, values, message } in self.story.take() {
            let known = self.kinds.iter().position(|known| known == kind);
            let kind = known.unwrap_or_else(|| {
                self.kinds.push(*kind);
                self.kinds.len() - 1
            });
            events.push(Event {
                tick: tick.filter(|_| tick != clock),
                kind,
                actor,
                values,
                message,
            });
            clock = tick;
        }
        events
    }

    fn record<M: Checked>(
        self,
        file: &ScenarioFile<M>,
        verdict: &Verdict,
        remarks: Remarks,
    ) -> Picture {
        let model = &file.scenario.model;
        let Self { panel, mut story, logs, mut epochs, steps, kinds, mut noticed, .. } = self;
        let last = steps.len() - 1;
        noticed.extend(remarks.unjudged.iter().map(|it| (notice_of(it), last, Phase::Recovery)));
        let expected =
            file.expectation.and_then(|it| it.failure_in(verdict)).map(Failure::property);
        let mut failures: Vec<_> = verdict.failures.iter().collect();
        sort::by_key(&mut failures, |failure| Some(failure.property()) != expected);
        let notice = |(notice, step, phase): (Notice, usize, Phase)| NoticePicture {
            heading: notice.heading.into(),
            words: notice.words,
            since: phase.place_in_words(step.min(verdict.operations)),
            step,
        };
        let names = |condition: &dyn Fn(PropertyId) -> bool, all: Vec<PropertyId>| {
            let named = all.into_iter().filter(|&property| condition(property));
            named.map(|property| property.name().to_owned()).collect()
        };
        let usual = model.usual().among(&model.properties()).collect();
        let mut not_checked: Vec<String> =
            names(&|property| !verdict.checked.contains(property), usual);
        not_checked.extend(
            model.test_scope(Method::Replay).gaps.into_iter().map(|gap| {
                if gap.cause == Cause::NotApplicable { gap.subject } else { gap.words() }
            }),
        );
        let mut result = verdict.result();
        // A run in which nothing has happened is no evidence for a clean verdict.
        if matches!(file.expectation, None | Some(Expectation::Clean))
            && verdict.operations > 0
            && steps.iter().all(|step| step.refused || step.number <= Some(0))
        {
            result.gaps.push(Cause::NothingTested.gap("every operation was refused"));
        }
        result.gaps.extend(remarks.unjudged.iter().cloned());
        // These gaps are unknown to the expectation, which sees only the run's verdict.
        let is_open = verdict.is_clean() && result.verdict() != result::Verdict::Clean;
        let configuration = configuration_in_words(model);
        let captions = Annotations::of(model).map(|annotations| {
            Captions::of(
                model,
                &annotations,
                &configuration,
                failures.first().copied(),
                remarks.advice,
            )
        });
        // A controller's id lies beyond those of the replicas, but it is the actor after the last of them.
        let last_actor = panel.actors.len().checked_sub(1).filter(|_| model.facts().has_nodes);
        let entries = logs.into_entries();
        epochs.extend(entries.iter().filter(|it| !it.is_compacted()).map(|it| it.epoch));
        let picture = Picture {
            format: PICTURE_FORMAT.into(),
            program: published().into(),
            file: String::new(),
            name: file.name.clone(),
            model: model.name().into(),
            title: model.title(),
            configuration,
            legend: model.facts().legend,
            actors: panel.actors.into_iter().map(|actor| actor.name).collect(),
            verdict: result.verdict().word().into(),
            result,
            unjudged: remarks.unjudged,
            is_traced: false,
            expectation: file.expectation.map(Expectation::in_words),
            expectation_met: file.expectation.and_then(|it| it.judge(verdict)).filter(|_| !is_open),
            halted: verdict.halted.map(str::to_owned),
            cycle_from: file
                .cycle_from
                .filter(|_| matches!(caught(|| file.comes_back()), Ok(Some(true)))),
            violations: failures
                .into_iter()
                .map(|failure| {
                    violation_picture(
                        model.explain(&failure.violation.evidence),
                        failure,
                        verdict.operations,
                        last_actor,
                    )
                })
                .collect(),
            not_checked,
            undecided: names(&|property| verdict.undecided.contains(property), model.properties()),
            notices: noticed.into_iter().map(notice).collect(),
            entries,
            epochs: EpochNames::of(panel.epochs, epochs),
            kinds,
            steps,
            stall: story.stall.take(),
            messages: story.into_messages(),
            remedies: Vec::new(),
            wrong_fields: Vec::new(),
            scenario: file.to_json(),
            rust_test: Default::default(),
            captions,
            story: None,
        };
        picture.with_rust_test(model)
    }
}

/// The notice about a check that a run has skipped.
fn notice_of(gap: &Gap) -> Notice {
    Notice {
        heading: lasting(format!("{}: {}", Cause::NotJudged.label(), gap.subject)),
        words: gap.remedy.clone().unwrap_or_else(|| "this run is no test of that".into()),
    }
}

/// The parameters worth mentioning: names and values.
pub(crate) fn configuration_in_words<M: Model>(model: &M) -> Vec<(String, String)> {
    let parameters = model.parameters().into_iter();
    let shown = parameters.filter(|one| one.is_told(model) && one.scope() != Scope::Offers);
    shown.map(|one| (one.heading(), one.in_words(model))).collect()
}

/// The picture of a failure. `operations` is the length of the run.
fn violation_picture(
    explanation: String,
    failure: &Failure,
    operations: usize,
    last_actor: Option<usize>,
) -> ViolationPicture {
    let evidence = &failure.violation.evidence;
    let (mut actors, mut offset) = (Vec::new(), None);
    for (_, fact) in evidence.facts() {
        match *fact {
            Fact::Node(node) => actors.push(node.index().min(last_actor.unwrap_or(usize::MAX))),
            Fact::Nodes(nodes) => actors.extend(nodes.iter().map(NodeId::index)),
            Fact::Offset(at) => offset = offset.or(Some(at.0.into())),
            _ => {}
        }
    }
    sort::ascending(&mut actors);
    actors.dedup();
    ViolationPicture {
        invariant: failure.property().name().into(),
        statement: failure.property().statement().into(),
        kind: evidence.kind().into(),
        evidence: explanation,
        actors,
        offset,
        operation: failure.operation,
        phase: failure.phase.name().into(),
        step: match failure.phase {
            Phase::Operations => failure.operation,
            Phase::Quiescence => operations + 1,
            Phase::Recovery => operations + 2,
        },
    }
}
