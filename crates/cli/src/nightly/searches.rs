//! Random searches, with equal time for each profile.

use super::{Journal, NightlyError};
use crate::report::{Ending, Finding, NightlyFinding, Searched, coverage_json};
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{
    Campaign, Candidate, Ended, Group, Profile, Results, SequenceOptions, Source, Stop, Tally,
    lineage_of, shrink_all,
};
use std::ops::Range;
use std::time::{Duration, Instant};
use xxhash_rust::xxh3::xxh3_64;

/// Searches with every profile in turn; once if the model has none. If `search` has larger bounds, searches with both.
pub(super) fn run<M: Checked>(
    journal: &mut Journal<'_, M>,
    on_stage: &mut impl FnMut(&str),
) -> Result<(), NightlyError> {
    let (plan, mut tally) = (journal.plan, Tally::new::<M>());
    let profiles: Vec<_> = plan.sequences.profiles.iter().copied().map(Some).collect();
    let profiles = if profiles.is_empty() { vec![None] } else { profiles };
    let models = match &journal.project.wider {
        None => vec![(&plan.model, String::new())],
        Some((wider, options)) => {
            vec![(wider, String::new()), (&plan.model, format!(" {options}"))]
        }
    };
    let is_fuzzed = plan.fuzz.is_some() && !plan.targets.is_empty();
    let time = if is_fuzzed { plan.duration / 2 } else { plan.duration };
    let share = time / (models.len() * profiles.len()) as u32;
    for (model, options) in models {
        for &profile in &profiles {
            let name = profile.map_or(String::new(), |profile| format!(" {}", profile.name));
            let name = format!("search{name}{options}");
            on_stage(&name);
            journal.stage(&name, |journal| {
                Ok(search(journal, model, profile, share, &name, &mut tally))
            })?;
        }
    }
    journal.searched = Some(Searched::in_a_night(&tally));
    let model = journal.project.wider.as_ref().map_or(&plan.model, |(wider, _)| wider);
    journal.coverage.push(coverage_json(model, &tally, model.usual()));
    Ok(())
}

/// This shard's range of sequence numbers. It has no sequence that depends on one of another shard.
pub(super) const fn range((shard, shards): (u64, u64)) -> Range<u64> {
    let part = u64::MAX / shards;
    lineage_of((shard - 1) * part)..if shard == shards {
        u64::MAX
    } else {
        lineage_of(shard * part)
    }
}

fn search<M: Checked>(
    journal: &mut Journal<'_, M>,
    model: &M,
    profile: Option<Profile>,
    share: Duration,
    stage: &str,
    tally: &mut Tally,
) -> (Ending, String) {
    let plan = journal.plan;
    let options = SequenceOptions { profile, ..SequenceOptions::default() };
    let (source, _) = plan.sequences.source_of_usual_length(model, &options);
    let campaign = Campaign {
        source: &source,
        seed: plan.seed,
        range: range(plan.shard),
        selection: model.usual(),
        stop: Stop::AtEnd,
        check_determinism: false,
    };
    let started = Instant::now();
    let results = campaign.run::<M>(|| (journal.go_on)() && started.elapsed() < share, |_| ());
    // All profiles use the same sequence numbers, so this digest tells their sequences apart.
    let search = xxh3_64(format!("{} {stage}", plan.seed).as_bytes());
    tally.add(&Tally { seen: results.tally.seen.of_search(search), ..results.tally.clone() });
    keep_findings(journal, &results, &source, stage);
    if results.tally.sequences == 0 {
        return (Ending::NotRun, "time ran out before the first sequence".into());
    }
    let did = format!(
        "{} sequences, {} operations, {}",
        results.tally.sequences,
        results.tally.operations,
        match results.groups.len() {
            0 => "nothing violated".into(),
            kinds => format!("{} of violations", counted(kinds as u64, "kind")),
        }
    );
    if let Ended::Unsound(unsound) = &results.ended {
        let explanation =
            format!("sequence {} of seed {}: {}", unsound.sequence, plan.seed, unsound.flaw);
        journal.findings.push(NightlyFinding::other("unsound".into(), stage, explanation));
    }
    // `Interrupted` is the normal end here: by the time limit, or by the user.
    let ending = if results.ended == Ended::Interrupted { journal.ending() } else { Ending::Ran };
    (ending, did)
}

/// The finding for a violation that did not recur when its sequence was repeated for shrinking.
pub(super) fn nondeterminism(
    target: Target,
    candidate: Candidate,
    seed: u64,
    stage: &str,
) -> NightlyFinding {
    let (invariant, sequence) = (target.property.name(), candidate.sequence);
    let explanation = format!(
        "the violation of {invariant} in sequence {sequence} of seed {seed} did not reproduce"
    );
    NightlyFinding::other(format!("nondeterminism-{invariant}"), stage, explanation)
}

fn keep_findings<M: Checked>(
    journal: &mut Journal<'_, M>,
    results: &Results,
    source: &(impl Source<M> + Send),
    stage: &str,
) {
    let plan = journal.plan;
    let (groups, started) =
        (crate::report::worth_shrinking(&results.groups, source.is_slow()), Instant::now());
    let is_in_time = || !source.is_slow() || started.elapsed() < plan.duration / 16;
    let shrunk = shrink_all::<M, _>(source, plan.seed, &groups, is_in_time, || ());
    let shrunk = match shrunk {
        Ok(shrunk) => shrunk,
        Err((target, candidate)) => {
            journal.findings.push(nondeterminism(target, candidate, plan.seed, stage));
            return;
        }
    };
    for one in shrunk {
        // The count of a group goes to its first candidate, so that the total is correct.
        let is_of_group = |&(target, group): &(Target, &Group)| {
            target == one.target && group.candidates.first() == Some(&one.candidate)
        };
        let count = results.groups.iter().find(is_of_group).map_or(0, |(_, group)| group.count);
        let found = Found { seed: plan.seed, sequence: one.candidate.sequence };
        let finding = Finding::new(&one.case, Some(found));
        journal.violations.add(finding, stage, count);
    }
}
