//! What has happened in a failed recovery, in a few sentences.

use super::journal::Journal;
use super::timeline::Role;
use crate::claims::stress::NodeFault;
use crate::interface::log_view::value_in;
use crate::progress::driver::{RequestOutcome, Requests};
use crate::{Id, Request};
use highwater_base::sort;
use highwater_base::text::counted;
use std::collections::BTreeSet;

/// Number of faults that are named.
const FAULTS_MAX: usize = 4;

pub(super) fn of(journal: &Journal<'_>, log: &Requests) -> String {
    let ticks = counted(journal.now().tick, "tick");
    let mut sentences = vec![format!("the cluster runs for {ticks}{}", faults(journal))];
    sentences.extend(roles(journal));
    sentences.extend(requests(log, false));
    sentences.extend(committed_without_answer(journal, log));
    sentences.extend(requests(log, true));
    sentences.join(". ") + "."
}

fn faults(journal: &Journal<'_>) -> String {
    let mut all = Vec::new();
    for (node, lane) in journal.simulator.ids().zip(&journal.timeline.lanes) {
        for (index, &(since, fault)) in lane.faults.0.iter().enumerate() {
            let Some(fault) = fault else { continue };
            let from = since.tick;
            let until = lane.faults.0.get(index + 1).map(|(next, _)| next.tick);
            let words = match until {
                None => format!("{node} {fault} from tick {from} on"),
                Some(to) if to > from => {
                    format!("{node} {fault} from tick {from} to {to}")
                }
                Some(_) if fault == NodeFault::Down => format!("{node} restarts in tick {from}"),
                Some(_) => format!("{node} {fault} for a moment in tick {from}"),
            };
            all.push((until.unwrap_or(u64::MAX), words));
        }
    }
    if all.is_empty() {
        return " without a fault".into();
    }
    // Those that last to the end matter most.
    sort::by_key(&mut all, |&(until, _)| until);
    let omitted = all.len().saturating_sub(FAULTS_MAX);
    let named: Vec<_> = all.into_iter().skip(omitted).map(|(_, words)| words).collect();
    if omitted == 0 {
        format!(". {}", named.join("; "))
    } else {
        format!(". Besides {}, {}", counted(omitted as u64, "other fault"), named.join("; "))
    }
}

/// The roles at the end; `None` if nobody has ever led, as in a protocol without leaders.
fn roles(journal: &Journal<'_>) -> Option<String> {
    let timeline = &journal.timeline;
    if let Some(since) = timeline.has_leader.since(|has_leader| !has_leader) {
        return (since.steps > 0).then(|| format!("Nobody leads from tick {} on", since.tick));
    }
    let from = |tick| if tick == 0 { "throughout".into() } else { format!("from tick {tick} on") };
    let mut leaders = Vec::new();
    let mut outsiders = Vec::new();
    for (node, lane) in journal.simulator.ids().zip(&timeline.lanes) {
        if let Some(since) = lane.roles.since(|role| role.leads) {
            leaders.push(format!("{node} leads {}", from(since.tick)));
        }
        let outside = lane.roles.since(Role::is_outside).map(|since| from(since.tick));
        outsiders.extend(match (&lane.isr_exits()[..], outside) {
            (exits @ [first, _, ..], outside) => {
                let end = outside.map_or(String::new(), |it| format!(", and stays outside {it}"));
                Some(format!(
                    "{node} leaves the ISR {} times from tick {first} on{end}",
                    exits.len()
                ))
            }
            (_, outside) => outside.map(|it| format!("{node} is outside the ISR {it}")),
        });
    }
    Some([leaders, outsiders].concat().join("; "))
}

fn requests(log: &Requests, are_reads: bool) -> Option<String> {
    let outcomes = [
        (RequestOutcome::Served, "served"),
        (RequestOutcome::Refused, "refused"),
        (RequestOutcome::Failed, "failed"),
        (RequestOutcome::Lost, "lost in a crash"),
        (RequestOutcome::Open, "unanswered"),
    ];
    let all = log.all().filter(|it| it.kind.is_read == are_reads);
    let mut parts = Vec::new();
    for (outcome, words) in outcomes {
        let count = all.clone().filter(|it| it.outcome == outcome).count();
        if count > 0 {
            parts.push(format!("{count} {words}"));
        }
    }
    let kind = if are_reads { "Reads" } else { "Writes" };
    (!parts.is_empty()).then(|| format!("{kind}: {}", parts.join(", ")))
}

/// Such writes point to the code that answers, and away from replication.
fn committed_without_answer(journal: &Journal<'_>, requests: &Requests) -> Option<String> {
    let Journal { simulator, world, .. } = journal;
    let logs = Id::all(simulator.nodes).filter_map(|node| world.log(*simulator, node));
    let best = logs.max_by_key(|log| log.committed)?;
    let entries = best.entries.iter().take(best.committed.entries()).skip(best.compacted());
    let writes: BTreeSet<_> = entries.filter_map(|&it| value_in(it)).map(Request::Write).collect();
    let open = requests.open().iter().filter(|it| it.outcome == RequestOutcome::Open);
    let count = open.filter(|it| writes.contains(&it.request)).count();
    // A snapshot may hide more.
    let least = if best.compacted() > 0 { "At least " } else { "" };
    let verb = if count == 1 { "is" } else { "are" };
    (count > 0)
        .then(|| format!("{least}{} {verb} committed", counted(count as u64, "unanswered write")))
}
