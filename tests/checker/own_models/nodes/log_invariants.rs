//! The invariants of a log agree with naive ones that see only the pictures, in runs of protocols with planted bugs.

use super::{isr, raft};
use highwater::model::Model;
use highwater::nodes::{Cluster, Fault, Id, Limit, Node, Nodes, Step};
use highwater::panel::{Look, Panel, Story};
use highwater::run::{Phase, Scenario};
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};
use std::collections::{BTreeMap, BTreeSet};

type Entry = (i64, String);

#[derive(Clone, Default)]
struct Replica {
    log: Vec<Entry>,
    hw: usize,
    epoch: i64,
    leads: bool,
    is_up: bool,
}

#[derive(Default)]
struct Naive {
    replicas: Vec<Replica>,
    committed: Vec<Entry>,
    latest_epoch: i64,
    acknowledged: Vec<String>,
    seen: BTreeMap<(usize, i64), String>,
    /// A node, an index and an entry that the node had there when it crashed, and has not had since.
    lost: BTreeSet<(usize, usize, Entry)>,
    /// The messages that each node had in flight to the controller at its last crash.
    unheard: BTreeMap<usize, Vec<String>>,
    /// The nodes that became electable after the controller had another message from them, and all electable ones.
    readmitted: BTreeSet<usize>,
    electable: String,
    /// The first operation that violates each invariant.
    violated: BTreeMap<&'static str, usize>,
}

impl Naive {
    fn note_losses(&mut self, before: &[Replica]) {
        for (node, old) in before.iter().enumerate().filter(|(node, _)| !self.replicas[*node].is_up)
        {
            self.lost.extend(
                old.log.iter().cloned().enumerate().map(|(index, entry)| (node, index, entry)),
            );
        }
        self.lost
            .retain(|(node, index, entry)| self.replicas[*node].log.get(*index) != Some(entry));
    }

    fn is_complete(&self, node: usize) -> bool {
        self.committed.iter().enumerate().all(|(index, entry)| {
            self.replicas[node].log.get(index) == Some(entry)
                || self.lost.contains(&(node, index, entry.clone()))
        })
    }

    /// Checks the latest leader's ISR, and the controller's.
    fn check_members(&mut self, number: usize, panel: &Panel) {
        let has_leader = self.replicas.iter().any(|it| it.leads && it.epoch == self.latest_epoch);
        let controller = panel.actors.iter().find(|actor| actor.name == "controller");
        let electable =
            controller.map_or("", |actor| actor.cells[0].1.split_once("isr:").unwrap().1);
        for (node, actor) in panel.actors[..self.replicas.len()].iter().enumerate() {
            let is_new = electable.contains(&actor.name) && !self.electable.contains(&actor.name);
            self.readmitted.extend((is_new && !self.unheard.contains_key(&node)).then_some(node));
            let is_strict = electable.contains(&actor.name) && self.readmitted.contains(&node);
            if is_strict && !self.replicas[node].log.starts_with(&self.committed) {
                self.violated.entry("electable-has-committed").or_insert(number);
            }
            for (invariant, applies) in [
                ("committed-prefix-agreement", has_leader && actor.looks.has(Look::Member)),
                ("electable-has-committed", electable.contains(&actor.name)),
            ] {
                if applies && !self.is_complete(node) {
                    self.violated.entry(invariant).or_insert(number);
                }
            }
        }
        self.electable = electable.into();
    }

    fn note_news<N: Node>(&mut self, step: &Step, cluster: &Cluster<N>) {
        match step {
            Step::Crash { node } | Step::PowerLoss { node, .. } | Step::LoseDisk { node } => {
                let own = cluster.messages().filter(|it| (it.0, it.1) == (*node, Id::CONTROLLER));
                self.unheard.insert(node.index(), own.map(|it| format!("{:?}", it.2)).collect());
                self.readmitted.remove(&node.index());
            }
            Step::Deliver { from, to: Id::CONTROLLER, message, .. } => {
                self.unheard.retain(|&node, old| {
                    node != from.index() || old.contains(&format!("{message:?}"))
                });
            }
            _ => {}
        }
    }

    /// `answers` are texts such as `write v1 is done`.
    fn check(&mut self, number: usize, step: &Step, panel: &Panel, answers: &[String]) {
        let actors = panel.actors.iter().filter(|actor| actor.name != "controller");
        let replicas: Vec<_> = actors
            .map(|actor| Replica {
                log: actor
                    .log
                    .entries()
                    .iter()
                    .map(|it| (it.epoch, it.text.split(" · ").next().unwrap().into()))
                    .collect(),
                hw: actor.marks[0].unwrap() as usize,
                epoch: actor.epoch.unwrap(),
                leads: actor.looks.has(Look::Leads),
                is_up: !actor.looks.has(Look::Down),
            })
            .collect();
        let before = std::mem::replace(&mut self.replicas, replicas.clone());
        self.note_losses(&before);
        let mut require = |invariant, holds: bool| {
            _ = (!holds).then(|| *self.violated.entry(invariant).or_insert(number));
        };
        for (old, new) in before.iter().zip(&replicas) {
            require("hw-monotonicity", new.hw >= old.hw || !new.is_up);
        }
        if let Step::Deliver { to, message, .. } = step
            && let Some((old, new)) = before.get(to.index()).zip(replicas.get(to.index()))
        {
            // The first number of every message is its epoch.
            let text = format!("{message:?}");
            let epoch: i64 =
                text.split(|it: char| !it.is_ascii_digit()).find_map(|it| it.parse().ok()).unwrap();
            require(
                "stale-epoch-rejection",
                epoch >= old.epoch
                    || (&old.log, old.hw, old.epoch, old.leads)
                        == (&new.log, new.hw, new.epoch, new.leads),
            );
        }
        for replica in &replicas {
            self.committed
                .extend(replica.log[..replica.hw].iter().skip(self.committed.len()).cloned());
            self.latest_epoch =
                self.latest_epoch.max(if replica.leads { replica.epoch } else { 0 });
            require("epoch-order", replica.log.is_sorted_by_key(|entry| entry.0));
            for (offset, (epoch, value)) in replica.log.iter().enumerate() {
                require(
                    "epoch-order",
                    self.seen.entry((offset, *epoch)).or_insert_with(|| value.clone()) == value,
                );
            }
        }
        let logs = replicas.iter().map(|replica| &replica.log).chain([&self.committed]);
        let logs: Vec<_> = logs.collect();
        self.seen.retain(|&(offset, epoch), value| {
            logs.iter().any(|log| log.get(offset) == Some(&(epoch, value.clone())))
        });
        let place = |value: &str| self.committed.iter().position(|entry| entry.1 == value);
        for answer in answers {
            let values = answer
                .split(|it: char| !it.is_alphanumeric())
                .filter(|it| it.starts_with('v') && *it != "values");
            if answer.ends_with("is done") {
                self.acknowledged.extend(values.map(str::to_owned));
            } else if answer.contains("returns") {
                require(
                    "linearizable-read-below-hw",
                    { values }.all(|value| place(value).is_some()),
                );
            }
        }
        require("acked-durability", self.acknowledged.iter().all(|value| place(value).is_some()));
        let mut members = Vec::new();
        for (replica, actor) in
            replicas.iter().zip(&panel.actors).filter(|(replica, _)| replica.is_up)
        {
            require(
                "committed-prefix-agreement",
                self.committed.starts_with(&replica.log[..replica.hw]),
            );
            members.extend(actor.looks.has(Look::Member).then_some(&replica.log));
        }
        for leader in replicas.iter().filter(|it| it.leads && it.epoch == self.latest_epoch) {
            require("committed-prefix-agreement", leader.log.starts_with(&self.committed));
            let agrees =
                |log: &&Vec<_>| log.iter().zip(&self.committed).all(|(one, other)| one == other);
            require("committed-prefix-agreement", members.iter().all(agrees));
            let places = self.acknowledged.iter().filter_map(|value| place(value));
            require(
                "acked-durability",
                { places }.all(|it| leader.log.get(it) == self.committed.get(it)),
            );
        }
    }
}

/// Compares the first violations of a run. Returns the invariants that its first violating operation violates.
fn compare<N: Node>(scenario: &Scenario<Nodes<N>>) -> BTreeSet<&'static str> {
    let (model, mut story, mut panel, mut naive) =
        (&scenario.model, Story::default(), Panel::default(), Naive::default());
    let mut state = model.start(scenario.start).unwrap();
    for (step, number) in scenario.operations.iter().zip(1..) {
        model.tell(&mut state, step, &mut story);
        model.draw(&state, &mut panel);
        let answers =
            story.take().into_iter().filter(|event| event.kind.name == "request_answered");
        naive.check(
            number,
            step,
            &panel,
            &answers.map(|it| it.kind.in_words(&it.values)).collect::<Vec<_>>(),
        );
        naive.note_news(step, &state);
        naive.check_members(number, &panel);
        if !naive.violated.is_empty() {
            break;
        }
    }
    let uncompared = [
        "client-linearizability",
        "min-insync-admission",
        "one-leader-per-term",
        "committed-values",
    ];
    let mut failures = scenario.verdict().failures;
    failures
        .retain(|it| it.phase == Phase::Operations && !uncompared.contains(&it.property().name()));
    let first = failures.iter().filter(|it| it.operation == failures[0].operation);
    let first: BTreeMap<_, _> = first.map(|it| (it.property().name(), it.operation)).collect();
    assert_eq!(first, naive.violated, "{scenario:?}");
    first.into_keys().collect()
}

fn violated_without_each_rule<N: Node>(model: &Nodes<N>) -> BTreeSet<&'static str> {
    let broken = model.rules().into_iter().map(|rule| without(model, rule.name()).unwrap());
    let forgetful = model.clone().surviving(Fault::LoseDisk, Limit::Minority);
    let of_model = |model| {
        let source = Sequences::usual(&model).source(
            &model,
            &SequenceOptions { operations: 200..=200, ..SequenceOptions::default() },
        );
        seeds(sized(60, 400))
            .flat_map(move |seed| compare(&source.draw(seed, seed % 2, Vec::new())))
    };
    broken.chain([model.clone(), forgetful]).flat_map(of_model).collect()
}

#[test]
fn first_violations_are_those_of_naive_invariants() {
    let violated =
        &violated_without_each_rule(&isr::model()) | &violated_without_each_rule(&raft::model());
    assert!(violated.len() >= sized(5, 6), "{violated:?}");
}
