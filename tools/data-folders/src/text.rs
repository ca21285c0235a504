//! The report as text.

use crate::finding::{Finding, Kind};
use crate::missing;
use crate::report::{FINDINGS_MAX, PartitionReport, ReplicaReport, Report};
use highwater_base::account::by_cause;
use highwater_base::sort;
use highwater_base::text::{counted, printable, table};

impl Report {
    /// Lists replicas with notable facts, and all findings; if `lives`, also the history of each partition.
    pub fn to_text(&self, lives: bool) -> String {
        let mut text = String::new();
        for (name, life) in self.lives.iter().filter(|_| lives) {
            text.push_str(&format!("{}\n{}\n", printable(name), life.to_text()));
        }
        let (mut equal, mut listed, mut untested, mut empty) = (0, 0, 0, 0);
        let mut sections = Vec::new();
        for (name, partition) in &self.partitions {
            if partition.findings().next().is_some() {
                let name = name.to_string();
                let section = format!("{}\n{}\n\n", printable(&name), partition.to_text());
                sections.push((partition.cause(), name, section));
                listed += 1;
            } else if partition.replicas.iter().all(|replica| replica.batches == 0) {
                empty += 1;
            } else if partition.agreed == 0 {
                untested += 1;
            } else {
                equal += 1;
            }
        }
        for finding in &self.findings {
            let section = format!("{}\n\n", finding.to_text());
            match finding.offset {
                Some(offset) => {
                    let place = format!("offset {offset} of the metadata log");
                    sections.push((finding.kind.name().to_owned(), place, section));
                }
                None => sections.push((printable(&finding.words), "other folders".into(), section)),
            }
        }
        text.push_str(&by_cause(sections));
        if let Some(missing) = missing::in_words(&self.missing) {
            text.push_str(&format!("{missing}\n"));
        }
        if !self.has_metadata {
            text.push_str(&format!("{}\n", missing::WITHOUT_METADATA));
        }
        if let Some(first) = self.set_aside.first() {
            let folders = counted(self.set_aside.len() as u64, "folder");
            let first = printable(&first.display().to_string());
            text.push_str(&format!(
                "not compared: {folders} that brokers set aside, such as {first}\n"
            ));
        }
        let agreed: u64 = self.partitions.values().map(|partition| partition.agreed).sum();
        let (violations, notes): (Vec<_>, Vec<_>) =
            self.findings().partition(|(_, finding)| finding.kind.is_violation());
        text.push_str(&format!(
            "{}: {equal} with equal replicas, {listed} listed above, {untested} not compared, {empty} empty\n\
             {} the same in every replica that has them\n",
            counted(self.partitions.len() as u64, "partition"),
            if agreed == 1 { "1 committed batch is".into() } else { format!("{agreed} committed batches are") }
        ));
        text.push_str(&format!("committed records: {}\n", self.records.numbers()));
        if !notes.is_empty() {
            text.push_str(&format!("{}\n", counted(notes.len() as u64, "note")));
        }
        text.push_str(&match self.verdict() {
            "violated" => {
                format!("violated: {}\n", counted(violations.len() as u64, "finding"))
            }
            "undecided" => {
                "undecided: these folders do not say whether records were lost\n".to_owned()
            }
            "clean" => "clean: all checks that ran passed\n".to_owned(),
            _ => "nothing tested: no committed batch of a topic is in two of these folders\n"
                .to_owned(),
        });
        text
    }
}

impl PartitionReport {
    /// The kinds of its findings. One fault of a broker gives many partitions the same.
    fn cause(&self) -> String {
        let mut kinds: Vec<_> = self.findings().map(|finding| finding.kind.name()).collect();
        sort::ascending(&mut kinds);
        kinds.dedup();
        kinds.join(" and ")
    }

    fn to_text(&self) -> String {
        let heading = ReplicaReport::HEADINGS.into_iter().chain(["epochs"]);
        let mut rows: Vec<Vec<_>> = vec![heading.map(str::to_owned).collect()];
        for replica in &self.replicas {
            let epochs: Vec<_> = replica.epochs.iter().map(ToString::to_string).collect();
            rows.push(replica.cells(printable).into_iter().chain([epochs.join(" ")]).collect());
        }
        let mut findings: Vec<_> = self.findings().map(Finding::to_text).collect();
        for replica in &self.replicas {
            let more = replica.found.iter().filter(|(_, found)| **found > FINDINGS_MAX);
            findings.extend(more.map(|(kind, found)| {
                format!(
                    "{}: {} more of {}",
                    printable(&replica.broker),
                    found - FINDINGS_MAX,
                    kind.name()
                )
            }));
        }
        format!("{}\n{}", table(&rows), findings.join("\n"))
    }
}

impl Finding {
    pub(super) fn to_text(&self) -> String {
        let Self { kind, words, places, .. } = self;
        let heading = if kind.is_violation() { "VIOLATED" } else { "note" };
        let places: String =
            places.iter().map(|place| format!("\n    {}", printable(&place.to_string()))).collect();
        format!("{heading} {}: {}{places}", Kind::name(*kind), printable(words))
    }
}
