//! A deposed leader may log a change of its ISR after the election of its successor.

use crate::file::TraceFile;
use crate::line::Line;
use crate::text::Origin;
use highwater_invariants::{NodeId, NodeSet};
use std::collections::{BTreeMap, BTreeSet};

/// Some `isr` lines, by their rank among those of the file, each with the deposed leaders that may have logged it.
pub(crate) type Authors = BTreeMap<usize, NodeSet>;

/// The `isr` lines of a file that are not, or need not be, those of the current leader.
#[derive(Clone, Debug, Default)]
pub(crate) struct LateIsrs {
    pub certain: Authors,
    /// Each change of the ISR that may be late: the index of its line, and that line with its repetitions.
    possible: Vec<(usize, Authors)>,
}

impl LateIsrs {
    pub(crate) fn of(TraceFile { trace, extras, .. }: &TraceFile) -> Self {
        let (header, mut late) = (&trace.header, Self::default());
        let ids = |names: Vec<&str>| -> NodeSet {
            names
                .iter()
                .filter_map(|name| header.nodes.iter().position(|it| it == name))
                .map(NodeId::new)
                .collect()
        };
        let mut leaders = Leaders::default();
        leaders.begin_term(header.leader.as_deref(), header.epoch);
        let (mut rank, mut previous) = (0, None);
        for (index, (_, line)) in trace.lines.iter().enumerate() {
            let Line::Isr { isr } = line else {
                leaders.follow(line);
                continue;
            };
            let isr: BTreeSet<_> = isr.iter().map(String::as_str).collect();
            let origin =
                extras.isr_origins.get(rank).unwrap_or(&Origin { node: None, epoch: None });
            let authors = ids(leaders.deposed(&isr, origin));
            match leaders.lateness(&isr, origin, trace.lines[index + 1..].iter().map(|it| &it.1)) {
                Lateness::Certain => _ = late.certain.insert(rank, authors),
                Lateness::Possible if !authors.is_empty() => {
                    if previous.as_ref() != Some(&isr) {
                        late.possible.push((index, Authors::new()));
                    }
                    if let Some((_, lines)) = late.possible.last_mut() {
                        lines.insert(rank, authors);
                    }
                    previous = Some(isr);
                }
                Lateness::Possible | Lateness::Excluded => {
                    (previous, leaders.owes_isr) = (None, false);
                }
            }
            (rank, leaders.is_after_isr) = (rank + 1, true);
        }
        late
    }

    /// Removes the lines that are certainly late.
    pub(crate) fn remove_from(file: &mut TraceFile) {
        let (late, mut ranks) = (Self::of(file).certain, 0..);
        file.trace.lines.retain(|(_, it)| {
            !matches!(it, Line::Isr { .. })
                || ranks.next().is_none_or(|rank| !late.contains_key(&rank))
        });
    }

    /// The index of the next line after this one that may be late.
    pub(crate) fn next_possible(&self, index: usize) -> Option<usize> {
        self.possible.iter().map(|it| it.0).find(|&it| it > index)
    }

    /// Other choices of the late lines up to this index: any of the latest changes, or all changes.
    pub(crate) fn alternatives(&self, index: usize) -> impl Iterator<Item = Authors> {
        /// Each choice costs a run of the trace. Older changes share the last bit.
        const BITS: usize = 5;
        let changes = &self.possible[..self.possible.partition_point(|it| it.0 <= index)];
        (1..1_u32 << changes.len().min(BITS)).map(move |choice| {
            let chosen = changes
                .iter()
                .rev()
                .enumerate()
                .filter(|(age, _)| choice >> age.min(&(BITS - 1)) & 1 == 1);
            chosen.flat_map(|(_, it)| it.1.clone()).chain(self.certain.clone()).collect()
        })
    }
}

enum Lateness {
    Certain,
    Possible,
    Excluded,
}

/// The leaders that the lines have shown so far.
#[derive(Default)]
struct Leaders<'t> {
    current: Option<&'t str>,
    epoch: u32,
    /// The last epoch in which each node has led.
    terms: BTreeMap<&'t str, u32>,
    /// Those that have neither crashed since, nor shown that they know of a later epoch.
    active: BTreeSet<&'t str>,
    /// Whether the current leader has yet to log the ISR of its election, which may also directly precede it.
    owes_isr: bool,
    is_after_isr: bool,
    /// Whether the current leader is between the two `fetch` lines of a message.
    is_handling: bool,
}

impl<'t> Leaders<'t> {
    fn begin_term(&mut self, node: Option<&'t str>, epoch: u32) {
        self.terms.extend(node.map(|it| (it, epoch)));
        self.active.extend(node);
        if epoch >= self.epoch && (node, epoch) != (self.current, self.epoch) {
            (self.current, self.epoch) = (node, epoch);
            (self.owes_isr, self.is_handling) = (!self.is_after_isr, false);
        }
    }

    fn follow(&mut self, line: &'t Line) {
        let is_of_current = line.node() == self.current;
        match line {
            Line::Elect { epoch, .. } | Line::Leader { epoch, .. } => {
                self.begin_term(line.node(), *epoch);
            }
            Line::Append { node, epoch, .. } | Line::Fetch { node, epoch, .. }
                if self.terms.get(&**node).is_some_and(|it| it < epoch) =>
            {
                self.active.remove(&**node);
            }
            Line::Fetch { handled, .. } if is_of_current => self.is_handling = !handled,
            Line::Append { .. } if is_of_current => self.owes_isr = false,
            Line::Crash { node, .. } => _ = self.active.remove(&**node),
            Line::Restart { node } if is_of_current => _ = self.active.insert(node),
            _ => {}
        }
        self.is_after_isr = false;
    }

    /// The deposed leaders that may have logged this ISR. A leader is in its own ISR.
    fn deposed(&self, isr: &BTreeSet<&str>, origin: &Origin) -> Vec<&'t str> {
        let fits = |node: &&str| {
            Some(*node) != self.current
                && isr.contains(node)
                && origin.node.as_ref().is_none_or(|it| it == node)
                && origin.epoch.is_none_or(|it| it == self.terms[node])
        };
        self.active.iter().copied().filter(fits).collect()
    }

    fn lateness(
        &self,
        isr: &BTreeSet<&str>,
        origin: &Origin,
        later: impl Iterator<Item = &'t Line>,
    ) -> Lateness {
        let is_late = match (origin.node.as_deref(), origin.epoch) {
            (node @ Some(_), _) if node == self.current && self.is_handling => false,
            (_, Some(epoch)) => epoch < self.epoch,
            (Some(node), None) => {
                // A winner may log its ISR before its election.
                let own =
                    later.filter(|it| it.node() == Some(node) || matches!(it, Line::Isr { .. }));
                Some(node) != self.current
                    && self.terms.contains_key(node)
                    && !own.take(1).any(|it| matches!(it, Line::Elect { .. } | Line::Leader { .. }))
            }
            (None, None) if self.is_handling => false,
            (None, None) if self.owes_isr && self.current.is_some_and(|it| isr.contains(it)) => {
                false
            }
            (None, None) => return Lateness::Possible,
        };
        if is_late { Lateness::Certain } else { Lateness::Excluded }
    }
}
