//! The facts about a cluster that are given on the command line.

use crate::input::Durability;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use highwater_base::text::{expected, printable};
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Version};

/// The options that describe the cluster. They override the files.
#[derive(Args, Debug)]
pub(crate) struct Given {
    /// Check whether these brokers may be stopped now
    #[arg(long, value_name = "IDS", value_delimiter = ',')]
    pub(super) stop: Vec<u32>,

    /// Check whether all brokers of this rack may be stopped now
    #[arg(long, value_name = "RACK")]
    pub(super) stop_rack: Vec<String>,

    /// Check only the topics that match, as in 'orders*'
    #[arg(long, value_name = "PATTERNS", value_delimiter = ',')]
    pub(super) topic: Vec<String>,

    /// Leave out the topics that match, as in 'scratch-*'
    #[arg(long, value_name = "PATTERNS", value_delimiter = ',')]
    pub(super) exempt: Vec<String>,

    /// Set the producers' acks: all or 1 [default: all]
    #[arg(long, allow_negative_numbers = true)]
    pub(super) acks: Option<Acks>,

    /// Check one topic with N replicas, without a description
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=i64::from(REPLICAS_MAX)))]
    pub(super) replication_factor: Option<u8>,

    /// Set min.insync.replicas of all topics
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..))]
    min_insync_replicas: Option<u8>,

    /// Set unclean.leader.election.enable of all topics
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    unclean_elections: Option<bool>,

    /// Set flush.messages=1 for all topics, or unset it
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    flush: Option<bool>,

    /// Set whether the cluster has eligible leader replicas
    #[arg(long, value_name = "SWITCH", value_parser = switch())]
    pub(super) eligible_leader_replicas: Option<bool>,

    /// Set the release of Kafka, from 2.8 to 4.4
    #[arg(long, value_name = "VERSION", value_parser = version)]
    pub(super) kafka_version: Option<Version>,

    /// Set the racks of brokers, as in 1=a,2=a,3=b; with --replication-factor also a,a,b
    #[arg(long, value_name = "RACKS", value_delimiter = ',')]
    racks: Vec<String>,
}

fn switch() -> impl TypedValueParser<Value = bool> {
    PossibleValuesParser::new(["on", "off"]).map(|value| value == "on")
}

/// Reads a release, with or without its patch number.
fn version(text: &str) -> Result<Version, String> {
    let name = text.split('.').take(2).collect::<Vec<_>>().join(".");
    Version::from_name(&name).ok_or_else(|| expected(&name, Version::NAMES))
}

impl Given {
    pub(super) fn durability(&self) -> Durability {
        Durability {
            min_insync_replicas: self.min_insync_replicas,
            unclean_elections: self.unclean_elections,
            flushes: self.flush,
            ..Durability::default()
        }
    }

    /// Described topics have brokers of their own, so each rack then needs its id.
    pub(super) fn racks(&self, needs_ids: bool) -> Result<Vec<(u32, String)>, String> {
        let rack = |(text, place): (&String, u32)| {
            let (id, rack) = match text.split_once('=') {
                Some((id, rack)) => (id.trim().parse().ok(), rack.trim()),
                None => ((!needs_ids).then_some(place), text.trim()),
            };
            let wrong = || format!("--racks has `{}`, expected ID=NAME", printable(text));
            Ok((id.filter(|_| !rack.is_empty()).ok_or_else(wrong)?, rack.to_owned()))
        };
        self.racks.iter().zip(1..).map(rack).collect()
    }
}
