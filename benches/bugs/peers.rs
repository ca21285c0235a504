//! Other ways to look for the same bugs, in this process and on one thread. They do not shrink.

#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../examples/abd.rs"]
mod abd;
#[path = "../actors/abd.rs"]
mod abd_actors;
#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../examples/multi_paxos.rs"]
mod multi_paxos;
#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../examples/raft.rs"]
mod raft;
#[path = "../actors/raft.rs"]
mod raft_actors;
#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../examples/viewstamped.rs"]
mod viewstamped;

use crate::table::Bug;
use crate::{Finding, Search, processor_seconds};
use highwater::model::Checked;
use highwater_engine::search::{Campaign, Choice, Stop, Walk};
use nix::sys::resource::UsageWho;
use stateright::{Checker, Chooser, HasDiscoveries, Model, UniformChooser};
use std::hash::Hash;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The length of the longest runs of nodes.
const DEPTH: usize = 200;
/// Number of clients of ABD. The simulation is slower to find the bug with 3 or 5.
const CLIENTS: usize = 4;

#[derive(Clone, Copy, clap::ValueEnum)]
pub(crate) enum Peer {
    /// Highwater's nodes, with the same chance for every possible step
    Uniform,
    /// The simulation of stateright's actors
    Stateright,
}

impl Peer {
    /// The search for a bug; `None` if this peer cannot express it.
    pub(crate) fn search(self, bug: &Bug, limit: Duration) -> Option<Search> {
        // Without arguments the protocol is correct, which tests a peer for false findings.
        let without = match &bug.arguments[..] {
            [] => None,
            [option, rule] if option == "--without" => Some(rule.as_str()),
            _ => return None,
        };
        match (self, bug.program.as_str(), without) {
            (Self::Uniform, "abd", _) => uniform(abd::model(), without, limit),
            (Self::Uniform, "isr", _) => uniform(highwater::isr_fetch::model(), without, limit),
            (Self::Uniform, "multi_paxos", _) => uniform(multi_paxos::model(), without, limit),
            (Self::Uniform, "raft", _) => uniform(raft::model(), without, limit),
            (Self::Uniform, "viewstamped", _) => uniform(viewstamped::model(), without, limit),
            (Self::Stateright, "abd", None | Some("write-back")) => {
                let write_back = without.is_none();
                Some(simulation(move || abd_actors::model(3, CLIENTS, write_back), limit))
            }
            (Self::Stateright, "raft", _) => {
                let rule = raft_actors::RULES.into_iter().find(|&rule| Some(rule) == without);
                (rule == without).then(|| simulation(move || raft_actors::model(rule), limit))
            }
            _ => None,
        }
    }
}

fn uniform<M: Checked>(mut model: M, without: Option<&str>, limit: Duration) -> Option<Search> {
    if let Some(name) = without {
        model = model.rules().iter().find(|rule| rule.name() == name)?.taken_from(&model);
    }
    let (selection, lengths) = (model.usual(), model.facts().usual_length?);
    let mut walk = Walk { choice: Choice::Anew, ..Walk::new(model, lengths) };
    walk.weights.fill(1);
    Some(timed(move |seed| {
        let (source, range, stop) = (&walk, 0..u64::MAX, Stop::AtFirstViolation);
        let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
        let started = Instant::now();
        let results = campaign.run::<M>(|| started.elapsed() < limit, |_| ());
        let runs = results.groups.iter().map(|(_, group)| group.first_sequence + 1).min()?;
        Some((runs, results.tally.sequences))
    }))
}

fn simulation<M>(model: impl Fn() -> M + 'static, limit: Duration) -> Search
where
    M: Model<State: Clone + PartialEq + Hash + Send + Sync, Action: Clone + PartialEq>
        + Send
        + Sync
        + 'static,
{
    timed(move |seed| {
        let runs = Arc::default();
        let checker = model().checker().threads(1).target_max_depth(DEPTH).timeout(limit);
        let checker = checker.finish_when(HasDiscoveries::AnyFailures);
        let started = Instant::now();
        checker.spawn_simulation(seed, Counting(Arc::clone(&runs))).join();
        // Only a failure ends it early. `discoveries` can panic when it rebuilds the path of a simulation.
        let runs = runs.load(Ordering::Relaxed);
        (started.elapsed() < limit).then_some((runs, runs))
    })
}

/// Measures a function from a seed to the number of runs up to the finding, and that of all runs.
fn timed(runs: impl Fn(u64) -> Option<(u64, u64)> + 'static) -> Search {
    Box::new(move |seed| {
        let before = processor_seconds(UsageWho::RUSAGE_SELF);
        let runs = runs(seed);
        let seconds = processor_seconds(UsageWho::RUSAGE_SELF) - before;
        Ok(runs.map(|(runs, all)| Finding {
            runs,
            seconds: seconds * runs as f64 / all as f64,
            steps: None,
        }))
    })
}

/// Stateright's own chooser, with a count of runs.
#[derive(Clone)]
struct Counting(Arc<AtomicU64>);

impl<M: Model> Chooser<M> for Counting {
    type State = <UniformChooser as Chooser<M>>::State;

    fn new_state(&self, seed: u64) -> Self::State {
        self.0.fetch_add(1, Ordering::Relaxed);
        Chooser::<M>::new_state(&UniformChooser, seed)
    }

    fn choose_initial_state(&self, own: &mut Self::State, states: &[M::State]) -> usize {
        Chooser::<M>::choose_initial_state(&UniformChooser, own, states)
    }

    fn choose_action(
        &self,
        own: &mut Self::State,
        state: &M::State,
        actions: &[M::Action],
    ) -> usize {
        Chooser::<M>::choose_action(&UniformChooser, own, state, actions)
    }
}
