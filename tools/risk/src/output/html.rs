//! The report as a page, with every group and the steps of each loss.

use crate::analysis::Harm;
use crate::cluster::Cluster;
use crate::output::scenarios::steps;
use crate::output::{Details, Output, known, summary, words};
use highwater_base::page::{document, escaped};

pub(crate) fn html(Output { report, answers, actions, details }: &Output<'_>) -> String {
    let cluster = report.cluster;
    let verdict = |(is_good, words): (bool, String)| {
        let class = if is_good { "" } else { " class=\"bad\"" };
        format!("<p{class}><strong>{}</strong></p>", escaped(&words))
    };
    let mut body: String = summary::verdicts(cluster, answers).into_iter().map(verdict).collect();
    body.extend(summary::lines(report).iter().map(|line| format!("<p>{}</p>", escaped(line))));
    if !actions.is_empty() {
        let items: String = actions
            .iter()
            .zip(1..)
            .map(|(it, number)| with_script(&format!("{number}. {}", it.words), &it.commands))
            .collect();
        body += &format!("<h2>To do, in this order, with BOOTSTRAP=HOST:PORT</h2><ol>{items}</ol>");
    }
    body += &section("Read from", cluster.files.iter().cloned());
    body += &section("Assumed", words::assumptions(cluster));
    body.extend(details.iter().map(|details| of_group(cluster, details)));
    body += &section("Prices", words::prices(report.groups.iter()));
    let limits = [
        words::bounds(report),
        words::SCOPE.into(),
        format!("Not modelled: {}.", words::NOT_MODELLED),
    ];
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

fn with_script(words: &str, commands: &[String]) -> String {
    let script =
        format!("<pre style=\"white-space: pre-wrap\">{}</pre>", escaped(&words::script(commands)));
    format!("<li>{}{}</li>", escaped(words), if commands.is_empty() { "" } else { &script })
}

fn of_group(cluster: &Cluster, details: &Details<'_>) -> String {
    let Details { group, saved, remedies } = details;
    let (mut rows, class) = (String::new(), if group.is_usual { "" } else { " class=\"bad\"" });
    for (((failures, remedies), cut_set), saved) in
        words::cut_sets(cluster, details, Harm::Loss).iter().zip(&group.analysis.losses).zip(saved)
    {
        rows += &format!(
            "<tr><td{class}>loses data</td><td><details><summary>{}</summary><ol>{}</ol><p class=\"note\">{}</p>\
             </details></td><td>{}</td></tr>",
            escaped(failures),
            items(steps(group, Harm::Loss, cut_set)),
            escaped(&saved.loss.to_string_lossy()),
            escaped(remedies),
        );
    }
    let row = |name, failures: &str, remedies: &str| {
        format!(
            "<tr><td>{name}</td><td>{}</td><td>{}</td></tr>",
            escaped(failures),
            escaped(remedies)
        )
    };
    rows.extend(
        words::cut_sets(cluster, details, Harm::Outage)
            .iter()
            .map(|(cut_set, it)| row("no writes", cut_set, it)),
    );
    rows.extend(known::of_group(group).map(|losses| row("known loss", &losses, "")));
    rows.extend(words::survives(group).map(|failures| row("survives", &failures, "")));
    let scripted = remedies.values().filter(|it| !it.commands.is_empty());
    let mut scripts: String = scripted.map(|it| with_script(&it.words, &it.commands)).collect();
    if !scripts.is_empty() {
        scripts = format!("<details><summary>Commands</summary><ul>{scripts}</ul></details>");
    }
    let names: Vec<_> = group.partitions.iter().map(|partition| partition.name()).collect();
    let all = format!(
        "<details><summary>All partitions</summary>{}</details>",
        escaped(&names.join(", "))
    );
    format!(
        "<h2>{}</h2><p class=\"note\">{}</p><table class=\"matrix\"><tr><th></th><th>failures</th><th>prevented by</th>\
         </tr>{rows}</table>{scripts}{}",
        escaped(&words::title(group)),
        escaped(&words::settings(group)),
        if names.len() > 1 { &all } else { "" },
    )
}
