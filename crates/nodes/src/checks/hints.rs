//! Hints in reports, for violations that a correct protocol also shows if its model lacks a declaration.

use crate::claims::stress::Event;
use crate::claims::{Part, Spec};
use crate::interface::call::Call;
use crate::interface::log_view::value_in;
use crate::{Fault, Id};
use highwater_engine::vocabulary::STORM;
use highwater_invariants::{Evidence, Fact};

const ANY_EPOCH: &str = "If the controller may act on this message in any epoch, as on a registration, give the message \
    no epoch.";

const OUT_OF_ORDER: &str = "If your protocol acknowledges writes out of order, beyond a gap in its log, note that the \
    checks do not support that.";

/// No gap can precede the first entry.
fn is_beyond_first_offset(fact: &(&str, Fact)) -> bool {
    matches!(*fact, ("offset", Fact::Offset(offset)) if offset.entries() > 1)
}

/// The sentence for a finding in which the controller has failed, if the model has not asked for that.
pub(crate) fn on_controller(spec: Spec<'_>) -> Option<String> {
    spec.claims.fails_controller_by_default().then(|| {
        let declaration = format!("declare `{}`", spec.spelled(Call::RELIABLE_CONTROLLER));
        let remedy =
            if spec.claims.is_built_in { "give `--faults -controller`" } else { &declaration };
        format!("The controller fails in this run. If it stands for a reliable service, {remedy}.")
    })
}

/// The sentence that follows the evidence, if there is one.
pub(crate) fn hint(spec: Spec<'_>, evidence: &Evidence) -> Option<String> {
    // Nobody can add a declaration to such a model.
    if spec.claims.is_built_in {
        return None;
    }
    let entries = evidence.facts().iter().filter_map(|(_, fact)| match *fact {
        Fact::Entry(entry) => entry,
        _ => None,
    });
    let differ_only_in_epoch = match entries.collect::<Vec<_>>()[..] {
        [one, other] => one != other && value_in(one).is_some() && value_in(one) == value_in(other),
        _ => false,
    };
    let limits_crashes = (1..spec.nodes).contains(&spec.faults.most(Fault::Crash, spec.nodes));
    Some(match evidence.kind() {
        STORM if spec.is_hosted => {
            "If so many are correct, raise the model's `recovery_budget`.".into()
        }
        STORM => "If so many are correct, declare `.with_recovery_budget(steps, messages)`.".into(),
        kind if kind == "epoch-decreased-in-log" || differ_only_in_epoch => format!(
            "If a new leader stores entries under its own epoch, as in Paxos, declare `{}`; entries are then compared \
             by their values. If your entries have no epochs, {}.",
            spec.spelled(Call::EXCEPT_EPOCH_ORDER),
            spec.spelled(Call::WITHOUT_EPOCHS)
        ),
        "epoch-and-offset-name-two-entries" => {
            format!("If your entries have no epochs, {}.", spec.spelled(Call::WITHOUT_EPOCHS))
        }
        "accepted-without-isr-member"
        | "accepted-without-quorum"
        | "accepted-above-hw"
        | "acked-not-in-history"
            if evidence.facts().iter().any(is_beyond_first_offset) =>
        {
            OUT_OF_ORDER.into()
        }
        "committed-without-quorum" => {
            format!(
                "If fewer copies suffice, let the leader show that by {}.",
                spec.spelled(Call::WITH_QUORUM)
            )
        }
        "answered-write-never-committed" | "voters-stay-different" => format!(
            "If your protocol needs a further write for that, declare `{}`.",
            spec.spelled(Call::EXCEPT_AGREEMENT_AT_REST)
        ),
        "stale-message-acts-later" => format!(
            "If your protocol may use a stale message in this way, declare `{}`.",
            spec.spelled(Call::EXCEPT_LATE_EFFECTS)
        ),
        "applied-hw-decreased"
            if spec.controller.is_some() && spec.claims.checks(Part::FollowerHw) =>
        {
            format!(
                "If a follower may learn a lower HW from a new leader, as in Kafka, declare `{}`.",
                spec.spelled(Call::EXCEPT_FOLLOWER_HW)
            )
        }
        "stale-epoch-obeyed"
            if evidence.facts().contains(&("receiver", Fact::Node(Id::CONTROLLER.into()))) =>
        {
            ANY_EPOCH.into()
        }
        "logs-stay-different" | "replica-stays-out" => format!(
            "If a node keeps no log, give it `{}`. If replicas need not catch up, declare `{}`.",
            spec.spelled(Call::NO_LOG),
            spec.spelled(Call::EXCEPT_CATCH_UP)
        ),
        "hw-not-learned" if spec.claims.checks(Part::HwWithoutWrites) => format!(
            "If the HW travels only with new records, declare `{}`.",
            spec.spelled(Call::EXCEPT_HW_WITHOUT_WRITES)
        ),
        "no-write-accepted" | "no-live-leader" | "committed-entry-lost" if limits_crashes => {
            format!(
                "If a restarted node needs its peers to recover, let `{}` say so; it then counts against the limit of \
                 crashes.",
                spec.spelled(Call::IS_RECOVERING)
            )
        }
        kind if spec.claims.survives_gray_failures
            && ["request-", "retries-", "healthy-replica-"]
                .iter()
                .any(|it| kind.starts_with(it)) =>
        {
            let call = match spec.claims.stress().plan()?.events().find_map(Event::gray_part)? {
                Part::HungDisks => spec.spelled(Call::EXCEPT_HUNG_DISKS),
                Part::DeafLeaders => spec.spelled(Call::EXCEPT_DEAF_LEADERS),
                _ => spec.spelled(Call::EXCEPT_BROKEN_LINKS),
            };
            format!("If your protocol need not survive this fault, declare `{call}`.")
        }
        _ => return None,
    })
}
