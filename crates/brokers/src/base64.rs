//! Decodes ids in Kafka's files: sixteen bytes in 22 characters (RFC 4648, section 5, without padding).

const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/// The id that a text encodes; `None` if the text is not an id.
pub(super) fn decode(text: &str) -> Option<[u8; 16]> {
    let bits = |letter| LETTERS.iter().position(|known| *known == letter).map(|bits| bits as u128);
    let (last, others) = text.as_bytes().split_last().filter(|(_, others)| others.len() == 21)?;
    let number = others.iter().try_fold(0, |number, letter| Some(number << 6 | bits(*letter)?))?;
    // The last character contributes only its two highest bits.
    Some((number << 2 | bits(*last)? >> 4).to_be_bytes())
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
