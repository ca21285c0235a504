//! What the processes of a program have noticed about its code.

use crate::child::{Child, Silence};
use crate::failure::end_if_retracted;
use std::collections::{BTreeMap, BTreeSet};

type ByHeading = BTreeMap<String, BTreeSet<String>>;

/// The answers to all requests `notes` so far.
#[derive(Default)]
pub(crate) struct Notes {
    items: ByHeading,
    failure: Option<String>,
}

impl Notes {
    /// Asks a process, unless one has failed. Returns whether it can take further requests.
    pub(crate) fn ask(&mut self, child: &mut Child) -> bool {
        if self.failure.is_some() {
            return true;
        }
        child.send("{\"op\":\"notes\"}\n");
        let answer = child.receive();
        match &answer {
            Ok(()) => {
                end_if_retracted(&child.line);
                self.failure = self.read(child).err();
            }
            // It may have been about to retract its answers.
            Err(Silence::Limit(why)) => {
                self.failure = Some(format!("the program has not answered `notes`: it {why}"));
            }
            Err(Silence::Died(why) | Silence::Experiment(why)) => {
                let heading = "the program gives no notes".into();
                self.items.entry(heading).or_default().insert(format!("it {why}"));
            }
        }
        answer.is_ok()
    }

    fn read(&mut self, child: &Child) -> Result<(), String> {
        if let Some(why) = child.parse::<serde_json::Value>("notes")?["error"].as_str() {
            return Err(why.into());
        }
        for (heading, items) in child.parse::<ByHeading>("notes")? {
            self.items.entry(heading).or_default().extend(items);
        }
        Ok(())
    }

    /// A line for each heading, or why a process has failed to answer.
    pub(crate) fn lines(&self) -> Result<Vec<String>, String> {
        let headings = self.items.iter().filter(|(_, items)| !items.is_empty());
        let lines = headings.map(|(heading, items)| {
            format!("{heading}: {}", items.iter().cloned().collect::<Vec<_>>().join("; "))
        });
        self.failure.clone().map_or_else(|| Ok(lines.collect()), Err)
    }
}
