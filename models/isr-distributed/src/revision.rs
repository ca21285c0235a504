//! Keeps the results of saved runs. Their files list only the rules that are off, so a later rule would be on in them.

use crate::config::Settings;
use highwater_engine::machine::Declared;
use highwater_engine::model::{Parameter, Rule, Scope};
use std::ops::{Deref, DerefMut};

type Field = fn(&mut Settings) -> &mut bool;

/// The rules that revision 0 lacks.
const ADDED: [(&str, Field); 2] = [
    ("keep-busy-followers", |it| &mut it.keep_busy_followers),
    ("fence-old-heartbeats", |it| &mut it.fence_old_heartbeats),
];

/// The settings of one revision of the protocol.
#[derive(Clone, Debug, Default)]
pub struct Config {
    settings: Settings,
    is_first: bool,
}

impl Declared for Config {
    fn declared_name() -> &'static str {
        Settings::declared_name()
    }

    fn declared_parameters() -> Vec<Parameter<Self>> {
        let revision = Parameter::new(
            "revision",
            "Revision of the protocol",
            |it: &Self| u8::from(!it.is_first).into(),
            |it, value| {
                let known = value.as_u64().filter(|&it| it <= 1);
                let is_first = known.ok_or("this release has only the revisions 0 and 1")? == 0;
                if std::mem::replace(&mut it.is_first, is_first) != is_first {
                    for (_, field) in ADDED {
                        *field(it) = !is_first;
                    }
                }
                Ok(())
            },
        );
        let all = Settings::declared_parameters().into_iter();
        let all = all.map(|it| it.seen_through(Self::deref, Self::deref_mut));
        all.chain([revision.of(Scope::Files).formerly(0).quiet()]).collect()
    }

    fn declared_rules() -> Vec<Rule<Self>> {
        let revised = |rule: Rule<Settings>| {
            let Some(&(name, field)) = ADDED.iter().find(|it| it.0 == rule.name()) else {
                return rule.seen_through(Self::deref, Self::deref_mut);
            };
            let statement = rule.statement();
            let is_on = move |it: &Self| rule.is_on(it).filter(|_| !it.is_first);
            Rule::of(name, statement, is_on, move |it| *field(it) = false)
                .enabled_by(move |it| (*field(it), it.is_first) = (true, false))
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
