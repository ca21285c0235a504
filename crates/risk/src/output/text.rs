//! The report on a terminal.

use crate::output::scenarios::Scenarios;
use crate::output::words;
use crate::report::{Group, Report};
use highwater_base::text::{counted, printable, shell_quoted, typed};

/// The number of groups that fit a screen.
const GROUPS_SHOWN: usize = 8;
/// Remedies are aligned after failures up to this length.
const ALIGNED_MAX: usize = 50;

/// The report for a terminal of this width; with `all`, no group is left out.
pub(crate) fn text(report: &Report<'_>, scenarios: &Scenarios, all: bool, width: usize) -> String {
    let wrapped = |text: &str, indent| {
        let options = textwrap::Options::new(width.max(40))
            .subsequent_indent(indent)
            .break_words(false)
            .word_splitter(textwrap::WordSplitter::NoHyphenation);
        textwrap::fill(text, options) + "\n"
    };
    let cluster = report.cluster;
    let mut text: String =
        words::verdicts(report).iter().map(|(_, it)| wrapped(it, "  ")).collect();
    text += &wrapped(&words::summary(report), "  ");
    if !cluster.assumptions.is_empty() {
        text += &wrapped(&format!("Assumed: {}.", words::assumptions(cluster).join("; ")), "  ");
    }
    let shown = if all { report.groups.len() } else { report.groups.len().min(GROUPS_SHOWN) };
    let (shown, others) = report.groups.split_at(shown);
    for group in shown {
        text += "\n";
        text.extend(
            lines(report, group, width).iter().map(|line| wrapped(line, "                   ")),
        );
    }
    text += "\n";
    if !others.is_empty() {
        let partitions: usize = others.iter().map(|group| group.partitions.len()).sum();
        let (groups, partitions) =
            (counted(others.len() as u64, "more group"), counted(partitions as u64, "partition"));
        text += &format!("{groups} with {partitions}: --all shows them.\n");
    }
    let prices = words::prices(shown);
    if !prices.is_empty() {
        text += &wrapped(&format!("The price of {}.", prices.join("; of ")), "  ");
    }
    text.extend(cluster.notes.iter().map(|note| wrapped(note, "  ")));
    if !report.groups.is_empty() {
        text += &wrapped(&words::bounds(report), "  ");
    }
    if let Some(file) = scenarios.first() {
        let file = printable(&shell_quoted(&file.to_string_lossy()));
        text += &format!("Each loss is a scenario, as in: {} replay {file}\n", typed());
    }
    text
}

fn lines(report: &Report<'_>, group: &Group<'_>, width: usize) -> Vec<String> {
    let (cluster, losses) = (report.cluster, &group.analysis.losses);
    let mut lines = vec![format!("{} {}", words::title(group), words::settings(group))];
    let ways: Vec<_> = losses.iter().map(|loss| words::way(cluster, group, &loss.way)).collect();
    let aligned = ways.iter().map(String::len).filter(|&it| it <= ALIGNED_MAX).max().unwrap_or(0);
    for (way, loss) in ways.iter().zip(losses) {
        let remedies = words::remedies(loss);
        let line = format!("  LOSES DATA  {way:<aligned$}  -> {remedies}");
        if line.len() <= width {
            lines.push(line);
        } else {
            lines
                .extend([format!("  LOSES DATA  {way}"), format!("                -> {remedies}")]);
        }
    }
    lines.push(format!("  no writes   {}", words::outages(cluster, group)));
    lines.extend(words::survives(group).map(|failures| format!("  survives    {failures}")));
    lines
}
