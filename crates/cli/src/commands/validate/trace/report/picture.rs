//! Draws a trace with the verdict of its report.

use super::{Remark, TraceReport};
use highwater_engine::model::Checked;
use highwater_engine::scenario::ScenarioFile;
use highwater_render::{NoticePicture, Picture, ViolationPicture};
use highwater_types::Selection;

impl TraceReport {
    /// The run as lanes.
    pub fn picture(&self) -> Picture {
        let model = &self.scenario.model;
        // The order of several files is a guess, and a violation in it proves nothing.
        let selection = if self.is_of_several { Selection::NONE } else { model.usual() };
        let mut picture = Picture::checking(&ScenarioFile::new(self.scenario.clone()), selection);
        picture.verdict = self.verdict().into();
        picture
            .not_checked
            .retain(|name| self.tested.iter().all(|&(it, times)| it != name || times == 0));
        let drawn = std::mem::take(&mut picture.violations);
        for remark in &self.violations {
            let known = drawn.iter().find(|it| Some(&*it.invariant) == remark.property);
            picture.violations.extend(known.cloned().or_else(|| self.violation(remark)));
        }
        for (heading, remarks) in [("UNDECIDED", &self.doubts), ("NOTE", &self.notes)] {
            picture.notices.extend(remarks.iter().map(|it| NoticePicture {
                heading: heading.into(),
                words: it.words.clone(),
                since: format!("{}:{}", it.file.display(), it.line),
                step: self.step_of(it),
            }));
        }
        picture.with_story()
    }

    fn violation(&self, remark: &Remark) -> Option<ViolationPicture> {
        let (model, step) = (&self.scenario.model, self.step_of(remark));
        let property =
            model.properties().into_iter().find(|it| Some(it.name()) == remark.property)?;
        let node = self.scenario.operations.get(step.checked_sub(1)?)?.node();
        Some(ViolationPicture {
            invariant: property.name().into(),
            statement: property.statement().into(),
            kind: "violated".into(),
            evidence: remark.words.clone(),
            actors: model
                .header
                .nodes
                .iter()
                .position(|it| Some(&**it) == node)
                .into_iter()
                .collect(),
            offset: None,
            operation: step,
            phase: "operations".into(),
            step,
        })
    }

    /// The step of a remark's line, or of the line before it if it was dropped.
    fn step_of(&self, remark: &Remark) -> usize {
        let file = self.files.iter().position(|it| *it == remark.file);
        let steps =
            self.places.iter().zip(1..).filter(|(it, _)| Some(it.0) == file && it.1 <= remark.line);
        steps.max().map_or(0, |(_, step)| step)
    }
}
