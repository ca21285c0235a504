//! Findings about logs.

use serde_json::{Value, json};
use std::fmt;
use std::path::Path;
use std::sync::Arc;

/// A position in a file of a broker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileOffset {
    /// The broker that the file belongs to.
    pub broker: Arc<str>,
    /// The file.
    pub file: Arc<Path>,
    /// The position of the batch in the file, in bytes.
    pub byte: u64,
}

impl fmt::Display for FileOffset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The caller knows the broker's folder.
        let mut parts = self.file.iter().rev().take(2).map(std::ffi::OsStr::to_string_lossy);
        let (file, partition) =
            (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        write!(f, "{}: {partition}/{file}, byte {}", self.broker, self.byte)
    }
}

macro_rules! kinds {
    ($($(#[doc = $statement:literal])* $variant:ident = $name:literal, $is_violation:literal;)*) => {
        /// The kind of a finding.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Kind {
            $($(#[doc = $statement])* $variant,)*
        }

        impl Kind {
            /// All kinds.
            pub const ALL: &'static [Self] = &[$(Self::$variant),*];

            /// The name in reports.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),* }
            }

            /// The violated requirement, or the observed fact.
            pub const fn statement(self) -> &'static str {
                match self { $(Self::$variant => const { concat!($($statement),*).trim_ascii() }),* }
            }

            /// Whether these folders are insufficient to decide if it is a violation.
            pub const fn is_open(self) -> bool {
                matches!(
                    self,
                    Self::NotHere | Self::DeletedOrLost | Self::Compacted | Self::MetadataBehind | Self::NotRead
                )
            }

            /// Whether a requirement is violated. Other findings are only worth knowing.
            pub const fn is_violation(self) -> bool {
                match self { $(Self::$variant => $is_violation),* }
            }
        }
    };
}

kinds! {
    /// Replicas have the same records at every offset that one of them knows to be committed. A compacted log may lack
    /// records that have a later value.
    CommittedBatches = "committed-batch-agreement", true;
    /// Every committed record is in the log of some replica.
    CommittedKept = "committed-records-kept", true;
    /// Each leader epoch has only one batch at an offset, committed or not.
    OneOrigin = "one-batch-per-epoch-and-offset", true;
    /// The checksum of every committed or flushed batch matches its content.
    Checksum = "batch-checksum", true;
    /// Offsets never go back along a log.
    OffsetOrder = "offset-order", true;
    /// Leader epochs never go back along a log.
    EpochOrder = "epoch-order", true;
    /// Each batch has the epoch that the broker's epoch file gives for its offset.
    EpochFile = "epoch-checkpoint", true;
    /// Every leader is in the ISR.
    LeaderInIsr = "leader-in-isr", true;
    /// A new leader was in the ISR before, or eligible; otherwise committed records may be lost.
    CleanElection = "clean-election", true;
    /// The epochs of a partition never go back in the controller's log.
    PartitionEpochs = "partition-epochs", true;
    /// Each new incarnation of a broker has a greater epoch than the previous one.
    BrokerEpochs = "broker-epochs", true;
    /// Every batch has a leader epoch that the controller assigned.
    EpochGivenOut = "epoch-given-out", true;
    /// A file could not be read, or is not what its name says.
    Unreadable = "unreadable", true;
    /// A log ends before the high watermark that its broker saved, as after a power loss.
    HighWatermark = "hw-within-log", false;
    /// A log begins beyond the high watermark that its broker saved, as on a replica that fell far behind.
    LogStart = "log-start-within-hw", false;
    /// Folders have several topic ids for one name: the topic was deleted and created again.
    TopicId = "one-topic-id", false;
    /// Replicas differ in records that are not known to be committed; truncation will repair this.
    Divergence = "divergence-above-hw", false;
    /// A log ends in a damaged batch, or a checkpoint is zeroed, as after an unclean shutdown; its broker repairs this
    /// on startup.
    DamagedEnd = "damaged-end", false;
    /// Replicas differ in a way that compaction may explain, but the topic's policy is unknown, or a batch cannot be
    /// decoded.
    Compacted = "missing-as-if-compacted", false;
    /// Committed records or whole partitions are missing from these folders; others may have them.
    NotHere = "committed-records-not-here", false;
    /// A compacted log lacks the last value of a key: it was deleted, by a tombstone or by retention, or it was lost.
    DeletedOrLost = "deleted-or-lost", false;
    /// A partition's folder has no log. On a broker it always has one, so the copy is incomplete.
    NoSegment = "missing-log", false;
    /// The only replica of a partition was elected after a crash; no other could have more records.
    SoleReplica = "only-replica-elected", false;
    /// The copied controller's log ends before the replicas' last epochs, or lacks their partition.
    MetadataBehind = "metadata-behind", false;
    /// The controller's log, or part of it, is missing, could not be read, or is of an unknown type or version.
    NotRead = "metadata-not-read", false;
}

/// A finding in a partition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// The kind.
    pub kind: Kind,
    /// A description with everything needed to find the data.
    pub words: String,
    /// The first affected offset.
    pub offset: Option<i64>,
    /// The places in files.
    pub places: Vec<FileOffset>,
}

impl Finding {
    pub(super) fn new(kind: Kind, words: String) -> Self {
        Self { kind, words, offset: None, places: Vec::new() }
    }

    pub(super) fn at(self, offset: i64, places: impl IntoIterator<Item = FileOffset>) -> Self {
        Self { offset: Some(offset), places: places.into_iter().collect(), ..self }
    }

    pub(super) fn to_json(&self) -> Value {
        let places = self.places.iter();
        let places =
            places.map(|at| json!({"file": at.file.display().to_string(), "byte": at.byte}));
        json!({
            "kind": self.kind.name(),
            "is_violation": self.kind.is_violation(),
            "words": self.words,
            "offset": self.offset,
            "places": places.collect::<Vec<_>>(),
        })
    }
}

/// Formats a range of offsets; `to` is exclusive.
pub(super) fn offsets(from: i64, to: i64) -> String {
    if to - from == 1 { format!("offset {from}") } else { format!("offsets {from} to {}", to - 1) }
}
