//! Reads checkpoint files: a version, the number of lines, and the lines.

use crate::finding::{Finding, Kind};
use std::collections::HashMap;
use std::io::ErrorKind;
use std::path::Path;

/// The lines of a checkpoint file, without version and number. There are none if the file is missing, zeroed, or
/// empty because the broker has not written it yet.
///
/// # Errors
/// The reason why the file is invalid.
fn lines(file: &Path, notes: &mut Vec<Finding>) -> Result<Vec<String>, String> {
    let text = match std::fs::read_to_string(file) {
        Ok(text) => text,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(error.to_string()),
    };
    if text.bytes().all(|byte| byte == 0) {
        // The file's length reached the disk before a power cut, but its content did not.
        let words = format!(
            "{} has only zeros, as after a power cut: the logs are checked without it",
            file.display()
        );
        notes.extend((!text.is_empty()).then(|| Finding::new(Kind::DamagedEnd, words)));
        return Ok(Vec::new());
    }
    let mut lines = text.lines();
    let version = lines.next().map(str::trim);
    if version != Some("0") {
        return Err(format!(
            "line 1: unknown version {:?}; expected 0",
            version.unwrap_or_default()
        ));
    }
    let number: Option<usize> = lines.next().and_then(|line| line.trim().parse().ok());
    let number = number.ok_or("line 2: expected the number of entries")?;
    let lines = lines.map(str::trim).filter(|line| !line.is_empty());
    let lines: Vec<_> = lines.map(str::to_owned).collect();
    if lines.len() != number {
        return Err(format!("line 2: {number} lines are declared, but there are {}", lines.len()));
    }
    Ok(lines)
}

fn bad_line(index: usize, line: &str, what: &str) -> String {
    format!("line {}: {line:?} is not a valid {what}", index + 3)
}

/// The offset of each partition, by the name of its folder.
///
/// # Errors
/// The reason why the file is invalid.
pub(super) fn offsets(
    file: &Path,
    notes: &mut Vec<Finding>,
) -> Result<HashMap<String, i64>, String> {
    let offset = |(index, line): (usize, &String)| {
        let mut parts = line.rsplitn(3, ' ');
        let (offset, partition, topic) = (parts.next(), parts.next(), parts.next());
        let offset = offset.and_then(|offset| offset.parse().ok());
        let partition = partition.and_then(|partition| partition.parse::<u32>().ok());
        match (topic, partition, offset) {
            (Some(topic), Some(partition), Some(offset)) => {
                Ok((format!("{topic}-{partition}"), offset))
            }
            _ => Err(bad_line(index, line, "topic, partition and offset")),
        }
    };
    lines(file, notes)?.iter().enumerate().map(offset).collect()
}

/// The start offset of each leader epoch, in order.
///
/// # Errors
/// The reason why the file is invalid.
pub(super) fn epochs(file: &Path, notes: &mut Vec<Finding>) -> Result<Vec<(i32, i64)>, String> {
    let epoch = |(index, line): (usize, &String)| {
        let parts = line.split_once(' ').map(|(epoch, start)| (epoch.parse(), start.parse()));
        match parts {
            Some((Ok(epoch), Ok(start))) => Ok((epoch, start)),
            _ => Err(bad_line(index, line, "epoch and offset")),
        }
    };
    lines(file, notes)?.iter().enumerate().map(epoch).collect()
}
