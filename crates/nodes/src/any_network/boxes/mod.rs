//! One of the two stages of a proof. Most states of a cluster differ only in what the checks cannot see, so this stage does
//! not multiply them. A *box* has one monitor, and for each node a set of states and an inbox. It stands for every
//! combination of those states.
//!
//! Each state of the simulator within the bounds is in a box, so boxes without a violation are a proof. A box may also
//! have states that no run reaches, so its violation is only an *alarm*. `docs/internals/algorithms.md` has the
//! argument.
//!
//! | module | job |
//! |-|-|
//! | [`node_sets`] | sets of one node's states |
//! | [`closures`] | adds the states that invisible steps lead to |
//! | [`effects`] | what each input does to a closed set |
//! | [`exits`] | the steps of a set that the checks can see |
//! | [`visited`] | the boxes so far |
//! | [`search`] | takes each exit of each box |
//! | [`confirm`] | looks for a real run behind an alarm, or behind a reached coverage goal |
//! | [`tracking`] | makes the boxes tighter after a false alarm |

mod closures;
mod confirm;
mod effects;
mod exits;
mod node_sets;
mod search;
mod tracking;
mod visited;

pub(super) use search::Boxes;
pub(super) use tracking::Tracked;

use super::audit;
use super::budget::Budget;
use super::coverage::Coverage;
use super::monitors::Kept;
use super::space::Space;
use super::stop::Stop;
use super::subject::Subject;
use super::table::Table;
use crate::interface::step;
use search::Suspect;

const UNDECIDED: &str = "only the exact search can decide";

/// How much the boxes keep of what they can make again. No verdict depends on it.
#[derive(Clone, Copy)]
pub(super) struct Memory {
    /// The number of nodes.
    pub hosts: usize,
    pub monitors: Kept,
}

impl Memory {
    /// A ghost is large, and one step makes it again. Verdicts are small, and a later box often needs them all.
    pub(super) const USUAL: Self =
        Self { hosts: 1 << 17, monitors: Kept { ghosts: 1 << 15, verdicts: 1 << 22 } };
}

/// Whether boxes can prove a rung. They check no property of the user, and offer no I/O errors at growing depths.
pub(super) fn can_prove(subject: &dyn Subject, budget: &Budget) -> bool {
    !subject.has_properties() && !budget.offers_kind(step::IO_ERROR)
}

/// Explores until no alarm is left, and returns what real runs cover. `tracked` grows with each false alarm.
pub(super) fn prove(
    space: &mut Space<'_>,
    tracked: &mut Tracked,
    memory: Memory,
) -> Result<(Boxes, Coverage), Stop> {
    space.monitors.known.kept = Some(memory.monitors);
    // The steps of a program are too slow to repeat.
    space.table.hosts_kept = (!space.table.simulator.is_hosted).then_some(memory.hosts);
    let mut real = Coverage::NONE;
    loop {
        let mut boxes = Boxes::new(space, tracked.clone())?;
        let suspect = if let Some(alarm) = boxes.find_alarm(space)? {
            confirm::alarm(space, &boxes, alarm)?;
            alarm
        } else {
            real.goals |= audit(space, &boxes)?;
            match confirm::coverage(space, &boxes, &mut real)? {
                Some(unreached) => unreached,
                None => return Ok((boxes, real)),
            }
        };
        if !refine(&space.table, &boxes, suspect, tracked) {
            return Err(Stop::Limit(UNDECIDED));
        }
    }
}

/// Tracks more messages on the way to a step that no run has taken. Returns false if all are tracked.
fn refine(table: &Table<'_>, boxes: &Boxes, suspect: Suspect, tracked: &mut Tracked) -> bool {
    let exits = boxes.exits_to(suspect);
    let deliveries = exits.iter().flat_map(|exit| {
        let transition = table.transitions[exit.example];
        let host_index = table.state(transition.from).host_index;
        let kinds = exit.messages().filter_map(move |it| tracking::kind(table, host_index, it));
        kinds.map(move |kind| (kind, transition.is_decision))
    });
    tracked.refine(deliveries)
}

/// The audits of the exact search. A flaw may be in a state that no run reaches, so it only ends the boxes. Returns
/// a bit for each coverage goal of the random runs.
fn audit(space: &mut Space<'_>, boxes: &Boxes) -> Result<u128, Stop> {
    let runs = audit::runs_after(space.table.meter.work);
    audit::repeat_steps(&mut space.table)?;
    if !audit::compare_collisions(&mut space.table)? {
        return Err(Stop::Limit(UNDECIDED));
    }
    let covers = |space: &mut Space<'_>, state: &_, monitor| boxes.covers(space, state, monitor);
    audit::random_runs(space, boxes.starts, runs, &covers)
}
