//! The report as a page, with every group and the steps of each loss.

use crate::analysis::Loss;
use crate::output::scenarios::{Saved, Scenarios, steps};
use crate::output::words;
use crate::report::{Group, Report};
use highwater_base::page::{document, escaped};

pub(crate) fn html(report: &Report<'_>, scenarios: &Scenarios) -> String {
    let cluster = report.cluster;
    let verdict = |(is_good, words): (bool, String)| {
        let class = if is_good { "" } else { " class=\"bad\"" };
        format!("<p{class}><strong>{}</strong></p>", escaped(&words))
    };
    let mut body: String = words::verdicts(report).into_iter().map(verdict).collect();
    body += &format!("<p>{}</p>", escaped(&words::summary(report)));
    body += &section("Read from", cluster.files.iter().cloned());
    body += &section("Assumed", words::assumptions(cluster));
    for (group, saved) in report.groups.iter().zip(scenarios.of_groups()) {
        body += &of_group(report, group, saved);
    }
    body += &section("Prices", words::prices(&report.groups));
    let limits = [words::bounds(report), format!("Not modelled: {}.", words::NOT_MODELLED)];
    body += &section("Limits", cluster.notes.iter().cloned().chain(limits));
    document("Risks of a Kafka cluster", &body)
}

fn items(items: impl IntoIterator<Item = String>) -> String {
    items.into_iter().map(|item| format!("<li>{}</li>", escaped(&item))).collect()
}

fn section(heading: &str, lines: impl IntoIterator<Item = String>) -> String {
    let items = items(lines);
    if items.is_empty() { items } else { format!("<h2>{heading}</h2><ul>{items}</ul>") }
}

fn of_group(report: &Report<'_>, group: &Group<'_>, saved: &[Saved]) -> String {
    let loss = |(loss, saved): (&Loss, &Saved)| {
        format!(
            "<tr><td class=\"bad\">loses data</td><td><details><summary>{}</summary><ol>{}</ol><p class=\"note\">{}</p>\
             </details></td><td>{}</td></tr>",
            escaped(&words::way(report.cluster, group, &loss.way)),
            items(steps(group, &loss.way)),
            escaped(&saved.loss.to_string_lossy()),
            escaped(&words::remedies(loss)),
        )
    };
    let row = |name, words: String| {
        format!("<tr><td>{name}</td><td colspan=\"2\">{}</td></tr>", escaped(&words))
    };
    let mut rows: String = group.analysis.losses.iter().zip(saved).map(loss).collect();
    rows += &row("no writes", words::outages(report.cluster, group));
    rows.extend(words::survives(group).map(|failures| row("survives", failures)));
    let names: Vec<_> = group.partitions.iter().map(|partition| partition.name()).collect();
    let all = format!(
        "<details><summary>All partitions</summary>{}</details>",
        escaped(&names.join(", "))
    );
    format!(
        "<h2>{}</h2><p class=\"note\">{}</p><table class=\"matrix\"><tr><th></th><th>failures</th><th>prevented by</th>\
         </tr>{rows}</table>{}",
        escaped(&words::title(group)),
        escaped(&words::settings(group)),
        if names.len() > 1 { &all } else { "" },
    )
}
