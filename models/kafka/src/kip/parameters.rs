//! Constants of the specifications, and the rules that can be disabled.

use crate::kip::model::KipModel;
use crate::kip::rules::Rules;
use crate::kip::state::{EPOCH_MAX, RECORDS_MAX, REPLICAS_MAX};
use highwater_engine::model::{Parameter, Rule};

pub(super) fn parameters() -> Vec<Parameter<KipModel>> {
    vec![
        Parameter::number(
            "replicas",
            "Number of replicas",
            1..=REPLICAS_MAX,
            |model: &mut KipModel| &mut model.settings.replicas,
        ),
        Parameter::number(
            "log_size",
            "Maximum number of records in a log",
            1..=RECORDS_MAX,
            |model: &mut KipModel| &mut model.settings.log_size,
        ),
        Parameter::number(
            "max_records",
            "Number of records that clients write",
            1..=RECORDS_MAX,
            |model: &mut KipModel| &mut model.settings.max_records,
        )
        .called("records"),
        Parameter::number(
            "max_leader_epoch",
            "Highest leader epoch; the first is 0",
            0..=EPOCH_MAX,
            |model: &mut KipModel| &mut model.settings.max_leader_epoch,
        )
        .called("last leader epoch"),
    ]
}

pub(super) fn rules() -> Vec<Rule<KipModel>> {
    let rule = |(name, statement): (&'static str, &'static str)| {
        let is_on = move |model: &KipModel| {
            let rules = model.settings.rules;
            let has = rules.preset.rules().of_preset().any(|own| own == name);
            has.then(|| !rules.off().any(|off| off == name))
        };
        let switch_off = move |model: &mut KipModel| {
            let rules = &mut model.settings.rules;
            *rules = rules.without(name).unwrap_or(*rules);
        };
        Rule::of(name, statement, is_on, switch_off)
    };
    Rules::NAMES.into_iter().zip(Rules::STATEMENTS).map(rule).collect()
}
