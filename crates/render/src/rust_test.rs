//! Exports a scenario as a complete Rust test.

use crate::Picture;
use highwater_base::text::{has_foreign_nodes, is_program, program, typed};
use highwater_engine::model::Model;

impl Picture {
    /// Adds the text of the Rust test before and after the scenario.
    pub(super) fn with_rust_test(mut self, model: &impl Model) -> Self {
        // The Rust compiler rejects characters that change the direction of text. In JSON they occur only inside
        // strings, where they can be escaped.
        self.scenario = escape_bidi(&self.scenario);
        // Nodes in another language have their own kind of test.
        if has_foreign_nodes() {
            return self;
        }
        // The default names a type that is private to the user's program, and need not have a default value.
        let model = model.in_rust();
        let is_guess = model.ends_with("::default()") && !model.starts_with("highwater::");
        let (imports, body) =
            if is_guess && is_program() { by_program() } else { self.by_model(&model) };
        self.rust_test = self.around_the_scenario(imports, &body);
        self
    }

    /// A Rust test that reproduces the violation, and fails until it is fixed.
    pub fn rust_test(&self) -> String {
        let (before, behind) = &self.rust_test;
        [before, self.scenario.as_str(), behind].concat()
    }

    /// The imports and the body of a test that builds the model.
    fn by_model(&self, model: &str) -> (&'static str, String) {
        let imports = "\
use highwater::picture::Picture;
use highwater::scenario::ScenarioFile;
use std::path::Path;";
        let name = self.test_name();
        let body = format!(
            "let file = Path::new(\"{name}\");
    let model = {model};
    let scenario = ScenarioFile::parse(&model, file, SCENARIO.as_bytes()).unwrap();
    let picture = Picture::of(&scenario);
    assert_eq!(picture.verdict, \"clean\", \"\\n{{}}\", picture.text(100));"
        );
        (imports, body)
    }

    fn around_the_scenario(&self, imports: &str, body: &str) -> (String, String) {
        // The fence has more `#` than any sequence of `#` in the text.
        let longest = self.scenario.split(|letter| letter != '#').map(str::len).max();
        let fence = "#".repeat(longest.unwrap_or(0) + 1);
        let (name, program) = (self.test_name(), &self.program);
        let before = format!(
            "\
//! Written by `{program} replay FILE --rust-test`.

{imports}

#[test]
fn {name}() {{
    {body}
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

/// The imports and the body of a test in the folder `tests` that runs this program, and so needs none of its types.
fn by_program() -> (&'static str, String) {
    let name = program();
    // Cargo tells a test where the programs of its package are, but not the examples.
    let command = if typed().contains(&format!("examples/{name}")) {
        format!(
            "Command::new(env!(\"CARGO\"))
        .args([\"run\", \"--quiet\", \"--release\", \"--example\", {name:?}, \"--\"])"
        )
    } else {
        format!("Command::new(env!({:?}))", format!("CARGO_BIN_EXE_{name}"))
    };
    let body = format!(
        "let file = concat!(env!(\"CARGO_TARGET_TMPDIR\"), \"/\", module_path!(), \".json\");
    std::fs::write(file, SCENARIO).unwrap();
    let output = {command}
        .args([\"replay\", \"--regression\", file])
        .output()
        .unwrap();
    let report = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), \"\\n{{}}\", String::from_utf8_lossy(&report));"
    );
    ("use std::process::Command;", body)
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
