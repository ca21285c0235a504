//! Selects the next scenario: the one with the most new situations, because real systems are too slow to play them all.
//!
//! A situation is the set of faults in effect, not the state of the system.

use crate::downtime::Downtime;
use crate::generated::Campaign;
use crate::generated::fitted::{Fitted, Fitter};
use highwater_engine::run::Scenario;
use highwater_registry::plan::{Action, Plan};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Number of candidates.
const CANDIDATES: usize = 32;
/// Number of consecutive useless sequences after which the generator counts as exhausted.
const IDLE_MAX: u32 = 10_000;
/// The limit before the first useful sequence of a cluster. It is lower, because most such sequences have faults.
const IDLE_AT_FIRST_MAX: u32 = 1_000;

/// Draws and selects scenarios.
pub(super) struct Choice<'h> {
    campaign: &'h Campaign<'h>,
    fitter: &'h Fitter<'h>,
    /// The next sequence of the seed.
    index: u64,
    candidates: Vec<Fitted>,
    /// Earlier candidates.
    known: BTreeSet<String>,
    /// Situations in which the system has already been.
    been: BTreeSet<Vec<String>>,
}

impl<'h> Choice<'h> {
    pub(super) fn new(campaign: &'h Campaign<'h>, fitter: &'h Fitter<'h>) -> Self {
        let (known, been) = (BTreeSet::new(), BTreeSet::new());
        Self { campaign, fitter, index: 0, candidates: Vec::new(), known, been }
    }

    /// The scenario with the most new situations for its length; ties go to the first. `None` if there is no further
    /// scenario.
    pub(super) fn next(&mut self) -> Option<Fitted> {
        self.draw();
        let news = |fitted: &Fitted| {
            let news = situations(&fitted.plan).difference(&self.been).count();
            // Starting and ending a run takes about as long as three steps.
            1000 * news / (fitted.steps() + 3)
        };
        let news: Vec<_> = self.candidates.iter().map(news).collect();
        let most = news.iter().max()?;
        let taken = self.candidates.remove(news.iter().position(|one| one == most)?);
        self.been.append(&mut situations(&taken.plan));
        Some(taken)
    }

    fn draw(&mut self) {
        let Some(source) = &self.campaign.source else { return };
        let (nodes, outages) = (self.campaign.nodes(), self.fitter.outages());
        let mut idle = 0;
        while self.candidates.len() < CANDIDATES && idle < IDLE_MAX && (self.campaign.go_on)() {
            if idle == IDLE_AT_FIRST_MAX && self.known.is_empty() && !nodes.is_empty() {
                return;
            }
            let drawn = source.draw_carefully(self.campaign.seed, self.index);
            let random = xxh3_64_with_seed(&self.index.to_le_bytes(), self.campaign.seed);
            let fitter = Fitter {
                downtime: Downtime::choose(&nodes, &outages, random),
                ..self.fitter.clone()
            };
            self.index += 1;
            idle += 1;
            // Some generators draw a configuration too, but the system's configuration is fixed.
            let fitted = fitter.fit(&Scenario { model: self.campaign.model.clone(), ..drawn });
            if let Some(fitted) = fitted.filter(|one| self.known.insert(one.digest())) {
                self.candidates.push(fitted);
                idle = 0;
            }
        }
    }
}

/// The situations of a scenario: stopped nodes, in order, and whether links are cut or messages held. It ignores which
/// links are affected, since there are too many combinations.
fn situations(plan: &Plan) -> BTreeSet<Vec<String>> {
    let (mut down, mut links, mut last) = (Vec::new(), BTreeSet::new(), String::new());
    let (mut situations, has_nodes) = (BTreeSet::new(), !plan.nodes.is_empty());
    for action in plan.stages.iter().flat_map(|stage| &stage.actions) {
        let mut now = None;
        match action {
            Action::Kill { node } => down.push((node.clone(), "is down")),
            Action::Stop { node } => down.push((node.clone(), "is shut down")),
            Action::LosePower { node } => down.push((node.clone(), "has lost its disk")),
            Action::Start { node } => down.retain(|(one, _)| one != node),
            Action::Pause { node } if has_nodes => down.push((node.clone(), "is paused")),
            Action::Resume { node } if has_nodes => down.retain(|(one, _)| one != node),
            Action::Cut { from, to } => drop(links.insert(("cut", from, to))),
            Action::Heal { from, to } => drop(links.remove(&("cut", from, to))),
            Action::Hold { from, to, .. } => drop(links.insert(("held", from, to))),
            Action::Release { from, to, .. } => drop(links.remove(&("held", from, to))),
            // The nodes that are up get a record that the others lack.
            Action::Write { .. } => now = Some("written".to_owned()),
            // The effect of a model's own operations is unknown, so each pair of consecutive ones is a situation.
            Action::Own(_)
            | Action::Pause { .. }
            | Action::Resume { .. }
            | Action::ReplaceDisk { .. } => {
                let name = action.name();
                now = Some(format!("{last} {name}"));
                last = name;
            }
            _ => {}
        }
        let down = down.iter().map(|(node, how)| format!("{node} {how}"));
        let kinds: BTreeSet<_> = links.iter().map(|(kind, ..)| (*kind).to_owned()).collect();
        situations.insert(down.chain(kinds).chain(now).collect());
    }
    situations
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_registry::plan::Stage;
    use serde_json::json;

    fn with(actions: &[serde_json::Value]) -> BTreeSet<Vec<String>> {
        let actions = actions.iter().map(|one| serde_json::from_value(one.clone()).unwrap());
        let stages = vec![Stage { actions: actions.collect(), ..Stage::default() }];
        situations(&Plan { nodes: Vec::new(), settings: json!({}), stages })
    }

    #[test]
    fn the_order_of_faults_counts_and_what_is_mended_does_not() {
        let kill = |node: &str| json!({"op": "kill", "node": node});
        let start = |node: &str| json!({"op": "start", "node": node});
        let both = with(&[kill("1"), kill("2")]);
        assert_eq!(both.len(), 2);
        assert_eq!(both.union(&with(&[kill("2"), kill("1")])).count(), 4);
        assert_eq!(both.union(&with(&[kill("1"), start("1"), kill("1"), kill("2")])).count(), 3);
    }
}
