//! The sentences of a story agree with the views of the acting node, on random poses of three puppets.

use highwater::invariants::Selection;
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::Dice;
use highwater_base::test_size::sized;
use highwater_render::ViolationPicture;
use std::collections::BTreeSet;

model! {
    struct Theatre {
        /// Decides all poses.
        script: u32 = 0..=100_000,
    }
}

/// What a node shows. Several nodes may lead, each with an ISR of its own.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Pose {
    steps: u64,
    epoch: u32,
    /// Empty unless it leads.
    isr: Vec<usize>,
    /// The epoch and the number of each value. Numbers such as 1 and 12 have a common prefix.
    log: Vec<(u32, usize)>,
    committed: usize,
}

impl Pose {
    /// Changes one or two things, so that a line has room for all effects.
    fn next(&self, script: u32, node: usize) -> Self {
        let mut dice = Dice::new(script.into(), self.steps * 3 + node as u64);
        let mut next = Self { steps: self.steps + 1, ..self.clone() };
        let isr = (0..3).filter(|&it| dice.chance(1, 2) || it == node).collect();
        match dice.below(8) {
            0 => (next.epoch, next.isr) = (self.epoch + 1, isr),
            1 => (next.epoch, next.isr) = (self.epoch + 1, Vec::new()),
            2 => next.isr = isr,
            3 => next.log.truncate(self.committed.max(self.log.len().saturating_sub(2))),
            4 | 5 => next.log.push((self.epoch, dice.pick(&[0, 0, 1, 10, 11]))),
            _ => {}
        }
        if dice.chance(1, 3) {
            next.committed = next.log.len().min(self.committed + 2);
        }
        next
    }
}

impl Node for Pose {
    type Config = Theatre;
    type Message = ();
    type Disk = ();

    const ACTIONS: &'static [Action] = &[Action::Alone("pose")];

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self::default()
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        *self = self.next(io.config().script, io.id().index());
    }
}

impl LogNode for Pose {
    fn log(&self) -> LogView {
        let entries = self.log.iter().map(|&(epoch, value)| (epoch, Value::new(value)));
        let view = LogView::new(self.epoch, entries, self.committed);
        if self.isr.is_empty() {
            return view;
        }
        view.leading(true).with_isr(self.isr.iter().map(|&it| Id::new(it)), 1)
    }
}

/// All that there is to say about a node's step. `known` is the greatest HW of any node before it.
fn naive(node: usize, old: &Pose, new: &Pose, known: usize) -> Vec<String> {
    let list = |words: Vec<String>| words.join(", ");
    let values =
        |all: &[(u32, usize)]| list(all.iter().map(|it| format!("v{}", it.1 + 1)).collect());
    let isr = list(new.isr.iter().map(|it| format!("node-{}", it + 1)).collect());
    let (has_led, leads) = (!old.isr.is_empty(), !new.isr.is_empty());
    let mut all = Vec::new();
    if leads && (!has_led || new.epoch > old.epoch) {
        all.push(format!("leads in epoch {} with the ISR {isr}", new.epoch));
    } else if leads && new.isr != old.isr {
        let [old, new] = [old, new].map(|it| BTreeSet::from_iter(&it.isr));
        let verb = if new.is_superset(&old) {
            "expands"
        } else if new.is_subset(&old) {
            "shrinks"
        } else {
            "changes"
        };
        all.push(format!("{verb} its ISR to {isr}"));
    } else if has_led && !leads {
        all.push("no longer leads".into());
    } else if new.epoch > old.epoch {
        all.push(format!("moves to epoch {}", new.epoch));
    }
    if let Some(lost @ [_, ..]) = old.log.get(new.log.len()..) {
        all.push(format!("loses {}", values(lost)));
    } else if let added @ [_, ..] = &new.log[old.log.len()..] {
        all.push(format!("{} {}", if leads { "appends" } else { "gets" }, values(added)));
    }
    if leads && new.committed > old.committed {
        let committed = values(&new.log[old.committed..new.committed]);
        all.push(format!("commits {committed} with the ISR {isr}"));
    } else if new.committed > known {
        all.push(format!("commits {}", values(&new.log[known..new.committed])));
    } else if new.committed > old.committed {
        all.push(format!("raises its HW to {}", new.committed));
    }
    all.iter().map(|it| format!("node-{} {it}", node + 1)).collect()
}

/// The effects in the last line of the story, if a run were violated at this step.
fn told(picture: &Picture, step: usize) -> serde_json::Value {
    let (invariant, statement, kind, evidence, phase, actors) = Default::default();
    let (offset, operation) = (None, step);
    let mut picture = picture.clone();
    picture.violations = vec![ViolationPicture {
        invariant,
        statement,
        kind,
        evidence,
        actors,
        offset,
        operation,
        phase,
        step,
    }];
    let json = serde_json::json!(picture.with_story());
    json["story"]["lines"].as_array().unwrap().last().unwrap()["effects"].clone()
}

#[test]
fn sentences_agree_with_the_views() {
    // Commits of a deposed leader, and leaders that are elected again.
    let (mut deposed, mut again) = (0, 0);
    for script in 0..sized(12, 300) {
        let mut dice = Dice::new(script.into(), u64::MAX);
        let nodes: Vec<_> = (0..50).map(|_| dice.below(3) as usize).collect();
        let pose =
            |&it| Step::Act { node: Id::new(it), action: "pose".into(), peer: None, choice: 0 };
        let model = Nodes::<Pose>::new(3, Theatre { script }).with_log_invariants();
        let file = ScenarioFile::new(Scenario::new(model, nodes.iter().map(pose).collect()));
        let picture = Picture::so_far(&file, Selection::NONE);
        let mut poses = vec![Pose::default(); 3];
        for (step, &node) in (1..).zip(&nodes) {
            let (old, new) = (&poses[node], poses[node].next(script, node));
            let known = poses.iter().map(|it| it.committed).max().unwrap();
            let expected = serde_json::json!(naive(node, old, &new, known));
            assert_eq!(told(&picture, step), expected, "script {script}, step {step}");
            let has_successor = poses.iter().any(|it| !it.isr.is_empty() && it.epoch > new.epoch);
            deposed +=
                u32::from(!new.isr.is_empty() && has_successor && new.committed > old.committed);
            again += u32::from(!old.isr.is_empty() && !new.isr.is_empty() && new.epoch > old.epoch);
            poses[node] = new;
        }
    }
    assert!(deposed > 0 && again > 0, "{deposed}, {again}");
}
