//! Where the story stands in a report.

use crate::Picture;

/// A report of at most so many lines needs no story: all of it is in sight.
const SHORT_LINES: usize = 16;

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
