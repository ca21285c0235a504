//! Tells a violation from a run that the bounds have stopped.
//!
//! A used-up bound disables its operations. Fairness then no longer forces them, so a correct protocol seems stuck.

use crate::explore::{Bounds, Used};
use crate::live::store::identity_of;
use crate::live::{Fairness, Lasso, Strength};
use crate::model::{Class, Model, Words};
use crate::result::{Cause, Gap};

/// The gap of a lasso that would be unfair without a bound.
pub(super) fn gap_of<M: Model>(
    model: &M,
    bounds: &Bounds,
    fairness: &[Fairness<M>],
    Lasso { start, stem, cycle, .. }: &Lasso<M>,
) -> Option<Gap> {
    let (mut state, mut used) = (model.start(*start)?, Used::default());
    for operation in stem {
        if !model.apply(&mut state, operation).is_refused() {
            bounds.count(M::class(operation), &mut used);
        }
    }
    // A cycle has no counted operation, so `used` stays.
    let mut states = vec![state.clone()];
    for operation in cycle {
        model.apply(&mut state, operation);
        states.push(state.clone());
    }
    let mut unmet = fairness.iter().filter(|it| !cycle.iter().any(&it.is_meant));
    let Class(class) = unmet.find_map(|condition| {
        let mut blocked = states.iter().map(|it| blocked_in(model, it, condition, (bounds, &used)));
        match condition.strength {
            Strength::Weak => blocked.reduce(Option::and)?,
            Strength::Strong => blocked.find_map(|it| it),
        }
    })?;
    let name = model.facts().classes[class];
    let gap = Cause::Limit.gap(format!("the bound on {name} is used up, and has stopped this run"));
    Some(gap.closed_by(format!("--operations {}", bounds.lifting(name))))
}

/// The class of an operation of this condition that would change the state, and whose bound is used up.
fn blocked_in<M: Model>(
    model: &M,
    state: &M::State,
    condition: &Fairness<M>,
    (bounds, used): (&Bounds, &Used),
) -> Option<Class> {
    let identity = |state: &M::State| identity_of(model, state, used, &mut Words::default());
    let is_blocked = |operation: &M::Operation| {
        let (class, mut next) = (M::class(operation), state.clone());
        bounds.offers(class)
            && !bounds.allow(class, used)
            && (condition.is_meant)(operation)
            && !model.apply(&mut next, operation).is_refused()
            && identity(&next) != identity(state)
    };
    model.operations(state).into_iter().find(is_blocked).as_ref().map(M::class)
}
