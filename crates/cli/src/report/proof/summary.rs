//! What a proof shows, and what it leaves open.

use super::{ProofReport, bounds_of, never_succeeded, result_of};
use crate::lab::Exit;
use crate::report::Summary;
use crate::report::coverage::Named;
use crate::report::explore::configuration_of;
use crate::report::summary::Label;
use crate::report::survey::FindingPage;
use highwater_engine::any_network::{End, Rung};
use highwater_engine::model::Checked;
use highwater_engine::test_scope::Gap;
use highwater_render::{Cell, Survey};
use std::cmp::Reverse;

const ENDLESS: &str = "If that has no end, cap it in the node, leave it out of the node's identity, or bound its \
    cause, as in --operations write=1,timeout=2.";

const IDLE: &str = "Nodes that do nothing violate no invariant. Raise the bounds with --operations, or run `search` to see \
    why the clients wait.";

/// The most bounds that a screen lists of those that were cut short.
const LISTED_MAX: usize = 3;

impl<M: Checked> ProofReport<'_, M> {
    /// The result after this number of seconds.
    pub(crate) fn summary(&self, seconds: f64) -> Summary {
        let mut summary = Summary::new(self.conclusion());
        let effort = format!("in {seconds:.1} s: {}", self.effort());
        if matches!(self.exit(), Exit::Violated | Exit::Nondeterministic) {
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
        if largest.is_empty() {
            self.add_cut_short(&mut summary);
            self.add_unserved(&mut summary);
        } else {
            summary.fact("With", configuration_of(self.model, &["faults", "copies"]));
            self.add_gaps(&mut summary);
            self.ladder.terms.iter().for_each(|term| summary.note(term.clone()));
            summary.detail(format!("configuration: {}", self.configuration()));
        }
        if let Some(growth) = self.growth() {
            summary.then(&format!("{growth}. {ENDLESS}"));
        } else if self.is_idle() {
            summary.then(IDLE);
        } else if self.has_own_bounds && self.exit() == Exit::Clean {
            summary.then("Raise the bounds with --operations.");
        } else {
            summary.then("Give more time with --for, or your own bounds with --operations.");
        }
        summary
    }

    fn add_gaps(&self, summary: &mut Summary) {
        summary.names(Label::NotTested, &self.untested(false), None);
        self.add_unserved(summary);
        summary.names(Label::NotChecked, &self.not_checked(), None);
        let is_clean = self.exit() == Exit::Clean;
        if !is_clean {
            self.add_cut_short(summary);
        }
        summary.names(Label::LeftOut, &[self.left_out().join(", ")], Some("`search` tests these"));
        summary.add_scope(self.scope().gaps, &Named::read(&self.not_applicable()));
        if is_clean {
            self.add_cut_short(summary);
        }
        let [given, others, never] = self.situations();
        summary.unreached(&never);
        let cluster = format!("reached with {}", self.ladder.rungs[0].cluster);
        for (heading, names) in [(&*cluster, given), ("reached only in other clusters", others)] {
            if !names.is_empty() {
                summary.detail(format!("{heading}: {}", names.join("; ")));
            }
        }
    }

    fn add_unserved(&self, summary: &mut Summary) {
        let kinds = never_succeeded(self.given()).into_iter().map(|it| format!("any {it}"));
        summary.names(Label::NeverSucceeded, &kinds.collect::<Vec<_>>(), None);
    }

    fn add_cut_short(&self, summary: &mut Summary) {
        let rungs: Vec<_> = self.ended(End::CutShort).collect();
        let gap =
            |it: &Rung| Gap::new(bounds_of(it)).because(format!("cut short: {}", self.reason(it)));
        // Beside a proof, the first one shows where it ends.
        let listed = if self.exit() == Exit::Clean { 1 } else { LISTED_MAX };
        for (index, rung) in rungs.iter().enumerate() {
            if index < listed {
                summary.gap(Label::NotProved, gap(rung));
            } else {
                summary.detail(format!(
                    "NOT PROVED: {} (cut short: {})",
                    bounds_of(rung),
                    self.reason(rung)
                ));
            }
        }
    }

    pub(crate) fn html(&self, pages: &[FindingPage], seconds: f64) -> String {
        let mut survey = Survey::new("Any network", "proof");
        survey.links("Found", pages.iter().map(|one| (&*one.name, &*one.page)));
        let rows = self.ladder.rungs.iter().map(|rung| {
            let (words, is_bad) = (result_of(rung).to_owned(), rung.end != End::Proved);
            let [bounds, options] = [bounds_of(rung), rung.options.clone()].map(Cell::from);
            let [boxes, states] = [rung.boxes, rung.states].map(|it| Cell::from(it.to_string()));
            vec![bounds, Cell { words, is_bad, page: None }, boxes, states, options]
        });
        let head = ["bounds", "result", "boxes", "states", "options for these bounds alone"]
            .map(String::from);
        survey.table("Bounds", "The cheapest come first.", &head, &rows.collect::<Vec<_>>());
        self.summary(seconds).page(survey)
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
