//! Whether the nodes of a command are instances in the program, or states that it reports.

use crate::hello::Hello;
use std::ffi::OsString;

/// How nodes are kept between their steps.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    /// The program keeps an instance.
    Instance,
    /// An instance takes the steps, and reports its state, which serves only as its identity.
    InstanceWithState,
    /// The program keeps nothing: each request includes the node's state.
    State,
    /// Like `State`, but a sample of paths is also run on instances, and compared.
    ComparedState,
}

impl Form {
    /// A node that is rebuilt from its state may behave differently, so instances are used wherever they can be.
    pub(crate) fn of(hello: &Hello, arguments: &[OsString]) -> Self {
        let certifies = arguments.iter().any(|it| it.to_string_lossy().starts_with("--certify"));
        match arguments[1].to_str().unwrap_or_default() {
            _ if !hello.reports_state => Self::Instance,
            _ if !hello.live_objects => Self::State,
            "explore" | "live" => Self::ComparedState,
            "search" | "ablate" if !certifies => Self::Instance,
            _ => Self::InstanceWithState,
        }
    }

    pub(crate) const fn has_instance(self) -> bool {
        matches!(self, Self::Instance | Self::InstanceWithState)
    }
}
