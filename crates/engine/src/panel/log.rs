//! The log of an actor.

/// An entry of a log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogEntry {
    /// The epoch (or term, or ballot) in which it was written.
    pub epoch: i64,
    /// The label, such as `k0=v1`.
    pub text: String,
}

/// A log that knows which prefix has not changed since its last picture: logs are long, and mostly only their end
/// changes.
#[derive(Clone, Debug, Default)]
pub struct Log {
    entries: Vec<LogEntry>,
    /// Identities of the entries, assigned by the model.
    ids: Vec<u64>,
    /// Identity of the whole log: see [`Log::show`].
    stamp: Option<u64>,
    kept: usize,
}

impl Log {
    /// Shows `entries`. `id` returns an entry's number, and `tell` its text, which is requested for new entries only.
    ///
    /// If `stamp` is the same as last time, existing entries are not compared. So it must change whenever the log
    /// changes other than by growing.
    pub fn show<E>(
        &mut self,
        entries: &[E],
        stamp: Option<u64>,
        id: impl Fn(&E) -> u64,
        tell: impl Fn(&E) -> LogEntry,
    ) {
        let has_only_grown =
            stamp.is_some() && stamp == self.stamp && self.ids.len() <= entries.len();
        let common = if has_only_grown {
            self.ids.len()
        } else {
            self.ids.iter().zip(entries).take_while(|&(&known, entry)| known == id(entry)).count()
        };
        self.stamp = stamp;
        self.kept = self.kept.min(common);
        self.entries.truncate(common);
        self.ids.truncate(common);
        for entry in &entries[common..] {
            self.entries.push(tell(entry));
            self.ids.push(id(entry));
        }
    }

    /// Shows these entries.
    pub fn write(&mut self, entries: Vec<LogEntry>) {
        let common = self.entries.iter().zip(&entries).take_while(|(known, entry)| known == entry);
        self.kept = self.kept.min(common.count());
        self.entries = entries;
        self.ids.clear();
        self.stamp = None;
    }

    /// The entries.
    pub fn entries(&self) -> &[LogEntry] {
        &self.entries
    }

    /// Length of the prefix that has not changed since the last call.
    pub fn take_kept(&mut self) -> usize {
        std::mem::replace(&mut self.kept, self.entries.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn show(log: &mut Log, entries: &[u64], stamp: Option<u64>) -> (usize, String) {
        let tell = |&id: &u64| LogEntry { epoch: 1, text: id.to_string() };
        log.show(entries, stamp, |&id| id, tell);
        let kept = log.take_kept();
        (kept, log.entries().iter().map(|entry| entry.text.as_str()).collect())
    }

    #[test]
    fn entries_before_the_first_difference_are_kept() {
        let mut log = Log::default();
        assert_eq!(show(&mut log, &[1, 2, 3], None), (0, "123".into()));
        assert_eq!(show(&mut log, &[1, 2, 3, 4], None), (3, "1234".into()));
        assert_eq!(show(&mut log, &[1, 5, 3], None), (1, "153".into()));
        assert_eq!(show(&mut log, &[], None), (0, String::new()));
    }

    #[test]
    fn with_the_same_stamp_a_log_has_only_grown() {
        let mut log = Log::default();
        assert_eq!(show(&mut log, &[1, 2], Some(7)), (0, "12".into()));
        assert_eq!(show(&mut log, &[1, 2, 3], Some(7)), (2, "123".into()));
        assert_eq!(show(&mut log, &[1, 4, 3], Some(8)), (1, "143".into()));
    }

    #[test]
    fn the_common_prefix_of_a_rewritten_log_is_kept() {
        let entry = |text: &str| LogEntry { epoch: 1, text: text.into() };
        let mut log = Log::default();
        log.write(vec![entry("1"), entry("2")]);
        assert_eq!(log.take_kept(), 0);
        log.write(vec![entry("1"), entry("3"), entry("2")]);
        assert_eq!((log.take_kept(), log.entries().len()), (1, 3));
    }

    #[test]
    fn a_restored_log_counts_as_changed() {
        let mut log = Log::default();
        show(&mut log, &[1, 2, 3], None);
        let tell = |&id: &u64| LogEntry { epoch: 1, text: id.to_string() };
        log.show(&[1], None, |&id| id, tell);
        assert_eq!(show(&mut log, &[1, 2, 3], None), (1, "123".into()));
    }
}
