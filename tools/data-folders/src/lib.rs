//! Compares the committed records of all replicas in brokers' data folders.
//!
//! Only headers and checksums of record batches are read. Records are compared too if compaction can explain how logs
//! differ. Logs are read sequentially, in pieces. Kafka's documentation describes the layout ("Implementation: Message
//! Format, Log"); checkpoint files have the format that brokers write.

mod account;
mod agreement;
mod align;
mod aside;
mod batch;
mod checkpoint;
mod codec;
mod compacted;
mod finding;
mod folder;
mod holes;
mod id;
mod keys;
mod log;
mod loss;
mod metadata;
mod missing;
mod page;
mod record;
mod replica;
mod report;
mod starts;
mod text;
mod topics;

pub use batch::{Batch, HEADER_BYTES};
pub use finding::{Finding, Kind};
pub use folder::Folder;
pub(crate) use folder::PartitionName;
pub use metadata::{Life, Moment, RECORD_TYPES};
pub use report::Report;

use highwater_base::parallel;
use highwater_base::sort;

/// Selects partitions.
#[derive(Clone, Debug, Default)]
pub struct Filter {
    /// Only this topic.
    pub topic: Option<String>,
    /// Only partitions of this number.
    pub partition: Option<u32>,
}

impl Filter {
    /// Whether the filter selects the partition with this folder name.
    fn allows_name(&self, name: &str) -> bool {
        PartitionName::of_folder(name).is_none_or(|name| self.allows(&name))
    }

    fn allows(&self, name: &PartitionName) -> bool {
        self.topic.as_ref().is_none_or(|topic| *topic == name.topic)
            && self.partition.is_none_or(|partition| partition == name.partition)
    }
}

/// Compares the partitions in these folders, on the current rayon pool. `on_bytes` receives the number of bytes read
/// since its last call.
pub fn validate(folders: &[Folder], filter: &Filter, on_bytes: &(dyn Fn(u64) + Sync)) -> Report {
    let names = folders.iter().flat_map(Folder::partitions);
    let mut names: Vec<_> = names.filter(|name| filter.allows(name)).collect();
    sort::ascending(&mut names);
    names.dedup();
    let (registry, mut findings) = match metadata::read(folders) {
        Ok(None) => (None, Vec::from_iter(missing::metadata_log(folders))),
        Ok(registry) => (registry, Vec::new()),
        Err(error) => {
            (None, vec![Finding::new(Kind::Unreadable, format!("the controller's log: {error}"))])
        }
    };
    let partitions = parallel::map(names.len(), |place| {
        agreement::check(folders, &names[place], registry.as_ref(), on_bytes)
    });
    let mut report = Report::default();
    for (name, (partition, records)) in names.into_iter().zip(partitions) {
        report.partitions.insert(name, partition);
        report.records.add(&records);
    }
    findings.extend(folders.iter().flat_map(|folder| &folder.findings).cloned());
    let set_aside = folders.iter().flat_map(|folder| &folder.set_aside);
    for aside in set_aside.filter(|aside| filter.allows(&aside.partition)) {
        findings.extend(aside::only_copy(aside, folders, registry.as_ref()));
        report.set_aside.push(aside.path.clone());
    }
    if let Some(mut registry) = registry {
        findings.extend(loss::absent(folders, &registry, |name| filter.allows(name)));
        report.missing =
            missing::find(folders, &registry, &report.partitions, |name| filter.allows(name));
        registry.lives.retain(|name, _| filter.allows_name(name));
        findings.append(&mut registry.findings);
        report.add_metadata(registry);
    }
    report.findings = findings;
    report
}
