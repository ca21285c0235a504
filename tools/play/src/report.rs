//! The result of a run, as text and as JSON.

use highwater_base::text::printable;
use highwater_registry::plan::{Action, ClusterView};
use serde::Serialize;
use serde_json::{Value, json};
use std::path::PathBuf;

/// The verdict on the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// A guarantee to clients is violated.
    Violated,
    /// Every guarantee to clients holds.
    Protected,
    /// The run shows neither.
    #[default]
    Undecided,
}

/// How far the system followed the model.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Course {
    /// To the end.
    #[default]
    AsModel,
    /// The system reached the same wrong state as the model. Clients may not notice.
    Wrong(String),
    /// Until its state differed from the model's.
    Differs(String),
    /// Until it refused a step.
    Refused(String),
    /// Until a step could not be forced.
    NotForced(String),
}

impl Course {
    /// The reason for a deviation; `None` without one.
    pub fn why(&self) -> Option<&str> {
        match self {
            Self::AsModel | Self::Wrong(_) => None,
            Self::Differs(why) | Self::Refused(why) | Self::NotForced(why) => Some(why),
        }
    }
}

/// The actions of a stage, the model's state after it, and the observed state.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Stage {
    /// The scenario's operations, from 1.
    pub operations: Vec<usize>,
    /// The operations, in words.
    pub words: String,
    /// The actions sent to the driver.
    pub actions: Vec<Action>,
    /// The model's state.
    pub expected: ClusterView,
    /// The last observed state of the stage.
    pub seen: ClusterView,
    /// Number of fields that both views have.
    pub compared: usize,
    /// How the views differ; null if they do not.
    pub differs: Option<String>,
}

/// The report shows at most this many violations, because one fault may cause the same violation in many logs.
const SHOWN_MAX: usize = 5;

/// A run of a scenario on a real system.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Played {
    /// The driver's name for the system.
    pub system: String,
    /// The verdict.
    pub verdict: Verdict,
    /// The reason for the verdict, in a sentence.
    pub reason: String,
    /// The violations.
    pub findings: Vec<String>,
    /// How far the system followed the model.
    pub way: Course,
    /// The stages, in order. The first is the start.
    pub stages: Vec<Stage>,
    /// The actions that ended all faults, before the last write and the last read.
    pub remedies: Vec<Action>,
    /// Facts that do not change the verdict.
    pub notes: Vec<String>,
    /// Whether the system finally accepted a write and returned it to a reader.
    pub is_served: bool,
    /// Copies of the nodes' folders, in the order in which they were made.
    pub folders: Vec<PathBuf>,
}

impl Played {
    /// As text.
    pub fn to_text(&self) -> String {
        let mut lines = Vec::new();
        if !self.system.is_empty() {
            lines.push(self.system.clone());
        }
        for (number, stage) in self.stages.iter().enumerate() {
            let way = match &stage.differs {
                Some(why) => format!("DIFFERS: {why}"),
                None if stage.compared == 0 => "done".into(),
                None => "as in the model".into(),
            };
            lines.push(format!("{number:>4}  {}: {way}", stage.words));
        }
        if !self.remedies.is_empty() {
            let remedies: Vec<_> = self.remedies.iter().map(Action::in_short).collect();
            lines.push(format!("      then all faults end: {}", remedies.join(", ")));
        }
        let verdict = match self.verdict {
            Verdict::Violated => "VIOLATED",
            Verdict::Protected => "protected",
            Verdict::Undecided => "undecided",
        };
        let reason = format!("{verdict}: {}", self.reason);
        if self.verdict == Verdict::Undecided {
            // If the driver failed, the last lines of its log follow.
            lines.extend(reason.lines().map(str::to_owned));
        } else {
            lines.push(reason);
        }
        let is_new = |finding: &&String| **finding != self.reason;
        let findings = self.findings.iter().take(SHOWN_MAX).filter(is_new);
        lines.extend(findings.chain(&self.notes).map(|finding| format!("      {finding}")));
        if let Some(more) = self.findings.len().checked_sub(SHOWN_MAX).filter(|&more| more > 0) {
            lines.push(format!("      and {more} more; --json shows all"));
        }
        lines.iter().map(|line| printable(line) + "\n").collect()
    }

    /// As JSON.
    pub fn to_json(&self) -> Value {
        json!({
            "format": "highwater-play/1",
            "system": self.system,
            "verdict": self.verdict,
            "reason": self.reason,
            "findings": self.findings,
            "notes": self.notes,
            "is_as_model": self.way.why().is_none(),
            "steps": self.stages,
            "remedies": self.remedies,
            "folders": self.folders,
        })
    }
}
