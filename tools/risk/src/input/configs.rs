//! Settings: properties files, and the output of `kafka-configs.sh --describe`.

use crate::input::Reader;
use crate::input::fields::number;
use crate::input::noise::is_variable;
use highwater_base::text::printable;
use highwater_kafka::apache::Acks;

/// The settings of a topic or a broker that matter here; `None` if not set.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Durability {
    pub(crate) min_insync_replicas: Option<u8>,
    pub(crate) unclean_elections: Option<bool>,
    /// Whether `flush.messages` is 1.
    pub(crate) flushes: Option<bool>,
    /// Whether records are synced after several.
    pub(crate) flushes_by_count: Option<bool>,
    pub(crate) flushes_by_time: Option<bool>,
    pub(crate) is_compacted: Option<bool>,
    pub(crate) is_tiered: bool,
    pub(crate) is_throttled: bool,
}

/// Where settings come from.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) enum Origin {
    /// A properties file.
    #[default]
    File,
    /// All settings of a running broker.
    Broker,
    /// The dynamic settings of one broker.
    Overrides,
    /// The dynamic settings of all brokers.
    Cluster,
    Topic(String),
    /// A user, a client or a group.
    Other,
}

/// A properties file, or the described settings of one entity.
#[derive(Clone, Debug, Default)]
pub(crate) struct Config {
    pub(crate) origin: Origin,
    pub(crate) durability: Durability,
    /// For a topic: the settings that it inherits at the broker that has answered.
    pub(crate) answered: Option<Durability>,
    pub(crate) broker: Option<u32>,
    pub(crate) rack: Option<String>,
    pub(crate) replication_factor: Option<u32>,
    /// Each setting that is named `acks`, with its key and its place.
    acks: Vec<(String, Result<Acks, String>)>,
    pub(crate) offsets_acks: Option<Acks>,
    /// Whether it has a setting that only servers have, and one that only clients have.
    has_server_key: bool,
    has_client_key: bool,
    /// The ids of the controllers.
    pub(crate) voters: Vec<u32>,
    pub(crate) has_zookeeper: bool,
    /// Whether `process.roles` has `broker`, and whether it has `controller`.
    pub(crate) roles: Option<(bool, bool)>,
}

impl Durability {
    /// Takes a setting by its name for topics or for brokers. Returns whether it is one of these.
    pub(super) fn set(&mut self, key: &str, value: &str) -> Result<bool, String> {
        let wrong = |expected| format!("{key} is `{}`, expected {expected}", printable(value));
        let count = |least| {
            let count = value.parse::<u64>().ok().filter(|&count| count >= least);
            count.ok_or_else(|| wrong(format!("a number from {least}")))
        };
        let is_finite = |count| count < i64::MAX as u64;
        let flag = || value.to_lowercase().parse().map_err(|_| wrong("true or false".into()));
        match key {
            "min.insync.replicas" => {
                self.min_insync_replicas = Some(count(1)?.try_into().unwrap_or(u8::MAX));
            }
            "unclean.leader.election.enable" => self.unclean_elections = Some(flag()?),
            "flush.messages" | "log.flush.interval.messages" => {
                let count = count(0)?;
                self.flushes = Some(count <= 1);
                self.flushes_by_count = Some(count > 1 && is_finite(count));
            }
            "flush.ms" | "log.flush.interval.ms" => {
                self.flushes_by_time = Some(is_finite(count(0)?));
            }
            "cleanup.policy" | "log.cleanup.policy" => {
                self.is_compacted = Some(value.contains("compact"));
            }
            "follower.replication.throttled.replicas" | "leader.replication.throttled.replicas" => {
                self.is_throttled |= !value.is_empty();
            }
            "remote.storage.enable" => self.is_tiered = flag()?,
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// These settings, and those of `fallback` where these are not set.
    pub(crate) fn or(self, fallback: Self) -> Self {
        Self {
            min_insync_replicas: self.min_insync_replicas.or(fallback.min_insync_replicas),
            unclean_elections: self.unclean_elections.or(fallback.unclean_elections),
            flushes: self.flushes.or(fallback.flushes),
            flushes_by_count: self.flushes_by_count.or(fallback.flushes_by_count),
            flushes_by_time: self.flushes_by_time.or(fallback.flushes_by_time),
            is_compacted: self.is_compacted.or(fallback.is_compacted),
            is_throttled: self.is_throttled || fallback.is_throttled,
            is_tiered: self.is_tiered || fallback.is_tiered,
        }
    }

    /// The features that at least one of two brokers has.
    pub(crate) fn with_features_of(self, other: Self) -> Self {
        Self {
            flushes_by_count: self.flushes_by_count.max(other.flushes_by_count),
            flushes_by_time: self.flushes_by_time.max(other.flushes_by_time),
            is_compacted: self.is_compacted.max(other.is_compacted),
            ..self.or(other)
        }
    }
}

impl Config {
    /// Whether Kafka's servers read these settings. In a client's file, `min.insync.replicas` has no effect.
    pub(crate) const fn is_of_server(&self) -> bool {
        self.has_server_key || !self.has_client_key
    }

    /// The `acks` of producers. In a server's file, one with a prefix is that of a plugin, such as a reporter of metrics.
    pub(crate) fn acks(&self) -> impl Iterator<Item = Result<Acks, String>> {
        let counts =
            |key: &str| self.origin == Origin::File && (!self.has_server_key || key == "acks");
        self.acks.iter().filter(move |(key, _)| counts(key)).map(|(_, acks)| acks.clone())
    }

    /// Takes a setting. Returns whether it shows that the file is one of a broker or a producer.
    fn set(&mut self, key: &str, value: &str, place: &str) -> Result<bool, String> {
        let of_servers = ["node.id", "broker.id", "process.roles", "log.dirs", "zookeeper.connect"];
        self.has_server_key |= of_servers.contains(&key);
        self.has_client_key |= ["bootstrap.servers", "acks"].contains(&key);
        match key {
            _ if ["", "null"].contains(&value) => return Ok(false),
            "broker.rack" | "process.roles" | "default.replication.factor"
                if is_variable(value) => {}
            // Kafka generates the id if it is -1.
            "node.id" | "broker.id" => self.broker = value.parse().ok().or(self.broker),
            "broker.rack" => self.rack = Some(value.into()),
            "default.replication.factor" => self.replication_factor = Some(number(key, value)?),
            "controller.quorum.voters" => {
                let id = |voter: &str| voter.split('@').next()?.trim().parse().ok();
                self.voters = value.split(',').filter_map(id).collect();
            }
            "offsets.commit.required.acks" => self.offsets_acks = Some(value.parse()?),
            // Clients and frameworks have prefixes, as in `spring.kafka.producer.acks`.
            _ if key.rsplit('.').next() == Some("acks") => {
                self.acks
                    .push((key.into(), value.parse().map_err(|why| format!("{place}: {why}"))));
            }
            "zookeeper.connect" => self.has_zookeeper = true,
            "process.roles" => {
                self.roles = Some((value.contains("broker"), value.contains("controller")));
            }
            "listeners" | "log.dirs" | "bootstrap.servers" => {}
            _ => return self.durability.set(key, value),
        }
        Ok(true)
    }
}

impl Reader<'_> {
    /// Whether the line is a setting, or a heading of `kafka-configs.sh`.
    pub(super) fn config_line(&mut self, line: &str) -> Result<bool, String> {
        if let Some(config) = heading(line) {
            self.end_config();
            (self.config, self.has_facts) = (Some(config), true);
            return Ok(true);
        }
        let Some((key, value)) = setting(line) else { return Ok(false) };
        if self.topic.as_ref().is_some_and(|topic| topic.partitions.is_empty()) {
            return Err(self.error(
                "expected a partition; if a terminal has wrapped the line before, join the two",
            ));
        }
        let described = value.split_once("sensitive=").map(|(value, _)| value.trim());
        let names_other = |id: u32| {
            ["node.id", "broker.id"].contains(&&*key) && id.to_string() != value && value != "-1"
        };
        match &self.config {
            Some(Config { origin: Origin::File, broker: Some(id), .. }) if names_other(*id) => {
                return Err(self.error("this is a second broker's id; give a file for each broker"));
            }
            // A plain property after described settings begins a file.
            Some(config) if config.origin != Origin::File && described.is_none() => {
                self.end_config();
            }
            _ => {}
        }
        let (place, config) = (self.place(), self.config.get_or_insert_default());
        // With `--all`, a topic also shows the settings of the broker that has answered.
        let source = value.split_once("synonyms={").map(|(_, synonyms)| synonyms);
        let is_for_all =
            |it: &str| it.starts_with("DYNAMIC_TOPIC") || it.starts_with("DYNAMIC_DEFAULT");
        if matches!(config.origin, Origin::Topic(_)) && !source.is_none_or(is_for_all) {
            let answered =
                config.answered.get_or_insert_default().set(&key, described.unwrap_or(value));
            return answered.map(|_| true).map_err(|why| self.error(&why));
        }
        let is_of_broker = config.origin == Origin::Broker;
        let is_fact = config.set(&key, described.unwrap_or(value), &place);
        self.has_facts |= is_fact.map_err(|why| self.error(&why))?;
        // The controllers have the cluster's value too, even if this broker overrides it.
        let of_cluster = source.and_then(|it| it.split_once("DYNAMIC_DEFAULT_BROKER_CONFIG:"));
        if let Some((_, rest)) = of_cluster.filter(|_| is_of_broker)
            && let Some((key, value)) =
                rest.split([',', '}']).next().and_then(|it| it.split_once('='))
        {
            let mut config = Config { origin: Origin::Cluster, ..Config::default() };
            config.durability.set(key, value).map_err(|why| self.error(&why))?;
            self.facts.configs.push(config);
        }
        Ok(true)
    }

    pub(super) fn end_config(&mut self) {
        self.facts.configs.extend(self.config.take());
    }
}

/// Reads a line such as `Dynamic configs for broker 1 are:`.
fn heading(line: &str) -> Option<Config> {
    let words: Vec<_> = line.strip_suffix(" are:")?.split_whitespace().collect();
    let (origin, broker) = match words[..] {
        ["Default", "configs", "for", "brokers", ..] => (Origin::Cluster, None),
        ["All", "configs", "for", "broker", id] => (Origin::Broker, id.parse().ok()),
        [_, "configs", "for", "broker", id] => (Origin::Overrides, id.parse().ok()),
        [_, "configs", "for", "topic", name] => (Origin::Topic(name.into()), None),
        [_, "configs", "for", ..] => (Origin::Other, None),
        _ => return None,
    };
    Some(Config { origin, broker, ..Config::default() })
}

/// The key and the value of a property, or of a variable of Kafka's container images.
fn setting(line: &str) -> Option<(String, &str)> {
    let is_of_key = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    let (key, rest) = line.split_at(line.find(|letter| !is_of_key(letter))?);
    let separated = rest.trim_start().strip_prefix(['=', ':']);
    let value = separated.unwrap_or(rest).trim();
    if let Some(variable) = key.strip_prefix("KAFKA_") {
        let key = variable.trim_start_matches("CFG_").to_lowercase().replace('_', ".");
        return separated.map(|_| (key, value.trim_matches(['"', '\''])));
    }
    // Without `=`, any two words would be a setting.
    let is_name = key.contains('.') && !value.contains("--") || key == "acks";
    let is_setting =
        rest.trim_start().starts_with('=') || is_name && rest.starts_with([':', ' ', '\t']);
    (is_setting && key.starts_with(char::is_lowercase)).then(|| (key.into(), value))
}
