//! Runs experiments on protocols, and reports the runs, the observations, and their frequency in generated runs.

use crate::family::experiments::{EXPERIMENTS, Trial};
use crate::family::generate::{LEVELS, Trouble};
use crate::family::observations::{BACK_TICKS_MAX, Contender};
use crate::family::odds::Odds;
use crate::family::protocol::Protocol;
use crate::family::report::Report;
use highwater_base::text::table;
use highwater_cli::lab::{interrupt, width};
use highwater_render::Picture;
use highwater_ticks::read_level;
use serde_json::{Map, Value, json};
use std::ops::RangeInclusive;

/// Runs the experiments with these numbers.
pub(super) fn ask(
    protocols: &[&'static Protocol],
    numbers: RangeInclusive<usize>,
    seed: u64,
    runs: u64,
) -> Report {
    let mut report = Report { title: "experiments".into(), ..Report::default() };
    let mut experiments = Vec::new();
    let is_alone = numbers.start() == numbers.end();
    for number in numbers {
        let experiment = &EXPERIMENTS[number - 1];
        let question = experiment.question;
        report.text.push_str(&format!("{number}  {question}\n\n"));
        report.body.push_str(&format!("<h2>{number}. {question}</h2><ul>"));
        let mut asked = Map::new();
        for protocol in protocols {
            let trials = (experiment.run)(protocol);
            let trials =
                trials.iter().map(|trial| report.add(number, protocol.name, trial, is_alone));
            asked.insert(protocol.name.into(), trials.collect());
        }
        report.text.push('\n');
        report.body.push_str("</ul>");
        experiments.push(json!({"number": number, "question": question, "protocols": asked}));
    }
    let go_on = || !interrupt::is_requested();
    let odds: Vec<_> = Contender::all_of(protocols)
        .into_iter()
        .map(|one| (one, Odds::of(one, &Trouble::ALL, seed, runs, &go_on)))
        .collect();
    report.text.push_str(&frequencies(&odds, runs));
    report.json = json!({
        "experiments": experiments,
        "how_often": odds.iter().map(|(contender, odds)| (contender.name(), odds.to_json()))
            .collect::<Map<_, _>>(),
    });
    report
}

impl Report {
    /// Adds a run of an experiment, and returns its observations as JSON. The text has its operations if `is_alone`.
    fn add(&mut self, number: usize, protocol: &str, trial: &Trial, is_alone: bool) -> Value {
        let name = [protocol, trial.name].join(" ").trim().to_owned();
        let picture = trial.subject.picture(format!("{name}, experiment {number}"));
        let facts = trial.facts.iter().map(|(fact, value)| {
            let value =
                value.as_str().map_or_else(|| value.to_string(), |text| format!("{text:?}"));
            format!("{} {value}", fact.replace('_', " "))
        });
        let facts = facts.collect::<Vec<_>>().join(" · ");
        self.text.push_str(&format!("  {name}: {facts}\n"));
        if is_alone {
            self.text.push_str(&operations(&picture));
        }
        let page = format!("{number}-{}.html", name.replace(' ', "-"));
        self.body.push_str(&format!("<li><a href=\"{page}\">{name}</a>: {facts}</li>"));
        self.pictures.push((page, picture));
        let facts = trial.facts.iter().map(|(fact, value)| ((*fact).to_owned(), value.clone()));
        let mut json: Map<_, _> = facts.collect();
        if !trial.name.is_empty() {
            json.insert("trial".into(), trial.name.into());
        }
        json.into()
    }
}

/// The operations of a run, in as few lines as the width allows.
fn operations(picture: &Picture) -> String {
    let steps = picture.steps.iter().filter(|step| step.number.is_some_and(|number| number > 0));
    let words: Vec<_> = steps.map(|step| step.words.as_str()).collect();
    let mut lines: Vec<String> = Vec::new();
    for equal in words.chunk_by(PartialEq::eq) {
        let words = match equal.len() {
            1 => equal[0].to_owned(),
            times => format!("{} ×{times}", equal[0]),
        };
        match lines.last_mut() {
            Some(line) if line.len() + words.len() + 2 < width() => {
                line.push_str(&format!("; {words}"));
            }
            _ => lines.push(format!("      {words}")),
        }
    }
    lines.join(";\n") + "\n"
}

/// Describes how often the same outcome occurs in generated runs.
fn frequencies(odds: &[(Contender, Odds)], runs: u64) -> String {
    let mut head = vec!["protocol".to_owned(), "accepted write lost".into()];
    head.extend(LEVELS.map(|level| format!("stale {} reads", read_level(level))));
    head.extend(["service is back after".into(), "never".into()]);
    let mut rows = vec![head];
    for (contender, odds) in odds {
        let (lost, accepting) =
            (odds.count(|seen| seen.lost).0, odds.count(|seen| seen.accepted).0);
        let mut row = vec![contender.name(), share(lost, accepting)];
        row.extend(
            (0..LEVELS.len()).map(|level| odds.reads(level)).map(|(all, stale)| share(stale, all)),
        );
        let more = format!("over {BACK_TICKS_MAX}");
        let ticks = |percent| odds.back_within(percent).map_or(more.clone(), |it| it.to_string());
        row.push(format!("{} to {} ticks {}", ticks(50), ticks(90), odds.recovery_histogram()));
        row.push(share(odds.never_back(), odds.runs()));
        rows.push(row);
    }
    format!(
        "How often, in {runs} generated runs of each with crashes, power loss, nodes cut off and fail-overs \
         (ticks: half and 9 in 10 of the runs; the bars are a run's ticks in steps of 5):\n{}\n",
        table(&rows)
    )
}

/// A share as a percentage, or a dash if `whole` is 0.
pub(super) fn share(part: u64, whole: u64) -> String {
    match (part, whole) {
        (_, 0) => "-".into(),
        (0, _) => "0 %".into(),
        _ => format!("{:.1} %", 100.0 * part as f64 / whole as f64),
    }
}

impl Odds {
    /// A histogram of the recovery times of runs, in steps of 5 ticks.
    fn recovery_histogram(&self) -> String {
        const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
        let steps = self.back_ticks.last().map_or(0, |longest| longest / 5 + 1);
        let counts: Vec<_> = (0..steps)
            .map(|step| self.back_ticks.iter().filter(|&&ticks| ticks / 5 == step).count())
            .collect();
        let most = counts.iter().copied().max().unwrap_or(1).max(1);
        counts.iter().map(|count| BARS[count * (BARS.len() - 1) / most]).collect()
    }
}
