//! Files that releases have stored open whole. Do not edit them. `.ci/checks/stored-nodes` replays those in `nodes/`.

mod findings;
mod nights;
