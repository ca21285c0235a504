//! The election of Raft ("In Search of an Understandable Consensus Algorithm", 2014, section 5.2), and why its timeouts
//! are drawn at random: if all nodes start elections at once, each votes for itself, again and again.

use highwater::prelude::*;

model! {
    struct RaftElection {
        /// The number of nodes.
        nodes: usize = 1..=7,
        /// How many terms a node can be ahead of another.
        terms_apart: u8 = 1..=9,
        /// Timeouts are so far apart that an election ends before the next begins.
        timeouts_apart: bool,
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Node {
    role: Role,
    /// The distance to the lowest term, because absolute terms grow for ever.
    term: u8,
    voted_for: Option<usize>,
    votes: usize,
}

operations! {
    enum Step {
        /// A node has not heard of a leader for too long: it begins a new term, and votes for itself.
        Timeout { node: usize },
        /// A candidate asks for a vote, and hears the answer. With a majority of votes, it leads, and tells all.
        Ask { candidate: usize, voter: usize },
        /// A leader restarts as a follower.
        Restart { node: usize },
    }
}

impl Node {
    fn learn(&mut self, term: u8) {
        if term > self.term {
            *self = Self { term, ..Self::default() };
        }
    }
}

/// Whether a request for a vote would change anything.
fn is_worth_asking(nodes: &[Node], candidate: usize, voter: usize) -> bool {
    let (asks, answers) = (&nodes[candidate], &nodes[voter]);
    let can_vote = asks.term == answers.term && answers.voted_for.is_none();
    asks.role == Role::Candidate && (asks.term != answers.term || can_vote)
}

impl StateMachine for RaftElection {
    type State = List<Node, 7>;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("one-leader-a-term", |_, nodes: &List<Node, 7>| {
            let leaders = || nodes.iter().filter(|node| node.role == Role::Leader);
            leaders().all(|one| leaders().filter(|other| other.term == one.term).count() == 1)
        })];

    fn initial_states(&self) -> impl IntoIterator<Item = List<Node, 7>> {
        [List::of(Node::default(), self.nodes)]
    }

    fn in_bounds(&self, nodes: &List<Node, 7>) -> bool {
        nodes.iter().all(|node| node.term <= self.terms_apart)
    }

    fn next_operations(&self, _: &List<Node, 7>, next: &mut Vec<Step>) {
        next.extend(Step::all(0..self.nodes));
    }

    fn step(&self, nodes: &mut List<Node, 7>, step: &Step) -> Result<(), &'static str> {
        if !step.is_among(0..self.nodes) {
            return Err("there is no such node");
        }
        let all = 0..nodes.len();
        match *step {
            Step::Timeout { node } => {
                let is_open = |one| all.clone().any(|other| is_worth_asking(nodes, one, other));
                let has_leader = nodes.iter().any(|node| node.role == Role::Leader);
                if self.timeouts_apart && (has_leader || all.clone().any(is_open)) {
                    return Err("it is too early");
                }
                if nodes[node].role == Role::Leader {
                    return Err("it leads");
                }
                let term = nodes[node].term + 1;
                nodes[node] = Node { role: Role::Candidate, term, voted_for: Some(node), votes: 1 };
            }
            Step::Ask { candidate, voter } if is_worth_asking(nodes, candidate, voter) => {
                let (term, answered) = (nodes[candidate].term, nodes[voter].term);
                nodes[voter].learn(term);
                nodes[candidate].learn(answered);
                if answered <= term {
                    nodes[voter].voted_for = Some(candidate);
                    nodes[candidate].votes += 1;
                }
            }
            Step::Restart { node } if nodes[node].role == Role::Leader => {
                nodes[node].role = Role::Follower;
            }
            Step::Ask { .. } => return Err("there is nothing to ask"),
            Step::Restart { .. } => return Err("it does not lead"),
        }
        let majority = nodes.len() / 2 + 1;
        let has_won = |node: &Node| node.role == Role::Candidate && node.votes >= majority;
        if let Some(winner) = nodes.iter().position(has_won) {
            nodes[winner].role = Role::Leader;
            let term = nodes[winner].term;
            for node in &mut *nodes {
                node.learn(term);
            }
        }
        let last = nodes.iter().map(|node| node.term).min().unwrap_or_default();
        for node in nodes {
            node.term -= last;
        }
        Ok(())
    }
}

impl Liveness for RaftElection {
    const PROMISES: &'static [Promise<Self>] =
        &[always_eventually("there-is-a-leader", |_, nodes: &List<Node, 7>| {
            nodes.iter().any(|node| node.role == Role::Leader)
        })];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![
            weakly("timeout", |step: &Step| matches!(step, Step::Timeout { .. })),
            weakly("ask", |step: &Step| matches!(step, Step::Ask { .. })),
        ]
    }
}

fn main() -> ExitCode {
    Lab::new()
        .model_with_liveness(RaftElection { nodes: 3, terms_apart: 2, timeouts_apart: true })
        .main()
}
