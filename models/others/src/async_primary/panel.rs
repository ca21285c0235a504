//! Draws a group as a panel: a lane for each node, with its writes.

use crate::async_primary::prelude::*;

pub(super) const LEGEND: Legend = Legend { group: "", committed: "", marks: &[SYNCED] };

pub(super) fn draw(state: &State, panel: &mut Panel) {
    let backlog = state.backlog.iter().map(|logged| logged.offset.to_string());
    panel.facts = vec![
        ("primary", node_in_words(state.primary)),
        ("generation", state.generation.to_string()),
        ("backlog", format!("[{}]", backlog.collect::<Vec<_>>().join(" "))),
    ];
    state.hosts.draw(panel, node_in_words, |node, actor| {
        let Replica { image, durable, .. } = &state.replicas[node];
        actor.looks = state.hosts.looks(node, state.primary == node);
        actor.epoch = Some(state.generation.into());
        let history = format!("{} through offset {}", image.replication_id, image.offset);
        actor.cells = vec![("", history)];
        if !image.is_whole {
            // The lane's log includes writes that the node lacks, so list the node's actual data.
            actor
                .cells
                .push(("lacks writes, and has", data_in_words(&state.history.data(image.log))));
        }
        // The disk mark applies to this log only if the data on disk and in memory have the same history.
        let is_same_history = durable.replication_id == image.replication_id;
        actor.marks = vec![is_same_history.then_some(durable.offset.0.into())];
        let last_write = state.last_write(*image);
        let write = |id: &WriteId| state.writes[id.0 as usize];
        let tell = |id: WriteId| {
            let entry = write(&id).0;
            // If writes are missing, only the last one is certain to be there.
            let is_known = image.is_whole || Some(id) == last_write;
            let known = || format!("k{}={}", entry.key().0, value_name(entry.value()));
            let text = if is_known { known() } else { "?".into() };
            LogEntry { epoch: entry.leader_epoch().0.into(), text }
        };
        // All writes of the history up to the node's last one.
        let writes = std::iter::successors(last_write, |id| write(id).1);
        let mut entries: Vec<_> = writes.map(tell).collect();
        entries.reverse();
        actor.log.write(entries);
    });
}

pub(super) const NAMES: Numbered = Numbered { node: [node_in_words; 2], value: value_name };

fn data_in_words(data: &Table) -> String {
    joined(data.iter().map(|(key, it)| format!("k{}={}", key.0, value_name(it))), " ", "nothing")
}

/// A state on one line, to explain a violation.
pub(super) fn in_words(_: &AsyncPrimaryModel, state: &State) -> String {
    let nodes = state.hosts.all.iter().map(|id| {
        let image = &state.replicas[id].image;
        let role = if id == state.primary { ", the primary," } else { "" };
        let down = if state.hosts.up.contains(id) { "" } else { "is down and " };
        let (data, history) = (data_in_words(&state.history.data(image.log)), image.replication_id);
        format!(
            "{}{role} {down}has {data} at offset {} of {history}",
            node_in_words(id),
            image.offset
        )
    });
    let limit = state.hosts.limit.map(|limit| format!("; {limit}"));
    nodes.collect::<Vec<_>>().join("; ") + &limit.unwrap_or_default()
}
