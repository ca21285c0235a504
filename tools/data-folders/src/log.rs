//! Reads the log of one replica: its segments in order, one batch at a time.

use crate::batch::{Batch, Next, read_batch};
use crate::finding::FileOffset;
use highwater_base::sort;
use std::fs::File;
use std::io::{self, BufReader};
use std::path::Path;
use std::sync::Arc;

/// Size of the two buffers in memory, one for reading ahead and one for checking.
const PIECE_BYTES: usize = 256 << 10;

/// The next item of a log.
#[derive(Clone, Debug)]
pub(super) enum Read {
    Batch(Batch, FileOffset),
    /// The file ends within a batch, or continues with invalid data. Contains the reason.
    Damaged(&'static str, FileOffset),
    End,
}

/// A log, and the position in it.
#[derive(Debug)]
pub(super) struct Log {
    /// The first offset of each segment, and its file, in order.
    segments: Vec<(i64, Arc<Path>)>,
    broker: Arc<str>,
    next: usize,
    open: Option<Open>,
    buffer: Vec<u8>,
}

#[derive(Debug)]
struct Open {
    file: BufReader<File>,
    path: Arc<Path>,
    position: u64,
}

impl Log {
    /// Opens the log in a partition's folder.
    pub(super) fn open(folder: &Path, broker: &str) -> io::Result<Self> {
        let paths = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let paths = paths.collect::<io::Result<Vec<_>>>()?;
        let named = |suffix| {
            paths
                .iter()
                .filter_map(move |path| Some((base_offset(path, suffix)?, Arc::from(&**path))))
        };
        let mut segments: Vec<(i64, Arc<Path>)> = named(".log").collect();
        // A broker that starts replaces segments by their cleaned `.swap` file, unless the cleaner had not finished
        // an earlier file.
        let unfinished = named(".log.cleaned").map(|(base, _)| base).min().unwrap_or(i64::MAX);
        for (base, swap) in named(".log.swap").filter(|(base, _)| *base < unfinished) {
            let last = last_batch_of(&swap)?.map_or(base, |batch| batch.last_offset);
            segments.retain(|(replaced, _)| !(base..=last).contains(replaced));
            segments.push((base, swap));
        }
        sort::ascending(&mut segments);
        Ok(Self {
            segments,
            broker: broker.into(),
            next: 0,
            open: None,
            buffer: vec![0; PIECE_BYTES],
        })
    }

    /// The start offset, from the name of the first segment; `None` without segments.
    pub(super) fn start(&self) -> Option<i64> {
        self.segments.first().map(|(base, _)| *base)
    }

    /// The offset in the name of the last segment. If this segment is empty, the log ends there.
    pub(super) fn last_segment(&self) -> Option<i64> {
        self.segments.last().map(|(base, _)| *base)
    }

    /// Opens a single file. Snapshots have the format of segments.
    pub(super) fn of_file(file: &Path) -> Self {
        let segments = vec![(0, Arc::from(file))];
        let buffer = vec![0; PIECE_BYTES];
        Self { segments, broker: "".into(), next: 0, open: None, buffer }
    }

    /// Reads the next item.
    pub(super) fn read(&mut self) -> io::Result<Read> {
        self.read_with(|_| ())
    }

    /// Reads a batch; `on_records` receives the bytes after the header, in pieces.
    pub(super) fn read_with(&mut self, mut on_records: impl FnMut(&[u8])) -> io::Result<Read> {
        loop {
            let Some(Open { file, path, position }) = &mut self.open else {
                let Some((_, path)) = self.segments.get(self.next) else { return Ok(Read::End) };
                let file = BufReader::with_capacity(PIECE_BYTES, File::open(path)?);
                self.next += 1;
                self.open = Some(Open { file, path: path.clone(), position: 0 });
                continue;
            };
            let broker = self.broker.clone();
            let place = FileOffset { broker, file: path.clone(), byte: *position };
            let damaged = match read_batch(file, &mut self.buffer, &mut on_records)? {
                Next::Batch(batch) => {
                    *position += batch.bytes;
                    return Ok(Read::Batch(batch, place));
                }
                Next::End => None,
                Next::CutOff => Some("the file ends in the middle of a batch"),
                Next::Nonsense(why) => Some(why),
            };
            // Damage hides the start of the next batch, so continue with the next segment.
            self.open = None;
            if let Some(why) = damaged {
                return Ok(Read::Damaged(why, place));
            }
        }
    }
}

/// The last readable batch of a log, searched from the last segment backwards.
pub(super) fn last_batch(folder: &Path) -> io::Result<Option<Batch>> {
    for (_, segment) in Log::open(folder, "")?.segments.iter().rev() {
        if let Some(last) = last_batch_of(segment)? {
            return Ok(Some(last));
        }
    }
    Ok(None)
}

fn last_batch_of(segment: &Path) -> io::Result<Option<Batch>> {
    let mut segment = Log::of_file(segment);
    let mut last = None;
    while let Read::Batch(batch, _) = segment.read()?
        && batch.is_intact
    {
        last = Some(batch);
    }
    Ok(last)
}

/// The first offset of a segment, from its file name: twenty digits and this suffix.
fn base_offset(path: &Path, suffix: &str) -> Option<i64> {
    let name = path.file_name()?.to_str()?.strip_suffix(suffix)?;
    (name.len() == 20).then(|| name.parse().ok()).flatten()
}
