//! Collects the violations of all stages, and reports one for each cause.

use super::{Journal, NightlyError, ablation, searches};
use crate::report::{Causes, Ending, Finding, HIDDEN_SEQUENCES, NightlyFinding};
use highwater_base::sort;
use highwater_base::text::counted;
use highwater_engine::model::{Checked, rules_off};
use highwater_engine::search::SequenceOptions;
use std::collections::BTreeMap;
use std::time::Instant;

const STAGE: &str = "causes";

/// The shortest run with each set of violations.
pub(super) struct Violations<M: Checked>(BTreeMap<String, Kept<M>>);

struct Kept<M: Checked> {
    finding: Finding<M>,
    stage: String,
    count: u64,
}

impl<M: Checked> Default for Violations<M> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<M: Checked> Violations<M> {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records a violation that was found `count` times.
    pub(super) fn add(&mut self, finding: Finding<M>, stage: &str, count: u64) {
        let (scenario, mut key) = (&finding.file.scenario, finding.kind_of_violation());
        // If no rule can name the cause, the other violations of a run link it to other runs.
        if rules_off(&scenario.model).is_empty()
            && scenario.model.mended().iter().all(|it| it.title() == scenario.model.title())
        {
            let others = scenario.verdict().failures;
            key.extend(others.iter().map(|it| format!(" {}", it.violation.evidence.kind())));
        }
        let mut kept = Kept { finding, stage: stage.into(), count };
        if let Some(known) = self.0.remove(&key) {
            let count = count + known.count;
            kept = Kept { count, ..std::cmp::min_by_key(known, kept, Kept::length) };
        }
        self.0.insert(key, kept);
    }
}

impl<M: Checked> Kept<M> {
    fn length(&self) -> usize {
        self.finding.file.scenario.operations.len()
    }
}

/// Saves a scenario for each cause. The search for hidden causes has the time of ablation, which needs a clean model.
pub(super) fn report<M: Checked>(journal: &mut Journal<'_, M>) -> Result<(), NightlyError> {
    let (plan, go_on) = (journal.plan, journal.go_on);
    let mut kept: Vec<_> = std::mem::take(&mut journal.violations).0.into_values().collect();
    sort::by_key(&mut kept, Kept::length);
    let mut causes = Causes(Vec::new());
    causes.add(kept.iter().map(|it| it.finding.clone()).collect(), go_on);
    journal.stage(STAGE, |journal| {
        let model = journal.project.wider.as_ref().map_or(&plan.model, |(wider, _)| wider);
        let source_of =
            |model: &M| plan.sequences.source_of_usual_length(model, &SequenceOptions::default()).0;
        let number = journal.searched.as_ref().map_or(0, |it| it.sequences).max(HIDDEN_SEQUENCES);
        let (start, started) = (searches::range(plan.shard).start, Instant::now());
        let proceed = || go_on() && started.elapsed() < ablation::time_limit(plan.duration);
        let sequences = (plan.seed, start..start + number, model.usual());
        let more = match causes.add_hidden(model, &source_of, sequences, &proceed) {
            0 => String::new(),
            more => format!("; {} with their rules looked for more", counted(more, "sequence")),
        };
        let (runs, causes) =
            (counted(kept.len() as u64, "shrunk run"), counted(causes.0.len() as u64, "cause"));
        Ok((Ending::Ran, format!("{runs}, {causes}{more}")))
    })?;
    let folder = plan.out.join("findings");
    for cause in &causes.0 {
        let file =
            cause.example.save(&folder).map_err(|error| NightlyError::new(&folder, error))?;
        let members = kept.iter().filter(|it| cause.members.contains(&it.finding.signature));
        let count = members.map(|it| it.count).sum::<u64>().max(1);
        let origin = kept.iter().find(|it| it.finding.signature == cause.members[0]);
        let stage = origin.map_or(STAGE, |it| &it.stage);
        journal.findings.push(NightlyFinding::of_cause(
            cause,
            &file.display().to_string(),
            stage,
            count,
        ));
    }
    Ok(())
}
