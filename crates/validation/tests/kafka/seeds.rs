//! Seeds of property tests. `HIGHWATER_CASES=FIRST..END` selects them; the nightly run takes many more than the default.

use std::ops::Range;

pub fn seeds(usual: u64) -> Range<u64> {
    let Ok(text) = std::env::var("HIGHWATER_CASES") else { return 0..usual };
    let ends = text.split_once("..").and_then(|(a, b)| Some(a.parse().ok()?..b.parse().ok()?));
    ends.expect("HIGHWATER_CASES is FIRST..END, as in 0..100000")
}
