//! The command `validate`.

use crate::commands::validate::history_command::History;
use crate::commands::validate::kafka_command::Kafka;
use crate::commands::validate::trace::TraceCommand;
use crate::lab::{Command, Exit, Failed, Lab};
use clap::{Args, Subcommand};

/// Check data of real clusters: broker folders, client histories, traces
#[derive(Args, Debug)]
pub struct Validate {
    #[command(subcommand)]
    what: Input,
}

#[derive(Subcommand, Debug)]
enum Input {
    /// Check that the replicas in Kafka brokers' data folders agree on committed records
    #[command(after_help = "\
Copy every folder in the log.dirs of each broker, best while it is stopped. Pass these copies, and copies of the controllers' folders.
Folders with the same node.id count as disks of one broker. Nothing in them is changed. docs/reference/data-folders.md explains
every finding.

Exit code 0 if the replicas agree, 1 if not, 2 if a folder belongs to no broker or if the folders cannot be checked
together, 3 if there was nothing to compare or the folders do not show whether records were lost.

Examples:
  highwater validate kafka broker1/data broker2/data broker3/data
  highwater validate kafka /mnt/*/kafka-logs --topic orders --partition 3 --lives
  highwater validate kafka broker*/data --json | jq '.partitions[].findings[]'")]
    Kafka(Kafka),

    /// Check a history of client operations for linearizability
    #[command(after_help = "\
Exit code 0 if the history is linearizable (with --model kafka: if all logs and consumers are correct), 1 if not, 2 if
the file is not a history or has operations that the model lacks, 3 if time or memory ran out, or the history shows too little.

Examples:
  highwater validate history history.edn --model cas-register
  highwater validate history store/latest/jepsen.log --model register --initial 0 --for 5m
  zcat clients.jsonl.gz | highwater validate history - --model set
  highwater validate history clients.jsonl --model kv --json
  highwater validate history history.edn --model kafka")]
    History(History),

    /// Check the trace of an implementation against the invariants
    #[command(after_help = "\
Exit code 0 if all invariants hold, 1 if one is violated, 2 if a file is not a trace, 3 if nothing was tested or some
lines contradict earlier ones.

Examples:
  highwater validate trace run.jsonl
  highwater validate trace node-1.jsonl node-2.jsonl node-3.jsonl --lanes
  highwater replay FILE --trace-out run.jsonl && highwater validate trace run.jsonl")]
    Trace(TraceCommand),
}

impl Command for Validate {
    const NAME: &'static str = "validate";

    fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        match &self.what {
            Input::Kafka(kafka) => kafka.run(),
            Input::History(history) => history.run(),
            Input::Trace(trace) => trace.run(lab),
        }
    }
}
