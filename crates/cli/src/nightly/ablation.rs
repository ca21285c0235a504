//! Checks that disabling any rule leads to a violation: in a stored scenario, or else in a search.

use super::journal::Journal;
use crate::report::{Ending, NightlyFinding, Stage};
use highwater_base::stop;
use highwater_base::text::published;
use highwater_engine::model::{Checked, Rule, Scope, ablated, rules_off, rules_on};
use highwater_engine::run::Scenario;
use highwater_engine::scenario::Found;
use highwater_engine::search::{Campaign, Ended, SequenceOptions, Source, Stop, next_stop};
use std::ops::Range;
use std::time::{Duration, Instant};

/// A rule is reported if this many sequences do not need it.
const SEQUENCES_MIN: u64 = 1_000_000;

/// While time is left, the search goes on to this number: a rare bug would be missed in some nightly runs.
const SEQUENCES_MAX: u64 = 5 * SEQUENCES_MIN;

/// The stage takes at most the nightly run's duration again, or this time.
const TIME_MIN: Duration = Duration::from_secs(10);

/// Disables each rule in turn.
pub(super) fn run<M: Checked>(journal: &Journal<'_, M>) -> Stage {
    let plan = journal.plan;
    if plan.shard.0 != 1 {
        return (Ending::LeftOut, "the first shard runs this stage for all shards".into()).into();
    }
    if !plan.must_be_clean || !journal.state().saved.is_empty() {
        let why =
            format!("{} is not clean itself, so ablation would show nothing", plan.model.title());
        return (Ending::LeftOut, why).into();
    }
    let (workarounds, rules): (Vec<_>, Vec<_>) =
        rules_on(&plan.model).into_iter().partition(Rule::is_workaround);
    let workarounds = match workarounds.iter().map(Rule::name).collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => none,
        names => format!("; workarounds stay on: {names}"),
    };
    if rules.is_empty() {
        return (Ending::LeftOut, format!("the model has no rules to disable{workarounds}")).into();
    }
    let (stored, mut searches) = ((journal.plan.stored)(), Vec::new());
    for rule in &rules {
        let without = match ablated(&plan.model, rule) {
            Ok(without) => without,
            Err(bad) => {
                let why =
                    format!("without {} it cannot be configured: {}", rule.name(), bad.reason);
                return (Ending::NotRun, why).into();
            }
        };
        if !stored.iter().any(|it| shows_need(it, rule, &plan.model)) {
            let (source, _) =
                plan.sequences.source_of_usual_length(&without, &SequenceOptions::default());
            searches.push(RuleSearch { rule, source, sequences: 0, has_given_up: false });
        }
    }
    let replayed = rules.len() - searches.len();
    let caught = replayed + take_turns(journal, &mut searches);
    if !searches.is_empty() && !(journal.proceed)() {
        return (Ending::Interrupted, format!("{caught} rules caught so far")).into();
    }
    let mut did = format!("{caught} of {} rules caught", rules.len());
    if replayed > 0 {
        did += &format!(", {replayed} by stored counterexamples");
    }
    did += &workarounds;
    let (mut ending, mut out_of_time) = (Ending::Ran, Vec::new());
    for search in searches {
        if search.sequences < SEQUENCES_MIN {
            out_of_time.push(search.rule.name());
            // Programs and real code would need hours for so many sequences, in every nightly run.
            if !search.source.is_slow() && !has_system_seed(&plan.model) {
                ending = Ending::NotRun;
            }
        } else if search.has_given_up {
            did +=
                &format!("; without {} the checker gave up in some sequences", search.rule.name());
            ending = Ending::NotRun;
        } else {
            journal.note(search.not_caught(journal));
        }
    }
    if out_of_time.is_empty() {
        return (ending, did).into();
    }
    let remedy = "raise --for, or store their runs with `ablate --out corpus/regressions`";
    let names = out_of_time.join(", ");
    let left_out = format!("time ran out for {names}; {remedy}");
    if ending == Ending::Ran {
        Stage::from((ending, did)).leaving_out(&[left_out])
    } else {
        (ending, format!("{did}; {left_out}")).into()
    }
}

/// Whether the model is of real code, for which each sequence draws a seed.
fn has_system_seed<M: Checked>(model: &M) -> bool {
    model.parameters().iter().any(|it| it.name() == "system_seed" && it.scope() == Scope::Drawn)
}

/// Whether a scenario that lacks `rule` is clean with the rules of `model`, and fails without that one.
fn shows_need<M: Checked>(scenario: &Scenario<M>, rule: &Rule<M>, model: &M) -> bool {
    let verdict = |mut model: M| {
        model.complete().ok()?;
        model.start(scenario.start)?;
        Some(Scenario { model, ..scenario.clone() }.verdict())
    };
    let with = scenario.model.under_rules_of(model);
    rules_off(&scenario.model).contains(&rule.name())
        && ablated(&with, rule).ok().and_then(verdict).is_some_and(|it| !it.failures.is_empty())
        && verdict(with).is_some_and(|it| it.is_clean())
}

/// Searches in turns, so that a hard rule starves no other. Returns the number of caught rules, and leaves the others.
fn take_turns<M: Checked>(
    journal: &Journal<'_, M>,
    searches: &mut Vec<RuleSearch<'_, M>>,
) -> usize {
    let (started, limit) = (Instant::now(), journal.plan.duration.max(TIME_MIN));
    let proceed = || (journal.proceed)() && started.elapsed() < limit;
    let mut caught = 0;
    while proceed() && searches.iter().any(|it| it.sequences < SEQUENCES_MAX) {
        searches.retain_mut(|search| {
            let Some(repeats) =
                search.turn(journal, &proceed, limit.saturating_sub(started.elapsed()))
            else {
                return true;
            };
            caught += usize::from(repeats);
            false
        });
    }
    caught
}

/// The search without one rule.
struct RuleSearch<'r, M: Checked> {
    rule: &'r Rule<M>,
    source: Box<dyn Source<M> + Send>,
    sequences: u64,
    has_given_up: bool,
}

impl<M: Checked> RuleSearch<'_, M> {
    /// Searches about as many sequences again, up to a round. After a violation, returns whether it repeats.
    fn turn(
        &mut self,
        journal: &Journal<'_, M>,
        proceed: &(dyn Fn() -> bool + Sync),
        left: Duration,
    ) -> Option<bool> {
        let (plan, start) = (journal.plan, self.sequences);
        let campaign = |range: Range<u64>| Campaign {
            source: &self.source,
            seed: plan.seed,
            range,
            selection: plan.model.usual(),
            stop: Stop::AtFirstViolation,
            check_determinism: false,
        };
        let end = (2 * start).max(16).min(next_stop(start + 1)).min(SEQUENCES_MAX);
        let results = stop::within(Some(left), || campaign(start..end).run::<M>(proceed, |_| ()));
        self.sequences = results.range.end;
        self.has_given_up |= results.tally.undecided.iter().any(|&count| count > 0);
        if let Ended::Unsound(unsound) = &results.ended {
            let explanation = format!("without {}: {}", self.rule.name(), unsound.flaw);
            journal.note(NightlyFinding::other("unsound".into(), "ablation", explanation));
            return Some(false);
        }
        let (target, group) = results.groups.iter().next()?;
        let sequence = group.candidates[0].sequence;
        let again = campaign(sequence..sequence + 1).run::<M>(|| true, |_| ());
        let repeats =
            again.ended == Ended::Interrupted || again.groups.iter().any(|(it, _)| it == target);
        if !repeats {
            let found = Some(Found { seed: plan.seed, sequence });
            journal.note(NightlyFinding::nondeterminism(target.property, found, "ablation"));
        }
        Some(repeats)
    }

    fn not_caught(&self, journal: &Journal<'_, M>) -> NightlyFinding {
        let (plan, name) = (journal.plan, self.rule.name());
        let explanation = format!(
            "{} sequences without the rule {name} violate nothing: either nothing needs it, \
             or the checker has a hole. If it only hides a known bug, declare it as a workaround. ({name}: {})",
            self.sequences,
            self.rule.statement()
        );
        let (model, seed) = (plan.model.name(), plan.seed);
        NightlyFinding {
            command: Some(format!(
                "{} ablate --model {model} --rule {name} --seed {seed}",
                published()
            )),
            ..NightlyFinding::other(format!("ablation-{name}-not-caught"), "ablation", explanation)
        }
    }
}
