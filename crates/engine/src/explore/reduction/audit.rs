//! Tests the declarations of a model on random walks.

use crate::explore::audited::satisfied;
use crate::explore::node::{Node, Space};
use crate::explore::reduction::{Reduction, not_listed};
use crate::model::{Checked, Footprint, Places, Words};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_types::{Findings, Selection};

/// Number of walks, and the maximum number of operations in each.
const WALKS: u64 = 256;
const OPERATIONS_MAX: usize = 64;

/// Returns the first wrong declaration of the model that the reduction relies on, if there is one.
pub(in crate::explore) fn audit<M: Checked>(
    space: &Space<'_, M>,
    reduction: &Reduction<M>,
) -> Option<String> {
    // Renamed states count as different here.
    let space = Space { symmetries: &[], ..*space };
    let model = space.model;
    let selection = reduction.selection;
    let roots = Node::initial(model, selection, &mut Findings::default());
    if roots.is_empty() {
        return None;
    }
    (0..WALKS).find_map(|index| {
        let mut dice = Dice::new(0, index);
        let root = &roots[dice.below(roots.len() as u32) as usize];
        let mut findings = Findings::default();
        model.watch(&root.state, selection, &mut findings);
        let walk = RandomWalk::new(&space, reduction, root.clone(), &findings);
        // Panics are left to the exploration.
        caught(|| walk.run(&mut dice)).ok().flatten()
    })
}

/// A walk, and all declarations on it that must remain true.
struct RandomWalk<'w, M: Checked> {
    space: &'w Space<'w, M>,
    reduction: &'w Reduction<M>,
    node: Node<M>,
    /// The last declared footprint of each operation.
    footprints: Vec<Footprint>,
    /// For each disabled operation: the sets of places that it waits for, as declared. A set is removed when one of its
    /// places is written. Until none is left, the operation must stay disabled.
    waits: Vec<Vec<Places>>,
    /// The declared sets of places that the properties depend on. A set is removed when one of its places is written.
    /// Until none is left, no property may become violated.
    holds: Vec<Places>,
    /// The reachability properties, and those that were satisfied.
    reachability: Selection,
    seen: Selection,
}

/// The result of an operation.
struct After<M: Checked> {
    node: Node<M>,
    /// Whether an exploration continues from there.
    continues: bool,
    violates: bool,
    seen: Selection,
}

impl<'w, M: Checked> RandomWalk<'w, M> {
    fn new(
        space: &'w Space<'w, M>,
        reduction: &'w Reduction<M>,
        node: Node<M>,
        findings: &Findings,
    ) -> Self {
        let all = reduction.universe.len();
        let reachability = space.model.must_be_seen();
        Self {
            space,
            reduction,
            node,
            footprints: vec![Footprint::new(Places::ALL, Places::ALL); all],
            waits: vec![Vec::new(); all],
            holds: Vec::new(),
            reachability,
            seen: satisfied(reachability, findings),
        }
    }

    fn run(mut self, dice: &mut Dice) -> Option<String> {
        let universe = &self.reduction.universe;
        let mut offered = Vec::new();
        for _ in 0..OPERATIONS_MAX {
            self.space.offered(&self.node, &mut offered);
            offered.retain(|one| self.space.allows(&self.node, one));
            if let Some(unknown) = offered.iter().find(|&one| !universe.contains(one)) {
                return Some(not_listed(self.space.model, unknown));
            }
            // The state after each operation, if it is enabled.
            let after = |one: &M::Operation| self.after(&self.node, one);
            let after: Vec<_> = universe
                .iter()
                .map(|one| offered.contains(one).then(|| after(one)).flatten())
                .collect();
            let flaw = self.check_declarations(&after).or_else(|| self.commute(&after, dice));
            if flaw.is_some() {
                return flaw;
            }
            let continuing = continuing(&after);
            let taken = *continuing.get(dice.below(continuing.len() as u32) as usize)?;
            let After { node, violates, seen, .. } = after.into_iter().nth(taken).flatten()?;
            let writes = self.footprints[taken].writes;
            self.holds.retain(|holds| !holds.meet(writes));
            let is_new = violates || seen.or(self.seen) != self.seen;
            if let Some(holds) = self.holds.first().filter(|_| is_new) {
                let taken = self.in_words(taken);
                return Some(format!(
                    "{taken} violates a property, or reaches a state that one asks for, although the model declares \
                     that one of {holds:?} must be written first; the operation is declared to write {writes:?}"
                ));
            }
            if violates {
                return None;
            }
            self.seen = self.seen.or(seen);
            self.waits.iter_mut().for_each(|waits| waits.retain(|one| !one.meet(writes)));
            self.node = node;
        }
        None
    }

    /// Applies an operation; `None` if it is refused.
    fn after(&self, node: &Node<M>, operation: &M::Operation) -> Option<After<M>> {
        let mut node = node.clone();
        let mut findings = Findings::default();
        let outcome = self.space.apply(&mut node, operation, &mut findings);
        let seen = satisfied(self.reachability, &findings);
        let violates = !findings.violations.is_empty();
        let continues = !outcome.is_halted() && self.space.model.is_within_bounds(&node.state);
        (!outcome.is_refused()).then_some(After { node, continues, violates, seen })
    }

    /// Compares the declarations made in an earlier state with the effects seen here, then records the declarations of
    /// this state.
    fn check_declarations(&mut self, after: &[Option<After<M>>]) -> Option<String> {
        for (one, operation) in self.reduction.universe.iter().enumerate() {
            let (before, now) = (self.footprints[one], self.space.footprint(&self.node, operation));
            if !before.reads.contain(now.reads) || !before.writes.contain(now.writes) {
                return Some(format!(
                    "{} is declared to read {:?} and write {:?}; in an earlier state, less was declared: {:?} and {:?}",
                    self.in_words(one),
                    now.reads,
                    now.writes,
                    before.reads,
                    before.writes
                ));
            }
            self.footprints[one] = now;
            if after[one].is_none() {
                remember(&mut self.waits[one], now.waits_for);
            } else if let Some(waits) = self.waits[one].first() {
                return Some(format!(
                    "{} applies, although it was declared to wait until one of {waits:?} is written, and none was",
                    self.in_words(one)
                ));
            }
        }
        let holds = self.space.model.holds_until(&self.node.state, self.reduction.selection);
        remember(&mut self.holds, holds);
        None
    }

    /// Looks for two operations that conflict although they are declared not to. Compares one operation with all
    /// others.
    fn commute(&self, after: &[Option<After<M>>], dice: &mut Dice) -> Option<String> {
        let universe = &self.reduction.universe;
        let continuing = continuing(after);
        let one = *continuing.get(dice.below(continuing.len() as u32) as usize)?;
        for &other in continuing.iter().filter(|&&other| other != one) {
            if self.footprints[one].conflicts(&self.footprints[other]) {
                continue;
            }
            let both = [(one, other), (other, one)].map(|(first, second)| {
                let node = &after[first].as_ref()?.node;
                let After { node, continues, .. } = self.after(node, &universe[second])?;
                Some((continues, self.words_of(&node)))
            });
            // Runs ended by a limit or a bound are not compared.
            let is_cut_off =
                |one: &Option<(bool, Vec<u64>)>| one.as_ref().is_some_and(|one| !one.0);
            if both.iter().any(is_cut_off) {
                continue;
            }
            if both[0].is_none() || both[0] != both[1] {
                return Some(format!(
                    "{} and {} are declared independent, but their order makes a difference",
                    self.in_words(one),
                    self.in_words(other)
                ));
            }
        }
        None
    }

    /// The encoding of the model's state, without ghost state. If a property depends on ghost state, the reduction
    /// leaves out no operation anyway.
    fn words_of(&self, node: &Node<M>) -> Vec<u64> {
        let mut words = Words::default();
        self.space.model.identify(&node.state, &mut words);
        words.words().to_vec()
    }

    fn in_words(&self, operation: usize) -> String {
        format!("\"{}\"", self.space.model.operation_in_words(&self.reduction.universe[operation]))
    }
}

/// Adds a declaration, unless it repeats the last one.
fn remember(declared: &mut Vec<Places>, places: Places) {
    if declared.last() != Some(&places) {
        declared.push(places);
    }
}

/// The indices of the operations after which an exploration continues.
fn continuing<M: Checked>(after: &[Option<After<M>>]) -> Vec<usize> {
    let continues = |one: &usize| after[*one].as_ref().is_some_and(|after| after.continues);
    (0..after.len()).filter(continues).collect()
}
