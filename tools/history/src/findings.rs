//! Groups findings about one log by their cause.

use crate::log_report::{Wrong, WrongLog};

/// Maximum number of separate ranges of lost offsets; more are reported as one finding.
const RANGES_MAX: usize = 5;

/// One kind of error at several offsets.
#[derive(Clone)]
struct Finding {
    first: i64,
    last: i64,
    times: usize,
    /// Number of offsets that now have another record.
    replaced: usize,
    /// Number of lost values that were acknowledged.
    acknowledged: usize,
    example: String,
}

impl Finding {
    fn at(offset: i64, example: String) -> Self {
        Self { first: offset, last: offset, times: 0, replaced: 0, acknowledged: 0, example }
    }

    fn extend(&mut self, offset: i64) {
        self.first = self.first.min(offset);
        self.last = self.last.max(offset);
        self.times += 1;
    }

    fn with(mut self, other: &Self) -> Self {
        self.last = self.last.max(other.last);
        self.times += other.times;
        self.replaced += other.replaced;
        self.acknowledged += other.acknowledged;
        self
    }
}

#[derive(Default)]
pub(super) struct Findings {
    /// Findings that can affect scattered offsets, by kind.
    scattered: Vec<(Wrong, Finding)>,
    /// Lost records, by ranges. An existing record ends a range.
    gone: Vec<Finding>,
    is_in_range: bool,
}

impl Findings {
    /// Adds a finding. The first of each kind is the example.
    pub(super) fn add(&mut self, what: Wrong, offset: i64, example: impl FnOnce() -> String) {
        let known = self.scattered.iter().position(|(other, _)| *other == what);
        let place = known.unwrap_or_else(|| {
            self.scattered.push((what, Finding::at(offset, example())));
            self.scattered.len() - 1
        });
        self.scattered[place].1.extend(offset);
    }

    /// Adds a lost record, whose offset may have another record now.
    pub(super) fn add_gone(
        &mut self,
        offset: i64,
        is_replaced: bool,
        was_acknowledged: bool,
        example: impl FnOnce() -> String,
    ) {
        if !std::mem::replace(&mut self.is_in_range, true) {
            self.gone.push(Finding::at(offset, example()));
        }
        if let Some(range) = self.gone.last_mut() {
            range.extend(offset);
            range.replaced += usize::from(is_replaced);
            range.acknowledged += usize::from(was_acknowledged);
        }
    }

    /// Ends the range of lost records.
    pub(super) const fn end_gone(&mut self) {
        self.is_in_range = false;
    }

    pub(super) fn into_all(self, log: &str) -> Vec<WrongLog> {
        let mut gone = self.gone;
        if gone.len() > RANGES_MAX {
            let all = gone.into_iter().reduce(|all, range| all.with(&range));
            gone = all.into_iter().collect();
        }
        let gone = gone.into_iter().map(|range| {
            let what = if range.replaced < range.times { Wrong::Lost } else { Wrong::Replaced };
            (what, range)
        });
        let all = gone.chain(self.scattered).map(|(what, finding)| WrongLog {
            what,
            log: log.to_owned(),
            offset: finding.first,
            last_offset: finding.last,
            times: finding.times,
            words: finding.in_words(what),
        });
        all.collect()
    }
}

impl Finding {
    fn in_words(&self, what: Wrong) -> String {
        let Self { first, last, times, replaced, acknowledged, example } = self;
        if *times == 1 {
            return example.clone();
        }
        let told = match what {
            Wrong::Lost | Wrong::Replaced => {
                let records =
                    if acknowledged == times { "acknowledged records" } else { "records" };
                let others = match replaced {
                    0 => String::new(),
                    all if all == times => ", and other records replaced them".to_owned(),
                    some => format!(", and other records replaced {some} of them"),
                };
                let offsets = if last.abs_diff(*first) == *times as u64 - 1 {
                    format!("offsets {first} to {last}")
                } else {
                    format!("{times} offsets from {first} to {last}")
                };
                return format!("{records} at {offsets} are gone{others}; for example, {example}");
            }
            Wrong::Duplicated => "values appear at more than one offset",
            Wrong::Phantom => "values were polled that nobody had sent or committed",
            Wrong::Refused => "values were polled whose sends were refused",
            Wrong::Reordered => "the offsets of polls or sends do not ascend",
            Wrong::Skipped => "consumers skipped records that others polled",
            Wrong::WentBack => "consumers went back to the same or an earlier offset",
        };
        format!("{told} ({times} times, at offsets {first} to {last}); for example, {example}")
    }
}
