//! Records the runs to known bugs, and compares a search with these records.
//!
//! The runs of one seed vary by a factor of 3. So a small loss shows only in the mean of all bugs, and a single bug
//! fails only for a large one. In a simulation, these limits gave no false alarm in 4,000 trials. They caught every
//! overall loss of 1.5, and 99 % of tenfold losses in one bug.

use crate::table::{self, Bug};
use crate::{Options, Result, program};
use rayon::prelude::*;
use std::ops::Range;
use std::process::ExitCode;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The batches of seeds of a record, of a check, and of the second look at a suspect. See [`Bug::batch`].
const RECORDED: Range<u64> = 0..4;
const CHECKED: Range<u64> = 4..5;
const FURTHER: Range<u64> = 5..8;

/// A miss counts as so many times the record.
const MISS: f64 = 16.0;
/// The mean of all ratios must be between these. An unrecorded gain would hide a later loss.
const OVERALL: Range<f64> = 0.8..1.25;
/// A bug with a higher ratio gets further seeds.
const SUSPECT: f64 = 2.5;
/// A bug with a higher ratio fails.
const WORST: f64 = 4.0;

/// The runs to a bug with each seed of these batches; `None` for a miss.
fn runs(
    options: &Options,
    bug: &Bug,
    recorded: f64,
    batches: Range<u64>,
) -> Result<Vec<Option<u64>>> {
    let (program, arguments) = options.command_for(bug)?;
    // Counts are deterministic, so a search is limited by its runs, not by time.
    let limit = format!("--sequences={}", (MISS * recorded).ceil());
    // With the same seeds, the bugs of one model would be lucky together.
    let first = xxh3_64_with_seed(bug.name.as_bytes(), options.seed) >> 32;
    let search = |number| program::runs(&program, &arguments, &limit, first + number);
    (batches.start * bug.batch..batches.end * bug.batch).into_par_iter().map(search).collect()
}

pub(crate) fn geometric_mean(values: &[f64]) -> f64 {
    (values.iter().map(|it| it.ln()).sum::<f64>() / values.len() as f64).exp()
}

/// The geometric mean of runs, in which a miss counts as a multiple of `usual`.
fn mean_of(runs: &[Option<u64>], usual: f64) -> f64 {
    let all: Vec<_> = runs.iter().map(|it| it.map_or(MISS * usual, |it| it as f64)).collect();
    geometric_mean(&all)
}

/// Measures these bugs, and writes their records into the table.
pub(crate) fn record(options: &Options, bugs: &[Bug]) -> Result<ExitCode> {
    println!("| bug | runs | earlier record | seeds that find it |\n|-|-:|-:|-:|");
    for bug in bugs {
        let Some(earlier) = bug.runs else { continue };
        let runs = runs(options, bug, earlier, RECORDED)?;
        let mean = mean_of(&runs, earlier);
        let found = runs.iter().flatten().count();
        println!("| {} | {mean:.1} | {earlier} | {found} of {} |", bug.name, runs.len());
        table::record(&options.table, &bug.name, mean)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// The runs of a check, with those of a second look if the bug is a suspect.
fn checked_runs(options: &Options, bug: &Bug, recorded: f64) -> Result<Vec<Option<u64>>> {
    let mut all = runs(options, bug, recorded, CHECKED)?;
    if mean_of(&all, recorded) > SUSPECT * recorded {
        all.extend(runs(options, bug, recorded, FURTHER)?);
    }
    Ok(all)
}

/// Compares these bugs with their records.
pub(crate) fn check(options: &Options, bugs: &[Bug]) -> Result<ExitCode> {
    println!("| bug | runs | record | ratio | seeds that find it |\n|-|-:|-:|-:|-:|");
    let mut ratios = Vec::new();
    let mut failures = Vec::new();
    let mut unmeasured = Vec::new();
    for bug in bugs {
        let Some(recorded) = bug.runs else { continue };
        let all = match checked_runs(options, bug, recorded) {
            Ok(all) => all,
            Err(why) => {
                eprintln!("error: {}: {why}", bug.name);
                unmeasured.push(bug.name.as_str());
                continue;
            }
        };
        let mean = mean_of(&all, recorded);
        let ratio = mean / recorded;
        let found = all.iter().flatten().count();
        println!(
            "| {} | {mean:.1} | {recorded} | {ratio:.2} | {found} of {} |",
            bug.name,
            all.len()
        );
        if ratio > WORST {
            failures.push(format!("{} takes {ratio:.1} times its recorded runs", bug.name));
        }
        ratios.push(ratio);
    }
    if ratios.is_empty() {
        return Err(format!("no recorded bug of {} was measured", options.table.display()).into());
    }
    let overall = geometric_mean(&ratios);
    println!(
        "\nThe geometric mean of {} ratios is {overall:.2}, with --seed {}.",
        ratios.len(),
        options.seed
    );
    if options.filter.is_some() {
        println!("It is judged only without a filter: that of a few bugs varies too much.");
    } else if overall > OVERALL.end {
        failures.push(format!("the bugs take {overall:.2} times their recorded runs"));
    } else if overall < OVERALL.start && failures.is_empty() {
        // Beside a failed bug, new records would hide that loss.
        failures.push("the search has become better; write new records with --record".into());
    }
    let unrecorded = bugs.iter().filter(|it| it.runs.is_none()).map(|it| it.name.as_str());
    let unrecorded = unrecorded.collect::<Vec<_>>().join(", ");
    if !unrecorded.is_empty() {
        println!("\nNot checked, since they have no record: {unrecorded}.");
    }
    for failure in &failures {
        println!("\nFAILED: {failure}.");
    }
    if !unmeasured.is_empty() {
        return Err(format!("not measured: {}", unmeasured.join(", ")).into());
    }
    Ok(u8::from(!failures.is_empty()).into())
}
