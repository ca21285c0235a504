//! Tests what a proof relies on: steps are deterministic, nodes with one hash behave alike, and every state of the real
//! simulator is covered. Its limits are counts, so its result is the same on every machine.

use super::search::Search;
use super::space::Space;
use super::stop::{Meter, Stop};
use super::table::{Origin, Table, Transition, UNKNOWN};
use super::visited::{State, is_within};
use crate::world::Host;
use crate::{Step, step};
use foldhash::HashSet;
use highwater_base::dice::Dice;
use highwater_base::text::cut;
use highwater_engine::model::{Kind, Operation};
use highwater_engine::symmetry::digest;
use highwater_invariants::Stamped;
use std::collections::VecDeque;

/// Up to this number of transitions, all are repeated; of the others, one in `SAMPLED`.
const REPEATED: usize = 4096;
const SAMPLED: usize = 16;

const CAUSES: &str = "use no `HashMap`, random numbers, system clock or global variables in a step";

/// Number of steps of a random run.
const LENGTH: usize = 100;

/// Repeats steps of the table. If one leads to a *twin*, which has the hash of a known state but another text, that must
/// behave as the known one does, and so must its successors.
pub(super) fn repeat_steps(table: &mut Table<'_>) -> Result<(), Stop> {
    let (mut twins, mut met, all) = (VecDeque::new(), HashSet::default(), table.transitions.len());
    let mut dice = Dice::new(0, 0);
    for number in (0..all).filter(|&it| it < REPEATED || dice.chance(1, SAMPLED as u32)) {
        twins.extend(repeat(table, number as u32, None, &mut met)?);
    }
    let (mut left, mut goes_deep) = (4 * REPEATED + all / SAMPLED, false);
    // A counter may matter only after many steps, so the newest twin and the oldest take turns.
    while left > 0
        && let Some((state, twin)) = if goes_deep { twins.pop_back() } else { twins.pop_front() }
    {
        goes_deep = !goes_deep;
        for number in
            table.state(state).row.clone().into_iter().filter(|it| *it != UNKNOWN).flatten()
        {
            twins.extend(repeat(table, number, Some(&twin), &mut met)?);
            left = left.saturating_sub(1);
        }
    }
    Ok(())
}

/// Repeats a transition, and returns the new twin that it leads to.
fn repeat(
    table: &mut Table<'_>,
    number: u32,
    twin: Option<&Stamped<Host>>,
    met: &mut HashSet<u128>,
) -> Result<Option<(u32, Stamped<Host>)>, Stop> {
    let known = table.transitions[number as usize];
    let again = table.run((known.from, twin), known.input, known.choice)?;
    let (effect, text) =
        (|it: Transition| (it.to, it.sent, it.label), |it: &Host| format!("{:?}", it.process));
    if again.map(|it| effect(it.0)) != Some(effect(known)) {
        let step = table.step_of(known).in_words();
        return Err(Stop::Flaw(match twin {
            None => format!("`{step}` has different results in the same state: {CAUSES}"),
            Some(twin) => {
                let [one, other] =
                    [&table.state(known.from).host, twin].map(|it| cut(&text(it), 400));
                format!(
                    "two different states count as one, and `{step}` does not do the same in both: `Hash` leaves out \
                     a field that matters. The states are {one} and {other}"
                )
            }
        }));
    }
    let expected = table.state(known.to);
    let (host, shown) =
        (&table.world.hosts[expected.place], text(&table.world.hosts[expected.place]));
    let is_new = known.label != Transition::PANIC
        && shown != text(&expected.host)
        && met.insert(digest(&(known.to, shown)));
    Ok(is_new.then(|| (known.to, host.clone())))
}

/// Makes random runs of the real simulator within the bounds. A visited state must cover each of their states.
pub(super) fn cover_runs(search: &mut Search<'_>, runs: u64) -> Result<(), Stop> {
    let Search { space, visited, starts, .. } = search;
    let mut by_monitor = vec![Vec::new(); space.monitors.all.len()];
    for (number, entry) in (0..).zip(&visited.entries).filter(|it| !it.1.is_covered) {
        by_monitor[entry.monitor as usize].push(number);
    }
    for run in 0..runs {
        let (mut dice, mut steps, mut state) = (Dice::new(1, run), Vec::new(), State::default());
        let (start, mut epochs) = (dice.below(*starts) as usize, Vec::new());
        let mut holds = space.monitors.checked(|it, findings| it.start(start, findings))?.is_some();
        while holds {
            let Space { table, monitors, .. } = &mut *space;
            table.meter.spend(4 * Meter::REAL_STEP)?;
            let ghost = monitors.subject.ghost();
            (state.nodes, state.mail) = table.intern_world(monitors.subject.world());
            state.monitor = monitors.intern(table, state.nodes, epochs.clone());
            epochs.clone_from(&monitors.all[state.monitor as usize].epochs);
            monitors.subject.restore(&*ghost);
            monitors.subject.world().shared.wire.clone_from(&table.world.shared.wire);
            let mut candidates = by_monitor.get(state.monitor as usize).into_iter().flatten();
            if !candidates.any(|&it| covers(space, &visited.get(it), &state)) {
                let last = steps.last().map_or("the start".into(), Step::in_words);
                return Err(Stop::Flaw(format!(
                    "a run of the simulator leaves the explored states at `{last}`: `Hash` or `Eq` leaves out a field \
                     that matters, or a step is not deterministic"
                )));
            }
            let next = draw(space, &mut state, &mut dice)?;
            let Some(step) = next.filter(|_| steps.len() < LENGTH) else { break };
            let checked = space.monitors.checked(|subject, findings| {
                subject.apply(&step, findings);
                subject.check_state(findings);
            });
            holds = checked?.is_some();
            steps.push(step);
        }
        if !holds {
            return Err(Stop::Violation(start, steps));
        }
    }
    Ok(())
}

fn covers(space: &mut Space<'_>, kept: &State, real: &State) -> bool {
    let Space { table, components, .. } = space;
    let places = 0..table.simulator.hosts();
    let has_node = |place: usize| {
        let component = components.of(table, kept.nodes[place], kept.mail[place]);
        component.is_ok_and(|it| components.members(it).contains(&real.nodes[place]))
    };
    is_within(&kept.used, &real.used)
        && places.clone().all(has_node)
        && places.into_iter().all(|place| {
            // The real network does not mark outdated messages.
            let [kept, real] = [kept, real].map(|state| {
                let inputs = table.inboxes.inputs(state.mail[place]).into_iter();
                inputs.map(|it| &table.inputs[place][it as usize].step).collect::<Vec<_>>()
            });
            real.iter().all(|step| kept.contains(step))
        })
}

/// A random step of the subject that is within the bounds. It is counted in `state`.
fn draw(space: &mut Space<'_>, state: &mut State, dice: &mut Dice) -> Result<Option<Step>, Stop> {
    let (simulator, mut steps) = (space.table.simulator, Vec::new());
    for _ in 0..4 * step::KINDS {
        let kind = match dice.below(8) {
            0 | 1 => step::DELIVER,
            2 if dice.chance(1, 2) => step::TIMEOUT,
            _ => Kind(dice.below(step::KINDS as u32) as usize),
        };
        let is_delay = [step::CUT, step::PARTITION, step::HEAL, step::PAUSE].contains(&kind);
        steps.clear();
        if space.table.budget.offers(step::class_of(kind)) && !is_delay {
            space.monitors.subject.world().offer_kind(simulator, kind, &mut steps);
        }
        let Some(step) = steps.get(dice.below(steps.len().max(1) as u32) as usize) else {
            continue;
        };
        let node = state.nodes[step.node().map_or(0, |it| simulator.place(it))];
        let input = space.table.input(step, false, Origin::default());
        let choices = space.table.step(node, input)?;
        let chosen = choices.start + dice.below(choices.len() as u32);
        let transition = space.table.transitions[chosen as usize];
        if let Some(used) = space.used_after(state, transition) {
            state.used = used;
            return Ok(Some(space.table.step_of(transition)));
        }
    }
    Ok(None)
}
