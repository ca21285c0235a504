//! Says where and in what two runs of one scenario differ.

use crate::model::{Aftermath, Checked, Model};
use crate::panel::Panel;
use crate::run::{Run, Scenario};
use crate::system::causes;
use highwater_base::panics::caught;

/// Number of differing parts that are named.
const PARTS_MAX: usize = 3;

/// Runs a scenario twice, up to this number of times. Describes the first difference, if there is one.
pub fn difference_of_runs<M: Checked>(
    scenario: &Scenario<M>,
    aftermath: Aftermath,
    tries: usize,
) -> Option<String> {
    let difference = (0..tries).find_map(|_| compare(scenario, aftermath))?;
    Some(format!("two runs of the same operations differ {difference}. {}", causes()))
}

fn compare<M: Checked>(scenario: &Scenario<M>, aftermath: Aftermath) -> Option<String> {
    let model = &scenario.model;
    let new = || caught(|| Run::of(scenario, scenario.model.usual()));
    let mut runs = [new().ok()?, new().ok()?];
    let mut location = "at the start".to_owned();
    for (number, operation) in (1..).zip(scenario.operations.iter().map(Some).chain([None])) {
        if let Some(parts) = differing(&runs) {
            return Some(format!("{location}: {parts}"));
        }
        let words = |operation| {
            format!("after operation {number}, `{}`", model.operation_in_words(operation))
        };
        location = operation.map_or("after the last operation".into(), words);
        let ends = runs.each_mut().map(|run| {
            caught(|| {
                let Some(operation) = operation else {
                    run.set_aftermath(aftermath);
                    run.finish();
                    return true;
                };
                run.apply(operation).is_halted()
            })
        });
        match ends {
            [Err(why), Ok(_)] | [Ok(_), Err(why)] => {
                return Some(format!("{location}: only one panics: {why}"));
            }
            [Err(_), Err(_)] => return None,
            [Ok(one), Ok(other)] if one || other => break,
            _ => {}
        }
    }
    differing(&runs).map(|parts| format!("{location}: {parts}"))
}

fn differing<M: Checked>([one, other]: &[Run<'_, M>; 2]) -> Option<String> {
    if one.fingerprint() == other.fingerprint() {
        return None;
    }
    let parts_of = |run: &Run<'_, M>, other: &Run<'_, M>| {
        let mut panel = Panel::default();
        panel.tell(other.state());
        panel.tell(run.state());
        let differences = panel.differences();
        let parts = differences.iter().take(PARTS_MAX);
        parts
            .map(|it| format!("{} {it}", it.sign()).trim().to_owned())
            .collect::<Vec<_>>()
            .join("; ")
    };
    let parts = [parts_of(one, other), parts_of(other, one)];
    let offered = |run: &Run<'_, M>| {
        Model::operations(run.model, run.state()).into_iter().collect::<Vec<_>>()
    };
    Some(match (offered(one), offered(other)) {
        _ if !parts[0].is_empty() => format!("one has `{}`, the other `{}`", parts[0], parts[1]),
        (one, other) if one != other => format!("one offers {one:?}, the other {other:?}"),
        _ => "in a part of the state that `Debug` does not show".into(),
    })
}
