//! The result of an exploration as text.

use super::{ExploreReport, configuration_of};
use crate::lab::typed::Typed;
use crate::report::FindingRow;
use crate::report::summary::{ROOM, reason_of};
use crate::report::survey::counts_of_exploration;
use crate::report::{Summary, is_fault_parameter};
use highwater_base::text::{counted, shell_quoted};
use highwater_engine::explore::{Explored, Extent};
use highwater_engine::model::Checked;
use highwater_engine::result::{CheckResult, Verdict};
use highwater_engine::run::NO_PANIC;
use highwater_render::{Picture, TEXT_WIDTH};

/// The hint for an exploration that does not end.
pub(crate) const UNBOUNDED: &str =
    "if the states never end, bound them with --operations, or by the bounds of a state machine";

const ALL_STATES: &str = "Every state within the bounds was checked.";
const ALL_VIOLATIONS: &str = "Every violation within the bounds was looked for, except panics in equivalent orders, \
    which partial-order reduction skips.";

/// Maximum number of levels whose sizes are printed.
const LEVELS_SHOWN: usize = 200;

impl<M: Checked> ExploreReport<'_, M> {
    /// The whole result as text.
    pub fn text(&self) -> String {
        self.runs_in_words() + &self.summary(None, &Typed::default()).whole_text()
    }

    /// The counterexamples; may be empty.
    pub(crate) fn runs_in_words(&self) -> String {
        let explored = self.explored;
        let mut text = String::new();
        for finding in &self.findings {
            let words = Picture::of(&finding.file).coloured_text_of_the_expected(TEXT_WIDTH);
            let (operations, name) =
                (finding.file.scenario.operations.len(), finding.property.name());
            let shorter = if explored.is_shortest() && self.overlooks().is_none() {
                format!(
                    "No sequence of fewer than {operations} operations within the bounds violates {name}."
                )
            } else {
                "There may be a shorter sequence: the exploration ended too early to tell."
                    .to_string()
            };
            text.push_str(&format!("{words}\n{shorter}\n\n"));
        }
        text
    }

    /// The page of the result, after this number of seconds.
    pub(crate) fn html(&self, findings: &[FindingRow], seconds: f64, typed: &Typed) -> String {
        self.summary(Some(seconds), typed)
            .page(findings, counts_of_exploration(&self.json(), findings))
    }

    /// What the exploration has checked in this number of seconds, and what is left.
    pub(crate) fn summary(&self, seconds: Option<f64>, typed: &Typed) -> Summary {
        let (explored, model) = (self.explored, self.exploration.model);
        let result = self.result();
        let verdict = result.verdict();
        let mut summary = Summary::new(result.clone(), self.headline(&result));
        if verdict == Verdict::Clean {
            summary.lead(if explored.is_reduced { ALL_VIOLATIONS } else { ALL_STATES }.into());
        }
        let time = seconds.map_or(String::new(), |seconds| format!("in {seconds:.1} s: "));
        if let Some(seconds) = seconds {
            summary.detail(format!("{:.0} states/s", explored.distinct() as f64 / seconds));
        }
        let (states, generated) = (counted(explored.distinct(), "state"), explored.generated());
        let depth = explored.levels.len();
        summary.fact(
            "Tested",
            format!("{time}{states} visited, {generated} generated, depth {depth}"),
        );
        // `--operations` takes this list with or without blanks.
        let bounds = self.exploration.bounds.to_string();
        summary
            .fact("Bounds", if bounds.len() > ROOM { bounds.replace(',', ", ") } else { bounds });
        summary.fact(
            "With",
            configuration_of(model, &|it| model.facts().has_nodes && is_fault_parameter(it)),
        );
        summary.fact("Satisfied", self.seen().join(", "));
        match verdict {
            Verdict::Violated | Verdict::Nondeterministic => {}
            Verdict::Clean => {
                summary.then("Raise the bounds with --operations, or try longer runs:");
                summary.command(typed.instead("search", "--for 1m"));
            }
            Verdict::Undecided | Verdict::Interrupted => self.add_next(&mut summary, typed),
        }
        self.add_counts(&mut summary);
        summary
    }

    /// How to finish the exploration.
    fn add_next(&self, summary: &mut Summary, typed: &Typed) {
        let (step, omitted, further) = match self.explored.extent {
            Extent::Exhausted | Extent::AtViolation => {
                return summary.then("Close the first gap, and explore again.");
            }
            Extent::States => ("allow more states", "max-states", ""),
            Extent::Depth => ("allow longer runs", "max-depth", ""),
            Extent::Interrupted => ("let it run to its end", "for", ""),
            Extent::Memory if typed.has("disk") || typed.has("resume") => {
                ("allow more memory", "max-memory", "")
            }
            Extent::Memory => ("spill states to the disk", "", "--disk states"),
        };
        if self.explored.counts.beyond == 0 {
            summary.note("Note", UNBOUNDED.into());
        }
        summary.then(&format!("Lower the bounds with --operations, or {step}:"));
        // A folder that has a checkpoint is resumed.
        summary.command(match typed.value("disk") {
            Some(folder) => typed.again(
                "explore",
                &[omitted, "disk"],
                &format!("--resume {}", shell_quoted(folder)),
            ),
            None => typed.again("explore", &[omitted], further),
        });
    }

    fn add_counts(&self, summary: &mut Summary) {
        let Explored { levels, collisions, .. } = self.explored;
        let what = "audited for determinism and state identity";
        match self.audited() {
            Some(states) if states == self.explored.distinct() => {
                summary.note("Audit", format!("{what}: every state"));
            }
            Some(states) => {
                summary.note("Audit", format!("{what}: {states} states, from every depth"));
            }
            None => {}
        }
        let mut levels: Vec<_> = levels.iter().map(u64::to_string).collect();
        if levels.len() > LEVELS_SHOWN {
            levels.splice(LEVELS_SHOWN / 2..levels.len() - LEVELS_SHOWN / 2, ["…".into()]);
        }
        summary.note("Hashes", format!(
            "probability of a fingerprint collision: {:.1e} calculated, {:.1e} from the fingerprints",
            collisions.calculated, collisions.actual
        ));
        summary.detail(format!("states per level: {}", levels.join(" ")));
        let configuration = configuration_of(self.exploration.model, &|_| false);
        if !configuration.is_empty() {
            summary.detail(format!("configuration: {configuration}"));
        }
    }

    /// The verdict, and its caveats.
    fn headline(&self, result: &CheckResult) -> String {
        let (explored, title) = (self.explored, self.exploration.model.title());
        let (word, reason) = (self.verdict(), reason_of(result).unwrap_or_default());
        match result.verdict() {
            Verdict::Nondeterministic => {
                format!("{word}: {}", explored.unsound.as_deref().unwrap_or_default())
            }
            Verdict::Violated => {
                let found = self.findings.iter().map(|one| one.property.name());
                let names: Vec<_> = found.chain(self.never_seen()).collect();
                format!("{word}: {}, {title}", names.join(", "))
            }
            Verdict::Clean => {
                let mut checked = self.names(explored.checked, |_| true);
                checked.extend(explored.checked.contains(NO_PANIC).then(|| NO_PANIC.name()));
                let checked = checked.join(", ");
                let is_usual = self.not_checked().is_empty() && checked != NO_PANIC.name();
                let of = if is_usual { String::new() } else { format!(" of {checked}") };
                format!("{word}: clean{of}, {title}")
            }
            Verdict::Undecided if explored.extent == Extent::Exhausted => {
                format!("{word}: {reason}, {title}")
            }
            Verdict::Undecided | Verdict::Interrupted => {
                let why = if result.is_interrupted { "stopped by the user" } else { &reason };
                format!("{word} ({why}): nothing found in the visited states, {title}")
            }
        }
    }
}
