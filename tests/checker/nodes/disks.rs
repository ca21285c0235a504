//! Two files, failing writes, damage, and nodes that stop.

use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_engine::bytes::usual_codec;
use highwater_engine::explore::{Bounds, Exploration};
use highwater_engine::search::Dice;
use std::collections::BTreeSet;

model! { struct Files; }

/// Each file has a number, which every write raises.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Writer {
    files: [u8; 2],
    errors: u8,
}

/// A node does not start with this in a file.
const FATAL: u8 = 99;
const NODE: Id = Id::new(0);
const ACTIONS: [&str; 5] = ["write a", "write b", "a", "b", "sync"];

impl Node for Writer {
    type Config = Files;
    type Message = ();
    type Disk = [u8; 2];

    const ACTIONS: &'static [Action] = &[
        Action::Alone("write a"),
        Action::Alone("write b"),
        Action::Alone("a"),
        Action::Alone("b"),
        Action::Alone("sync"),
    ];

    /// Requests write the first file first.
    const PROPERTIES: &'static [Property<Nodes<Self>>] =
        &[always("in-order", |_, cluster: &Cluster<Self>| {
            cluster.inspect(NODE, |node| node.files[0] >= node.files[1]) != Some(false)
        })];

    fn start(disk: Option<[u8; 2]>, io: &mut Io<Self>) -> Self {
        if disk.is_some_and(|files| files.contains(&FATAL)) {
            io.stop();
        }
        Self { files: disk.unwrap_or_default(), errors: 0 }
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        io.broadcast(());
        io.answer(request, Answer::Done);
        for file in 0..2 {
            self.files[file] += 1;
            io.save(self.files);
        }
    }

    fn act(&mut self, action: &'static str, _peer: Id, io: &mut Io<Self>) {
        let result = match action {
            "sync" => io.try_sync(),
            "a" | "b" => io.try_sync_file(action),
            _ => {
                self.files[usize::from(action == "write b")] += 1;
                io.try_save(self.files)
            }
        };
        self.errors += u8::from(result.is_err());
    }
}

fn declare(nodes: Nodes<Writer>) -> Nodes<Writer> {
    nodes
        .without_reads()
        .with_files(["a", "b"], |files| &mut files[1])
        .with_torn_writes(Limit::All, |old, new| {
            vec![[10 + old.map_or(0, |it| it[0]), 10 + new[0]]]
        })
        .with_corruption(Limit::AtMost(1), |files| vec![[FATAL, files[1]], [50, files[1]]])
        .surviving(Fault::IoError, Limit::All)
}

fn models() -> [Nodes<Writer>; 2] {
    [Nodes::new(2, Files), Nodes::replayed(2, Files)].map(declare)
}

fn act(action: &'static str) -> Step {
    Step::Act { node: NODE, action: action.into(), peer: None, choice: 0 }
}

fn write(node: usize) -> Step {
    Step::Write { node: Id::new(node), value: Value::new(node), choice: 0 }
}

fn after(model: &Nodes<Writer>, steps: &[Step]) -> Cluster<Writer> {
    let mut cluster = model.start(0).unwrap();
    assert!(steps.iter().all(|step| !model.apply(&mut cluster, step).is_refused()), "{steps:?}");
    cluster
}

/// All that the first node can start with after an offered fault of this name.
fn found(model: &Nodes<Writer>, cluster: &Cluster<Writer>, fault: &str) -> BTreeSet<[u8; 2]> {
    let model = model.offering_classes(&|class| model.facts().classes[class.0] == fault);
    let faults = model.operations(cluster).into_iter().filter(|it| it.node() == Some(NODE));
    let restarted = |fault| {
        let mut cluster = cluster.clone();
        for step in [fault, Step::Restart { node: NODE, choice: 0 }] {
            assert!(!model.apply(&mut cluster, &step).is_refused());
        }
        cluster.inspect(NODE, |node| node.files)
    };
    faults.filter_map(restarted).collect()
}

#[test]
fn a_power_loss_keeps_any_prefix_of_each_file() {
    for seed in seeds(600) {
        let (model, mut dice) = (&models()[seed as usize % 2], Dice::new(seed, 0));
        // For each file: its durable content, and all later ones.
        let (mut steps, mut memory, mut files) = (Vec::new(), [0; 2], [vec![0], vec![0]]);
        let failing = dice.below(12) as u8;
        steps.push(Step::IoError { node: NODE, after: failing });
        for number in 0..8 {
            let (action, fails) = (dice.pick(&[0, 0, 1, 1, 2, 3, 4]), number == failing);
            steps.push(act(ACTIONS[action]));
            memory.get_mut(action).into_iter().for_each(|content| *content += 1);
            for (file, contents) in files.iter_mut().enumerate() {
                if action < 2 && !fails {
                    contents.push(memory[file]);
                } else if action == 4 || action == 2 + file {
                    *contents = vec![contents[if fails { 0 } else { contents.len() - 1 }]];
                }
            }
        }
        let cluster = after(model, &steps);
        let pairs = files[0].iter().flat_map(|&a| files[1].iter().map(move |&b| [a, b]));
        assert_eq!(found(model, &cluster, "power_loss"), pairs.collect(), "{steps:?}");
        assert_eq!(found(model, &cluster, "crash"), [files.map(|it| it[it.len() - 1])].into());
        // A copy goes on, so that real code is replayed.
        model.apply(&mut cluster.clone(), &act("sync"));
        assert_eq!(cluster.inspect(NODE, |node| node.errors), Some(u8::from(failing < 8)));
    }
}

#[test]
fn damage_takes_each_way_within_its_limit() {
    for model in &models() {
        let cluster = after(model, &["write a", "sync", "write a", "write a"].map(act));
        assert_eq!(found(model, &cluster, "torn_write"), [[11, 12], [12, 13]].into());
        assert_eq!(found(model, &cluster, "corruption"), [[50, 0]].into());
        let other = Step::Corruption { node: Id::new(1), way: 1 };
        assert_eq!(
            found(model, &after(model, &[write(0), write(1), other]), "corruption"),
            [].into()
        );
    }
}

#[test]
fn a_failed_save_stops_the_node_before_anything_leaves() {
    for model in &models() {
        let steps = vec![Step::IoError { node: NODE, after: 1 }, write(0)];
        let mut cluster = after(model, &steps);
        assert_eq!((cluster.messages().count(), cluster.inspect(NODE, |_| ())), (0, None));
        assert!(format!("{cluster:#?}").contains("write v1"), "the request is still open");
        model.apply(&mut cluster, &Step::Restart { node: NODE, choice: 0 });
        assert_eq!(cluster.inspect(NODE, |node| node.files), Some([1, 0]));
    }
}

#[test]
fn the_others_must_serve_while_a_damaged_node_stops() {
    let violated = |nodes| {
        let steps = vec![write(0), Step::Corruption { node: NODE, way: 0 }];
        let failures = Scenario::new(declare(Nodes::new(nodes, Files)), steps).verdict().failures;
        failures.iter().map(|it| it.violation.evidence.kind()).collect::<Vec<_>>()
    };
    assert_eq!([1, 2].map(violated), [vec!["no-write-accepted"], vec![]]);
}

#[test]
fn explorations_cover_files_and_errors() {
    let explored = |model: &Nodes<Writer>, bounds| {
        let bounds = Bounds::parse(model, bounds).unwrap();
        let model = model.offering_classes(&|class| bounds.offers(class));
        let explored = Exploration { bounds, ..Exploration::of(&model) }.run(|| true, |_| ());
        explored.is_clean().then(|| explored.distinct())
    };
    let plain = Nodes::new(1, Files).without_reads();
    assert!(explored(&plain, "write=1,power_loss=1,restart").is_some());
    assert_eq!(explored(&declare(plain.clone()), "write=1,power_loss=1,restart"), None);
    // No failure, or that of one of the next four operations.
    assert_eq!(explored(&declare(plain), "io_error"), Some(5));
}

#[test]
fn fuzz_inputs_reach_only_declared_faults() {
    let model = declare(Nodes::new(2, Files));
    let codec = usual_codec(&model);
    let steps = vec![write(0), Step::UnevenPowerLoss { node: NODE, first: 0, second: 2 }];
    let bytes = codec.encode(&Scenario::new(model.clone(), steps.clone())).unwrap();
    assert_eq!(codec.decode(&model, &bytes).unwrap().operations, steps);
    let plain = codec.decode(&Nodes::new(2, Files).without_reads(), &bytes).unwrap();
    assert!(matches!(plain.operations[..], [Step::Write { .. }, Step::Deliver { .. }]));
}

#[test]
#[should_panic = "give it by `Nodes::with_corruption`"]
fn damage_without_its_function_is_refused() {
    drop(Nodes::<Writer>::new(1, Files).surviving(Fault::Corruption, Limit::All));
}
