//! Dijkstra's detection of termination on a ring (EWD 840, 1983), after `EWD840.tla` of the TLA+ examples.

use highwater::prelude::*;

model! {
    /// A token travels around the ring. If a node has woken one that the token may already have passed, another round
    /// is needed.
    struct TerminationDetection {
        /// The number of nodes.
        nodes: usize = 2..=6,
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Ring {
    is_active: List<bool, 6>,
    is_black: List<bool, 6>,
    token_at: usize,
    token_is_black: bool,
}

operations! {
    enum Step {
        /// The first node has the token, does not know enough, and sends it round again.
        Probe,
        /// A node passes the token on.
        Pass { node: usize },
        /// An active node wakes another one.
        Wake { node: usize, other: usize },
        /// A node has nothing more to do.
        Rest { node: usize },
    }
}

impl Ring {
    fn has_terminated(&self) -> bool {
        self.is_active.iter().all(|is_active| !is_active)
    }

    fn is_detected(&self) -> bool {
        self.token_at == 0 && !self.token_is_black && !self.is_black[0] && !self.is_active[0]
    }
}

impl StateMachine for TerminationDetection {
    type State = Ring;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("no-false-alarm", |_, ring: &Ring| !ring.is_detected() || ring.has_terminated())];

    /// Any nodes can be active, with any colours, and any node can have the token.
    fn initial_states(&self) -> impl IntoIterator<Item = Ring> {
        let bits = |of: usize| (0..self.nodes).map(|node| of >> node & 1 != 0).collect();
        let sets = 1 << self.nodes;
        let mut rings = Vec::new();
        for (active, black) in (0..sets).flat_map(|one| (0..sets).map(move |other| (one, other))) {
            rings.extend((0..self.nodes).map(|token_at| Ring {
                is_active: bits(active),
                is_black: bits(black),
                token_at,
                token_is_black: true,
            }));
        }
        rings
    }

    fn next_operations(&self, _: &Ring, next: &mut Vec<Step>) {
        next.extend(Step::all(0..self.nodes));
    }

    fn step(&self, ring: &mut Ring, step: &Step) -> Result<(), &'static str> {
        if !step.is_among(0..self.nodes) {
            return Err("there is no such node");
        }
        match *step {
            Step::Probe if ring.token_at == 0 && (ring.token_is_black || ring.is_black[0]) => {
                (ring.token_at, ring.token_is_black) = (self.nodes - 1, false);
                ring.is_black[0] = false;
            }
            Step::Pass { node }
                if node > 0
                    && ring.token_at == node
                    && (!ring.is_active[node] || ring.is_black[node] || ring.token_is_black) =>
            {
                ring.token_at = node - 1;
                ring.token_is_black |= ring.is_black[node];
                ring.is_black[node] = false;
            }
            Step::Wake { node, other } if node != other && ring.is_active[node] => {
                ring.is_active[other] = true;
                ring.is_black[node] |= other > node;
            }
            Step::Rest { node } if ring.is_active[node] => ring.is_active[node] = false,
            _ => return Err("it is not time for that"),
        }
        Ok(())
    }
}

impl Liveness for TerminationDetection {
    const PROMISES: &'static [Promise<Self>] = &[leads_to(
        "termination-is-detected",
        |_, ring: &Ring| ring.has_terminated(),
        |_, ring: &Ring| ring.is_detected(),
    )];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![weakly("token", |step| matches!(step, Step::Probe | Step::Pass { .. }))]
    }
}

fn main() -> ExitCode {
    Lab::new().model_with_liveness(TerminationDetection { nodes: 3 }).main()
}
