//! `replay --regression`: runs findings as tests.

use super::{Replay, require_sound_program};
use crate::lab::output::{error, print, width};
use crate::lab::{Exit, Failed, Lab};
use crate::regression::{Regression, Suite};
use highwater_base::parallel::lock;
use highwater_base::stop;
use highwater_base::text::counted;
use highwater_engine::watch::{Unfinished, rescuing};
use indicatif::{ProgressBar, ProgressStyle};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Mutex;

impl Replay {
    pub(super) fn test(&self, lab: &Lab, files: &[PathBuf]) -> Result<Exit, Failed> {
        let bar = progress_bar();
        let results = Mutex::new(BTreeMap::new());
        let tested = || lock(&results).values().cloned().collect::<Vec<Regression>>();
        let replaying = Mutex::new(None);
        let suite = Suite {
            files,
            lab,
            replay: &|lab, file| {
                *lock(&replaying) = Some(file.to_owned());
                let replayed = Regression::replay(lab, file, &self.rules, Some(&self.invariants));
                *lock(&replaying) = None;
                replayed
            },
            similar: self.similar.similar,
            time: None,
            proceed: &|| true,
            // A failure to print shows at the end.
            say: &|line| if self.json { error(line) } else { drop(print(&format!("{line}\n"))) },
            on_progress: &|done, all| {
                bar.set_length(all);
                bar.set_position(done);
            },
        };
        let on_result = |index: usize, test: Result<Regression, Failed>| {
            let test = test?;
            if test.exit() != Exit::Violated {
                require_sound_program(&files[index])?;
            }
            lock(&results).insert(index, test);
            Ok(())
        };
        // A step that does not end leaves the earlier results as they are.
        let rescue = |_: &Unfinished, _| {
            bar.finish_and_clear();
            let tested = tested();
            let ended = self.report(&tested).map(|exit| exit.and(Exit::Undecided));
            if let Some(file) = &*lock(&replaying) {
                let later = counted((files.len() - tested.len() - 1) as u64, "later test");
                error(&format!("{}: undecided, and {later} not run", file.display()));
            }
            Exit::code_of(ended)
        };
        let ended = rescuing(|| suite.run(&mut { on_result }), &rescue);
        bar.finish_and_clear();
        let tested = tested();
        let count = |exit| tested.iter().filter(|it| it.exit() == exit).count();
        if ended.is_err() && count(Exit::Violated) > 0 && stop::failure().is_some() {
            let untested = files.len() - count(Exit::Violated) - count(Exit::Clean);
            let untested = counted(untested as u64, "test");
            error(&format!("{untested} without a result, because the program has failed"));
        } else {
            ended?;
        }
        self.report(&tested)
    }

    fn report(&self, tested: &[Regression]) -> Result<Exit, Failed> {
        if self.json {
            print(&tested.iter().map(|one| format!("{}\n", one.json())).collect::<String>())?;
        } else {
            print(&format!("\n{}", Regression::report(tested, width())))?;
        }
        Ok(tested.iter().map(Regression::exit).fold(Exit::Clean, Exit::and))
    }
}

/// It is drawn on stderr, from the first similar run on, and only on a terminal.
fn progress_bar() -> ProgressBar {
    let style = ProgressStyle::with_template("{bar:30} {pos} of {len} similar runs, {eta} left");
    ProgressBar::no_length().with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}
