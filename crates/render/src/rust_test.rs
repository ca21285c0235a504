//! Exports a scenario as a complete Rust test.

use crate::Picture;
use highwater_engine::model::Model;

impl Picture {
    /// Adds the text of the Rust test before and after the scenario.
    pub(super) fn with_rust_test(mut self, model: &impl Model) -> Self {
        // The Rust compiler rejects characters that change the direction of text. In JSON they occur only inside
        // strings, where they can be escaped.
        self.scenario = escape_bidi(&self.scenario);
        self.rust_test = self.around_the_scenario(&model.in_rust());
        self
    }

    /// A Rust test that reproduces the violation, and fails until it is fixed.
    pub fn rust_test(&self) -> String {
        let (before, behind) = &self.rust_test;
        [before, self.scenario.as_str(), behind].concat()
    }

    fn around_the_scenario(&self, model: &str) -> (String, String) {
        // The fence has more `#` than any sequence of `#` in the text.
        let longest = self.scenario.split(|letter| letter != '#').map(str::len).max();
        let fence = "#".repeat(longest.unwrap_or(0) + 1);
        let (name, program) = (self.test_name(), &self.program);
        let before = format!(
            "\
//! Written by `{program} replay FILE --rust-test`.

use highwater::picture::Picture;
use highwater::scenario::ScenarioFile;
use std::path::Path;

#[test]
fn {name}() {{
    let file = Path::new(\"{name}\");
    let model = {model};
    let scenario = ScenarioFile::parse(&model, file, SCENARIO.as_bytes()).unwrap();
    let picture = Picture::of(&scenario);
    assert_eq!(picture.verdict, \"clean\", \"\\n{{}}\", picture.text(100));
}}

const SCENARIO: &str = r{fence}\""
        );
        (before, format!("\"{fence};\n"))
    }

    /// A name for the test, derived from the scenario.
    fn test_name(&self) -> String {
        let about = match self.violations.first() {
            Some(violation) => format!("{}_{}", violation.invariant, violation.kind),
            None => "nothing_is_violated".into(),
        };
        about
            .chars()
            .map(|letter| if letter.is_ascii_alphanumeric() { letter } else { '_' })
            .collect()
    }
}

/// Escapes characters that change the direction of text.
fn escape_bidi(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for letter in json.chars() {
        match letter {
            '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
                text.push_str(&format!("\\u{:04x}", u32::from(letter)));
            }
            other => text.push(other),
        }
    }
    text
}
