//! Checks that disabling any safeguard leads to a violation.

use super::Journal;
use super::searches::nondeterminism;
use crate::report::{Ending, NightlyFinding};
use highwater_base::text::typed;
use highwater_engine::model::{Checked, Rule, ablated, rules_on};
use highwater_engine::scenario::Found;
use highwater_engine::search::{Campaign, Ended, SequenceOptions, Stop};
use std::ops::Range;
use std::time::{Duration, Instant};

/// A rule is reported if this many sequences do not need it.
const SEQUENCES_MIN: u64 = 1_000_000;

/// While time is left, the search goes on to this number: a rare bug would be missed in some nights.
const SEQUENCES_MAX: u64 = 5 * SEQUENCES_MIN;

/// The time limit of the stage in a run with this budget.
pub(super) fn time_limit(budget: Duration) -> Duration {
    budget.max(Duration::from_secs(10))
}

/// Disables each rule in turn.
pub(super) fn run<M: Checked>(journal: &Journal<'_, M>) -> (Ending, String) {
    let plan = journal.plan;
    if plan.shard.0 != 1 {
        return (Ending::LeftOut, "the first shard runs this stage for all shards".into());
    }
    if !plan.must_be_clean || !journal.state().saved.is_empty() {
        let why =
            format!("{} is not clean itself, so ablation would show nothing", plan.model.title());
        return (Ending::LeftOut, why);
    }
    let (workarounds, rules): (Vec<_>, Vec<_>) =
        rules_on(&plan.model).into_iter().partition(Rule::is_workaround);
    let workarounds = match workarounds.iter().map(Rule::name).collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => none,
        names => format!("; workarounds stay on: {names}"),
    };
    if rules.is_empty() {
        return (Ending::LeftOut, format!("the model has no rules to disable{workarounds}"));
    }
    let (mut caught, mut out_of_time) = (0, Vec::new());
    let (started, limit) = (Instant::now(), time_limit(plan.duration));
    for (rule, number) in rules.iter().zip(1..) {
        let name = rule.name();
        let without = match ablated(&plan.model, rule) {
            Ok(without) => without,
            Err(bad) => {
                let why = format!("without {name} it cannot be configured: {}", bad.reason);
                return (Ending::NotRun, why);
            }
        };
        let (source, _) =
            plan.sequences.source_of_usual_length(&without, &SequenceOptions::default());
        let campaign = |range: Range<u64>| Campaign {
            source: &source,
            seed: plan.seed,
            range,
            selection: plan.model.usual(),
            stop: Stop::AtFirstViolation,
            check_determinism: false,
        };
        // A rule that nothing needs must leave time for the later ones.
        let left = limit.saturating_sub(started.elapsed());
        let end = if number < rules.len() { limit.saturating_sub(left / 2) } else { limit };
        let go_on = || (journal.go_on)() && started.elapsed() < end;
        let results = campaign(0..SEQUENCES_MAX).run::<M>(go_on, |_| ());
        if let Some((target, group)) = results.groups.iter().next() {
            let sequence = group.candidates[0].sequence;
            let again = campaign(sequence..sequence + 1).run::<M>(|| true, |_| ());
            if again.groups.iter().any(|(it, _)| it == target) {
                caught += 1;
            } else {
                let found = Found { seed: plan.seed, sequence };
                journal.note(nondeterminism(target.property, Some(found), "ablation"));
            }
        } else if !(journal.go_on)() {
            return (Ending::Interrupted, format!("{caught} rules caught so far"));
        } else if results.ended == Ended::Interrupted && results.tally.sequences < SEQUENCES_MIN {
            out_of_time.push(name);
        } else if results.tally.undecided.iter().any(|&count| count > 0) {
            return (
                Ending::NotRun,
                format!("without {name} the checker gave up in some sequences"),
            );
        } else {
            let explanation = format!(
                "{} sequences without the rule {name} violate nothing: either nothing needs it, \
                 or the checker has a hole. If it only hides a known bug, declare it as a workaround. ({name}: {})",
                results.tally.sequences,
                rule.statement()
            );
            let signature = format!("ablation-{name}-not-caught");
            let command = format!(
                "{} ablate --model {} --rule {name} --seed {}",
                typed(),
                plan.model.name(),
                plan.seed
            );
            journal.note(NightlyFinding {
                command: Some(command),
                ..NightlyFinding::other(signature, "ablation", explanation)
            });
        }
    }
    let did = format!("{caught} of {} rules caught{workarounds}", rules.len());
    if out_of_time.is_empty() {
        return (Ending::Ran, did);
    }
    (Ending::NotRun, format!("{did}; time ran out for {}; raise --for", out_of_time.join(", ")))
}
