//! A random cluster of which everything is known, and what Kafka's tools print for it. It shares no code with `risk`.

use crate::tools::risk::Folder;
use highwater_engine::search::Dice;
use std::collections::BTreeMap;

pub(super) const MINIMUM: &str = "min.insync.replicas";
pub(super) const UNCLEAN: &str = "unclean.leader.election.enable";

/// Settings by name. A switch is 0 or 1.
pub(super) type Settings = BTreeMap<&'static str, usize>;

/// The files that [`Cluster::describe`] writes besides `topics` and `kcat`. A name may stand for several files.
pub(super) const KINDS: [&str; 9] = [
    "producers",
    "endpoints",
    "features",
    "quorum",
    "status",
    "brokers",
    "controllers",
    "all",
    "own",
];

#[derive(Clone, Debug)]
pub(super) struct Node {
    pub id: u32,
    pub rack: char,
    pub is_broker: bool,
    pub is_voter: bool,
    pub is_up: bool,
    /// Whether it is a voter that runs, but is minutes behind.
    pub is_behind: bool,
    pub file: Settings,
    pub dynamic: Settings,
}

#[derive(Clone, Debug)]
pub(super) struct Partition {
    pub replicas: Vec<u32>,
    /// The leader comes first. Without one, it has only the last member, which is down.
    pub isr: Vec<u32>,
    /// The replicas after a running reassignment.
    pub target: Option<Vec<u32>>,
}

#[derive(Clone, Debug)]
pub(super) struct Topic {
    pub name: String,
    pub own: Settings,
    pub acks_all: bool,
    pub partitions: Vec<Partition>,
}

#[derive(Clone, Debug)]
pub(super) struct Cluster {
    pub version: &'static str,
    pub has_elr: bool,
    pub nodes: Vec<Node>,
    pub dynamic: Settings,
    pub topics: Vec<Topic>,
    /// The broker that answers the tools.
    answering: u32,
}

fn settings(dice: &mut Dice, one_in: u32) -> Settings {
    let minimum = dice.chance(1, one_in).then(|| (MINIMUM, dice.pick(&[1, 2, 2, 2, 3])));
    let unclean = dice.chance(1, 2 * one_in).then(|| (UNCLEAN, dice.pick(&[0, 1, 1])));
    minimum.into_iter().chain(unclean).collect()
}

fn list(ids: &[u32]) -> String {
    ids.iter().map(u32::to_string).collect::<Vec<_>>().join(",")
}

fn line((key, value): (&str, usize)) -> String {
    if key == UNCLEAN { format!("{key}={}", value == 1) } else { format!("{key}={value}") }
}

impl Cluster {
    /// It may have a broker that is down, one that lags, an empty one, and a partition in mid-move.
    pub(super) fn draw(dice: &mut Dice) -> Self {
        let (count, racks) = (dice.pick(&[2, 3, 3, 4, 4, 5]), dice.pick(&[2, 3, 3]));
        let (is_combined, differs) = (count > 2 && dice.chance(1, 3), dice.chance(1, 4));
        let (common, dedicated) = (settings(dice, 2), settings(dice, 2));
        let ids = (1..=count).chain((101..=103).filter(|_| !is_combined));
        let [down, lagging, behind] =
            [3, 4, 4].map(|one_in| dice.chance(1, one_in).then(|| 1 + dice.below(count)));
        let node = |id: u32| Node {
            id,
            rack: char::from(
                b'a' + if dice.chance(1, 4) { dice.below(racks) } else { id % racks } as u8,
            ),
            is_broker: id < 100,
            is_voter: id > 100 || is_combined && id <= 3,
            is_up: down != Some(id),
            is_behind: down.is_none()
                && behind == Some(id % 100)
                && (id > 100 || is_combined && id <= 3),
            file: if differs {
                settings(dice, 2)
            } else if id > 100 {
                dedicated.clone()
            } else {
                common.clone()
            },
            dynamic: if differs && id < 100 { settings(dice, 4) } else { Settings::new() },
        };
        let nodes: Vec<_> = ids.map(node).collect();
        let used = if count > 2 && dice.chance(1, 3) { count - 1 } else { count };
        let topic = |number| {
            let replicas = dice.pick(&[1, 2, 2, 3, 3, 3, 4]);
            let partition = |_| {
                let replicas = if dice.chance(1, 8) { 1 + dice.below(4) } else { replicas };
                let first = dice.below(used);
                let ring =
                    |from, to| (from..to).map(|at| 1 + (first + at) % used).collect::<Vec<u32>>();
                let mut replicas = ring(0, replicas.min(used));
                let mut isr = replicas.clone();
                isr.retain(|&id| down != Some(id) && (lagging != Some(id) || id == replicas[0]));
                isr.extend(isr.is_empty().then_some(replicas[0]));
                let size = replicas.len() as u32;
                let target = (size < used && dice.chance(1, 12)).then(|| ring(1, size + 1));
                replicas.extend(target.iter().filter_map(|it| it.last()));
                Partition { replicas, isr, target }
            };
            let partitions = (0..2).map(partition).collect();
            Topic {
                name: format!("t{number}"),
                own: settings(dice, 2),
                acks_all: dice.chance(5, 6),
                partitions,
            }
        };
        let topics = (0..2).map(topic).collect();
        let (version, dynamic) = (dice.pick(&["3.6", "3.9", "4.4", "4.4"]), settings(dice, 6));
        let answering = if down == Some(1) { 2 } else { 1 };
        let mut cluster = Self { version, has_elr: false, nodes, dynamic, topics, answering };
        if version == "4.4" && dice.chance(1, 2) {
            cluster.enable_elr();
        }
        cluster
    }

    /// The cluster gets the minimum of the active controller's file, and brokers lose theirs.
    pub(super) fn enable_elr(&mut self) {
        let inherited = self.active().file.get(MINIMUM).copied().unwrap_or(1);
        self.dynamic.entry(MINIMUM).or_insert(inherited);
        self.nodes.iter_mut().for_each(|node| _ = node.dynamic.remove(MINIMUM));
        self.has_elr = true;
    }

    fn active(&self) -> &Node {
        self.voters().find(|it| it.is_up && !it.is_behind).unwrap()
    }

    pub(super) fn node(&self, id: u32) -> &Node {
        self.nodes.iter().find(|node| node.id == id).unwrap()
    }

    pub(super) fn brokers(&self) -> impl Iterator<Item = &Node> + Clone {
        self.nodes.iter().filter(|node| node.is_broker)
    }

    pub(super) fn voters(&self) -> impl Iterator<Item = &Node> + Clone {
        self.nodes.iter().filter(|node| node.is_voter)
    }

    /// The value that a node reads for a topic with these settings of its own, if any is set.
    pub(super) fn value(&self, own: &Settings, node: &Node, key: &str) -> Option<usize> {
        [own, &node.dynamic, &self.dynamic, &node.file].iter().find_map(|it| it.get(key).copied())
    }

    /// The lowest and the highest minimum that a leader of the partition would demand.
    pub(super) fn minimums(&self, topic: &Topic, partition: &Partition) -> [usize; 2] {
        let cap = if self.version == "3.6" { usize::MAX } else { partition.replicas.len() };
        let all =
            partition.replicas.iter().map(|&id| self.value(&topic.own, self.node(id), MINIMUM));
        let all = all.map(|it| it.unwrap_or(1).min(cap));
        [all.clone().min().unwrap(), all.max().unwrap()]
    }

    pub(super) fn elects_uncleanly(&self, topic: &Topic) -> bool {
        self.version != "3.6"
            && self.voters().any(|it| self.value(&topic.own, it, UNCLEAN) == Some(1))
    }

    /// Whether writes succeed, and whether consumers get them, while these nodes are down too.
    pub(super) fn serves(&self, topic: &Topic, partition: &Partition, down: &[u32]) -> [bool; 2] {
        let members =
            partition.isr.iter().filter(|&&id| self.node(id).is_up && !down.contains(&id)).count();
        let has_enough = members >= self.minimums(topic, partition)[1];
        let writes = has_enough || members > 0 && !topic.acks_all;
        [writes, has_enough || writes && self.version == "3.6"]
    }

    pub(super) fn partitions(&self) -> impl Iterator<Item = (&Topic, &Partition)> + Clone {
        self.topics.iter().flat_map(|topic| topic.partitions.iter().map(move |it| (topic, it)))
    }

    /// Writes all descriptions, and returns the arguments for those of these kinds.
    pub(super) fn describe(&self, folder: &Folder) -> impl Fn(&[&str]) -> String + use<> {
        let mut files = vec![
            ("topics".to_owned(), self.topics.iter().map(|it| self.topic_lines(it)).collect()),
            ("kcat".into(), self.kcat()),
            ("endpoints".into(), self.endpoints()),
            ("features".into(), self.features()),
            ("quorum".into(), self.quorum()),
            ("status".into(), self.status()),
            (
                "all".into(),
                self.brokers().filter(|it| it.is_up).map(|it| self.all_configs(it)).collect(),
            ),
            ("own".into(), self.topics.iter().map(own_configs).collect()),
        ];
        for topic in &self.topics {
            let acks = if topic.acks_all { "all" } else { "1" };
            files.push((format!("producers.{}", topic.name), format!("acks={acks}\n")));
        }
        for node in &self.nodes {
            let kind = if node.is_broker { "brokers" } else { "controllers" };
            let roles = [(node.is_broker, "broker"), (node.is_voter, "controller")];
            let roles: Vec<_> =
                roles.into_iter().filter_map(|(has, role)| has.then_some(role)).collect();
            let own: String =
                node.file.iter().map(|(key, &value)| line((key, value)) + "\n").collect();
            let Node { id, rack, .. } = node;
            let text = format!(
                "node.id={id}\nprocess.roles={}\nbroker.rack={rack}\n{own}",
                roles.join(",")
            );
            files.push((format!("{kind}.{id}"), text));
        }
        for (name, text) in &files {
            folder.write(name, text);
        }
        move |kinds| {
            let names = files.iter().map(|(name, _)| name.as_str());
            names
                .filter(|it| kinds.contains(&it.split('.').next().unwrap()))
                .collect::<Vec<_>>()
                .join(" ")
        }
    }

    fn leader(&self, partition: &Partition) -> String {
        let first = partition.isr[0];
        if self.node(first).is_up { first.to_string() } else { "-1".into() }
    }

    fn topic_lines(&self, topic: &Topic) -> String {
        let shown =
            |key| Some(line((key, self.value(&topic.own, self.node(self.answering), key)?)));
        let configs: Vec<_> = [MINIMUM, UNCLEAN].into_iter().filter_map(shown).collect();
        let name = &topic.name;
        let mut text = format!(
            "Topic: {name} PartitionCount: 2 ReplicationFactor: 3 Configs: {}\n",
            configs.join(",")
        );
        for (number, it) in topic.partitions.iter().enumerate() {
            let (leader, replicas, isr) = (self.leader(it), list(&it.replicas), list(&it.isr));
            text += &format!(
                "Topic: {name} Partition: {number} Leader: {leader} Replicas: {replicas} Isr: {isr}"
            );
            if let Some(target) = &it.target {
                text += &format!(
                    " Adding Replicas: {} Removing Replicas: {}",
                    target.last().unwrap(),
                    it.replicas[0]
                );
            }
            text += if self.version == "4.4" { " Elr:  LastKnownElr: \n" } else { "\n" };
        }
        text
    }

    fn kcat(&self) -> String {
        let up = self.brokers().filter(|it| it.is_up);
        let mut text: String = up.map(|it| format!("broker {0} at k{0}:9092\n", it.id)).collect();
        for topic in &self.topics {
            text += &format!("topic \"{}\" with 2 partitions:\n", topic.name);
            for (number, it) in topic.partitions.iter().enumerate() {
                let (leader, replicas, isr) = (self.leader(it), list(&it.replicas), list(&it.isr));
                text += &format!(
                    "partition {number}, leader {leader}, replicas: {replicas}, isrs: {isr}\n"
                );
            }
        }
        text
    }

    fn endpoints(&self) -> String {
        let state = |it: &Node| if it.is_up { "unfenced" } else { "fenced" };
        let rows = self
            .brokers()
            .map(|it| format!("{0} k{0} 9092 {1} {2} broker\n", it.id, it.rack, state(it)));
        "ID HOST PORT RACK STATE ENDPOINT_TYPE\n".to_owned() + &rows.collect::<String>()
    }

    fn features(&self) -> String {
        let (version, elr) = (self.version, u8::from(self.has_elr));
        format!(
            "Feature: metadata.version SupportedMaxVersion: {version}-IV1 FinalizedVersionLevel: {version}-IV1 Epoch: 9\n\
             Feature: eligible.leader.replicas.version FinalizedVersionLevel: {elr} Epoch: 9\n"
        )
    }

    fn quorum(&self) -> String {
        let leader = self.active().id;
        let followers = self.voters().filter(|it| it.id != leader).map(|it| {
            let time = if it.is_up && !it.is_behind { 900_000 } else { 1 };
            format!("{} {time} Follower\n", it.id)
        });
        format!(
            "NodeId LastCaughtUpTimestamp Status\n{leader} 900000 Leader\n{}",
            followers.collect::<String>()
        )
    }

    fn status(&self) -> String {
        let lag = if self.voters().all(|it| it.is_up && !it.is_behind) { 0 } else { 899_999 };
        let voters = list(&self.voters().map(|it| it.id).collect::<Vec<_>>());
        format!(
            "LeaderId: {}\nMaxFollowerLagTimeMs: {lag}\nCurrentVoters: [{voters}]\n",
            self.active().id
        )
    }

    /// Only the lines of our two settings, as after `grep`.
    fn all_configs(&self, node: &Node) -> String {
        let described = |(key, default)| {
            let levels = [
                ("DYNAMIC_BROKER_CONFIG", &node.dynamic),
                ("DYNAMIC_DEFAULT_BROKER_CONFIG", &self.dynamic),
                ("STATIC_BROKER_CONFIG", &node.file),
                ("DEFAULT_CONFIG", &Settings::from([(key, default)])),
            ];
            let all: Vec<_> = levels
                .iter()
                .filter_map(|(level, it)| Some((level, line((key, *it.get(key)?)))))
                .collect();
            let synonyms: Vec<_> =
                all.iter().map(|(level, line)| format!("{level}:{line}")).collect();
            format!("  {} sensitive=false synonyms={{{}}}\n", all[0].1, synonyms.join(", "))
        };
        format!(
            "All configs for broker {} are:\n{}",
            node.id,
            [(MINIMUM, 1), (UNCLEAN, 0)].map(described).concat()
        )
    }
}

fn own_configs(topic: &Topic) -> String {
    let lines =
        topic.own.iter().map(|(key, &value)| format!("  {} sensitive=false\n", line((key, value))));
    format!("Dynamic configs for topic {} are:\n{}", topic.name, lines.collect::<String>())
}
