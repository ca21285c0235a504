//! Finds Kafka's jars.

use crate::Error;
use std::path::{Path, PathBuf};

/// Jars that every broker needs.
const NEEDED: [&str; 4] = ["kafka-clients", "kafka_2.13", "kafka-metadata", "jackson-databind"];

/// The jars of an unpacked Apache Kafka, or of a folder of jars, sorted by name.
///
/// # Errors
/// The folder cannot be read, lacks jars that a broker needs, or mixes two versions.
pub fn jars(kafka: &Path) -> Result<Vec<PathBuf>, Error> {
    let libs = kafka.join("libs");
    let folder = if libs.is_dir() { libs } else { kafka.to_owned() };
    let unreadable = |reason| Error::Folder { path: folder.clone(), reason };
    let folder = std::path::absolute(&folder).map_err(unreadable)?;
    let unreadable = |reason| Error::Folder { path: folder.clone(), reason };
    let mut jars = Vec::new();
    for entry in folder.read_dir().map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        if path.extension().is_some_and(|extension| extension == "jar") && !is_extra(&path) {
            jars.push(path);
        }
    }
    jars.sort();
    for missing in NEEDED {
        let mut found = jars.iter().filter(|jar| is_of(jar, missing));
        let Some(one) = found.next() else {
            return Err(Error::NoKafka { path: folder.clone(), missing });
        };
        if let Some(other) = found.next() {
            return Err(Error::TwoVersions {
                path: folder.clone(),
                one: name(one),
                other: name(other),
            });
        }
    }
    Ok(jars)
}

pub(crate) fn name(jar: &Path) -> String {
    jar.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Whether the jar contains tests, sources or documentation, which brokers do not need.
fn is_extra(jar: &Path) -> bool {
    let name = name(jar);
    ["-sources.jar", "-javadoc.jar", "-test.jar", "-test-sources.jar", "-scaladoc.jar"]
        .iter()
        .any(|end| name.ends_with(end))
}

/// Whether the jar is a version of `library`, as `kafka-clients-4.4.0.jar` is of `kafka-clients`.
fn is_of(jar: &Path, library: &str) -> bool {
    let name = name(jar);
    let version = name.strip_prefix(library).and_then(|rest| rest.strip_prefix('-'));
    version.is_some_and(|version| version.starts_with(|first: char| first.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(names: &[&str]) -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for name in names {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, "").unwrap();
        }
        folder
    }

    const WHOLE: [&str; 4] = [
        "kafka-clients-4.4.0.jar",
        "kafka_2.13-4.4.0.jar",
        "kafka-metadata-4.4.0.jar",
        "jackson-databind-2.21.7.jar",
    ];

    fn names(jars: &[PathBuf]) -> Vec<String> {
        jars.iter().map(|jar| name(jar)).collect()
    }

    #[test]
    fn an_unpacked_kafka_and_a_folder_of_jars_are_accepted() {
        let jars_only =
            folder(&[&WHOLE[..], &["readme.txt", "kafka-clients-4.4.0-sources.jar"]].concat());
        let unpacked =
            folder(&WHOLE.map(|name| format!("libs/{name}")).each_ref().map(String::as_str));
        let expected = [WHOLE[3], WHOLE[0], WHOLE[2], WHOLE[1]];
        assert_eq!(names(&jars(jars_only.path()).unwrap()), expected);
        assert_eq!(names(&jars(unpacked.path()).unwrap()), expected);
    }

    #[test]
    fn a_missing_jar_is_named() {
        let error = jars(folder(&WHOLE[..2]).path()).unwrap_err().to_string();
        assert!(
            error.contains("no kafka-metadata-*.jar there: expected the folder of an unpacked"),
            "{error}"
        );
    }

    #[test]
    fn two_versions_are_refused() {
        let mixed = folder(&[&WHOLE[..], &["kafka-clients-3.9.1.jar"]].concat());
        let error = jars(mixed.path()).unwrap_err().to_string();
        assert!(
            error.contains("kafka-clients-3.9.1.jar and kafka-clients-4.4.0.jar are there"),
            "{error}"
        );
    }

    #[test]
    fn a_missing_folder_is_named() {
        let error = jars(Path::new("no/such/folder")).unwrap_err();
        assert!(
            matches!(&error, Error::Folder { path, .. } if path.ends_with("no/such/folder")),
            "{error}"
        );
    }
}
