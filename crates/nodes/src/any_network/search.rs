//! Explores one rung.

use super::budget::Budget;
use super::components::Components;
use super::monitors::Monitors;
use super::path::{Finale, violation};
use super::space::{Next, Space};
use super::stop::{Meter, Proceed, Stop};
use super::subject::Subject;
use super::table::Table;
use super::visited::{Arrival, State, Visited};
use crate::step;
use crate::world::Simulator;
use highwater_engine::model::Class;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// States whose nodes differ by less than this in their [depth](super::table::Origin) are equally urgent.
const DEPTH_STEP: u32 = 16;

pub(super) struct Search<'m> {
    pub space: Space<'m>,
    pub visited: Visited,
    /// Number of initial states.
    pub starts: u32,
    queue: BinaryHeap<Reverse<(u32, u32)>>,
}

impl<'m> Search<'m> {
    pub fn new(
        simulator: Simulator<'m>,
        subject: &'m mut dyn Subject,
        budget: &'m Budget,
        proceed: Proceed<'m>,
    ) -> Result<Self, Stop> {
        let mut monitors = Monitors::new(subject);
        let started = monitors.checked(|subject, findings| subject.start(0, findings))?;
        started.ok_or(Stop::Violation(0, Vec::new()))?;
        let (is_transparent, world) =
            (monitors.subject.is_transparent(), monitors.subject.world().clone());
        let table = Table::new(simulator, budget, Meter::new(proceed), is_transparent, world);
        let space = Space { table, components: Components::default(), monitors, saturations: None };
        let visited = Visited::new(simulator.hosts());
        Ok(Self { space, visited, starts: 0, queue: BinaryHeap::new() })
    }

    /// Visits all states.
    pub fn exhaust(&mut self) -> Result<(), Stop> {
        loop {
            let known = self.space.table.disk_operations;
            self.visit_starts()?;
            self.visit_queue()?;
            let table = &self.space.table;
            if table.disk_operations == known || !table.budget.offers(Class(step::IO_ERROR.0)) {
                return table.meter.check();
            }
            // A step has had more writes and syncs than the errors so far could reach.
            self.visited = Visited::new(table.simulator.hosts());
            self.space.components = Components::default();
        }
    }

    fn visit_starts(&mut self) -> Result<(), Stop> {
        self.starts = 0;
        loop {
            let mut state = match self.space.start(self.starts as usize)? {
                Next::Nothing => return Ok(()),
                Next::Violation => return Err(Stop::Violation(self.starts as usize, Vec::new())),
                Next::State(state) => state,
            };
            self.space.table.meter.spend(Meter::REAL_STEP)?;
            self.space.saturate(&mut state, u32::MAX)?;
            self.add(&state, Arrival::Start(self.starts));
            self.starts += 1;
        }
    }

    fn visit_queue(&mut self) -> Result<(), Stop> {
        let mut exits = Vec::new();
        while let Some(Reverse((_, parent))) = self.queue.pop() {
            if self.visited.entries[parent as usize].is_covered {
                continue;
            }
            let state = self.visited.get(parent);
            if let Some(nodes) = self.space.violating_nodes(&state)? {
                return Err(violation(
                    &mut self.space,
                    &self.visited,
                    parent,
                    Finale::Nodes(nodes),
                )?);
            }
            self.space.exits(&state, &mut exits)?;
            for transition in exits.drain(..) {
                match self.space.next(&state, transition)? {
                    Next::Nothing => {}
                    Next::State(next) => self.add(&next, Arrival::Step { parent, transition }),
                    Next::Violation => {
                        let last = Finale::Step(transition);
                        return Err(violation(&mut self.space, &self.visited, parent, last)?);
                    }
                }
            }
        }
        Ok(())
    }

    /// States that cover the most come first: those with few bounded steps, and with many messages. That alone would
    /// follow a log that grows without end, so deep nodes wait.
    fn add(&mut self, state: &State, arrival: Arrival) {
        let table = &mut self.space.table;
        let Some(number) = self.visited.insert(state, arrival, &table.inboxes) else { return };
        table.meter.states = u64::from(number) + 1;
        let places = 0..table.simulator.hosts();
        let depth = places.clone().map(|it| table.state(state.nodes[it]).origin.depth).max();
        let messages: u32 = places.map(|it| table.inboxes.len(state.mail[it])).sum();
        let used: u32 = state.used.iter().copied().map(u32::from).sum();
        let rank = (depth.unwrap_or(0) / DEPTH_STEP) << 24 | used << 12 | !messages & 0xfff;
        self.queue.push(Reverse((rank, number)));
    }
}
