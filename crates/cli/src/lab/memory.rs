//! The memory limit of an exploration, checked in advance: the system kills processes that exceed its memory.

use crate::lab::Failed;
use bytesize::ByteSize;
#[cfg(target_os = "linux")]
use highwater_base::memory::available;

/// The bytes for visited states: `asked_for`, which must be available, or by default three quarters of the available
/// memory.
pub(crate) fn budget(asked_for: Option<ByteSize>) -> Result<usize, Failed> {
    let available = available();
    let budget = match (asked_for, available) {
        (Some(ByteSize(asked_for)), Some(available)) if asked_for > available => {
            return Err(Failed::from(format!(
                "--max-memory: {} is more than the {} available; give less, or limit --max-states",
                ByteSize(asked_for).display(),
                ByteSize(available).display()
            )));
        }
        (Some(ByteSize(asked_for)), _) => asked_for,
        (None, Some(available)) => available / 4 * 3,
        (None, None) => u64::MAX,
    };
    Ok(usize::try_from(budget).unwrap_or(usize::MAX))
}

/// The available memory, in bytes. `None` if the system does not report it.
#[cfg(not(target_os = "linux"))]
fn available() -> Option<u64> {
    let mut system = sysinfo::System::new();
    system.refresh_memory();
    Some(system.available_memory()).filter(|&bytes| bytes > 0)
}
