//! Tests in one line: a search, and the replay of saved scenarios.

use crate::check;
use crate::lab::rules::RuleOptions;
use crate::lab::{Exit, Lab};
use crate::regression::{Regression, Suite, scenarios_in};
use crate::report::Coverage;
use anstream::adapter::strip_str;
use highwater_engine::model::{Checked, Model};
use highwater_engine::result::{CheckResult, Verdict};
use highwater_engine::search::SequenceOptions;
use highwater_render::{Picture, TEXT_WIDTH};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

impl Lab {
    /// Searches every model with this number of sequences, like the command `search --require-coverage`. A violation is
    /// shrunk, and saved in `folder` as a scenario file.
    ///
    /// # Panics
    /// If a property is violated or was never tested, if no operation was applied or a run reached a limit, if a
    /// model is faulty, or if there is no model.
    #[track_caller]
    pub fn check_search(&self, sequences: u64, folder: impl AsRef<Path>) {
        assert!(!self.models.is_empty(), "there is no model; register one with `Lab::model`");
        for registered in &self.models {
            let model = &registered.model;
            check::require_usable(model);
            let (source, lengths) =
                registered.sequences.source_of_usual_length(model, &SequenceOptions::default());
            let tally = match check::search(model, &source, 0, sequences, Some(folder.as_ref())) {
                Ok(tally) => tally,
                Err(failure) => panic!("{failure}"),
            };
            let (title, min, max) = (model.title(), lengths.start(), lengths.end());
            assert!(!model.usual().is_empty(), "{title} has no property to check");
            let coverage = Coverage::of(model, &tally, model.usual());
            let untested = [coverage.untested_of(&Value::Null), coverage.unmet_claims()].concat();
            let result = CheckResult { requires_coverage: true, ..coverage.result(&untested) };
            let gaps: String = result.why_undecided().iter().map(|it| format!("\n{it}")).collect();
            assert!(
                result.verdict() == Verdict::Clean,
                "{title} is undecided after {sequences} sequences, lengths {min} to {max}:{gaps}"
            );
        }
    }

    /// Replays every scenario file of a folder. A finding expects its violation, so this passes while the bug exists:
    /// see [`Lab::check_regressions`] for the opposite.
    ///
    /// # Panics
    /// If a run does not end as its file expects, if a file cannot be read, or if the folder has no scenario file.
    pub fn check_folder(&self, folder: impl AsRef<Path>) {
        let folder = folder.as_ref();
        let mut wrong = String::new();
        for file in &scenarios_in(self, folder).unwrap_or_else(|failed| panic!("{}", failed.0)) {
            let scenario = self.read(file).unwrap_or_else(|error| panic!("{error}"));
            let picture = Picture::of(&scenario);
            if picture.is_as_expected() != Some(true) {
                wrong.push_str(&format!("\n{}\n{}", file.display(), picture.text(TEXT_WIDTH)));
            }
        }
        assert!(wrong.is_empty(), "not as expected:\n{wrong}");
    }

    /// Runs the findings in a folder as regression tests, like the command `replay --regression`. A finding fails while
    /// its bug exists, and passes after the fix: it runs under the rules and the variant of the registered model, not
    /// those in its file, and neither its run nor one that resembles it may violate anything.
    ///
    /// # Panics
    /// If a finding fails or is undecided, if a file cannot be read, or if the folder has no scenario file.
    #[track_caller]
    pub fn check_regressions(&self, folder: impl AsRef<Path>) {
        let files = match scenarios_in(self, folder.as_ref()) {
            Ok(files) => files,
            Err(failed) => panic!("{}", failed.0),
        };
        let suite = Suite {
            files: &files,
            lab: self,
            replay: &|lab, file| Regression::replay(lab, file, &RuleOptions::default(), None),
            similar: None,
            time: None,
            proceed: &|| true,
            say: &|_| (),
            on_progress: &|_, _| (),
        };
        let mut tested = BTreeMap::new();
        if let Err(failed) =
            suite.run(&mut |index, test| test.map(|it| drop(tested.insert(index, it))))
        {
            panic!("{}", failed.0);
        }
        let tested: Vec<_> = tested.into_values().collect();
        let report = strip_str(&Regression::report(&tested, TEXT_WIDTH)).to_string();
        assert!(tested.iter().all(|one| one.exit() == Exit::Clean), "\n{report}");
        print!("{report}");
    }
}
