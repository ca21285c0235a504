//! An operator pastes every printed command into a random cluster, without doing the repairs first. A broker that a step
//! brings back must not be elected in place of one with more records.

use crate::tools::risk::truth::{Cluster, KINDS, MINIMUM, Partition, Topic, UNCLEAN};
use crate::tools::risk::{Folder, each, texts};
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::search::Dice;
use serde_json::Value;
use std::collections::BTreeSet;

/// How well off a partition is. More is better in every place.
#[derive(Debug)]
struct Standing {
    /// Whether writes and reads work: now, and after the operator's stop.
    now: Vec<bool>,
    /// Whether they work without each broker and each rack, and whether any replica may take over.
    service: Vec<bool>,
    /// The copies of an acknowledged record, whether elections keep it, and the replicas outside the fullest rack.
    records: [usize; 3],
}

fn standing(cluster: &Cluster, (topic, partition): (&Topic, &Partition), stop: &[u32]) -> Standing {
    let serves = |down: &[u32]| cluster.serves(topic, partition, down);
    let in_rack =
        |rack| cluster.brokers().filter(|it| it.rack == rack).map(|it| it.id).collect::<Vec<_>>();
    let racks = ['a', 'b', 'c'].map(in_rack);
    let of_brokers = cluster.brokers().map(|it| serves(&[it.id])).fold([true; 2], both);
    let of_racks = racks.iter().map(|it| serves(it)).fold([true; 2], both);
    let (replicas, is_unclean) = (&partition.replicas, cluster.elects_uncleanly(topic));
    let fullest =
        racks.iter().map(|rack| replicas.iter().filter(|id| rack.contains(id)).count()).max();
    Standing {
        now: [serves(&[]), serves(stop)].concat(),
        service: [&of_brokers[..], &of_racks, &[is_unclean]].concat(),
        records: [
            if topic.acks_all { cluster.minimums(topic, partition)[0] } else { 1 },
            usize::from(replicas.len() == 1 || topic.acks_all && !is_unclean),
            replicas.len() - fullest.unwrap(),
        ],
    }
}

fn both(one: [bool; 2], other: [bool; 2]) -> [bool; 2] {
    [one[0] && other[0], one[1] && other[1]]
}

fn is_worse<T: Ord>(before: &[T], after: &[T]) -> bool {
    before.iter().zip(after).any(|(before, after)| after < before)
}

struct Operator<'o> {
    cluster: Cluster,
    folder: &'o Folder,
    stop: Vec<u32>,
    /// The cluster before the present step, and that step's words.
    before: Cluster,
    words: String,
    /// A what-if option, or nothing.
    what_if: &'static str,
    /// Whether writes are required to go on without any one rack.
    requires_racks: bool,
    /// Whether the last report has found that requirement met.
    is_met: bool,
    /// The brokers that had a replica at that report.
    used: BTreeSet<u32>,
    /// Whether the files show all settings of elections.
    knows_elections: bool,
}

impl Operator<'_> {
    /// Fails if a partition is worse off than before the step. Only a to-do must name the price of further failures.
    fn check(&self, names_price: bool) {
        let says = |all: &[&str]| !names_price || all.iter().any(|it| self.words.contains(it));
        let must_stay = self.requires_racks && self.is_met;
        for (old, new) in self.before.partitions().zip(self.cluster.partitions()) {
            let [old, new] = [(&self.before, old), (&self.cluster, new)]
                .map(|(all, it)| standing(all, it, &self.stop));
            let is_harmed = is_worse(&old.now, &new.now)
                || must_stay && old.service[2] && !new.service[2]
                || is_worse(&old.service, &new.service)
                    && !says(&["Writes then", "reads then", "refuses every write"])
                || is_worse(&old.records, &new.records)
                    && !says(&["then lose records", "Until producers"]);
            assert!(!is_harmed, "{}\nfrom {old:?}\nto {new:?}\nin {:?}", self.words, self.before);
        }
    }

    fn paste(&mut self, command: &str, names_price: bool) {
        assert!(command.len() < 200, "{command}");
        let words: Vec<_> = command.split(' ').collect();
        let after = |option| words.iter().position(|&it| it == option).map(|at| words[at + 1]);
        if let Some(file) = after("--reassignment-json-file") {
            if command.contains("--execute") {
                self.start_move(&self.folder.read(file).parse().unwrap());
            } else {
                self.finish_moves();
            }
        } else if let Some(settings) = after("--add-config") {
            for (key, value) in settings.split(',').filter_map(|it| it.split_once('=')) {
                let Some(key) = [MINIMUM, UNCLEAN].into_iter().find(|&it| it == key) else {
                    continue;
                };
                let value = value.parse().unwrap_or(usize::from(value == "true"));
                if command.contains("--entity-default") {
                    self.cluster.dynamic.insert(key, value);
                }
                for topic in self.cluster.topics.iter_mut().filter(|it| command.contains(&it.name))
                {
                    // Kafka then forgets whom it may elect.
                    let is_offline = |it: &Partition| !self.before.node(it.isr[0]).is_up;
                    let clears = key == MINIMUM && self.before.has_elr;
                    assert!(!clears || !topic.partitions.iter().any(is_offline), "{command}");
                    topic.own.insert(key, value);
                }
            }
        } else {
            assert!(
                command.contains("upgrade --feature") && self.cluster.version == "4.4",
                "{command}"
            );
            self.cluster.enable_elr();
        }
        self.check(names_price);
    }

    fn start_move(&mut self, plan: &Value) {
        assert!(
            self.cluster.partitions().all(|(_, it)| it.target.is_none()),
            "Kafka refuses a second move"
        );
        for entry in each(&plan["partitions"]) {
            let target: Vec<u32> = serde_json::from_value(entry["replicas"].clone()).unwrap();
            for &id in &target {
                let is_empty = !self.used.contains(&id);
                assert!(self.cluster.node(id).is_up && !self.stop.contains(&id), "{entry}");
                assert!(
                    !is_empty || self.words.contains("fills the empty"),
                    "{}: {entry}",
                    self.words
                );
            }
            let topic =
                self.cluster.topics.iter_mut().find(|it| it.name == entry["topic"]).unwrap();
            let partition = &mut topic.partitions[entry["partition"].as_u64().unwrap() as usize];
            assert!(target.contains(&partition.isr[0]), "the leader must stay");
            let added: Vec<_> =
                target.iter().filter(|id| !partition.replicas.contains(id)).collect();
            partition.replicas.extend(added);
            partition.target = Some(target);
        }
    }

    fn finish_moves(&mut self) {
        for partition in self.cluster.topics.iter_mut().flat_map(|it| &mut it.partitions) {
            if let Some(target) = partition.target.take() {
                (partition.isr, partition.replicas) = (target.clone(), target);
            }
        }
    }

    fn repair(&mut self) {
        self.finish_moves();
        self.stop.clear();
        self.cluster.nodes.iter_mut().for_each(|it| (it.is_up, it.is_behind) = (true, false));
        for partition in self.cluster.topics.iter_mut().flat_map(|it| &mut it.partitions) {
            partition.isr.clone_from(&partition.replicas);
        }
    }

    fn ask(&self, kinds: &[&str]) -> Value {
        let files = self.cluster.describe(self.folder)(kinds);
        let stop: String = self.stop.iter().map(|id| format!("--stop {id}")).collect();
        let required = if self.requires_racks { "--require-writes rack-power-loss" } else { "" };
        let options = format!("{files} {required} {} --failures 2", self.what_if);
        let ask = |stop: &str| self.folder.any_verdict(&format!("{options} {stop}"));
        ask(&stop).or_else(|| ask("")).unwrap()
    }

    /// Does the steps, and returns the first sentence of each that has changed something.
    fn work(&mut self, report: &Value) -> BTreeSet<String> {
        let mut done = BTreeSet::new();
        self.read(report);
        for action in each(&report["summary"]["actions"]) {
            (self.before, self.words) =
                (self.cluster.clone(), action["words"].as_str().unwrap().into());
            let commands = texts(&action["commands"]);
            for command in &commands {
                self.paste(command, true);
            }
            if self.words.starts_with("Bring broker") && self.knows_elections {
                self.check_return();
            }
            if self.words.starts_with("Set acks=all") && !self.words.contains("break a requirement")
            {
                self.set_acks();
            }
            done.extend(
                commands.first().map(|_| self.words.split(": ").next().unwrap().to_owned()),
            );
        }
        done
    }

    fn check_return(&self) {
        let named = self.words.split(" back").next().unwrap();
        for (topic, partition) in self.cluster.partitions() {
            let is_stale =
                |id: &u32| !partition.isr.contains(id) && named.contains(&id.to_string());
            let is_elected =
                !self.cluster.node(partition.isr[0]).is_up && self.cluster.elects_uncleanly(topic);
            assert!(
                !is_elected || !partition.replicas.iter().any(is_stale),
                "{}\nin {:?}",
                self.words,
                self.cluster
            );
        }
    }

    /// Takes a new report. Compares its "no setting meets that" with a search of all assignments, at a minimum of 2.
    fn read(&mut self, report: &Value) {
        let answer = &report["requirements"][0];
        self.used = self.cluster.partitions().flat_map(|(_, it)| it.replicas.clone()).collect();
        self.is_met = answer["met"] == true;
        if answer["nearest"].is_null() || !self.stop.is_empty() {
            return;
        }
        for assignment in 0..1 << self.cluster.brokers().count() {
            let chosen = self.cluster.brokers().filter(|it| assignment >> (it.id - 1) & 1 == 1);
            let survives = |rack| chosen.clone().filter(|it| it.rack != rack).count() >= 2;
            assert!(
                !['a', 'b', 'c'].into_iter().all(survives),
                "{assignment:b} in {:?}",
                self.cluster
            );
        }
    }

    fn set_acks(&mut self) {
        let has_condition = self.words.contains("only once");
        for (topic, was) in self.cluster.topics.iter_mut().zip(&self.before.topics) {
            let is_ready = |it: &Partition| {
                let members = it.isr.iter().filter(|id| !self.stop.contains(id)).count();
                members > self.before.minimums(was, it)[1]
            };
            topic.acks_all |= self.words.contains(&was.name)
                && (!has_condition || was.partitions.iter().all(is_ready));
        }
        self.check(true);
    }

    /// Tries the commands of each remedy on its own.
    fn try_remedies(&mut self, report: &Value) -> usize {
        self.read(report);
        let ways =
            each(&report["groups"]).flat_map(|it| each(&it["losses"]).chain(each(&it["outages"])));
        let scripts = ways.flat_map(|way| each(&way["remedies"])).map(|it| texts(&it["commands"]));
        let scripts: BTreeSet<_> = scripts.filter(|it| !it.is_empty()).collect();
        // The text marks a remedy that fills a broker; JSON has only its commands.
        (self.before, self.words) = (self.cluster.clone(), "a remedy that fills the empty".into());
        for script in &scripts {
            for command in script {
                self.paste(command, false);
            }
            self.cluster = self.before.clone();
        }
        scripts.len()
    }
}

const WHAT_IF: [&str; 5] = [
    "--min-insync-replicas 1",
    "--min-insync-replicas 3",
    "--min-insync-replicas 4",
    "--unclean-elections off",
    "--acks 1",
];

/// Stops the last two brokers, unless the controllers or the tools need them.
fn take_offline(cluster: &mut Cluster) {
    let count = cluster.brokers().count() as u32;
    let is_hit = |id: u32| (count - 1..=count).contains(&id);
    if count < 3 || cluster.brokers().any(|it| !it.is_up || it.is_voter && is_hit(it.id)) {
        return;
    }
    cluster.nodes.iter_mut().for_each(|it| it.is_up = !is_hit(it.id));
    for partition in cluster.topics.iter_mut().flat_map(|it| &mut it.partitions) {
        let leader = partition.isr[0];
        partition.isr.retain(|&id| !is_hit(id));
        partition.isr.extend(partition.isr.is_empty().then_some(leader));
    }
}

#[test]
fn printed_steps_do_no_harm_and_end() {
    let (mut steps, mut remedies) = (BTreeSet::new(), 0);
    for seed in seeds(sized(80, 1000)) {
        println!("seed {seed}");
        let (folder, mut dice) = (Folder::new(), Dice::new(seed, 0));
        let mut cluster = Cluster::draw(&mut dice);
        if dice.chance(1, 5) {
            take_offline(&mut cluster);
        }
        let stop = Vec::from_iter(
            dice.chance(1, 4).then(|| 1 + dice.below(cluster.brokers().count() as u32)),
        );
        // Differences that no file shows are a matter of the assumptions, which `comfort` tests.
        let first = cluster.node(1);
        let differs =
            cluster.nodes.iter().any(|it| it.file != first.file || !it.dynamic.is_empty());
        let mut kinds = vec![if dice.chance(1, 6) { "kcat" } else { "topics" }, "producers"];
        kinds.extend(KINDS.into_iter().filter(|_| differs || dice.chance(2, 3)));
        // No file can show the dynamic settings of a broker that is down.
        cluster.nodes.iter_mut().filter(|it| !it.is_up).for_each(|it| it.dynamic.clear());
        let mut operator = Operator {
            what_if: "",
            requires_racks: kinds.contains(&"endpoints") && dice.chance(1, 2),
            is_met: false,
            used: BTreeSet::new(),
            knows_elections: ["topics", "brokers", "controllers"]
                .iter()
                .all(|it| kinds.contains(it)),
            before: cluster.clone(),
            cluster,
            folder: &folder,
            stop,
            words: String::new(),
        };
        // Only an option that the files can contradict is a question; any other one is a fact.
        if operator.knows_elections && dice.chance(1, 2) {
            let (cluster, stop, words) =
                (operator.cluster.clone(), operator.stop.clone(), String::new());
            let mut curious = Operator {
                what_if: dice.pick(&WHAT_IF),
                used: BTreeSet::new(),
                before: cluster.clone(),
                cluster,
                stop,
                words,
                ..operator
            };
            let report = curious.ask(&kinds);
            curious.try_remedies(&report);
            curious.work(&report);
        }
        let mut report = operator.ask(&kinds);
        remedies += operator.try_remedies(&report);
        for round in 0.. {
            let done = operator.work(&report);
            if done.is_empty() && round > 0 {
                break;
            }
            assert!(round < 4, "there is no end of {done:?}");
            // Only this file shows that a setting is now the topic's own.
            let again = operator.ask(&[&kinds[..], &["own"]].concat());
            for words in each(&again["summary"]["actions"]).map(|it| it["words"].as_str().unwrap())
            {
                assert!(
                    !done.contains(words.split(": ").next().unwrap()),
                    "it asks again: {words}"
                );
            }
            steps.extend(done.iter().map(|it| it.split(' ').next().unwrap().to_owned()));
            operator.repair();
            kinds = [&["topics"][..], &KINDS].concat();
            report = operator.ask(&kinds);
        }
    }
    assert_eq!(
        Vec::from_iter(steps),
        ["Enable", "Give", "Lower", "Require", "Spread", "Turn", "Unless"]
    );
    assert!(remedies > 50, "{remedies}");
}
