//! Folders written from random runs of the model `kraft`, which shows whether a committed record was lost.

use crate::cluster::{self, CONTROLLER_LOG, Cluster};
use crate::metadata::{self, Change, Partition, TOPIC};
use crate::records::batch;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::model::{Model, Operation, Outcome, without};
use highwater_engine::panel::{LogEntry, Look, Panel};
use highwater_kafka::kraft::{KraftModel, Preset, Rules};
use std::collections::BTreeMap;

/// The folder of the controller, after those of the brokers.
const CONTROLLER: u32 = 4;

/// What a broker has on its disk.
#[derive(Clone, Default, PartialEq, Debug)]
struct Disk {
    log: Vec<LogEntry>,
    high_watermark: usize,
    /// The epoch that it began at the end of its log. It forgets this when it starts again.
    begun: Option<i64>,
    is_down: bool,
    /// The epoch in which it believes that it leads.
    leads: Option<i64>,
}

/// What a run has left.
#[derive(Clone, Default, PartialEq, Debug)]
struct World {
    metadata: Vec<LogEntry>,
    disks: Vec<Disk>,
    /// The records that were ever below a high watermark.
    committed: Vec<LogEntry>,
    /// Whether a leader, or all brokers, ever lacked one of them.
    is_harmed: bool,
}

/// The brokers in a field of a metadata record, as in `leader=1/ISR=1,2`.
fn field(record: &LogEntry, name: &str) -> Vec<i32> {
    let found = record.text.split('/').find_map(|it| it.strip_prefix(name)?.strip_prefix('='));
    found.into_iter().flat_map(|ids| ids.split(',')).filter_map(|id| id.parse().ok()).collect()
}

impl World {
    fn observe(&mut self, panel: &Panel) {
        self.metadata = panel.actors[0].log.entries().to_vec();
        self.disks.resize_with(panel.actors.len() - 1, Disk::default);
        for (disk, actor) in self.disks.iter_mut().zip(&panel.actors[1..]) {
            let log = actor.log.entries().to_vec();
            let is_down = actor.looks.has(Look::Down);
            let leads = actor.epoch.filter(|_| actor.looks.has(Look::Leads) && !is_down);
            let is_kept = log == disk.log && (is_down || !disk.is_down);
            let begun = leads.or(disk.begun.filter(|_| is_kept));
            let high_watermark = actor.marks[0].unwrap() as usize;
            let known = &log[..high_watermark.min(log.len())];
            self.is_harmed |= known.iter().zip(&self.committed).any(|(one, other)| one != other);
            self.committed.extend(known.iter().skip(self.committed.len()).cloned());
            *disk = Disk { log, high_watermark, begun, is_down, leads };
        }
        let now = self.metadata.last().unwrap();
        for leader in field(now, "leader") {
            self.is_harmed |= !self.disks[leader as usize - 1].log.starts_with(&self.committed);
        }
        self.is_harmed |= !self.disks.iter().any(|disk| disk.log.starts_with(&self.committed));
    }

    /// Whether the present leader lacks a record that another broker has below its high watermark.
    fn shows_loss(&self) -> bool {
        let epoch = self.metadata.last().unwrap().epoch;
        let leader = self.disks.iter().find(|disk| disk.leads == Some(epoch));
        leader.is_some_and(|leader| {
            let mut known =
                self.disks.iter().map(|it| &it.log[..it.high_watermark.min(it.log.len())]);
            known.any(|known| !leader.log.starts_with(known))
        })
    }

    fn write(&self) -> Cluster {
        let cluster = Cluster::without_topics(self.disks.len() as u32);
        for (disk, broker) in self.disks.iter().zip(1..) {
            let (mut epochs, mut batches) = (BTreeMap::new(), Vec::new());
            for (record, offset) in disk.log.iter().zip(0..) {
                epochs.entry(record.epoch).or_insert(offset);
                batches.push(batch(offset, record.epoch as i32, 1, record.text.as_bytes()));
            }
            if let Some(epoch) = disk.begun {
                epochs.entry(epoch).or_insert(disk.log.len() as i64);
            }
            let lines: Vec<_> =
                epochs.iter().map(|(epoch, at)| format!("{epoch} {at}\n")).collect();
            let text = format!("0\n{}\n{}", lines.len(), lines.concat());
            cluster.write(broker, "orders-0/leader-epoch-checkpoint", text);
            cluster.write_log(broker, "orders-0", &batches);
            cluster.commit(broker, disk.high_watermark as i64);
        }
        cluster
    }

    fn write_metadata(&self, cluster: &Cluster, node: u32) {
        let first = &self.metadata[0];
        let first = Partition { leader_epoch: 1, ..Partition::new(1, &field(first, "ISR")) };
        let changes = self.metadata.windows(2).map(|pair| {
            let (isr, eligible) = (field(&pair[1], "ISR"), field(&pair[1], "ELR"));
            let leader = field(&pair[1], "leader").first().copied().unwrap_or(-1);
            let leader = (pair[1].epoch > pair[0].epoch).then_some(leader);
            Change { isr: Some(&isr), eligible: Some(&eligible), leader, ..Change::default() }
                .value()
        });
        let values: Vec<_> =
            [metadata::topic(TOPIC), first.value()].into_iter().chain(changes).collect();
        cluster.write(node, "meta.properties", format!("node.id={node}\ncluster.id=one\n"));
        cluster.write_log(node, CONTROLLER_LOG, &metadata::log(&values));
    }
}

/// A model with all rules, or without one.
fn model(dice: &mut Dice) -> KraftModel {
    let mut model = KraftModel::of(dice.pick(&Preset::ALL));
    let settings = &mut model.settings;
    (settings.brokers, settings.replication_factor, settings.init_isr_size) = (3, 3, 3);
    (settings.values, settings.reassignments, settings.fencings) = (4, 0, 4);
    settings.min_isr = dice.pick(&[1, 2]);
    if dice.chance(1, 2) {
        return model;
    }
    settings.data_loss_shutdowns = 3;
    let keeps_wiped_out = match settings.preset {
        Preset::V35 => "avoid-last-replica-standing",
        Preset::Kip966 => "unclean-registration",
    };
    let rules = [keeps_wiped_out, keeps_wiped_out, "maximal-isr", "diverging-fetch"];
    without(&model, dice.pick(&rules)).unwrap()
}

/// The worlds after each step of a random run.
fn run(model: &KraftModel, dice: &mut Dice) -> Vec<World> {
    let mut state = model.initial().into_iter().next().unwrap();
    let (mut world, mut worlds) = (World::default(), Vec::new());
    for _ in 0..120 {
        let offered = model.operations(&state).into_iter();
        let weighted = offered.flat_map(|step| {
            std::iter::repeat_n(step, (model.facts().weight)(step.kind()) as usize)
        });
        let weighted: Vec<_> = weighted.collect();
        if weighted.is_empty()
            || model.apply(&mut state, &dice.pick(&weighted)) != Outcome::Applied(())
        {
            break;
        }
        let mut panel = Panel::default();
        model.draw(&state, &mut panel);
        world.observe(&panel);
        worlds.push(world.clone());
    }
    worlds.dedup();
    worlds
}

/// Checks each proper subset of the brokers. The folders of the others are left out, and then wiped.
fn check_parts(world: &World, all: &Cluster, is_healthy: bool, seed: impl std::fmt::Display) {
    let whole = all.read();
    let wiped = Cluster::without_topics(world.disks.len() as u32);
    let wiped = wiped.read();
    for subset in 0..(1_u32 << wiped.len()) - 1 {
        for has_wiped in [false, true] {
            let folders = whole.iter().enumerate().filter_map(|(at, folder)| match wiped.get(at) {
                Some(empty) if subset & (1 << at) == 0 => has_wiped.then_some(empty),
                _ => Some(folder),
            });
            let report = cluster::report(&folders.cloned().collect::<Vec<_>>());
            let wrong = report.verdict() == "clean" || report.is_violated() && is_healthy;
            assert!(
                !wrong,
                "seed {seed}, subset {subset:03b}:\n{}\n{world:?}",
                report.to_text(true)
            );
        }
    }
}

#[test]
fn a_healthy_state_is_never_violated_and_a_shown_loss_is_never_clean() {
    let (mut diverged, mut losses) = (0, 0);
    let usual = sized(500, 2000);
    for seed in seeds(usual) {
        let mut dice = Dice::new(seed, 0);
        let model = model(&mut dice);
        let has_all_rules = model.settings.rules == Rules::of(model.settings.preset);
        let worlds = run(&model, &mut dice);
        for world in &worlds {
            let differ = |one: &Disk| {
                world.disks.iter().any(|it| it.log.iter().zip(&one.log).any(|(a, b)| a != b))
            };
            let (has_diverged, shows_loss) = (world.disks.iter().any(differ), world.shows_loss());
            // Writing files is slow, and logs that differ are rare.
            if !dice.chance(
                1,
                if shows_loss {
                    1
                } else if has_diverged {
                    8
                } else {
                    200
                },
            ) {
                continue;
            }
            let cluster = world.write();
            world.write_metadata(&cluster, CONTROLLER);
            let report = cluster.report();
            let wrong = match report.verdict() {
                "violated" => has_all_rules || !world.is_harmed,
                "clean" => shows_loss,
                _ => false,
            };
            // Each committed offset has one record here, and only a violation loses one.
            let (records, known) =
                (report.records(), world.disks.iter().map(|it| it.high_watermark).max());
            let wrong = wrong
                || Some(records.acknowledged()) != known
                || records.lost > 0 && !report.is_violated();
            assert!(!wrong, "seed {seed}:\n{}\n{world:?}", report.to_text(true));
            if dice.chance(1, 4) {
                check_parts(world, &cluster, has_all_rules || !world.is_harmed, seed);
            }
            diverged += u32::from(has_diverged && !world.is_harmed);
            losses += u32::from(shows_loss);
        }
    }
    println!("{diverged} healthy states with logs that differ, {losses} losses");
    assert!(diverged > 0 && losses > 0 || seeds(usual).count() < usual as usize);
}
