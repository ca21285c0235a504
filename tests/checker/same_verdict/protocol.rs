//! Generates runs of a small ISR protocol: correct ones, and ones that break an invariant in their last step.

use highwater_base::dice::Dice;
use serde::Serialize;
use serde_json::{Value as Json, json};
use std::collections::{BTreeMap, BTreeSet};

pub(super) const NODES: usize = 3;

/// The invariant that a run breaks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Bug {
    HwFalls,
    UncleanElection,
    ObeysOldLeader,
    TakesOldIsr,
    IgnoresMinimum,
    AnswersAtAppend,
    ReadsToEnd,
    ReadsUnwritten,
    TwoWinners,
    AltersValue,
    JoinsEarly,
    SkipsMember,
    ReadsBelowAnswer,
}

/// Changes that must not alter a verdict.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Changes {
    /// The answer comes from the node so many places after the leader.
    pub relay: usize,
    /// It comes so many steps later.
    pub delay: usize,
    pub retries: bool,
    pub first_epoch: u32,
    pub followers_show_isr: bool,
    /// Whether clients also send `LEADER` writes and `LOCAL` reads.
    pub has_weak_requests: bool,
    /// Each node has the name of the one so many places after it.
    pub rotation: usize,
    /// In every so many epochs, the leader learns of an approved shrink of its ISR only after it was deposed.
    pub late_shrinks: Option<u32>,
}

/// A node's view, with the fields of the node protocol. Nodes and values count from 1.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize)]
pub(super) struct Shown {
    pub epoch: u32,
    pub entries: Vec<(u32, usize)>,
    pub committed: usize,
    pub leads: bool,
    pub isr: Option<Vec<usize>>,
    pub min_insync: Option<usize>,
}

/// A step of one node, in the terms of each input.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Step {
    pub node: usize,
    /// The operation of a scenario; `null` for the first start.
    pub operation: Json,
    /// As in the node protocol.
    pub effects: Vec<Json>,
    pub shown: Shown,
    /// As in a trace.
    pub lines: Vec<Json>,
}

#[derive(Clone, Default)]
struct Replica {
    epoch: u32,
    log: Vec<(u32, usize)>,
    hw: usize,
    leads: bool,
    is_down: bool,
    isr: BTreeSet<usize>,
    /// The member whose removal is approved, although this deposed leader has not heard of it.
    removed: Option<usize>,
}

pub(super) struct Run {
    pub steps: Vec<Step>,
    pub minimum: usize,
    pub changes: Changes,
    /// The bug, if it has had an occasion.
    pub bug: Option<Bug>,
    replicas: [Replica; NODES],
    leader: usize,
    /// Messages in flight: number, sender, receiver, and the sender's state.
    wire: Vec<(usize, usize, usize, Replica)>,
    /// The log end that a node has confirmed in an epoch.
    confirmed: BTreeMap<(usize, u32), usize>,
    /// Writes that are neither refused nor committed.
    waiting: BTreeSet<usize>,
    /// Answers on their way: when each is due, its node, and its value.
    answers: Vec<(usize, usize, usize)>,
    requests: usize,
}

impl Run {
    pub(super) fn new(seed: u64, bug: Option<Bug>, changes: Changes) -> Self {
        let mut dice = Dice::new(seed, 0);
        let replica =
            Replica { epoch: changes.first_epoch, isr: (0..NODES).collect(), ..Replica::default() };
        let (steps, wire, confirmed, waiting, answers) = Default::default();
        let replicas = std::array::from_fn(|node| Replica { leads: node == 0, ..replica.clone() });
        let minimum = dice.pick(&[1, 2, 2, 3]);
        let mut run = Self {
            steps,
            minimum,
            changes,
            bug: None,
            replicas,
            leader: 0,
            wire,
            confirmed,
            waiting,
            answers,
            requests: 0,
        };
        (0..NODES).for_each(|node| run.record(node, Json::Null, vec![], vec![run.hw_line(node)]));
        let sound_turns = dice.below(200);
        for turn in 0..600 {
            if run.bug.is_none() {
                run.turn(&mut dice, bug.filter(|_| turn >= sound_turns));
                run.answer(run.steps.len());
            }
        }
        run.answer(usize::MAX);
        run
    }

    pub(super) const fn name(&self, node: usize) -> usize {
        (node + self.changes.rotation) % NODES + 1
    }

    fn id(&self, node: usize) -> String {
        format!("node-{}", self.name(node))
    }

    fn isr_of(&self, node: usize) -> Vec<usize> {
        self.replicas[node].isr.iter().map(|&it| self.name(it)).collect()
    }

    fn hw_line(&self, node: usize) -> Json {
        json!({"event": "hw", "node": self.name(node), "end": self.replicas[node].hw})
    }

    fn turn(&mut self, dice: &mut Dice, bug: Option<Bug>) {
        let [node, peer] = [(); 2].map(|()| dice.below(NODES as u32) as usize);
        let (choice, pick) = (dice.below(40), dice.below(1000) as usize);
        let Replica { leads, is_down, .. } = self.replicas[node];
        let is_weak = self.changes.has_weak_requests && (choice == 28 || pick % 2 == 0);
        match choice {
            0..14 if !self.wire.is_empty() => self.deliver(pick % self.wire.len(), bug),
            _ if is_down => self.switch(node, "restart"),
            0..22 if leads && peer != node && !self.replicas[peer].is_down => self.send(node, peer),
            22..28 if leads => self.commit(node, bug),
            28 if leads && is_weak => self.leader_write(node),
            28..31 if leads => self.write(node, bug),
            31 if is_weak => self.local_read(node, bug),
            31 if node == self.leader => self.read(node, bug),
            32..37 if leads && self.replicas[node].removed.is_some() => self.shrink_late(node),
            32..37 if node != self.leader => self.change_isr(node, choice == 32, bug),
            37 if node != self.leader => self.elect(node, bug),
            38 if node != self.leader && peer == node => self.switch(node, "crash"),
            39 if node == self.leader && self.changes.retries => self.retry(node),
            _ => {}
        }
    }

    /// Whether the run has this bug, which then ends it.
    fn breaks(&mut self, wanted: Option<Bug>, bug: Bug) -> bool {
        self.bug = wanted.filter(|&it| it == bug);
        self.bug.is_some()
    }

    /// Adds a step. The lines for its changes of log and HW follow `lines`.
    fn record(&mut self, node: usize, operation: Json, effects: Vec<Json>, mut lines: Vec<Json>) {
        let (Replica { epoch, log, hw, leads, .. }, name) =
            (self.replicas[node].clone(), self.name(node));
        let before =
            self.steps.iter().rfind(|it| it.node == name).map_or_default(|it| it.shown.clone());
        let kept = log.iter().zip(&before.entries).take_while(|(one, other)| one == other).count();
        lines.extend(
            (kept < before.entries.len())
                .then(|| json!({"event": "truncate", "node": name, "end": kept})),
        );
        lines.extend(log.iter().enumerate().skip(kept).map(|(offset, (epoch, value))| {
            json!({"event": "append", "node": name, "offset": offset, "epoch": epoch, "value": value, "write": value})
        }));
        lines.extend((hw != before.committed).then(|| self.hw_line(node)));
        let (isr, min_insync) = (leads || self.changes.followers_show_isr)
            .then(|| (self.isr_of(node), self.minimum))
            .unzip();
        let shown = Shown { epoch, entries: log, committed: hw, leads, isr, min_insync };
        self.steps.push(Step { node: name, operation, effects, shown, lines });
    }

    /// Adds a step that a node takes by itself.
    fn act(&mut self, node: usize, effects: Vec<Json>, lines: Vec<Json>) {
        self.record(
            node,
            json!({"op": "act", "node": self.id(node), "action": "go"}),
            effects,
            lines,
        );
    }

    fn switch(&mut self, node: usize, event: &str) {
        let replica = &mut self.replicas[node];
        (replica.is_down, replica.leads, replica.hw) = (event == "crash", false, 0);
        let line = json!({"event": event, "node": self.name(node)});
        self.record(node, json!({"op": event, "node": self.id(node)}), vec![], vec![line]);
    }

    fn send(&mut self, from: usize, to: usize) {
        let (number, sent) = (self.steps.len(), self.replicas[from].clone());
        let effect = json!({"send": {"to": self.name(to), "kind": "Sync", "epoch": sent.epoch, "body": number}});
        self.wire.push((number, from, to, sent));
        self.act(from, vec![effect], vec![]);
    }

    fn deliver(&mut self, index: usize, bug: Option<Bug>) {
        let (number, from, to, sent) = self.wire.remove(index);
        let (mut own, epoch) = (self.replicas[to].clone(), sent.epoch);
        if own.is_down {
            return;
        }
        if epoch >= own.epoch {
            if epoch > own.epoch || sent.log.len() > own.log.len() {
                own.log = sent.log;
            }
            if sent.hw >= own.hw || self.breaks(bug, Bug::HwFalls) {
                own.hw = sent.hw;
            }
            (own.epoch, own.leads, own.isr) = (epoch, false, sent.isr);
            self.confirmed.insert((to, epoch), own.log.len());
        } else if sent.log != own.log && self.breaks(bug, Bug::ObeysOldLeader) {
            own.log = sent.log;
        } else if to == self.leader && sent.isr != own.isr && self.breaks(bug, Bug::TakesOldIsr) {
            own.isr = sent.isr;
        }
        let has_taken_isr = own.leads && own.isr != self.replicas[to].isr;
        self.replicas[to] = own;
        let [arrived, handled] = [false, true].map(|handled| {
            json!({"event": "fetch", "node": self.name(to), "from": self.name(from), "leader": self.name(from), "epoch": epoch, "handled": handled})
        });
        let operation = json!({"op": "deliver", "from": self.id(from), "to": self.id(to), "message": format!("Sync {number}")});
        let isr = has_taken_isr.then(|| self.isr_line(to));
        self.record(to, operation, vec![], [arrived].into_iter().chain(isr).collect());
        self.steps.last_mut().unwrap().lines.push(handled);
    }

    fn confirmed_to(&self, leader: usize, node: usize) -> Option<usize> {
        let Replica { epoch, log, .. } = &self.replicas[leader];
        if node == leader { Some(log.len()) } else { self.confirmed.get(&(node, *epoch)).copied() }
    }

    /// Whether a node runs, and its log ends before `end`.
    const fn lacks(&self, node: usize, end: usize) -> bool {
        !self.replicas[node].is_down && self.replicas[node].log.len() < end
    }

    /// A deposed leader may commit too, by confirmations of its own epoch.
    fn commit(&mut self, node: usize, bug: Option<Bug>) {
        let Replica { isr, log, hw, .. } = self.replicas[node].clone();
        let end = isr.iter().map(|&it| self.confirmed_to(node, it)).min().flatten().unwrap_or(0);
        let done: Vec<_> =
            log[..end].iter().map(|it| it.1).filter(|it| self.waiting.contains(it)).collect();
        let is_early = node == self.leader && isr.iter().any(|&it| self.lacks(it, log.len()));
        if is_early && self.breaks(bug, Bug::SkipsMember) {
            self.replicas[node].hw = log.len();
            return self.act(node, vec![], vec![]);
        }
        let can_break = node == self.leader && !done.is_empty();
        if end > hw
            && (isr.len() >= self.minimum || can_break && self.breaks(bug, Bug::IgnoresMinimum))
        {
            self.replicas[node].hw = end;
            self.act(node, vec![], vec![]);
            self.waiting.retain(|it| !done.contains(it));
            let (due, relay) =
                (self.steps.len() + self.changes.delay, (node + self.changes.relay) % NODES);
            self.answers.extend(done.into_iter().map(|value| (due, relay, value)));
        }
    }

    fn answer(&mut self, now: usize) {
        for (_, node, value) in self.answers.extract_if(.., |it| it.0 <= now).collect::<Vec<_>>() {
            let node = if self.replicas[node].is_down { self.leader } else { node };
            self.acknowledge(node, value);
        }
    }

    /// It needs no ISR, and is answered at once.
    fn leader_write(&mut self, node: usize) {
        self.requests += 1;
        let (value, replica) = (self.requests, &mut self.replicas[node]);
        replica.log.push((replica.epoch, value));
        let operation =
            json!({"op": "leader_write", "node": self.id(node), "value": format!("v{value}")});
        let line = json!({"event": "write", "write": value, "value": value, "ack": "LEADER"});
        self.record(node, operation, vec![], vec![line]);
        self.acknowledge(node, value);
    }

    fn local_read(&mut self, node: usize, bug: Option<Bug>) {
        let log = &self.replicas[node].log;
        let (Some(&(_, value)), end) = (log.last(), log.len()) else { return };
        self.requests += 1;
        let value = if self.breaks(bug, Bug::ReadsUnwritten) { self.requests } else { value };
        let operation = json!({"op": "local_read", "node": self.id(node), "read": self.requests});
        let effect = json!({"answer_value": {"read": self.requests, "value": value}});
        let line = json!({"event": "read", "level": "LOCAL", "node": self.name(node), "end": end, "value": value});
        self.record(node, operation, vec![effect], vec![line]);
    }

    fn acknowledge(&mut self, node: usize, value: usize) {
        let line = json!({"event": "ack", "write": value, "accepted": true});
        self.act(node, vec![json!({"acknowledge": value})], vec![line]);
    }

    fn write(&mut self, node: usize, bug: Option<Bug>) {
        self.requests += 1;
        let (value, replica) = (self.requests, &mut self.replicas[node]);
        let (mut effects, mut lines) = (vec![], vec![request(value)]);
        if replica.isr.len() >= self.minimum {
            replica.log.push((replica.epoch, value));
            self.waiting.insert(value);
        } else {
            effects.push(json!({"refuse_write": value}));
            lines.push(json!({"event": "refuse", "write": value}));
        }
        self.record(
            node,
            json!({"op": "write", "node": self.id(node), "value": format!("v{value}")}),
            effects,
            lines,
        );
        let can_break = node == self.leader && self.waiting.contains(&value);
        if can_break && self.breaks(bug, Bug::AnswersAtAppend) {
            self.acknowledge(node, value);
            // A file that ends with the answer may only lack the line of its commit.
            self.act(node, vec![], vec![self.hw_line(node)]);
        } else if can_break
            && self.replicas[node].log.len() > 1
            && self.breaks(bug, Bug::AltersValue)
        {
            self.steps.last_mut().unwrap().lines.last_mut().unwrap()["value"] = "altered".into();
        }
    }

    fn retry(&mut self, node: usize) {
        let replica = &mut self.replicas[node];
        let lost = self.waiting.iter().find(|&&value| replica.log.iter().all(|it| it.1 != value));
        if let Some(&value) = lost.filter(|_| replica.isr.len() >= self.minimum) {
            replica.log.push((replica.epoch, value));
            // Not every client logs its retries.
            self.act(node, vec![], Vec::from_iter((value % 2 == 0).then(|| request(value))));
        }
    }

    fn read(&mut self, node: usize, bug: Option<Bug>) {
        let Replica { log, hw, .. } = self.replicas[node].clone();
        let Some(&(_, value)) = log.last() else { return };
        if bug == Some(Bug::ReadsBelowAnswer) && self.has_answered(node, value) {
            self.bug = bug;
            let older = &log[..log.len() - 1];
            let line = json!({"event": "read", "level": "LINEARIZABLE", "node": self.name(node), "end": older.len(), "value": older.last().map(|it| it.1)});
            return self.act(node, vec![], vec![line]);
        }
        let can_break = self.waiting.contains(&value);
        if hw == log.len() || can_break && self.breaks(bug, Bug::ReadsToEnd) {
            self.requests += 1;
            let effect = json!({"answer_value": {"read": self.requests, "value": value}});
            let line = json!({"event": "read", "level": "LINEARIZABLE", "node": self.name(node), "end": log.len(), "value": value});
            self.record(
                node,
                json!({"op": "read", "node": self.id(node), "read": self.requests}),
                vec![effect],
                vec![line],
            );
        }
    }

    /// Whether a node has both got this `ALL_ISR` write and acknowledged it.
    fn has_answered(&self, node: usize, value: usize) -> bool {
        let mut lines =
            self.steps.iter().filter(|it| it.node == self.name(node)).flat_map(|it| &it.lines);
        let request = request(value);
        lines.any(|it| *it == request)
            && lines.any(|it| it["event"] == "ack" && it["write"] == value)
    }

    fn isr_line(&self, node: usize) -> Json {
        let mut line = json!({"event": "isr", "isr": self.isr_of(node)});
        if self.changes.late_shrinks.is_some() {
            (line["node"], line["epoch"]) =
                (self.name(node).into(), self.replicas[node].epoch.into());
        }
        line
    }

    fn shrink_late(&mut self, node: usize) {
        let replica = &mut self.replicas[node];
        replica.isr.remove(&replica.removed.take().unwrap());
        self.act(node, vec![], vec![self.isr_line(node)]);
    }

    fn change_isr(&mut self, node: usize, shrinks: bool, bug: Option<Bug>) {
        let leader = self.leader;
        let has_all = self.confirmed_to(leader, node) == self.confirmed_to(leader, leader);
        let is_early = !shrinks && self.lacks(node, self.replicas[leader].hw);
        let may_join = has_all || is_early && self.breaks(bug, Bug::JoinsEarly);
        let isr = &mut self.replicas[leader].isr;
        if if shrinks { isr.remove(&node) } else { may_join && isr.insert(node) } {
            self.act(leader, vec![], vec![self.isr_line(leader)]);
        }
    }

    fn elect(&mut self, node: usize, bug: Option<Bug>) {
        let Replica { epoch, mut isr, log, hw, .. } = self.replicas[self.leader].clone();
        let lacks = !self.replicas[node].log.starts_with(&log[..hw]);
        if isr.contains(&node) || lacks && self.breaks(bug, Bug::UncleanElection) {
            isr.remove(&self.leader);
            isr.insert(node);
            let is_late = self.changes.late_shrinks.is_some_and(|it| epoch % it == 0);
            let removed = isr.iter().copied().find(|&it| is_late && it != node);
            isr.retain(|&it| Some(it) != removed);
            (self.replicas[self.leader].removed, self.replicas[node].removed) = (removed, None);
            let is_second = self.bug.is_none() && self.breaks(bug, Bug::TwoWinners);
            let (own, epoch) = (&mut self.replicas[node], epoch + u32::from(!is_second));
            (own.epoch, own.leads, own.isr, self.leader) = (epoch, true, isr, node);
            let elected = json!({"event": "elect", "node": self.name(node), "epoch": epoch});
            self.act(node, vec![], vec![self.isr_line(node), elected]);
        }
    }
}

fn request(value: usize) -> Json {
    json!({"event": "write", "write": value, "value": value, "ack": "ALL_ISR"})
}
