//! Snapshots, applied state and voters, on scripted views. Naive checkers follow `docs/reference/production-logs.md`.

use highwater::model::Checked;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::run::Run;
use highwater_engine::search::Dice;
use std::cell::Cell;
use std::collections::BTreeSet;

model! { struct Puppets; }

const NODES: usize = 4;

/// A prefix of the log `v1, v2, …` of epoch 1.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Puppet {
    leads: bool,
    entries: usize,
    committed: usize,
    compacted: usize,
    has_wrong_epoch: bool,
    applied: usize,
    /// The number of values that it has applied.
    state: usize,
    voters: [Set<Id>; 2],
    learners: Set<Id>,
}

thread_local! {
    /// What a puppet becomes in its next action.
    static NEXT: Cell<Puppet> = Cell::default();
}

impl Node for Puppet {
    type Config = Puppets;
    type Message = ();
    type Disk = ();

    const ACTIONS: &'static [Action] = &[Action::Alone("become")];

    fn start(_disk: Option<()>, _io: &mut Io<Self>) -> Self {
        Self::default()
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn act(&mut self, _action: &'static str, _peer: Id, _io: &mut Io<Self>) {
        *self = NEXT.get();
    }

    /// The leader commits alone, and applies only if it is up to date.
    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if self.leads {
            self.applied += usize::from(self.applied == self.committed);
            (self.entries, self.committed, self.state) =
                (self.entries + 1, self.committed + 1, self.applied);
        }
        io.answer(request, if self.leads { Answer::Done } else { Answer::Refused });
    }
}

impl LogNode for Puppet {
    fn log(&self) -> LogView {
        LogView::new(
            1,
            (self.compacted..self.entries).map(|it| (1, Value::new(it))),
            self.committed,
        )
        .leading(self.leads)
        .after_snapshot(u32::from(!self.has_wrong_epoch), self.compacted)
        .with_applied(self.applied, self.state)
        .with_voters(self.voters[0])
        .with_voters(self.voters[1])
        .with_learners(self.learners)
    }
}

fn declare(nodes: Nodes<Puppet>) -> Nodes<Puppet> {
    nodes
        .with_state_machine(<[Value]>::len)
        .without_reads()
        .except("committed-values", "no client writes them")
}

fn model() -> Nodes<Puppet> {
    declare(Nodes::new(NODES, Puppets))
}

fn become_next(node: usize, next: Puppet) -> Step {
    NEXT.set(next);
    Step::Act { node: Id::new(node), action: "become".into(), peer: None, choice: 0 }
}

fn nodes(bits: u32) -> Set<Id> {
    Id::all(NODES).filter(|node| bits >> node.index() & 1 == 1).collect()
}

/// A node moves on, mostly by the rules. The first one leads.
fn changed(all: &[Puppet; NODES], node: usize, dice: &mut Dice) -> Puppet {
    let (mut it, leader) = (Puppet { leads: node == 0, ..all[node] }, all[0]);
    let errs = |dice: &mut Dice| usize::from(dice.chance(1, 24));
    it.entries = if it.leads { it.entries + dice.below(2) as usize } else { leader.entries };
    if dice.chance(1, 2) {
        it.committed = if it.leads { it.entries.min(it.committed + 1) } else { leader.committed };
    }
    if dice.chance(1, 2) {
        (it.compacted, it.has_wrong_epoch) =
            (it.entries.min(it.committed + errs(dice)), errs(dice) == 1);
    }
    if dice.chance(1, 2) {
        it.applied = it.committed + errs(dice);
        it.state = it.applied + errs(dice);
    }
    if dice.chance(1, 3) {
        it.voters = [nodes(1 + dice.below(15)), nodes(dice.below(16) * dice.below(2))];
    }
    it
}

/// The violations of the last step. `run` has all states.
fn naive(run: &[[Puppet; NODES]], node: usize) -> BTreeSet<&'static str> {
    let [.., before, after] = run else { unreachable!() };
    let (it, hw) = (after[node], after[0].committed);
    let has_quorum = |all: &[Puppet; NODES], voters: [Set<Id>; 2]| {
        let sets = if voters[0].is_empty() { [nodes(15); 2] } else { voters };
        let holders = |set: &Set<Id>| set.iter().filter(|id| all[id.index()].entries >= hw).count();
        sets.iter().all(|set| set.is_empty() || 2 * holders(set) > set.len())
    };
    let is_backed =
        has_quorum(after, before[0].voters) || run.iter().any(|all| has_quorum(all, all[0].voters));
    let of_snapshot = [
        (it.compacted > hw, "uncommitted-entry-compacted"),
        (it.compacted > before[0].entries, "unknown-entry-compacted"),
        (it.compacted > 0 && it.has_wrong_epoch, "wrong-entry-compacted"),
    ];
    let of_state = [
        (it.applied > hw, "uncommitted-entry-applied"),
        (it.state != it.applied, "wrong-applied-state"),
    ];
    let of_commit = [(hw > before[0].committed && !is_backed, "committed-without-quorum")];
    let first = |kinds: &[(bool, &'static str)]| kinds.iter().find(|it| it.0).map(|it| it.1);
    [first(&of_snapshot), first(&of_state), first(&of_commit)].into_iter().flatten().collect()
}

#[test]
fn first_violations_are_those_of_naive_checkers() {
    let (models, mut seen) = ([model(), declare(Nodes::replayed(NODES, Puppets))], BTreeSet::new());
    for seed in seeds(sized(3000, 20_000)) {
        let (model, mut dice) = (&models[seed as usize % 2], Dice::new(seed, 0));
        let (mut run, mut states) =
            (Run::new(model, 0, model.usual()), vec![[Puppet::default(); NODES]]);
        while run.failures().is_empty() && states.len() < 40 {
            let (mut all, node) = (states[states.len() - 1], dice.below(NODES as u32) as usize);
            all[node] = changed(&all, node, &mut dice);
            states.push(all);
            run.apply(&become_next(node, all[node]));
            let found: BTreeSet<_> =
                run.failures().iter().map(|it| it.violation.evidence.kind()).collect();
            let mut expected = naive(&states, node);
            // After a snapshot of unknown entries, the other checks have no log to go by.
            if all[node].compacted
                > states[states.len() - 2][node].entries.max(states[states.len() - 2][0].committed)
            {
                expected.retain(|kind| kind.ends_with("-compacted"));
                assert!(
                    !expected.is_empty() && found.is_superset(&expected),
                    "seed {seed}: {found:?}"
                );
            } else {
                assert_eq!(found, expected, "seed {seed}: {states:#?}");
            }
            seen.extend(expected);
        }
    }
    assert_eq!(seen.len(), 6, "{seen:?}");
}

#[test]
fn former_voters_back_only_the_commits_of_their_last_step() {
    let violated = |commits: &[usize]| {
        let leader = |voters, entries, committed| {
            let voters = [nodes(voters), Set::new()];
            Puppet { leads: true, voters, entries, committed, ..Puppet::default() }
        };
        let model = model();
        let mut run = Run::new(&model, 0, model.usual());
        run.apply(&become_next(0, leader(0b01, 1, 0)));
        for &committed in commits {
            run.apply(&become_next(0, leader(0b11, 2, committed)));
        }
        run.failures().iter().map(|it| it.violation.evidence.kind()).collect::<Vec<_>>()
    };
    assert_eq!(violated(&[2]), [""; 0]);
    assert_eq!(violated(&[1, 2]), ["committed-without-quorum"]);
}

#[test]
fn recovery_asks_only_members_to_catch_up_and_apply() {
    let alone = Puppet { leads: true, voters: [nodes(1), Set::new()], ..Puppet::default() };
    let violated = |leader| {
        let failures = Scenario::new(model(), vec![become_next(0, leader)]).verdict().failures;
        failures.iter().map(|it| it.violation.evidence.kind()).collect::<Vec<_>>()
    };
    assert_eq!(violated(alone), [""; 0]);
    assert_eq!(violated(Puppet { learners: nodes(0b100), ..alone }), ["logs-stay-different"]);
    assert_eq!(
        violated(Puppet { entries: 1, committed: 1, ..alone }),
        ["committed-entry-never-applied"]
    );
}

#[test]
fn a_minority_counts_among_the_voters() {
    let model = model().surviving(Fault::Pause, Limit::Minority);
    let paused = |voters: [u32; 2]| {
        let mut cluster = model.start(0).unwrap();
        for node in 0..NODES {
            model.apply(
                &mut cluster,
                &become_next(node, Puppet { voters: voters.map(nodes), ..Puppet::default() }),
            );
        }
        let pauses = |&node: &Id| !model.apply(&mut cluster, &Step::Pause { node }).is_refused();
        Id::all(NODES).filter(pauses).collect::<Set<_>>()
    };
    assert_eq!(paused([0b1111, 0]), nodes(0b0001));
    assert_eq!(paused([0b0111, 0]), nodes(0b1001));
    assert_eq!(paused([0b0011, 0]), nodes(0b1100));
    assert_eq!(paused([0b0111, 0b1001]), nodes(0b0010));
}

#[test]
#[should_panic = "needs `Nodes::with_state_machine`"]
fn applied_state_is_never_ignored() {
    let model = Nodes::<Puppet>::new(1, Puppets).with_log_invariants();
    model.watch(
        &model.start(0).unwrap(),
        model.usual(),
        &mut highwater_invariants::Findings::default(),
    );
}
