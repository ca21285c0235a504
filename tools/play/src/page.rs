//! A page that shows the model beside the observed system.

use crate::report::{Played, Stage};
use highwater_registry::plan::ClusterView;
use highwater_render::{document, escaped};

impl Played {
    /// The page, as HTML.
    pub fn to_html(&self, title: &str) -> String {
        let rows = self.stages.iter().enumerate().map(|(number, stage)| stage.to_html(number));
        let findings =
            self.findings.iter().chain(&self.notes).map(|it| format!("<li>{}</li>", escaped(it)));
        let verdict = format!("{:?}", self.verdict).to_lowercase();
        let body = format!(
            "<p><strong>{verdict}</strong>: {}</p><p>{}</p><table><tr><th></th><th>action</th><th>the \
             model</th><th>the system</th><th></th></tr>{}</table><ul>{}</ul>",
            escaped(&self.reason),
            escaped(&self.system),
            rows.collect::<String>(),
            findings.collect::<String>()
        );
        document(title, &body)
    }
}

impl Stage {
    fn to_html(&self, number: usize) -> String {
        let (words, differs) = (escaped(&self.words), self.differs.as_deref().unwrap_or_default());
        let (expected, seen) = (in_html(&self.expected), in_html(&self.seen));
        let differs = escaped(differs);
        format!(
            "<tr><td>{number}</td><td>{words}</td><td>{expected}</td><td>{seen}</td><td>{differs}</td></tr>"
        )
    }
}

/// A view, one line for each known field.
fn in_html(view: &ClusterView) -> String {
    let names = |names: &std::collections::BTreeSet<String>| match names.len() {
        0 => "nobody".to_owned(),
        _ => names.iter().map(String::as_str).collect::<Vec<_>>().join(" "),
    };
    let mut lines = Vec::new();
    if let Some(leader) = &view.leader {
        lines.push(format!("leader {}", leader.as_deref().unwrap_or("nobody")));
    }
    lines.extend(view.isr.as_ref().map(|isr| format!("ISR {}", names(isr))));
    lines.extend(view.eligible.as_ref().map(|them| format!("eligible {}", names(them))));
    for (name, node) in &view.nodes {
        let up = if node.up == Some(false) { " is down" } else { "" };
        let end = node.end.map_or(String::new(), |end| format!(" has {end} records"));
        if !(up.is_empty() && end.is_empty()) {
            lines.push(format!("{name}{up}{end}"));
        }
    }
    if !view.accepted.is_empty() {
        let writes: Vec<_> = view.accepted.iter().map(ToString::to_string).collect();
        lines.push(format!("acknowledged: write {}", writes.join(" ")));
    }
    lines.iter().map(|line| escaped(line)).collect::<Vec<_>>().join("<br>")
}
