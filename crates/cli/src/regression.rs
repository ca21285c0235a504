//! A finding as a regression test: it fails while its bug exists, and passes after the fix.
//!
//! A fix changes which operations are possible, so the saved run alone shows little. `search` looks further.

mod defaults;
mod folder;
mod output;
mod search;
mod suite;

pub(crate) use folder::{scenarios_below, scenarios_in};
pub(crate) use suite::{SimilarOption, Suite};

use crate::lab::any::{AnyRegistration, AnyScenario};
use crate::lab::options::InvariantOptions;
use crate::lab::rules::{RuleOptions, Rules};
use crate::lab::{Exit, Failed, Lab};
use crate::report::Finding;
use defaults::AtDefaults;
use highwater_base::input;
use highwater_base::text::{published, shell_quoted, typed};
use highwater_engine::live::Hunt;
use highwater_engine::model::{Model, Scope};
use highwater_engine::result::{Cause, CheckResult, Gap};
use highwater_engine::run::{NO_PANIC, Scenario};
use highwater_engine::scenario::{Expectation, Found, text_in};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{Sequences, Source};
use highwater_registry::any::{AnyModel, AnyOperation};
use highwater_registry::similar::SimilarRuns;
use highwater_render::Picture;
use highwater_types::{PropertyId, Selection};
use search::{Effort, OpenBug, SearchResult};
use std::path::{Path, PathBuf};

/// Number of similar runs that are searched for a liveness property.
const ENDLESS_RUNS: u64 = 32;

/// Number of similar runs of which one must have a judged liveness test, if the saved run is exempt from its own.
const JUDGED_RUNS: u64 = 16;

/// The result of a regression test.
#[derive(Clone)]
pub(crate) struct Regression {
    /// The saved run, under the rules of the test.
    picture: Picture,
    /// The options that select these rules.
    options: String,
    /// Number of similar runs that were searched.
    runs: u64,
    /// Number of new runs that were searched, because the saved one no longer fits the code.
    searched: u64,
    /// Whether time ran out for further runs.
    is_cut_short: bool,
    /// The default number of nodes, if the finding has another, and the number of similar runs that had the default.
    at_defaults: Option<(u64, u64)>,
    /// Another finding that still fails, and whose bug a similar run has shown.
    other_bug: Option<String>,
    outcome: Outcome,
}

/// A finding whose saved run is clean, and whose similar runs are still to be tried.
pub(crate) struct Pending<'l> {
    registered: &'l AnyRegistration,
    path: PathBuf,
    /// The finding under the rules of the test, and under those of its file.
    file: AnyScenario,
    as_saved: Option<AnyScenario>,
    at_defaults: Option<AtDefaults>,
    expected: Expectation,
    /// The property that it has violated, and the checked ones.
    property: PropertyId,
    selection: Selection,
}

#[derive(Clone)]
enum Outcome {
    Passed,
    /// The saved run violates an invariant.
    Violated,
    /// A similar run violates the invariant of the finding.
    Moved(Box<Picture>),
    /// The saved endless run, or a similar one, violates this liveness property.
    Endless(String),
    Undecided(Gap),
    /// The code has changed too much for the saved run. This command looks for a new one.
    Outdated(String),
}

/// The saved run, and those that resemble it.
#[derive(Clone)]
struct Similar(Scenario<AnyModel>);

impl Source<AnyModel> for Similar {
    /// The first is the saved run itself, for the liveness properties, which a replay does not check.
    fn draw(&self, _seed: u64, index: u64, _buffer: Vec<AnyOperation>) -> Scenario<AnyModel> {
        let Scenario { model, start, operations } = &self.0;
        let near = SimilarRuns::usual(model).near;
        if index == 0 {
            self.0.clone()
        } else {
            self.0.with(near(model, (*start, operations), index))
        }
    }
}

impl Regression {
    /// Replays the finding in `path`. If something is pending, the test is undecided so far.
    pub(crate) fn replay<'l>(
        lab: &'l Lab,
        path: &Path,
        options: &RuleOptions,
        invariants: Option<&InvariantOptions>,
    ) -> Result<(Self, Option<Pending<'l>>), Failed> {
        let text = text_in(path)?;
        let ruled = options.parse(lab, path, text.as_bytes(), Rules::OfProgram)?;
        let (file, usual) = (&ruled.file, ruled.file.usual());
        let selection =
            invariants.map_or(Ok(usual), |it| it.selection(&file.scenario.model, usual))?;
        let picture = ruled.picture(input::name(path), selection);
        let registered = lab.author(path, text.as_bytes())?;
        let mut pending = None;
        let (runs, outcome) = match file.expectation {
            _ if !picture.violations.is_empty() => (0, Outcome::Violated),
            _ if file.cycle_from.is_some() => test_liveness(registered, file),
            _ if let Some(gap) =
                picture.result.gaps.iter().find(|it| it.cause == Cause::NothingTested) =>
            {
                (0, Outcome::Undecided(gap.clone()))
            }
            // Similar runs may still show the bug of a finding whose liveness test is not judged.
            _ if picture.result.deciding_gaps().any(|it| it.cause != Cause::NeverJudged)
                || picture.result.tested == 0 =>
            {
                (0, Outcome::Undecided(Cause::Limit.gap("checking was incomplete")))
            }
            Some(Expectation::Violated { property, .. }) if !selection.contains(property) => (
                0,
                Outcome::Undecided(
                    Cause::NothingTested.gap("the invariant that it violated is not checked"),
                ),
            ),
            Some(expected @ Expectation::Violated { property, .. }) => {
                let as_saved = AnyScenario::parse(&registered.model, path, text.as_bytes()).ok();
                let at_defaults = AtDefaults::of(lab, (path, &text), options, file);
                let (path, file) = (path.to_owned(), file.clone());
                pending = Some(Pending {
                    registered,
                    path,
                    file,
                    as_saved,
                    at_defaults,
                    expected,
                    property,
                    selection,
                });
                (0, Outcome::Undecided(Cause::Unfinished.gap("its similar runs were not tried")))
            }
            Some(Expectation::Clean) | None => {
                let gap = picture.result.deciding_gaps().next();
                (0, gap.map_or(Outcome::Passed, Outcome::unjudged))
            }
        };
        let options = options.typed();
        let test = Self {
            picture,
            options,
            runs,
            searched: 0,
            is_cut_short: false,
            at_defaults: None,
            other_bug: None,
            outcome,
        };
        Ok((test, pending))
    }

    /// The ways in which its saved run fails.
    fn open_bugs(&self) -> impl Iterator<Item = OpenBug> {
        self.picture.violations.iter().map(|it| OpenBug {
            file: self.picture.file.clone(),
            invariant: it.invariant.clone(),
            kind: it.kind.clone(),
        })
    }

    /// The test after its similar runs.
    fn finished(self, pending: &Pending<'_>, effort: &Effort<'_>) -> Result<Self, Failed> {
        let Pending { path, file, as_saved, property, .. } = pending;
        let result = search::search(pending, effort);
        let outcome = match &result.violating {
            Some(run) => save_moved(run, file.found, path)?,
            None if let Some(gap) = self.unjudged_check(pending) => Outcome::unjudged(gap),
            None if result.is_conclusive => Outcome::Passed,
            None if effort.share == Some(0) => Outcome::Undecided(
                Cause::Unfinished
                    .gap("its run no longer fits the code or the checks")
                    .closed_by("omit --similar 0, so that other runs are tried"),
            ),
            None if result.is_cut_short => Outcome::Undecided(
                Cause::Unfinished
                    .gap("its run no longer fits the code, and time ran out for others"),
            ),
            None => Outcome::Outdated(renewal(as_saved.as_ref().unwrap_or(file), *property, path)),
        };
        let SearchResult { similar: runs, searched, is_cut_short, other_bug, .. } = result;
        let at_defaults = pending.at_defaults.as_ref().map(|it| (it.nodes, result.at_defaults));
        Ok(Self { runs, searched, is_cut_short, at_defaults, other_bug, outcome, ..self })
    }

    /// The gap of the liveness test that has found the bug, if that test says nothing any longer.
    fn unjudged_check(
        &self,
        Pending { file, property, selection, .. }: &Pending<'_>,
    ) -> Option<&Gap> {
        (property.name() == PropertyId::Recovery.name()).then_some(())?;
        let gap = skipped_test(&self.picture)?;
        // After a fix, this run may end beyond the faults that the model claims to survive, while others do not.
        let is_judged = |index| {
            let scenario = Similar(file.scenario.clone()).draw(0, index, Vec::new());
            skipped_test(&Picture::checking(&AnyScenario::new(scenario), *selection)).is_none()
        };
        (gap.cause == Cause::NeverJudged || !(1..=JUDGED_RUNS).any(is_judged)).then_some(gap)
    }

    /// The number of similar runs.
    pub(crate) const fn runs(&self) -> u64 {
        self.runs
    }

    pub(crate) const fn is_cut_short(&self) -> bool {
        self.is_cut_short
    }

    pub(crate) fn file(&self) -> &str {
        &self.picture.file
    }

    /// The command that repeats the test, for a summary.
    pub(crate) fn command(&self) -> String {
        format!("{} replay --regression {}{}", published(), shell_quoted(self.file()), self.options)
    }

    /// What the test has found, and what it has left open.
    fn result(&self) -> CheckResult {
        let (findings, gap) = match &self.outcome {
            Outcome::Passed => (0, None),
            Outcome::Undecided(gap) => (0, Some(gap.clone())),
            Outcome::Outdated(command) => (
                0,
                Some(Cause::Unfinished.gap("its run no longer fits the code").closed_by(command)),
            ),
            Outcome::Violated | Outcome::Moved(_) | Outcome::Endless(_) => (1, None),
        };
        CheckResult {
            findings,
            tested: 1,
            gaps: gap.into_iter().collect(),
            ..CheckResult::default()
        }
    }

    pub(crate) fn exit(&self) -> Exit {
        self.result().verdict().into()
    }

    /// The run that violates an invariant, if there is one.
    pub(crate) fn failing(&self) -> Option<&Picture> {
        match &self.outcome {
            Outcome::Violated => Some(&self.picture),
            Outcome::Moved(picture) => Some(picture),
            Outcome::Passed
            | Outcome::Endless(_)
            | Outcome::Undecided(_)
            | Outcome::Outdated(_) => None,
        }
    }
}

impl Outcome {
    /// The outcome of a test whose liveness test has this gap.
    fn unjudged(Gap { subject, remedy, .. }: &Gap) -> Self {
        let gap = Cause::NeverJudged.gap("its liveness test was NOT JUDGED").because(subject);
        Self::Undecided(Gap { remedy: remedy.clone(), ..gap })
    }
}

/// The gap of a run's liveness test, if that was not judged.
fn skipped_test(picture: &Picture) -> Option<&Gap> {
    picture.unjudged.iter().find(|it| [Cause::NeverJudged, Cause::NotJudged].contains(&it.cause))
}

/// Shrinks a run that shows the bug of the finding in `path`, and saves it beside that.
fn save_moved(
    (scenario, target): &(Scenario<AnyModel>, Target),
    found: Option<Found>,
    path: &Path,
) -> Result<Outcome, Failed> {
    let Some(case) = Shrinker::new(*target, || true).shrink(scenario) else {
        let why = "a similar run was violated only once, so the model is not deterministic";
        return Err(Failed(format!("{}: {why}", path.display()), Exit::Nondeterministic));
    };
    let finding = Finding::new(&case, found);
    let folder = path.parent().unwrap_or(Path::new(""));
    // The test has failed, whether or not its folder can be written.
    let saved = finding.save(folder);
    let file = saved
        .map_or_else(|error| format!("an unsaved run ({error})"), |it| it.display().to_string());
    Ok(Outcome::Moved(Box::new(Picture::of(&finding.file).in_file(file.as_ref()))))
}

/// The search for a finding like `file`.
fn renewal(file: &AnyScenario, property: PropertyId, path: &Path) -> String {
    let model = &file.scenario.model;
    let parameters = model
        .parameters()
        .into_iter()
        .filter(|one| one.scope() == Scope::Model && one.is_told(model));
    let options: String = parameters
        .map(|one| format!(" --{} {}", one.option(), shell_quoted(&one.as_typed(model))))
        .collect();
    let folder = path.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    // A program may report a former panic under an invariant of its own.
    let only = if property == NO_PANIC {
        String::new()
    } else {
        format!(" --invariant {}", shell_quoted(property.name()))
    };
    let [name, folder] = [model.name(), &folder.to_string_lossy()].map(shell_quoted);
    let rules = RuleOptions::of(model).typed();
    format!("{} search --model {name}{options}{rules}{only} --for 10m --out {folder}", typed())
}

/// Continues an endless run and similar ones under all fairness conditions, and checks the liveness properties.
fn test_liveness(registered: &AnyRegistration, file: &AnyScenario) -> (u64, Outcome) {
    let Some(living) = &registered.living else {
        return (
            0,
            Outcome::Undecided(
                Cause::NothingTested.gap("it has no liveness properties to check an endless run"),
            ),
        );
    };
    let similar = Similar(file.scenario.clone());
    let sequences = Sequences::through(&[], move |_, _| Box::new(similar.clone()));
    let hunt = Hunt { seed: 0, sequences: ENDLESS_RUNS };
    let result = (living.hunt)(&file.scenario.model, &sequences, hunt, &|_| true, &|_| true);
    // A continuation takes turns, so it misses a cycle that needs a certain order.
    let has_cycle = file.cycle_from <= Some(file.scenario.operations.len());
    let outcome = match result.promises.iter().find(|kept| kept.is_broken()) {
        Some(broken) => Outcome::Endless(broken.promise.to_string()),
        None if has_cycle && file.comes_back() == Some(true) => Outcome::Undecided(
            Cause::Unfinished
                .gap("the cycle can still repeat; `live` decides whether that violates a property"),
        ),
        None if result.result().tested == 0 => Outcome::Undecided(
            Cause::NothingTested.gap("no endless run has tested a liveness property"),
        ),
        None => Outcome::Passed,
    };
    (result.sequences.saturating_sub(1), outcome)
}
