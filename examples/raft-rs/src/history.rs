//! Observations of a cluster, and violations of Raft's guarantees (Ongaro and Ousterhout, "In Search of an
//! Understandable Consensus Algorithm", figure 3).

use raft::eraftpb::Entry;
use std::collections::BTreeMap;

/// An entry that some node has applied.
#[derive(Clone, PartialEq, Debug)]
pub struct Chosen {
    pub entry: Entry,
    /// The term of the node that was the first to apply it. Leaders of later terms must have it.
    pub term: u64,
}

#[derive(Clone, Default, Debug)]
pub struct History {
    /// The leader of each term.
    leaders: BTreeMap<u64, u64>,
    /// All entries that were ever applied, by index.
    pub chosen: Vec<Chosen>,
    /// For each pending read, the number of committed entries when it was requested.
    reads: BTreeMap<Vec<u8>, u64>,
    /// Number of requested reads.
    pub reads_asked: u64,
    pub reads_answered: u64,
    pub second_leader: Option<String>,
    pub second_entry: Option<String>,
    pub stale_read: Option<String>,
}

impl History {
    pub fn leads(&mut self, node: u64, term: u64) {
        let first = *self.leaders.entry(term).or_insert(node);
        if first != node {
            self.second_leader = Some(format!("nodes {first} and {node} both lead in term {term}"));
        }
    }

    pub fn applies(&mut self, node: u64, term: u64, entry: Entry) {
        let place = entry.index as usize - 1;
        match self.chosen.get(place) {
            Some(chosen) if chosen.entry != entry => {
                self.second_entry = Some(format!(
                    "at index {} node {node} applies {}, and {} was applied there before",
                    entry.index,
                    in_words(&entry),
                    in_words(&chosen.entry)
                ));
            }
            Some(_) => {}
            None => self.chosen.push(Chosen { entry, term }),
        }
    }

    /// Records the request of a read, and the number of entries committed before it. Returns the id of the read.
    pub fn asks(&mut self, committed: u64) -> Vec<u8> {
        self.reads_asked += 1;
        let read = self.reads_asked.to_be_bytes().to_vec();
        self.reads.insert(read.clone(), committed);
        read
    }

    /// Records the answer to a read, from a state with `index` applied entries.
    pub fn reads(&mut self, node: u64, read: &[u8], index: u64) {
        self.reads_answered += 1;
        let committed = self.reads.remove(read).unwrap_or_default();
        if index < committed {
            self.stale_read = Some(format!(
                "node {node} reads at index {index}, and {committed} had been committed before it was asked"
            ));
        }
    }
}

/// An entry as its term and its proposal.
pub fn in_words(entry: &Entry) -> String {
    format!("{} of term {}", proposed(entry), entry.term)
}

/// A new leader proposes an empty entry, so that it can commit earlier ones.
pub fn proposed(entry: &Entry) -> String {
    let number = String::from_utf8_lossy(&entry.data);
    if number.is_empty() { "nothing".into() } else { format!("#{number}") }
}
