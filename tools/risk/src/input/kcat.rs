//! The output of `kcat -L`: the running brokers, and the topics without their settings.

use crate::input::Reader;
use crate::input::fields::number;

impl Reader<'_> {
    /// Whether the line is one of `kcat -L`.
    pub(super) fn kcat_line(&mut self, line: &str) -> Result<bool, String> {
        let words: Vec<_> = line.split_whitespace().collect();
        if matches!(words[..], ["topic", _, "with", ..]) {
            self.end_topic()?;
        }
        let is_known = self.kcat_words(&words).map_err(|why| self.error(&why))?;
        self.has_facts |= is_known;
        Ok(is_known)
    }

    fn kcat_words(&mut self, words: &[&str]) -> Result<bool, String> {
        match *words {
            ["Metadata", "for", ..] | [_, "brokers:"] => {}
            [count, "topics:"] => self.awaited += number("topics", count)? as usize,
            ["broker", id, "at", ..] => {
                _ = self.facts.brokers.entry(number("broker", id)?).or_default();
            }
            ["topic", name, "with", count, "partitions:"] => {
                self.awaited = self.awaited.saturating_sub(1);
                self.topic = Some(self.new_topic(name.trim_matches('"'), count, None)?);
            }
            ["topic", _, "with", _, "partitions:", ..] => {
                return Err("kcat has an error for this topic; run it again".into());
            }
            [
                "partition",
                index,
                "leader",
                leader,
                "replicas:",
                replicas,
                "isrs:",
                ref rest @ ..,
            ] => {
                // A comma ends the list only before an error, such as a missing leader.
                let isr = match *rest {
                    [isr, _, ..] => isr.trim_end_matches(','),
                    _ => rest.first().unwrap_or(&""),
                };
                let [index, leader, replicas] =
                    [index, leader, replicas].map(|it| it.trim_end_matches(','));
                let name = self
                    .topic
                    .as_ref()
                    .ok_or("no line before names the topic; give the whole output")?
                    .name
                    .clone();
                self.partition(&format!("Topic: {name} Partition: {index} Leader: {leader} Replicas: {replicas} Isr: {isr}"))?;
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}
