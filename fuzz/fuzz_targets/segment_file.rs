//! Validates any bytes as a segment of a Kafka partition, and of the controller's log. This must not panic.

#![no_main]

use highwater_data_folders::{Filter, Folder, HEADER_BYTES, validate};
use libfuzzer_sys::fuzz_target;
use std::fs;
use std::path::Path;

fuzz_target!(init: highwater_fuzz::plant("fuzz/seeds/segment_file", None), |bytes: &[u8]| {
    let mut segment = bytes.to_vec();
    let second = repair_checksums(&mut segment);
    let cluster = tempfile::tempdir().unwrap();
    // Records of a partition are decoded only if its replicas differ.
    let folders = [
        broker(cluster.path(), 1, &["orders-0", "__cluster_metadata-0"], &segment),
        broker(cluster.path(), 2, &["orders-0"], &segment[second..]),
    ];
    let report = validate(&folders, &Filter::default(), &|_| {});
    drop((report.to_text(true), report.to_json()));
});

/// Repairs the checksums of batches, because mutations would rarely get past them. Returns where the second one starts.
fn repair_checksums(mut rest: &mut [u8]) -> usize {
    let mut second = None;
    while let Some(&[.., a, b, c, d]) = rest.first_chunk::<12>()
        && let length @ HEADER_BYTES.. = u32::from_be_bytes([a, b, c, d]) as usize + 12
        && let Some(batch) = rest.split_off_mut(..length)
    {
        let sum = crc32c::crc32c(&batch[21..]);
        batch[17..21].copy_from_slice(&sum.to_be_bytes());
        second.get_or_insert(length);
    }
    second.unwrap_or(0)
}

fn broker(cluster: &Path, node: u32, logs: &[&str], segment: &[u8]) -> Folder {
    let folder = cluster.join(node.to_string());
    for log in logs {
        fs::create_dir_all(folder.join(log)).unwrap();
        fs::write(folder.join(log).join("00000000000000000000.log"), segment).unwrap();
    }
    fs::write(folder.join("meta.properties"), format!("node.id={node}\n")).unwrap();
    for checkpoint in ["replication-offset-checkpoint", "cleaner-offset-checkpoint"] {
        fs::write(folder.join(checkpoint), "0\n1\norders 0 10000\n").unwrap();
    }
    Folder::read(&folder).unwrap()
}
