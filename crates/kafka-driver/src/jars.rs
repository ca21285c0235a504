//! Finds Kafka's jars.

use crate::Error;
use std::collections::BTreeMap;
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
    let mut libraries = BTreeMap::new();
    for other in jars.iter().map(|jar| name(jar)) {
        let library = library_of(&other).to_owned();
        // Two unrelated libraries have the name `metrics-core`, and some releases ship both.
        if let Some(one) = libraries.insert(library.clone(), other.clone())
            && library != "metrics-core"
        {
            return Err(Error::TwoVersions { path: folder, one, other });
        }
    }
    if let Some(missing) = NEEDED.into_iter().find(|&it| !libraries.contains_key(it)) {
        return Err(Error::NoKafka { path: folder, missing });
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

/// The name of a jar without its version, as `kafka-clients` for `kafka-clients-4.4.0.jar`. A jar of native code stands
/// beside that of its library, and so keeps its whole name.
fn library_of(name: &str) -> &str {
    let is_native = ["-linux", "-osx", "-windows"].iter().any(|it| name.contains(it));
    let is_version = |at: &usize| name[at + 1..].starts_with(|it: char| it.is_ascii_digit());
    let end = name.match_indices('-').map(|(at, _)| at).find(is_version);
    end.filter(|_| !is_native).map_or(name, |end| &name[..end])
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
    fn any_jar_may_be_there_only_once() {
        for (pair, is_accepted) in [
            (["kafka-server-4.0.0.jar", "kafka-server-4.0.2.jar"], false),
            (["kafka-storage-4.4.0.jar", "kafka-storage-4.4.0-patched.jar"], false),
            (["scala-library-2.13.1.jar", "scala-library-2.13.2.jar"], false),
            (["kafka-server-4.4.0.jar", "kafka-server-common-4.4.0.jar"], true),
            (["log4j-1.2-api-2.25.5.jar", "log4j-api-2.25.5.jar"], true),
            (["metrics-core-2.2.0.jar", "metrics-core-4.1.12.1.jar"], true),
        ] {
            assert_eq!(
                jars(folder(&[&WHOLE[..], &pair].concat()).path()).is_ok(),
                is_accepted,
                "{pair:?}"
            );
        }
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
