//! What a proof shows, and what it leaves open.

use super::{ProofReport, bounds_of, result_of};
use crate::lab::typed::Typed;
use crate::report::FindingRow;
use crate::report::explore::configuration_of;
use crate::report::{Summary, is_fault_parameter};
use highwater_engine::model::Checked;
use highwater_engine::result::Verdict;
use highwater_registry::proof::{End, Resource, Rung};
use highwater_render::{Cell, Survey};
use std::cmp::Reverse;

const ENDLESS: &str = "If that has no end, cap it in the node, leave it out of the node's identity, or bound its \
    cause, as in --operations write=1,timeout=2.";

const IDLE: &str = "Nodes that do nothing violate no invariant. Raise the bounds with --operations, or run `search` to see \
    why the clients wait.";

impl<M: Checked> ProofReport<'_, M> {
    /// The result after this number of seconds.
    pub(crate) fn summary(&self, seconds: f64, typed: &Typed) -> Summary {
        let result = self.result();
        let verdict = result.verdict();
        let mut summary = Summary::new(result, self.conclusion());
        let effort = format!("in {seconds:.1} s: {}", self.effort());
        if matches!(verdict, Verdict::Violated | Verdict::Nondeterministic) {
            summary.fact("Tested", effort);
            return summary;
        }
        let largest = self.largest().concat();
        if let Some((&first, others)) = largest.split_first() {
            summary.lead(self.sentence(first));
            summary.fact("Also with", furthest(first, others));
            for rung in others {
                summary.detail(format!("The same holds with {}.", bounds_of(rung)));
            }
        }
        summary.fact("Tested", effort);
        self.cut_short().skip(self.listed()).for_each(|it| summary.detail(it.to_string()));
        if !largest.is_empty() {
            summary.fact("With", configuration_of(self.model, &is_fault_parameter));
            self.add_reached(&mut summary);
            self.ladder.terms.iter().for_each(|term| summary.note("Note", term.clone()));
            summary.detail(format!("configuration: {}", self.configuration()));
        }
        self.add_next(&mut summary, verdict, typed, seconds);
        summary
    }

    fn add_next(&self, summary: &mut Summary, verdict: Verdict, typed: &Typed, seconds: f64) {
        let cut_short = self.ended(End::CutShort).next();
        let lower = "Lower the bounds with --operations, or";
        let again = |omitted, further: &str| typed.again("explore", &[omitted], further);
        let (step, command) = match cut_short.and_then(|it| it.lacks) {
            _ if let Some(growth) = self.growth() => {
                return summary.then(&format!("{growth}. {ENDLESS}"));
            }
            _ if self.is_idle() => return summary.then(IDLE),
            _ if self.has_own_bounds && verdict == Verdict::Clean => (
                "Raise the bounds with --operations, or try longer runs:".into(),
                typed.instead("search", "--for 1m"),
            ),
            Some(Resource::Memory) if typed.has("max-memory") => {
                (format!("{lower} allow all free memory:"), again("max-memory", ""))
            }
            Some(Resource::States) if typed.has("max-states") => {
                (format!("{lower} allow more states:"), again("max-states", ""))
            }
            Some(Resource::Memory | Resource::States) => {
                return summary.then(
                    "Larger bounds do not fit this machine; choose your own with --operations.",
                );
            }
            Some(Resource::Time) if self.has_own_bounds => {
                (format!("{lower} let it run to its end:"), again("for", ""))
            }
            None if self.has_own_bounds || verdict == Verdict::Undecided && cut_short.is_none() => {
                return summary.then("Close the first gap, and prove it again.");
            }
            Some(Resource::Time) | None => {
                let minutes = (seconds * 10.0 / 60.0).round().max(10.0);
                (
                    "Give your own bounds with --operations, or more time:".into(),
                    again("for", &format!("--for {minutes}m")),
                )
            }
        };
        summary.then(&step);
        summary.command(command);
    }

    fn add_reached(&self, summary: &mut Summary) {
        let [given, others, _] = self.situations();
        let cluster = format!("reached with {}", self.ladder.rungs[0].cluster);
        for (heading, names) in [(&*cluster, given), ("reached only in other clusters", others)] {
            if !names.is_empty() {
                summary.detail(format!("{heading}: {}", names.join("; ")));
            }
        }
    }

    pub(crate) fn html(&self, findings: &[FindingRow], seconds: f64, typed: &Typed) -> String {
        let mut survey = Survey::new("Any network", "proof");
        let rows = self.ladder.rungs.iter().map(|rung| {
            let (words, is_bad) = (result_of(rung).to_owned(), rung.end != End::Proved);
            let [bounds, options] = [bounds_of(rung), rung.options.clone()].map(Cell::from);
            let [boxes, states] = [rung.boxes, rung.states].map(|it| Cell::from(it.to_string()));
            vec![bounds, Cell { is_bad, ..words.into() }, boxes, states, options]
        });
        let head = ["bounds", "result", "boxes", "states", "options for these bounds alone"]
            .map(String::from);
        survey.table("Bounds", "The cheapest come first.", &head, &rows.collect::<Vec<_>>());
        self.summary(seconds, typed).page(findings, survey)
    }
}

/// The bounds of the rung that adds most to `first`, by situations and invariants, and the number of the others.
fn furthest(first: &Rung, others: &[&Rung]) -> String {
    let news = |rung: &Rung| {
        let reached = rung.reached.iter().filter(|it| !first.reached.contains(it));
        reached.count() + (rung.tested.bits() & !first.tested.bits()).count_ones() as usize
    };
    let Some(best) = others.iter().min_by_key(|it| Reverse(news(it))) else { return String::new() };
    match others.len() - 1 {
        0 => bounds_of(best),
        more => format!("{}; --show-coverage lists {more} more", bounds_of(best)),
    }
}
