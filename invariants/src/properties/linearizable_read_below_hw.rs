//! `linearizable-read-below-hw`: a `LINEARIZABLE` read returns the last committed value, and nothing above the high
//! watermark (HW).
//!
//! ```text
//! a leads, and commits x=1               HW 1
//! a appends x=2, which no follower has   HW 1
//! a answers a read of x with 2: violated
//! ```

mod excuses;
pub(crate) mod files;
mod words;

use crate::invariant::{Finding, Invariant};
use crate::{Event, InvariantId, KeyId, Ledger, NodeId, Offset, ReadLevel, ValueId, View};

/// A linearizable or lease read returns the last committed value of the key, and an offset that does not exceed the
/// high watermark.
///
/// Among nodes and in traces a read takes time, and a commit may overtake it. So its value may be an earlier committed
/// one; `client-linearizability` decides how much earlier.
#[derive(Debug)]
pub struct LinearizableReadBelowHw;

impl Invariant for LinearizableReadBelowHw {
    type Ghost = ();
    const NAME: &'static str = InvariantId::LinearizableReadBelowHw.name();
    const STATEMENT: &'static str = InvariantId::LinearizableReadBelowHw.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let Event::ReadServed { level: ReadLevel::Linearizable, node, key, value, offset } = event
        else {
            return Ok(());
        };
        *tested += 1;
        let read = Read { node, key, value, end: offset };
        let committed = ledger.committed().get(key);
        if !read.returns(committed) && !excuses::is_overtaken(read, ledger.history(), view) {
            return Err(words::not_committed(read, committed, view).into());
        }
        if read.is_above(view.high_watermark()) {
            return Err(words::above_hw(read, committed, view).into());
        }
        Ok(())
    }
}

/// The answer to a read.
#[derive(Clone, Copy, Debug)]
pub struct Read {
    /// The node whose log was read.
    pub node: NodeId,
    /// The key.
    pub key: KeyId,
    /// `None` if the key had no value.
    pub value: Option<ValueId>,
    /// The log was read up to here.
    pub end: Offset,
}

impl Read {
    /// A read returns the committed value of its key, or nothing if there is none.
    #[inline]
    fn returns(self, committed: Option<ValueId>) -> bool {
        self.value == committed
    }

    /// A read may reach the HW, but not pass it.
    #[inline]
    fn is_above(self, high_watermark: Offset) -> bool {
        self.end > high_watermark
    }
}

#[cfg(test)]
mod tests;
