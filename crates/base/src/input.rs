//! Reads text from a file or standard input: plain or gzip, and UTF-8 or, after a byte-order mark, UTF-16.

use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use std::fmt;
use std::fs::File;
use std::io::{Error, ErrorKind, Read, Result, Write};
use std::path::Path;

/// Size limit after unpacking: 8 GiB. A small gzip file can unpack to any size.
pub const BYTES_MAX: u64 = 8 << 30;

/// The first bytes of every gzip file.
const GZIP: [u8; 2] = [0x1f, 0x8b];

/// The place of the first byte that is not UTF-8, inside an error of [`text`].
#[derive(Debug)]
pub struct NotUtf8 {
    /// From 1.
    pub line: usize,
    /// From 1, in bytes.
    pub column: usize,
}

impl NotUtf8 {
    /// The reason and the remedy.
    pub const REASON: &str =
        "not UTF-8: convert it first, as with `iconv -f WINDOWS-1252 -t UTF-8 FILE`";
}

impl fmt::Display for NotUtf8 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {} is {}", self.line, self.column, Self::REASON)
    }
}

impl std::error::Error for NotUtf8 {}

/// The file's name in errors; `-` is standard input.
pub fn name(path: &Path) -> &Path {
    if path == Path::new("-") { Path::new("standard input") } else { path }
}

/// Reads a text file, or standard input if `path` is `-`.
///
/// Gzip is decompressed, whatever the file is called. Single carriage returns become line feeds.
///
/// # Errors
/// If the file cannot be read, its gzip data are damaged, it is not text, or it is larger than [`BYTES_MAX`]. The kind
/// is [`ErrorKind::OutOfMemory`] if memory does not suffice.
pub fn read(path: &Path) -> Result<String> {
    text(bytes(path)?)
}

/// Like [`read`], but bytes that are not UTF-8 stay as they are.
///
/// # Errors
/// As for [`read`].
pub fn bytes(path: &Path) -> Result<Vec<u8>> {
    if path == Path::new("-") {
        return unpacked(std::io::stdin().lock(), 0, BYTES_MAX);
    }
    let file = File::open(path)?;
    let length = file.metadata()?.len();
    unpacked(file, length, BYTES_MAX)
}

/// Like [`read`], for the content of a file that is not gzip.
///
/// # Errors
/// If it is not text, with the line and column.
pub fn decode(content: &[u8]) -> Result<String> {
    text(decoded(content, content.len() as u64, BYTES_MAX)?)
}

/// Returns the new content of an existing file: `text`, compressed if the file is a gzip file.
///
/// # Errors
/// If the file cannot be read.
pub fn packed_like(file: &Path, text: String) -> Result<Vec<u8>> {
    let mut beginning = Vec::new();
    File::open(file)?.take(GZIP.len() as u64).read_to_end(&mut beginning)?;
    if beginning != GZIP {
        return Ok(text.into_bytes());
    }
    let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
    gzip.write_all(text.as_bytes())?;
    gzip.finish()
}

fn unpacked(mut from: impl Read, length: u64, bytes_max: u64) -> Result<Vec<u8>> {
    let mut beginning = Vec::new();
    from.by_ref().take(GZIP.len() as u64).read_to_end(&mut beginning)?;
    let whole = beginning.chain(from);
    if beginning != GZIP {
        return decoded(whole, length, bytes_max);
    }
    decoded(MultiGzDecoder::new(whole), 0, bytes_max).map_err(|error| match error.kind() {
        ErrorKind::FileTooLarge | ErrorKind::OutOfMemory => error,
        kind => Error::new(kind, format!("the gzip is damaged or cut off: {error}")),
    })
}

fn decoded(from: impl Read, length: u64, bytes_max: u64) -> Result<Vec<u8>> {
    // UTF-8 passes unchanged, so that an invalid byte gets an error, and no replacement.
    let from = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(from);
    let mut bytes = limited(from, length, bytes_max)?;
    if bytes.contains(&b'\r') && !bytes.contains(&b'\n') {
        bytes.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
    }
    Ok(bytes)
}

/// Converts the result of [`bytes`] to text.
///
/// # Errors
/// If it is not UTF-8, with the line and column.
pub fn text(bytes: Vec<u8>) -> Result<String> {
    String::from_utf8(bytes).map_err(|error| {
        let before = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = before.iter().filter(|byte| **byte == b'\n').count() + 1;
        let column = before.iter().rev().take_while(|byte| **byte != b'\n').count() + 1;
        Error::new(ErrorKind::InvalidData, NotUtf8 { line, column })
    })
}

/// Reads to the end, which is expected after `length` bytes. More than `bytes_max` are an error.
fn limited(from: impl Read, length: u64, bytes_max: u64) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    // With room for one more byte, `read_to_end` sees the end without growing the buffer.
    let length = usize::try_from(length.min(bytes_max) + 1).unwrap_or(usize::MAX);
    bytes.try_reserve_exact(length).map_err(|_| Error::from(ErrorKind::OutOfMemory))?;
    from.take(bytes_max + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > bytes_max {
        let reason = format!("more than {bytes_max} bytes after unpacking; split the file");
        return Err(Error::new(ErrorKind::FileTooLarge, reason));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(bytes: impl AsRef<[u8]>, bytes_max: u64) -> Result<String> {
        text(unpacked(bytes.as_ref(), 0, bytes_max)?)
    }

    fn packed(bytes: &[u8]) -> Vec<u8> {
        let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
        gzip.write_all(bytes).unwrap();
        gzip.finish().unwrap()
    }

    #[test]
    fn text_is_the_same_in_every_wrapping() {
        let (plain, marked) = ("größe 😀\n", "\u{feff}größe 😀\n".as_bytes());
        let twice = [packed("größe ".as_bytes()), packed("😀\n".as_bytes())].concat();
        let [little, big] = [u16::to_le_bytes, u16::to_be_bytes]
            .map(|order| "\u{feff}größe 😀\n".encode_utf16().flat_map(order).collect::<Vec<_>>());
        let others = [packed(&little), little, big];
        for bytes in
            [plain.into(), packed(marked), marked.to_vec(), twice].into_iter().chain(others)
        {
            assert_eq!(decode(bytes, BYTES_MAX).unwrap(), plain);
        }
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("text");
        std::fs::write(&file, packed(marked)).unwrap();
        assert_eq!(read(&file).unwrap(), plain);
        assert_eq!(decode(packed_like(&file, plain.into()).unwrap(), BYTES_MAX).unwrap(), plain);
        assert!(packed_like(&file, plain.into()).unwrap().starts_with(&GZIP));
        std::fs::write(&file, plain).unwrap();
        assert_eq!(packed_like(&file, plain.into()).unwrap(), plain.as_bytes());
    }

    #[test]
    fn carriage_returns_end_lines() {
        assert_eq!(decode(b"a\rb\r", BYTES_MAX).unwrap(), "a\nb\n");
        assert_eq!(decode(b"a\r\nb\r\n", BYTES_MAX).unwrap(), "a\r\nb\r\n");
    }

    #[test]
    fn other_encodings_are_refused_with_a_remedy() {
        let why = decode(b"a\nb\nM\xfcnchen\n", BYTES_MAX).unwrap_err().to_string();
        assert!(why.contains("line 3, column 2 is not UTF-8") && why.contains("iconv"), "{why}");
    }

    #[test]
    fn damage_and_size_are_errors() {
        let gzip = packed(&[b'a'; 1000]);
        let cut = decode(&gzip[..gzip.len() - 9], BYTES_MAX).unwrap_err();
        assert!(cut.to_string().contains("damaged or cut off"), "{cut}");
        assert_eq!(decode(&gzip, 999).unwrap_err().kind(), ErrorKind::FileTooLarge);
        assert_eq!(decode(gzip, 1000).unwrap().len(), 1000);
    }
}
