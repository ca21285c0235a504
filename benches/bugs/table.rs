//! Reads a table of known bugs, such as `bugs.tsv`.

use crate::Result;
use std::num::NonZeroU64;
use std::path::Path;
use std::str::FromStr;

/// The seeds of a check, unless a row gives fewer.
const BATCH: u64 = 10;

/// The index of the recorded runs in a row.
const RUNS_COLUMN: usize = 4;

pub(crate) struct Bug {
    pub(crate) name: String,
    /// The name of a file or a folder of `examples`.
    pub(crate) program: String,
    pub(crate) arguments: Vec<String>,
    /// The length of a handwritten or certified scenario.
    pub(crate) steps: Option<u64>,
    /// The recorded geometric mean of runs to the first finding.
    pub(crate) runs: Option<f64>,
    /// The number of seeds of a check. A record has four times as many.
    pub(crate) batch: u64,
}

pub(crate) fn read(file: &Path) -> Result<Vec<Bug>> {
    let name = file.display();
    let text = std::fs::read_to_string(file).map_err(|why| format!("{name}: {why}"))?;
    let rows = text.lines().zip(1..).filter(|(row, _)| !row.is_empty() && !row.starts_with('#'));
    rows.map(|(row, line)| parse(row).map_err(|why| format!("{name}:{line}: {why}").into()))
        .collect()
}

/// Replaces the recorded runs of one bug.
pub(crate) fn record(file: &Path, name: &str, runs: f64) -> Result<()> {
    let runs = if runs < 100.0 { format!("{runs:.1}") } else { format!("{runs:.0}") };
    let text = std::fs::read_to_string(file)?;
    let rows = text.lines().map(|row| {
        let mut columns: Vec<_> = row.split('\t').collect();
        if columns[0] == name {
            columns[RUNS_COLUMN] = &runs;
        }
        columns.join("\t") + "\n"
    });
    Ok(std::fs::write(file, rows.collect::<String>())?)
}

fn number<T: FromStr>(text: &str) -> Result<Option<T>> {
    let number = (text != "-").then(|| text.parse()).transpose();
    number.map_err(|_| format!("expected a number or `-`, not `{text}`").into())
}

fn parse(row: &str) -> Result<Bug> {
    let mut columns: Vec<_> = row.split('\t').collect();
    if columns.len() == RUNS_COLUMN + 1 {
        columns.push("-");
    }
    let [name, program, arguments, steps, runs, batch] = columns[..] else {
        return Err("expected name, program, arguments, steps and runs, with tabs between".into());
    };
    Ok(Bug {
        name: name.into(),
        program: program.into(),
        arguments: arguments.split_whitespace().filter(|&it| it != "-").map(Into::into).collect(),
        steps: number(steps)?,
        runs: number(runs)?,
        batch: number(batch)?.map_or(BATCH, NonZeroU64::get),
    })
}
