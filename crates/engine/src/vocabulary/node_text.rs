//! Reads the parts of a node's `Debug` text.

use highwater_base::debug_text::member;

/// A node with its disk and its timers, as the `Debug` text of a struct.
#[derive(Clone, Copy, Debug)]
pub struct NodeText<'t>(pub &'t str);

impl<'t> NodeText<'t> {
    /// The field with the node's memory.
    pub const MEMORY: &'static str = "node";
    /// The field with its disk.
    pub const DISK: &'static str = "disk";
    /// The field with its timers.
    pub const TIMERS: &'static str = "timers";

    /// The memory; `None` if the node is down.
    pub fn memory(self) -> Option<&'t str> {
        member(self.0, Self::MEMORY).filter(|&it| it != "None")
    }

    /// The disk; `None` for real code, which does not show it.
    pub fn disk(self) -> Option<&'t str> {
        member(self.0, Self::DISK)
    }

    /// Whether the disk is shown, and holds nothing.
    pub fn has_empty_disk(self) -> bool {
        self.disk() == Some("None")
    }

    /// The number of writes since the last sync.
    pub fn unsynced_writes(self) -> Option<usize> {
        member(self.0, "unsynced_writes")?.parse().ok()
    }

    /// A path as seen from one of the fields: `node.term` becomes `term`. Other paths stay whole.
    pub fn relative<'p>(field: &str, path: &'p str) -> &'p str {
        path.strip_prefix(field).and_then(|it| it.strip_prefix('.')).unwrap_or(path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nodes_own_fields_are_not_its_disk() {
        let text =
            NodeText("{ node: Some(N { disk: None, a: 1 }), disk: Some(1), unsynced_writes: 2 }");
        assert_eq!((text.has_empty_disk(), text.unsynced_writes()), (false, Some(2)));
        let text = NodeText("{ node: None, disk: None, unsynced_writes: 0 }");
        assert_eq!((text.memory(), text.has_empty_disk()), (None, true));
    }
}
