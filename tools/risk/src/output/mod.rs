//! Writes a report: as text, as a page, as JSON, and its losses as scenario files.

mod folder;
mod html;
mod json;
mod known;
mod scenarios;
mod summary;
mod text;
mod words;

pub(crate) use html::html;
pub(crate) use json::json;
pub(crate) use text::{text, verdicts};

use crate::actions::{self, Action, Commands, Obstacle};
use crate::analysis::{Harm, Remedy};
use crate::cluster::brokers_in_words;
use crate::report::{Group, Report};
use crate::requirement::Answers;
use folder::Folder;
use scenarios::Saved;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

/// A report with its commands and its files.
pub(crate) struct Output<'r> {
    report: &'r Report<'r>,
    answers: &'r Answers<'r>,
    actions: Vec<Action>,
    /// One for each group.
    details: Vec<Details<'r>>,
}

/// Empty for a group that is not shown.
struct Details<'r> {
    group: &'r Group<'r>,
    /// One for each loss.
    saved: Vec<Saved>,
    remedies: BTreeMap<&'r Remedy, Advice>,
}

/// A remedy for all partitions of a group.
struct Advice {
    /// Its changes, with what an operator must know before applying it.
    words: String,
    obstacle: Option<Obstacle>,
    commands: Vec<String>,
    cautions: Vec<&'static str>,
}

impl<'r> Output<'r> {
    /// Writes the files into `out`, in place of those of the last run. With `is_whole`, each remedy gets commands.
    pub(crate) fn save(
        report: &'r Report<'r>,
        answers: &'r Answers<'r>,
        out: &Path,
        is_whole: bool,
    ) -> io::Result<Self> {
        let (mut folder, mut commands) =
            (Folder::emptied(out)?, Commands::new(report.cluster, out));
        let (actions, mut details) = (actions::plan(report, &mut commands), Vec::new());
        for group in &report.groups {
            let saved = group
                .remedied(Harm::Loss)
                .map(|loss| scenarios::save(report, group, loss, &mut folder));
            let saved = saved.collect::<io::Result<_>>()?;
            let cut_sets = group.remedied(Harm::Loss).chain(group.remedied(Harm::Outage));
            let mut remedies = BTreeMap::new();
            for remedy in cut_sets.flat_map(|(_, remedies)| remedies) {
                remedies.entry(remedy).or_insert_with(|| {
                    let obstacle = Obstacle::of(report.cluster, remedy, &group.partitions);
                    let script = (is_whole && obstacle.is_none())
                        .then(|| commands.of(remedy, &group.partitions));
                    let script = script.unwrap_or_default();
                    let mut words = words::advice(report.cluster, group, remedy, obstacle);
                    let filled = script.fills(report.cluster);
                    if !filled.is_empty() {
                        words += &format!(" (fills the empty {})", brokers_in_words(filled));
                    }
                    let cautions = script.cautions(report.cluster, &remedy.0).collect();
                    Advice { words, obstacle, commands: script.commands, cautions }
                });
            }
            details.push(Details { group, saved, remedies });
        }
        commands.files.iter().try_for_each(|(path, content)| Folder::keep(path, content))?;
        folder.close()?;
        Ok(Self { report, answers, actions, details })
    }
}
