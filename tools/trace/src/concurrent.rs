//! Matches concurrent lines of different nodes.
//!
//! A step of a model may change several nodes at once. An implementation writes a line for each, with lines of other
//! nodes in between. So changes of one node's log are ordered among themselves, but not between nodes. Elections,
//! crashes and all lines without a node keep their place: all lines before them must be explained first.
//!
//! When a node reports a high watermark, the model's high watermark may already be higher. There is one exception: if
//! the node leads, and the last record below the reported value is from an earlier epoch, the model must have had
//! exactly that value.

use crate::comparable::{ComparableLine, Pairs};
use crate::line::Line;
use crate::position::{Miss, Position};
use std::collections::BTreeMap;
use std::rc::Rc;

/// From the first unexplained line on, only this many lines are checked for progress.
const SOON: usize = 16;

/// The lines of a trace by node.
pub(super) struct Lanes {
    nodes: Vec<String>,
    /// The lines of each node; the last element has the lines without a node.
    lines: Vec<Vec<usize>>,
    /// For each line: its node, the number of earlier lines of that node, and its kind.
    places: Vec<(usize, u32, Kind)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Kind {
    /// A change of a log. Its order relative to other nodes is unconstrained.
    Log,
    /// A high watermark that the model must have reached or passed.
    Known(u32),
    /// A high watermark that the model must have had exactly.
    Decided(u32),
    /// A line that can be explained only after all lines before it.
    InOrder,
}

/// The epochs of a node's log, and its last election.
#[derive(Clone, Default)]
struct Epochs {
    /// By offset, which may be any number in a trace.
    log: BTreeMap<u32, u32>,
    /// The epoch in which the node was last elected.
    elected: Option<u32>,
}

impl Lanes {
    pub(crate) fn of(nodes: &[String], lines: &[(usize, ComparableLine)]) -> Self {
        let mut lanes = Self {
            nodes: nodes.to_vec(),
            lines: vec![Vec::new(); nodes.len() + 1],
            places: Vec::new(),
        };
        let (mut logs, mut latest) = (vec![Epochs::default(); nodes.len() + 1], 0);
        for (place, (_, said)) in lines.iter().enumerate() {
            let lane = lanes.lane_of(&said.line);
            let epochs = &mut logs[lane];
            let kind = match &said.line {
                Line::Append { offset, epoch, .. } => {
                    epochs.log.split_off(offset);
                    epochs.log.insert(*offset, *epoch);
                    Kind::Log
                }
                Line::Truncate { end, .. } => {
                    epochs.log.split_off(end);
                    Kind::Log
                }
                Line::Sync { .. } => Kind::Log,
                Line::Hw { end, .. } => {
                    let last = end.checked_sub(1).and_then(|last| epochs.log.get(&last));
                    let leads = epochs.elected == Some(latest);
                    let is_own = last.copied() == epochs.elected;
                    if leads && !is_own { Kind::Decided(*end) } else { Kind::Known(*end) }
                }
                Line::Elect { epoch, .. } => {
                    latest = latest.max(*epoch);
                    epochs.elected = Some(*epoch);
                    Kind::InOrder
                }
                _ => Kind::InOrder,
            };
            lanes.places.push((lane, lanes.lines[lane].len() as u32, kind));
            lanes.lines[lane].push(place);
        }
        lanes
    }

    /// The lane of a line. Lines about clients and received messages change no node, so their lane is the last one.
    fn lane_of(&self, line: &Line) -> usize {
        let node = match line {
            Line::Read { .. } | Line::Fetch { .. } | Line::Leader { .. } => None,
            line => line.node().and_then(|name| self.nodes.iter().position(|node| node == name)),
        };
        node.unwrap_or(self.nodes.len())
    }

    /// See [`Requirements::after`](crate::requirements::Requirements::after).
    pub(crate) fn after(
        &self,
        told: &[(usize, ComparableLine)],
        from: &Position,
        lines: Vec<Line>,
        pairs: &mut Rc<Pairs>,
    ) -> Result<Position, Miss> {
        let mut after = from.clone();
        after.lanes.resize(self.lines.len(), (0, 0));
        let mut said: Vec<Vec<ComparableLine>> = Vec::new();
        said.resize_with(self.lines.len(), Vec::new);
        let mut known: Vec<_> = after.lanes.iter().map(|&(_, known)| (known, known)).collect();
        for line in lines {
            let lane = self.lane_of(&line);
            match line {
                Line::Hw { end, .. } => known[lane].1 = end,
                line => said[lane].push(ComparableLine::of(line)),
            }
        }
        let (mut miss, mut last_in_order) = (Miss { fits: 0, others: 0 }, None);
        for (lane, (said, known)) in said.into_iter().zip(known).enumerate() {
            if said.is_empty() && known.0 == known.1 {
                continue;
            }
            after.lanes[lane].1 = known.1;
            match self.follow(told, lane, after.lanes[lane].0, said, known, pairs) {
                Some(count) => {
                    let new = &self.lines[lane][after.lanes[lane].0 as usize..count as usize];
                    let in_order =
                        new.iter().filter(|&&place| self.places[place].2 == Kind::InOrder);
                    last_in_order = last_in_order.max(in_order.copied().max());
                    miss.fits += usize::from(!new.is_empty());
                    after.lanes[lane].0 = count;
                }
                None => miss.others += 1,
            }
        }
        if miss.others > 0 {
            return Err(miss);
        }
        let is_told = |&(lane, rank, _): &(usize, u32, Kind)| rank < after.lanes[lane].0;
        after.next += self.places[after.next..].iter().take_while(|place| is_told(place)).count();
        after.ahead =
            self.places[after.next..].iter().take(SOON).filter(|place| is_told(place)).count();
        let is_early = last_in_order.is_some_and(|last| after.next <= last);
        if is_early { Err(Miss::ALL) } else { Ok(after) }
    }

    /// Compares a node's lines with a step that produced the lines `said` and moved the high watermark from `before` to
    /// `now`. Returns how many of the node's lines are explained after it; `None` if the trace differs.
    fn follow(
        &self,
        told: &[(usize, ComparableLine)],
        lane: usize,
        from: u32,
        mut said: Vec<ComparableLine>,
        (before, now): (u32, u32),
        pairs: &mut Rc<Pairs>,
    ) -> Option<u32> {
        let mut count = from;
        while let Some(&place) = self.lines[lane].get(count as usize) {
            match self.places[place].2 {
                Kind::Known(end) if end <= before.max(now) => {}
                Kind::Decided(end) if end == before || end == now => {}
                Kind::Decided(end) if end < now => return None,
                Kind::Known(_) | Kind::Decided(_) => break,
                // A node can report the changes of one step in any order.
                Kind::Log | Kind::InOrder => {
                    let found = said.iter().position(|said| said.is(&told[place].1, pairs));
                    let Some(found) = found else { break };
                    said.remove(found);
                }
            }
            count += 1;
        }
        said.is_empty().then_some(count)
    }
}
