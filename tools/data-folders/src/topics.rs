//! Groups replicas by topic id. A topic that was deleted and created again is a different topic with the same name.

use crate::finding::{Finding, Kind};
use crate::replica::Replica;
use highwater_base::sort;

/// The replicas of each topic that had the name. The current topic comes first. If the current topic is unknown, the
/// topic with the most replicas comes first. Replicas without an id, which brokers before Kafka 2.8 write, are added to
/// the first topic.
pub(super) fn topics(
    replicas: Vec<Replica<'_>>,
    is_current: impl Fn(&str) -> bool,
) -> Vec<Vec<Replica<'_>>> {
    let (with, without): (Vec<_>, Vec<_>) =
        replicas.into_iter().partition(|replica| replica.report.topic_id.is_some());
    let mut topics: Vec<Vec<_>> = Vec::new();
    for replica in with {
        match topics.iter_mut().find(|topic| id(topic) == replica.report.topic_id.as_deref()) {
            Some(topic) => topic.push(replica),
            None => topics.push(vec![replica]),
        }
    }
    // The sort is stable, so equal topics keep their order.
    sort::by_key(&mut topics, |topic| {
        std::cmp::Reverse((id(topic).is_some_and(&is_current), topic.len()))
    });
    match topics.first_mut() {
        Some(first) => first.extend(without),
        None => topics.push(without),
    }
    topics
}

fn id<'r>(topic: &'r [Replica<'_>]) -> Option<&'r str> {
    topic.first()?.report.topic_id.as_deref()
}

/// Reports several topics with one name, or a single deleted one.
pub(super) fn one_topic(
    topics: &[Vec<Replica<'_>>],
    is_removed: impl Fn(&str) -> bool,
) -> Option<Finding> {
    let in_words = |topic: &Vec<Replica<'_>>| {
        let brokers: Vec<_> = topic.iter().map(|replica| replica.report.broker.as_str()).collect();
        let id = id(topic).unwrap_or_default();
        let fate = if is_removed(id) { ", which was deleted" } else { "" };
        format!("{}: topic id {id}{fate}", brokers.join(", "))
    };
    let is_plain =
        topics.len() < 2 && !topics.iter().filter_map(|topic| id(topic)).any(&is_removed);
    let all: Vec<_> = topics.iter().map(in_words).collect();
    let words = format!("{}: only replicas of one topic are compared", all.join("; "));
    (!is_plain).then(|| Finding::new(Kind::TopicId, words))
}
