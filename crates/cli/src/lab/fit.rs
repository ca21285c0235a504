//! Matches a trace of a real system with a run of a registered model.

use crate::lab::any::AnyRegistration;
use crate::lab::{Failed, Lab, memory};
use bytesize::ByteSize;
use highwater_engine::model::Model;
use highwater_engine::scenario::{FORMAT, ScenarioFile};
use highwater_trace::{Fit, FitLimits, Trace};
use serde_json::json;

impl Lab {
    /// Searches for a run of a model that matches a trace, among `states_max` states.
    ///
    /// # Errors
    /// If there is no such model, or the trace does not fit it.
    pub fn fit(&self, model: &str, trace: &Trace, states_max: usize) -> Result<Fit, Failed> {
        self.fit_within(model, trace, states_max, None)
    }

    /// Searches with a limit on the memory of the process; the default is three quarters of the available memory.
    ///
    /// # Errors
    /// If there is no such model, the trace does not fit it, or the limit exceeds the available memory.
    pub fn fit_within(
        &self,
        model: &str,
        trace: &Trace,
        states_max: usize,
        memory_max: Option<ByteSize>,
    ) -> Result<Fit, Failed> {
        let Some(registered) = self.registered_as(model) else {
            return Err(Failed::from(self.unknown_model(model)));
        };
        let memory = memory::budget(memory_max)? as u64;
        fit(registered, trace, FitLimits { states: states_max, memory })
    }
}

/// Configures the model as the trace's header says, and searches for a matching run.
fn fit(registered: &AnyRegistration, trace: &Trace, limits: FitLimits) -> Result<Fit, Failed> {
    let mut file = json!({"format": FORMAT, "model": registered.name(), "operations": []});
    if !trace.header.parameters.is_null() {
        file["parameters"] = trace.header.parameters.clone();
    }
    // By default, the model has as many nodes as the trace's header lists.
    let says_nodes = file["parameters"].get("nodes").is_some();
    if !says_nodes && registered.model.parameters().iter().any(|one| one.name() == "nodes") {
        file["parameters"]["nodes"] = trace.header.nodes.len().into();
    }
    // The disabled rules in the header belong to the model that the header names.
    if trace.header.model.as_ref().is_none_or(|model| model == registered.name()) {
        file["without"] = json!(trace.header.without);
    }
    let parsed =
        ScenarioFile::parse(&registered.model, &trace.files[0], file.to_string().as_bytes());
    // Line and column refer to the generated file, not to the trace.
    let parsed = parsed.map_err(|error| {
        let (file, name) = (error.file.display(), registered.name());
        let reason = error.reason;
        Failed::from(format!("{file}:1: the model {name} cannot have these parameters: {reason}"))
    });
    (registered.tracing().fit)(&parsed?.scenario.model, trace, limits).map_err(|why| {
        let hint = "its first line can have \"parameters\", as scenario files do";
        Failed::from(format!("{}: {why}; {hint}", trace.files[0].display()))
    })
}
