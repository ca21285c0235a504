//! Compiles a Java program against the user's Kafka, and caches the classes.

use crate::Error;
use crate::java::{Jdk, class_path};
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

/// The files of a Java program, each with its name.
pub(crate) type Sources<'s> = &'s [(&'s str, &'s str)];

pub(crate) const DRIVER: Sources<'_> = &[
    ("Answer.java", include_str!("../java/Answer.java")),
    ("Archive.java", include_str!("../java/Archive.java")),
    ("Batches.java", include_str!("../java/Batches.java")),
    ("Clients.java", include_str!("../java/Clients.java")),
    ("Cluster.java", include_str!("../java/Cluster.java")),
    ("Disk.java", include_str!("../java/Disk.java")),
    ("Driver.java", include_str!("../java/Driver.java")),
    ("Kafka.java", include_str!("../java/Kafka.java")),
    ("Logs.java", include_str!("../java/Logs.java")),
    ("MetadataLog.java", include_str!("../java/MetadataLog.java")),
    ("Node.java", include_str!("../java/Node.java")),
    ("Options.java", include_str!("../java/Options.java")),
    ("Reaper.java", include_str!("../java/Reaper.java")),
    ("Relay.java", include_str!("../java/Relay.java")),
    ("Requests.java", include_str!("../java/Requests.java")),
    ("Settings.java", include_str!("../java/Settings.java")),
    ("Snapshots.java", include_str!("../java/Snapshots.java")),
    ("Steps.java", include_str!("../java/Steps.java")),
    ("Syncs.java", include_str!("../java/Syncs.java")),
    ("Topic.java", include_str!("../java/Topic.java")),
    ("Traffic.java", include_str!("../java/Traffic.java")),
    ("Wire.java", include_str!("../java/Wire.java")),
];

/// The folder for compiled classes, if the system defines one.
fn cache() -> Option<PathBuf> {
    let folder = |name| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let caches = folder("XDG_CACHE_HOME").or_else(|| Some(folder("HOME")?.join(".cache")))?;
    Some(caches.join("highwater"))
}

/// A name derived from the JDK, the sources and the jars, so that any change requires a new compilation.
fn name(jdk: &Jdk, program: Sources<'_>, jars: &[PathBuf]) -> io::Result<String> {
    let mut hasher = DefaultHasher::new();
    program.hash(&mut hasher);
    for file in [&jdk.java, &jdk.javac].into_iter().chain(jars) {
        let metadata = file.metadata()?;
        (file, metadata.len(), metadata.modified()?).hash(&mut hasher);
    }
    Ok(format!("kafka-driver-{:016x}", hasher.finish()))
}

/// The folder with the compiled driver: in the cache, or in `folder` if the cache cannot be written. Compiles it if it
/// is missing.
pub(crate) fn driver(
    jdk: &Jdk,
    program: Sources<'_>,
    kafka: &Path,
    jars: &[PathBuf],
    folder: &Path,
) -> Result<PathBuf, Error> {
    let cached = cache().map(|cache| driver_in(jdk, program, kafka, jars, &cache));
    if let Some(cached @ (Ok(_) | Err(Error::Compiler { .. }))) = cached {
        return cached;
    }
    let folder = std::path::absolute(folder)
        .map_err(|reason| Error::File { path: folder.to_owned(), reason })?;
    driver_in(jdk, program, kafka, jars, &folder)
}

fn driver_in(
    jdk: &Jdk,
    program: Sources<'_>,
    kafka: &Path,
    jars: &[PathBuf],
    kept: &Path,
) -> Result<PathBuf, Error> {
    let at = |path: &Path| {
        let path = path.to_owned();
        move |reason| Error::File { path, reason }
    };
    let driver = kept.join(name(jdk, program, jars).map_err(at(kafka))?);
    if driver.is_dir() {
        return Ok(driver);
    }
    // Another run may compile the same driver. The first to rename its folder wins.
    let new = driver.with_extension(std::process::id().to_string());
    let sources = new.join("sources");
    fs::create_dir_all(&sources).map_err(at(&sources))?;
    let compiled = compile(jdk, program, kafka, jars, &sources, &new.join("classes"));
    let named = compiled.and_then(|()| fs::rename(&new, &driver).map_err(at(&driver)));
    if named.is_err() {
        // A leftover folder is harmless.
        let _ = fs::remove_dir_all(&new);
    }
    if driver.is_dir() { Ok(driver) } else { named.map(|()| driver) }
}

fn compile(
    jdk: &Jdk,
    program: Sources<'_>,
    kafka: &Path,
    jars: &[PathBuf],
    sources: &Path,
    classes: &Path,
) -> Result<(), Error> {
    let mut javac = Command::new(&jdk.javac);
    javac.args(["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-XX:-UsePerfData"]);
    javac.args(["--release", "25", "-nowarn", "-cp"]);
    javac.arg(class_path(jars.iter().map(|jar| jar.as_os_str()))).arg("-d").arg(classes);
    for (name, source) in program {
        let file = sources.join(name);
        fs::write(&file, source).map_err(|reason| Error::File { path: file.clone(), reason })?;
        javac.arg(file);
    }
    let output =
        javac.output().map_err(|reason| Error::File { path: jdk.javac.clone(), reason })?;
    if output.status.success() {
        return Ok(());
    }
    let words = String::from_utf8_lossy(&output.stderr);
    let output = words.lines().take(20).collect::<Vec<_>>().join("\n");
    Err(Error::Compiler { javac: jdk.javac.clone(), kafka: kafka.to_owned(), output })
}

/// Options for a program that runs for about a minute, and whose standard output contains only its answers.
pub(crate) const OPTIONS: [&str; 7] = [
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:-UsePerfData",
    "-Xmx256m",
    "-XX:+DisplayVMOutputToStderr",
    "-Xlog:disable",
    "-Xlog:all=warning:stderr",
];

/// Arguments of Java. The first run writes an archive of classes, which makes later runs start faster.
pub(crate) fn arguments(archive: &Path) -> Vec<OsString> {
    let with = |option: &str| {
        let mut option = OsString::from(option);
        option.push(archive);
        option
    };
    let shared = archive.is_file().then(|| with("-XX:SharedArchiveFile="));
    let options = OPTIONS.map(OsString::from).into_iter();
    options.chain([with("-Dhighwater.archive=")]).chain(shared).collect()
}
