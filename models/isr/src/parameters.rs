//! The parameters and the rules of a partition.

use crate::Guard;
use crate::{ConfigurationError, Hw, IsrModel, Offers, Reads, Rules};
use highwater_engine::model::{BadParameter, Parameter, Rule, Scope};
use highwater_ticks::{NUMBER_MAX, ScenarioNames, Variant, parameters};
use serde_json::{Value, json};
use std::sync::Arc;

/// The names of [`Hw`] and [`Reads`], in order.
const HW: &[&str] = &["shared", "known-per-node"];
const READS: &[&str] = &["settled", "own-epoch", "below-hw"];

/// Parameters of the partition and of the offered operations.
pub(super) fn parameters() -> Vec<Parameter<IsrModel>> {
    let mut all = vec![
        highwater_ticks::Rules::variant_of(|model: &mut IsrModel| &mut model.settings.rules.guards),
        Parameter::new("nodes", "Number of nodes, or their names, as in a,b,c", nodes, set_nodes)
            .of(Scope::Drawn),
        Parameter::new("leader", "Name of the first leader", leader, set_leader)
            .of(Scope::Drawn)
            .quiet(),
    ];
    all.extend(parameters! { IsrModel:
        "min_insync_replicas" = settings.min_insync_replicas in 0..=NUMBER_MAX as usize,
            "`min.insync.replicas`", of(Scope::Drawn), called("min.insync.replicas");
        "replica_lag_timeout" = settings.replica_lag_timeout_ticks in 0..=NUMBER_MAX,
            "Lag after which a follower leaves the ISR",
            of(Scope::Drawn), in_units_of("ticks"), called("lag timeout");
        "log_retention" = settings.log_retention_entries in 0..=NUMBER_MAX as usize,
            "Number of latest appends that a leader can resend", of(Scope::Drawn), called("retained entries");
        "replication_delay" = settings.replication_delay_ticks in 0..=NUMBER_MAX,
            "Ticks until a message arrives", of(Scope::Drawn), in_units_of("ticks"), called("message delay");
        "ack_timeout" = settings.ack_timeout_ticks in 0..=NUMBER_MAX,
            "Ticks after which a waiting write fails", of(Scope::Drawn), in_units_of("ticks");
        "lease_duration" = settings.lease_duration_ticks in i64::MIN..=i64::MAX,
            "Ticks until a leader's lease for linearizable reads expires; each tick with enough ISR members renews it",
            of(Scope::Drawn), in_units_of("ticks"), called("lease");
        "seed" = settings.seed in 0..=u64::MAX, "Recorded in traces; has no other effect", of(Scope::Files), quiet();
    });
    all.extend([
        Parameter::choice(
            "hw",
            "How nodes learn the high watermark: all at the same time (`shared`), or from packets (`known-per-node`, needs `--variant hardened`)",
            HW,
            |model: &IsrModel| HW[model.settings.rules.hw as usize],
            |model, name| {
                model.settings.rules.hw = if name == HW[0] { Hw::Shared } else { Hw::KnownPerNode };
            },
        )
        .usually(HW[0]),
        Parameter::choice(
            "reads",
            "When a leader serves linearizable reads: while its log ends at its HW (`settled`), once it has committed an entry of its epoch (`own-epoch`), or always (`below-hw`)",
            READS,
            |model: &IsrModel| READS[model.settings.rules.reads as usize],
            |model, name| {
                model.settings.rules.reads = match name {
                    "own-epoch" => Reads::OwnEpoch,
                    "below-hw" => Reads::BelowHw,
                    _ => Reads::Settled,
                };
            },
        )
        .usually(READS[0]),
    ]);
    all.extend(parameters! { IsrModel:
        "keys" = offers.keys in 1..=16, "Number of keys that clients write and read", of(Scope::Offers);
    });
    all.push(values());
    all.extend(parameters! { IsrModel:
        "max_delay" = offers.delay_ticks_max in 1..=64, "Longest delay by `delay_message`",
            of(Scope::Offers), in_units_of("ticks");
        "max_backlog" = offers.backlog_max in 1..=Offers::ANY_BACKLOG,
            "Block writes while the leader has N entries that some replica has not applied or could lose, \
             to keep states finite",
            of(Scope::Offers), in_units_of("entries"), usually(Offers::ANY_BACKLOG);
    });
    all
}

fn values() -> Parameter<IsrModel> {
    Parameter::new(
        "values",
        "Number of different values that clients write, or `fresh`: always a new one",
        |model: &IsrModel| model.offers.values.map_or("fresh".into(), Value::from),
        |model, value| {
            model.offers.values = match (value.as_str(), value.as_u64()) {
                (Some("fresh"), _) => None,
                (_, Some(number @ 1..=64)) => Some(number as u16),
                _ => return Err(format!("{value} is neither `fresh` nor a number from 1 to 64")),
            };
            Ok(())
        },
    )
    .of(Scope::Offers)
}

fn nodes(model: &IsrModel) -> Value {
    json!(model.names().node_names(model.settings.nodes))
}

/// Sets the names of the nodes, or their number.
fn set_nodes(model: &mut IsrModel, value: &Value) -> Result<(), String> {
    let names: Vec<String> = match value {
        Value::Number(number) => {
            // Too many of them are refused below.
            let number = number.as_u64().filter(|&number| number <= 1_000);
            let number = number.ok_or_else(|| format!("{value} is not a number of nodes"))?;
            (1..=number).map(|number| format!("node-{number}")).collect()
        }
        Value::Array(names) => {
            let name = |(name, number): (&Value, usize)| match name.as_str() {
                Some("") => Err(format!("the name of node {number} is empty")),
                Some(name) => Ok(name.to_owned()),
                None => Err(format!("the name of node {number} is not a string")),
            };
            names.iter().zip(1..).map(name).collect::<Result<_, String>>()?
        }
        _ => return Err("expected a number of nodes, or a list of names".into()),
    };
    ConfigurationError::of_nodes(&names).map_err(|error| error.to_string())?;
    model.settings.nodes = names.len();
    model.names = value.is_array().then(|| Arc::new(ScenarioNames::new(names)));
    Ok(())
}

fn leader(model: &IsrModel) -> Value {
    model.names().node_name(model.settings.leader).into()
}

fn set_leader(model: &mut IsrModel, value: &Value) -> Result<(), String> {
    let name = match value {
        Value::Null => return Ok(()),
        Value::String(name) => name,
        _ => return Err("the leader must be the name of a node".into()),
    };
    let leader = model.names().node_named(name).ok();
    let leader = leader.filter(|leader| leader.index() < model.settings.nodes);
    model.settings.leader = leader.ok_or_else(|| ConfigurationError::Leader.to_string())?;
    Ok(())
}

/// Checks the parameters in the order of PROTOCOL.md section 2.
pub(super) fn complete(model: &mut IsrModel) -> Result<(), BadParameter> {
    let Rules { hw, guards, .. } = model.settings.rules;
    if hw == Hw::KnownPerNode && guards.variant() != Variant::Hardened {
        let reason = "known-per-node is a variation of hardened; add --variant hardened";
        return Err(BadParameter::new("hw", reason));
    }
    let checked = model.settings.check();
    checked.map_err(|(name, error)| BadParameter::new(name, error.to_string()))
}

/// A rule for each guard.
pub(super) fn rules() -> Vec<Rule<IsrModel>> {
    let rule = |&guard: &Guard| {
        let is_on = move |model: &IsrModel| {
            let (hw, guards) = (model.settings.rules.hw, model.settings.rules.guards);
            // With `known-per-node`, a node learns only from packets that match its log, so `ApplyMatching` is not
            // needed.
            let is_needed = hw == Hw::Shared || guard != Guard::ApplyMatching;
            let is_known = is_needed && highwater_ticks::Rules::of(guards.variant()).has(guard);
            is_known.then(|| guards.has(guard))
        };
        let switch_off = move |model: &mut IsrModel| {
            model.settings.rules = model.settings.rules.without(guard);
        };
        let path = guard.place();
        let catcher = guard.catcher().name();
        let note = format!("models/isr/src/protocol/{path}; without it: {catcher}");
        Rule::of(guard.name(), guard.statement(), is_on, switch_off).noting(note)
    };
    Guard::ALL.iter().map(rule).collect()
}
