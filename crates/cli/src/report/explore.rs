//! The result of an exploration, as text and as JSON.

use crate::report::Finding;
use crate::report::coverage::{NOT_APPLICABLE, not_applicable_json, not_applicable_text};
use highwater_base::text::counted;
use highwater_engine::explore::{Exploration, Explored, Extent};
use highwater_engine::model::{Checked, Class, Parameter};
use highwater_engine::run::NO_PANIC;
use highwater_engine::scenario::ScenarioFile;
use highwater_render::{Picture, TEXT_WIDTH};
use highwater_types::{PropertyId, Selection};
use serde_json::{Map, Value, json};

/// The hint for an exploration that does not end.
pub(crate) const UNBOUNDED: &str = "if the states never end, bound them with --operations, or those of a state machine with `StateMachine::in_bounds`";

/// Maximum number of levels whose sizes are printed.
const LEVELS_SHOWN: usize = 200;

/// A finished exploration.
#[derive(Debug)]
pub struct ExploreReport<'e, M: Checked> {
    exploration: &'e Exploration<'e, M>,
    explored: &'e Explored<M>,
    findings: Vec<Finding<M>>,
    properties: Vec<PropertyId>,
    /// Whether the user stopped it, and not a time limit.
    was_stopped: bool,
}

impl<'e, M: Checked> ExploreReport<'e, M> {
    /// The report of an exploration.
    pub fn of(
        exploration: &'e Exploration<'e, M>,
        explored: &'e Explored<M>,
        was_stopped: bool,
    ) -> Self {
        let findings = explored.counterexamples.iter();
        let finding = |one: &highwater_engine::explore::Counterexample<M>| {
            Finding::of(ScenarioFile::new(one.scenario.clone()), &one.failure)
        };
        let properties = exploration.model.properties();
        Self {
            exploration,
            explored,
            findings: findings.map(finding).collect(),
            properties,
            was_stopped,
        }
    }

    /// The counterexamples, to be saved.
    pub fn findings(&self) -> &[Finding<M>] {
        &self.findings
    }

    /// The verdict, in one word.
    pub fn verdict(&self) -> &'static str {
        match self.explored.extent {
            _ if self.explored.unsound.is_some() => "nondeterministic",
            _ if self.is_violated() => "violated",
            Extent::Exhausted if self.is_clean() => "exhausted",
            Extent::Exhausted => "undecided",
            Extent::Interrupted if self.was_stopped => "interrupted",
            Extent::AtViolation
            | Extent::States
            | Extent::Depth
            | Extent::Memory
            | Extent::Interrupted => "budget reached",
        }
    }

    /// Whether all states were checked, and no problem was found.
    pub fn is_clean(&self) -> bool {
        self.explored.is_clean() && self.not_seen().is_empty() && self.overlooks().is_none()
    }

    /// The part of the state that the model deliberately omits from its identity.
    fn overlooks(&self) -> Option<&'static str> {
        self.exploration.model.overlooks()
    }

    /// Whether an invariant is violated, or no state satisfies a reachability property.
    pub fn is_violated(&self) -> bool {
        !self.findings.is_empty() || !self.never_seen().is_empty()
    }

    /// Reachability properties that no state satisfies, after a complete exploration.
    fn never_seen(&self) -> Vec<&'static str> {
        let counts = &self.explored.counts;
        let all_was_seen = self.explored.distinct() > 0 && counts.halted + counts.beyond == 0;
        if self.explored.extent != Extent::Exhausted || !all_was_seen {
            return Vec::new();
        }
        self.not_seen()
    }

    /// Reachability properties that were not satisfied.
    fn not_seen(&self) -> Vec<&'static str> {
        self.names(self.must_be_seen(), |property| !self.was_tested(property))
    }

    /// Reachability properties that were satisfied.
    fn seen(&self) -> Vec<&'static str> {
        self.names(self.must_be_seen(), |property| self.was_tested(property))
    }

    fn must_be_seen(&self) -> Selection {
        self.exploration.model.must_be_seen().and(self.explored.checked)
    }

    fn was_tested(&self, property: PropertyId) -> bool {
        self.explored.counts.tested[property.index()] > 0
    }

    fn names(
        &self,
        selection: Selection,
        is_meant: impl Fn(PropertyId) -> bool,
    ) -> Vec<&'static str> {
        let selected = selection.among(&self.properties).filter(|&one| is_meant(one));
        selected.map(|property| PropertyId::name(&property)).collect()
    }

    /// Classes of operations that the bounds allow, but that were never applied.
    fn never_applied(&self) -> Vec<&'static str> {
        let applied = |class: Class| {
            self.explored.counts.applied.get(class.0).is_some_and(|&times| times > 0)
        };
        let classes = self
            .exploration
            .model
            .facts()
            .classes
            .iter()
            .enumerate()
            .map(|(class, name)| (Class(class), *name));
        let offered = classes.filter(|&(class, _)| self.exploration.bounds.offers(class));
        offered.filter(|&(class, _)| !applied(class)).map(|(_, name)| name).collect()
    }

    /// Classes of operations that the model has, and that the bounds do not allow.
    fn left_out(&self) -> Vec<&'static str> {
        let Exploration { model, bounds, .. } = self.exploration;
        let classes = (0..).map(Class).zip(model.facts().classes);
        let left_out =
            classes.filter(|&(it, _)| !bounds.offers(it) && model.excludes(it).is_none());
        left_out.map(|(_, name)| *name).collect()
    }

    /// Checked properties whose premise never occurred, without reachability properties.
    fn not_tested(&self) -> Vec<&'static str> {
        let must_be_seen = self.exploration.model.must_be_seen();
        let is_open = |one| !self.was_tested(one) && !must_be_seen.contains(one);
        self.names(self.explored.checked, is_open)
    }

    /// Default properties that were not checked.
    fn not_checked(&self) -> Vec<&'static str> {
        let usual = self.exploration.model.usual_of_states();
        self.names(usual, |property| !self.explored.checked.contains(property))
    }

    /// The selected checks, and parts of them, that only the skipped second phase makes.
    fn skipped(&self) -> Vec<&'static str> {
        let Exploration { model, second_phase, .. } = *self.exploration;
        if second_phase || !model.run_facts().has_second_phase {
            return Vec::new();
        }
        let checked = self.names(self.explored.checked, |_| true);
        let all = [
            (PropertyId::Quiescence, true, "quiescence"),
            (
                PropertyId::Recovery,
                true,
                "recovery (progress, and committed entries that every node loses)",
            ),
            (
                PropertyId::AckedDurability,
                model.has_nodes(),
                "a part of acked-durability (acked-on-no-node: acknowledged writes that every node loses)",
            ),
        ];
        let skipped =
            all.into_iter().filter(|&(it, applies, _)| applies && checked.contains(&it.name()));
        skipped.map(|it| it.2).collect()
    }

    fn undecided(&self) -> Vec<&'static str> {
        self.names(self.explored.counts.undecided, |_| true)
    }

    /// The whole result as text.
    pub fn text(&self) -> String {
        let explored = self.explored;
        let mut text = String::new();
        for finding in &self.findings {
            let told = Picture::of(&finding.file).coloured_text_of_the_expected(TEXT_WIDTH);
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
            text.push_str(&format!("{told}\n{shorter}\n\n"));
        }
        text.push_str(&format!(
            "{} visited, {} generated, depth {} (1 for the initial state)\n",
            counted(explored.distinct(), "state"),
            explored.generated(),
            explored.levels.len()
        ));
        if explored.counts.beyond > 0 {
            let beyond = explored.counts.beyond;
            text.push_str(&format!(
                "{beyond} successors beyond the model's own bounds: checked, but not expanded\n"
            ));
        }
        let mut levels: Vec<_> = explored.levels.iter().map(u64::to_string).collect();
        if levels.len() > LEVELS_SHOWN {
            levels.splice(LEVELS_SHOWN / 2..levels.len() - LEVELS_SHOWN / 2, ["…".into()]);
        }
        text.push_str(&format!("states per level: {}\n", levels.join(" ")));
        text.push_str(&format!("bounds: {}\n", self.exploration.bounds));
        let configuration = configuration_of(self.exploration.model, &[]);
        if !configuration.is_empty() {
            text.push_str(&format!("configuration: {configuration}\n"));
        }
        let collisions = explored.collisions;
        text.push_str(&format!(
            "probability of a fingerprint collision: {:.1e} calculated, {:.1e} from the fingerprints\n",
            collisions.calculated, collisions.actual
        ));
        text.push_str(&self.soundness());
        let [never_applied, not_tested] = if explored.is_reduced {
            ["never applied, or left out", "not tested, or left out"]
        } else {
            ["NEVER APPLIED", "NOT TESTED"]
        };
        for (what, names) in [
            ("satisfied (reachability)", self.seen()),
            ("NEVER SATISFIED (reachability)", self.never_seen()),
            (never_applied, self.never_applied()),
            (not_tested, self.not_tested()),
            ("NOT CHECKED", self.not_checked()),
            ("UNDECIDED (a limit of the checker was reached)", self.undecided()),
        ] {
            if !names.is_empty() {
                text.push_str(&format!("{what}: {}\n", names.join(", ")));
            }
        }
        text.push_str(&not_applicable_text(
            &not_applicable_json(self.exploration.model, false).unwrap_or_default(),
        ));
        if self.exploration.model.run_facts().has_second_phase && !self.exploration.second_phase {
            text.push_str("quiescence and recovery were not checked\n");
        }
        text.push_str(&format!("\n{}\n", self.conclusion()));
        text
    }

    /// Whether the verdict relies on an audit.
    fn needs_audit(&self) -> bool {
        let Explored { extent, unsound, .. } = self.explored;
        *extent == Extent::Exhausted && unsound.is_none() && self.overlooks().is_none()
    }

    /// Number of audited states, if all were visited and the audit has passed.
    fn audited(&self) -> Option<u64> {
        let has_audit = || self.exploration.model.expander(self.exploration).has_audit();
        (self.needs_audit() && has_audit()).then(|| self.explored.audited())
    }

    /// A line on how far the model was audited, or on why it was not exhausted; may be empty.
    fn soundness(&self) -> String {
        let what = "audited for determinism and state identity";
        let Explored { extent, counts, unsound, .. } = self.explored;
        match self.audited() {
            Some(states) if states == self.explored.distinct() => format!("{what}: every state\n"),
            Some(states) => format!("{what}: {states} states, from every depth\n"),
            None if self.needs_audit() => format!("not {what}: the expander has no audit\n"),
            None if *extent != Extent::Exhausted
                && unsound.is_none()
                && counts.beyond == 0
                && !self.is_violated() =>
            {
                format!("{UNBOUNDED}\n")
            }
            None => String::new(),
        }
    }

    /// The verdict, and its caveats.
    fn conclusion(&self) -> String {
        let title = self.exploration.model.title();
        let explored = self.explored;
        let left = explored.unexpanded;
        if let Some(why) = &explored.unsound {
            return format!("nondeterministic: {why}");
        }
        match explored.extent {
            _ if self.is_violated() => {
                let found = self.findings.iter().map(|one| one.property.name());
                let names: Vec<_> = found.chain(self.never_seen()).collect();
                format!("violated: {}, {title}", names.join(", "))
            }
            Extent::Exhausted if self.is_clean() => {
                let mut checked = self.names(explored.checked, |_| true);
                checked.extend(explored.checked.contains(NO_PANIC).then(|| NO_PANIC.name()));
                let checked = checked.join(", ");
                let of = if self.not_checked().is_empty() && checked != NO_PANIC.name() {
                    String::new()
                } else {
                    format!(" of {checked}")
                };
                let all = if explored.is_reduced {
                    "Every violation within the bounds was looked for, except panics in equivalent orders, which \
                     partial-order reduction skips."
                } else {
                    "Every state within the bounds was checked."
                };
                let left_out = match self.left_out().join(", ") {
                    none if none.is_empty() => none,
                    names => format!("\nLEFT OUT by the bounds, see --operations: {names}"),
                };
                let skipped = match self.skipped().join(", ") {
                    none if none.is_empty() => none,
                    checks => format!("\nLEFT OUT by --no-second-phase: {checks}"),
                };
                format!("exhausted: clean{of}, {title}. {all}{left_out}{skipped}")
            }
            Extent::Exhausted if self.overlooks().is_some() => format!(
                "undecided: states that differ only in {} count as one, so some may have been missed, and their \
                 number depends on the order of the search, {title}",
                self.overlooks().unwrap_or_default()
            ),
            Extent::Exhausted if explored.distinct() == 0 => {
                format!("undecided: there is no initial state, {title}")
            }
            Extent::Exhausted if explored.checked.is_empty() => {
                format!("undecided: every state was visited, and nothing was checked, {title}")
            }
            Extent::Exhausted if explored.counts.halted > 0 => format!(
                "undecided: a limit of the model cut off {} paths, {title}",
                explored.counts.halted
            ),
            Extent::Exhausted if explored.is_cut_short() => format!(
                "undecided: {} states were beyond the model's own bounds, and partial-order reduction may have left out \
                 paths around them, {title}; explore without --por",
                explored.counts.beyond
            ),
            Extent::Exhausted if !explored.collisions.are_improbable() => format!(
                "undecided: a fingerprint collision may have hidden a state, {title}; use longer fingerprints, as \
                 with --fingerprint-bits 80"
            ),
            Extent::Exhausted if !self.not_seen().is_empty() => format!(
                "undecided: {} was not seen, and may be beyond the bounds of the model, {title}",
                self.not_seen().join(", ")
            ),
            Extent::Exhausted => {
                format!("undecided: the checker gave up somewhere, {title}")
            }
            extent => {
                let why = match extent {
                    Extent::States => "number of states",
                    Extent::Depth => "number of operations",
                    Extent::Memory => "memory",
                    Extent::Interrupted if self.was_stopped => "stopped by the user",
                    // `Exhausted` and `AtViolation` are handled above.
                    Extent::Interrupted | Extent::Exhausted | Extent::AtViolation => "time",
                };
                format!(
                    "{} ({why}): nothing found in the visited states, {title}; {left} visited states were not expanded",
                    self.verdict()
                )
            }
        }
    }

    /// The whole result as JSON.
    pub fn json(&self) -> Value {
        let explored = self.explored;
        let counterexample = self.findings.first().map(counterexample_json);
        let tested = explored.checked.among(&self.properties).map(|property| {
            (property.name().to_owned(), json!(explored.counts.tested[property.index()]))
        });
        let mut json = json!({
            "format": "highwater-explore/1",
            "verdict": self.verdict(),
            "model": self.exploration.model.name(),
            "rules": self.exploration.model.title(),
            "configuration": configuration_of(self.exploration.model, &[]),
            "bounds": self.exploration.bounds.to_string(),
            "reduced": explored.is_reduced,
            "distinct": explored.distinct(),
            "generated": explored.generated(),
            "depth": explored.levels.len(),
            "levels": explored.levels,
            "unexpanded": explored.unexpanded,
            "collision_probability": {
                "calculated": explored.collisions.calculated,
                "actual": explored.collisions.actual,
            },
            "counterexample": counterexample,
            "counterexamples": self.findings.len(),
            "tested": tested.collect::<Map<_, _>>(),
            "not_tested": self.not_tested(),
            "never_seen": self.never_seen(),
            "not_checked": self.not_checked(),
            "never_applied": self.never_applied(),
            "left_out": self.left_out(),
            "undecided": self.undecided(),
            "audited": self.audited(),
            "flaw": explored.unsound,
            "halted": explored.counts.halted,
            "beyond_bounds": explored.counts.beyond,
            "bytes": explored.bytes,
            "bytes_on_disk": explored.bytes_on_disk,
        });
        if let skipped @ [_, ..] = &self.skipped()[..] {
            json["skipped"] = skipped.into();
        }
        if let Some(reasons) = not_applicable_json(self.exploration.model, false) {
            json[NOT_APPLICABLE] = reasons;
        }
        json
    }
}

/// The parameters of a model in words, without the `omitted` ones.
pub(super) fn configuration_of<M: Checked>(model: &M, omitted: &[&str]) -> String {
    let is_told = |one: &Parameter<M>| one.is_told(model) && !omitted.contains(&one.name());
    let told = |one: Parameter<M>| format!("{} {}", one.heading(), one.in_words(model));
    model.own_parameters().into_iter().filter(is_told).map(told).collect::<Vec<_>>().join(", ")
}

pub(super) fn counterexample_json<M: Checked>(finding: &Finding<M>) -> Value {
    let scenario = &finding.file.scenario;
    let words = scenario.operations.iter().map(|one| scenario.model.operation_in_words(one));
    json!({
        "invariant": finding.property.name(),
        "ops": scenario.operations.len(),
        "operations": words.collect::<Vec<_>>(),
        "scenario": finding.file.to_value(),
    })
}
