//! Looks for a real run behind a step of a box, by a [guided](Guided) search.

use super::UNDECIDED;
use super::search::{Boxes, Suspect};
use crate::any_network::coverage::Coverage;
use crate::any_network::guided::Guided;
use crate::any_network::reach;
use crate::any_network::space::Space;
use crate::any_network::stop::Stop;

/// Ends with the violation behind an alarm. Returns if the alarm is false.
pub(super) fn alarm(space: &mut Space<'_>, boxes: &Boxes, alarm: Suspect) -> Result<(), Stop> {
    let is_reached = guided(space, boxes, alarm)?.find_violation(space)?;
    if is_reached { Err(Stop::Limit(UNDECIDED)) } else { Ok(()) }
}

/// Confirms what the boxes seem to cover, and adds it to the `real` coverage. If an item stays in doubt, returns a step
/// that has suggested it.
pub(super) fn coverage(
    space: &mut Space<'_>,
    boxes: &Boxes,
    real: &mut Coverage,
) -> Result<Option<Suspect>, Stop> {
    let reported = reach::reported(space);
    for (item, suspects) in boxes.suggestions.all().filter(|it| it.0.goals & !reported == 0) {
        let mut has_real_step = false;
        for &suspect in suspects {
            if !real.includes(item) {
                has_real_step |= follow(space, boxes, suspect, real)?;
            }
        }
        // As in the exact search, a real step may lack a coverage goal, if that depends on the past.
        let depends_on_past = has_real_step && item.goals != 0;
        if !depends_on_past && !real.includes(item) {
            return Ok(Some(suspects[0]));
        }
    }
    Ok(None)
}

/// Adds what the runs towards a step cover. Returns whether one of them takes it.
fn follow(
    space: &mut Space<'_>,
    boxes: &Boxes,
    suspect: Suspect,
    real: &mut Coverage,
) -> Result<bool, Stop> {
    // The checks must run again, to show what they cover.
    space.monitors.forget_verdicts();
    space.monitors.checker.coverage = Coverage::NONE;
    let mut search = guided(space, boxes, suspect)?;
    let goal = search.find_goal(space)?;
    real.add(Coverage { goals: 0, ..space.monitors.checker.coverage });
    if let Some((state, Some(step))) = goal {
        real.goals |= reach::replay(space, &search.visited, state, step)?;
    }
    Ok(goal.is_some())
}

/// The search along the path to a step.
fn guided(space: &mut Space<'_>, boxes: &Boxes, suspect: Suspect) -> Result<Guided, Stop> {
    let monitors: Vec<_> = boxes.monitors_from(suspect.from).collect();
    let label = suspect.exit.map(|it| space.table.transitions[boxes.exit(it).example].label);
    Guided::new(space, &monitors, label)
}
