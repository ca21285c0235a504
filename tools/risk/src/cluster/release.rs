//! The version of the cluster, and whether it has eligible leader replicas. In doubt, the weaker protection is assumed.

use crate::cluster::{Cluster, Given};
use crate::input::Facts;
use highwater_base::text::printable;
use highwater_kafka::apache::Version;

const ELR: &str = "eligible.leader.replicas.version";

impl Cluster {
    pub(super) fn find_release(&mut self, facts: &Facts, given: &Given) -> Result<(), String> {
        let partitions = || facts.topics.values().flat_map(|topic| topic.partitions.values());
        let lists_elr = partitions().any(|it| it.elr.as_ref().is_some_and(|elr| !elr.is_empty()));
        let feature = facts.features.get(ELR).map(|(level, _)| !["0", "-"].contains(&&**level));
        let has_features = facts.features.contains_key("metadata.version");
        let shown = feature.or((lists_elr || has_features).then_some(lists_elr));
        let elr = given.eligible_leader_replicas.or(shown);
        let levels = facts.features.get("metadata.version").zip(given.kafka_version);
        self.is_hypothetical |= shown.is_some() && shown != elr
            || levels.is_some_and(|((level, _), given)| !level.starts_with(given.name()));

        let known =
            given.kafka_version.map(Ok).or_else(|| self.metadata_version(facts)).transpose()?;
        let mut version = known.unwrap_or_else(|| {
            // Tools before 3.8 have no such column, and older clusters leave it `N/A`.
            let is_old = elr != Some(true) && partitions().any(|partition| partition.elr.is_none());
            if is_old { Version::OLDEST } else { Version::NEWEST }
        });
        let has_zookeeper =
            facts.configs.iter().any(|config| config.has_zookeeper && config.roles.is_none());
        let installed = given.kafka_version.or(facts.installed);
        let has_kraft = has_features || facts.configs.iter().any(|config| config.roles.is_some());
        let does = has_zookeeper || installed.unwrap_or(version) >= Version::ELECTS_UNCLEANLY;
        self.elects_uncleanly = [does || !has_kraft || installed.is_none(), does];
        if has_zookeeper {
            version = version.min(Version::WITHOUT_BROKER_EPOCHS);
            self.notes.push(format!(
                "The cluster uses ZooKeeper. It is analysed as Kafka {version} with KRaft; other differences are not \
                 modelled."
            ));
        }
        if known.is_none() {
            self.assume("version", version, "--kafka-version, or kafka-features.sh describe");
        }
        if elr == Some(true) && version < Version::HAS_ELR {
            return Err(format!(
                "Kafka {version} has no eligible leader replicas; correct --kafka-version, or give \
                 --eligible-leader-replicas off"
            ));
        }
        // An upgrade does not enable them, so only a cluster that does not exist yet gets the default.
        let assumed = facts.topics.is_empty() && version >= Version::ENABLES_ELR;
        if elr.is_none() && version >= Version::HAS_ELR {
            self.assume(
                ELR,
                u8::from(assumed),
                "--eligible-leader-replicas, or kafka-features.sh describe",
            );
        }
        (self.is_version_guessed, self.is_elr_guessed) = (known.is_none(), elr.is_none());
        (self.settings.version, self.settings.elr) = (version, Some(elr.unwrap_or(assumed)));
        Ok(())
    }

    /// The release of a finalized level such as `3.9-IV0`.
    fn metadata_version(&mut self, facts: &Facts) -> Option<Result<Version, String>> {
        let (level, place) = facts.features.get("metadata.version")?;
        let release = level.split('-').next().unwrap_or_default();
        let numbers = |name: &str| {
            let (major, minor) = name.split_once('.')?;
            major.parse::<u32>().ok().zip(minor.parse::<u32>().ok())
        };
        if numbers(release) > numbers(Version::NEWEST.name()) {
            self.notes.push(format!(
                "Kafka {release} is analysed as {}, the newest known.",
                Version::NEWEST
            ));
            return Some(Ok(Version::NEWEST));
        }
        Some(Version::from_name(release).ok_or_else(|| {
            let level = printable(level);
            format!("{place}: metadata.version is `{level}`, expected one like 3.9-IV0; give --kafka-version")
        }))
    }
}
