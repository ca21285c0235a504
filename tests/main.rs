//! The tests of the main job, which `cargo test --release` runs. They form one program, because each further program
//! would compile every engine again. See `README.md`.

mod architecture;
mod five_invariants;
mod five_invariants_distributed;
mod isr;
mod property_test;
mod smoke;

mod checker {
    mod nodes;
    mod search;
}

mod compatibility {
    mod stored;
}

use highwater_tests as support;
