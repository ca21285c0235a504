//! A driver for Apache Kafka: a Java program that runs a cluster on this machine, controlled by `highwater play`.
//!
//! The sources in `java/` are compiled against the user's Kafka when a run starts. So one driver works with every
//! supported version, and building Highwater needs no Java.

mod compiled;
mod jars;
mod java;
mod nodes;

pub use jars::jars;
pub use nodes::nodes;

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Why the driver cannot be started.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The folder cannot be read.
    #[error("{}: {reason}", path.display())]
    Folder {
        /// The folder.
        path: PathBuf,
        /// The error of the system.
        reason: io::Error,
    },
    /// A jar is missing.
    #[error(
        "{}: no {missing}-*.jar there: expected the folder of an unpacked Apache Kafka, or one with its jars", path.display()
    )]
    NoKafka {
        /// The folder.
        path: PathBuf,
        /// The beginning of the jar's name.
        missing: &'static str,
    },
    /// The folder mixes two versions of Kafka.
    #[error("{}: {one} and {other} are there, expected one version of each jar; remove the other", path.display())]
    TwoVersions {
        /// The folder.
        path: PathBuf,
        /// A jar.
        one: String,
        /// The same jar of another version.
        other: String,
    },
    /// No Java was found.
    #[error("no Java found in JAVA_HOME or PATH: Kafka needs a JDK, version 25 or later")]
    NoJava,
    /// The Java runtime has no compiler.
    #[error("{} has no javac beside it: install a JDK, version 25 or later, or name one in JAVA_HOME", java.display())]
    OnlyRuntime {
        /// The program `java` that was found.
        java: PathBuf,
    },
    /// The driver does not compile against this Kafka.
    #[error("{} cannot compile the driver against {}. It needs a JDK 25 or later, and Kafka 3.4 or later:\n{output}", javac.display(), kafka.display())]
    Compiler {
        /// The compiler.
        javac: PathBuf,
        /// The folder of Kafka.
        kafka: PathBuf,
        /// The compiler's output.
        output: String,
    },
    /// A file of the run cannot be written, or a program cannot be started.
    #[error("{}: {reason}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The error of the system.
        reason: io::Error,
    },
}

/// The command that starts the driver. `kafka` is an unpacked Apache Kafka or a folder of its jars. The first call
/// compiles the driver, which takes some seconds, and caches it: in the user's cache folder, or else in `folder`.
///
/// # Errors
/// If Kafka or a JDK is missing, or the driver does not compile with them.
pub fn command(kafka: &Path, folder: &Path) -> Result<Command, Error> {
    let jars = jars(kafka)?;
    let jdk = java::find()?;
    let driver = compiled::driver(&jdk, compiled::DRIVER, kafka, &jars, folder)?;
    let classes = driver.join("classes");
    // Kafka's jars come first: nodes have only these in their class path, and a class archive can be shared only
    // between class paths that begin alike.
    let path = jars.iter().chain([&classes]).map(|entry| entry.as_os_str());
    let mut command = Command::new(&jdk.java);
    command.args(compiled::arguments(&driver.join("classes.jsa")));
    command.arg("-cp").arg(java::class_path(path)).arg("highwater.Driver");
    Ok(command)
}
