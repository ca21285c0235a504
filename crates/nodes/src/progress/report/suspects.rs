//! Who waits at the end of a failed recovery, and which nodes may be stuck.

use super::journal::Journal;
use crate::progress::judge::{Replicas, stuck};
use crate::progress::{Recovered, Stall};
use crate::{Id, Request};
use highwater_base::text::counted;

/// The request that matters most with the node that holds it, and a sentence for each kind of waiting clients.
pub(super) fn waiting(
    journal: &Journal<'_>,
    recovered: Option<&Recovered>,
) -> (Option<(Request, Id)>, Vec<String>) {
    let Some(recovered) = recovered else { return Default::default() };
    let named = recovered.stall().and_then(Stall::request);
    let world = &journal.world;
    let is_unserved = |request: Request| recovered.lacks(request);
    let open: Vec<_> = world
        .shared
        .clients
        .taken()
        .filter(|it| Some(it.0) == named || is_unserved(it.0))
        .collect();
    // A deposed leader may hold older ones.
    let is_meant = |it: &&(Request, Id)| {
        named.map_or(Some(it.1) == open.last().map(|it| it.1), |named| named == it.0)
    };
    let waiting = open.iter().find(is_meant).copied();
    let mut sentences = Vec::new();
    if let Some((request, node)) = waiting {
        let since = journal.step_of(request).map_or("the operations above".into(), |it| {
            format!("tick {}", journal.entries[it].tick)
        });
        let others = match world.shared.clients.taken().filter(|it| it.1 == node).count() - 1 {
            0 => String::new(),
            others => format!(", with {}", counted(others as u64, "other request")),
        };
        sentences.push(format!("The {request:?} waits at {node} since {since}{others}."));
    }
    let late = journal.entries[journal.entries.len() / 2..].iter().rev();
    let mut refused = late
        .filter(|it| !it.refused.is_empty())
        .filter_map(|it| Some((it.step.request()?.0, it.tick)));
    if waiting.is_none()
        && let Some((request, tick)) = refused.find(|it| is_unserved(it.0))
    {
        sentences.push(format!(
            "Clients keep trying, and are refused; the last is the {request:?} in tick {tick}."
        ));
    }
    (waiting, sentences)
}

/// The node that holds the request, one that is left behind, the leader, and the controller if a decision is due.
pub(super) fn nodes(
    journal: &Journal<'_>,
    waiting: Option<(Request, Id)>,
    stall: Option<Stall>,
) -> Vec<Id> {
    let Journal { simulator, world, .. } = journal;
    let out = stall.map_or_default(Stall::faulty_nodes) | world.shared.down;
    let replicas = Replicas::of(*simulator, world).without(out);
    let leader = replicas.leader();
    let behind = (stall.and_then(Stall::node))
        .or_else(|| stuck(*simulator, world).first())
        .or_else(|| replicas.outside_isr().first())
        .or_else(|| {
            let target = leader.map_or(replicas.committed_values(), |(_, log)| log.entries.len());
            let (lagging, _) = replicas.lagging(target)?;
            // The others may only lack an entry that is in flight.
            lagging
                .iter()
                .min_by_key(|&node| world.log(*simulator, node).map(|it| it.entries.len()))
        });
    let assignment = world.assignment(*simulator);
    let elected = assignment.and_then(|it| Some(Id::new(it.leader?.index())));
    let is_agreed = leader.is_some_and(|(_, log)| {
        replicas.outside_isr().is_empty()
            && (log.in_sync() & out).is_empty()
            && assignment.is_none_or(|it| it.isr == log.isr)
    });
    let controller = (simulator.controller.is_some() && !is_agreed).then_some(Id::CONTROLLER);
    let any = Id::all(simulator.nodes).find(|it| !out.contains(it) && waiting.is_none());
    let mut all = Vec::new();
    for node in
        [waiting.map(|it| it.1), behind, leader.map(|it| it.0).or(elected).or(any), controller]
    {
        if let Some(node) = node
            && !all.contains(&node)
        {
            all.push(node);
        }
    }
    all
}
