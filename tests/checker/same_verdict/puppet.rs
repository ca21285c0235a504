//! Nodes that play a generated run. `puppet.py` does the same through the node protocol.

use super::protocol::{NODES, Shown, Step};
use highwater::machine::Declared;
use highwater::nodes::{
    Action, Answer, Id, Io, Level, LogNode, LogView, Node, Nodes, Request, Value,
};
use serde_json::Value as Json;
use std::fmt;

/// The steps of all nodes, without crashes.
#[derive(Clone, Debug)]
pub(super) struct Script(pub Vec<Step>);

impl Declared for Script {}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Sync {
    number: usize,
    epoch: usize,
}

impl fmt::Debug for Sync {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Sync {}", self.number)
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Puppet {
    played: usize,
    shown: Shown,
}

pub(super) fn model(script: Script) -> Nodes<Puppet> {
    Nodes::new(NODES, script)
        .with_leader_writes()
        .with_reads_at(Level::Local)
        .refusing_below_min_insync()
        .except("recovery", "the script ends")
}

impl Puppet {
    fn play(&mut self, io: &mut Io<Self>) {
        let name = io.id().index() + 1;
        let Some(step) = io.config().0.iter().filter(|it| it.node == name).nth(self.played) else {
            return;
        };
        *self = Self { played: self.played + 1, shown: step.shown.clone() };
        io.save(self.clone());
        let number = |it: &Json| it.as_u64().unwrap() as usize;
        let value = |it: &Json| Value::new(number(it) - 1);
        for (kind, it) in step.effects.iter().flat_map(|it| it.as_object().unwrap()) {
            match kind.as_str() {
                "send" => io.send(
                    Id::new(number(&it["to"]) - 1),
                    Sync { number: number(&it["body"]), epoch: number(&it["epoch"]) },
                ),
                "acknowledge" => io.answer(Request::Write(value(it)), Answer::Done),
                "refuse_write" => io.answer(Request::Write(value(it)), Answer::Refused),
                _ => io.answer(
                    Request::Read(serde_json::from_value(it["read"].clone()).unwrap()),
                    Answer::Value(Some(value(&it["value"]))),
                ),
            }
        }
    }
}

impl Node for Puppet {
    type Config = Script;
    type Message = Sync;
    type Disk = Self;

    const ACTIONS: &'static [Action] = &[Action::Alone("go")];

    fn start(disk: Option<Self>, io: &mut Io<Self>) -> Self {
        let mut node = disk.unwrap_or_default();
        (node.shown.leads, node.shown.committed) = (false, 0);
        node.play(io);
        node
    }

    fn receive(&mut self, _: Id, _: Sync, io: &mut Io<Self>) {
        self.play(io);
    }

    fn request(&mut self, _: Request, io: &mut Io<Self>) {
        self.play(io);
    }

    fn weak_request(&mut self, _: Request, _: Level, io: &mut Io<Self>) {
        self.play(io);
    }

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        self.play(io);
    }
}

impl LogNode for Puppet {
    fn log(&self) -> LogView {
        let Shown { epoch, entries, committed, leads, isr, min_insync } = &self.shown;
        let entries = entries.iter().map(|&(epoch, value)| (epoch, Value::new(value - 1)));
        let log = LogView::new(*epoch, entries, *committed).leading(*leads);
        let Some((isr, minimum)) = isr.as_ref().zip(*min_insync) else { return log };
        log.with_isr(isr.iter().map(|it| Id::new(it - 1)), minimum)
    }

    fn epoch_of(message: &Sync) -> Option<u64> {
        Some(message.epoch as u64)
    }
}
