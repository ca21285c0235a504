//! Bounds the work of a recovery, and tells a storm of messages from a burst.

use super::{Driver, Halt};
use crate::claims::Spec;
use crate::world::World;
use crate::world::setup::Setup;
use highwater_base::sort;
use highwater_base::text::cut;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Messages that are no storm ebb away within this number of deliveries for each.
const DELIVERIES_EACH: usize = 32;

/// A step is a burst if it sends more than this part of the budget, as a whole log in single entries may be.
const BURST_PART: usize = 8;

/// Number of kinds of messages that a report names.
const KINDS_MAX: usize = 3;

/// What is left of the budget.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    pub steps: u32,
    /// Beyond this number in flight, messages are suspected of a storm.
    pub messages: usize,
    in_flight: usize,
}

impl Budget {
    pub(super) fn new(spec: Spec<'_>, world: &World) -> Self {
        // A large cluster has more links, and the run may have held messages back.
        let links = spec.hosts().pow(2);
        let in_flight = world.shared.wire.len();
        let messages = (spec.recovery_messages as usize).max(32 * links).max(2 * in_flight);
        Self { steps: spec.claims.recovery_steps, messages, in_flight }
    }
}

/// Counts the step that was just taken.
#[inline]
pub(super) fn spend(driver: &mut Driver<'_>) -> Result<(), Halt> {
    let in_flight = driver.world().shared.wire.len();
    let budget = &mut driver.state.budget;
    budget.steps = budget.steps.checked_sub(1).ok_or(Halt::NoSteps)?;
    let before = std::mem::replace(&mut budget.in_flight, in_flight);
    if in_flight > before + driver.simulator.recovery_messages as usize / BURST_PART {
        budget.messages = budget.messages.max(4 * in_flight);
    }
    if in_flight > budget.messages { end_storm(driver, in_flight) } else { Ok(()) }
}

/// Timers and clients may cause any number of messages. In a storm, they go on without either.
#[cold]
fn end_storm(driver: &mut Driver<'_>, in_flight: usize) -> Result<(), Halt> {
    driver.state.budget.messages = 2 * in_flight;
    let goes_on = driver.dry_run(|copy| -> Result<_, Halt> {
        copy.state.budget.messages = usize::MAX;
        for _ in 0..DELIVERIES_EACH {
            if copy.deliver(in_flight).is_err() {
                return Ok(copy.world().is_flooded(&copy.simulator));
            }
            if copy.deliverable() < in_flight / 4 {
                return Ok(false);
            }
        }
        Ok(true)
    });
    if goes_on != Some(true) {
        return Ok(());
    }
    let kinds = commonest(&driver.simulator, driver.world());
    driver.executor.storm(format!(
        "without any fault, messages multiply: {in_flight} are in flight, and they go on without timers or clients:{kinds}"
    ));
    Err(Halt::Storm)
}

/// A line for each of the commonest kinds of messages in flight, with its newest one.
fn commonest(setup: &Setup, world: &World) -> String {
    let wire = &world.shared.wire;
    let mut kinds = BTreeMap::new();
    for message in wire.newest() {
        kinds.entry(wire.content(message).kind()).or_insert((0, message)).0 += 1;
    }
    let mut kinds: Vec<_> = kinds.into_values().collect();
    sort::by_key(&mut kinds, |&(count, it)| (Reverse(count), it.position));
    let lines = kinds.into_iter().take(KINDS_MAX).map(|(count, message)| {
        let text = setup.message_in_words(wire.content(message));
        format!("\n{count} like `{}` from {} to {}", cut(&text, 60), message.from, message.to)
    });
    // A page shows them in one line.
    lines.collect::<Vec<_>>().join(";")
}
