//! Compares each *variant* of a state with the node that is rebuilt from that state.
//!
//! A variant is a live node with something that its state omits, such as the order of a set. It must take every step
//! that the exploration takes from the state, with the same result. So must the variants that these steps lead to.

use crate::json::Opaque;
use crate::program::program;
use foldhash::{HashMap, HashSet};
use highwater_base::parallel::lock;
use highwater_base::stop;
use std::collections::VecDeque;
use std::fmt::Display;
use std::sync::{Arc, Mutex};

/// The comparisons may repeat so many steps, and `REPEATS_PER_STEP` more for each different step of the exploration.
const REPEATS_MIN: usize = 50_000;
const REPEATS_PER_STEP: usize = 4;

/// The most variants of one state.
const VARIANTS_MAX: usize = 64;

/// The most steps that are kept for later variants.
const EDGES_MAX: usize = 500_000;

/// A step of a rebuilt node.
pub(crate) struct Edge {
    /// The digests of the node with its state, before and after. A start has none before, and a stop none after.
    pub states: [Option<u128>; 2],
    pub step: Arc<dyn Display + Send + Sync>,
    pub hidden: Option<Opaque>,
    pub reorders: bool,
}

/// The steps that make a variant, from a start or a rebuilt node.
type Path = Vec<Arc<Edge>>;

#[derive(Default)]
pub(crate) struct Variants(Mutex<Graph>);

#[derive(Default)]
struct Graph {
    /// The keys of all edges.
    known: HashSet<u128>,
    edges: HashMap<u128, Vec<Arc<Edge>>>,
    variants: HashMap<u128, Vec<(Opaque, Path)>>,
    /// The paths whose last steps are to be compared.
    due: VecDeque<Path>,
    repeats: usize,
    is_incomplete: bool,
    /// Whether a comparison of [tentative](stop::tentatively) steps has failed, which voids all such steps.
    has_failed: bool,
}

impl Variants {
    /// Notes a step with this key, and makes the comparisons that are due. A difference ends this process.
    pub(crate) fn add(&self, key: u128, edge: impl FnOnce() -> Edge) {
        let mut graph = lock(&self.0);
        if graph.has_failed {
            drop(graph);
            return stop::give_up();
        }
        if graph.known.contains(&key) {
            return;
        }
        if graph.known.len() == EDGES_MAX {
            graph.is_incomplete |= !graph.variants.is_empty() || edge().hidden.is_some();
            return;
        }
        graph.known.insert(key);
        graph.add_edge(Arc::new(edge()));
        while let Some(path) = graph.due.pop_front() {
            if stop::is_over() {
                graph.is_incomplete = true;
                return;
            }
            drop(graph);
            let compare =
                || program().compare_variant(path.iter().map(|it| &it.step), path[0].reorders);
            let reply =
                if stop::is_tentative() { stop::tentatively(compare) } else { Some(compare()) };
            graph = lock(&self.0);
            let Some(reply) = reply else {
                graph.has_failed = true;
                drop(graph);
                return stop::give_up();
            };
            graph.is_incomplete |= reply.limit.is_some() || reply.failed.is_some();
            graph.add_variant(reply.hidden, &path);
        }
    }

    pub(crate) fn is_incomplete(&self) -> bool {
        lock(&self.0).is_incomplete
    }
}

impl Graph {
    fn add_edge(&mut self, edge: Arc<Edge>) {
        if let Some(from) = edge.states[0] {
            self.edges.entry(from).or_default().push(Arc::clone(&edge));
            for (_, path) in self.variants.get(&from).cloned().unwrap_or_default() {
                self.plan(path, Arc::clone(&edge));
            }
        }
        self.add_variant(edge.hidden.clone(), &[edge]);
    }

    fn add_variant(&mut self, hidden: Option<Opaque>, path: &[Arc<Edge>]) {
        let Some((hidden, state)) = hidden.zip(path.last().and_then(|it| it.states[1])) else {
            return;
        };
        let all = self.variants.entry(state).or_default();
        if all.iter().any(|it| it.0 == hidden) {
            return;
        }
        if all.len() == VARIANTS_MAX {
            self.is_incomplete = true;
            return;
        }
        all.push((hidden, path.to_vec()));
        for edge in self.edges.get(&state).cloned().unwrap_or_default() {
            self.plan(path.to_vec(), edge);
        }
    }

    fn plan(&mut self, mut path: Path, last: Arc<Edge>) {
        if self.repeats > REPEATS_MIN + REPEATS_PER_STEP * self.known.len() {
            self.is_incomplete = true;
            return;
        }
        path.push(last);
        self.repeats += path.len() + 1;
        self.due.push_back(path);
    }
}
