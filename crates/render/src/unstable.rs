//! Hooks that Highwater's crates share. **Unstable:** any release may change or remove them.

use crate::captions::Captions;
use crate::stall::Stall;
use crate::story::Story;
use crate::{Picture, Survey};
use serde::Serialize;

/// A report of at most so many lines needs no story: all of it is in sight.
const SHORT_LINES: usize = 16;

/// A picture with the typed data that pages need. A [`Picture`] cannot gain fields, because programs may build one.
#[derive(Debug, Serialize)]
pub struct Annotated<'p> {
    #[serde(flatten)]
    picture: &'p Picture,
    #[serde(skip_serializing_if = "Option::is_none")]
    captions: Option<Captions>,
    #[serde(skip_serializing_if = "Option::is_none")]
    stall: Option<Stall<'p>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<Story>,
}

impl<'p> Annotated<'p> {
    /// Computes that data.
    pub fn of(picture: &'p Picture) -> Self {
        let (captions, stall) = (picture.captions(), picture.stall());
        Self { picture, captions, stall, story: picture.story() }
    }

    /// The JSON for a page, which needs the data of a stall only once.
    pub(super) fn for_page(self) -> String {
        let shorter = self.stall.as_ref().map(|_| self.picture.without_stall());
        let picture = shorter.as_ref().unwrap_or(self.picture);
        serde_json::to_string(&Annotated { picture, ..self }).unwrap_or_default()
    }
}

/// The story that follows the `report` of a picture, after an empty line. Empty if the report is short, or if nothing is
/// violated.
pub fn story_after(report: &str, picture: &Picture, width: usize) -> String {
    if picture.violations.is_empty() || report.lines().nth(SHORT_LINES).is_none() {
        return String::new();
    }
    format!("\n{}", picture.story_in_words(width))
}

/// A `report` of a picture, and its story.
pub fn with_story(report: String, picture: &Picture, width: usize) -> String {
    let story = story_after(&report, picture, width);
    report + &story
}

/// The report of the first violation for readers of an issue: its evidence, its story, and then the run.
pub fn story_first(picture: &Picture, width: usize) -> String {
    let report = picture.text_of_the_expected(width);
    let story = story_after(&report, picture, width);
    match report.split_once("\n\n") {
        Some((evidence, run)) if !story.is_empty() => format!("{evidence}\n{story}\n{run}"),
        _ => report,
    }
}

/// A page in the design of a finding's: the HTML `head`, and then the sections of `survey`.
pub fn page(head: &str, survey: &Survey) -> String {
    survey.html_after(head)
}
