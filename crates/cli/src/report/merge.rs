//! Adds up the JSON of several searches as if one machine had run them.

use crate::report::coverage::{Coverage, NOT_APPLICABLE, REMEDIES, TEST_SCOPE};
use crate::report::search::{GroupResult, SearchResult};
use highwater_base::sort;
use highwater_engine::result::{Cause, Verdict};
use highwater_engine::run::Phase;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::CANDIDATES_MAX;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

/// A shard, and the file that it was read from.
pub type Shard = (String, SearchResult);

const REMEDY: &str =
    "run all shards with the same options, release of Highwater and version of the model";

/// Merges shards of one search. They must have the same options and different sequences. Shards after one that stopped
/// at a violation are left out, since a single search would have stopped there too.
///
/// `is_scenario` checks embedded scenario files.
///
/// # Errors
/// If the shards contradict each other. The error names the files.
pub fn merge(
    mut shards: Vec<Shard>,
    is_scenario: impl Fn(&Path, &Value) -> Result<(), ScenarioError>,
) -> Result<SearchResult, String> {
    for (file, shard) in &shards {
        if let Some((json_path, reason)) = shard.nonsense(&is_scenario) {
            return Err(format!("{file}: at {json_path}: {reason}"));
        }
    }
    for (file, shard) in &mut shards {
        // The counts of the whole search may close the other gaps of a shard.
        let (counted, missing) = (shard.check_result(), shard.missing());
        let is_cut_off = shard.why_undecided.iter().any(|stored| {
            stored.cause == Cause::Unfinished
                && missing.as_ref() != Some(&stored.subject)
                && counted.gaps.iter().all(|it| it.subject != stored.subject)
        });
        // The files of earlier releases have no reasons.
        let is_unexplained = shard.verdict == Verdict::Undecided
            && shard.why_undecided.is_empty()
            && counted.verdict() == Verdict::Clean;
        if is_cut_off || is_unexplained {
            shard
                .unfinished
                .push(Cause::Unfinished.gap(format!("a sequence of {file} has no verdict")));
        }
    }
    sort::by_key(&mut shards, |(_, shard)| shard.ranges.first().copied());
    let mut shards = shards.into_iter();
    let Some((first, mut whole)) = shards.next() else {
        return Err("there is nothing to merge".into());
    };
    let mut before = first.clone();
    for (file, shard) in shards {
        require_same_search((&first, &whole), (&file, &shard))?;
        if whole.stopped {
            break;
        }
        add(&mut whole, &before, shard, &file)?;
        before = file;
    }
    whole.unfinished.extend(
        whole
            .missing()
            .map(|it| Cause::Unfinished.gap(it).closed_by("merge the missing shards too")),
    );
    whole.conclude();
    Ok(whole)
}

fn require_same_search(
    (one_file, one): (&str, &SearchResult),
    (other_file, other): (&str, &SearchResult),
) -> Result<(), String> {
    let parts = [
        ("model", json!(one.model), json!(other.model)),
        ("variant", json!(one.variant), json!(other.variant)),
        ("seed", json!(one.seed), json!(other.seed)),
        ("set of fixed parameters", one.options["fixed"].clone(), other.options["fixed"].clone()),
        ("options", one.options.clone(), other.options.clone()),
    ];
    for (name, one, other) in parts {
        if one != other {
            return Err(format!(
                "{other_file}: not a shard of the same search as {one_file}: its {name} is {other}, not {one}; {REMEDY}"
            ));
        }
    }
    Ok(())
}

/// Adds the shard from `file` to the total, whose last shard comes from the file `before`.
fn add(
    whole: &mut SearchResult,
    before: &str,
    shard: SearchResult,
    file: &str,
) -> Result<(), String> {
    for [start, end] in shard.ranges {
        match whole.ranges.last_mut() {
            Some([_, last]) if *last > start => {
                let end = end.min(*last);
                return Err(format!("{file}: sequences {start} to {end} are in {before} too"));
            }
            Some([_, last]) if *last == start => *last = end,
            Some([_, last]) => {
                return Err(format!(
                    "{file}: sequences {last} to {start}, between those of {before} and of this file, are in no shard"
                ));
            }
            None => whole.ranges.push([start, end]),
        }
    }
    whole.stopped = shard.stopped;
    let too_large =
        |what: &str| format!("{file}: {what}: too large when added to the shards before it");
    let sum = |one: u64, two: u64, what| one.checked_add(two).ok_or_else(|| too_large(what));
    whole.sequences = sum(whole.sequences, shard.sequences, "sequences")?;
    whole.operations = sum(whole.operations, shard.operations, "operations")?;
    // The counts do not show these two verdicts.
    for verdict in [Verdict::Nondeterministic, Verdict::Interrupted] {
        if [whole.verdict, shard.verdict].contains(&verdict) {
            whole.verdict = verdict;
            break;
        }
    }
    whole.unfinished.extend(shard.unfinished);
    // The total is unknown if it is missing in one shard.
    whole.seen = whole.seen.take().zip(shard.seen).map(|(mut seen, other)| {
        seen.add(&other);
        seen
    });
    whole.groups = merge_groups(&whole.coverage, std::mem::take(&mut whole.groups), shard.groups);
    add_numbers(&mut whole.coverage, &shard.coverage, "coverage")
        .and_then(|()| add_numbers(&mut whole.timing, &shard.timing, "timing"))
        .map_err(|json_path| {
            format!(
                "{file}: at {json_path}: it differs from {before}, so they are probably of different releases; {REMEDY}"
            )
        })?;
    if let (Some(seconds), operations) = (whole.timing["seconds"].as_f64(), whole.operations) {
        whole.timing["operations_per_second"] = json!(operations as f64 / seconds);
    }
    Ok(())
}

/// Merges the groups of two reports. They are ordered by invariant, as in the coverage.
fn merge_groups(
    coverage: &Value,
    one: Vec<GroupResult>,
    other: Vec<GroupResult>,
) -> Vec<GroupResult> {
    let invariants = Coverage::read(coverage).invariants;
    let index_of = |name: &str| {
        let index = invariants.iter().position(|(known, _)| known == name);
        index.unwrap_or(usize::MAX)
    };
    let mut merged: BTreeMap<_, GroupResult> = BTreeMap::new();
    for group in one.into_iter().chain(other) {
        let key = (index_of(&group.invariant), group.kind.clone(), Phase::from_name(&group.phase));
        match merged.get_mut(&key) {
            None => {
                merged.insert(key, group);
            }
            Some(there) => {
                there.count = there.count.saturating_add(group.count);
                there.first_sequence = there.first_sequence.min(group.first_sequence);
                there.candidates.extend(group.candidates);
                sort::by_key(&mut there.candidates, |one| (one.operation, one.sequence));
                there.candidates.truncate(CANDIDATES_MAX);
            }
        }
    }
    merged.into_values().collect()
}

/// Adds numbers field by field; fields that are only in `other` are copied. If the structures differ, adds the rest,
/// and returns the path of the first difference, which begins with `json_path`.
pub(super) fn add_numbers(sum: &mut Value, other: &Value, json_path: &str) -> Result<(), String> {
    if json_path.ends_with(TEST_SCOPE) {
        // It has no counts.
        return Ok(());
    }
    if let (Value::Object(sum), Value::Object(other)) = (&mut *sum, other) {
        let mut result = Ok(());
        for (name, value) in other {
            if let Some(part) = sum.get_mut(name) {
                result = result.and(add_numbers(part, value, &format!("{json_path}.{name}")));
            } else {
                sum.insert(name.clone(), value.clone());
                sum.sort_keys();
            }
        }
        return result;
    }
    *sum = if let (Some(one), Some(two)) = (sum.as_u64(), other.as_u64()) {
        json!(one.saturating_add(two))
    } else if let (Some(one), Some(two)) = (sum.as_f64(), other.as_f64()) {
        json!(one + two)
    } else if (json_path.contains(NOT_APPLICABLE) || sum.is_boolean()) && sum == other {
        return Ok(());
    } else if json_path.contains(REMEDIES) {
        // A whole search has that of its first sequence.
        return Ok(());
    } else {
        return Err(json_path.to_owned());
    };
    Ok(())
}
