//! Exploration, liveness checking, and the examples.

mod bounds;
mod confidence;
mod examples;
mod explore;
mod explore_distributed;
mod explore_on_disk;
mod explore_small;
mod goals;
mod live;
mod live_random;
mod live_resume;
mod node_examples;
mod processes;
mod resume;
mod search_distributed;
mod stepping;
