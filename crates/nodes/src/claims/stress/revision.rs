//! The revisions of the recovery. A finding in it may depend on each step, so its file keeps its revision.

use crate::{Node, Nodes};
use highwater_engine::model::{Parameter, Scope};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Revision {
    /// Timers of the usual recovery may be late beside a leader too, and a load beside long timers goes on for longer.
    First = 1,
    #[default]
    Second,
}

impl Revision {
    pub(crate) fn parameter<N: Node>() -> Parameter<Nodes<N>> {
        let get = |model: &Nodes<N>| (model.setup.revision as u8).into();
        let parameter = Parameter::new(
            "recovery_revision",
            "Revision of the recovery check",
            get,
            |model, value| {
                model.setup.revision = match value.as_u64() {
                    Some(1) => Self::First,
                    Some(2) => Self::Second,
                    _ => {
                        return Err(format!(
                            "{value} is unknown; give 1 or 2, or upgrade highwater"
                        ));
                    }
                };
                Ok(())
            },
        );
        let parameter = parameter.of(Scope::Files).quiet();
        parameter.usually(Self::default() as u8).shaping_recovery()
    }
}
