//! Tells the chosen steps of a failed recovery as events.

use super::effects::{Description, names};
use super::journal::Journal;
use super::selection::{Period, Repeated};
use crate::claims::stress::NodeFault;
use crate::world::World;
use crate::world::setup::Setup;
use crate::{Id, Step};
use highwater_base::debug_text;
use highwater_engine::panel::{EventKind, Look, Looks, Story};
use highwater_engine::vocabulary::{NodeText, events};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Narrator<'n, 's> {
    pub journal: &'n Journal<'s>,
    /// By the index of the step.
    pub effects: BTreeMap<usize, Description>,
    pub violating: Option<usize>,
    pub story: &'n mut Story,
}

impl Narrator<'_, '_> {
    pub(super) fn say(&mut self, kind: &'static EventKind, words: String) {
        self.story.happen(kind, None, [words.into()]);
    }

    /// The changes before the loop, the loop, and the changes during it.
    pub(crate) fn tell_steps(&mut self, mut changes: BTreeSet<usize>, period: &Period) {
        if period.steps.is_empty() {
            self.tell_changes("The last changes:", &changes);
            self.say(&events::STALL_HEADING, "No step keeps repeating.".into());
            return;
        }
        let later = changes.split_off(&period.start);
        self.tell_changes("Earlier changes:", &changes);
        let from = self.journal.entries[period.start].tick;
        let to = self.journal.now().tick;
        self.story.at(from);
        self.say(
            &events::STALL_HEADING,
            format!("From tick {from} to {to}, this keeps repeating:"),
        );
        for repeated in &period.steps {
            self.tell_repeated(repeated);
        }
        if !period.omitted.is_empty() {
            self.say(&events::STALL_OMITTED, names(period.omitted));
        }
        self.tell_changes("The last changes in that time:", &later);
    }

    pub(crate) fn tell_end(&mut self, suspects: &[Id]) {
        let now = self.journal.now();
        self.story.at(now.tick);
        self.say(&events::STALL_HEADING, format!("At the end, in tick {}:", now.tick));
        self.tell_looks(now.steps);
        for &node in suspects {
            self.say(
                &events::STALL_FIELDS,
                fields(&self.journal.simulator, &self.journal.world, node),
            );
        }
    }

    fn tell_changes(&mut self, heading: &str, changes: &BTreeSet<usize>) {
        let Some(&first) = changes.first() else { return };
        self.story.at(self.journal.entries[first].tick);
        self.say(&events::STALL_HEADING, heading.into());
        self.tell_looks(first);
        for &index in changes {
            self.tell_step(index, &events::STALL_EFFECT, self.effects[&index].words.clone());
            if self.violating == Some(index) {
                self.story.happen(&events::STALL_VIOLATES, None, []);
            }
        }
    }

    fn tell_repeated(&mut self, Repeated { index, count, samples, alike }: &Repeated) {
        let is_idle = |index: &usize| self.effects[index].is_idle;
        let when = if is_idle(index) && !samples.iter().all(is_idle) { "at times " } else { "" };
        let others =
            if alike.is_empty() { String::new() } else { format!("; likewise {}", names(*alike)) };
        let words = format!("{when}{} (×{count}{others})", self.effects[index].words);
        self.tell_step(*index, &events::STALL_REPEATED, words);
    }

    fn tell_step(&mut self, index: usize, kind: &'static EventKind, effects: String) {
        let setup = self.journal.simulator.setup;
        let entry = &self.journal.entries[index];
        let actor = entry.step.node().map(|it| setup.host_index(it));
        self.story.at(entry.tick);
        if let Step::Deliver { from, to, .. } = entry.step {
            let [from, to] = [from, to].map(|it| setup.host_index(it));
            self.story.send_and_deliver(from, to, entry.cause(setup));
        } else {
            self.story.happen(&events::STALL_CAUSE, actor, [entry.cause(setup).into()]);
        }
        if !effects.is_empty() {
            self.story.happen(kind, actor, [effects.into()]);
        }
        self.tell_looks(index + 1);
    }

    /// The roles and faults after this number of steps. The steps that change them may not be among the chosen ones.
    fn tell_looks(&mut self, steps: usize) {
        let looks = self.journal.timeline.lanes.iter().map(|lane| {
            let role = lane.roles.after(steps);
            let fault = lane.faults.after(steps);
            Looks::of([
                (Look::Leads, role.leads),
                (Look::Member, role.is_in_isr == Some(true)),
                (Look::Down, fault == Some(NodeFault::Down)),
                (Look::CutOff, fault == Some(NodeFault::CutOff)),
                (Look::Slow, matches!(fault, Some(NodeFault::Paused | NodeFault::Slow))),
            ])
        });
        if let Some(stall) = &mut self.story.stall {
            stall.looks.push(looks.collect());
        }
        self.story.happen(&events::STALL_LOOKS, None, []);
    }
}

fn fields(setup: &Setup, world: &World, node: Id) -> String {
    let host = &world.hosts[setup.host_index(node)];
    if world.shared.down.contains(&node) {
        return format!("{node} is down");
    }
    let timers: Vec<_> =
        host.timers.set.iter().map(|it| format!("{:?} ({})", it.name, it.ticks)).collect();
    let timers = if timers.is_empty() {
        "no timer".into()
    } else {
        format!("the timers {}", timers.join(", "))
    };
    let all = host.fields();
    let fields = NodeText(&all).memory().map(debug_text::outline).filter(|it| it.starts_with('{'));
    let fields =
        fields.or_else(|| host.process.summary()).map_or(String::new(), |it| format!(", and {it}"));
    format!("{node} has {timers}{fields}")
}
