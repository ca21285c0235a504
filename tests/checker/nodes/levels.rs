//! `leader-writes` and `weak-reads` agree with a naive reading of their statements, on random poses of two puppets.

use highwater::invariants::Selection;
use highwater::model::Checked;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::run::Run;
use std::cell::RefCell;
use std::collections::BTreeSet;

model! {
    struct Theatre {}
}

/// What a node shows after a step. Its log has the first so many values.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Pose {
    entries: usize,
    committed: usize,
    leads: bool,
}

thread_local! {
    static NEXT: RefCell<(Pose, Option<(Request, Answer)>)> = RefCell::default();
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

    fn weak_request(&mut self, _: Request, _: Level, _: &mut Io<Self>) {}

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        let (pose, answer) = NEXT.take();
        *self = pose;
        if let Some((request, answer)) = answer {
            io.answer(request, answer);
        }
    }
}

impl LogNode for Pose {
    fn log(&self) -> LogView {
        LogView::new(0, Value::all(self.entries).map(|it| (0, it)), self.committed)
            .leading(self.leads)
    }
}

/// A request, its node, and the number of poses before it.
type Asked = (Request, Level, usize, usize);

/// The invariant that an answer breaks. `poses` has both nodes after each step, and the answer comes in the last.
fn naive(
    (request, level, taker, since): Asked,
    (node, length): (usize, usize),
    poses: &[[Pose; 2]],
    claims_committed: bool,
) -> Option<&'static str> {
    let now = poses[poses.len() - 1][node];
    let Request::Write(value) = request else {
        let committed = poses.iter().flatten().map(|it| it.committed).max().unwrap();
        let is_own = length <= now.entries
            && (now.leads || level == Level::Local)
            && (node != taker || length >= poses[since - 1][node].committed.min(now.entries));
        // The other node may have led, taken the read, and answered then or later.
        let other: Vec<_> =
            poses[since - 1..].iter().map(|it| it[1 - node]).filter(|it| it.leads).collect();
        let is_relayed = level == Level::Leader
            && (0..other.len()).any(|took| {
                other[took].committed <= length
                    && other[took..].iter().any(|it| length <= it.entries)
            });
        let is_right = (is_own || is_relayed) && (length <= committed || !claims_committed);
        return (!is_right).then_some("weak-reads");
    };
    let has_had = |node: usize| {
        poses[since - 1..].windows(2).any(|step| {
            (step[0][node].leads || step[1][node].leads) && step[1][node].entries > value.index()
        })
    };
    let is_right = if has_had(node) { now.entries > value.index() } else { has_had(1 - node) };
    (!is_right).then_some("leader-writes")
}

/// The kind of the first violation, which must be the naive one.
fn compare(seed: u64) -> Option<&'static str> {
    let (mut dice, choice) = (Dice::new(seed, 0), 0);
    let claims_committed = dice.chance(1, 2);
    let model = Nodes::<Pose>::new(2, Theatre {}).with_leader_writes();
    let model = model.with_reads_at(Level::Local).with_reads_at(Level::Leader);
    let model = if claims_committed { model.reading_only_committed() } else { model };
    let is_weak = |name| ["leader-writes", "weak-reads"].contains(&name);
    let weak: Vec<_> = model.properties().into_iter().filter(|it| is_weak(it.name())).collect();
    let mut run = Run::new(&model, 0, Selection::of(&weak));
    let (mut poses, mut open, mut writes) = (vec![[Pose::default(); 2]], Vec::<Asked>::new(), 0);
    for number in 1..40 {
        let place = dice.below(2) as usize;
        let (node, mut next) = (Id::new(place), poses[poses.len() - 1]);
        let (value, read) = (Value::new(writes), serde_json::from_value(number.into()).unwrap());
        let (step, request, level) = match dice.below(8) {
            0 | 1 => {
                (Step::LeaderWrite { node, value, choice }, Request::Write(value), Level::Leader)
            }
            2 => (Step::LeaderRead { node, read, choice }, Request::Read(read), Level::Leader),
            3 => (Step::LocalRead { node, read, choice }, Request::Read(read), Level::Local),
            _ => {
                let entries = writes.saturating_sub(dice.pick(&[0, 0, 0, 1, 2]));
                let committed = entries.saturating_sub(dice.pick(&[0, 1, 2]));
                next[place] = Pose { entries, committed, leads: dice.chance(3, 4) };
                let asked = (!open.is_empty() && dice.chance(1, 2)).then(|| open.remove(0));
                let length = (entries + 1).saturating_sub(dice.pick(&[0, 1, 1, 1, 1, 1, 2, 3]));
                let answer = |request| match request {
                    Request::Write(_) => Answer::Done,
                    Request::Read(_) if number % 2 == 0 => {
                        Answer::Log(Value::all(length).collect())
                    }
                    Request::Read(_) => Answer::Value(Value::all(length).last()),
                };
                NEXT.set((next[place], asked.map(|it| (it.0, answer(it.0)))));
                run.apply(&Step::Act { node, action: "pose".into(), peer: None, choice });
                poses.push(next);
                let expected =
                    asked.and_then(|it| naive(it, (place, length), &poses, claims_committed));
                let found = run.failures().first();
                assert_eq!(
                    found.map(|it| it.property().name()),
                    expected,
                    "seed {seed}: {found:?}"
                );
                if let Some(found) = found {
                    return Some(found.violation.evidence.kind());
                }
                continue;
            }
        };
        writes += usize::from(request.value().is_some());
        run.apply(&step);
        open.push((request, level, place, poses.len()));
    }
    None
}

#[test]
fn first_violations_are_those_of_the_statements() {
    let kinds: BTreeSet<_> = seeds(sized(3000, 20_000)).map(compare).collect();
    assert_eq!(kinds.len(), 7, "each kind of violation, and a clean run: {kinds:?}");
}
