//! Makes tidy logs as untidy as real ones: omissions, and noise.

use super::logs::{File, Logs, is};
use highwater_base::dice::Dice;
use serde_json::{Value as Json, json};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Omission {
    File,
    WriteOfAppend,
    ValueOfRead,
    OriginOfIsr,
    Crashes,
    End,
    Beginning,
}

impl Omission {
    pub(super) const ALL: [Self; 7] = [
        Self::File,
        Self::WriteOfAppend,
        Self::ValueOfRead,
        Self::OriginOfIsr,
        Self::Crashes,
        Self::End,
        Self::Beginning,
    ];

    /// Applies this to one file, or to all; there to each line, or to some.
    pub(super) fn apply(self, logs: &mut Logs, dice: &mut Dice) {
        let chosen = dice.below(logs.files.len() as u32) as usize;
        if self == Self::File && logs.files.len() > 2 {
            logs.files.remove(chosen);
        }
        let (is_for_all, one_in) = (dice.chance(1, 2), dice.pick(&[1, 2]));
        for (_, file) in logs.files.iter_mut().enumerate().filter(|it| is_for_all || it.0 == chosen)
        {
            let place = dice.below(file.lines.len() as u32 + 1) as usize;
            let mut remove = |event, field| {
                for line in
                    file.lines.iter_mut().filter(|it| is(it, &[event]) && dice.chance(1, one_in))
                {
                    line.as_object_mut().unwrap().shift_remove(field);
                }
            };
            match self {
                Self::File => {}
                Self::WriteOfAppend => remove("append", "write"),
                Self::ValueOfRead => remove("read", "value"),
                Self::OriginOfIsr => {
                    remove("isr", "node");
                    remove("isr", "epoch");
                }
                Self::Crashes => kill(file),
                Self::End => {
                    file.torn =
                        file.lines.drain(place..).next().map_or_default(|it| it.to_string());
                    file.torn.truncate(dice.below(file.torn.len().max(1) as u32) as usize);
                }
                Self::Beginning => drop(file.lines.drain(..place)),
            }
        }
    }
}

/// Removes the `crash` lines. What a node has lost is then logged only if it starts again.
fn kill(file: &mut File) {
    while let Some(index) = file.lines.iter().rposition(|it| is(it, &["crash"])) {
        let mut later = file.lines.split_off(index);
        let node = later.remove(0)["node"].clone();
        if !later.iter().any(|it| is(it, &["restart"]) && it["node"] == node) {
            later.retain(|it| it["node"] != node);
        }
        file.lines.extend(later);
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Noise {
    Blanks,
    OtherKeys,
    RepeatedState,
    LoggerFields,
    TextIds,
    BothSides,
}

impl Noise {
    pub(super) const ALL: [Self; 6] = [
        Self::Blanks,
        Self::OtherKeys,
        Self::RepeatedState,
        Self::LoggerFields,
        Self::TextIds,
        Self::BothSides,
    ];

    pub(super) fn apply(self, logs: &mut Logs, dice: &mut Dice) {
        for file in &mut logs.files {
            let lines = std::mem::take(&mut file.lines);
            file.lines = match self {
                Self::Blanks => padded(lines, |_| json!({"value": "noop"})),
                Self::OtherKeys => {
                    padded(lines, |it| json!({"key": "other", "value": it["offset"]}))
                }
                Self::RepeatedState => repeated(lines, dice),
                Self::LoggerFields => lines.into_iter().map(with_logger_fields).collect(),
                Self::TextIds => lines.into_iter().map(with_text_id).collect(),
                Self::BothSides => lines.into_iter().flat_map(by_both_sides).collect(),
            };
        }
    }
}

fn with_logger_fields(mut line: Json) -> Json {
    for field in ["level", "pid", "env", "msg"] {
        line.as_object_mut().unwrap().entry(field).or_insert("info".into());
    }
    line
}

/// Some ids stay numbers.
fn with_text_id(mut line: Json) -> Json {
    if let Some(number) = line["write"].as_u64().filter(|it| it % 3 > 0) {
        line["write"] = format!("request-{number}").into();
    }
    line
}

/// The client and the node both log a request and its answer.
fn by_both_sides(line: Json) -> Vec<Json> {
    let times = if is(&line, &["write", "refuse", "ack"]) { 2 } else { 1 };
    vec![line; times]
}

/// The nodes log digests, and the clients log values.
pub(super) fn digest_records(logs: &mut Logs) {
    for line in logs.files.iter_mut().flat_map(|it| &mut it.lines).filter(|it| is(it, &["append"]))
    {
        line["value"] = (line["value"].as_u64().unwrap() * 31).into();
    }
}

/// Puts another record after each one.
fn padded(lines: Vec<Json>, record: fn(&Json) -> Json) -> Vec<Json> {
    let mut all = Vec::new();
    for mut line in lines {
        for field in ["offset", "end"] {
            if let Some(number) = line[field].as_u64() {
                line[field] = (2 * number).into();
            }
        }
        let added = line["offset"].as_u64().map(|offset| {
            let mut added = record(&line);
            added["offset"] = (offset + 1).into();
            for field in ["event", "node", "epoch"] {
                added[field] = line[field].clone();
            }
            added
        });
        all.extend([line].into_iter().chain(added));
    }
    all
}

/// Logs the last HW and the last ISR again at random moments, and some other lines twice.
fn repeated(lines: Vec<Json>, dice: &mut Dice) -> Vec<Json> {
    let (mut all, mut state) = (Vec::new(), Vec::<Json>::new());
    for line in lines {
        all.extend(state.iter().filter(|_| dice.chance(1, 8)).cloned());
        if is(&line, &["elect", "crash", "truncate"]) {
            all.extend(dice.chance(1, 2).then(|| line.clone()));
            state.clear();
        } else if is(&line, &["hw", "isr"]) {
            state.retain(|it| it["event"] != line["event"]);
            state.push(line.clone());
        }
        // A deposed leader stops repeating its ISR when it hears of its successor.
        state.retain(|it| it["epoch"].is_null() || !is(&line, &["fetch"]));
        all.push(line);
    }
    all
}

/// Logs the answers that directly follow a commit before its `hw` line.
pub(super) fn answer_first(logs: &mut Logs) {
    for File { lines, .. } in &mut logs.files {
        for index in 1..lines.len() {
            if is(&lines[index - 1], &["hw"]) && is(&lines[index], &["ack"]) {
                lines.swap(index - 1, index);
            }
        }
    }
}
