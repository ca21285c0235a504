//! The log of a node that is down.

use crate::LogView;
use std::fmt;
use std::sync::{Arc, OnceLock};

/// The log that the node would have after a restart. Copies of a state share it, because starting real code is slow.
#[derive(Clone, Default)]
pub(crate) struct DownLog(Option<Arc<Cached>>);

struct Cached {
    /// The node's clock when it went down.
    clock: Option<u64>,
    log: OnceLock<Option<LogView>>,
}

impl DownLog {
    pub(super) fn since(clock: Option<u64>) -> Self {
        Self(Some(Arc::new(Cached { clock, log: OnceLock::new() })))
    }

    /// The log, which `start` finds at the first call. `None` if the node is up.
    pub(super) fn get(
        &self,
        start: impl FnOnce(Option<u64>) -> Option<LogView>,
    ) -> Option<LogView> {
        let Cached { clock, log } = self.0.as_deref()?;
        log.get_or_init(|| start(*clock)).clone()
    }
}

/// Ignores the cached log, so that equal states look equal.
impl fmt::Debug for DownLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}
