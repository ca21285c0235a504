//! The command `risk`, and its model `kafka`.

mod actions;
mod answers;
mod comfort;
mod harmless;
mod inputs;
mod known_losses;
mod message_orders;
mod plans;
mod precedence;
mod quorum;
mod truth;
mod unsettled;

use crate::support::command::command;
use crate::support::files::project;
use serde_json::Value;
use std::fs;
use tempfile::TempDir;

const IN_SYNC: &str = "1,2,3 Isr: 1,2,3 Elr:";

/// A folder with the described cluster of the corpus.
struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let described = project("corpus/described");
        Self(crate::support::files::copy_of(&described))
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.0.path().join(file)).unwrap()
    }

    fn write(&self, file: &str, content: impl AsRef<[u8]>) -> &Self {
        fs::write(self.0.path().join(file), content).unwrap();
        self
    }

    /// Standard output and standard error of a command that ends with this code.
    fn run(&self, line: &str, code: i32) -> String {
        let mut command = command();
        command.current_dir(&self.0).env("COLUMNS", "500").args(line.split_whitespace());
        let output = command.assert().code(code).get_output().clone();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    /// Describes one partition in the file `t`. `state` is the text after `Replicas:`.
    fn topic(&self, configs: &str, state: &str) -> &Self {
        let heading = format!("Topic: t PartitionCount: 1 ReplicationFactor: 3 Configs: {configs}");
        self.write(
            "t",
            format!("{heading}\nTopic: t Partition: 0 Leader: 1 Replicas: {state} LastKnownElr:\n"),
        )
    }

    fn risk(&self, options: &str, code: i32) -> Value {
        let text = self.run(&format!("risk --json {options}"), code);
        // Progress may follow.
        serde_json::Deserializer::from_str(&text).into_iter().next().unwrap().unwrap()
    }

    /// The report, whatever its verdict; `None` if the broker of `--stop` is not described.
    fn any_verdict(&self, options: &str) -> Option<Value> {
        let line = format!("risk --json --threads 1 {options}");
        let output = command().current_dir(&self.0).args(line.split_whitespace()).output().unwrap();
        let error = String::from_utf8(output.stderr).unwrap();
        assert!(
            !output.stdout.is_empty() || error.contains("--stop: no broker"),
            "{options}: {error}"
        );
        serde_json::from_slice(&output.stdout).ok()
    }
}

fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().unwrap().iter()
}

fn texts(list: &Value) -> Vec<&str> {
    each(list).map(|text| text.as_str().unwrap()).collect()
}

/// The sets of failures of a list of losses or outages, as in `lag+crash`.
fn sets(ways: &Value) -> Vec<String> {
    each(ways).map(|way| texts(&way["failures"]).join("+")).collect()
}

/// The group of a partition.
fn group<'r>(report: &'r Value, partition: &str) -> &'r Value {
    each(&report["groups"]).find(|group| texts(&group["partitions"]).contains(&partition)).unwrap()
}
