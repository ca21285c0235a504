//! Reads the output of Kafka's tools and its properties files. Each line is recognized by its content, so a file may be
//! a pasted terminal session. An unknown line is an error: it could be the rest of a wrapped one.

mod brokers;
mod configs;
mod fields;
mod kcat;
mod noise;
mod other_tools;
mod quorum;
mod topics;

pub(crate) use configs::{Config, Durability, Origin};
pub(crate) use topics::{PartitionLine, Topic};

use highwater_base::input;
use highwater_base::text::printable;
use highwater_kafka::apache::Version;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The facts of all files.
#[derive(Default)]
pub(crate) struct Facts {
    pub(crate) files: Vec<String>,
    pub(crate) topics: BTreeMap<String, Topic>,
    /// The listed brokers, each with its rack if it has one.
    pub(crate) brokers: BTreeMap<u32, Option<String>>,
    /// The listed brokers that are fenced.
    pub(crate) fenced: BTreeSet<u32>,
    /// The host of each listed broker.
    pub(crate) hosts: BTreeMap<u32, String>,
    /// The described controllers, each with whether it is behind, if that is known.
    pub(crate) voters: BTreeMap<u32, Option<bool>>,
    /// The leader of the controllers, and whether `--status` says that some follower is behind.
    pub(crate) quorum_leader: Option<u32>,
    pub(crate) has_lagging_voter: bool,
    /// The listed controllers, each with its rack if it has one.
    pub(crate) controllers: BTreeMap<u32, Option<String>>,
    /// Properties files and described settings.
    pub(crate) configs: Vec<Config>,
    /// The release that runs. It may be newer than the finalized `metadata.version`.
    pub(crate) installed: Option<Version>,
    /// The finalized level of each feature, with its place.
    pub(crate) features: BTreeMap<String, (String, String)>,
}

/// The state of reading one file.
struct Reader<'f> {
    facts: &'f mut Facts,
    file: String,
    line: usize,
    /// The topic whose partitions follow.
    topic: Option<Topic>,
    /// The settings that further lines add to.
    config: Option<Config>,
    /// The heading of the table of brokers whose rows follow.
    columns: Vec<String>,
    /// The rows of the table of controllers so far.
    quorum: Option<quorum::Table>,
    /// The number of topics that `kcat` has announced, and not listed yet.
    awaited: usize,
    has_facts: bool,
}

const EXPECTED: &str = "the output of kafka-topics.sh --describe, kafka-cluster.sh list-endpoints, \
    kafka-broker-api-versions.sh, kafka-features.sh describe, kafka-configs.sh --describe, \
    kafka-metadata-quorum.sh describe or kcat -L, or a server.properties";

impl Facts {
    /// Adds the facts of a file, or of standard input for `-`.
    pub(crate) fn read(&mut self, path: &Path) -> Result<(), String> {
        let file = printable(&input::name(path).to_string_lossy());
        let bytes = input::bytes(path).map_err(|error| format!("{file}: {error}"))?;
        self.files.push(file.clone());
        // Properties files are often Latin-1, but only in text that does not matter here.
        self.add(file, &String::from_utf8_lossy(&bytes))
    }

    fn add(&mut self, file: String, text: &str) -> Result<(), String> {
        if let Some(advice) = other_tools::advice(text) {
            return Err(format!("{file}: {advice}"));
        }
        let (topic, config, columns, quorum, awaited) = Default::default();
        let mut reader = Reader {
            facts: self,
            file,
            line: 0,
            topic,
            config,
            columns,
            quorum,
            awaited,
            has_facts: false,
        };
        let mut lines = text.lines().zip(1..);
        while let Some((line, number)) = lines.next() {
            reader.line = number;
            let mut line = noise::plain(line);
            while line.ends_with('\\')
                && !noise::is_comment(&line)
                && let Some((next, _)) = lines.next()
            {
                line.to_mut().pop();
                line.to_mut().push_str(&noise::plain(next));
            }
            reader.take(&line)?;
        }
        reader.finish()
    }
}

impl Reader<'_> {
    fn take(&mut self, line: &str) -> Result<(), String> {
        let is_known = self.topic_line(line)?
            || noise::is_comment(line)
            || self.feature_line(line)?
            || self.kcat_line(line)?
            || self.quorum_line(line)?
            || self.broker_line(line)?
            || self.config_line(line)?;
        if is_known || noise::is_noise(line) {
            return Ok(());
        }
        let shown: String = line.chars().take(60).collect();
        Err(self.error(&format!(
            "unknown line `{}`; expected {EXPECTED}. If a terminal has wrapped the line before, join the two; if the \
             tool has failed, run it again",
            printable(&shown)
        )))
    }

    fn feature_line(&mut self, line: &str) -> Result<bool, String> {
        let Some(start) = line.find("Feature:") else { return Ok(false) };
        let keys = [
            "Feature",
            "SupportedMinVersion",
            "SupportedMaxVersion",
            "FinalizedVersionLevel",
            "Epoch",
        ];
        let [Some(name), _, supported, Some(level), Some(_)] = fields::split(&line[start..], keys)
        else {
            return Err(
                self.error("the line is cut off; expected `FinalizedVersionLevel:` and `Epoch:`")
            );
        };
        if name == "metadata.version" {
            self.facts.installed =
                supported.and_then(|it| Version::from_name(it.split('-').next()?));
        }
        self.facts.features.insert(name.into(), (level.into(), self.place()));
        self.has_facts = true;
        Ok(true)
    }

    fn finish(mut self) -> Result<(), String> {
        self.end_topic()?;
        self.end_config();
        if self.awaited > 0 {
            return Err(self.error("topics are missing; give the whole output of kcat -L"));
        }
        if self.has_facts {
            return Ok(());
        }
        Err(format!("{}: nothing here describes a cluster; expected {EXPECTED}", self.file))
    }

    fn place(&self) -> String {
        format!("{}, line {}", self.file, self.line)
    }

    fn error(&self, reason: &str) -> String {
        format!("{}: {reason}", self.place())
    }
}
