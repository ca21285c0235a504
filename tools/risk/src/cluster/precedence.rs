//! Whose setting counts. `docs/reference/risk.md` has the rules, with their places in Kafka's source.
//!
//! Each node that reads a setting takes the first of: the topic's, its own dynamic one, the cluster's dynamic one, its
//! file's, and the default. The files rarely tell all of that, so the result is the set of possible values.

use crate::input::{Config, Durability, Facts, Origin};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Setting {
    MinInsyncReplicas,
    UncleanElections,
    Flush,
}

impl Setting {
    pub(super) const ALL: [Self; 3] =
        [Self::MinInsyncReplicas, Self::UncleanElections, Self::Flush];

    /// Its name, and its default in words.
    pub(super) const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::MinInsyncReplicas => ("min.insync.replicas", "1"),
            Self::UncleanElections => ("unclean.leader.election.enable", "false"),
            Self::Flush => ("flush.messages", "never"),
        }
    }

    /// A switch is 0 or 1.
    pub(super) fn of(self, durability: Durability) -> Option<u8> {
        match self {
            Self::MinInsyncReplicas => durability.min_insync_replicas,
            Self::UncleanElections => durability.unclean_elections.map(u8::from),
            Self::Flush => durability.flushes.map(u8::from),
        }
    }

    pub(super) fn default(self) -> u8 {
        (self == Self::MinInsyncReplicas).into()
    }
}

/// Values of a setting; `None` stands for one that is not set.
pub(super) type Values = BTreeSet<Option<u8>>;

/// One setting on all nodes, for topics without their own.
pub(super) struct Inherited {
    setting: Setting,
    /// Empty for a broker about which nothing is known.
    brokers: BTreeMap<u32, Values>,
    controllers: Values,
    /// Whether a value of the cluster hides those of all brokers.
    is_uniform: bool,
    /// Whether no file shows that value of the cluster.
    lacks_uniform: bool,
    /// Whether some broker is taken to be like the described ones.
    pub(super) is_guessed: bool,
    /// Whether the voters are known, and the value of each.
    pub(super) knows_controllers: bool,
    /// Whether a file counts, although a dynamic value of its broker could override it.
    pub(super) trusts_files: bool,
}

/// The described nodes that may be controllers, with `None` for files without an id; and all voters, if they are known.
fn controllers(facts: &Facts) -> (BTreeSet<Option<u32>>, BTreeSet<u32>) {
    let voters = facts.voter_ids();
    let has_dedicated = facts.configs.iter().any(|it| it.roles == Some((false, true)));
    let may_control = |config: &&Config| {
        let mut same =
            facts.configs.iter().filter(|it| it.broker.is_some() && it.broker == config.broker);
        match (config.roles.or_else(|| same.find_map(|it| it.roles)), config.broker) {
            (Some((_, is_controller)), _) => is_controller,
            (None, Some(id)) if !voters.is_empty() => voters.contains(&id),
            // With ZooKeeper, any broker may be the controller.
            (None, id) => id.is_none() || !has_dedicated,
        }
    };
    let is_of_node =
        |it: &&Config| matches!(it.origin, Origin::File | Origin::Broker | Origin::Overrides);
    (
        facts.configs.iter().filter(is_of_node).filter(may_control).map(|it| it.broker).collect(),
        voters,
    )
}

/// The values of `min.insync.replicas` on these brokers, if each has shown its own while it ran.
pub(super) fn shown_minimums(facts: &Facts, ids: &BTreeSet<u32>) -> Option<BTreeSet<u8>> {
    let of_broker = |&id: &u32| {
        let mut shown = facts.configs.iter().filter(|it| it.origin == Origin::Broker);
        shown.rfind(|it| it.broker == Some(id))?.durability.min_insync_replicas
    };
    ids.iter().map(of_broker).collect()
}

impl Inherited {
    pub(super) fn new(setting: Setting, facts: &Facts, ids: &BTreeSet<u32>, has_elr: bool) -> Self {
        let from = |origin: Origin, is_meant: &dyn Fn(&Config) -> bool| -> Values {
            let configs = facts
                .configs
                .iter()
                .filter(|it| it.origin == origin && it.is_of_server() && is_meant(it));
            // A file without a node's id or roles may be an excerpt.
            let is_whole = |it: &Config| {
                matches!(origin, Origin::File | Origin::Broker)
                    && (it.broker.is_some() || it.roles.is_some())
            };
            configs
                .filter_map(|it| {
                    Some(setting.of(it.durability)).filter(|value| value.is_some() || is_whole(it))
                })
                .collect()
        };
        let first =
            |all: &[Values]| all.iter().find(|it| !it.is_empty()).cloned().unwrap_or_default();
        let of_nodes = |is_meant: &dyn Fn(&Config) -> bool| {
            first(&[
                from(Origin::Broker, is_meant),
                from(Origin::Cluster, &|_| true),
                from(Origin::File, is_meant),
            ])
        };
        let any_broker = of_nodes(&|it| it.roles.is_none_or(|(broker, _)| broker));
        let of_node = |id: u32| {
            let is_own = |it: &Config| it.broker == Some(id);
            first(&[from(Origin::Overrides, &is_own), of_nodes(&is_own)])
        };
        let (may_control, voters) = controllers(facts);
        let mut controllers: Values = may_control
            .iter()
            .flat_map(|&id| match id {
                Some(id) => of_node(id),
                None => of_nodes(&|it| it.broker.is_none() && it.roles.is_none_or(|roles| roles.1)),
            })
            .collect();
        if controllers.is_empty() {
            controllers = from(Origin::Cluster, &|_| true);
        }
        let knows_controllers =
            !voters.is_empty() && voters.iter().all(|&id| !of_node(id).is_empty());
        let is_asked = |id: &u32| {
            let is_live = |it: &Config| matches!(it.origin, Origin::Broker | Origin::Overrides);
            facts.configs.iter().any(|it| it.broker == Some(*id) && is_live(it))
        };
        let trusts_files = !from(Origin::File, &|_| true).is_empty() && !ids.iter().all(is_asked);

        let is_uniform = has_elr && setting == Setting::MinInsyncReplicas;
        let (mut brokers, mut is_guessed) = (BTreeMap::new(), false);
        for &id in ids {
            let own = of_node(id);
            is_guessed |= own.is_empty() && any_broker.iter().any(Option::is_some) && !is_uniform;
            let values = if is_uniform {
                // The cluster's value came from the controller's file, which may lack what the brokers' files have.
                first(&[
                    from(Origin::Broker, &|_| true),
                    controllers.clone(),
                    &any_broker | &[None].into(),
                ])
            } else {
                first(&[own, any_broker.clone()])
            };
            brokers.insert(id, values);
        }
        Self {
            lacks_uniform: is_uniform
                && controllers.is_empty()
                && from(Origin::Broker, &|_| true).is_empty(),
            setting,
            brokers,
            controllers,
            is_uniform,
            is_guessed,
            knows_controllers,
            trusts_files,
        }
    }

    /// Whether all brokers are described.
    pub(super) fn is_complete(&self) -> bool {
        !self.is_guessed && !self.lacks_uniform && self.brokers.values().all(|it| !it.is_empty())
    }

    /// Whether nothing tells if a value under `Configs:` is only that of one broker.
    pub(super) fn is_unknown(&self) -> bool {
        !self.is_uniform && self.brokers.values().all(Values::is_empty)
    }

    /// The values of a topic on these brokers. `own` are its own settings, and `listed` those that one broker has shown,
    /// without their source.
    pub(super) fn of_topic(
        &self,
        replicas: &BTreeSet<u32>,
        own: Option<Durability>,
        listed: Option<Durability>,
    ) -> Values {
        let [own, listed] = [own, listed].map(|it| it.map(|it| self.setting.of(it)));
        let is_inherited = |value| {
            own.is_some() || self.brokers.values().any(|it| it.is_empty() || it.contains(&value))
        };
        match (own.flatten(), listed) {
            (value @ Some(_), _) => [value].into(),
            (_, Some(value @ Some(_))) if self.is_uniform || !is_inherited(value) => [value].into(),
            _ if self.setting == Setting::UncleanElections && !self.controllers.is_empty() => {
                // The listed value counts only if it may be the topic's own.
                let listed = listed.filter(|value| value.is_some() && own.is_none());
                self.controllers.iter().copied().chain(listed).collect()
            }
            _ => {
                // It may come from a broker without a replica.
                let is_explained = |value: &Option<u8>| {
                    // `Configs:` omits a default, which `--describe --all` shows.
                    let shown = value.or(Some(self.setting.default()));
                    (own.is_some() || value.is_none())
                        && !self.is_guessed
                        && self.brokers.values().any(|it| it.contains(value) || it.contains(&shown))
                };
                let listed = listed.filter(|value| !is_explained(value));
                let mut values: Values = replicas
                    .iter()
                    .flat_map(|id| &self.brokers[id])
                    .copied()
                    .chain(listed)
                    .collect();
                let lacks_reader = match self.setting {
                    Setting::UncleanElections => own.is_some() || !self.is_unknown(),
                    _ => listed.is_none() && replicas.iter().any(|id| self.brokers[id].is_empty()),
                };
                values.extend((lacks_reader || values.is_empty()).then_some(None));
                values
            }
        }
    }
}
