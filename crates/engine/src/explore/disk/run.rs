//! A sorted run: fingerprints in ascending order, in a file that is written once.

use crate::explore::checkpoint::Result;
use crate::explore::disk::blocks::{Block, BlockFile};
use crate::explore::disk::packed::{pack, unpack};
use crate::explore::fingerprint::Fingerprint;
use crate::explore::table::PART_BITS;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Maximum number of fingerprints in a block. A block has fingerprints of one part only.
const BLOCK: usize = 4096;

/// Properties that all runs of an exploration share.
#[derive(Clone, Copy, Debug)]
pub(super) struct Kind {
    /// Bits of a fingerprint.
    pub(super) bits: u32,
    /// Identifies the exploration.
    pub(super) digest: u64,
}

/// A block, and the high word of the first fingerprint in it.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Piece {
    pub(super) first: u64,
    block: Block,
}

/// An open run.
#[derive(Debug)]
pub(super) struct SortedRun {
    file: BlockFile,
    bits: u32,
    pieces: Vec<Piece>,
    /// Number of fingerprints.
    pub(super) len: u64,
    /// The position of the index of pieces.
    pub(super) index: Block,
}

#[derive(Serialize, Deserialize)]
struct Index {
    pieces: Vec<Piece>,
    len: u64,
}

impl SortedRun {
    pub(super) fn open(path: PathBuf, kind: Kind, index: Block) -> Result<Self> {
        let file = BlockFile::open(path, kind.digest, index)?;
        let mut content = Vec::new();
        file.read(index, &mut content)?;
        let there: Index = serde_json::from_slice(&content).map_err(|_| file.damaged())?;
        Ok(Self { file, bits: kind.bits, pieces: there.pieces, len: there.len, index })
    }

    pub(super) fn path(&self) -> &std::path::Path {
        self.file.path()
    }

    /// Bytes in memory, and on disk.
    pub(super) fn bytes(&self) -> (usize, u64) {
        (self.pieces.capacity() * size_of::<Piece>(), self.file.bytes())
    }

    /// The pieces of a part, each with the high word at which the next piece begins.
    pub(super) fn pieces_of(&self, part: usize) -> impl Iterator<Item = (Piece, u64)> {
        let of = |piece: &Piece| (piece.first >> (64 - PART_BITS)) as usize;
        let start = self.pieces.partition_point(|piece| of(piece) < part);
        let end = self.pieces.partition_point(|piece| of(piece) <= part);
        let next = |number: usize| self.pieces.get(number + 1).map_or(u64::MAX, |next| next.first);
        (start..end).map(move |number| (self.pieces[number], next(number)))
    }

    /// Reads a piece into `fingerprints`. `content` is a reusable buffer.
    pub(super) fn read(
        &self,
        piece: Piece,
        content: &mut Vec<u8>,
        fingerprints: &mut Vec<Fingerprint>,
    ) -> Result<()> {
        self.file.read(piece.block, content)?;
        fingerprints.clear();
        unpack(content, self.bits, fingerprints).ok_or_else(|| self.file.damaged())
    }

    /// The fingerprints of a part, in ascending order. A read error appears at its position.
    pub(super) fn sorted(&self, part: usize) -> impl Iterator<Item = Result<Fingerprint>> {
        let mut content = Vec::new();
        self.pieces_of(part).flat_map(move |(piece, _)| {
            let mut fingerprints = Vec::new();
            let read = self.read(piece, &mut content, &mut fingerprints);
            fingerprints.into_iter().map(Ok).chain(read.err().map(Err))
        })
    }
}

/// Writes a run.
pub(super) struct RunWriter {
    file: BlockFile,
    bits: u32,
    pieces: Vec<Piece>,
    len: u64,
    /// Fingerprints that are in no block yet.
    rest: Vec<Fingerprint>,
}

impl RunWriter {
    pub(super) fn create(path: PathBuf, kind: Kind) -> Result<Self> {
        let file = BlockFile::create(path, kind.digest)?;
        Ok(Self { file, bits: kind.bits, pieces: Vec::new(), len: 0, rest: Vec::new() })
    }

    /// Adds the next fingerprint, which must be greater than all before it.
    pub(super) fn push(&mut self, fingerprint: Fingerprint) -> Result<()> {
        let part = |one: &Fingerprint| one.part(PART_BITS);
        let is_full = self.rest.len() == BLOCK;
        if is_full || self.rest.last().is_some_and(|last| part(last) != part(&fingerprint)) {
            self.write()?;
        }
        self.rest.push(fingerprint);
        Ok(())
    }

    fn write(&mut self) -> Result<()> {
        if let Some(first) = self.rest.first() {
            let first = first.words().0;
            let block = self.file.append(&pack(&self.rest, self.bits))?;
            self.pieces.push(Piece { first, block });
            self.len += self.rest.len() as u64;
            self.rest.clear();
        }
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<SortedRun> {
        self.write()?;
        let Self { mut file, bits, pieces, len, .. } = self;
        let index = Index { pieces, len };
        let content = serde_json::to_vec(&index).expect("an index serializes to JSON");
        let block = file.append(&content)?;
        file.sync()?;
        Ok(SortedRun { file, bits, pieces: index.pieces, len, index: block })
    }
}
