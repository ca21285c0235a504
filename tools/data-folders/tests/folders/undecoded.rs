//! Compacted batches whose records are hard or impossible to decode.

use crate::cluster::Cluster;
use crate::compaction::{set_policy, two};
use crate::records::{Header, keyed, record};
use highwater_data_folders::Kind;

/// Two replicas of a compacted topic, cleaned up to their last record.
fn cleaned(first: &[Vec<u8>], second: &[Vec<u8>]) -> Cluster {
    let cluster = two(first, second);
    cluster.write(1, "cleaner-offset-checkpoint", "0\n1\norders 0 8\n");
    set_policy(&cluster, "compact");
    cluster
}

/// A batch at offset 2 with this value of the key `k`. The codec's number need not match the content.
fn compressed(codec: i16, value: &str, compress: fn(&[u8]) -> Vec<u8>) -> Vec<u8> {
    let record = record(0, Some(b"k"), Some(value.as_bytes()));
    Header { attributes: codec, ..Header::new(2, 0, 1) }.with(&compress(&record))
}

/// Two zstd frames, each with one raw block.
fn two_frames(bytes: &[u8]) -> Vec<u8> {
    let frame = |part: &[u8]| {
        let length = part.len() as u8;
        [&[0x28, 0xb5, 0x2f, 0xfd, 0x20, length, length << 3 | 1, 0, 0], part].concat()
    };
    [frame(&bytes[..4]), frame(&bytes[4..])].concat()
}

/// A message of the format 1 at offset 2, with this value of the key `k`.
fn old_format(value: &str) -> Vec<u8> {
    let sized = |bytes: &[u8]| [&(bytes.len() as u32).to_be_bytes(), bytes].concat();
    let covered = [vec![1, 0], vec![0; 8], sized(b"k"), sized(value.as_bytes())].concat();
    let mut crc = flate2::Crc::new();
    crc.update(&covered);
    let message = [&crc.sum().to_be_bytes()[..], &covered].concat();
    [&2_i64.to_be_bytes()[..], &sized(&message)].concat()
}

/// A batch with this value for each reason why it cannot be decoded.
fn undecodable(value: &str) -> [(Vec<u8>, &'static str); 4] {
    [
        (old_format(value), "format 0 or 1"),
        (compressed(4, value, <[u8]>::to_vec), "cannot be decompressed"),
        (compressed(7, value, <[u8]>::to_vec), "cannot be decompressed"),
        (compressed(0, value, |record| record.repeat(2)), "malformed"),
    ]
}

#[test]
fn values_in_several_zstd_frames_are_compared() {
    let yes = [compressed(4, "yes", two_frames)];
    let no = [compressed(4, "no", two_frames)];
    assert_eq!(cleaned(&yes, &no).result(), ("violated", vec![Kind::CommittedBatches]));
    assert_eq!(cleaned(&yes, &[keyed(2, "k", Some("yes"))]).result(), ("clean", vec![]));
}

#[test]
fn differing_batches_that_cannot_be_decoded_are_undecided() {
    for ((yes, why), (no, _)) in undecodable("yes").into_iter().zip(undecodable("no")) {
        for other in [vec![no], vec![]] {
            let cluster = cleaned(&other, std::slice::from_ref(&yes));
            assert_eq!(cluster.result(), ("undecided", vec![Kind::Compacted]), "{why}");
            let text = cluster.report().to_text(false);
            assert!(text.contains("differ at offset 2") && text.contains(why), "{text}");
        }
    }
}

#[test]
fn a_decoded_record_does_not_equal_an_undecoded_one() {
    let cluster = cleaned(&[keyed(2, "k", Some("no"))], &[compressed(4, "yes", <[u8]>::to_vec)]);
    assert_eq!(cluster.result(), ("undecided", vec![Kind::Compacted]));
}

#[test]
fn identical_batches_need_no_decoding() {
    for (batch, why) in undecodable("yes") {
        let all = [keyed(0, "j", Some("a")), keyed(1, "j", Some("b")), batch];
        let report = cleaned(&all, &all[1..]).report();
        assert_eq!((report.verdict(), report.records().seen), ("clean", 3), "{why}");
    }
}

#[test]
fn an_undecoded_batch_may_have_a_later_value() {
    let all = [keyed(0, "k", Some("a")), old_format("b")];
    assert_eq!(cleaned(&all, &all[1..]).result(), ("undecided", vec![Kind::Compacted]));
}

#[test]
fn records_after_an_undecoded_batch_are_compared() {
    let log = |value| [old_format(value), keyed(3, "j", Some(value))];
    let expected = ("violated", vec![Kind::CommittedBatches, Kind::Compacted]);
    assert_eq!(cleaned(&log("yes"), &log("no")).result(), expected);
}
