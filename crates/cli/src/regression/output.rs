//! The results of regression tests, as text and as JSON.

use super::{Outcome, Regression};
use crate::lab::Exit;
use crate::report::add_why_undecided;
use highwater_base::text::{counted, printable};
use highwater_engine::run::Phase;
use highwater_render::{Picture, with_story};
use serde_json::{Value, json};

/// The numbers of a run's refused operations, and of all.
fn refused_in(picture: &Picture) -> (usize, usize) {
    let operations = picture.steps.iter().filter(|step| step.number > Some(0));
    (operations.clone().filter(|step| step.refused).count(), operations.count())
}

impl Regression {
    fn word(&self) -> &'static str {
        match self.exit() {
            Exit::Clean => "passed",
            Exit::Violated => "FAILED",
            _ => "UNDECIDED",
        }
    }

    /// The checks that the saved run has skipped.
    pub(crate) fn not_judged(&self) -> Vec<&str> {
        self.picture.unjudged.iter().map(|it| it.subject.as_str()).collect()
    }

    pub(crate) fn reason(&self) -> String {
        let violated = self.failing().and_then(|picture| picture.violations.first());
        let violated = violated.map_or(String::new(), |it| {
            let phase = Phase::from_name(&it.phase).unwrap_or(Phase::Operations);
            format!("violates {} {}", it.invariant, phase.place_in_words(it.operation))
        });
        let title = &self.picture.title;
        match (&self.outcome, refused_in(&self.picture)) {
            (Outcome::Violated, _) => format!("{title} {violated}"),
            (Outcome::Moved(picture), _) => format!(
                "{title} is clean in this run, but the bug has moved, or there is a second one:\n  {} {violated}",
                printable(&picture.file)
            ),
            (Outcome::Endless(promise), _) => {
                format!("{title} violates {promise}; `live` shows how")
            }
            (Outcome::Undecided(gap), _) => {
                let remedy = gap.remedy.as_ref().map_or_default(|it| format!("\n  {it}"));
                format!("{title} violates nothing, but {}{remedy}", gap.words())
            }
            (Outcome::Outdated(command), (refused, all)) => {
                let cause = match refused {
                    0 => "it fails under the checks of its release".into(),
                    _ => format!("{refused} of its {all} operations no longer fit the code"),
                };
                format!(
                    "{title} violates nothing, but {cause}, and the file does not say how long a search for it \
                     takes.\n  Renew it, or delete it if this finds nothing:\n  {command}"
                )
            }
            (Outcome::Passed, _) => self.extent().join("\n  "),
        }
    }

    /// The lines that say what a passed test has tried.
    fn extent(&self) -> Vec<String> {
        let clean = format!("{} is clean in this run", self.picture.title);
        let similar = counted(self.runs, "similar one");
        let mut lines = match &self.other_bug {
            Some(other) => vec![
                format!("{clean}, and {similar} show no bug of its own"),
                format!(
                    "some fail as {} does, so they count for that test until it passes",
                    printable(other)
                ),
            ],
            None if self.runs > 0 => vec![format!("{clean}, and in {similar}")],
            None => vec![clean],
        };
        lines.extend(self.at_defaults.map(|(nodes, runs)| match (counted(nodes, "node"), runs) {
            (nodes, 0) => format!("NOT TRIED with the default of {nodes}; raise --similar"),
            (nodes, _) => format!("{runs} of them had the default of {nodes}, unlike the finding"),
        }));
        if let (refused @ 1.., all) = refused_in(&self.picture) {
            lines.push(format!(
                "{refused} of its {all} operations are refused, so this run alone shows little"
            ));
        }
        lines.extend(self.not_judged().iter().map(|it| format!("NOT JUDGED in this run: {it}")));
        if self.searched > 0 {
            let result =
                if self.other_bug.is_some() { "shows none either" } else { "is clean too" };
            lines.push(format!("a new search of {} {result}", counted(self.searched, "sequence")));
        }
        lines
    }

    /// The first failing run, and the result of each test.
    pub(crate) fn report(tests: &[Self], width: usize) -> String {
        let first = tests.iter().find_map(Self::failing);
        let told =
            |it: &Picture| with_story(it.coloured_text_of_a_finding(width), it, width) + "\n";
        let mut text = first.map_or(String::new(), told);
        for test in tests {
            text += &format!(
                "{} {}\n  {}\n",
                test.word(),
                printable(&test.picture.file),
                test.reason()
            );
        }
        let count = |exit| tests.iter().filter(|test| test.exit() == exit).count();
        let (passed, failed) = (count(Exit::Clean), count(Exit::Violated));
        text += &format!(
            "\n{}: {passed} passed, {failed} failed",
            counted(tests.len() as u64, "regression test")
        );
        match count(Exit::Undecided) {
            0 => text + "\n",
            undecided => format!("{text}, {undecided} undecided\n"),
        }
    }

    pub(crate) fn json(&self) -> Value {
        let (refused, operations) = refused_in(&self.picture);
        let violated = self.failing().and_then(|picture| picture.violations.first());
        let (moved_to, violated) = match &self.outcome {
            Outcome::Endless(promise) => (None, Some(promise)),
            Outcome::Moved(picture) => (Some(&picture.file), violated.map(|it| &it.invariant)),
            _ => (None, violated.map(|it| &it.invariant)),
        };
        let mut json = json!({
            "file": self.picture.file,
            "rules": self.picture.title,
            "result": self.word().to_lowercase(),
            "violated": violated,
            "operations": operations,
            "refused": refused,
            "similar_runs": self.runs,
            "searched_runs": self.searched,
            "moved_to": moved_to,
            "other_bug": self.other_bug,
            "not_judged": self.not_judged(),
        });
        add_why_undecided(&mut json, &self.result());
        json
    }
}
