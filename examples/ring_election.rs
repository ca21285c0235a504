//! The election of a leader on a ring (Chang and Roberts, 1979), after `ChangRoberts.tla` of the TLA+ examples.

use highwater::prelude::*;

model! {
    /// Each node has a number. A candidate sends its number around the ring, and each node forwards only smaller ones.
    struct RingElection {
        /// The number of nodes.
        nodes: usize = 2..=7,
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
enum Standing {
    #[default]
    Stands,
    HasLost,
    HasWon,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Node {
    has_begun: bool,
    is_initiator: bool,
    standing: Standing,
    inbox: Set,
}

operations! {
    enum Step {
        /// A node begins: a candidate sends its number to the next node.
        Begin { node: usize },
        /// A node takes a number out of its inbox.
        Take { node: usize, number: usize },
    }
}

impl StateMachine for RingElection {
    type State = List<Node, 7>;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("who-wins-is-alone", |_, nodes: &List<Node, 7>| {
            let won = nodes.iter().position(|node| node.standing == Standing::HasWon);
            won.is_none_or(|won| {
                let mut others = nodes.iter().enumerate().filter(|(other, _)| *other != won);
                others.all(|(other, node)| {
                    node.standing == Standing::HasLost && (!node.is_initiator || other > won)
                })
            })
        })];

    /// Any set of nodes can be candidates.
    fn initial_states(&self) -> impl IntoIterator<Item = List<Node, 7>> {
        let node = |is_initiator| Node {
            has_begun: false,
            is_initiator,
            standing: if is_initiator { Standing::Stands } else { Standing::HasLost },
            inbox: Set::new(),
        };
        let nodes = self.nodes;
        (0..1_usize << nodes)
            .map(move |set| (0..nodes).map(|place| node(set >> place & 1 != 0)).collect())
    }

    fn next_operations(&self, _: &List<Node, 7>, next: &mut Vec<Step>) {
        next.extend(Step::all(0..self.nodes));
    }

    fn step(&self, nodes: &mut List<Node, 7>, step: &Step) -> Result<(), &'static str> {
        if !step.is_among(0..self.nodes) {
            return Err("there is no such node");
        }
        match *step {
            Step::Begin { node } if !nodes[node].has_begun => {
                nodes[node].has_begun = true;
                if nodes[node].is_initiator {
                    nodes[(node + 1) % self.nodes].inbox.insert(node);
                }
            }
            Step::Take { node, number }
                if nodes[node].has_begun && nodes[node].inbox.remove(&number) =>
            {
                let me = &mut nodes[node];
                if me.standing != Standing::HasLost && number == node {
                    me.standing = Standing::HasWon;
                } else if me.standing == Standing::HasLost || number < node {
                    me.standing = Standing::HasLost;
                    nodes[(node + 1) % self.nodes].inbox.insert(number);
                }
            }
            _ => return Err("there is nothing to do"),
        }
        Ok(())
    }
}

impl Liveness for RingElection {
    const PROMISES: &'static [Promise<Self>] = &[leads_to(
        "somebody-wins",
        |_, nodes: &List<Node, 7>| nodes.iter().any(|node| node.standing == Standing::Stands),
        |_, nodes| nodes.iter().any(|node| node.standing == Standing::HasWon),
    )];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let each = |one: usize| {
            weakly(format!("node-{one}"), move |step: &Step| match *step {
                Step::Begin { node } | Step::Take { node, .. } => node == one,
            })
        };
        (0..self.nodes).map(each).collect()
    }
}

fn main() -> ExitCode {
    Lab::new().model_with_liveness(RingElection { nodes: 3 }).main()
}
