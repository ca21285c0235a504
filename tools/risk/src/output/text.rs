//! The report on a terminal.

use crate::analysis::Harm;
use crate::cluster::Cluster;
use crate::output::{Details, Output, known, summary, words};
use crate::requirement::Answers;
use highwater_base::text::{counted, printable, shell_quoted, typed};
use highwater_cli::lab::width;
use highwater_render::paragraph;

/// The number of things to do that fit the first screen.
const ACTIONS_SHOWN: usize = 3;
/// Remedies are aligned after failures up to this length.
const ALIGNED_MAX: usize = 50;

fn wrapped(text: &str, indent: usize) -> String {
    paragraph("", text.split(' '), indent, width().max(40))
}

/// Commands are never wrapped.
fn script(commands: &[String]) -> String {
    words::script(commands).lines().map(|line| format!("     {line}\n")).collect()
}

pub(crate) fn verdicts(cluster: &Cluster, answers: &Answers<'_>) -> String {
    summary::verdicts(cluster, answers).iter().map(|(_, it)| wrapped(it, 2)).collect()
}

/// All after the verdicts, with this number of groups. `all` adds every action, and the commands of each remedy.
pub(crate) fn text(output: &Output<'_>, shown: usize, all: bool) -> String {
    let Output { report, actions, details, .. } = output;
    let cluster = report.cluster;
    let mut text: String = summary::lines(report).iter().map(|line| wrapped(line, 2)).collect();
    let urgent = actions.iter().filter(|it| it.is_urgent).count();
    let (first, later) = actions.split_at(if all {
        actions.len()
    } else {
        actions.len().min(ACTIONS_SHOWN).max(urgent)
    });
    if !first.is_empty() {
        let has_commands = first.iter().any(|it| !it.commands.is_empty());
        text += if has_commands {
            "\nTo do, in this order, with BOOTSTRAP=HOST:PORT:\n"
        } else {
            "\nTo do:\n"
        };
    }
    for (action, number) in first.iter().zip(1..) {
        text += &(wrapped(&format!("{number}. {}", action.words), 3) + &script(&action.commands));
    }
    if !later.is_empty() {
        text += &format!("--all shows {} more.\n", later.len());
    }
    if !cluster.assumptions.is_empty() {
        text += "\n";
        text += &wrapped(&format!("Assumed: {}.", words::assumptions(cluster).join("; ")), 2);
    }
    let shown = || details[..shown].iter();
    text.extend(shown().map(|details| of_group(cluster, details, all)));
    text += "\n";
    let others =
        cluster.partitions.len() - shown().map(|it| it.group.partitions.len()).sum::<usize>();
    if others > 0 {
        text +=
            &format!("--all shows the details of {}.\n", counted(others as u64, "more partition"));
    }
    let prices = words::prices(shown().map(|it| it.group));
    if !prices.is_empty() {
        text += &wrapped(&format!("The price of {}.", prices.join("; of ")), 2);
    }
    text.extend(cluster.notes.iter().map(|note| wrapped(note, 2)));
    if !report.groups.is_empty() {
        text += &wrapped(&words::bounds(report), 2);
    }
    text += &wrapped(words::SCOPE, 2);
    if let Some(saved) = shown().flat_map(|it| &it.saved).next() {
        let file = printable(&shell_quoted(&saved.loss.to_string_lossy()));
        text += &format!("Each loss is a scenario, as in: {} replay {file}\n", typed());
    }
    text
}

fn of_group(cluster: &Cluster, details: &Details<'_>, all: bool) -> String {
    let Details { group, remedies, .. } = details;
    let mut lines = Vec::new();
    let harms = [("LOSES DATA", Harm::Loss), ("no writes ", Harm::Outage)];
    let harms = harms.map(|(name, harm)| (name, words::cut_sets(cluster, details, harm)));
    let lengths = harms.iter().flat_map(|(_, cut_sets)| cut_sets).map(|(cut_set, _)| cut_set.len());
    let aligned = lengths.filter(|&it| it <= ALIGNED_MAX).max().unwrap_or(0);
    for (name, cut_sets) in harms {
        for (cut_set, remedies) in cut_sets {
            let line = format!("  {name}  {cut_set:<aligned$}  -> {remedies}");
            if line.len() <= width() {
                lines.push(line);
            } else {
                lines.extend([
                    format!("  {name}  {cut_set}"),
                    format!("                -> {remedies}"),
                ]);
            }
        }
    }
    lines.extend(known::of_group(group).map(|losses| format!("  known loss  {losses}")));
    lines.extend(words::survives(group).map(|failures| format!("  survives    {failures}")));
    let mut text = "\n".to_owned()
        + &wrapped(&format!("{} {}", words::title(group), words::settings(group)), 0);
    text.extend(lines.iter().map(|line| wrapped(line, 19)));
    for advice in remedies.values().filter(|it| all && !it.commands.is_empty()) {
        text += &(wrapped(&format!("  for {}:", advice.words), 4) + &script(&advice.commands));
        text.extend(advice.cautions.iter().map(|it| wrapped(&format!("    {it}"), 4)));
    }
    text
}
