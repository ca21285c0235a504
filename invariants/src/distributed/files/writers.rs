//! Finds out who wrote each file, and where it begins. A file does not say so, and neither its name nor its place among
//! the arguments is evidence.

use crate::distributed::Read;
use crate::distributed::files::Logged;
use crate::{NodeId, NodeSet, Offset};

/// For each file, the nodes whose logs it has. A node's file is the one with its appends. If it has none, it is a file
/// with what only that node can know. The files of clients, controllers and harnesses have no node.
pub(super) fn owners(files: &[Vec<Logged>]) -> Vec<NodeSet> {
    let appending =
        |line: &Logged| if let Logged::Append { node, .. } = *line { Some(node) } else { None };
    let mut owners: Vec<NodeSet> =
        files.iter().map(|it| it.iter().filter_map(appending).collect()).collect();
    let taken = owners.iter().flat_map(|it| it.iter()).collect();
    for (owners, lines) in owners.iter_mut().zip(files).filter(|(it, _)| it.is_empty()) {
        let nodes = running_nodes(lines);
        if nodes.len() == 1 {
            *owners = nodes.without(taken);
        }
    }
    owners
}

/// The nodes whose state a file shows while they run. What a node has lost in a crash, a harness can know too.
fn running_nodes(lines: &[Logged]) -> NodeSet {
    let mut nodes = NodeSet::EMPTY;
    let mut down = NodeSet::EMPTY;
    for &line in lines {
        match line {
            Logged::Crash(node) => down.insert(node),
            Logged::Restart(node) => down.remove(node),
            Logged::Hw { node, .. } | Logged::Truncate { node, .. } if !down.contains(node) => {
                nodes.insert(node)
            }
            Logged::Fetch { packet, .. } => nodes.insert(packet.receiver),
            _ => continue,
        };
    }
    nodes
}

/// A log end that no line limits.
pub(crate) const UNKNOWN_END: Offset = Offset(u32::MAX);

/// The end of a node's log before the first line of its file. After a rotation it is not 0.
pub(super) fn initial_log_end(lines: &[Logged], owner: NodeId) -> Offset {
    // Without an append, only a HW that is 0 from the start shows an empty log. After a crash, any node may have that.
    let mut starts_at_zero = None;
    let mut has_records = false;
    for &line in lines {
        match line {
            Logged::Append { node, offset, .. } if node == owner => return Offset(offset.0 - 1),
            Logged::Truncate { node, end } if node == owner => {
                has_records |= end > Offset::ZERO;
                break;
            }
            Logged::Crash(node) if node == owner => _ = starts_at_zero.get_or_insert(false),
            Logged::Hw { node, end } if node == owner => {
                _ = starts_at_zero.get_or_insert(end == Offset::ZERO);
            }
            Logged::Read { read, .. } if read.node == owner => {
                has_records |= read.end > Offset::ZERO;
            }
            _ => {}
        }
    }
    if starts_at_zero == Some(true) && !has_records { Offset::ZERO } else { UNKNOWN_END }
}

/// The nodes with a file in which nothing shows a rotation. A file with only the crashes of one node may be its own.
pub(super) fn unrotated_nodes(files: &[Vec<Logged>], owners: &[NodeSet]) -> NodeSet {
    let mut shown = NodeSet::EMPTY;
    let mut begun = NodeSet::EMPTY;
    let mut rotated = NodeSet::EMPTY;
    for (lines, owners) in files.iter().zip(owners) {
        let mut crashed = NodeSet::EMPTY;
        for &line in lines {
            let (node, end) = match line {
                Logged::Append { node, offset, .. } => (node, Offset(offset.0 - 1)),
                Logged::Truncate { node, end }
                | Logged::Read { read: Read { node, end, .. }, .. } => (node, end),
                Logged::Crash(node) => {
                    crashed.insert(node);
                    continue;
                }
                _ => continue,
            };
            if end > Offset::ZERO && owners.without(begun).contains(node) {
                rotated.insert(node);
            }
            if matches!(line, Logged::Append { .. }) {
                begun.insert(node);
            }
        }
        let nodes = if owners.is_empty() && crashed.len() == 1 { crashed } else { *owners };
        shown = shown.iter().chain(nodes.iter()).collect();
    }
    // A file without appends is taken to be like the others.
    if rotated.is_empty() && !begun.is_empty() { shown } else { begun.without(rotated) }
}
