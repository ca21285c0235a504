//! Measures free memory, so that the process can stop with a reason before the system kills it.

mod cgroup;

use std::fs::read_to_string;
use std::path::Path;

/// Bytes that a process always leaves free.
const RESERVE: u64 = 64 << 20;

/// Whether free memory exceeds 64 MiB plus 1/`part` of the memory in use. True if the free memory is unknown, as
/// outside of Linux.
///
/// This reads a few small files, so call it only once in many steps.
pub fn has_room(part: u64) -> bool {
    limits().all(|Memory { used, left }| left > RESERVE + used / part)
}

/// Bytes that this process can still allocate below its tightest limit. `None` if unknown, as outside of Linux.
pub fn available() -> Option<u64> {
    limits().map(|memory| memory.left).min()
}

/// Bytes of memory in use by this process. `None` if unknown, as outside of Linux.
pub fn used() -> Option<u64> {
    bytes(&read_to_string("/proc/self/status").ok()?, "VmRSS:")
}

/// Bytes in use, and bytes left below one limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Memory {
    used: u64,
    left: u64,
}

impl Memory {
    const fn below(limit: u64, used: u64) -> Self {
        Self { used, left: limit.saturating_sub(used) }
    }
}

fn limits() -> impl Iterator<Item = Memory> {
    let groups = read_to_string("/proc/self/cgroup").unwrap_or_default();
    let groups = cgroup::limits(Path::new("/sys/fs/cgroup"), &groups);
    let groups = groups.into_iter().map(|(used, limit)| Memory::below(limit, used));
    machine().into_iter().chain(address_space()).chain(groups)
}

fn machine() -> Option<Memory> {
    let machine = read_to_string("/proc/meminfo").ok()?;
    // Some sandboxes report 0.
    let left = bytes(&machine, "MemAvailable:").filter(|&left| left > 0)?;
    Some(Memory { used: used()?, left })
}

/// The limit set by `ulimit -v`.
fn address_space() -> Option<Memory> {
    let limits = read_to_string("/proc/self/limits").ok()?;
    let limit = bytes(&limits, "Max address space")?;
    let used = bytes(&read_to_string("/proc/self/status").ok()?, "VmSize:")?;
    Some(Memory::below(limit, used))
}

/// The number of bytes after `name` at the beginning of a line, in the format of Linux; `None` if there is no number,
/// as in `unlimited`.
fn bytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let number: u64 = line.split_whitespace().next()?.parse().ok()?;
    Some(if line.ends_with(" kB") { number * 1024 } else { number })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_are_read_as_linux_writes_them() {
        let limits = "Limit  Soft Limit  Hard Limit  Units\nMax address space  4096000000  unlimited  bytes\n";
        assert_eq!(bytes(limits, "Max address space"), Some(4_096_000_000));
        let none = limits.replace("4096000000", "unlimited");
        assert_eq!(bytes(&none, "Max address space"), None);
        assert_eq!(bytes("Name: x\nVmRSS:\t  12 kB\n", "VmRSS:"), Some(12 * 1024));
        assert_eq!(bytes("anon 4096\nfile 8192\n", "anon "), Some(4096));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn available_memory_is_known_on_linux() {
        assert!(available().is_some_and(|bytes| bytes > 1 << 20));
    }
}
