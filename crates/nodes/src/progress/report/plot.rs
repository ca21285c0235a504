//! The data from which a page plots a stall. Its size does not depend on the length of the run.

use super::journal::Journal;
use super::timeline::{Lane, Role, Series};
use crate::Request;
use crate::progress::Stall;
use crate::progress::driver::{RequestOutcome, Requests, Sent};
use highwater_base::sort;
use serde::Serialize;
use std::collections::BTreeMap;

/// The ticks fall into at most this number of columns, each of which keeps a few points of a series.
const COLUMNS_MAX: u64 = 256;

/// Values, each after the tick from which it holds.
type Points<T> = Vec<(u64, T)>;

#[derive(Serialize)]
pub(super) struct Plot {
    ticks: u64,
    /// Whether the lags are those of the HW, and not of the log.
    is_of_hw: bool,
    /// The longest wait that is allowed beside a slow follower.
    allowed_wait: Option<u64>,
    lanes: Vec<PlottedLane>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    links: Vec<PlottedLink>,
    requests: Vec<PlottedRequest>,
}

#[derive(Serialize)]
struct PlottedLane {
    roles: Points<Option<&'static str>>,
    faults: Points<Option<String>>,
    lag: Points<Option<usize>>,
}

/// One direction of a link, by the indices of its hosts.
#[derive(Serialize)]
struct PlottedLink {
    from: usize,
    to: usize,
    is_broken: Points<bool>,
}

/// The request with the longest wait among those of one column, kind and fate.
#[derive(Serialize)]
struct PlottedRequest {
    name: String,
    is_read: bool,
    tick: u64,
    wait: u64,
    #[serde(rename = "fate")]
    outcome: RequestOutcome,
    /// The number of requests that it stands for.
    count: usize,
    /// Whether the report names it. It then stands only for itself.
    is_named: bool,
}

impl Plot {
    pub(super) fn of(
        journal: &Journal<'_>,
        log: &Requests,
        stall: Option<Stall>,
        named: Option<Request>,
    ) -> Self {
        let ticks = journal.now().tick;
        let column_ticks = ticks / COLUMNS_MAX + 1;
        let is_of_hw = stall.is_some_and(Stall::is_of_hw);
        let plotted = |lane: &Lane| PlottedLane {
            roles: thinned_states(&points(&lane.roles, role_name), column_ticks),
            faults: (thinned_states(&points(&lane.faults, |it| it), column_ticks).into_iter())
                .map(|(tick, fault)| (tick, fault.map(|it| it.to_string())))
                .collect(),
            lag: thinned_numbers(
                &points(if is_of_hw { &lane.hw_lag } else { &lane.lag }, |it| it),
                column_ticks,
            ),
        };
        let links = journal.timeline.links.iter().map(|(&[from, to], series)| PlottedLink {
            from: journal.simulator.host_index(from),
            to: journal.simulator.host_index(to),
            is_broken: points(series, |it| it),
        });
        Self {
            ticks,
            is_of_hw,
            allowed_wait: stall.and_then(Stall::allowed_wait),
            lanes: journal.timeline.lanes.iter().map(plotted).collect(),
            links: links.collect(),
            requests: requests(log, ticks, named, column_ticks),
        }
    }
}

const fn role_name(role: Role) -> Option<&'static str> {
    match role.is_in_isr {
        _ if role.leads => Some("leader"),
        Some(true) => Some("inside"),
        Some(false) => Some("outside"),
        None => None,
    }
}

fn points<T: Copy, U: PartialEq>(series: &Series<T>, shown: impl Fn(T) -> U) -> Points<U> {
    let mut points: Points<U> =
        series.0.iter().map(|&(since, value)| (since.tick, shown(value))).collect();
    points.dedup_by(|next, earlier| next.1 == earlier.1);
    points
}

fn columns<T>(points: &[(u64, T)], column_ticks: u64) -> impl Iterator<Item = &[(u64, T)]> {
    points.chunk_by(move |one, next| one.0 / column_ticks == next.0 / column_ticks)
}

/// A column keeps the last point of each state, so that a short fault stays visible.
fn thinned_states<T: Copy + PartialEq>(points: &[(u64, T)], column_ticks: u64) -> Points<T> {
    let mut kept = Vec::new();
    for column in columns(points, column_ticks) {
        for (index, &(tick, state)) in column.iter().enumerate() {
            if column[index + 1..].iter().all(|&(_, later)| later != state) {
                kept.push((tick, state));
            }
        }
    }
    kept
}

/// A column keeps its peak and its last point.
fn thinned_numbers<T: Copy + Ord>(points: &[(u64, T)], column_ticks: u64) -> Points<T> {
    let mut kept = Vec::new();
    for column in columns(points, column_ticks) {
        kept.extend(column.iter().max_by_key(|&&(_, number)| number));
        kept.extend(column.last());
    }
    kept.dedup();
    kept
}

fn requests(
    log: &Requests,
    now: u64,
    named: Option<Request>,
    column_ticks: u64,
) -> Vec<PlottedRequest> {
    let mut longest = BTreeMap::<_, PlottedRequest>::new();
    let mut all: Vec<_> = log.all().collect();
    sort::by_key(&mut all, |sent| sent.request);
    for sent in all {
        let Sent { request, at: tick, .. } = *sent;
        let is_read = sent.kind.is_read;
        let level = sent.kind.level_in_words();
        let mut plotted = PlottedRequest {
            name: format!("{level}{request:?} at {}", sent.node),
            is_read,
            tick,
            wait: sent.ended_at.unwrap_or(now) - tick,
            outcome: sent.outcome,
            count: 1,
            is_named: named == Some(request),
        };
        // Later marks are drawn over earlier ones.
        let group = (plotted.is_named, plotted.outcome, is_read, tick / column_ticks);
        if let Some(other) = longest.remove(&group) {
            let count = other.count + 1;
            plotted = std::cmp::max_by_key(plotted, other, |it| it.wait);
            plotted.count = count;
        }
        longest.insert(group, plotted);
    }
    longest.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_column_keeps_its_peak_and_its_end() {
        let lags = [(0, 1), (3, 9), (4, 2), (9, 3), (10, 4), (11, 5)];
        assert_eq!(thinned_numbers(&lags, 10), [(3, 9), (9, 3), (11, 5)]);
    }

    #[test]
    fn a_column_keeps_each_state_once() {
        let states = [(0, "up"), (2, "down"), (2, "up"), (5, "down"), (5, "up"), (12, "down")];
        assert_eq!(thinned_states(&states, 10), [(5, "down"), (5, "up"), (12, "down")]);
    }
}
