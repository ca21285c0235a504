//! A picture as text: the violation in a sentence, the run in lanes, and rules that would have prevented the violation.

use crate::wrap::wrap;
use crate::{Picture, RemedyPicture, ViolationPicture};
use anstream::adapter::strip_str;
use highwater_base::text::harmless;
use highwater_base::verdict::{CLEAN, UNDECIDED};
use highwater_engine::run::Phase;
use highwater_engine::vocabulary::PLAIN_VIOLATION;

/// Number of events that a remedy lists.
const INSTEAD_MAX: usize = 3;

impl Picture {
    /// The complete text, `width` columns wide.
    pub fn text(&self, width: usize) -> String {
        strip_str(&self.coloured_text(width)).to_string()
    }

    /// Like [`text`](Self::text), with terminal colours.
    pub fn coloured_text(&self, width: usize) -> String {
        let mut text = self.coloured_text_of_a_finding(width);
        let refused = self.steps.iter().filter(|step| step.refused).count();
        if refused > 0 && self.violations.is_empty() {
            let all = self.steps.iter().filter(|step| step.number > Some(0)).count();
            text.push_str(&format!(
                "\nREFUSED: {refused} of {all} operations, which therefore tested nothing\n"
            ));
        }
        text.push_str(&match (&self.expectation, self.expectation_met) {
            (Some(expectation), Some(true)) => format!("\nas expected: {expectation}\n"),
            (Some(expectation), Some(false)) => {
                format!("\nNOT AS EXPECTED, which was: {expectation}\n")
            }
            (Some(expectation), None) => {
                format!("\nundecided whether as expected, which was: {expectation}\n")
            }
            (None, _) if self.verdict == CLEAN => "\nclean: no invariant is violated\n".to_owned(),
            (None, _) if self.verdict == UNDECIDED => {
                "\nundecided: no violation was found, and checking was incomplete\n".to_owned()
            }
            (None, _) => String::new(),
        });
        text
    }

    /// The text without the expectation, for commands such as `search`, which write the expectation themselves.
    pub fn text_of_a_finding(&self, width: usize) -> String {
        strip_str(&self.coloured_text_of_a_finding(width)).to_string()
    }

    /// Like [`text_of_a_finding`](Self::text_of_a_finding), with terminal colours.
    pub fn coloured_text_of_a_finding(&self, width: usize) -> String {
        let mut text = self.coloured_text_of_the_expected(width);
        if self.violations.len() > 1 && !text.ends_with("\n\n") {
            text.push('\n');
        }
        for violation in self.violations.iter().skip(1) {
            let kind = Some(&*violation.kind).filter(|kind| !["", PLAIN_VIOLATION].contains(kind));
            let kind = kind.map_or(String::new(), |kind| format!(" ({kind})"));
            text.push_str(&format!("ALSO {}{kind}\n", headline(violation)));
        }
        text.push_str(&self.notices_in_words());
        for (what, names) in self.reservations() {
            text.push_str(&format!("\n{what}: {}\n", names.join(", ")));
        }
        text
    }

    /// The run as text with only the expected violation, the lanes, and the remedies.
    pub(crate) fn text_of_the_expected(&self, width: usize) -> String {
        strip_str(&self.coloured_text_of_the_expected(width)).to_string()
    }

    /// Like `text_of_the_expected`, with terminal colours.
    pub fn coloured_text_of_the_expected(&self, width: usize) -> String {
        let first = self.violations.first();
        let first = first
            .map_or(String::new(), |violation| format!("{}\n", self.in_words(violation, width)));
        format!("{first}{}{}", self.run_in_words(width), self.remedies_in_words())
    }

    /// The first violation and its remedies, without the run.
    #[doc(hidden)]
    pub fn text_without_the_run(&self) -> String {
        let first = self.violations.first().map_or_default(|it| self.in_words(it, usize::MAX));
        first + self.remedies_in_words().strip_prefix('\n').unwrap_or_default()
    }

    /// The violations after the first, each with its evidence.
    #[doc(hidden)]
    pub fn text_of_further_violations(&self) -> String {
        self.violations
            .iter()
            .skip(1)
            .map(|one| format!("ALSO {}", self.in_words(one, usize::MAX)))
            .collect()
    }

    /// The configuration, the lanes, and whether the run ended early.
    fn run_in_words(&self, width: usize) -> String {
        let configuration =
            self.configuration.iter().map(|(name, value)| format!("{name} {value}"));
        let title = if self.title.starts_with(&self.model) {
            self.title.clone()
        } else {
            format!("{} {}", self.model, self.title)
        };
        let all = || configuration.collect::<Vec<_>>().join(", ");
        let configuration = self.captions.as_ref().map_or_else(all, |it| it.settings.clone());
        let line =
            if configuration.is_empty() { title } else { format!("{title}: {configuration}") };
        // A list that exceeds a line breaks at its commas.
        let words = line.split(' ').map(|it| {
            if it.len() > width { it.replace(',', ", ").trim_end().into() } else { it.to_owned() }
        });
        let line = words.collect::<Vec<String>>().join(" ");
        let mut text = format!(
            "{}\n\n{}",
            wrap(&harmless(&line), width.max(40)).join("\n"),
            self.lanes(width)
        );
        if let Some(limit) = &self.halted {
            text.push_str(&format!("\nThe run ended early: {limit}.\n"));
        }
        text
    }

    /// The rules that would have prevented the first violation, and then the advice; empty if there is neither.
    fn remedies_in_words(&self) -> String {
        let mut text = String::new();
        for RemedyPicture { rules, step, instead } in &self.remedies {
            let names: Vec<_> = rules.iter().map(|(name, _)| name.as_str()).collect();
            let when = match step {
                None => "even after the last operation".into(),
                Some(0) => "from the start".into(),
                Some(step) => format!("before operation {step}"),
            };
            let names = names.join(" and ");
            text.push_str(&format!("\nPREVENTED BY {names}, if enabled {when}\n"));
            let says = rules.iter().filter(|(_, says)| !says.is_empty());
            says.for_each(|(_, says)| text.push_str(&format!("  ({says})\n")));
            let instead = instead.iter().take(INSTEAD_MAX);
            instead.for_each(|words| text.push_str(&format!("  {}\n", harmless(words))));
        }
        text.extend(self.advice().map(|advice| format!("\n{}\n", harmless(advice))));
        text
    }

    /// The notices; may be empty.
    fn notices_in_words(&self) -> String {
        let mut text = String::new();
        let mut heading = "";
        for notice in &self.notices {
            if notice.heading != heading {
                heading = &notice.heading;
                text.push_str(&format!("\n{heading}\n"));
            }
            text.push_str(&format!(
                "  {} (first seen {})\n",
                harmless(&notice.words),
                notice.since
            ));
        }
        text
    }

    /// What has happened in the recovery, if the violation is a stall.
    pub(super) fn stall_summary(&self, violation: &ViolationPicture) -> Option<&str> {
        let stall = self.stall.as_ref().filter(|_| violation.step + 1 == self.steps.len())?;
        Some(&stall.summary)
    }

    /// The same as a sentence.
    fn stall_in_words(&self, violation: &ViolationPicture) -> Option<String> {
        let summary = self.stall_summary(violation)?;
        Some(match violation.operation {
            0 => format!("From its start, {summary}"),
            operation => format!("After operation {operation}, {summary}"),
        })
    }

    /// The violated property, its position, the evidence, and the property's statement.
    fn in_words(&self, violation: &ViolationPicture, width: usize) -> String {
        let ViolationPicture { statement, kind, evidence, .. } = violation;
        // The kind is omitted if it is only `violated`.
        let besides = [kind, statement]
            .into_iter()
            .filter(|it| !["", PLAIN_VIOLATION].contains(&it.as_str()));
        let besides: Vec<_> = besides.map(String::as_str).collect();
        let room = if self.has_nodes() { width.max(40) - 4 } else { u32::MAX as usize };
        let besides = if besides.is_empty() {
            String::new()
        } else {
            format!("  ({})\n", wrap(&besides.join(": "), room).join("\n  "))
        };
        // A property may show its evidence on several lines.
        let mut evidence: Vec<_> = evidence
            .split('\n')
            .filter(|&it| self.advice().all(|advice| advice != it))
            .map(harmless)
            .collect();
        if let Some(summary) = self.stall_in_words(violation) {
            evidence.push(wrap(&summary, room).join("\n  ").into());
        }
        format!("{}\n  {}\n{besides}", headline(violation), evidence.join("\n  "))
    }
}

fn headline(violation: &ViolationPicture) -> String {
    let phase = Phase::from_name(&violation.phase).unwrap_or(Phase::Operations);
    format!("VIOLATED {} {}", violation.invariant, phase.place_in_words(violation.operation))
}
