//! The result of `explore --any-network`: its verdict, and its JSON.

mod summary;

use crate::lab::Exit;
use crate::report::Finding;
use crate::report::coverage::{NOT_APPLICABLE, TEST_SCOPE, not_applicable_json};
use crate::report::explore::{configuration_of, counterexample_json};
use crate::report::summary::scope_of;
use highwater_base::account::UNCHECKED;
use highwater_base::sort;
use highwater_base::text::{counted, cut, printable};
use highwater_engine::any_network::{End, Ladder, Rung, Task};
use highwater_engine::model::Checked;
use highwater_engine::run::NO_PANIC;
use highwater_engine::test_scope::{Gap, TestScope};
use highwater_engine::vocabulary::Claim;
use highwater_types::{PropertyId, Selection};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeSet;

const NETWORK: &str = "however messages are delayed, lost, duplicated or reordered";

const UNAUDITED: &str = "`Hash` omits them, and the proof assumes that they do not matter";

pub(crate) struct ProofReport<'r, M: Checked> {
    model: &'r M,
    ladder: &'r Ladder<M>,
    selection: Selection,
    has_own_bounds: bool,
    /// Whether the user has stopped it, and not a time limit.
    was_stopped: bool,
}

impl<'r, M: Checked> ProofReport<'r, M> {
    pub(crate) fn of(
        model: &'r M,
        task: &Task<'_>,
        ladder: &'r Ladder<M>,
        was_stopped: bool,
    ) -> Self {
        let has_own_bounds = task.operations.is_some();
        let selection =
            if ladder.only_assertions { task.selection.with(NO_PANIC) } else { task.selection };
        Self { model, ladder, selection, has_own_bounds, was_stopped }
    }

    fn ended(&self, end: End) -> impl Iterator<Item = &'r Rung> + use<'r, M> {
        self.ladder.rungs.iter().filter(move |it| it.end == end)
    }

    /// The properties of a selection, without `recovery`, which is about progress.
    fn names(&self, is_meant: impl Fn(PropertyId) -> bool) -> Vec<&'static str> {
        let all = self.model.properties().into_iter().chain([NO_PANIC]);
        let all = all.filter(|&it| it.index() != PropertyId::Recovery.index() && is_meant(it));
        all.map(|it| PropertyId::name(&it)).collect()
    }

    fn checked(&self) -> Vec<&'static str> {
        self.names(|it| self.selection.contains(it))
    }

    fn not_checked(&self) -> Vec<&'static str> {
        self.names(|it| self.model.usual_of_states().contains(it) && !self.selection.contains(it))
    }

    /// The reachability properties, or the others, whose condition has held in no proved rung.
    fn untested(&self, must_be_seen: bool) -> Vec<&'static str> {
        self.names(|it| {
            self.selection.without(NO_PANIC).contains(it)
                && self.model.must_be_seen().contains(it) == must_be_seen
                && self.ended(End::Proved).all(|rung| !rung.tested.contains(it))
        })
    }

    /// The proved rungs of the given cluster.
    fn given(&self) -> impl Iterator<Item = &'r Rung> {
        self.ended(End::Proved).filter(|it| it.cluster == self.ladder.rungs[0].cluster)
    }

    fn is_idle(&self) -> bool {
        self.given().next().is_some() && self.given().all(|it| it.is_idle)
    }

    /// A line with the kinds of requests that succeed in no proved rung of the given cluster, if there are any.
    pub(crate) fn unserved(&self) -> Option<String> {
        let kinds = never_succeeded(self.given());
        (!kinds.is_empty()).then(|| format!("NEVER SUCCEEDED: any {}", kinds.join(", any ")))
    }

    /// What keeps changing in the first rung that seems to be endless.
    pub(crate) fn growth(&self) -> Option<&'r str> {
        self.ladder.rungs.iter().find_map(|it| it.growth.as_deref())
    }

    pub(crate) fn exit(&self) -> Exit {
        self.verdict().0
    }

    /// The exit code, the verdict in a word, and the rest of its line.
    fn verdict(&self) -> (Exit, &'static str, String) {
        let (title, rungs, unseen) = (self.model.title(), &self.ladder.rungs, self.untested(true));
        let undecided = |why: &str| (Exit::Undecided, "undecided", format!("{why}, {title}"));
        if let Some(rung) = self.ended(End::Flawed).next() {
            (Exit::Nondeterministic, "nondeterministic", rung.reason.clone())
        } else if let Some((case, rung)) = self.ladder.counterexample.as_ref().zip(rungs.last()) {
            let (name, bounds) = (case.failure.property().name(), bounds_of(rung));
            (Exit::Violated, "violated", format!("{name}, {title}, with {bounds}"))
        } else if self.was_stopped {
            (Exit::Interrupted, "interrupted", format!("nothing was found so far, {title}"))
        } else if rungs[0].end != End::Proved {
            undecided(&format!("nothing is proved for {}", rungs[0].cluster))
        } else if self.checked().is_empty() {
            undecided("no invariant was checked")
        } else if self.is_idle() && unseen.is_empty() {
            undecided("no request succeeds within these bounds")
        } else if unseen.is_empty() {
            (Exit::Clean, "exhausted", format!("clean within these bounds, {title}"))
        } else if self.has_own_bounds {
            (
                Exit::Violated,
                "violated",
                format!("no state satisfies {}, {title}", unseen.join(", ")),
            )
        } else {
            undecided(&format!("no state within these bounds satisfies {}", unseen.join(", ")))
        }
    }

    /// The verdict, in one line.
    pub(crate) fn conclusion(&self) -> String {
        let (_, word, rest) = self.verdict();
        format!("{word}: {rest}")
    }

    /// The largest proved rungs of each cluster. Those with the most kinds of steps come first.
    pub(crate) fn largest(&self) -> Vec<Vec<&'r Rung>> {
        if self.checked().is_empty() || self.ended(End::Flawed).next().is_some() {
            return Vec::new();
        }
        let rungs = &self.ladder.rungs;
        let mut all: Vec<_> = rungs.iter().filter(|it| it.is_largest && !it.is_idle).collect();
        sort::by_key(&mut all, |rung| {
            let cluster = rungs.iter().position(|it| it.cluster == rung.cluster);
            (cluster, Reverse((rung.bounds.len(), rung.boxes + rung.states)))
        });
        all.chunk_by(|one, other| one.cluster == other.cluster).map(<[_]>::to_vec).collect()
    }

    /// What a rung proves.
    pub(crate) fn sentence(&self, rung: &Rung) -> String {
        let claim = match &self.checked()[..] {
            all if self.not_checked().is_empty() && all != [NO_PANIC.name()] => {
                "No invariant is violated".into()
            }
            [only] => format!("{only} holds"),
            some => format!("{} hold", listed(some)),
        };
        let settings = match &rung.settings[..] {
            [] => String::new(),
            all => format!(" (unlike the defaults: {})", all.join(", ")),
        };
        format!("{claim} with {}, {NETWORK}{settings}.", bounds_of(rung))
    }

    pub(crate) fn effort(&self) -> String {
        let states: u64 = self.ladder.rungs.iter().map(|it| it.states).sum();
        let sets = counted(self.ended(End::Proved).count() as u64, "set");
        let boxes = match self.ladder.rungs.iter().map(|it| it.boxes).sum::<u64>() {
            0 => String::new(),
            1 => "1 box and ".into(),
            boxes => format!("{boxes} boxes and "),
        };
        format!("{sets} of bounds, {boxes}{} visited", counted(states, "state"))
    }

    fn left_out(&self) -> Vec<&str> {
        let always = ["progress (recovery, load, failover)", "clocks"];
        always.into_iter().chain(self.ladder.left_out.iter().map(String::as_str)).collect()
    }

    fn not_applicable(&self) -> Value {
        let mut all = not_applicable_json(self.model, false).unwrap_or_else(|| json!({}));
        // Its remedy is for a plain exploration.
        for claim in Claim::ALL {
            all.as_object_mut().and_then(|it| it.shift_remove(claim.name()));
        }
        if let Some(what) = self.unaudited() {
            all[what] = format!("{UNCHECKED}{UNAUDITED}").into();
        }
        all
    }

    /// The fields that the identity of a node omits.
    fn unaudited(&self) -> Option<String> {
        let fields: BTreeSet<_> = self.ended(End::Proved).flat_map(|it| &it.unaudited).collect();
        let fields: Vec<_> = fields.iter().map(|it| format!("`{}`", printable(it))).collect();
        (!fields.is_empty()).then(|| format!("all values of {}", cut(&listed(&fields), 200)))
    }

    fn scope(&self) -> TestScope {
        let mut scope = scope_of(self.model, false).unwrap_or_default();
        scope.gaps.retain(|gap| Claim::ALL.iter().all(|claim| claim.name() != gap.subject));
        scope.gaps.splice(..0, self.unaudited().map(|what| Gap::new(what).because(UNAUDITED)));
        scope
    }

    /// The situations that the given cluster has reached, those that only others have, and the rest.
    fn situations(&self) -> [Vec<&'static str>; 3] {
        let all = self.ladder.situations.iter();
        let (given, rest): (_, Vec<&str>) =
            all.partition(|it| self.given().any(|rung| rung.reached.contains(it)));
        let (others, never) = rest
            .iter()
            .partition(|it| self.ended(End::Proved).any(|rung| rung.reached.contains(it)));
        [given, others, never]
    }

    fn reason<'a>(&self, rung: &'a Rung) -> &'a str {
        if self.was_stopped && rung.is_interrupted { "stopped" } else { &rung.reason }
    }

    fn configuration(&self) -> String {
        configuration_of(self.model, &["copies"])
    }

    pub(crate) fn json(&self, finding: Option<&Finding<M>>) -> Value {
        let rungs = self.ladder.rungs.iter().map(|rung| {
            json!({
                "bounds": bounds_of(rung),
                "options": rung.options,
                "result": result_of(rung),
                "reason": Some(self.reason(rung)).filter(|it| !it.is_empty()),
                "growth": rung.growth,
                "states": rung.states,
                "boxes": rung.boxes,
                "reached": rung.reached,
                "never_succeeded": never_succeeded([rung]),
            })
        });
        let mut json = json!({
            "format": "highwater-any-network/1",
            "verdict": self.verdict().1,
            "model": self.model.name(),
            "rules": self.model.title(),
            "configuration": self.configuration(),
            "proved": self.largest().concat().iter().map(|it| self.sentence(it)).collect::<Vec<_>>(),
            "rungs": rungs.collect::<Vec<_>>(),
            "counterexample": finding.map(counterexample_json),
            "left_out": self.left_out(),
            "never_reached": self.situations()[2],
            "never_succeeded": never_succeeded(self.given()),
            "not_tested": self.untested(false),
            "never_seen": self.untested(true),
            "not_checked": self.not_checked(),
            NOT_APPLICABLE: self.not_applicable(),
            TEST_SCOPE: self.scope(),
        });
        if self.largest().is_empty() {
            // These qualify a proof.
            for field in ["left_out", "never_reached", "not_tested", "never_seen"] {
                json[field] = json!([]);
            }
        }
        json
    }
}

/// The kinds of requests that some of these rungs have, and that succeed in none.
fn never_succeeded<'r>(rungs: impl IntoIterator<Item = &'r Rung>) -> Vec<&'static str> {
    let requests: Vec<_> = rungs.into_iter().flat_map(|it| &it.requests).copied().collect();
    let mut kinds = Vec::new();
    for &(kind, _) in &requests {
        if !requests.contains(&(kind, true)) && !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

fn result_of(rung: &Rung) -> &'static str {
    match rung.end {
        End::Proved => "exhausted",
        End::Violated => "violated",
        End::Flawed => "nondeterministic",
        _ => "cut short",
    }
}

fn bounds_of(rung: &Rung) -> String {
    listed(&[std::slice::from_ref(&rung.cluster), &rung.bounds].concat())
}

fn listed<S: std::borrow::Borrow<str>>(parts: &[S]) -> String {
    match parts {
        [first @ .., last] if !first.is_empty() => {
            format!("{} and {}", first.join(", "), last.borrow())
        }
        _ => parts.concat(),
    }
}
