//! Hooks that Highwater's crates share. **Unstable:** any release may change or remove them.

use highwater_engine::panel::Notices;
use highwater_invariants::{Entry, Ledger, Offset};

/// Like [`losses::report`](crate::losses::report), with the caller's words for each lost write.
pub fn report_losses(
    ledger: &Ledger,
    in_words: &dyn Fn(Offset, Entry) -> String,
    notices: &mut Notices,
) {
    crate::losses::report_in_words(ledger, in_words, notices);
}
