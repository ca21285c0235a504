//! `--certify`: checks whether a counterexample is as short as possible.

use crate::lab::help::BOUNDS;
use crate::lab::{Failed, interrupt};
use clap::Args;
use highwater_base::text::counted;
use highwater_engine::explore::{Certificate, Explored, Limits, certify, obstacle};
use highwater_engine::model::Checked;
use highwater_engine::run::{Phase, Scenario};
use highwater_engine::search::shrink::Case;
use highwater_engine::watch::trail_all_runs;
use serde::Serialize;

/// Whether to certify, and with how much effort.
#[derive(Args, Debug)]
pub(crate) struct CertifyOptions {
    /// Find a shorter failure with the same kinds of operations, or prove there is none
    #[arg(long)]
    pub(crate) certify: bool,

    /// Certify, and give up after N states [default: 1000000]
    #[arg(long, help_heading = BOUNDS, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    certify_states: Option<u64>,
}

/// The result of `--certify`.
pub(crate) struct Certified {
    /// The result in one line.
    pub(crate) statement: String,
    pub(crate) minimality: Minimality,
}

/// Whether a scenario is the shortest one.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Minimality {
    Shortest,
    /// A shorter one has replaced it.
    Shorter,
    Unknown,
}

impl CertifyOptions {
    /// Whether one of the options is given.
    pub(crate) const fn is_asked_for(&self) -> bool {
        self.certify || self.certify_states.is_some()
    }

    /// Explores all sequences shorter than `case`, if `--certify` is given. A shorter counterexample replaces `case`.
    pub(crate) fn certify<M: Checked>(
        &self,
        case: &mut Case<M>,
    ) -> Result<Option<Certified>, Failed> {
        if !self.is_asked_for() {
            return Ok(None);
        }
        let Case { scenario, failure } = case;
        if let Some(why) = obstacle(&scenario.model) {
            return Ok(Some(Certified {
                statement: format!("NOT CERTIFIED: {why}"),
                minimality: Minimality::Unknown,
            }));
        }
        let limits = Limits {
            states_max: self.certify_states.unwrap_or(1_000_000),
            memory_max: super::memory::budget(None)?,
            ..Limits::default()
        };
        let model = scenario.model.offering_like(&scenario.operations);
        let offering = Scenario { model, ..scenario.clone() };
        let proceed = || !interrupt::is_requested();
        let were_trailed = trail_all_runs(false);
        let certificate = certify(&offering, failure, limits, proceed, |_| ());
        trail_all_runs(were_trailed);
        let (invariant, length) = (failure.property().name(), scenario.operations.len());
        let when = match failure.phase {
            Phase::Operations => "while they are applied",
            Phase::Quiescence | Phase::Recovery => "while or after they are applied",
        };
        let states = |explored: &Explored<M>| counted(explored.distinct(), "state");
        Ok(Some(match certificate {
            Certificate::Shortest(explored) => Certified {
                statement: format!(
                    "certified: no sequence of fewer than {length} operations, with each kind at most as often as \
                     here, violates {invariant} {when} ({} visited)",
                    states(&explored)
                ),
                minimality: Minimality::Shortest,
            },
            Certificate::Shorter(shorter, explored) => {
                let statement = format!(
                    "replaced: {} operations instead of {length} violate {invariant} {when}, and no fewer do ({} \
                     visited)",
                    shorter.scenario.operations.len(),
                    states(&explored)
                );
                *scenario = scenario.with(shorter.scenario.operations);
                scenario.start = shorter.scenario.start;
                *failure = shorter.failure;
                Certified { statement, minimality: Minimality::Shorter }
            }
            Certificate::Unknown(explored) => Certified {
                statement: format!(
                    "NOT CERTIFIED: gave up after {}, at a depth of {}; raise --certify-states",
                    states(&explored),
                    counted(explored.levels.len() as u64 - 1, "operation")
                ),
                minimality: Minimality::Unknown,
            },
        }))
    }
}
