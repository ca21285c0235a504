//! Encodes record batches in Kafka's format (its documentation, "Message Format").

/// When the logs of a test begin, in milliseconds since 1970.
pub(crate) const TIME_MS: i64 = 1_767_268_800_000;

/// Encodes a number with seven bits per byte, as Kafka's protocol does for lengths and tags.
pub(crate) fn unsigned(mut number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

fn signed(number: i64) -> Vec<u8> {
    unsigned((number << 1 ^ number >> 63) as u64)
}

/// Encodes a record. `delta` is its offset relative to the first record of the batch.
pub(crate) fn record(delta: i64, key: Option<&[u8]>, value: Option<&[u8]>) -> Vec<u8> {
    let field = |bytes: Option<&[u8]>| match bytes {
        Some(bytes) => [&signed(bytes.len() as i64), bytes].concat(),
        None => signed(-1),
    };
    let record = [vec![0], signed(0), signed(delta), field(key), field(value), vec![0]].concat();
    [signed(record.len() as i64), record].concat()
}

/// The header fields of a batch.
#[derive(Clone, Copy)]
pub(crate) struct Header {
    pub base_offset: i64,
    pub epoch: i32,
    pub records: i32,
    /// The last offset, relative to the first.
    pub last_delta: i32,
    pub time_ms: i64,
    pub attributes: i16,
    pub producer: i64,
}

impl Header {
    pub(crate) fn new(base_offset: i64, epoch: i32, records: i32) -> Self {
        let last_delta = records - 1;
        Self {
            base_offset,
            epoch,
            records,
            last_delta,
            time_ms: TIME_MS,
            attributes: 0,
            producer: -1,
        }
    }

    /// The batch with this content after its header. The checksum covers everything after itself.
    pub(crate) fn with(self, content: &[u8]) -> Vec<u8> {
        let mut covered = Vec::new();
        covered.extend(self.attributes.to_be_bytes());
        covered.extend(self.last_delta.to_be_bytes());
        covered.extend([self.time_ms, self.time_ms, self.producer].map(i64::to_be_bytes).concat());
        covered.extend([0xff; 2 + 4]);
        covered.extend(self.records.to_be_bytes());
        covered.extend(content);
        let mut batch = Vec::new();
        batch.extend(self.base_offset.to_be_bytes());
        batch.extend((covered.len() as i32 + 9).to_be_bytes());
        batch.extend(self.epoch.to_be_bytes());
        batch.push(2);
        batch.extend(crc32c::crc32c(&covered).to_be_bytes());
        batch.extend(covered);
        batch
    }
}

/// A batch with this number of records and any content.
pub(crate) fn batch(base_offset: i64, epoch: i32, records: i32, content: &[u8]) -> Vec<u8> {
    Header::new(base_offset, epoch, records).with(content)
}

/// A batch of one record with a key; a record without a value deletes the key.
pub(crate) fn keyed(offset: i64, key: &str, value: Option<&str>) -> Vec<u8> {
    let value = value.map(str::as_bytes);
    Header::new(offset, 0, 1).with(&record(0, Some(key.as_bytes()), value))
}
