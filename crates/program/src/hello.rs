//! A program's description of its nodes.

use crate::json::{Name, Text};
use serde::Deserialize;
use serde_json::Value as Json;
use std::collections::{BTreeMap, HashSet};
use std::sync::OnceLock;

pub(crate) const PROTOCOL: &str = "highwater-node/1";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Hello {
    pub protocol: String,
    pub name: Name,
    pub version: Option<Text>,
    pub nodes: usize,
    pub fewest_nodes: Option<usize>,
    #[serde(default)]
    pub replica: Role,
    pub controller: Option<Role>,
    #[serde(default)]
    pub reports_state: bool,
    /// Whether a program that reports states can keep instances too, and compare the two.
    #[serde(default)]
    pub live_objects: bool,
    /// Whether a message of epoch 0 has no `epoch`.
    #[serde(default)]
    pub omits_zero_epoch: bool,
    #[serde(default)]
    pub seeds: u32,
    /// Whether a start has `restarts`. A program must ask for that, because it may refuse an unknown field.
    #[serde(default)]
    pub counts_restarts: bool,
    /// Whether a start has `unsynced`.
    #[serde(default)]
    pub counts_unsynced: bool,
    #[serde(default)]
    pub warm_start: bool,
    /// Values of parameters, of which each run of a search has one entry.
    #[serde(default)]
    pub draws: Vec<serde_json::Map<String, Json>>,
    #[serde(default)]
    pub rules: Vec<Rule>,
    #[serde(default)]
    pub options: Vec<Setting>,
    /// An empty list asks for the program's own assertions; a missing one may be forgotten.
    pub claims: Option<Vec<Claim>>,
    #[serde(default)]
    pub except: BTreeMap<String, Text>,
    pub faults: Option<String>,
    pub serving_while_down: Option<Json>,
    pub clock_drift: Option<u8>,
    pub files: Option<[Name; 2]>,
    pub steps: Option<[u32; 2]>,
    pub recovery_ticks: Option<u32>,
    pub longest_timeout: Option<u32>,
    pub latency: Option<u64>,
    #[serde(default)]
    pub few_cases: bool,
    pub recovery_budget: Option<[u32; 2]>,
    pub responsive_within: Option<[u32; 2]>,
    pub epoch: Option<Text>,
    pub controller_epoch: Option<Text>,
    #[serde(default)]
    pub calls: Calls,
    /// The usual causes of a step that does not repeat, if the program's library knows better ones.
    pub nondeterminism: Option<Text>,
    /// Whether an instance takes a changed `config` with any step.
    #[serde(default)]
    pub rereads_config: bool,
    /// The features that reports count.
    #[serde(default)]
    pub situations: Vec<Text>,
    /// The invariants that the nodes check themselves.
    #[serde(default)]
    pub invariants: Vec<Invariant>,
    #[serde(default)]
    pub refused_faults: BTreeMap<String, Text>,
    #[serde(default)]
    pub untested_faults: Vec<Name>,
    #[serde(default)]
    pub counts_from_zero: bool,
    /// Whether the program answers the request `notes`.
    #[serde(default)]
    pub notes: bool,
    /// Whether answers have `hidden`.
    #[serde(default)]
    pub reports_hidden: bool,
}

impl Hello {
    pub(crate) fn claims(&self) -> &[Claim] {
        self.claims.as_deref().unwrap_or_default()
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Invariant {
    pub name: Name,
    pub help: Text,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Role {
    pub actions: Vec<Action>,
    pub chooses: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Action {
    pub name: Name,
    #[serde(default)]
    pub with_peer: bool,
    /// An option that must not be 0.
    pub needs: Option<Name>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rule {
    pub name: Name,
    pub help: Text,
    /// Whether it is off unless `--with` names it.
    #[serde(default)]
    pub off: bool,
    /// Whether it only hides a known bug or states an assumption.
    #[serde(default)]
    pub workaround: bool,
    /// Whether an earlier version of the program had it on, so that its scenarios do not name it.
    #[serde(default)]
    pub was_on: bool,
}

/// An option: a number from `min` to `max`, or a text.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Setting {
    pub name: Name,
    pub help: Text,
    pub default: Json,
    #[serde(default)]
    pub min: u32,
    pub max: Option<u32>,
    /// The values that must work beside the default, which a search draws.
    #[serde(default)]
    pub values: Vec<Json>,
    /// The same, for lookups.
    #[serde(skip)]
    known: OnceLock<HashSet<Json>>,
}

impl Setting {
    /// Whether this is its default, or one of its values.
    pub(crate) fn declares(&self, value: &Json) -> bool {
        let known = self.known.get_or_init(|| self.values.iter().cloned().collect());
        *value == self.default || known.contains(value)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Claim {
    Clients,
    Linearizable,
    Log,
    AppliedValues,
    Electable,
    Assignment,
    Fencing,
    RefusingBelowMinInsync,
    CatchingUpWithoutWrites,
    WithoutReads,
    LeaderWrites,
    LeaderReads,
    LocalReads,
    CommittedReads,
    TornWrites,
    Corruption,
    ServingUnderLoad,
    FailingOver,
    Responsive,
    AnsweringEveryRequest,
    SurvivingOneWayFaults,
    SurvivingSlowFollowers,
    SurvivingGrayFailures,
    LossesInTurn,
    ClockResets,
}

impl Claim {
    /// Whether it includes the invariants of a log.
    pub(crate) const fn checks_logs(self) -> bool {
        use Claim::{
            CatchingUpWithoutWrites, Clients, Corruption, Linearizable, TornWrites, WithoutReads,
        };
        !matches!(
            self,
            Clients
                | Linearizable
                | CatchingUpWithoutWrites
                | WithoutReads
                | TornWrites
                | Corruption
                | Self::ServingUnderLoad
                | Self::FailingOver
                | Self::Responsive
                | Self::AnsweringEveryRequest
                | Self::SurvivingOneWayFaults
                | Self::SurvivingSlowFollowers
                | Self::SurvivingGrayFailures
                | Self::ClockResets
        )
    }
}

/// How the program's library writes the declarations that reports suggest.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Calls {
    /// The call that waives an invariant; `NAME` is a placeholder for its name.
    pub except: Option<Text>,
    pub no_log: Option<Text>,
    pub recovering: Option<Text>,
    pub tear: Option<Text>,
    pub corrupt: Option<Text>,
}
