//! Random searches: the usual mix, each profile, and those for bugs that others hide.

use super::budget::{Share, quarter_of};
use super::journal::Journal;
use super::plan::Plan;
use super::sighted::Search;
use crate::report::save_undecided;
use crate::report::{Ending, HIDDEN_SEQUENCES, NightlyFinding, worth_shrinking};
use highwater_base::stop;
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Ended, Groups, Results, Stop, Tally, lineage_of};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};
use xxhash_rust::xxh3::xxh3_64;

/// The profiles together get one in so many parts of the time. The usual mix gets the rest: it suits the model.
const PARTS: u32 = 4;

/// The time of the searches, with the parts that other stages reserve.
pub(super) fn time_of<M: Checked>(plan: &Plan<'_, M>) -> Duration {
    let is_fuzzed = plan.fuzz.is_some() && !plan.targets.is_empty();
    if is_fuzzed { plan.duration / 2 } else { plan.duration }
}

/// Searches with the usual mix, and then with every profile. If `search` has larger bounds, searches with both. The
/// `reserved` part of their time is for other stages.
pub(super) fn run<M: Checked>(
    journal: &Journal<'_, M>,
    reserved: Duration,
    on_stage: &mut dyn FnMut(&str),
) {
    let (plan, profiles) = (journal.plan, journal.plan.sequences.profiles);
    let models = match &journal.plan.wider {
        None => vec![(&plan.model, String::new())],
        Some((wider, options)) => {
            vec![(wider, String::new()), (&plan.model, format!(" {options}"))]
        }
    };
    let time = time_of(plan).saturating_sub(reserved) / models.len() as u32;
    let of_profile = (time / PARTS).checked_div(profiles.len() as u32).unwrap_or_default();
    let of_mix = time.saturating_sub(of_profile * profiles.len() as u32);
    // The time of the runs that were cut off. Otherwise each stage would wait for one.
    let mut overrun = Duration::ZERO;
    for (model, options) in models {
        for profile in [None].into_iter().chain(profiles.iter().copied().map(Some)) {
            let name = profile.map_or(String::new(), |profile| format!(" {}", profile.name));
            let name = format!("search{name}{options}");
            on_stage(&name);
            let most = journal.plan.sequences_max;
            let share = match profile {
                Some(_) => {
                    (of_profile, most.div_ceil(u64::from(PARTS - 1) * profiles.len() as u64))
                }
                None => (of_mix, most),
            };
            journal.stage(&name, || {
                if overrun > plan.duration {
                    return (Ending::NotRun, "a run that was cut off has taken its time".into());
                }
                let search = Search::new(journal.plan, model, profile, &name);
                let sightings = search.sightings.clone();
                let (ending, did) = stage(journal, search, share);
                let Some((time, sequence)) = sightings.cut_off().filter(|_| (journal.proceed)())
                else {
                    return (ending, did);
                };
                overrun += time;
                let did = format!(
                    "{did}; sequence {sequence} was cut off after {} s, without a verdict on its rest",
                    time.as_secs()
                );
                (if 2 * time > of_mix { Ending::NotRun } else { ending }, did)
            });
        }
    }
}

/// This shard's range of sequence numbers. It has no sequence that depends on one of another shard.
const fn range((shard, shards): (u64, u64)) -> Range<u64> {
    let part = u64::MAX / shards;
    lineage_of((shard - 1) * part)..if shard == shards {
        u64::MAX
    } else {
        lineage_of(shard * part)
    }
}

fn stage<M: Checked>(
    journal: &Journal<'_, M>,
    search: Search<M>,
    (time, sequences): (Duration, u64),
) -> (Ending, String) {
    let (seed, name) = (search.seed, search.stage.clone());
    let Range { start, end } = range(journal.plan.shard);
    let range = start..end.min(start.saturating_add(sequences));
    let results = search_for(journal, search, (range, Stop::AtEnd), time);
    // All stages use the same sequence numbers, so this digest tells their sequences apart.
    let search = xxh3_64(format!("{} {name}", journal.plan.seed).as_bytes());
    let tally = Tally { seen: results.tally.seen.of_search(search), ..results.tally.clone() };
    journal.state().tally.add(&tally);
    if let Ended::Unsound(unsound) = &results.ended {
        let explanation = format!("sequence {} of seed {seed}: {}", unsound.sequence, unsound.flaw);
        journal.note(NightlyFinding::other("unsound".into(), &name, explanation));
    } else if tally.sequences == 0 && (journal.proceed)() {
        return (Ending::NotRun, "time ran out before the first sequence".into());
    }
    let did = format!(
        "{} sequences, {} operations, {}",
        tally.sequences,
        tally.operations,
        match results.groups.len() {
            0 => "nothing violated".into(),
            kinds => format!("{} of violations", counted(kinds as u64, "kind")),
        }
    );
    // `Interrupted` is the normal end here: by the time limit, or by the user.
    let ending = if results.ended == Ended::Interrupted { journal.ending() } else { Ending::Ran };
    (ending, did)
}

/// A search shrinks only a few runs of each kind of violation, so a frequent bug can hide a rare one. This searches again
/// with the rules that prevent the known ones, until no new rule is needed.
pub(super) fn hidden<M: Checked>(journal: &Journal<'_, M>, stage: &str) -> (Ending, String) {
    journal.shrink_backlog(Share::ThreeQuarters);
    journal.state().backlog.budget.share = Share::All;
    let (model, started) = (journal.widest(), Instant::now());
    let number =
        journal.state().tally.sequences.max(HIDDEN_SEQUENCES).min(journal.plan.sequences_max);
    let (start, limit) = (range(journal.plan.shard).start, quarter_of(journal.plan.duration));
    let (mut searched, mut sequences) = (model.title(), 0);
    while let Some(corrected) = journal.corrected(model)
        && corrected.title() != searched
        && let Some(left) = limit.checked_sub(started.elapsed())
        && (journal.proceed)()
    {
        searched = corrected.title();
        let search = Search::new(journal.plan, &corrected, None, stage);
        sequences +=
            search_for(journal, search, (start..start + number, Stop::AtFirstViolation), left)
                .tally
                .sequences;
    }
    if searched == model.title() {
        return (Ending::LeftOut, "no rule prevents a finding, so none can be set aside".into());
    }
    let sequences = counted(sequences, "sequence");
    (journal.ending(), format!("{sequences} with the rules of the findings looked for more"))
}

/// Searches for this time, without that of saving and shrinking.
fn search_for<M: Checked>(
    journal: &Journal<'_, M>,
    search: Search<M>,
    (range, stop): (Range<u64>, Stop),
    time: Duration,
) -> Results {
    let search = Arc::new(search);
    journal.state().search = Some(Arc::clone(&search));
    let (source, seed, selection) = (&search.source, search.seed, search.model.usual());
    let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
    let (started, paused_micros) = (Instant::now(), AtomicU64::new(0));
    let pause = |work: &dyn Fn()| {
        let paused = Instant::now();
        work();
        paused_micros.fetch_add(paused.elapsed().as_micros() as u64, Relaxed);
    };
    let proceed = || {
        pause(&|| journal.save_sighted(&search));
        let paused = Duration::from_micros(paused_micros.load(Relaxed));
        (journal.proceed)() && started.elapsed().saturating_sub(paused) < time
    };
    let mut postponed_micros = 0;
    let on_round = |_: &Results| {
        pause(&|| journal.save_sighted(&search));
        pause(&|| journal.shrink_saved(&|it| search.soonest(it)));
        let earlier = std::mem::replace(&mut postponed_micros, paused_micros.load(Relaxed));
        stop::postpone(Duration::from_micros(postponed_micros - earlier));
    };
    let results =
        stop::within(Some(time), || search.sightings.run::<M, _>(&campaign, proceed, on_round));
    let candidates =
        |groups: &Groups| journal.within_budget(|| search.candidates(groups)).unwrap_or_default();
    if stop == Stop::AtFirstViolation {
        // The known causes are ruled out, so a known kind has a new one.
        journal.shrink_further(&candidates(&worth_shrinking(&results.groups, true)));
    } else if !source.is_slow() {
        let runs = candidates(&results.groups);
        journal.state().backlog.further.extend(runs);
    }
    save_first_undecided(journal, &search);
    let mut state = journal.state();
    results.groups.iter().for_each(|(target, group)| state.saved.count(target, group.count));
    state.search = None;
    state.sightings.push(search.sightings.clone());
    results
}

/// Saves the first run of the night that has reached a limit, if this search has it.
fn save_first_undecided<M: Checked>(journal: &Journal<'_, M>, search: &Search<M>) {
    let Some(run) = search.sightings.first_undecided() else { return };
    if journal.state().undecided.is_some() {
        return;
    }
    let saved = save_undecided(&*search.source, search.found(run.sequence), &journal.plan.out);
    let name = saved.map_or_else(
        || format!("sequence {} of {}", run.sequence, search.stage),
        |it| it.map_or_else(|why| format!("a run ({why})"), |file| file.display().to_string()),
    );
    let why = run.limit.map_or_default(|it| format!(": {it}"));
    journal.state().undecided = Some(format!("{name} is undecided{why}"));
}
