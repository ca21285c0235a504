//! The result of a nightly run as Markdown, for a job's summary and for issues. Their readers do not have its files.

use crate::report::markdown::{code, escaped, fenced, folded};
use crate::report::{Ending, NightlyFinding, NightlyResult, Stage, coverage_text};
use highwater_base::files::name_of;
use highwater_base::text::{counted, cut, published, shell_quoted};
use serde_json::Value;
use std::path::Path;

/// Maximum numbers of characters of a finding's parts. GitHub refuses an issue of more than 65,536.
const EXPLANATION_MAX: usize = 20_000;
const SIGNATURE_MAX: usize = 256;
const FILES_MAX: usize = 1_000;
const SCENARIO_MAX: usize = 40_000;

impl NightlyResult {
    /// The summary, as Markdown: the verdict, the findings with their scenarios, and the stages.
    pub fn markdown(&self) -> String {
        let mut text = format!("# Highwater nightly: {}\n\n{}", self.verdict, self.origin());
        if self.findings.is_empty() {
            text.push_str("\nNo findings.\n");
        } else {
            text.push_str(&format!("\n## {}\n", self.findings_in_words()));
        }
        for cause in self.causes() {
            text.push_str(&format!("\n{}", cause[0].section("###")));
            if cause.len() > 1 {
                let more = counted(cause.len() as u64 - 1, "more finding");
                let sections = cause[1..].iter().map(|it| it.section("####") + "\n");
                text.push_str(&folded(
                    &format!("{more}, {}", cause[0].relation_in_words("probably of the same bug")),
                    &sections.collect::<String>(),
                ));
            }
        }
        if !self.findings.is_empty() {
            text.push_str("\n## The searches\n");
        }
        text.push_str(&self.summary().markdown());
        text.push_str("\n## Stages\n\n| stage | | what it did | time |\n|---|---|---|---|\n");
        for Stage { name, ending, did, seconds, .. } in &self.stages {
            let ending = match ending {
                Ending::Ran | Ending::LeftOut => ending.in_words().into(),
                Ending::NotRun | Ending::Interrupted => format!("**{}**", ending.in_words()),
            };
            let (name, did) = (escaped(name), escaped(did));
            text.push_str(&format!("| {name} | {ending} | {did} | {seconds:.1} s |\n"));
        }
        for coverage in &self.coverage {
            let coverage = fenced("text", coverage_text(coverage).trim_end());
            text.push_str(&folded("What the searches covered", &coverage));
        }
        text
    }

    /// The variant, seed and shards. In a job on GitHub, also links to its commit and its artifacts.
    pub(crate) fn origin(&self) -> String {
        let shards: Vec<_> =
            self.shards.iter().map(|[shard, of]| format!("{shard}/{of}")).collect();
        let (variant, seed) = (code(&self.variant), self.seed);
        let mut text = format!("Variant {variant}, seed {seed}, shard {}.", shards.join(", "));
        let variable = |name| std::env::var(format!("GITHUB_{name}"));
        if let [Ok(server), Ok(repository), Ok(run)] =
            ["SERVER_URL", "REPOSITORY", "RUN_ID"].map(variable)
        {
            let home = format!("{server}/{repository}");
            text.extend(
                variable("SHA").map(|it| format!(" Commit [{it:.8}]({home}/commit/{it}).")),
            );
            text.push_str(&format!(" All files are in the [artifacts of this run]({home}/actions/runs/{run}#artifacts)."));
        }
        text + "\n"
    }
}

impl NightlyFinding {
    /// The finding as Markdown: an explanation, and how to reproduce it.
    pub fn markdown(&self) -> String {
        let command =
            self.command.as_ref().map(|it| format!("\nTo reproduce it:\n\n{}", fenced("sh", it)));
        self.description() + &command.unwrap_or_default()
    }

    /// The finding as Markdown with its scenario, for readers without access to the file.
    pub(crate) fn markdown_with_scenario(&self) -> String {
        let Some(scenario) = self.scenario.as_ref().map(by_lines) else { return self.markdown() };
        if scenario.len() > SCENARIO_MAX {
            return self.markdown() + "\nThe scenario is too long for this page; take its file.\n";
        }
        let file = self.file.as_deref().unwrap_or("finding.json");
        let name = name_of(Path::new(file));
        let replay = self.command.as_ref().and_then(|it| it.strip_suffix(&shell_quoted(file)));
        format!(
            "{}\nTo reproduce it, save the scenario below as {}, and run:\n\n{}{}",
            self.description(),
            code(&name),
            fenced(
                "sh",
                &format!(
                    "{}{}",
                    replay.map_or_else(|| format!("{} replay ", published()), str::to_owned),
                    shell_quoted(&name)
                )
            ),
            folded("The scenario", &fenced("json", &scenario)),
        )
    }

    /// The finding with its scenario, under a heading of this level.
    pub(crate) fn section(&self, level: &str) -> String {
        format!(
            "{level} {}\n\n{}",
            escaped(&cut(&self.signature, SIGNATURE_MAX)),
            self.markdown_with_scenario()
        )
    }

    fn description(&self) -> String {
        let times = if self.count == 1 { "once".into() } else { format!("{} times", self.count) };
        let mut text =
            format!("Found {times}; this example is from the stage {}.\n\n", code(&self.stage));
        text.push_str(&fenced("text", &cut(self.explanation.trim(), EXPLANATION_MAX)));
        text.extend(
            self.page.iter().map(|page| format!("\nStep by step, in a browser: {}\n", code(page))),
        );
        text.extend(
            self.other_files_in_words().map(|it| format!("\n{}\n", escaped(&cut(&it, FILES_MAX)))),
        );
        text
    }
}

/// A scenario with a line for each field and operation, as in its file.
fn by_lines(scenario: &Value) -> String {
    let fields = scenario.as_object().into_iter().flatten().map(|(name, value)| match value {
        Value::Array(all) if name == "operations" => {
            let lines: Vec<_> = all.iter().map(|it| format!("\n    {it}")).collect();
            format!("  \"operations\": [{}\n  ]", lines.join(","))
        }
        _ => format!("  {}: {value}", Value::from(name.as_str())),
    });
    format!("{{\n{}\n}}", fields.collect::<Vec<_>>().join(",\n"))
}
