//! The program in `nodes/`, which runs Kafka's replication code as simulated nodes.

use crate::{Error, compiled, jars, java};
use std::path::Path;
use std::process::Command;

macro_rules! sources {
    ($($name:literal),*) => { [$((concat!($name, ".java"), include_str!(concat!("../nodes/", $name, ".java")))),*] };
}

const COMMON: compiled::Sources<'_> = &sources!(
    "Apis",
    "BrokerChecks",
    "BrokerNode",
    "BrokerView",
    "Clock",
    "ControllerChecks",
    "ControllerLink",
    "ControllerNode",
    "ControllerView",
    "Disk",
    "Entries",
    "Epochs",
    "Fetcher",
    "Hello",
    "Host",
    "LogDirectory",
    "MetadataLog",
    "Operator",
    "Producer",
    "Reader",
    "Reflection",
    "Release",
    "Segments",
    "Settings",
    "Situation",
    "StaticLoggerBinder",
    "Step",
    "WatchedChannel",
    "WatchedFile"
);

/// The command that starts the nodes, for `kafka` and `folder` as in [`command`](crate::command).
///
/// # Errors
/// If Kafka or a JDK is missing, or the version of Kafka does not fit.
pub fn nodes(kafka: &Path, folder: &Path) -> Result<Command, String> {
    command(kafka, folder).map_err(|error| match error {
        Error::Compiler { output, .. } => format!(
            "{}: the nodes do not compile against this Kafka. They use its internal classes as of 4.0 to 4.4, and \
             need a JDK 25 or later:\n{}",
            kafka.display(),
            output.lines().take(6).collect::<Vec<_>>().join("\n")
        ),
        other => other.to_string(),
    })
}

fn command(kafka: &Path, folder: &Path) -> Result<Command, Error> {
    let (jars, jdk) = (jars(kafka)?, java::find()?);
    let is = |release| {
        jars.iter().any(|jar| jars::name(jar).starts_with(&format!("kafka-clients-{release}.")))
    };
    // Reflection cannot call the constructor of a superclass.
    let manager = if is("4.0") || is("4.1") {
        include_str!("../nodes/4.0/FetcherManager.java")
    } else {
        include_str!("../nodes/4.2/FetcherManager.java")
    };
    let thread = if is("4.0") {
        include_str!("../nodes/4.0/FetcherThread.java")
    } else {
        include_str!("../nodes/4.1/FetcherThread.java")
    };
    let sources =
        [COMMON, &[("FetcherManager.java", manager), ("FetcherThread.java", thread)]].concat();
    let classes = compiled::driver(&jdk, &sources, kafka, &jars, folder)?.join("classes");
    // Our classes come first, because one of them replaces Kafka's logging.
    let path = [&classes].into_iter().chain(&jars).map(|entry| entry.as_os_str());
    let mut command = Command::new(&jdk.java);
    command
        .args(compiled::OPTIONS)
        // `Host` tells our own failures by their stack traces.
        .arg("-XX:-OmitStackTraceInFastThrow")
        .args(["-Xmx600m", "-Xmn100m", "-cp"])
        .arg(java::class_path(path));
    // Kafka's control managers are private to their package.
    command.arg("org.apache.kafka.controller.Host");
    Ok(command)
}
