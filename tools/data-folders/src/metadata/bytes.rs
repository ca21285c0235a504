//! Decodes the fields of records in Kafka's protocol: numbers in big-endian order, and lengths and tags as
//! variable-length numbers.

/// Bytes that are read from the front. All methods return `None` if there are too few bytes, or they are invalid.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bytes<'b>(pub(crate) &'b [u8]);

/// An id of sixteen bytes.
pub(super) type Uuid = [u8; 16];

impl<'b> Bytes<'b> {
    pub(crate) fn take(&mut self, number: usize) -> Option<&'b [u8]> {
        let (taken, rest) = self.0.split_at_checked(number)?;
        self.0 = rest;
        Some(taken)
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.take(N)?.try_into().ok()
    }

    pub(crate) fn i8(&mut self) -> Option<i8> {
        self.array().map(i8::from_be_bytes)
    }

    pub(crate) fn i32(&mut self) -> Option<i32> {
        self.array().map(i32::from_be_bytes)
    }

    pub(super) fn i64(&mut self) -> Option<i64> {
        self.array().map(i64::from_be_bytes)
    }

    pub(super) fn uuid(&mut self) -> Option<Uuid> {
        self.array()
    }

    /// An unsigned variable-length number: seven bits a byte, the lowest first. The highest bit marks further bytes.
    pub(super) fn unsigned(&mut self) -> Option<u64> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let [byte] = self.array()?;
            number |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Some(number);
            }
        }
        None
    }

    /// A signed variable-length number, with the sign in the lowest bit.
    pub(crate) fn signed(&mut self) -> Option<i64> {
        let number = self.unsigned()?;
        Some((number >> 1) as i64 ^ -((number & 1) as i64))
    }

    /// The next record of a batch: its timestamp and offset, relative to the first record, and its key, value and
    /// headers.
    pub(crate) fn record(&mut self) -> Option<(i64, i64, Self)> {
        let length = usize::try_from(self.signed()?).ok()?;
        let mut record = Self(self.take(length)?);
        let _attributes = record.i8()?;
        Some((record.signed()?, record.signed()?, record))
    }

    /// A length encoded as one more than its value; 0 encodes null, which is treated as empty.
    fn length(&mut self) -> Option<usize> {
        Some(self.unsigned()?.saturating_sub(1) as usize)
    }

    pub(super) fn text(&mut self) -> Option<String> {
        let length = self.length()?;
        String::from_utf8(self.take(length)?.to_vec()).ok()
    }

    /// A list of broker ids.
    pub(super) fn brokers(&mut self) -> Option<Vec<i32>> {
        (0..self.length()?).map(|_| self.i32()).collect()
    }

    /// The optional fields at the end of a record: tag and bytes.
    pub(super) fn tagged(&mut self) -> Option<Vec<(u64, Self)>> {
        let number = self.unsigned()?;
        let field = |_| {
            let tag = self.unsigned()?;
            let length = self.unsigned()? as usize;
            Some((tag, Self(self.take(length)?)))
        };
        (0..number).map(field).collect()
    }
}
