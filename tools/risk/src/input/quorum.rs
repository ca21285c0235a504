//! The output of `kafka-metadata-quorum.sh describe`, with `--replication` or `--status`.

use crate::input::Reader;
use crate::input::fields::number;

/// A voter that has not caught up for this long counts as down. Kafka's leader gives up on its quorum after 3 seconds.
const BEHIND_MILLIS: u64 = 3000;

const OF_STATUS: [&str; 5] =
    ["ClusterId:", "LeaderEpoch:", "HighWatermark:", "MaxFollowerLag:", "CurrentObservers:"];

pub(super) struct Table {
    columns: usize,
    /// The time in the leader's row, which comes first.
    now: Option<u64>,
}

impl Reader<'_> {
    /// Whether the line describes the controllers.
    pub(super) fn quorum_line(&mut self, line: &str) -> Result<bool, String> {
        let words: Vec<_> =
            line.split_whitespace().filter(|it| !["ms", "ago"].contains(it)).collect();
        match words[..] {
            ["NodeId", .., "Status"] => {
                self.quorum = Some(Table { columns: words.len(), now: None });
            }
            ["ID", "HOST", ..] => {
                self.quorum = None;
                return Ok(false);
            }
            ["CurrentVoters:", ..] if line.ends_with(']') => {
                let separator = if line.contains('{') { "\"id\":" } else { "," };
                for voter in line.replacen('[', ",", 1).split(separator).skip(1) {
                    let id = voter.split([',', ']', '}']).next().unwrap_or_default().trim();
                    let id = number("CurrentVoters", id).map_err(|why| self.error(&why))?;
                    self.facts.voters.entry(id).or_default();
                }
            }
            ["LeaderId:", id] => self.facts.quorum_leader = id.parse().ok(),
            // It is -1 if the leader has never heard of some follower.
            ["MaxFollowerLagTimeMs:", millis] => {
                self.facts.has_lagging_voter |=
                    !millis.parse::<u64>().is_ok_and(|it| it <= BEHIND_MILLIS);
            }
            [first, ..] if OF_STATUS.contains(&first) => {}
            [id, ..] if self.quorum.is_some() && id.parse::<u32>().is_ok() => {
                self.quorum_row(&words).map_err(|why| self.error(&why))?;
            }
            _ => return Ok(false),
        }
        self.has_facts |= !self.facts.voters.is_empty();
        Ok(true)
    }

    fn quorum_row(&mut self, words: &[&str]) -> Result<(), String> {
        let table = self.quorum.as_mut().filter(|table| table.columns == words.len());
        let (Some(table), &[id, .., caught_up, status @ ("Leader" | "Follower" | "Observer")]) =
            (table, words)
        else {
            return Err(
                "the row is cut off or wrapped; expected all columns, up to `Status`".into()
            );
        };
        // It is -1 for a voter that this leader has never heard of.
        let time = caught_up.parse::<u64>().ok();
        if status == "Leader" {
            table.now = time;
        }
        let now = table.now.ok_or("the leader's row is missing; give the whole output")?;
        if status != "Observer" {
            self.facts.voters.insert(
                number("NodeId", id)?,
                Some(time.is_none_or(|it| it.abs_diff(now) > BEHIND_MILLIS)),
            );
        }
        Ok(())
    }
}
