//! Lists of brokers with their racks: `kafka-cluster.sh list-endpoints`, and before 4.0 `kafka-broker-api-versions.sh`.

use crate::input::Reader;
use crate::input::fields::number;
use crate::input::noise::is_variable;

impl Reader<'_> {
    /// Whether the line belongs to a list of brokers.
    pub(super) fn broker_line(&mut self, line: &str) -> Result<bool, String> {
        let words: Vec<_> = line.split_whitespace().collect();
        let is_fenced = words.contains(&"fenced") || line.contains("isFenced: true");
        let broker = if words.starts_with(&["ID", "HOST"]) {
            self.columns = words.into_iter().map(str::to_owned).collect();
            return Ok(true);
        } else if !self.columns.is_empty() && words[0].parse::<u32>().is_ok() {
            self.row(&words)
        } else if let Some((_, node)) = line.split_once(" (id: ").filter(|_| line.contains(") -> "))
        {
            node_in(node)
        } else {
            // The versions of one API, as in `Produce(0): 0 to 9 [usable: 9],`, or the end of their list.
            return Ok(line == ")" || words[0].ends_with("):"));
        };
        let (id, rack) = broker.map_err(|why| self.error(&why))?;
        let rack = (!["", "null"].contains(&&*rack) && !is_variable(&rack)).then_some(rack);
        self.has_facts = true;
        if words.last() == Some(&"controller") {
            self.facts.controllers.insert(id, rack);
            return Ok(true);
        }
        let known = self.facts.brokers.insert(id, rack.clone()).flatten();
        if known.is_some() && known != rack {
            return Err(self.error(&format!("broker {id} had another rack before; give one list")));
        }
        if words[0] == id.to_string() {
            self.facts.hosts.insert(id, words[1].into());
        }
        self.facts.fenced.extend(is_fenced.then_some(id));
        Ok(true)
    }

    /// The id and the rack in a row of the table.
    fn row(&self, words: &[&str]) -> Result<(u32, String), String> {
        // The rack comes after id, host and port. It may be missing, or have spaces.
        let has_racks = self.columns.get(3).is_some_and(|column| column == "RACK");
        let after = self.columns.len().saturating_sub(3 + usize::from(has_racks));
        let is_state = |word: &&str| ["fenced", "unfenced", "broker", "controller"].contains(word);
        let end = words.len().saturating_sub(after);
        if end < 3 || !words[end..].iter().all(is_state) {
            return Err(format!("the row is cut off; expected {}", self.columns.join(" ")));
        }
        Ok((number("ID", words[0])?, words[3..end].join(" ")))
    }
}

/// The id and the rack in a text such as `1 rack: zone-a isFenced: false) -> (`.
fn node_in(text: &str) -> Result<(u32, String), String> {
    let node = text.split(") -> ").next().and_then(|node| node.split(" isFenced:").next());
    let node = node.unwrap_or_default();
    let (id, rack) = node.split_once(" rack: ").unwrap_or((node, ""));
    Ok((number("id", id)?, rack.into()))
}
