//! `explore --any-network`: proves the invariants for every behaviour of the network.

use super::{Explore, progress};
use crate::lab::deadline::print_deadline;
use crate::lab::options::{require_no_second_phase, require_writable, thread_pool};
use crate::lab::output::{print_json, warn_of_overflow};
use crate::lab::typed::Typed;
use crate::lab::{Exit, Failed, Pages, interrupt, memory};
use crate::report::{Finding, ProofReport};
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::search::shrink::{Case, Shrinker, Target};
use highwater_registry::proof::{Task, prove};
use highwater_render::{Picture, TEXT_WIDTH};
use highwater_types::PropertyId;
use std::time::{Duration, Instant};

/// Ends the default ladder on a slow machine, or with slow nodes.
const LADDER_TIME: Duration = Duration::from_secs(90);

const SHRINK_TIME: Duration = Duration::from_secs(30);

impl Explore {
    pub(super) fn prove<M: Checked>(&self, model: &M, typed: &Typed) -> Result<Exit, Failed> {
        require_no_second_phase(model)?;
        let selection = self.invariants.selection(model, model.usual_of_states())?;
        if self.invariants.names().iter().any(|it| it == PropertyId::Recovery.name()) {
            return Err(
                "--invariant: --any-network does not check recovery; use `search` for it".into()
            );
        }
        require_writable(&self.out)?;
        Pages::require_folder(self.html.as_deref(), "explore.html")?;
        interrupt::listen()?;
        print_deadline(self.duration);
        let limit = self.duration.or(self.operations.is_none().then_some(LADDER_TIME));
        let (started, bar) = (Instant::now(), progress::spinner());
        let proceed =
            || !interrupt::is_requested() && limit.is_none_or(|it| started.elapsed() < it);
        let show = |line| bar.set_message(line);
        let mut task = Task::new(selection);
        (task.operations, task.fixed) = (self.operations.as_deref(), model.fixed_parameters());
        (task.climbs_on, task.proceed, task.progress) = (self.duration.is_some(), &proceed, &show);
        task.states_max = self.max_states.unwrap_or(u64::MAX);
        task.memory_max = memory::budget(self.max_memory)? as u64;
        let ladder =
            thread_pool(self.threads)?.install(|| stop::within(limit, || prove(model, &task)));
        bar.finish_and_clear();
        let (ladder, seconds) = (ladder?, started.elapsed().as_secs_f64());
        let report = ProofReport::of(model, &task, &ladder, interrupt::is_requested());
        self.tell_proof(
            &report,
            ladder.counterexample.as_ref().map(shrunk).as_slice(),
            seconds,
            typed,
        )?;
        if report.exit() == Exit::Clean {
            warn_of_overflow(model, self.json)?;
        }
        Ok(report.exit())
    }

    fn tell_proof<M: Checked>(
        &self,
        report: &ProofReport<'_, M>,
        findings: &[Finding<M>],
        seconds: f64,
        typed: &Typed,
    ) -> Result<(), Failed> {
        let saved = self.save(findings, &|pages| report.html(pages, seconds, typed));
        let files = saved.as_deref().unwrap_or_default();
        if self.json {
            let mut json = report.json(findings.first());
            json["files"] = files.into();
            json["timing"] = serde_json::json!({"seconds": seconds});
            print_json(&json)?;
        } else {
            let told =
                |it: &Finding<M>| Picture::of(&it.file).coloured_text_of_the_expected(TEXT_WIDTH);
            let run = findings.first().map_or(String::new(), |it| told(it) + "\n");
            self.print(&run, &report.summary(seconds, typed), findings, files)?;
        }
        saved.map(drop)
    }
}

fn shrunk<M: Checked>(case: &Case<M>) -> Finding<M> {
    let shrink = || Shrinker::new(Target::of(&case.failure), || true).shrink(&case.scenario);
    Finding::new(stop::within(Some(SHRINK_TIME), shrink).as_ref().unwrap_or(case), None)
}
