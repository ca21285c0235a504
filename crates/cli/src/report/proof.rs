//! The result of `explore --any-network`: its verdict, and its JSON.

mod gaps;
mod summary;

use crate::lab::Exit;
use crate::report::Finding;
use crate::report::coverage::NOT_APPLICABLE;
use crate::report::explore::{add_gaps, configuration_of, counterexample_json};
use crate::report::summary::reason_of;
use highwater_base::sort;
use highwater_base::text::{counted, cut, printable};
use highwater_engine::model::Checked;
use highwater_engine::result::{Cause, Verdict};
use highwater_engine::run::NO_PANIC;
use highwater_engine::test_scope::{Method, TestScope};
use highwater_registry::proof::{End, Ladder, Resource, Rung, Task};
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
    scope: TestScope,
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
        let scope = model.test_scope(Method::Proof);
        let mut report = Self { model, ladder, selection, scope, has_own_bounds, was_stopped };
        let unaudited =
            report.unaudited().map(|it| Cause::NotChecked.gap(it).because(UNAUDITED).listed());
        report.scope.gaps.splice(..0, unaudited);
        report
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

    /// The number of checked properties whose condition has held in some proved rung.
    fn tested(&self) -> usize {
        self.checked().len() - self.untested(false).len() - self.untested(true).len()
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
        self.result().verdict().into()
    }

    /// The verdict, in one word.
    fn word(&self) -> &'static str {
        match self.result().verdict() {
            Verdict::Clean => "exhausted",
            verdict => verdict.word(),
        }
    }

    /// The verdict, in one line.
    pub(crate) fn conclusion(&self) -> String {
        let (word, title, result) = (self.word(), self.model.title(), self.result());
        let rest = match (
            result.verdict(),
            self.ladder.counterexample.as_ref().zip(self.ladder.rungs.last()),
        ) {
            (Verdict::Nondeterministic, _) => {
                self.ended(End::Flawed).next().map_or_default(|it| it.reason.clone())
            }
            (Verdict::Violated, Some((case, rung))) => {
                format!("{}, {title}, with {}", case.failure.property().name(), bounds_of(rung))
            }
            (Verdict::Violated, None) => {
                format!("no state satisfies {}, {title}", self.untested(true).join(", "))
            }
            (Verdict::Interrupted, _) => format!("nothing was found so far, {title}"),
            (Verdict::Undecided, _) => {
                format!("{}, {title}", reason_of(&result).unwrap_or_default())
            }
            (Verdict::Clean, _) => format!("clean within these bounds, {title}"),
        };
        format!("{word}: {rest}")
    }

    /// The largest proved rungs of each cluster. Those with the most kinds of steps come first.
    pub(crate) fn largest(&self) -> Vec<Vec<&'r Rung>> {
        if self.tested() == 0 || self.ended(End::Flawed).next().is_some() {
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
        self.scope.left_to_search.iter().chain(&self.ladder.left_out).map(String::as_str).collect()
    }

    /// The fields that the identity of a node omits.
    fn unaudited(&self) -> Option<String> {
        let fields: BTreeSet<_> = self.ended(End::Proved).flat_map(|it| &it.unaudited).collect();
        let fields: Vec<_> = fields.iter().map(|it| format!("`{}`", printable(it))).collect();
        (!fields.is_empty()).then(|| format!("all values of {}", cut(&listed(&fields), 200)))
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
        if self.was_stopped && rung.lacks == Some(Resource::Time) {
            "stopped"
        } else {
            &rung.reason
        }
    }

    fn configuration(&self) -> String {
        configuration_of(self.model, &|it| it == "copies")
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
            "verdict": self.word(),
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
            NOT_APPLICABLE: {},
        });
        add_gaps(&mut json, &self.scope, &self.result());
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
