//! Reads the output of Kafka's tools and its properties files. Each line is recognized by its content, so a file may be
//! a pasted terminal session. An unknown line is an error: it could be the rest of a wrapped one.

mod brokers;
mod configs;
mod fields;
mod noise;
mod topics;

pub(crate) use configs::{Config, Durability, Origin};
pub(crate) use topics::{PartitionLine, Topic};

use highwater_base::input;
use highwater_base::text::printable;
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
    /// Properties files and described settings.
    pub(crate) configs: Vec<Config>,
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
    has_facts: bool,
}

const EXPECTED: &str = "the output of kafka-topics.sh --describe, kafka-cluster.sh list-endpoints, \
    kafka-broker-api-versions.sh, kafka-features.sh describe or kafka-configs.sh --describe, or a server.properties";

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
        let (topic, config, columns) = Default::default();
        let mut reader =
            Reader { facts: self, file, line: 0, topic, config, columns, has_facts: false };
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
        let [Some(name), _, _, Some(level), Some(_)] = fields::split(&line[start..], keys) else {
            return Err(
                self.error("the line is cut off; expected `FinalizedVersionLevel:` and `Epoch:`")
            );
        };
        self.facts.features.insert(name.into(), (level.into(), self.place()));
        self.has_facts = true;
        Ok(true)
    }

    fn finish(mut self) -> Result<(), String> {
        self.end_topic()?;
        self.end_config();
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
