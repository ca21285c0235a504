//! The report as an HTML page.

use crate::metadata::{Life, in_words};
use crate::report::{PartitionReport, ReplicaReport, Report};
use highwater_base::page::{document, escaped};

impl Report {
    /// A page with every partition that has a finding or a history.
    pub fn to_html(&self) -> String {
        let mut body = format!("<p><strong>{}</strong></p>", escaped(self.verdict()));
        if let Some(missing) = crate::missing::in_words(&self.missing) {
            body.push_str(&format!("<p>{}</p>", escaped(&missing)));
        }
        if !self.has_metadata {
            body.push_str(&format!("<p>{}</p>", crate::missing::WITHOUT_METADATA));
        }
        for finding in &self.findings {
            body.push_str(&format!("<p>{}</p>", escaped(&finding.to_text())));
        }
        for (name, partition) in &self.partitions {
            let life = self.lives.get(&name.to_string());
            if partition.findings().next().is_none() && life.is_none() {
                continue;
            }
            body.push_str(&format!("<h2>{}</h2>", escaped(&name.to_string())));
            body.push_str(&partition.to_html());
            body.push_str(&life.map_or_default(Life::to_html));
        }
        document("Replicas on disk", &body)
    }
}

impl PartitionReport {
    fn to_html(&self) -> String {
        let cells = self.replicas.iter().map(|replica| replica.cells(escaped).join("</td><td>"));
        let rows: String = cells.map(|cells| format!("<tr><td>{cells}</td></tr>")).collect();
        let findings =
            self.findings().map(|finding| format!("<li>{}</li>", escaped(&finding.to_text())));
        let heads = ReplicaReport::HEADINGS.join("</th><th>");
        format!(
            "<table><tr><th>{heads}</th></tr>{rows}</table><ul>{}</ul>",
            findings.collect::<String>()
        )
    }
}

impl Life {
    /// The history as a table, with a column for each broker.
    fn to_html(&self) -> String {
        let brokers = self.brokers();
        let heads: String = brokers.iter().map(|broker| format!("<th>{broker}</th>")).collect();
        let rows = self.moments.iter().map(|moment| {
            let cells: String = brokers
                .iter()
                .map(|broker| format!("<td>{}</td>", moment.part_of(*broker)))
                .collect();
            let (since, epoch) = (in_words(moment.timestamp_ms), moment.leader_epoch);
            format!("<tr><td>{since}</td>{cells}<td>{epoch}</td></tr>")
        });
        format!(
            "<table><tr><th>since</th>{heads}<th>epoch</th></tr>{}</table><p>{}</p>",
            rows.collect::<String>(),
            Self::LEGEND
        )
    }
}
