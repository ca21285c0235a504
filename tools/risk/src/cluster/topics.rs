//! The selected topics, and the settings of each.

use crate::cluster::precedence::{Inherited, Setting, shown_minimums};
use crate::cluster::{Cluster, Given, some_of};
use crate::input::{Config, Durability, Facts, Origin};
use highwater_base::text::printable;
use highwater_kafka::apache::{Acks, Settings, Version};
use std::collections::{BTreeMap, BTreeSet};

/// Kafka itself writes these, and waits for the ISR.
const INTERNAL: [&str; 4] =
    ["__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata"];

/// The settings of a topic, without its replication factor.
pub(super) struct Topic {
    /// The least durable of its possible settings, and those that stop writes first.
    pub(super) settings: [Settings; 2],
    /// Whether the input shows its `min.insync.replicas`.
    pub(super) has_minimum: bool,
    /// Whether its `min.insync.replicas` may change when its replicas move.
    pub(super) minimum_depends_on_place: bool,
    /// For notes.
    pub(super) features: Durability,
}

/// Whether a name matches a pattern in which `*` stands for any text.
fn matches(pattern: &str, name: &str) -> bool {
    let parts: Vec<_> = pattern.split('*').collect();
    let [first, middle @ .., last] = &parts[..] else { return pattern == name };
    let rest = name.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
    rest.and_then(|rest| middle.iter().try_fold(rest, |rest, part| Some(rest.split_once(part)?.1)))
        .is_some()
}

impl Cluster {
    /// Finds the topics that `--topic` and `--exempt` leave out.
    pub(super) fn select(&mut self, facts: &Facts, given: &Given) -> Result<(), String> {
        let is_unused = |pattern: &&String| !facts.topics.keys().any(|name| matches(pattern, name));
        if let Some(pattern) = given.topic.iter().find(is_unused) {
            return Err(format!(
                "--topic: no described topic matches `{}`; `*` stands for any text",
                printable(pattern)
            ));
        }
        let unused = given.exempt.iter().filter(is_unused);
        self.notes.extend(unused.map(|it| format!("No topic matches --exempt {}.", printable(it))));
        for name in facts.topics.keys() {
            let is_among =
                |patterns: &[String]| patterns.iter().any(|pattern| matches(pattern, name));
            if is_among(&given.exempt) || !given.topic.is_empty() && !is_among(&given.topic) {
                self.exempt.push(name.clone());
            }
        }
        if !self.exempt.is_empty() && self.exempt.len() == facts.topics.len() {
            return Err("--exempt leaves no topic to check; give a narrower pattern".into());
        }
        Ok(())
    }

    /// The lowest and the highest `acks` of the producers.
    pub(super) fn find_acks(&mut self, facts: &Facts, given: &Given) -> Result<[Acks; 2], String> {
        let mut shown = facts.configs.iter().flat_map(Config::acks).flatten();
        self.is_hypothetical |= given.acks.is_some_and(|acks| shown.any(|it| it != acks));
        let mut all: BTreeSet<_> = match given.acks {
            Some(acks) => [acks].into(),
            None => facts.configs.iter().flat_map(Config::acks).collect::<Result<_, _>>()?,
        };
        if all.is_empty() {
            let is_old = self.settings.version == Version::OLDEST;
            self.assume(
                "acks",
                "all",
                if is_old { "--acks; clients before 3.0 default to 1" } else { "--acks" },
            );
        }
        self.settings.acks = all.pop_first().unwrap_or(Acks::All);
        Ok([self.settings.acks, all.pop_last().unwrap_or(self.settings.acks)])
    }

    /// The settings of topics, each given with the brokers of its replicas.
    pub(super) fn settings_of<'t>(
        &mut self,
        topics: &BTreeMap<&'t str, BTreeSet<u32>>,
        (facts, given): (&Facts, &Given),
        acks: [Acks; 2],
    ) -> BTreeMap<&'t str, Topic> {
        let ids = self.brokers.keys().copied().collect();
        let inherited =
            Setting::ALL.map(|it| Inherited::new(it, facts, &ids, self.settings.has_elr()));
        self.minimums = shown_minimums(facts, &ids);
        let (mut described, mut of_brokers) = (BTreeMap::new(), Durability::default());
        for config in
            facts.configs.iter().filter(|it| it.origin != Origin::Other && it.is_of_server())
        {
            match &config.origin {
                Origin::Topic(name) => _ = described.insert(name.as_str(), config),
                _ => of_brokers = of_brokers.with_features_of(config.durability),
            }
        }
        let of_offsets = facts.configs.iter().filter_map(|it| it.offsets_acks).min();
        let of_offsets = of_offsets.filter(|_| self.settings.version < Version::HAS_ELR);
        let (mut gaps, mut all) = (Gaps::default(), BTreeMap::new());
        for (&name, replicas) in topics {
            let config = described.get(name);
            let own = config.map(|it| it.durability);
            let listed = facts
                .topics
                .get(name)
                .and_then(|it| it.durability)
                .or(config.and_then(|it| it.answered));
            let mut has_minimum = true;
            let [min_isr, unclean, flushes] = Setting::ALL.map(|setting| {
                let (inherited, default) = (&inherited[setting as usize], setting.default());
                let values = inherited.of_topic(replicas, own, listed);
                let is_own = own.is_some_and(|it| setting.of(it).is_some());
                let numbers = || values.iter().map(|it| it.unwrap_or(default));
                let range = [numbers().min(), numbers().max()].map(|it| it.unwrap_or(default));
                let is_known =
                    listed.is_some() || is_own || own.is_some() && inherited.is_complete();
                if let Some(value) = setting.of(given.durability()) {
                    self.is_hypothetical |=
                        range != [value; 2] && (is_known || values != [None].into());
                    return [value; 2];
                }
                gaps.defaults.extend((values == [None].into()).then_some(setting));
                gaps.lacks_own |= own.is_none() && listed.is_none() && !self.is_imagined;
                gaps.is_guessed |= inherited.is_guessed && !is_own;
                gaps.trusts_list |= inherited.is_unknown() && !is_own && range[1] != default;
                has_minimum &=
                    setting != Setting::MinInsyncReplicas || is_known || self.is_imagined;
                gaps.trusts_files |= inherited.trusts_files && !is_own && !self.is_imagined;
                if setting == Setting::UncleanElections && !is_own && !inherited.knows_controllers {
                    gaps.defaults.extend((range[1] == default).then_some(setting));
                }
                if range[0] != range[1] {
                    gaps.differing.entry(setting).or_default().push(name.to_owned());
                }
                range
            });
            gaps.lacks_min_isr |= !has_minimum;
            // A verdict may assume that the files are not overridden, but a command must not.
            let of_topic = given.durability().or(own.unwrap_or_default()).min_insync_replicas;
            has_minimum &= listed.is_some()
                || of_topic.is_some()
                || self.is_imagined
                || !inherited[Setting::MinInsyncReplicas as usize].trusts_files;
            let on =
                |ids| inherited[Setting::MinInsyncReplicas as usize].of_topic(ids, own, listed);
            let minimum_depends_on_place = given.durability().min_insync_replicas.is_none()
                && (on(&ids) != on(replicas) || min_isr[0] != min_isr[1]);
            let acks = match name {
                "__consumer_offsets" => [of_offsets.unwrap_or(Acks::All), Acks::All],
                _ if INTERNAL.contains(&name) => [Acks::All; 2],
                _ => acks,
            };
            gaps.ignores_unclean |= unclean[1] == 1 && !self.elects_uncleanly[1];
            let settings = [0, 1].map(|side| Settings {
                min_insync_replicas: min_isr[side],
                unclean_elections: unclean[1 - side] == 1 && self.elects_uncleanly[side],
                flushes: flushes[0] == 1,
                acks: acks[side],
                ..self.settings
            });
            let features = own.unwrap_or_default().or(listed.unwrap_or_default()).or(of_brokers);
            all.insert(
                name,
                Topic {
                    settings,
                    has_minimum,
                    minimum_depends_on_place,
                    features: Durability { flushes: Some(flushes[0] == 1), ..features },
                },
            );
        }
        self.name_gaps(gaps);
        all
    }

    fn name_gaps(&mut self, gaps: Gaps) {
        if gaps.is_guessed {
            self.assume("all brokers", "have the given settings", "a server.properties of each");
        } else if gaps.trusts_list {
            self.assume("the listed Configs", "hold on all nodes", "a server.properties of each");
        }
        if gaps.lacks_own {
            self.assume(
                "the topics",
                "have no settings of their own",
                "kafka-topics.sh --describe",
            );
        }
        if gaps.trusts_files {
            self.assume(
                "the files",
                "are not overridden",
                "kafka-configs.sh --describe --all --entity-type brokers",
            );
        }
        for (name, value) in gaps.defaults.into_iter().map(Setting::words) {
            self.assume(name, value, "the default, where not set");
        }
        for (setting, topics) in gaps.differing {
            self.notes.push(format!(
                "The nodes may differ in {} for {}; the worse value counts. A topic's own value settles that, if \
                 kafka-configs.sh --describe shows it.",
                setting.words().0,
                some_of(&topics)
            ));
        }
        if gaps.ignores_unclean {
            self.notes.push(
                "With KRaft before 3.9, only an operator elects uncleanly, whatever the setting."
                    .into(),
            );
        }
        if gaps.lacks_min_isr {
            self.unknown =
                Some("kcat does not show min.insync.replicas; give --min-insync-replicas");
        }
    }
}

/// What the files leave open for some topic.
#[derive(Default)]
struct Gaps {
    defaults: BTreeSet<Setting>,
    differing: BTreeMap<Setting, Vec<String>>,
    is_guessed: bool,
    trusts_list: bool,
    trusts_files: bool,
    lacks_own: bool,
    lacks_min_isr: bool,
    ignores_unclean: bool,
}
