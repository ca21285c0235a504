//! A summary as the head of a page, in the design of a finding's.

use super::{Row, Summary, remedy_as, with_code};
use highwater_base::text::harmless;
use highwater_base::verdict::{CLEAN, VIOLATED};
use highwater_render::{Cell, Survey};

impl Summary {
    /// A page that has this summary, the sections of `survey`, and the details.
    pub(in crate::report) fn page(&self, mut survey: Survey) -> String {
        let details: Vec<_> = self.details.iter().map(|it| vec![Cell::from(it.clone())]).collect();
        survey.table("Further counts", "", &[], &details);
        survey.html_after(&format!("<div class=\"head\">{}{}</div>", self.tested(), self.open()))
    }

    /// The verdict, the facts and the next step.
    fn tested(&self) -> String {
        let line = self.verdict.strip_prefix("exhausted: ").unwrap_or(&self.verdict);
        let word = line.split([':', ' ', ',']).next().unwrap_or_default();
        let badge = match word {
            CLEAN => "<span class=\"verdict clean\">✓ Clean</span>",
            VIOLATED => "<span class=\"verdict violated\">✗ Violated</span>",
            _ => "<span class=\"verdict\">? No verdict</span>",
        };
        let mut html = format!(
            "<div class=\"what\"><p class=\"eyebrow\">{badge}</p><h1>{}</h1>",
            text(&self.verdict)
        );
        html.extend(self.lead.iter().map(|it| format!("<p>{}</p>", text(it))));
        html += "<dl class=\"terms\">";
        for (label, words) in &self.facts {
            html += &format!("<dt>{label}</dt><dd>{}</dd>", text(words));
        }
        html += "</dl>";
        html.extend(self.notes.iter().map(|it| format!("<p class=\"statement\">{}</p>", text(it))));
        if !self.next.is_empty() {
            html += &format!(
                "<p class=\"next-step\"><b>Next:</b> {}</p>",
                with_code(&self.next, code, text)
            );
        }
        html + "</div>"
    }

    fn open(&self) -> String {
        if self.gaps.is_empty() {
            return String::new();
        }
        let rows: String = self.gaps.iter().map(row).collect();
        format!(
            "<section class=\"story\"><h2>What is left <small>the riskiest first</small></h2>\
             <table class=\"gaps\">{rows}</table></section>"
        )
    }
}

fn row(row: &Row) -> String {
    let class = if row.label.is_grave() { " class=\"bad\"" } else { "" };
    let reason = row
        .gap
        .reason
        .as_deref()
        .map(|it| format!(" <span class=\"reason\">({})</span>", with_code(it, code, text)));
    // Without a remedy, the subject has the whole row.
    let (span, remedy) = match &row.gap.remedy {
        Some(remedy) => ("", format!("<td>{}</td>", remedy_as(remedy, code, text))),
        None => (" colspan=\"2\"", String::new()),
    };
    format!(
        "<tr><th scope=\"row\"><span{class}>{}</span></th><td{span}>{}{}</td>{remedy}</tr>",
        text(&row.heading()),
        text(&row.gap.subject),
        reason.unwrap_or_default()
    )
}

fn text(words: &str) -> String {
    highwater_render::escaped(&harmless(words))
}

fn code(words: &str) -> String {
    format!("<code>{}</code>", text(words))
}
