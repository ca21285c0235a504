//! The rules and options that the program has declared.

use crate::hello::{self, Setting};
use crate::json::Opaque;
use crate::program::{Question, program};
use crate::requests::Cause;
use highwater_base::text::lasting;
use highwater_engine::machine::Declared;
use highwater_engine::model::{KNOWN_BUGS, Parameter, Rule, Scope};
use highwater_engine::symmetry::digest;
use serde_json::Value as Json;
use std::sync::OnceLock;

#[derive(Clone, Debug)]
pub(crate) struct Config {
    /// An object with the value of each rule and option.
    values: Json,
    json: OnceLock<Opaque>,
}

impl Config {
    pub(crate) fn usual() -> Self {
        let hello = &program().hello;
        let rules = hello.rules.iter().map(|it| (it.name.0, Json::from(!it.off)));
        let values: Json =
            rules.chain(hello.options.iter().map(|it| (it.name.0, it.default.clone()))).collect();
        Self { json: OnceLock::new(), values }
    }

    /// The values, serialized for the program.
    pub(crate) fn json(&self) -> &Opaque {
        self.json.get_or_init(|| Opaque::new(&self.values.to_string()))
    }

    pub(crate) fn get(&self, name: &str) -> &Json {
        &self.values[name]
    }

    fn set(&mut self, name: &str, value: Json) {
        self.values[name] = value;
        self.json = OnceLock::new();
    }
}

impl Declared for Config {
    fn declared_name() -> &'static str {
        program().hello.name.0
    }

    fn declared_parameters() -> Vec<Parameter<Self>> {
        let hello = &program().hello;
        // A finding records the version, and is replayed with any other.
        let version = hello.version.map(|it| {
            Parameter::new("version", "Version of the code", move |_| it.0.into(), |_, _| Ok(()))
                .of(Scope::Files)
        });
        let with = hello.rules.iter().any(|it| it.off).then(with);
        version.into_iter().chain(with).chain(hello.options.iter().map(parameter)).collect()
    }

    fn declared_rules() -> Vec<Rule<Self>> {
        program().hello.rules.iter().map(rule).collect()
    }
}

/// The parameter `with`. It records optional rules that are enabled, since a scenario otherwise lists only disabled ones.
fn with() -> Parameter<Config> {
    let optional = || {
        program()
            .hello
            .rules
            .iter()
            .filter(|it| it.off)
            .map(|it| (it.name.0, it.name.0.replace('_', "-")))
    };
    let get = move |it: &Config| {
        let enabled = optional().filter(|(key, _)| it.get(key) == true).map(|(_, name)| name);
        enabled.collect::<Vec<_>>().join(",").into()
    };
    let set = move |it: &mut Config, value: &Json| {
        let mut names: Vec<_> =
            value.as_str().ok_or("give names of rules")?.split_terminator(',').collect();
        let rules = Config::declared_rules();
        if rules.iter().any(Rule::is_workaround)
            && rules.iter().all(|it| it.name() != KNOWN_BUGS)
            && names.contains(&KNOWN_BUGS)
        {
            names.retain(|&it| it != KNOWN_BUGS);
            names.extend(
                rules.iter().filter(|it| it.is_workaround()).map(|it| -> &str { it.name() }),
            );
        }
        let is_rule =
            |name| program().hello.rules.iter().any(|it| it.name.0.replace('_', "-") == name);
        if let Some(other) = names.iter().find(|&&it| !is_rule(it)) {
            return Err(format!("there is no rule {other:?}; see `list rules`"));
        }
        optional().for_each(|(key, name)| it.set(key, names.contains(&&*name).into()));
        Ok(())
    };
    Parameter::new(
        "with",
        "Enable these rules, which are usually off; known-bugs stands for all workarounds",
        get,
        set,
    )
    .usually("")
}

fn rule(&hello::Rule { name, help, off, workaround, was_on }: &hello::Rule) -> Rule<Config> {
    let switch = |is_on: bool| move |it: &mut Config| it.set(name.0, is_on.into());
    let is_on = move |it: &Config| it.get(name.0).as_bool();
    Rule::of(lasting(name.0.replace('_', "-")), help.0, is_on, switch(false))
        .enabled_by(switch(true))
        .workaround(workaround)
        .optional(off, off && was_on)
}

fn parameter(option: &'static Setting) -> Parameter<Config> {
    let name = option.name.0;
    let set = move |it: &mut Config, value: &Json| {
        // On a command line, a text may look like a number.
        let value = if option.default.is_string() && !value.is_string() {
            value.to_string().into()
        } else {
            value.clone()
        };
        // Those of the hello are checked already.
        if !option.declares(&value) {
            check(option, &value)?;
        }
        it.set(name, value);
        Ok(())
    };
    Parameter::new(name, option.help.0, move |it| it.get(name).clone(), set)
}

/// Refuses a value that the option cannot have. Only the program can judge a text.
pub(crate) fn check(option: &Setting, value: &Json) -> Result<(), String> {
    if !option.default.is_string() {
        let range = option.min..=option.max.unwrap_or(u32::MAX);
        return Parameter::number("", "", range, |it: &mut u32| it).set(&mut 0, value);
    }
    let step = &format!(r#""op":"option","name":"{}","value":{value}"#, option.name.0);
    let reply = program().answer(Question {
        key: digest(step),
        step,
        has_instance: false,
        before: None,
        cause: Cause::Other,
        flaw: &|_| None,
    });
    [&reply.error, &reply.failed, &reply.limit]
        .into_iter()
        .find_map(Clone::clone)
        .map_or(Ok(()), Err)
}
