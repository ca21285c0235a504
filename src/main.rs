//! The command `highwater`: a lab with this project's models.

mod out_of_memory;

use highwater_cli::lab::System;
use highwater_cli::validate::Validate;
use highwater_experiments::family::Experiments;
use highwater_experiments::ladder::Ladder;
use std::process::ExitCode;

fn main() -> ExitCode {
    if let Some(exit) = highwater_program::main() {
        return exit;
    }
    highwater_program::lab()
        .named(
            "highwater",
            "A property-based model checker and fuzzer for Kafka-style ISR replication",
        )
        .register(highwater_isr::registration())
        .register(highwater_isr_fetch::registration())
        .register(highwater_isr_distributed::registration())
        .register_all(highwater_kafka::registrations())
        .register_all([
            highwater_others::async_primary::registration().into_any(),
            highwater_others::wal::registration().into_any(),
            highwater_others::raft::registration().into_any(),
        ])
        .counterexamples(include!(concat!(env!("OUT_DIR"), "/counterexamples.rs")))
        .system(KAFKA)
        .command::<Ladder>()
        .command::<Experiments>()
        .command::<Validate>()
        .command::<highwater_risk::Risk>()
        .examples("highwater", EXAMPLES)
        .examples("search", SEARCH)
        .examples("explore", EXPLORE)
        .examples("ablate", ABLATE)
        .examples("play", "highwater play FILE.json --kafka kafka_2.13-4.4.0")
        .examples("nightly", "highwater nightly --out out --for 60s --no-fuzz --variant published")
        .main()
}

const KAFKA: System = System {
    option: "kafka",
    help: "Run Apache Kafka from this folder: an unpacked release, or its jars; needs a JDK",
    driver: |kafka, folder| {
        highwater_kafka_driver::command(kafka, folder).map_err(|error| error.to_string())
    },
};

const EXAMPLES: &str = "\
highwater conform corpus/reference/minidist-isr.jsonl.gz
highwater search --program COMMAND    check your own nodes, in any language
highwater search --kafka DIR          check Apache Kafka's own code
highwater ablate                      is every rule of the hardened protocol needed?
highwater ladder                      how Kafka's replication was broken and fixed";

const SEARCH: &str = "\
highwater search --variant hardened --for 10m
highwater search --profile power-loss --weights fsync=9,read=0 --ops 5..100
highwater search --model kip:101 --replicas 2 --max-leader-epoch 2
highwater search --program 'python3 replica.py'
highwater search --kafka kafka_2.13-4.4.0 -- min.insync.replicas=1";

const EXPLORE: &str = "\
highwater explore --invariant committed-prefix-agreement
highwater explore --variant hardened --operations write+submit=2,controller_elect=1,tick
highwater explore --model kip:101 --replicas 2 --max-leader-epoch 2
highwater explore --model kraft:kip-966 --fencings 1";

const ABLATE: &str = "\
highwater ablate --rule epoch-check,fence-lossy-leader --out findings
highwater ablate --model kip:320 --max-leader-epoch 2
highwater ablate --model kraft:kip-966";
