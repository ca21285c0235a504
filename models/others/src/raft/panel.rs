//! Draws a group, and names its nodes and values.

use crate::raft::prelude::*;

pub(super) const LEGEND: Legend = Legend {
    group: "",
    committed: "committed",
    marks: &[Mark {
        name: "commit index",
        meaning: "the last offset that the node knows to be committed, and has applied",
        is_usually_the_end: false,
    }],
};

pub(super) const NAMES: Numbered = Numbered { node: [node_name, node_in_words], value: value_name };

pub(super) fn draw(group: &RaftGroup, panel: &mut Panel) {
    let (history, promises) = (&group.history, &group.promises);
    panel.facts = vec![
        ("leader", group.leader(None).map_or("nobody".into(), node_in_words)),
        ("acknowledged through", history.last_index(promises.acknowledged).to_string()),
    ];
    panel.committed = Some(history.last_index(promises.committed).into());
    panel.waiting.clear();
    panel.waiting.extend(group.writes.iter().map(|ticket| u64::from(ticket.index)));
    group.hosts.draw(panel, node_in_words, |node, actor| {
        let member = &group.members[node];
        actor.looks = group.hosts.looks(node, member.leads());
        actor.epoch = Some(member.term.into());
        let stands = (member.role == Role::Candidate).then(|| ("", "stands for election".into()));
        let vote = member.vote.map_or("nobody".into(), node_in_words);
        actor.cells = stands.into_iter().collect();
        actor.cells.extend([("term", member.term.to_string()), ("voted for", vote)]);
        actor.marks = vec![Some(group.commit_index(node).into())];
        history.show(member.log, &mut actor.log, |entry| LogEntry {
            epoch: entry.term.into(),
            text: entry.in_words(&NAMES),
        });
    });
}

/// A state on one line, to explain a violation.
pub(super) fn in_words(_: &RaftModel, group: &RaftGroup) -> String {
    let (history, promises) = (&group.history, &group.promises);
    let log = |log| {
        let entries = history.read(log).map(|entry| entry.with_term(&NAMES));
        format!("[{}]", entries.collect::<Vec<_>>().join(" "))
    };
    let nodes = group.hosts.all.iter().map(|node| {
        let member = &group.members[node];
        let role = if group.hosts.up.contains(node) { member.role.name() } else { "down" };
        let applied = match member.applied {
            EntryId::START => String::new(),
            applied => format!(", applied {}", log(applied)),
        };
        let (name, term, log) = (node_in_words(node), member.term, log(member.log));
        format!("; {name} ({role}, term {term}) has {log}{applied}")
    });
    format!(
        "committed {} in term {}, acknowledged through index {}{}",
        log(promises.committed),
        promises.committed_in,
        history.last_index(promises.acknowledged),
        nodes.collect::<String>(),
    )
}
