//! Models of any type, and their scenarios, as trait objects.

use crate::any::AnyModel;
use crate::guest::{Conform, Guest};
use crate::lab::ablate::Ablate;
use crate::lab::corpus::Corpus;
use crate::lab::explore::Explore;
use crate::lab::list::{Row, What};
use crate::lab::live::Live;
use crate::lab::nightly::Nightly;
use crate::lab::options::{InvariantOptions, ModelArguments, ModelOption, OptionHelp};
use crate::lab::search::{Calibration, Search};
use crate::lab::shrink::Shrink;
use crate::lab::{Exit, Failed, Lab, memory};
use crate::model::{Checked, Model, flaw};
use crate::picture::{Picture, trace_json, trace_text};
use crate::plan::{Plan, Unplayable};
use crate::run::{Scenario, run};
use crate::scenario::{FORMAT, Heading, Place, ScenarioError, ScenarioFile, text_in};
use crate::text::expected;
use crate::trace::{Fit, FitLimits, Trace};
use crate::walk::{self, Ahead, Goal};
use bytesize::ByteSize;
use highwater_invariants::Selection;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::path::Path;

/// A model of any type, with the operations that commands need.
pub(super) trait AnyGuest: Send + Sync {
    /// The registered model.
    fn as_any(&self) -> &Guest<AnyModel>;
    fn name(&self) -> &'static str;
    /// The name of its family. Models of one family have the same options.
    fn family(&self) -> String;
    /// The first error in the definition of the model, if there is one.
    fn flaw(&self) -> Option<String>;
    fn has_rules(&self) -> bool;
    /// Whether it has liveness properties.
    fn is_lively(&self) -> bool;
    /// The parameters as options, with their help if `is_shown`.
    fn options(&self, is_shown: bool) -> Vec<ModelOption>;
    /// The default bounds of an exploration; empty for no bounds.
    fn usual_bounds(&self) -> &'static str;
    fn rows(&self, what: What) -> Vec<Row>;
    fn golden(&self) -> Option<(&'static str, Conform)>;
    /// Whether a file with this heading is one of its scenarios.
    fn has_written(&self, heading: &Heading) -> bool;
    fn open(&self, file: &Path, bytes: &[u8]) -> Result<Box<dyn AnyScenario>, ScenarioError>;
    /// A scenario without operations.
    fn beginning(&self, given: &ModelArguments) -> Result<Box<dyn AnyScenario>, Failed>;
    /// Runs a scenario file, and returns the content of a trace file.
    fn record(
        &self,
        file: &Path,
        bytes: &[u8],
        invariants: &InvariantOptions,
    ) -> Result<String, Failed>;
    /// Translates a scenario file into a plan for a real system. Also returns the property that the model violates.
    fn plan(&self, file: &Path, bytes: &[u8]) -> Result<(Plan, Option<String>), Failed>;
    /// Searches for a run that matches a trace, within limits.
    fn fit(&self, trace: &Trace, limits: FitLimits) -> Result<Fit, Failed>;
    fn search(&self, search: &Search, given: &ModelArguments) -> Result<Exit, Failed>;
    /// Calibrates the estimates of short searches; `None` if interrupted.
    fn calibrate(
        &self,
        search: &Search,
        searches: u64,
        given: &ModelArguments,
    ) -> Result<Option<Calibration>, Failed>;
    fn explore(&self, explore: &Explore, given: &ModelArguments) -> Result<Exit, Failed>;
    fn ablate(&self, ablate: &Ablate, given: &ModelArguments) -> Result<Exit, Failed>;
    fn live(&self, live: &Live, given: &ModelArguments) -> Result<Exit, Failed>;
    fn shrink(&self, shrink: &Shrink, bytes: &[u8]) -> Result<Exit, Failed>;
    fn corpus(&self, corpus: &Corpus, given: &ModelArguments) -> Result<Exit, Failed>;
    fn nightly(&self, nightly: &Nightly, given: &ModelArguments, lab: &Lab)
    -> Result<Exit, Failed>;
}

impl AnyGuest for Guest<AnyModel> {
    fn as_any(&self) -> &Guest<AnyModel> {
        self
    }

    fn name(&self) -> &'static str {
        self.model.name()
    }

    fn family(&self) -> String {
        match self.family {
            "" => format!("the model {}", self.name()),
            family => family.to_owned(),
        }
    }

    fn flaw(&self) -> Option<String> {
        flaw(&self.model).or_else(|| {
            let unknown = self.sequences.unknown_among(self.model.facts().kinds)?;
            Some(format!(
                "a profile has a weight for {unknown:?}, which is not an operation of the model"
            ))
        })
    }

    fn has_rules(&self) -> bool {
        self.model.own_rules().iter().any(|rule| rule.is_on(&self.strict).is_some())
    }

    fn is_lively(&self) -> bool {
        self.living.is_some()
    }

    fn options(&self, is_shown: bool) -> Vec<ModelOption> {
        let explored = is_shown.then(|| self.model.for_exploration());
        let option = |one: crate::model::Parameter<AnyModel>| ModelOption {
            name: one.option(),
            model: self.model.name(),
            choices: one.choices(),
            scope: one.scope(),
            help: explored.as_ref().map(|explored| OptionHelp {
                words: with_choices(one.help(), one.choices()),
                heading: format!("Options of {}", AnyGuest::family(self)),
                defaults: [&self.model, &self.strict, explored].map(|model| one.in_words(model)),
            }),
        };
        self.model.own_parameters().into_iter().map(option).collect()
    }

    fn usual_bounds(&self) -> &'static str {
        self.model.facts().usual_bounds
    }

    fn rows(&self, what: What) -> Vec<Row> {
        crate::lab::list::rows(self, what)
    }

    fn golden(&self) -> Option<(&'static str, Conform)> {
        self.golden
    }

    fn has_written(&self, heading: &Heading) -> bool {
        let former = self.model.facts().former_formats.iter();
        let mut former =
            former.filter(|former| heading.format.as_ref().is_some_and(|it| it == former.name));
        let former = former.find_map(|former| former.model);
        match &heading.model {
            Some(model) => model == self.name(),
            None => former == Some(self.name()),
        }
    }

    fn open(&self, file: &Path, bytes: &[u8]) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        let scenario = ScenarioFile::parse(&self.model, file, bytes)?;
        Ok(Box::new(scenario))
    }

    fn beginning(&self, given: &ModelArguments) -> Result<Box<dyn AnyScenario>, Failed> {
        let model = given.configure(self.model.clone())?;
        Ok(Box::new(ScenarioFile::new(Scenario::new(model, Vec::new()))))
    }

    fn record(
        &self,
        file: &Path,
        bytes: &[u8],
        invariants: &InvariantOptions,
    ) -> Result<String, Failed> {
        let scenario = ScenarioFile::parse(&self.model, file, bytes)?;
        let selection = AnyScenario::selection(&scenario, invariants)?;
        Ok((self.tracing().record)(&scenario.scenario, selection))
    }

    fn plan(&self, file: &Path, bytes: &[u8]) -> Result<(Plan, Option<String>), Failed> {
        let scenario = ScenarioFile::parse(&self.model, file, bytes)?;
        let plan = self.plan(&scenario.scenario).map_err(|Unplayable { operation, why }| {
            let file = file.display();
            let words = format!("{file}: operation {operation} cannot be played: {why}");
            Failed(words, Exit::Undecided)
        })?;
        let verdict = run(&scenario.scenario, scenario.usual());
        let violated = verdict.failures.first().map(|one| one.property().name().to_owned());
        Ok((plan, violated))
    }

    fn fit(&self, trace: &Trace, limits: FitLimits) -> Result<Fit, Failed> {
        let mut file = json!({"format": FORMAT, "model": self.name(), "operations": []});
        if !trace.header.parameters.is_null() {
            file["parameters"] = trace.header.parameters.clone();
        }
        // By default, the model has as many nodes as the trace's header lists.
        let says_nodes = file["parameters"].get("nodes").is_some();
        if !says_nodes && self.model.own_parameters().iter().any(|one| one.name() == "nodes") {
            file["parameters"]["nodes"] = trace.header.nodes.len().into();
        }
        // The disabled rules in the header belong to the model that the header names.
        if trace.header.model.as_ref().is_none_or(|model| model == self.name()) {
            file["without"] = json!(trace.header.without);
        }
        let parsed = ScenarioFile::parse(&self.model, &trace.files[0], file.to_string().as_bytes());
        // Line and column refer to the generated file, not to the trace.
        let parsed = parsed.map_err(|error| {
            let (file, name) = (error.file.display(), self.name());
            let reason = error.reason;
            Failed::from(format!(
                "{file}:1: the model {name} cannot have these parameters: {reason}"
            ))
        });
        (self.tracing().fit)(&parsed?.scenario.model, trace, limits).map_err(|why| {
            let hint = "its first line can have \"parameters\", as scenario files do";
            Failed::from(format!("{}: {why}; {hint}", trace.files[0].display()))
        })
    }

    fn search(&self, search: &Search, given: &ModelArguments) -> Result<Exit, Failed> {
        search.run(self, given)
    }

    fn calibrate(
        &self,
        search: &Search,
        searches: u64,
        given: &ModelArguments,
    ) -> Result<Option<Calibration>, Failed> {
        let model = given.configure(self.strict.clone())?;
        let source = search.source(self, &model)?;
        Ok(search.calibrate(&model, &source, searches))
    }

    fn explore(&self, explore: &Explore, given: &ModelArguments) -> Result<Exit, Failed> {
        explore.run(self, given)
    }

    fn live(&self, live: &Live, given: &ModelArguments) -> Result<Exit, Failed> {
        live.run(self, given)
    }

    fn ablate(&self, ablate: &Ablate, given: &ModelArguments) -> Result<Exit, Failed> {
        ablate.run(self, given)
    }

    fn shrink(&self, shrink: &Shrink, bytes: &[u8]) -> Result<Exit, Failed> {
        shrink.run(self, bytes)
    }

    fn corpus(&self, corpus: &Corpus, given: &ModelArguments) -> Result<Exit, Failed> {
        corpus.run(self, given)
    }

    fn nightly(
        &self,
        nightly: &Nightly,
        given: &ModelArguments,
        lab: &Lab,
    ) -> Result<Exit, Failed> {
        nightly.run(self, given, lab)
    }
}

/// An option's help. Its choices are appended, unless the help mentions them all.
fn with_choices(help: &str, choices: &[&str]) -> String {
    if choices.iter().all(|choice| help.contains(choice)) {
        help.to_owned()
    } else {
        format!("{help}: {}", choices.join(" or "))
    }
}

/// A scenario file of any model.
pub(super) trait AnyScenario {
    /// The properties checked by default.
    fn usual(&self) -> Selection;
    /// The properties that the options select.
    fn selection(&self, invariants: &InvariantOptions) -> Result<Selection, Failed>;
    /// Runs the scenario with the properties in `selection`, and draws it.
    fn picture(&self, selection: Selection) -> Picture;
    /// Whether the endless part of the run returns to its first state; `None` if the run ends.
    fn comes_back(&self) -> Option<bool>;
    /// All events of the run, as text.
    fn trace_text(&self) -> String;
    /// All events of the run, as JSON.
    fn trace_json(&self) -> Result<Box<RawValue>, Failed>;
    /// The content of a scenario file, in the current format.
    fn to_json(&self) -> String;
    /// Keeps the first operations and appends others: see [`walk::going_on`].
    fn going_on(&self, keep: Option<usize>, take: &[usize])
    -> Result<Box<dyn AnyScenario>, String>;
    /// The default properties, plus those named in `besides`.
    fn checking(&self, besides: &[String]) -> Selection;
    /// The picture of the run without quiescence and recovery.
    fn picture_so_far(&self, selection: Selection) -> Picture;
    /// The operations that can follow, facts about the state, and the status of each property.
    fn here(&self, selection: Selection) -> Value;
    /// Looks a few operations ahead for a violation or for the user's goal.
    fn ahead(
        &self,
        selection: Selection,
        goal: &str,
        states: usize,
        go_on: &dyn Fn() -> bool,
    ) -> Result<Ahead, String>;
}

impl<M: Checked> AnyScenario for ScenarioFile<M> {
    fn usual(&self) -> Selection {
        Self::usual(self)
    }

    fn selection(&self, invariants: &InvariantOptions) -> Result<Selection, Failed> {
        invariants.selection(&self.scenario.model, Self::usual(self))
    }

    fn picture(&self, selection: Selection) -> Picture {
        Picture::checking(self, selection)
    }

    fn comes_back(&self) -> Option<bool> {
        Self::comes_back(self)
    }

    fn trace_text(&self) -> String {
        trace_text(self)
    }

    fn trace_json(&self) -> Result<Box<RawValue>, Failed> {
        Ok(trace_json(self)?)
    }

    fn to_json(&self) -> String {
        Self::to_json(self)
    }

    fn going_on(
        &self,
        keep: Option<usize>,
        take: &[usize],
    ) -> Result<Box<dyn AnyScenario>, String> {
        Ok(Box::new(walk::going_on(self, keep, take)?))
    }

    fn checking(&self, besides: &[String]) -> Selection {
        let known = self.scenario.model.properties().into_iter();
        let named = known.filter(|one| besides.iter().any(|name| name == one.name()));
        named.fold(Self::usual(self), Selection::with)
    }

    fn picture_so_far(&self, selection: Selection) -> Picture {
        let violated = walk::violated(&self.scenario, selection);
        let file = Self { expectation: None, ..self.clone() };
        // If the user saves this scenario, the file expects the violation.
        let file = violated.map_or(file.clone(), |failure| file.expecting(&failure));
        Picture::so_far(&file, selection)
    }

    fn here(&self, selection: Selection) -> Value {
        let scenario = &self.scenario;
        let (offers, over) = match walk::offers(scenario, selection) {
            Ok(offers) => (offers, None),
            Err(why) => (Vec::new(), Some(why)),
        };
        json!({
            "offers": offers,
            "over": over,
            "can_be_left": scenario.model.run_facts().has_second_phase,
            "statements": walk::statements_after(scenario),
            "checks": walk::checks(scenario, selection),
        })
    }

    fn ahead(
        &self,
        selection: Selection,
        goal: &str,
        states: usize,
        go_on: &dyn Fn() -> bool,
    ) -> Result<Ahead, String> {
        let goal = (!goal.trim().is_empty()).then(|| Goal::parse(goal)).transpose()?;
        Ok(walk::look_ahead(&self.scenario, selection, goal.as_ref(), states, go_on))
    }
}

impl Lab {
    /// The model with this name.
    pub(super) fn guest_named(&self, name: &str) -> Option<&dyn AnyGuest> {
        self.guests.iter().find(|guest| guest.name() == name).map(|guest| &**guest)
    }

    /// The error for an unknown model name, with suggestions.
    pub(super) fn unknown_model(&self, name: &str) -> String {
        let known = self.guests.iter().map(|guest| guest.name());
        format!("unknown model {name:?}; {}", expected(name, known))
    }

    /// Searches for a run of a model that matches a trace, among `states_max` states.
    ///
    /// # Errors
    /// If there is no such model, or the trace does not fit it.
    pub fn fit(&self, model: &str, trace: &Trace, states_max: usize) -> Result<Fit, Failed> {
        self.fit_within(model, trace, states_max, None)
    }

    /// Searches with a limit on the memory of the process; the default is three quarters of the available memory.
    ///
    /// # Errors
    /// If there is no such model, the trace does not fit it, or the limit exceeds the available memory.
    pub fn fit_within(
        &self,
        model: &str,
        trace: &Trace,
        states_max: usize,
        memory_max: Option<ByteSize>,
    ) -> Result<Fit, Failed> {
        let Some(guest) = self.guest_named(model) else {
            return Err(Failed::from(self.unknown_model(model)));
        };
        let memory = memory::budget(memory_max)? as u64;
        guest.fit(trace, FitLimits { states: states_max, memory })
    }

    /// Reads a scenario file of any model, or standard input for `-`.
    pub(super) fn read(&self, file: &Path) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        self.parse(file, text_in(file)?.as_bytes())
    }

    /// Parses a scenario file of any model; errors name `file`.
    pub(super) fn parse(
        &self,
        file: &Path,
        bytes: &[u8],
    ) -> Result<Box<dyn AnyScenario>, ScenarioError> {
        self.author(file, bytes)?.open(file, bytes)
    }

    /// The model that a scenario file belongs to.
    pub(super) fn author(&self, file: &Path, bytes: &[u8]) -> Result<&dyn AnyGuest, ScenarioError> {
        let text = crate::scenario::text_of(file, bytes)?;
        let heading = Heading::of(text);
        if let Some(guest) = self.guests.iter().find(|guest| guest.has_written(&heading)) {
            return Ok(&**guest);
        }
        let unknown = heading.model.as_ref().and_then(Value::as_str);
        let Some(unknown) = unknown else {
            // The file names no model: the first model's parser reports the exact error.
            let first = self.guests.first().map(|guest| &**guest);
            let no_model =
                || ScenarioError::new(file, Place::default(), "this program has no models");
            return first.ok_or_else(no_model);
        };
        Err(crate::scenario::error_at(file, text, "model", self.unknown_model(unknown)))
    }
}
