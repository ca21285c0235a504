//! The end of a run with a time limit.

use highwater_base::stop;
use std::time::{Duration, SystemTime};

const DAY: Duration = Duration::from_hours(24);
/// The last second of the year 9999, in seconds from 1970: the latest deadline.
const LAST: Duration = Duration::from_secs(253_402_300_799);

/// Returns a part of a report, unless it takes much longer than `limit`, or the process is asked to stop.
pub(crate) fn in_time<T>(limit: Option<Duration>, work: impl FnOnce() -> T) -> Option<T> {
    stop::within(limit, || stop::attempt_with_overtime(work))
}

/// Prints the latest end of a run to stderr, if it has a time limit.
pub(crate) fn print_deadline(limit: Option<Duration>) {
    if let Some(limit) = limit {
        eprintln!("ends by {}", end_in_words(limit, SystemTime::now()));
    }
}

/// The end as a time of day, with the date if it is at least a day away.
fn end_in_words(limit: Duration, start: SystemTime) -> String {
    let last = SystemTime::UNIX_EPOCH + LAST;
    let end = start.checked_add(limit).map_or(last, |end| end.min(last));
    let end = humantime::format_rfc3339_seconds(end).to_string().replace('T', " ");
    let end = if limit < DAY { end.split_at(11).1 } else { &end };
    format!("{} UTC (in {})", end.trim_end_matches('Z'), humantime::format_duration(limit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_days_away_has_its_date() {
        let start = SystemTime::UNIX_EPOCH + Duration::from_secs(1_600_000_000);
        let minutes = Duration::from_secs(600);
        assert_eq!(end_in_words(minutes, start), "12:36:40 UTC (in 10m)");
        assert_eq!(end_in_words(DAY, start), "2020-09-14 12:26:40 UTC (in 1day)");
        assert!(end_in_words(Duration::MAX, start).starts_with("9999-12-31 23:59:59 UTC"));
    }
}
