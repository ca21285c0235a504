//! A summary as Markdown, without its verdict.

use super::{Summary, remedy_as};
use crate::report::markdown::{code, escaped};
use highwater_base::text::with_code;

impl Summary {
    pub(in crate::report) fn markdown(&self) -> String {
        let mut text: String = self.lead.iter().map(|it| format!("\n{}\n", escaped(it))).collect();
        text.push('\n');
        for (label, words) in &self.facts {
            text += &format!("- **{label}** {}\n", escaped(words));
        }
        for gap in &self.gaps {
            let remedy = match &gap.remedy {
                Some(remedy) => format!(": {}", remedy_as(remedy, code, escaped)),
                None => String::new(),
            };
            text += &format!("- **{}** {}{remedy}\n", gap.heading(), escaped(&gap.words()));
        }
        text.extend(
            self.notes.iter().map(|(label, it)| format!("- **{label}** {}\n", escaped(it))),
        );
        if !self.next.is_empty() {
            text += &format!("- **Next** {}\n", with_code(&self.next, code, escaped));
        }
        text
    }
}
