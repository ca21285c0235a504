//! Constants of `AsyncIsr`, and its rule.

use crate::kip::async_isr::model::AsyncIsrModel;
use crate::kip::async_isr::state::{HwOver, OFFSET_MAX, REPLICAS_MAX, VERSIONS};
use highwater_engine::model::{Parameter, Rule};

pub(super) fn parameters() -> Vec<Parameter<AsyncIsrModel>> {
    let choices =
        const { &[HwOver::Both.name(), HwOver::Committed.name(), HwOver::Proposed.name()] };
    vec![
        Parameter::number(
            "replicas",
            "Number of replicas",
            1..=REPLICAS_MAX,
            |model: &mut AsyncIsrModel| &mut model.settings.replicas,
        ),
        Parameter::number(
            "max_offset",
            "Highest offset",
            1..=OFFSET_MAX,
            |model: &mut AsyncIsrModel| &mut model.settings.max_offset,
        )
        .called("last offset"),
        Parameter::number(
            "max_version",
            "Highest version of the controller's state",
            0..=VERSIONS - 1,
            |model: &mut AsyncIsrModel| &mut model.settings.max_version,
        )
        .called("last version"),
        Parameter::choice(
            "hw_over",
            "ISR whose members the high watermark waits for: `committed`, `proposed`, or `both`, as published",
            choices,
            |model: &AsyncIsrModel| model.settings.hw_over.name(),
            |model: &mut AsyncIsrModel, name| {
                let known = HwOver::ALL.into_iter().find(|over| over.name() == name);
                model.settings.hw_over = known.unwrap_or_default();
            },
        )
        .called("HW over"),
    ]
}

/// Disabling one of these rules sets `hw_over`: the high watermark then depends on only one of the two ISRs.
pub(super) fn rules() -> Vec<Rule<AsyncIsrModel>> {
    let rule = |name, statement, over| {
        let is_on =
            |model: &AsyncIsrModel| (model.settings.hw_over == HwOver::Both).then_some(true);
        Rule::of(name, statement, is_on, move |model: &mut AsyncIsrModel| {
            model.settings.hw_over = over;
        })
    };
    vec![
        rule(
            "count-proposed",
            "the HW waits for the members of the proposed ISR",
            HwOver::Committed,
        ),
        rule(
            "count-committed",
            "the HW waits for the members of the committed ISR",
            HwOver::Proposed,
        ),
    ]
}
