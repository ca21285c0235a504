//! Keeps the results of saved runs. Their files list only the rules that are off, so a later rule would be on in them.

mod added;
mod catch_ups;
mod followers;

pub use added::Added;
pub use followers::{Followers, on_tick};

use crate::config::Settings;
use highwater_engine::machine::Declared;
use highwater_engine::model::{Parameter, Rule, Scope};
use std::ops::{Deref, DerefMut};

type Field = fn(&mut Settings) -> &mut bool;

/// The rules that came later, each after the first revision that has it. A rule that changes the protocol gets a
/// new last row and revision.
const ADDED: &[(u8, &str, Field)] = &[
    (1, "keep-busy-followers", |it| &mut it.keep_busy_followers),
    (1, "fence-old-heartbeats", |it| &mut it.fence_old_heartbeats),
    (2, "drop-deaf-followers", |it| &mut it.drop_deaf_followers),
    (2, "wait-for-catch-up", |it| &mut it.wait_for_catch_up),
    (3, "judge-by-targets", |it| &mut it.judge_by_targets),
    (4, "stop-when-deaf", |it| &mut it.stop_when_deaf),
    (4, "hand-over", |it| &mut it.hand_over),
    (4, "join-in-turn", |it| &mut it.join_in_turn),
];

const LATEST: u8 = ADDED[ADDED.len() - 1].0;

/// The parameters in the files of release ef290e4c, which have revision 0 without saying so.
const FIRST_KEYS: &[&str] =
    &["nodes", "faults", "copies", "min_insync", "retention", "leases", "drift", "excess_losses"];

/// Up to revision 2, a controller without leases does not wait for the end of a session.
pub const fn elects_at_once(rules: &Settings) -> bool {
    !rules.judge_by_targets && !rules.has_leases()
}

/// The settings of one revision of the protocol.
#[derive(Clone, Debug)]
pub struct Config {
    settings: Settings,
    revision: u8,
    /// For proofs: a broker counts no silence, and sends what a hearing and a deaf one would. The network may lose
    /// either message, so these runs include all others, with a sixth of each broker's states.
    pub any_silence: bool,
}

impl Default for Config {
    fn default() -> Self {
        Self { settings: Settings::default(), revision: LATEST, any_silence: false }
    }
}

impl Declared for Config {
    fn declared_name() -> &'static str {
        Settings::declared_name()
    }

    fn declared_parameters() -> Vec<Parameter<Self>> {
        let revision = Parameter::new(
            "revision",
            "Revision of the protocol",
            |config: &Self| config.revision.into(),
            |config, value| {
                let known = (0..=LATEST).find(|known| value == known);
                let revision = known
                    .ok_or_else(|| format!("this release has only the revisions 0 to {LATEST}"))?;
                for &(since, _, field) in ADDED {
                    if (config.revision >= since) != (revision >= since) {
                        *field(config) = revision >= since;
                    }
                }
                config.revision = revision;
                Ok(())
            },
        );
        let any_silence = Parameter::new(
            "any_silence",
            "Whether a broker may take itself for deaf at any tick, as in a proof",
            |config: &Self| config.any_silence.into(),
            |config, value| {
                config.any_silence = value.as_bool().ok_or("give true or false")?;
                Ok(())
            },
        );
        let all = Settings::declared_parameters().into_iter();
        let all = all.map(|it| it.seen_through(Self::deref, Self::deref_mut));
        let revision = revision.of(Scope::Files).formerly(0).in_files_with(FIRST_KEYS).quiet();
        all.chain([revision, any_silence.of(Scope::Files).usually(false)]).collect()
    }

    fn declared_rules() -> Vec<Rule<Self>> {
        let revised = |rule: Rule<Settings>| {
            let Some(&(since, name, field)) = ADDED.iter().find(|it| it.1 == rule.name()) else {
                return rule.seen_through(Self::deref, Self::deref_mut);
            };
            let statement = rule.statement();
            let is_on = move |it: &Self| rule.is_on(it).filter(|_| it.revision >= since);
            Rule::of(name, statement, is_on, move |config| *field(config) = false).enabled_by(
                move |config| {
                    *field(config) = true;
                    config.revision = config.revision.max(since);
                },
            )
        };
        Settings::declared_rules().into_iter().map(revised).collect()
    }
}

impl Deref for Config {
    type Target = Settings;

    fn deref(&self) -> &Settings {
        &self.settings
    }
}

impl DerefMut for Config {
    fn deref_mut(&mut self) -> &mut Settings {
        &mut self.settings
    }
}
