//! Data folders as real clusters leave them. Errors must be found and named, and correct data must cause no finding.

mod account;
mod cluster;
mod compaction;
mod controller_log;
mod damage;
mod disks;
mod elections;
mod first_segments;
mod from_the_model;
mod lost_ends;
mod metadata;
mod missing_metadata;
mod page;
mod real_clusters;
mod records;
mod replicas;
mod set_aside;
mod tombstones;
mod topic_ids;
mod undecoded;
