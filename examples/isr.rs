//! The built-in model `isr:fetch` as a program of its own. Its nodes are in `models/isr-fetch/src`.
//!
//! ```text
//! cargo run --release --example isr -- ablate
//! cargo run --release --example isr -- explore --nodes 2 --operations deliver,write=1,timeout=2
//! cargo run --release --example isr -- search --without truncate-by-epoch --html pages
//! ```

use highwater::{isr_fetch, prelude::*};

pub(crate) fn main() -> ExitCode {
    // The scenario files of this program have this name.
    Lab::new().model_with_liveness(isr_fetch::model().named("isr")).main()
}
