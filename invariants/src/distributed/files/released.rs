//! The released form of [`check_logs`], whose lines can gain no variant.

use crate::distributed::files::{Cluster, Logged, Verdicts, check_logs};
use crate::distributed::{Read, Unsure};
use crate::{
    AckLevel, Entry, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, Packet, ReadLevel, ValueId,
    WriteId,
};

/// A line of a file. An offset names an entry, from 1.
#[derive(Clone, Copy, Debug)]
#[allow(missing_docs, reason = "these are the events of a trace")]
pub enum Told {
    Append { node: NodeId, offset: Offset, entry: Entry, epoch: LeaderEpoch },
    Truncate { node: NodeId, end: Offset },
    Hw { node: NodeId, end: Offset },
    Crash(NodeId),
    Restart(NodeId),
    Elect { node: NodeId, epoch: LeaderEpoch },
    Leader { node: Option<NodeId>, epoch: LeaderEpoch },
    Isr(NodeSet),
    Fetch { packet: Packet, is_handled: bool },
    Write(WriteId, AckLevel),
    Refuse(WriteId),
    Accept(WriteId),
    LinearizableRead { node: NodeId, key: KeyId, value: Option<ValueId>, end: Offset },
    Step,
}

/// Like [`check_logs`], for numbered lines. The remarks have these numbers.
pub fn check(cluster: Cluster, files: &[Vec<(usize, Told)>]) -> Verdicts {
    let logs = files.iter().map(|lines| lines.iter().map(|it| logged(it.1)).collect());
    let mut verdicts = check_logs(cluster, &logs.collect::<Vec<_>>(), Unsure::default());
    for (file, line) in verdicts.remarks.iter_mut().flat_map(|it| &mut it.places) {
        *line = files[*file][*line].0;
    }
    verdicts
}

const fn logged(told: Told) -> Logged {
    match told {
        Told::Append { node, offset, entry, epoch } => {
            Logged::Append { node, offset, entry, epoch }
        }
        Told::Truncate { node, end } => Logged::Truncate { node, end },
        Told::Hw { node, end } => Logged::Hw { node, end },
        Told::Crash(node) => Logged::Crash(node),
        Told::Restart(node) => Logged::Restart(node),
        Told::Elect { node, epoch } => Logged::Elect { node, epoch },
        Told::Leader { node, epoch } => Logged::Leader { node, epoch },
        Told::Isr(isr) => Logged::Isr(isr),
        Told::Fetch { packet, is_handled } => Logged::Fetch { packet, is_handled },
        Told::Write(write, ack) => Logged::Write(write, ack),
        Told::Refuse(write) => Logged::Refuse(write),
        Told::Accept(write) => Logged::Accept(write),
        Told::Step => Logged::Step,
        Told::LinearizableRead { node, key, value, end } => {
            let read = Read { node, key, value, end };
            Logged::Read { read, level: ReadLevel::Linearizable, has_value: true }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_remark_has_the_number_of_its_line() {
        let hw = |end| Told::Hw { node: NodeId::new(0), end: Offset(end) };
        let cluster = Cluster { nodes: 1, ..Cluster::default() };
        let verdicts = check(cluster, &[vec![(5, hw(1)), (9, hw(0))]]);
        assert_eq!(verdicts.remarks[0].places, [(0, 9); 2]);
    }
}
