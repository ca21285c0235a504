//! A summary as the head of a page, in the design of a finding's.

use super::{Summary, remedy_as, with_code};
use highwater_base::text::{harmless, published};
use highwater_engine::result::{Cause, Gap, Verdict};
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
        let badge = match self.verdict {
            Verdict::Clean => "<span class=\"verdict clean\">✓ Clean</span>",
            Verdict::Violated => "<span class=\"verdict violated\">✗ Violated</span>",
            Verdict::Undecided | Verdict::Interrupted | Verdict::Nondeterministic => {
                "<span class=\"verdict\">? No verdict</span>"
            }
        };
        let mut html = format!(
            "<div class=\"what\"><p class=\"eyebrow\">{badge}</p><h1>{}</h1>",
            text(&self.headline)
        );
        html.extend(self.lead.iter().map(|it| format!("<p>{}</p>", text(it))));
        html += "<dl class=\"terms\">";
        for (label, words) in self.facts.iter().chain(&self.notes) {
            html += &format!("<dt>{label}</dt><dd>{}</dd>", text(words));
        }
        html += "</dl>";
        if !self.next.is_empty() {
            html += &format!(
                "<p class=\"next-step\"><b>Next:</b> {}</p>",
                with_code(&self.next, code, text)
            );
        }
        let commands = self.commands.iter().map(|it| code(&format!("{} {it}", published())));
        html.extend(commands.map(|it| format!("<p>{it}</p>")));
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

fn row(gap: &Gap) -> String {
    // Something that the user has asked for is missing.
    let is_grave = gap.cause.decides(true)
        || [Cause::NeverSatisfied, Cause::NeverSucceeded].contains(&gap.cause);
    let class = if is_grave { " class=\"bad\"" } else { "" };
    let reason = gap
        .reason
        .as_deref()
        .map(|it| format!(" <span class=\"reason\">({})</span>", with_code(it, code, text)));
    // Without a remedy, the subject has the whole row.
    let (span, remedy) = match &gap.remedy {
        Some(remedy) => ("", format!("<td>{}</td>", remedy_as(remedy, code, text))),
        None => (" colspan=\"2\"", String::new()),
    };
    format!(
        "<tr><th scope=\"row\"><span{class}>{}</span></th><td{span}>{}{}</td>{remedy}</tr>",
        text(&gap.heading()),
        text(&gap.subject),
        reason.unwrap_or_default()
    )
}

fn text(words: &str) -> String {
    highwater_render::escaped(&harmless(words))
}

fn code(words: &str) -> String {
    format!("<code>{}</code>", text(words))
}
