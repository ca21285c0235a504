//! What to do about a load or a change of voters that was not tested.

use crate::claims::Spec;
use crate::claims::effort::DENSE_TICKS_MAX;
use crate::interface::call::Call;
use crate::progress::{Bounds, Timeout};

/// Names a timeout that is too long for a dense load, and its remedy. `None` if it is short enough.
pub(crate) fn of_long_timeout(spec: Spec<'_>, Timeout { ticks, timer }: Timeout) -> Option<String> {
    let most = Bounds::timeout_within(DENSE_TICKS_MAX);
    let (cause, remedy) = match timer {
        _ if ticks <= most => return None,
        Some(name) => (
            format!("the timer {name:?} has {ticks} ticks"),
            format!(
                "shorten it, or if it is idle, state `{}`",
                spec.spelled(Call::LONGEST_TIMEOUT)
            ),
        ),
        None if spec.claims.longest_timeout.is_some_and(|it| u64::from(it) == ticks) => (
            format!("the stated longest timeout has {ticks} ticks"),
            "shorten it together with the timers".into(),
        ),
        None if spec.claims.stated_timeout() == ticks => (
            format!("`recovery_ticks` implies a timeout of {ticks} ticks"),
            "lower it, and shorten the timers".into(),
        ),
        None => (
            format!("the latency implies a timeout of {ticks} ticks"),
            "shorten it together with the timers".into(),
        ),
    };
    let problem = format!("{cause}, but a load allows at most {most}");
    Some(if spec.claims.is_built_in {
        problem
    } else {
        format!("{problem}; {}", or_except_loads(spec, &remedy))
    })
}

/// What to do about a load that a search has cut short, because its longest timer does nothing.
pub(crate) fn of_idle_timer(spec: Spec<'_>, timeout: Timeout) -> Option<String> {
    of_long_timeout(spec, timeout).or_else(|| {
        let Timeout { ticks, timer } = timeout;
        let remedy =
            format!("state `{}`, or give `--stress load`", spec.spelled(Call::LONGEST_TIMEOUT));
        let remedy = if spec.claims.is_built_in { "give `--stress load`".into() } else { remedy };
        Some(format!("the timer {:?} has {ticks} ticks, and seems idle; {remedy}", timer?))
    })
}

/// What to do about loads whose clients have kept pausing.
pub(crate) fn of_saturation(spec: Spec<'_>) -> Option<String> {
    (!spec.claims.is_built_in)
        .then(|| or_except_loads(spec, "let a replica that trails catch up faster"))
}

fn or_except_loads(spec: Spec<'_>, remedy: &str) -> String {
    format!("{remedy}, or give up loads by `{}`", spec.spelled(Call::EXCEPT_LOADS))
}

/// How to demand that a change of the voters ends.
pub(crate) fn of_open_change(spec: Spec<'_>) -> String {
    let node = if spec.controller.is_some() { "the controller" } else { "the leader" };
    format!(
        "to demand its end, let `{}` of {node} be true until then",
        spec.spelled(Call::IS_RECOVERING)
    )
}
