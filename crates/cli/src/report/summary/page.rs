//! A summary as the head of a page, in the design of a finding's.

use super::{FindingRow, Summary, findings, remedy_as};
use highwater_base::page::{self, made_by};
use highwater_base::text::{harmless, published};
use highwater_engine::result::{Cause, Gap, Verdict};
use highwater_render::{Cell, Survey};

impl Summary {
    /// A page that has the findings, this summary, the sections of `survey`, and the details.
    pub(in crate::report) fn page(&self, findings: &[FindingRow], mut survey: Survey) -> String {
        let details: Vec<_> = self.details.iter().map(|it| vec![Cell::prose(it.clone())]).collect();
        survey.table("Further counts", "", &[], &details);
        let (verdict, tested, open) = (self.verdict(), self.tested(), self.open());
        let first = match findings {
            [] => format!("<div class=\"what\">{verdict}"),
            _ => format!(
                "<div class=\"wide\">{verdict}{}</div><div class=\"what\">",
                findings::html(findings)
            ),
        };
        survey.html_after(&format!("<div class=\"head\">{first}{tested}</div>{open}</div>"))
    }

    fn verdict(&self) -> String {
        let badge = match self.verdict {
            Verdict::Clean => "<span class=\"verdict clean\">✓ Clean</span>",
            Verdict::Violated => "<span class=\"verdict violated\">✗ Violated</span>",
            Verdict::Undecided | Verdict::Interrupted | Verdict::Nondeterministic => {
                "<span class=\"verdict\">? No verdict</span>"
            }
        };
        format!("<p class=\"eyebrow\">{badge}</p><h1>{}</h1>", text(&self.headline))
    }

    /// The facts, the next step, and the command.
    fn tested(&self) -> String {
        let mut html: String = self.lead.iter().map(|it| format!("<p>{}</p>", prose(it))).collect();
        html += "<dl class=\"terms\">";
        for (label, words) in self.facts.iter().chain(&self.notes) {
            html += &format!("<dt>{label}</dt><dd>{}</dd>", prose(words));
        }
        html += "</dl>";
        if !self.next.is_empty() {
            html += &format!("<p class=\"next-step\"><b>Next:</b> {}</p>", prose(&self.next));
        }
        let commands = self.commands.iter().map(|it| code(&format!("{} {it}", published())));
        html.extend(commands.map(|it| format!("<p>{it}</p>")));
        html + &made_by()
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
    let reason =
        gap.reason.as_deref().map(|it| format!(" <span class=\"reason\">({})</span>", prose(it)));
    // Without a remedy, the subject has the whole row.
    let (span, remedy) = match &gap.remedy {
        Some(remedy) => ("", format!("<td>{}</td>", remedy_as(remedy, code, text))),
        None => (" colspan=\"2\"", String::new()),
    };
    format!(
        "<tr><th scope=\"row\"><span{class}>{}</span></th><td{span}>{}{}</td>{remedy}</tr>",
        text(&gap.heading()),
        prose(&gap.subject),
        reason.unwrap_or_default()
    )
}

fn text(words: &str) -> String {
    highwater_render::escaped(&harmless(words))
}

fn prose(words: &str) -> String {
    page::prose(&harmless(words))
}

fn code(words: &str) -> String {
    format!("<code>{}</code>", text(words))
}
