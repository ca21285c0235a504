//! The option `--stress`.

use crate::claims::stress::{STRESS, Stress};
use crate::world::setup::Setup;
use crate::{Node, Nodes};
use highwater_engine::model::{Parameter, Scope};

const HELP: &str = "End each run with this liveness test: none, responsive, events and clients as in leader-down,lone-read, \
    or load, leader-dies or follower-dies";

impl Stress {
    /// `None` unless the model has a claim that needs it.
    pub(crate) fn parameter<N: Node>(setup: &Setup) -> Option<Parameter<Nodes<N>>> {
        let parameter = if setup.is_responsive {
            Parameter::new(
                STRESS,
                HELP,
                |model: &Nodes<N>| match model.setup.stress {
                    Self::Case(case) => case.to_string().into(),
                    stress => stress.name().into(),
                },
                |model, value| {
                    let text = value.as_str().ok_or("give a text, as in leader-down,lone-read")?;
                    model.setup.stress = Self::parse(text)?;
                    Ok(())
                },
            )
        } else if setup.serves_under_load || setup.fails_over {
            Parameter::choice(
                STRESS,
                HELP,
                &Self::NAMES,
                |it: &Nodes<N>| it.setup.stress.name(),
                |it, name| it.setup.stress = Self::parse(name).unwrap_or_default(),
            )
        } else {
            return None;
        };
        Some(parameter.of(Scope::Drawn).usually("none").of_second_phase())
    }
}
