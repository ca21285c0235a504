//! Constants of the published models, and the rules that can be disabled.

use crate::kraft::ids::BROKERS_MAX;
use crate::kraft::rules::Protection;
use crate::kraft::settings::{KraftModel, LIMIT_MAX, Recovery, VALUES_MAX, View};
use highwater_engine::model::{Parameter, Rule, Scope};

const BROKERS: std::ops::RangeInclusive<u8> = 1..=BROKERS_MAX as u8;

pub(super) fn parameters() -> Vec<Parameter<KraftModel>> {
    let number = Parameter::number::<u8>;
    let limit = |name, help, field| number(name, help, 0..=LIMIT_MAX, field);
    vec![
        number("brokers", "Number of brokers", BROKERS, |it: &mut KraftModel| {
            &mut it.settings.brokers
        }),
        number("replication_factor", "Initial number of replicas", BROKERS, |it| {
            &mut it.settings.replication_factor
        }),
        number("values", "Number of values that producers write, each once", 1..=VALUES_MAX as u8, |it| {
            &mut it.settings.values
        }),
        number("min_isr", "`min.insync.replicas`", BROKERS, |it| &mut it.settings.min_isr)
            .called("min.insync.replicas"),
        number(
            "init_isr_size",
            "Initial size of the ISR; the other replicas start fenced",
            BROKERS,
            |it| &mut it.settings.init_isr_size,
        )
        .called("first ISR"),
        limit(
            "no_data_loss_shutdowns",
            "Maximum number of shutdowns that keep the log (kraft:3.5: clean shutdowns)",
            |it| &mut it.settings.no_data_loss_shutdowns,
        )
        .called("shutdowns without data loss"),
        limit(
            "data_loss_shutdowns",
            "Maximum number of shutdowns that lose the log (kraft:3.5: unclean shutdowns)",
            |it| &mut it.settings.data_loss_shutdowns,
        )
        .called("shutdowns with data loss"),
        limit("fencings", "How often the controller may fence a running broker", |it| {
            &mut it.settings.fencings
        }),
        limit(
            "leader_shrinks",
            "How often a leader may remove ISR members that keep up",
            |it| &mut it.settings.leader_shrinks,
        )
        .called("ISR shrinks by leaders"),
        limit("reassignments", "How often the replicas may be reassigned", |it| {
            &mut it.settings.reassignments
        }),
        Parameter::choice(
            "view",
            "Variables that distinguish states: `exact`, all that a step can read; `published`, only those of the \
             published models, so exploration can miss states; or `none` (no view), all variables, even handled \
             messages",
            &View::NAMES,
            |it: &KraftModel| it.settings.view.name(),
            |it: &mut KraftModel, name| {
                it.settings.view = View::from_name(name).unwrap_or(it.settings.view);
            },
        )
        .of(Scope::Offers),
        Parameter::choice(
            "clients",
            "Add consumers that read from leaders and followers, and producers with acks=0 and acks=1: `on`, or `off` \
             as in the published models",
            &["off", "on"],
            |it: &KraftModel| if it.settings.rules.has_clients() { "on" } else { "off" },
            |it: &mut KraftModel, choice| {
                it.settings.rules = it.settings.rules.with_clients(choice == "on");
            },
        )
        .usually("off"),
        limit(
            "lags",
            "How often a leader may remove lagging ISR members (`replica.lag.time.max.ms`); 0 as in the published \
             models",
            |it| &mut it.settings.lags,
        )
        .called("removals for lag")
        .usually(0),
        Parameter::choice(
            "recovery",
            "Who is elected if no ISR member or eligible replica can lead (`unclean.recovery.strategy`): nobody \
             (`never`), as in the published models; `last-leader`, as in Kafka since 4.0; `balanced` or `aggressive`, \
             as in KIP-966",
            &Recovery::NAMES,
            |it: &KraftModel| it.settings.recovery.name(),
            |it: &mut KraftModel, name| {
                it.settings.recovery = Recovery::from_name(name).unwrap_or(it.settings.recovery);
            },
        )
        .usually("never"),
        equal_epoch(),
        disks(),
    ]
}

fn equal_epoch() -> Parameter<KraftModel> {
    Parameter::choice(
        "equal_epoch",
        "Handle a metadata record of the leader's own partition epoch: `skip` it, as in the published models, or \
         `apply` it and forget a pending ISR change, as in Kafka",
        &["skip", "apply"],
        |it: &KraftModel| if it.settings.rules.applies_equal_epoch() { "apply" } else { "skip" },
        |it: &mut KraftModel, choice| {
            it.settings.rules = it.settings.rules.with_equal_epoch_applied(choice == "apply");
        },
    )
    .usually("skip")
}

fn disks() -> Parameter<KraftModel> {
    Parameter::choice(
        "disks",
        "The disk of a real broker that loses its log in `play`: `kept`, without the unsynced data, or `replaced` \
         by an empty one",
        &["kept", "replaced"],
        |it: &KraftModel| if it.settings.rules.replaces_disks() { "replaced" } else { "kept" },
        |it: &mut KraftModel, choice| {
            it.settings.rules = it.settings.rules.with_replaced_disks(choice == "replaced");
        },
    )
    .usually("kept")
    .of(Scope::Files)
}

pub(super) fn rules() -> Vec<Rule<KraftModel>> {
    let rule = |protection: Protection| {
        let is_on = move |model: &KraftModel| {
            let settings = &model.settings;
            settings.knows(protection).then(|| settings.rules.has(protection))
        };
        let switch_off = move |model: &mut KraftModel| {
            model.settings.rules = model.settings.rules.without(protection);
        };
        Rule::of(protection.name(), protection.statement(), is_on, switch_off)
    };
    Protection::ALL.into_iter().map(rule).collect()
}
