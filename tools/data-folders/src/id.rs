//! Decodes ids in Kafka's files: sixteen bytes in 22 characters (RFC 4648, section 5, without padding).

use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};

/// Like Java's decoder, it ignores the unused bits of the last character.
const IDS: GeneralPurpose =
    GeneralPurpose::new(&URL_SAFE, NO_PAD.with_decode_allow_trailing_bits(true));

/// The id that a text encodes; `None` if the text is not an id.
pub(super) fn decode(text: &str) -> Option<[u8; 16]> {
    let mut id = [0; 16];
    (IDS.decode_slice(text, &mut id) == Ok(id.len())).then_some(id)
}

#[cfg(test)]
mod tests {
    use super::decode;

    /// The ids are from files that Kafka wrote.
    #[test]
    fn ids_are_read_as_kafka_writes_them() {
        let id = |text| decode(text).map(u128::from_be_bytes);
        assert_eq!(id("AAAAAAAAAAAAAAAAAAAAAQ"), Some(1));
        assert_eq!(id("AAAAAAAAAAASNFZ4kKvN7w"), Some(0x1234_5678_90ab_cdef));
        assert_eq!(id("_____________________w"), Some(u128::MAX));
        assert_eq!((id("AAAA"), id("AAAAAAAAAAAAAAAAAAAA=="), id("")), (None, None, None));
    }
}
